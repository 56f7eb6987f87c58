/** SC12, RS19: the seeds in which any set of active nodes dies for good. The chain is otherwise calm and the run is short, since only the
 *  moment of the loss matters. */

import { assert } from "../../types/assert.ts";
import { createStream } from "../trace/streams.ts";
import type { Scenario } from "./manifest.ts";
import { parseScenario } from "./schema.ts";

const SEEDS_APART = 4;
const SIZES = [1, 4, 4, 4, 4, 4, 5, 7] as const;
/** By then the first leases are granted, blocks are final, and a sealed chain has its key. */
const LOSS_AT_MS = [600, 900] as const;
const SEALED_LOSS_AT_MS = [900, 1_200] as const;
/** The fault phase covers the longest time that a node outlives its uplink. */
const AFTER_LOSS_MS = 250;

export const isLossSeed = (seed: number): boolean => seed % SEEDS_APART === 2;

export function expandLossSeed(seed: number): Scenario {
  const stream = createStream(seed, "expand/loss");
  const validators = stream.pick(SIZES);
  const isSealed = validators > 1 && stream.chance(0.2);
  const at = isSealed ? stream.between(...SEALED_LOSS_AT_MS) : stream.between(...LOSS_AT_MS);
  const order = stream.shuffled(Array.from({ length: validators }, (_, index) => index));
  // With a whole validator gone too, the chain needs every other one.
  const gone = validators > 1 && stream.chance(0.3) ? order.splice(0, 1) : [];
  const lost = stream.chance(0.4) ? order : order.slice(0, stream.between(1, order.length));
  const parsed = parseScenario({
    version: 1,
    name: `loss_${seed}`,
    seed,
    validators,
    finality: stream.pick(["standard", "fast"]),
    ...(isSealed ? { sealing: {} } : { application: "null" }),
    workload: { clients: 2, perSecond: isSealed ? 20 : 40 },
    signers: { validators: lost, faults: lost.map((validator) => ({ type: "lose", validator, at })) },
    faults: gone.map((validator) => ({ type: "kill", validator, at: at - stream.between(0, 100), for: "forever" })),
    phases: { faultsMs: at + AFTER_LOSS_MS },
  });
  assert(parsed.ok, "a loss seed is a valid scenario");
  return parsed.scenario;
}
