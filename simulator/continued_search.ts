/** DM16 One search of an application goes on from seed to seed, with all that it has kept. It runs on the main thread, in the order of the
 *  seeds, so that many cores give the result of one (SIM12). */

import { Corpus } from "../chaos/modules/application/corpus.ts";
import { WorkloadError } from "../chaos/modules/application/source.ts";
import type { DeclaredHooks } from "../chaos/modules/declared.ts";
import { continueProbe } from "../chaos/modules/probe.ts";
import { createTally } from "../chaos/modules/tally.ts";
import { Stall } from "../chaos/modules/watchdog.ts";
import { withViolations } from "../chaos/verdict/verdict.ts";
import { ScenarioError } from "./run.ts";
import type { SweepCase, SweepRun } from "./sweep.ts";

export interface FollowedRun {
  readonly case: SweepCase;
  readonly run: SweepRun;
}

const BLOCKS_PER_SEED = 20_000;
/** Later seeds get ever fewer blocks, or the main thread would hold back a long sweep on many cores. */
const FULL_SEEDS = 8;

export class ContinuedSearch {
  readonly #modules: readonly DeclaredHooks[];
  #corpus = new Corpus();
  #seeds = 0;

  constructor(modules: readonly DeclaredHooks[]) {
    this.#modules = modules;
  }

  /** Searches on after a run that has passed. A finding fails the run, and its scenario then begins with the finding's operations. Throws
   *  ScenarioError. */
  follow({ case: given, run }: FollowedRun): FollowedRun {
    const { scenario } = given;
    if (run.violation !== undefined || scenario.modules === undefined) return { case: given, run };
    const blocksMax = Math.ceil(BLOCKS_PER_SEED * Math.min(1, FULL_SEEDS / ++this.#seeds) ** 2);
    const tally = createTally();
    tally.add(run.operations);
    try {
      const { violation, corpus } = continueProbe(scenario, this.#modules, { corpus: this.#corpus, blocksMax, tally });
      this.#corpus = corpus;
      const searched = { ...run, operations: tally.summary() };
      if (violation === undefined) return { case: given, run: searched };
      const { counterexample } = violation;
      return {
        case: {
          ...given,
          needsEarlierSeeds: true,
          scenario: { ...scenario, modules: { ...scenario.modules, ...(counterexample && { counterexample }) } },
        },
        run: { ...searched, verdict: "violation", violation, checks: withViolations(run.checks, [violation]) },
      };
    } catch (error) {
      if (!(error instanceof WorkloadError || error instanceof Stall)) throw error;
      throw new ScenarioError(`with the seeds up to ${scenario.seed}, ${error.message}`, { cause: error });
    }
  }
}
