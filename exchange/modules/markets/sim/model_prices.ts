/** The reference price and the band of version 2 in the model (X54, X73, X77, X82). Shares no code with `state/`. */

import type { Side } from "../../../../types/markets/terms.ts";
import type { ModelMarket, ModelMinutes, ModelOrder } from "./model_records.ts";

/** The best prices before the block; 0: none. */
export interface BestPrices {
  readonly bid: bigint;
  readonly ask: bigint;
}

export interface Prices extends BestPrices {
  /** 0: none. */
  readonly reference: bigint;
  readonly low: bigint;
  readonly high: bigint;
}

export const PRICE_HIGHEST = 2n ** 30n - 1n;
export const NO_MINUTES: ModelMinutes = { minute: 0, mean: 0n, weights: 0n, weighted: 0n, minuteBefore: 0, meanBefore: 0n };
const MINUTE_MS = 60_000;
const DOUBLINGS_MAX = 30;
const MILLION = 1_000_000n;

export const least = (left: bigint, right: bigint): bigint => (left < right ? left : right);
export const greatest = (left: bigint, right: bigint): bigint => (left > right ? left : right);
export const isInAuction = ({ auctionAtMs }: ModelMarket): boolean => auctionAtMs !== 0;

export function pricesOf(
  market: ModelMarket,
  best: BestPrices,
  { timeMs, bandPpm, quietBandStays }: { readonly timeMs: number; readonly bandPpm: number; readonly quietBandStays: boolean },
): Prices {
  const widthOf = (price: bigint): bigint => greatest(1n, (price * BigInt(bandPpm)) / MILLION);
  const within = (low: bigint, high: bigint) => ({ low: greatest(low, 1n), high: least(high, PRICE_HIGHEST) });
  const { minute, mean, minuteBefore, meanBefore } = market.minutes;
  const now = Math.floor(timeMs / MINUTE_MS);
  const [reference, itsMinute] = minute < now || meanBefore === 0n ? [mean, minute] : [meanBefore, minuteBefore];
  if (reference !== 0n) {
    const doublings = quietBandStays ? 0 : Math.max(0, Math.min(DOUBLINGS_MAX, now - itsMinute - 1));
    const width = widthOf(reference) << BigInt(doublings);
    const toAsk = reference - best.ask;
    const beyondAsk = quietBandStays ? least(toAsk, best.ask / 2n) : toAsk;
    const below = best.ask === 0n ? width : greatest(width, toAsk + beyondAsk);
    const above = greatest(width, 2n * (best.bid - reference));
    return { ...best, reference, ...within(reference - below, reference + above) };
  }
  const { bid, ask } = isInAuction(market) ? { bid: 0n, ask: 0n } : best;
  return { ...best, reference, ...within(bid - widthOf(bid), ask === 0n ? PRICE_HIGHEST : ask + widthOf(ask)) };
}

export const clamp = (side: Side, limit: bigint, { low, high }: Prices): bigint =>
  side === "buy" ? least(limit, high) : greatest(limit, low);

/** X73: the price at which an order with a clamped limit has to reach the minimum notional. */
export function valuationPrice(
  { side, mode, price }: Pick<ModelOrder, "side" | "mode" | "price">,
  market: ModelMarket,
  prices: Prices,
): bigint {
  const { bid, ask, reference, high } = prices;
  let counted = price;
  if (!isInAuction(market)) {
    if (side === "sell" && mode !== "postOnly" && mode !== "quote") counted = greatest(counted, bid);
    if (ask !== 0n) counted = least(counted, ask);
  }
  return reference === 0n ? counted : least(counted, high);
}

export function withTrade(
  before: ModelMinutes,
  { price, size, timeMs }: { readonly price: bigint; readonly size: bigint; readonly timeMs: number },
): ModelMinutes {
  const minute = Math.floor(timeMs / MINUTE_MS);
  const own = before.minute === minute ? before : { ...NO_MINUTES, minute, minuteBefore: before.minute, meanBefore: before.mean };
  const weights = own.weights + price * size;
  const weighted = own.weighted + price * price * size;
  return { ...own, weights, weighted, mean: weighted / weights };
}
