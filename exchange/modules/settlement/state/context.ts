/** What all parts of the module use. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { IssuerAccess } from "../../../../ledger/modules/issuer_access.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { settlement } from "../api.ts";
import type { SettlementLimits } from "../limits.ts";

export type Given = ModuleContext<typeof settlement> & { readonly markets: MarketsService; readonly issuers: IssuerAccess };
export type Context = Given & { readonly limits: SettlementLimits };

export interface Payment {
  readonly account: AccountId;
  readonly asset: number;
  readonly amount: bigint;
}

export const DAY_MS = 86_400_000;

export const totalsOf = ({ tables }: Context) => tables.totals.get({}) ?? { offers: 0, swapped: 0, dividends: 0 };

/** Adds one to a total, and returns it. */
export function count(context: Context, name: keyof ReturnType<typeof totalsOf>): number {
  const totals = totalsOf(context);
  context.tables.totals.put({}, { ...totals, [name]: totals[name] + 1 });
  return totals[name] + 1;
}
