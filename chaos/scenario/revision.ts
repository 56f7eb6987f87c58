/** SC11: the revision of a scenario's chain. */

import { revision } from "../../types/modules/revision.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { applicationsAmong, choicesOf, type DeclaredHooks } from "../modules/declared.ts";
import { createStream } from "../trace/streams.ts";
import type { Scenario } from "./manifest.ts";

const OLDER_CHANCE = 0.3;
const RAISE_CHANCE = 0.7;

/** RV1: false if an application with the module's id or name has replaced it. Its chain has revision 0. */
const hasRevisions = (modules: readonly DeclaredHooks[]): boolean => modules.some(({ state }) => state?.api === revision);

export function firstRevisionOf(scenario: Pick<Scenario, "revision">, modules: readonly DeclaredHooks[]): number {
  return hasRevisions(modules) ? (scenario.revision ?? LATEST_REVISION) : 0;
}

/** Most seeds keep the latest revision. The others begin with any earlier one, and many of those raise it by one during their faults. */
export function seedWithRevision(scenario: Scenario, modules: readonly DeclaredHooks[]): Scenario {
  const { seed, application, markets, workload, phases } = scenario;
  const stream = createStream(seed, "expand/revision");
  const isNamed = choicesOf(scenario.modules).some(({ name }) => name === revision.name);
  if (!stream.chance(OLDER_CHANCE) || !hasRevisions(modules) || isNamed) return scenario;
  // At revision 0 `work.charge` does nothing, so one such seed would excuse an operation that no new chain can pay for (DM10).
  const least = applicationsAmong(modules).length > 0 ? 1 : 0;
  const older = { ...scenario, revision: Math.max(least, createStream(seed, "expand/revision/first").below(LATEST_REVISION)) };
  // Plans are numbered, so only one operator may submit them.
  const canPlan = application === "ledger" && markets?.upgradeAtMs === undefined && workload.clients > 0;
  if (!stream.chance(RAISE_CHANCE) || !canPlan) return older;
  const step = {
    atMs: stream.below(Math.ceil(phases.faultsMs / 2)),
    heightsAhead: stream.between(4, 12),
    modules: [{ name: revision.name, version: older.revision + 1 }],
    isAwaited: true,
  };
  const plan = scenario.modules ?? { perSecond: 0, genesis: [], upgrades: [], lacking: [] };
  return { ...older, modules: { ...plan, upgrades: [...plan.upgrades, step] } };
}
