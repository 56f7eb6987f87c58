/** The warnings about a chain below the latest revision (RV2) or versions (UP16). */

import type { ModulesReader } from "../../ledger/modules/reader.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { REVISION_MODULES } from "../../types/modules/revision.ts";
import { LATEST_REVISION, openAt } from "../../types/revisions.ts";

const SENTENCES_MAX = 5;

export const VERSIONS_ADVICE = "Some fixes need a module's next version, whatever the revision. See: sealstone upgrade plan --latest";

/** Follows "the chain" or the like. `modules` are the names of those that it runs. Undefined for the latest revision. */
export function describeOlderRevision(revision: number, modules: readonly string[]): string | undefined {
  if (revision >= LATEST_REVISION) return undefined;
  const open = openAt(revision, modules);
  const guide = `See "Chains at revision ${revision}" in the manual's page "Upgrading to a new release".`;
  const problems = open.length > SENTENCES_MAX ? [`Its modules have ${open.length} known problems.`, guide] : open;
  return [`has revision ${revision} of the rules, and the latest is ${LATEST_REVISION}.`, ...problems].join(" ");
}

/** UP16: the active modules of which this release has a later version that only appends. */
export function outdatedModulesOf({ active, known }: Pick<ModulesReader, "active" | "known">): readonly string[] {
  const outdated = known.flatMap((api) => (REVISION_MODULES.includes(api) ? [] : (api.earlier ?? [])));
  return active.flatMap(({ api }) => (outdated.includes(api) ? api.name : []));
}

/** The names of the modules that a ledger runs, for `describeOlderRevision`. */
export function runningModulesOf({ active, configured }: Pick<ModulesReader, "active" | "configured">): readonly string[] {
  return ["kernel", ...[...active, ...configured].map(({ api }) => api.name)];
}

/** The same for a chain that has not started. */
export function genesisModulesOf(genesis: Genesis, known: readonly { readonly api: ModuleApi }[]): readonly string[] {
  const unplanned = {
    kernel: genesis.application === "ledger",
    markets: genesis.markets !== undefined,
    members: genesis.members !== undefined,
    builders: genesis.parameters.builderBondMin > 0n,
  };
  const planned = known.filter(({ api }) => genesis.plan?.modules.some(({ id }) => id === api.id));
  return [...Object.entries(unplanned).flatMap(([name, isActive]) => (isActive ? [name] : [])), ...planned.map(({ api }) => api.name)];
}
