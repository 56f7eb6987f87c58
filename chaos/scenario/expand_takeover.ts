/** SC12: the seeds that time a takeover. No bound holds among the random faults of an ordinary seed, so these have one fault of the
 *  active node on a chain that is otherwise calm, at a random distance and with the timing that suits it. */

import { resendMsFor } from "../../consensus/distance.ts";
import { assert } from "../../types/assert.ts";
import { createStream } from "../trace/streams.ts";
import type { Scenario } from "./manifest.ts";
import { parseScenario } from "./schema.ts";
import { SIGNER_FAULTS, TAKEOVER_MS_MAX } from "./signer_plan.ts";

const SEEDS_APART = 4;
const ROUND_TRIP_MS_MAX = 300;
/** By then every leader has been measured. */
const FAULT_AT_MS = [9_000, 12_000] as const;
const OTHER_DOWN_AT_MS = 7_000;

export const isTakeoverSeed = (seed: number): boolean => seed % SEEDS_APART === 0;

export function expandTakeoverSeed(seed: number): Scenario {
  const stream = createStream(seed, "expand/takeover");
  const type = stream.pick(SIGNER_FAULTS.filter((each) => TAKEOVER_MS_MAX[each] !== undefined && each !== "splitBrain"));
  const roundTripMs = stream.chance(0.5) ? ROUND_TRIP_MS_MAX : stream.between(60, ROUND_TRIP_MS_MAX);
  const [validator, other] = stream.shuffled([0, 1, 2, 3]);
  const at = stream.between(...FAULT_AT_MS);
  // The views that a dead leader loses would count against a handover.
  const isNeeded = type !== "handover" && stream.chance(0.5);
  const bounds = { deltaMsMin: 50, deltaMsMax: 10_000, roundTripMs };
  const parsed = parseScenario({
    version: 1,
    name: `takeover_${seed}`,
    seed,
    protocol: { ...bounds, heartbeatMs: 1_000, resendMs: resendMsFor(bounds) },
    // A node with stuck workers still votes for empty blocks.
    workload: { perSecond: type === "stuckWorkers" ? 30 : 4, mix: { transfer: 1 } },
    signers: { validators: [validator], expectTakeover: true, faults: [{ type, validator, at }] },
    faults: isNeeded ? [{ type: "kill", validator: other, at: OTHER_DOWN_AT_MS }] : [],
    phases: { faultsMs: at + (TAKEOVER_MS_MAX[type] ?? 0) + 100, settleMsMax: 90_000 },
  });
  assert(parsed.ok, "a takeover seed is a valid scenario");
  const delayMs = Math.ceil(roundTripMs / 2);
  return { ...parsed.scenario, topology: { type: "uniform", delayMs: [delayMs - 2, delayMs] } };
}
