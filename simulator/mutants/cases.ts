/** The cases that search for a planted bug, in order: the scenario corpus, then seeds 1, 2, 3 and so on. For the bugs of a
 *  declared module, the seeds run with that module active. A module may also supply its own cases.
 *  This file loads the product, so it is imported only after the bug is planted. */

import { relative } from "node:path";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { seedWithChosen } from "../../chaos/modules/choice.ts";
import type { CaseName, Finding, MutationCase } from "../../chaos/modules/mutation_hooks.ts";
import { listCorpus, readCorpusScenario } from "../../chaos/scenario/corpus.ts";
import { seedWithDistance } from "../../chaos/scenario/distance.ts";
import { expandSeed } from "../../chaos/scenario/expand.ts";
import { seedWithLedgerDelay } from "../../chaos/scenario/ledger_delay.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { seedWithRevision } from "../../chaos/scenario/revision.ts";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import { runScenario } from "../run.ts";
import { NAMED_CASES } from "./named_cases.ts";

/** Known failures and Byzantine strategies find most bugs, so they come first. Sealing, builders and modules are slow and rarely needed. */
function rankOf(name: string): number {
  if (/^(failure|strategy)/.test(name)) return 0;
  return /^(sealed|builders|modules)/.test(name) ? 2 : 1;
}

const rankedCorpusOf = (modules: readonly SimulatedModule[]): readonly string[] =>
  listCorpus(modules).toSorted((left, right) => rankOf(left) - rankOf(right));

/** Index of the first scenario whose name has this prefix. Named cases come before all others, at negative indices. */
export function caseNamed(prefix: string, modules: readonly SimulatedModule[]): number {
  const namedIndex = NAMED_CASES.findIndex(({ name }) => name.startsWith(prefix));
  if (namedIndex >= 0) return namedIndex - NAMED_CASES.length;
  const index = rankedCorpusOf(modules).findIndex((name) => name.startsWith(prefix));
  assert(index >= 0, `the corpus has a scenario ${prefix}`);
  return index;
}

export function caseAt(index: number, source: string | undefined, modules: readonly SimulatedModule[]): MutationCase {
  const own = modules.findLast(({ name }) => name === source)?.mutationCase?.(index, modules);
  if (own !== undefined) return own;
  const clusterCase = (name: CaseName, scenario: Scenario): MutationCase => ({
    name,
    run: () => findingOf(runScenario(scenario, { modules }).violation),
  });
  if (source !== undefined) {
    const seed = index + 1;
    const name = { index, name: `${source} seed ${seed}`, replay: ["scripts/simulate.ts", "--module", source, "--seed", String(seed)] };
    return clusterCase(
      name,
      seedWithRevision(seedWithChosen(seedWithLedgerDelay(seedWithDistance(expandSeed(seed))), { modules, chosen: [source] }), modules),
    );
  }
  const named = index < 0 ? NAMED_CASES.at(index) : undefined;
  if (named !== undefined)
    return { name: { index, name: named.name, replay: named.replay }, run: async () => findingOf(await named.run(modules)) };
  const corpus = rankedCorpusOf(modules);
  const name = corpus[index];
  if (name !== undefined) {
    const { file, scenario } = readCorpusScenario(name, modules);
    return clusterCase({ index, name, replay: ["scripts/simulate.ts", "--scenario", relative(PROJECT_ROOT, file)] }, scenario);
  }
  const seed = index - corpus.length + 1;
  return clusterCase(
    { index, name: `seed ${seed}`, replay: ["scripts/simulate.ts", "--seed", String(seed)] },
    seedWithRevision(seedWithLedgerDelay(seedWithDistance(expandSeed(seed))), modules),
  );
}

const findingOf = (violation: Finding | undefined): Finding | undefined =>
  violation && { invariant: violation.invariant, kind: violation.kind, detail: violation.detail };
