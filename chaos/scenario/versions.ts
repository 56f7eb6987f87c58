/** SC13: the versions of a seed's modules. */

import { choicesOf, type DeclaredHooks, findChosen } from "../modules/declared.ts";
import { createStream } from "../trace/streams.ts";
import type { Scenario } from "./manifest.ts";

const OLDER_SEED_CHANCE = 0.4;
const OLDER_MODULE_CHANCE = 0.8;
const RAISE_CHANCE = 0.75;

/** In some seeds, modules begin in an earlier version (MK70), and most of those are raised by one during the faults. */
export function seedWithVersions(scenario: Scenario, modules: readonly DeclaredHooks[]): Scenario {
  const { modules: plan, markets, workload, phases } = scenario;
  const stream = createStream(scenario.seed, "expand/versions");
  if (plan === undefined || !stream.chance(OLDER_SEED_CHANCE)) return scenario;
  const genesis = plan.genesis.map((choice) => {
    const earlier = findChosen(modules, choice)?.state.api.earlier ?? [];
    const isOpen = choice.version === undefined && choicesOf(plan).filter(({ name }) => name === choice.name).length === 1;
    return isOpen && earlier.length > 0 && stream.chance(OLDER_MODULE_CHANCE)
      ? { ...choice, version: stream.pick(earlier).version }
      : choice;
  });
  const raised = genesis
    .filter((choice) => !plan.genesis.includes(choice) && stream.chance(RAISE_CHANCE))
    .map((choice) => ({ ...choice, version: (choice.version as number) + 1 }));
  // Plans are numbered, so only one operator may submit them.
  const canPlan = markets?.upgradeAtMs === undefined && workload.clients > 0;
  if (raised.length === 0 || !canPlan) return { ...scenario, modules: { ...plan, genesis } };
  // As with `upgrade plan --latest`, they share the plan that raises the revision, if there is one.
  const shared = plan.upgrades.findLast((step) => step.modules.some(({ name }) => name === "revision"));
  const own = {
    atMs: stream.below(Math.ceil(0.75 * phases.faultsMs)),
    heightsAhead: stream.between(4, 12),
    modules: raised,
    isAwaited: true,
  };
  const upgrades = plan.upgrades.map((step) => (step === shared ? { ...step, modules: [...step.modules, ...raised] } : step));
  return { ...scenario, modules: { ...plan, genesis, upgrades: shared === undefined ? [...upgrades, own] : upgrades } };
}
