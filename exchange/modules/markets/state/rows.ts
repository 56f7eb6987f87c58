/** Who pays for the rows of the markets' tables (RW1). */

import type { DepositTable } from "../../../../ledger/bank/row_deposits.ts";
import { LEDGER_LIMITS } from "../../../../ledger/limits.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import { type CostFigures, type FixedTable, stakeOf } from "../../../../ledger/tables/table_costs.ts";
import { markets } from "../../../../types/markets/declaration.ts";
import type { MarketLimits } from "../limits.ts";
import type { MarketsState } from "./markets_state.ts";

export const SUBACCOUNTS_TABLE: DepositTable = { module: markets.id, number: 2, recordsPerRow: 1 };
export const HOLDINGS_TABLE: DepositTable = { ...SUBACCOUNTS_TABLE, number: 3 };

/** RW2: what the next subaccount locks. */
export function subaccountDepositOf({ deposits }: KernelState, { subaccounts, limits }: MarketsState): bigint {
  return deposits.priceOf(SUBACCOUNTS_TABLE, { used: subaccounts.count, max: limits.subaccountsMax });
}

export function marketTablesOf(limits: MarketLimits, figures: CostFigures): readonly FixedTable[] {
  return [
    { name: "assets", rowsMax: limits.assetsMax, rule: "operator" },
    { name: "markets", rowsMax: limits.marketsMax, rule: "operator" },
    { name: "subaccounts", rowsMax: limits.subaccountsMax, rule: { deposit: true } },
    // X134: the first 64th is free, and the second half costs far more.
    { name: "holdings", rowsMax: limits.holdingsMax, rule: stakeOf(figures.recordDeposit, figures) },
    // X11: the minimum notional is at least a dollar.
    { name: "orders", rowsMax: limits.ordersMax, rule: { stake: 1 } },
    { name: "agents", rowsMax: LEDGER_LIMITS.sendersMax, rule: { follows: "ledger.senders" } },
  ];
}
