/** SC12, RS19: the seeds in which any set of active nodes dies for good. The chain is otherwise calm and the run is short, since only the
 *  moment of the loss matters. */

import { assert } from "../../types/assert.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import type { Scenario } from "./manifest.ts";
import { parseScenario } from "./schema.ts";

const SEEDS_APART = 4;
const SIZES = [1, 4, 4, 4, 4, 4, 5, 7] as const;
/** By then the first leases are granted, blocks are final, and a sealed chain has its key. */
const LOSS_AT_MS = [600, 900] as const;
const SEALED_LOSS_AT_MS = [900, 1_200] as const;
/** So many seeds change the set, and lose their nodes around the end of the epoch. */
const EPOCH_END_CHANCE = 0.15;
const LEAVE_AT_MS = 900;
const KEYGEN_WINDOW_MS = 200;
/** Nodes that lose their uplink then often end the epoch before they die. */
const EPOCH_END_AT_MS = [1_050, 1_250] as const;
const SEALED_EPOCH_END_AT_MS = [1_840, 1_980] as const;
const KEY_HANDOVER_AT_MS = [1_000, 1_840] as const;
/** The fault phase covers the longest time that a node outlives its uplink. */
const AFTER_LOSS_MS = 250;

export const isLossSeed = (seed: number): boolean => seed % SEEDS_APART === 2;

interface DrawnChain {
  readonly validators: number;
  /** When the nodes are lost. */
  readonly at: number;
  /** Fields of a scenario file. */
  readonly chain: object;
}

function fixedChain(stream: Stream): DrawnChain {
  const validators = stream.pick(SIZES);
  const isSealed = validators > 1 && stream.chance(0.2);
  const at = isSealed ? stream.between(...SEALED_LOSS_AT_MS) : stream.between(...LOSS_AT_MS);
  const workload = { clients: 2, perSecond: isSealed ? 20 : 40 };
  return { validators, at, chain: { ...(isSealed ? { sealing: {} } : { application: "null" }), workload } };
}

/** One of five leaves. With sealing, the loss may also fall into the handover of the key. */
function changingChain(stream: Stream): DrawnChain {
  const validators = 5;
  const isSealed = stream.chance(0.5);
  const sealedAtMs = stream.chance(0.25) ? KEY_HANDOVER_AT_MS : SEALED_EPOCH_END_AT_MS;
  const [fromMs, toMs] = isSealed ? sealedAtMs : EPOCH_END_AT_MS;
  const at = stream.between(fromMs, toMs);
  const members = { seats: validators, changes: [{ type: "leave", validator: stream.between(0, validators - 1), at: LEAVE_AT_MS }] };
  const sealing = { keygenWindowMs: KEYGEN_WINDOW_MS, perSecond: 20, mix: { valid: 1 } };
  return { validators, at, chain: { ...(isSealed && { sealing }), members, workload: { clients: 2, perSecond: 20 } } };
}

export function expandLossSeed(seed: number): Scenario {
  const stream = createStream(seed, "expand/loss");
  const isAtEpochEnd = createStream(seed, "expand/loss/epoch").chance(EPOCH_END_CHANCE);
  const { validators, at, chain } = isAtEpochEnd ? changingChain(stream) : fixedChain(stream);
  const order = stream.shuffled(Array.from({ length: validators }, (_, index) => index));
  // With a whole validator gone too, the chain needs every other one.
  const gone = validators > 1 && !isAtEpochEnd && stream.chance(0.3) ? order.splice(0, 1) : [];
  const lost = stream.chance(0.4) ? order : order.slice(0, stream.between(1, order.length));
  const parsed = parseScenario({
    version: 1,
    name: `loss_${seed}`,
    seed,
    validators,
    finality: stream.pick(["standard", "fast"]),
    ...chain,
    signers: { validators: lost, faults: lost.map((validator) => ({ type: "lose", validator, at })) },
    faults: gone.map((validator) => ({ type: "kill", validator, at: at - stream.between(0, 100), for: "forever" })),
    phases: { faultsMs: at + AFTER_LOSS_MS },
  });
  assert(parsed.ok, "a loss seed is a valid scenario");
  return parsed.scenario;
}
