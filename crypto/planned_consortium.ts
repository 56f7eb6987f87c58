/** OG1: the entry of a genesis plan that makes the chain a consortium. */

import type { Genesis } from "../types/genesis.ts";
import { consortium, hasNoMoney } from "../types/modules/consortium.ts";
import type { PlannedModule } from "../types/modules/upgrade_plan.ts";
import { declarationHashOf } from "./table_proof.ts";

/** The id alone does not tell, since a user's application may have taken it. */
export const isConsortiumEntry = ({ id, declaration }: PlannedModule): boolean =>
  id === consortium.id && declaration === declarationHashOf(consortium);

/** A successor chain (E16) has its modules in its state, so there the hidden asset tells. */
export const isConsortium = (genesis: Genesis): boolean =>
  genesis.origin === undefined ? genesis.plan?.modules.some(isConsortiumEntry) === true : hasNoMoney(genesis);
