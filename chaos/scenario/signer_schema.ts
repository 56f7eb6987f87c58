/** The key `signers` of a scenario file. */

import * as z from "zod";
import { listOf, oneOf, optionalFlag, renamed, strict, validatorIndex, withIsOptional } from "./fields.ts";
import { duration } from "./quantities.ts";
import { SIGNER_FAULTS, type SignersPlan } from "./signer_plan.ts";

const PHASE_MS_MAX = 3_600_000;
const SIGNERS_MAX = 16;
const FAULTS_MAX = 1_000;

const time = duration(PHASE_MS_MAX);

const faultSchema = renamed(
  {
    type: oneOf(SIGNER_FAULTS).describe("All but killSigner and signerPowerCut concern the node that is active then."),
    validator: validatorIndex,
    at: time,
    for: time.optional().describe("Default: until the fault phase ends."),
    optional: optionalFlag,
  },
  { at: "atMs", for: "forMs" },
).transform(({ at: atMs, for: forMs, ...fault }) => ({ ...withIsOptional(fault), atMs, ...(forMs === undefined ? {} : { forMs }) }));

export const signersSchema: z.ZodType<SignersPlan> = strict({
  validators: listOf(validatorIndex, { what: "validators", min: 1, max: SIGNERS_MAX }).describe(
    "Each has a signer and a second node. Faults name the second nodes by the indices after those of the builders.",
  ),
  faults: listOf(faultSchema, { what: "faults", max: FAULTS_MAX }).default([]),
  expectTakeover: z
    .boolean({ error: "must be true or false" })
    .exactOptional()
    .describe(
      "The other node must vote and decrypt within 5s of each fault of the active one (10s after stuckWorkers; no limit after wrongClock and stuckLedger), and a handover may lose one view.",
    ),
  expectLease: z
    .boolean({ error: "must be true or false" })
    .exactOptional()
    .describe("Each cause that the manual lists must move the lease within its time, and nothing else may."),
});
