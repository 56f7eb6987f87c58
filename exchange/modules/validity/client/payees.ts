/** The ids of a payment's payees. ZK22: from version 2 on, a node learns no more of a payee than the batch will show. */

import type { AccountId } from "../../../../types/ids.ts";
import { hidesPayees } from "../versions.ts";
import { groupsOf, idsOfGroup } from "../wire/groups.ts";
import { REFUSALS } from "../wire/operator.ts";
import { SHAPES } from "../wire/shapes.ts";
import { type Context, findId, findOwn, proveLatest, type Rollup, refusal } from "./context.ts";
import { askOperator, type OperatorChoice } from "./operator_link.ts";

/** The proven ids of those owners that have an account. */
export async function findPayees(
  context: Context,
  rollup: Rollup,
  owners: readonly AccountId[],
  choice: OperatorChoice,
): Promise<ReadonlyMap<string, number | undefined>> {
  const { signal } = choice;
  if (owners.length === 0) return new Map();
  if (!hidesPayees(rollup.version))
    return new Map(await Promise.all(owners.map(async (owner) => [owner, await findId(context, rollup, owner, signal)] as const)));
  // The operator will see the payees anyway. Its word is checked against all accounts of their groups.
  const { result, ids } = await askOperator(context, await findOwn(context, rollup, signal), { ...choice, owners });
  if (result !== "ok") throw refusal(result, REFUSALS[result]);
  const [shape, claimed] = [SHAPES[rollup.shape], ids.filter((id) => id > 0)];
  const proven = groupsOf(shape, claimed)
    .flatMap((group) => idsOfGroup(shape, group))
    .map(async (id) => [(await proveLatest(context.raw.accounts, { rollup: rollup.rollup, id }, signal)).value?.owner ?? "", id] as const);
  return new Map(await Promise.all(proven));
}
