/** Turns orders and triggers in decimals into ticks and lots, for the SDK and the dashboard alike. Each function throws InputError. */

import { InputError } from "../../../../client/units.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { formatPrice, formatSize, type MarketInfo, parsePrice, parseSize } from "../../../client/catalog.ts";
import { priceBeyond } from "../../../client/market_preview.ts";
import { TRIGGERS_MAX } from "../wire/contracts.ts";
import { chosenOptionsOf } from "../wire/trigger_options.ts";
import type { StoredTrigger } from "./order_terms.ts";

/** Subaccount 0 is left to spot orders, which a margin account cannot place (X30). */
export const MARGIN_SUBACCOUNT = 1;
/** Wider than that of a market order, because a stop fires when the price moves fast. */
export const TRIGGER_SLIPPAGE_PPM = 50_000;

/** X70: a reduce-only order has no least value, so that any position can be closed. */
export const termsFor = (market: MarketInfo, { reduceOnly }: { readonly reduceOnly?: boolean | undefined }): MarketInfo =>
  reduceOnly === true ? { ...market, orderValueMin: 0 } : market;

export interface TriggerTerms {
  readonly kind: "stop" | "takeProfit";
  /** The mark at which it fires. */
  readonly triggerPrice: string;
  /** Both default to what closes the present position. */
  readonly side?: Side | undefined;
  readonly size?: string | undefined;
  /** The worst price at which it trades. Default: 5% beyond the trigger price. */
  readonly limit?: string | undefined;
  /** False lets it open or reverse a position. Default: true. */
  readonly reduceOnly?: boolean | undefined;
  /** True makes it a stop-limit order: what does not trade at once rests in the book at `limit`. */
  readonly rests?: boolean | undefined;
  /** Whether it stays until it has filled, is cancelled, or its position is gone. Otherwise it fires once. Default: true if it is
   *  reduce-only and does not rest, and the chain has version 2 of margin. */
  readonly persists?: boolean | undefined;
  /** True closes the whole position, whatever its size is by then. Default: true if it is reduce-only and has no `size`, and the chain
   *  has version 2 of margin. */
  readonly followsPosition?: boolean | undefined;
}

/** The fields of a trigger. `position` is in lots, negative if short, and `mark` in ticks. Without a mark, the trigger
 *  price may have been reached. */
export function triggerOf(
  market: MarketInfo,
  terms: TriggerTerms,
  { position, mark }: { readonly position: number; readonly mark: number | undefined },
) {
  const { kind, side = position > 0 ? "sell" : "buy", reduceOnly: isReduceOnly = true } = terms;
  if (kind !== "stop" && kind !== "takeProfit") throw new InputError('the kind must be "stop" or "takeProfit"');
  if (side !== "buy" && side !== "sell") throw new InputError('the side must be "buy" or "sell"');
  if (position === 0 && (terms.side === undefined || terms.size === undefined))
    throw new InputError(`there is no position in ${market.symbol}, so the trigger needs a side and a size`);
  const triggerPrice = priceNamed(market, terms.triggerPrice, "the trigger price");
  const limit =
    terms.limit === undefined ? priceBeyond(side, triggerPrice, TRIGGER_SLIPPAGE_PPM) : priceNamed(market, terms.limit, "the limit");
  const isBelow = (kind === "stop") === (side === "sell");
  if (mark !== undefined && (isBelow ? triggerPrice >= mark : triggerPrice <= mark)) {
    const name = `${kind === "stop" ? "stop" : "take-profit order"} that ${side}s`;
    throw new InputError(`the trigger price of a ${name} must be ${isBelow ? "below" : "above"} the mark, ${formatPrice(market, mark)}`);
  }
  const size = terms.size === undefined ? Math.abs(position) : parseSize(market, terms.size);
  return { market: market.market, side, kind, isReduceOnly, triggerPrice, limit, size, ...chosenOptionsOf(terms) };
}

/** What is left out stays as it is, except that the limit keeps its distance from the trigger price. */
export interface TriggerAmendment {
  readonly triggerPrice?: string | undefined;
  readonly limit?: string | undefined;
  /** The size that is open afterwards. A trigger that gets one no longer follows its position. */
  readonly size?: string | undefined;
}

/** The prices and the size of an amended trigger. One that has fired may keep its trigger price. */
export function amendedTriggerOf(market: MarketInfo, old: StoredTrigger, change: TriggerAmendment, mark: number): StoredTrigger {
  const { triggerPrice = formatPrice(market, old.triggerPrice), size = formatSize(market, old.size) } = change;
  const moved = priceNamed(market, triggerPrice, "the trigger price") - old.triggerPrice;
  const { limit = formatPrice(market, Math.max(1, old.limit + moved)) } = change;
  const terms = { kind: old.kind, side: old.side, reduceOnly: old.isReduceOnly, rests: old.rests, triggerPrice, limit, size };
  return { ...triggerOf(market, terms, { position: 0, mark: moved === 0 ? undefined : mark }), id: old.id };
}

/** The two lowest ids that none of an account's triggers has. */
export function freeTriggerIds(triggers: readonly StoredTrigger[] = []): readonly [number, number] {
  const ids = Array.from({ length: TRIGGERS_MAX + 2 }, (_, at) => at + 1);
  return ids.filter((id) => !triggers.some((each) => each.id === id)).slice(0, 2) as [number, number];
}

/** The marks at which the reduce-only triggers of an entry fire. */
export interface BracketTerms {
  readonly takeProfit?: string | undefined;
  readonly stopLoss?: string | undefined;
}

/** X235: the ids of triggers from here on are left to brackets. */
export const BRACKET_ID_FIRST = 2 ** 31;

/** X235: they follow from the entry's id, so any client finds the bracket of an order. */
export function bracketIdsOf(entryId: number): Readonly<Record<TriggerTerms["kind"], number>> {
  const stop = BRACKET_ID_FIRST + 2 * (entryId % 2 ** 30);
  return { stop, takeProfit: stop + 1 };
}

/** The fields of the exits that go with an entry. `ticks` is its limit, and undefined for a market order. */
export function bracketOf(
  market: MarketInfo,
  { id, side, lots, ticks }: { readonly id: number; readonly side: Side; readonly lots: number; readonly ticks?: number | undefined },
  { takeProfit, stopLoss: stop }: BracketTerms,
  mark: number,
) {
  const position = side === "buy" ? lots : -lots;
  return (["takeProfit", "stop"] as const).flatMap((kind) => {
    const triggerPrice = { takeProfit, stop }[kind];
    if (triggerPrice === undefined) return [];
    const fields = triggerOf(market, { kind, triggerPrice }, { position, mark });
    if (ticks !== undefined) checkStopLoss(market, fields, ticks);
    return { ...fields, id: bracketIdsOf(id)[kind], isExit: true, entryId: id };
  });
}

/** A stop on the wrong side of its entry's limit would fire before the entry fills. */
export function checkStopLoss(
  market: MarketInfo,
  trigger: Pick<TriggerTerms, "kind" | "side"> & { readonly triggerPrice: number },
  ticks: number,
): void {
  const isBelow = trigger.side === "sell";
  if (trigger.kind === "stop" && (isBelow ? trigger.triggerPrice >= ticks : trigger.triggerPrice <= ticks))
    throw new InputError(`the stop-loss must be ${isBelow ? "below" : "above"} the order's price, ${formatPrice(market, ticks)}`);
}

/** With two prices, the message must say which one is wrong. */
function priceNamed(market: MarketInfo, price: string, name: string): number {
  try {
    return parsePrice(market, price);
  } catch (error) {
    throw error instanceof InputError ? new InputError(error.message.replace("the price", name)) : error;
  }
}
