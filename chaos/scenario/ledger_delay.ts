/** EL5: gives the ledgers of some seeds a thread. The delays come from a random stream of their own, so they change no other draw. */

import { createStream } from "../trace/streams.ts";
import { PINNED_SEED_MAX } from "./distance.ts";
import { viewMsOf } from "./expand_cluster.ts";
import type { Scenario } from "./manifest.ts";

const DELAYED_SEED_CHANCE = 0.5;
/** The longest delay, in views. With the last, several final blocks wait for the ledger. */
const VIEWS_MAX = [0.1, 0.5, 1, 3];

export function seedWithLedgerDelay(scenario: Scenario): Scenario {
  const { seed, protocol, topology } = scenario;
  const stream = createStream(seed, "expand/ledger");
  if (seed <= PINNED_SEED_MAX || !stream.chance(DELAYED_SEED_CHANCE)) return scenario;
  const longestMs = Math.min(protocol.deltaMsMin, Math.ceil(stream.pick(VIEWS_MAX) * viewMsOf(topology, protocol)));
  return { ...scenario, protocol: { ...protocol, ledgerMs: [0, longestMs] } };
}
