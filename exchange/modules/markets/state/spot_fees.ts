/** The fees of one spot trade (X27, X71, X332). */

import { feeOf } from "./fee_schedule.ts";
import { mulDivFloor, PPM } from "./integers.ts";
import { ORDER } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

/** `period` is the present one of 30 days, and `unit` that of the market's quote asset. */
export function spotFeeOf(
  { fees, holdings, orders }: MarketsState,
  order: number,
  notional: number,
  role: "taker" | "maker" | "auction",
  period: number,
  unit: number,
): number {
  const { takerPpm, makerPpm } = fees.tierOf(holdings.volumeIn(orders.records.get(order, ORDER.quote), period), unit);
  // The sum is never negative, because every taker's rate covers every rebate.
  const fee =
    role === "auction" ? mulDivFloor(notional, takerPpm + makerPpm, 2 * PPM) : feeOf(notional, role === "taker" ? takerPpm : makerPpm);
  // An order from before a rise has reserved no more than this. It never takes, so no rebate depends on its fee.
  return fees.changed === undefined ? fee : Math.min(fee, feeOf(notional, fees.ppmMaxUnder(orders.feeCapOf(order))));
}
