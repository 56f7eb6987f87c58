/** The route by which nodes serve batches (OR21), and the routes of a sequencer (OR25). */

import { defineRoute, parameter } from "../../../../types/rpc/route.ts";
import { pageSize } from "../../../../types/rpc/values.ts";
import { type Infer, t } from "../../../../types/schema/index.ts";
import { BATCH_BYTES_MAX } from "./batch_bytes.ts";
import { BATCH_ENTRIES_MAX, CALL_BYTES, CALL_INPUT_BYTES_MAX, EXIT_PROOF_BYTES_MAX } from "./terms.ts";

export const PAGE_BATCHES_MAX = 16;
export const PAGE_EXITS_MAX = 16;
const OUTPUT_BYTES_MAX = 4_096;

export const batchesRoute = defineRoute({
  method: "GET",
  path: "/v1/modules/rollups/batches",
  summary: "Consecutive batches of a rollup with their inbox entries and calls. A verifier compares them with their proven records",
  parameters: {
    rollup: t.u32.describe("the rollup's number"),
    from: parameter(t.integer().describe("the number of the first batch"), { default: 0 }),
    count: pageSize(PAGE_BATCHES_MAX, PAGE_BATCHES_MAX),
  },
  response: t.object({
    batches: t
      .list(t.hex(BATCH_BYTES_MAX), PAGE_BATCHES_MAX)
      .describe("each is its time (8 bytes), the number of its inbox entries (2), these, and its calls"),
  }),
  errors: {
    notFound: "the rollup does not exist, or the node keeps no history",
    pruned: "the node no longer has the first of these batches, or joined after it",
  },
});

/** The sequencer refuses with `behind` until it has run so many inbox entries. So a call can follow the caller's own deposit. */
const after = parameter(t.integer(), { default: 0 });

export const sequencerRoute = defineRoute({
  method: "GET",
  path: "/v1/sequencer",
  summary: "Which rollup this is, the batches that are proven posted, and the calls that wait for that",
  response: t.object({ chainId: t.hash, rollup: t.u32, batches: t.u64, waiting: t.u32 }),
});

export const nonceRoute = defineRoute({
  method: "GET",
  path: "/v1/sequencer/nonces/:account",
  summary: "The nonce of an account's next call",
  parameters: { account: t.account },
  response: t.object({ nonce: t.u64 }),
});

/** OR24: the call is number `index` among the calls of the batch. `message` says why it has failed, and is not signed. */
const receipt = t.object({
  status: t.literal("sequenced"),
  batch: t.u64,
  index: t.u16,
  outcome: t.literal("ok", "failed"),
  output: t.hex(OUTPUT_BYTES_MAX),
  message: t.string,
  signature: t.hex(64),
});
export const CALL_REFUSALS = ["malformed", "badSignature", "nonceUsed", "nonceAhead", "rateExceeded", "busy", "behind"] as const;
const refusal = t.object({ status: t.literal("refused"), reason: t.literal(...CALL_REFUSALS) });

export const callsRoute = defineRoute({
  method: "POST",
  path: "/v1/sequencer/calls",
  summary: `Runs 1 to ${BATCH_ENTRIES_MAX} signed calls of ${CALL_BYTES} bytes in order. A call that is sent again gets the same receipt`,
  parameters: { after },
  body: { "application/octet-stream": { type: "string", format: "binary" } },
  response: t.object({ results: t.list(t.union("status", receipt, refusal), BATCH_ENTRIES_MAX) }),
});

export const viewRoute = defineRoute({
  method: "GET",
  path: "/v1/sequencer/views/:method",
  summary: "Runs a method on the sequencer's newest state, without effects",
  parameters: {
    method: t.string,
    input: parameter(t.hex(CALL_INPUT_BYTES_MAX), { isOptional: true }),
    caller: parameter(t.account, { isOptional: true }),
    after,
  },
  response: t.object({ outcome: t.literal("ok", "failed"), output: t.hex(OUTPUT_BYTES_MAX), message: t.string, fuelUsed: t.u32 }),
});

const exit = t.object({
  entry: t.u64,
  asset: t.u32,
  amount: t.u128,
  proof: t.nullable(t.hex(EXIT_PROOF_BYTES_MAX)).describe("under the final root; null until the entry is final"),
});

export const exitsRoute = defineRoute({
  method: "GET",
  path: "/v1/sequencer/exits/:account",
  summary: "The outbox entries to an account, paid or not, from the entry `from` on",
  parameters: { account: t.account, from: parameter(t.integer(), { default: 0 }) },
  response: t.object({ exits: t.list(exit, PAGE_EXITS_MAX), next: t.nullable(t.u64) }),
});

export type SequencerReceipt = Infer<typeof receipt>;
export type CallRefusal = Infer<typeof refusal>;
export type ExitsPage = Infer<typeof exitsRoute.response>;
