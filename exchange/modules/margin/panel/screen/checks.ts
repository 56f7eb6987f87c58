/** LG15: what stops an order before it is signed, and what the trader is asked first. It is pure. */

import type { Catalog, MarketInfo } from "../../../../client/catalog.ts";
import { priceText } from "../../../../client/dashboard/units.ts";
import { isReduction } from "../../../../client/markets/reduction.ts";
import { percentText } from "../../../markets/panel/numbers.ts";
import type { StoredContract } from "../../client/views.ts";
import type { Step } from "../tasks.ts";
import type { Own } from "./own.ts";

/** How much worse than the reference a price may be without a question. Options have far wider spreads. */
const FAR_SHARE = { usual: 0.05, option: 0.5 };
/** A better price costs nothing, but beyond this factor it is likely a typing error. */
const FAR_FACTOR = 2;

/** Why the market takes no order at all. The contract may know of a halt before the list of markets does. */
export function haltOf({ state, conditions }: MarketInfo, contract: StoredContract | undefined): string | undefined {
  if (contract?.status === "settling") return "The contract is being settled at its last mark.";
  const isHalted = state === "cancelsOnly" || conditions?.isHalted || (state === "open" && contract?.isHalted);
  return isHalted ? "This market is halted. You can cancel orders, and trade when it reopens." : undefined;
}

/** X262: a trigger that has fired and found no match has not ended, so no history has it yet. */
export function firedTextOf({ markets }: Catalog, own: Own | undefined): string | undefined {
  const trigger = own?.health?.triggers.find(({ hasFired, size, pendingSize = 0 }) => hasFired && size > pendingSize);
  const market = markets.find((each) => each.market === trigger?.market);
  if (trigger === undefined || market === undefined) return undefined;
  const name = `${trigger.kind === "stop" ? "stop" : "take profit"} in ${market.symbol}`;
  return `Your ${name} has fired, but has not fully filled at ${priceText(market, trigger.limit)} or better. It stays, or you can use Close.`;
}

/** `stop` closes a position whose liquidation price is `liquidation`, or 0 if it has none. Undefined if the stop fires first. */
export function lateStopTextOf(
  market: MarketInfo,
  stop: Readonly<{ side: string; ticks: number }>,
  liquidation: number,
): string | undefined {
  if (liquidation === 0 || (stop.side === "sell" ? stop.ticks > liquidation : stop.ticks < liquidation)) return undefined;
  return `You would be liquidated at ${priceText(market, liquidation)}, before this stop fires. Move the stop closer, or add margin.`;
}

/** The middle of the book, or its only side. */
export const middleOf = (bid: number | null | undefined, ask: number | null | undefined): number =>
  bid && ask ? Math.round((bid + ask) / 2) : (bid ?? ask ?? 0);

/** `reference` is the mark, or the middle of a spot market's book; 0 if there is none. Undefined if the order needs no question. */
export function questionOf(market: MarketInfo, steps: readonly Step[], reference: number): string | undefined {
  const { old, next } = steps.find((step) => step.type === "amend")?.change ?? {};
  const amended = old && next && next.trigger === undefined && !isReduction(old, next) ? next : undefined;
  const order = steps.find((step) => step.type === "place")?.order ?? amended;
  return order && farTextOf(market, order, { name: market.isContract ? "mark" : "market price", ticks: reference });
}

export function farTextOf(
  market: MarketInfo,
  { side, price }: Readonly<{ side: string; price: number }>,
  { name, ticks }: Readonly<{ name: string; ticks: number }>,
): string | undefined {
  if (ticks === 0) return undefined;
  const isOption = market.series !== undefined && market.series.kind !== "future";
  const isCostly = (side === "buy" ? price - ticks : ticks - price) > Math.ceil(ticks * FAR_SHARE[isOption ? "option" : "usual"]);
  if (!isCostly && Math.max(price / ticks, ticks / price) <= FAR_FACTOR) return undefined;
  const distance = `${percentText(Math.abs(price / ticks - 1), 1)} ${price > ticks ? "above" : "below"}`;
  const risk = isCostly ? `It may fill at a much worse price than the ${name}.` : "It is unlikely to fill.";
  return `Your limit to ${side}, ${priceText(market, price)}, is ${distance} the ${name} of ${priceText(market, ticks)}. ${risk}`;
}
