/** FF15: the entry of an upgrade plan that switches fast finality on. */

import type { Genesis } from "../types/genesis.ts";
import { type FinalityMode, fastFinality } from "../types/modules/fast_finality.ts";
import type { PlannedModule } from "../types/modules/upgrade_plan.ts";
import { declarationHashOf, plannedModuleOf } from "./table_proof.ts";

const DECLARATION = declarationHashOf(fastFinality);

/** The id alone does not tell, since a user's application may have taken it. */
export function isFastFinality({ id, version, declaration, parameters }: PlannedModule): boolean {
  return id === fastFinality.id && version === fastFinality.version && declaration === DECLARATION && parameters.length === 0;
}

/** What the genesis itself chooses. A later plan, or an inherited state, may make a standard chain fast. */
export function finalityOf({ plan }: Pick<Genesis, "plan">): FinalityMode {
  return plan?.modules.some(isFastFinality) === true ? "fast" : "standard";
}

/** For "fast", adds the entry to the plan of the genesis unless it is there. Otherwise the genesis stays as it is. */
export function withFinality<G extends Pick<Genesis, "plan">>(genesis: G, finality: FinalityMode | undefined): G {
  if (finality !== "fast" || finalityOf(genesis) === "fast") return genesis;
  const { name = fastFinality.name, modules: others = [] } = genesis.plan ?? {};
  const modules = [...others, plannedModuleOf(fastFinality)].sort((left, right) => left.id - right.id);
  return { ...genesis, plan: { name, sequence: 0, height: 0, modules } };
}
