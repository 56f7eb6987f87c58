/** All epoch scenarios that can be run by name. They run under epoch rules 2, except those whose names end in `rules-1` and the one that
 *  switches. The letters in their descriptions name schedules that broke an abstract model of the protocol, or could have:
 *
 *  (a) the certificate of the closing block reaches only the leaving member, which then stops
 *  (b) some have a QC of the closing block, the others time out and close with another block
 *  (c) proofs over the closing block and over a tail block meet
 *  (d) the new set knows how the epoch ended, and the old one goes on building tail blocks
 *  (e) power cuts between certificate, proof on disk and first signature
 *  (f) a validator signs one view in two epochs, and the pair is shown as evidence
 *  (g) only f + 1 have executed the ready height, and a leader keeps naming a lower executed height
 *  (h) shares are withheld after the next set has got its own
 *  (i) a node is down across three boundaries, and may be removed from the set or have its keys rotated
 *  (j) boundaries follow each other within seconds
 *  (k) snapshots at every height, and restarts through the boundary
 *  (l) the keys of an ended epoch end it in another block
 *
 *  With `sealing`, a client keeps sending sealed transactions. The key must stay the same unless the scenario expects a fresh one, every
 *  active validator needs its share, and all that was sealed to the last key before the last boundary must be executed. After each
 *  boundary the former holders and f present validators try to decrypt a message with their old shares. */

import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { PRUNE_AND_CRASH } from "./prune_and_crash.ts";
import { RETIRED_KEY_SCENARIOS } from "./retired_key_scenarios.ts";
import { type EpochScenarioResult, playEpochScenario } from "./run_scenario.ts";
import { EPOCH_SCENARIOS } from "./scenarios.ts";

export interface PlayableScenario {
  readonly name: string;
  readonly about: string;
  run(modules: readonly SimulatedModule[]): Promise<EpochScenarioResult>;
}

export const EPOCH_CATALOG: readonly PlayableScenario[] = [
  ...[...EPOCH_SCENARIOS, ...RETIRED_KEY_SCENARIOS].map((scenario) => ({
    name: scenario.name,
    about: scenario.about,
    run: async (modules: readonly SimulatedModule[]) => playEpochScenario(scenario, modules),
  })),
  PRUNE_AND_CRASH,
];
