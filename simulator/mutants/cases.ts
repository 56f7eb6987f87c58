/** What is run against a planted bug, in order. Clusters: the scenario corpus, what finds most for its time first, then seeds 1, 2, 3 and so on. Markets: random operations
 *  through the ledger and its model, seed after seed. Loads the product, so it is imported only once the bug is planted. */

import { compareMarkets } from "../../modules/markets/sim/comparison.ts";
import { assert } from "../../types/assert.ts";
import type { Violation } from "../checks/checker.ts";
import { PLAYBILL } from "../epochs/catalog.ts";
import { runScenario } from "../run.ts";
import { listCorpus, readCorpusScenario } from "../scenario/corpus.ts";
import { expandSeed } from "../scenario/expand.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { CaseName, CaseSource, Finding } from "./protocol.ts";

export interface MutationCase {
  readonly name: CaseName;
  /** What gave a bug away; undefined: nothing did. */
  run(): Finding | undefined | Promise<Finding | undefined>;
}

/** Known failures and Byzantine validators find most; sealing and builders make a run several times as long, and few bugs need them. */
function rankOf(name: string): number {
  if (/^(failure|strategy)/.test(name)) return 0;
  return /^(sealed|builders)/.test(name) ? 2 : 1;
}

const corpus = listCorpus().toSorted((left, right) => rankOf(left) - rankOf(right));

const STORY = "epochs/";

/** Index of the first scenario whose name begins like this. Stories of changing validator sets stand before all others, below 0. */
export function caseNamed(beginning: string): number {
  const story = PLAYBILL.findIndex(({ name }) => `${STORY}${name}`.startsWith(beginning));
  if (story >= 0) return story - PLAYBILL.length;
  const index = corpus.findIndex((name) => name.startsWith(beginning));
  assert(index >= 0, `the corpus has a scenario ${beginning}`);
  return index;
}

export function caseAt(index: number, source: CaseSource): MutationCase {
  if (source === "markets") return marketsCase(index);
  const story = index < 0 ? PLAYBILL.at(index) : undefined;
  if (story !== undefined) {
    const replay = ["scripts/simulate.ts", "--story", story.name];
    return { name: { index, name: `${STORY}${story.name}`, replay }, run: async () => findingOf((await story.run()).violation) };
  }
  const name = corpus[index];
  if (name !== undefined) {
    const replay = ["scripts/simulate.ts", "--scenario", `simulator/scenario/corpus/${name}.yaml`];
    return clusterCase({ index, name, replay }, readCorpusScenario(name).scenario);
  }
  const seed = index - corpus.length + 1;
  return clusterCase({ index, name: `seed ${seed}`, replay: ["scripts/simulate.ts", "--seed", String(seed)] }, expandSeed(seed));
}

function clusterCase(name: CaseName, scenario: Scenario): MutationCase {
  return { name, run: () => findingOf(runScenario(scenario).violation) };
}

const findingOf = (violation: Violation | undefined): Finding | undefined =>
  violation && { invariant: violation.invariant, kind: violation.kind, detail: violation.detail };

const OPERATIONS = 2_000;

function marketsCase(index: number): MutationCase {
  const seed = index + 1;
  const replay = ["scripts/markets.ts", "--seed", String(seed), "--operations", String(OPERATIONS)];
  return {
    name: { index, name: `markets seed ${seed}`, replay },
    run() {
      const { difference } = compareMarkets({ seed, operations: OPERATIONS });
      return difference === undefined ? undefined : { invariant: "model", kind: "difference", detail: difference };
    },
  };
}
