/** What differs when margin liquidates a portfolio (X98), or deleverages a fund that has taken one over (X99). */

import * as margin from "../../margin/state/service.ts";
import type { Parts } from "../state/context.ts";

type Close = Parameters<margin.SeriesRules["deleverageFund"]>[2];

/** X98: the maintenance margin of an account with series after a liquidation order has filled in this position. */
export function maintenanceAfterLiquidation({ account, contract, size }: margin.Position): number {
  const lots = -Math.sign(size) * margin.liquidationSizeOf(contract, Math.abs(size));
  return account.rules?.maintenanceOf(account, [{ contract, lots }], "price") ?? 0;
}

/** Closes the unhedged lots of a fund that holds series, if it would fall below its floor (X99). Closing a position that gains would
 *  spare its other side a loss, at the expense of the winners. Returns whether the fund had anything to close. */
export function deleverageFund({ context: { changes } }: Parts, fund: margin.Account, floor: number, close: Close): boolean {
  if (margin.watchedEquityOf(fund) >= floor) return false;
  const positions = fund.positions.filter(({ size, contract }) => size !== 0 && contract.status !== margin.STATUS.settling);
  const losses = margin.netLossesOf(positions, changes);
  const loss = margin.sumOf(losses);
  const spare = Math.max(0, margin.equityOf(fund) - floor);
  for (const [index, position] of positions.entries()) {
    const netLoss = losses[index] as number;
    const total = changes.hedgesOffsetLosses ? margin.unhedgedLotsOf(position, netLoss) : Math.abs(position.size);
    if (total > 0) close(position, { total, spare: loss === 0 ? 0 : margin.mulDivFloor(spare, netLoss, loss) });
  }
  return changes.hedgesOffsetLosses ? loss > 0 : positions.length > 0;
}
