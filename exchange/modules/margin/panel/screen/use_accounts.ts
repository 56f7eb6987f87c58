/** The margin subaccounts that a page shows and trades in. */

import { usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { t } from "../../../../../types/schema/index.ts";
import { isShownWith, type Purpose, subaccountFor } from "../../client/subaccounts.ts";
import { MARGIN_SUBACCOUNT } from "../../client/terms.ts";
import { accountsOutput, healthOutput } from "../../wire/query_outputs.ts";
import type { ScreenProps } from "./props.ts";
import { loadQuery, useContracts } from "./use_venue.ts";

const EVERY_MS = 5_000;
const readAccounts = t.object(accountsOutput).read;
const readHealth = t.object(healthOutput).read;

/** Subaccount 1, and those that products have to themselves. Without `owner` it reads nothing. */
export function useAccounts(node: string, owner: string | undefined) {
  const path = owner && `margin/queries/ownerAccounts?owner=${owner}&from=${MARGIN_SUBACCOUNT}`;
  const { accounts = [] } = usePolled(path, loadQuery(node, `${path}`, readAccounts), EVERY_MS).value ?? {};
  return accounts.filter(({ subaccount }) => isShownWith(subaccount, MARGIN_SUBACCOUNT));
}

/** The same on a page without a session. */
export function useSubaccountOf(
  { node, subaccount, owner }: Pick<ScreenProps, "node" | "subaccount"> & { readonly owner: string | undefined },
  purpose: Purpose,
): number {
  const isSegregated = useContracts(node, { isWanted: subaccount === undefined }).value?.segregation !== undefined;
  const path = isSegregated ? owner && `margin/queries/health?owner=${owner}&subaccount=${MARGIN_SUBACCOUNT}` : undefined;
  const first = usePolled(path, loadQuery(node, `${path}`, readHealth), EVERY_MS).value;
  return subaccount ?? subaccountFor(purpose, isSegregated ? (first?.products ?? []) : undefined);
}
