/** RV1: applies `--revision` to a new genesis, and says which defaults that revision has. */

import { usageFailure } from "../../command/failure.ts";
import type { RevisionChoice } from "../../command/revision_option.ts";
import { revisionOf, withRevision } from "../../crypto/planned_revision.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { revision as declaration, REVISION_MODULES } from "../../types/modules/revision.ts";
import { isRevised } from "../../types/revisions.ts";

export interface RevisionTerms extends RevisionChoice {
  /** For a genesis that has no revision, if none was chosen. */
  readonly fallback: number;
  /** E16: that of the state that a successor chain begins with. */
  readonly inherited?: number | undefined;
  /** The user's own, which replaces the module if it has its id or name. */
  readonly application?: Pick<ModuleApi, "id" | "name"> | undefined;
}

/** Throws CommandFailure "usage" if the genesis or the application excludes the choice, or else the fallback. */
export function withChosenRevision(genesis: Genesis, { revision, fallback, inherited = 0, application }: RevisionTerms): Genesis {
  const { id, name } = declaration;
  const present = Math.max(inherited, revisionOf(genesis));
  const isTaken =
    present === 0 && (application?.name === name || [application, ...(genesis.plan?.modules ?? [])].some((each) => each?.id === id));
  const wanted = revision ?? (present > 0 ? present : fallback);
  if (wanted === present) return genesis;
  if (isTaken) throw usageFailure(`revision ${wanted} needs the module id ${id} and the name "${name}"; give your application others`);
  if (wanted < inherited) throw usageFailure(`--revision ${wanted}: the old chain has revision ${inherited}, which its state passes on`);
  if (isRevised(revisionOf(genesis)))
    throw usageFailure(`--revision ${wanted} contradicts the module ${name} in the genesis; remove one of them`);
  return withRevision(genesis, wanted);
}

/** A file that names a module without a version means its last entry, so the entry of the chosen revision goes last. */
export function withRevisionLast<Entry extends { readonly api: ModuleApi }>(revision: number | undefined, modules: readonly Entry[]) {
  const isChosen = ({ api }: Entry): boolean => api.version === revision && REVISION_MODULES.includes(api);
  return [...modules.filter((entry) => !isChosen(entry)), ...modules.filter(isChosen)];
}
