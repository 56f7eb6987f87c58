/** How full the tables of the state are, for operators. Changes nothing. */

import type { LedgerState } from "../ledger_state.ts";

export interface TableSize {
  readonly table: "accounts" | "senders" | "assets" | "builders" | "markets" | "subaccounts" | "holdings" | "orders";
  readonly count: number;
  /** With so many, operations that need one more fail. */
  readonly countMax: number;
}

export function tableSizesOf({ accounts, nonces, assets, builders, markets, limits }: LedgerState): readonly TableSize[] {
  const always: readonly TableSize[] = [
    { table: "accounts", count: accounts.count, countMax: limits.accountsMax },
    { table: "senders", count: nonces.table.count - 1, countMax: limits.sendersMax },
    { table: "assets", count: assets.count, countMax: limits.assetsMax },
    { table: "builders", count: builders.count, countMax: limits.buildersMax },
  ];
  if (markets === undefined) return always;
  return [
    ...always,
    { table: "markets", count: markets.markets.count, countMax: limits.markets.marketsMax },
    { table: "subaccounts", count: markets.subaccounts.count, countMax: limits.markets.subaccountsMax },
    { table: "holdings", count: markets.holdings.records.count, countMax: limits.markets.holdingsMax },
    { table: "orders", count: markets.orders.records.count, countMax: limits.markets.ordersMax },
  ];
}
