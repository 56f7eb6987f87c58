/** RV1: the entry of an upgrade plan that sets the chain's revision. */

import type { Genesis } from "../types/genesis.ts";
import { REVISION_MODULES } from "../types/modules/revision.ts";
import type { PlannedModule } from "../types/modules/upgrade_plan.ts";
import { declarationHashOf, plannedModuleOf } from "./table_proof.ts";

const DECLARATIONS = REVISION_MODULES.map(declarationHashOf);

/** 0 for the entry of any other module. The id does not tell, since a user's application may have taken it. */
export function revisionOfEntry({ version, declaration }: PlannedModule): number {
  return declaration === DECLARATIONS[version - 1] ? version : 0;
}

/** What the genesis itself chooses. A later plan, or an inherited state, may have a higher revision. */
export function revisionOf({ plan }: Pick<Genesis, "plan">): number {
  return Math.max(0, ...(plan?.modules ?? []).map(revisionOfEntry));
}

/** Adds the entry to the plan of the genesis. It stays as it is for revision 0, and if its plan has an entry with the module's id. */
export function withRevision<G extends Pick<Genesis, "plan">>(genesis: G, revision: number): G {
  const api = REVISION_MODULES[revision - 1];
  const others = genesis.plan?.modules ?? [];
  if (api === undefined || others.some(({ id }) => id === api.id)) return genesis;
  const modules = [...others, plannedModuleOf(api)].sort((left, right) => left.id - right.id);
  return { ...genesis, plan: { name: genesis.plan?.name ?? api.name, sequence: 0, height: 0, modules } };
}
