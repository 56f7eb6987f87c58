/** What the commands of lending print for people. */

import type { CollateralView, LenderView, LoanView, PoolView } from "../../../../client/index.ts";
import { table, timeOf } from "../../margin/commands/text.ts";

const NOTHING_LISTED = "No asset is collateral. The venue lists one with: sealstone lend collateral set ETH/USD --haircut 20% --cap 500000";

const indexOf = ({ isLive }: { readonly isLive: boolean }): string => (isLive ? "valid" : "stale");

export function describePools(pools: readonly PoolView[]): string {
  if (pools.length === 0) return NOTHING_LISTED;
  const heads = ["pool", "value", "debts", "available", "utilisation", "debtors pay", "lenders earn"];
  const rows = pools.map((each) => [
    each.asset,
    each.value,
    each.debts,
    each.available,
    each.utilisation,
    each.borrowRate,
    each.supplyRate,
  ]);
  const seized = pools.flatMap((pool) => pool.seized.map(({ amount, asset }) => `The ${pool.asset} pool is selling ${amount} ${asset}.`));
  return [table(heads, rows, 1), ...seized].join("\n");
}

export function describeLender({ asset, value, redemptions }: LenderView): string {
  const waiting = redemptions.map((each) => `${each.value} ${asset} wait to be paid, from ${timeOf(each.dueMs)}`);
  return [`${value} ${asset} in the pool`, ...waiting].join("\n");
}

export function describeCollateral(assets: readonly CollateralView[]): string {
  if (assets.length === 0) return NOTHING_LISTED;
  const heads = ["asset", "for", "feed", "index", "haircut", "lot", "a lot counts", "posted", "all counts", "cap"];
  const rows = assets.map((each) => {
    const { asset, quote, feed, haircut, lot, lotValue, posted, value, cap } = each;
    return [asset, quote, feed, indexOf(each), haircut, lot, lotValue, posted, value, cap];
  });
  return table(heads, rows, 4);
}

export function describeLoan({ asset, debt, equity, maintenanceMargin, collateral }: LoanView): string {
  const rows = collateral.map((each) => [each.asset, indexOf(each), each.amount, each.value]);
  const posted = rows.length === 0 ? "No collateral" : table(["collateral", "index", "amount", `counts in ${asset}`], rows, 2);
  return `debt ${debt} ${asset}, equity ${equity}, maintenance margin ${maintenanceMargin}\n${posted}`;
}
