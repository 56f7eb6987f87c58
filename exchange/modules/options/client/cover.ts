/** X440: what an order in a covered series takes of its account's cover. It is pure, and loads no codec. */

import type { Side } from "../../../../types/markets/terms.ts";
import type { MarketInfo } from "../../../client/catalog.ts";
import { POSITION_UNITS_MIN } from "../../margin/wire/contracts.ts";
import { type Holding, worstPayoffOf } from "../wire/cover.ts";
import type { Output } from "./views.ts";

export interface CoveredOrder {
  readonly market: MarketInfo;
  readonly side: Side;
  readonly lots: number;
  readonly ticks: number;
}

/** In scaled base units and without the fee, if all of it trades at its price. Negative if it frees cash. Undefined for a series without
 *  a ceiling. */
export function coverNeededFor(
  { market, side, lots, ticks }: CoveredOrder,
  positions: Output<"portfolio">["positions"],
): number | undefined {
  const { series, tickValue, quote } = market;
  if (series?.ceiling === undefined) return undefined;
  const size = side === "buy" ? lots : -lots;
  const held = positions.filter(({ perpetual, expiryMs }) => perpetual === series.perpetual && expiryMs === series.expiryMs) as Holding[];
  const change = worstPayoffOf([...held, { ...series, size }], series.ceiling) - worstPayoffOf(held, series.ceiling);
  const forPosition = positions.some((each) => each.market === market.market) ? 0 : POSITION_UNITS_MIN * quote.unit;
  return (size * ticks - change) * tickValue + forPosition;
}
