/** The key `bridge` of a scenario file. */

import type * as z from "zod";
import { integer, listOf, oneOf, renamed, strict } from "./fields.ts";
import { type BridgePlan, RELAYER_STRATEGIES } from "./manifest.ts";
import { duration, wholeDuration } from "./quantities.ts";

const PHASE_MS_MAX = 3_600_000;
const RELAYERS_MAX = 8;

const time = duration(PHASE_MS_MAX);
const share = integer(0, 1_000_000).default(0);

const relayerSchema = strict({
  strategy: oneOf(RELAYER_STRATEGIES).default("honest").describe("lying: sends relays that are altered, stale or signed by former sets."),
  down: renamed({ at: time, for: time }, { at: "atMs", for: "forMs" })
    .transform(({ at: atMs, for: forMs }) => ({ atMs, forMs }))
    .exactOptional()
    .describe("It is dead for this time, and until the faults end at most."),
});

export const bridgeSchema: z.ZodType<BridgePlan> = renamed(
  {
    perSecond: integer(0, 10_000).default(10).describe("Packets per second, both ways together."),
    mix: strict({ transfer: share, call: share, pledge: share })
      .default({ transfer: 4, call: 1, pledge: 0 })
      .describe("The relative share of each kind of packet. Pledges and their releases need the modules margin and lending in cluster 1."),
    validMs: wholeDuration(1, PHASE_MS_MAX).default(600_000).describe("A packet's deadline lies this long after it is sent. Default: 10m."),
    bucket: integer(1, 1_000_000).default(1_000).describe("The rate limit at each end, in transfers of the greatest amount."),
    relayers: listOf(relayerSchema, { what: "relayers", min: 1, max: RELAYERS_MAX }).default([{ strategy: "honest" }]),
    forkAt: time.optional().describe("From this time a quorum of cluster 1 also signs a second chain, which pays out of the escrow."),
  },
  { forkAt: "forkAtMs" },
).transform(({ forkAt, ...plan }) => ({ ...plan, ...(forkAt === undefined ? {} : { forkAtMs: forkAt }) }));
