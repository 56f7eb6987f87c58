/** Turns a client's order into ticks and lots (HG4). */

import { priceBeyond } from "../../client/market_preview.ts";
import type { Rules, Terms } from "../orders/terms.ts";
import type { WireOrder } from "./actions.ts";
import type { Listed } from "./listing.ts";
import { lotsOf, ticksOf } from "./numbers.ts";
import { ERRORS } from "./order_errors.ts";
import { WHOLE_POSITION } from "./order_views.ts";

/** HG9: the order layer seals all orders but post-only ones. */
const MODES = { Gtc: "limit", Alo: "postOnly", Ioc: "immediateOrCancel", FrontendMarket: "immediateOrCancel" } as const;
const TICKS_MAX = 2 ** 30 - 1;
/** Hyperliquid's tolerance for a market trigger. */
const TRIGGER_SLIPPAGE_PPM = 100_000;

/** The terms, or the text of an error. */
export function termsOfWire(
  market: Listed,
  wire: WireOrder,
  given: { subaccount: number; rules: Pick<Rules, "restingTriggers"> },
): Terms | string {
  const side = wire.b ? "buy" : "sell";
  const rounded = ticksOf(market, wire.p, wire.b ? "down" : "up");
  const price = wire.b ? Math.min(rounded, TICKS_MAX) : rounded;
  const size = lotsOf(market, wire.s);
  if (size === undefined || size > WHOLE_POSITION) return ERRORS.size;
  if (!market.isContract && (wire.r || "trigger" in wire.t)) return "Reduce-only orders and triggers are not supported in spot markets.";
  const common = { market: market.market, subaccount: given.subaccount, side, size, isReduceOnly: wire.r } as const;
  if ("limit" in wire.t) return checked({ ...common, price, mode: MODES[wire.t.limit.tif] });
  const { isMarket, triggerPx, tpsl } = wire.t.trigger;
  const trigger = { kind: tpsl === "sl" ? "stop" : "takeProfit", price: ticksOf(market, triggerPx, "nearest") } as const;
  if (!isPrice(trigger.price)) return ERRORS.trigger;
  const sized = { ...common, trigger, size: size === 0 && wire.r ? WHOLE_POSITION : size };
  if (!isMarket && !given.rules.restingTriggers) return "Limit triggers need revision 1 of the chain's rules. Send a market trigger.";
  if (!isMarket) return checked({ ...sized, price, mode: "limit" });
  // A limit at the trigger price would leave a stop unfilled whenever the mark moves past it.
  const isBeyond = price > 0 && (wire.b ? price > trigger.price + 1 : price < trigger.price - 1);
  return checked({ ...sized, price: isBeyond ? price : priceBeyond(side, trigger.price, TRIGGER_SLIPPAGE_PPM), mode: "immediateOrCancel" });
}

const isPrice = (ticks: number): boolean => ticks >= 1 && ticks <= TICKS_MAX;

function checked(terms: Terms): Terms | string {
  if (terms.size === 0) return ERRORS.zeroSize;
  return isPrice(terms.price) ? terms : ERRORS.price;
}
