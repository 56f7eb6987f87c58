/** What an order will cost, computed before it is sent by the ledger's own rules (X3, X11, X27). It loads no codec. */

import { type Decimal, InputError } from "../../client/units.ts";
import type { BookLevel, Side } from "../../types/markets/terms.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo, parsePrice, parseSize, type TradedAsset } from "./catalog.ts";

/** CL61: a contract's mark or a spot market's last mean price, and how much worse a best price may be. Both are in ticks. */
export interface ProvenPrice {
  readonly price: number;
  readonly spread: number;
}

export interface PreviewedOrder {
  readonly side: Side;
  readonly size: Decimal;
  /** The limit price. Left out: a market order, which trades up to `slippagePpm` beyond the best price in `book`. */
  readonly price?: Decimal | undefined;
  /** In millionths; 10,000 (1 %) by default. */
  readonly slippagePpm?: number | undefined;
  /** In ticks and lots, as `rpc.book` returns it. */
  readonly book?:
    | { readonly bids: readonly BookLevel[]; readonly asks: readonly BookLevel[]; readonly mark?: number | undefined }
    | undefined;
  /** For a market order, if `book` is not trusted. The book can then neither move its limit far nor make it fail here. */
  readonly proven?: ProvenPrice | undefined;
  /** The subaccount's holding of the quote asset, whose volume selects the fee tier. Left out: the first tier. */
  readonly holding?: { readonly volume?: number | undefined; readonly volumeBefore?: number | undefined } | undefined;
}

/** Amounts are decimals in the quote asset, unless they name another one. */
export interface OrderPreview {
  /** What `placeOrder` takes as price and size. */
  readonly ticks: number;
  readonly lots: number;
  readonly price: string;
  readonly size: string;
  /** Of the whole size at the limit price. */
  readonly value: string;
  /** On that value, if the order takes and if it rests. A negative fee is a rebate. */
  readonly takerFee: string;
  readonly makerFee: string;
  /** What the subaccount must have free: the size of a sell order, or the value of a buy order and the highest fee. */
  readonly reserve: { readonly asset: TradedAsset; readonly amount: string; readonly grains: number };
  /** The part that `book` would fill at once. `total` is what a buyer pays with the fee, or what a seller gets after it. */
  readonly immediate: Readonly<Record<"size" | "averagePrice" | "value" | "fee" | "total", string>> | undefined;
}

export const SLIPPAGE_PPM = 10_000;
const PPM = 1_000_000n;
const PRICE_MAX = 2 ** 30 - 1;
const GRAINS_MAX = 2n ** 52n;

/** Computes the value, fees and reserve of an order before it is sent. Throws InputError for an order that the ledger would refuse for its
 *  price or size, and says what it would accept. */
export function previewOrder(market: MarketInfo, order: PreviewedOrder): OrderPreview {
  const { side, book, holding } = order;
  const { base, quote, feeLevels } = market;
  if (side !== "buy" && side !== "sell") throw new InputError('the side must be "buy" or "sell"');
  const lots = parseSize(market, order.size);
  const opposite = (side === "buy" ? book?.asks : book?.bids) ?? [];
  const ticks = order.price === undefined ? marketPriceOf(market, order) : parsePrice(market, order.price);
  requireMinimum(market, { lots, ticks: Math.max(countedPriceOf(market, order, ticks), order.proven?.price ?? 0) });
  const value = grainsOf(market, { price: ticks, size: lots });
  const volume = Math.max(holding?.volume ?? 0, holding?.volumeBefore ?? 0);
  const { takerPpm = 0, makerPpm = 0 } = feeLevels.findLast(({ fromUnits }) => volume >= fromUnits * quote.unit) ?? {};
  const ppmMax = BigInt(Math.max(0, ...feeLevels.flatMap((level) => [level.takerPpm, level.makerPpm])));
  const [asset, grains] = side === "buy" ? [quote, value + (value * ppmMax + PPM - 1n) / PPM] : [base, BigInt(lots) * BigInt(market.lot)];
  if (grains >= GRAINS_MAX)
    throw new InputError(`an order must need less than ${formatGrains(asset, GRAINS_MAX)} ${asset.symbol}; divide it`);
  return {
    ticks,
    lots,
    price: formatPrice(market, ticks),
    size: formatSize(market, lots),
    value: formatGrains(quote, value),
    takerFee: formatGrains(quote, feeOf(value, takerPpm)),
    makerFee: formatGrains(quote, feeOf(value, makerPpm)),
    reserve: { asset, amount: formatGrains(asset, grains), grains: Number(grains) },
    immediate: immediateOf(market, { side, ticks, lots, takerPpm }, opposite),
  };
}

/** The price in ticks that lies `ppm` millionths beyond this one, against the trader. */
export function priceBeyond(side: Side, ticks: number, ppm: number): number {
  const width = Math.ceil((ticks * ppm) / 1_000_000);
  return side === "buy" ? Math.min(PRICE_MAX, ticks + width) : Math.max(1, ticks - width);
}

/** The price from which a market order's slippage counts, or undefined if the other side is empty. The best prices of a crossed book are
 *  only the limits of waiting orders, so there it is the price between them that is nearest to the mark. */
export function bestPriceFor(side: Side, book: PreviewedOrder["book"]): number | undefined {
  const bid = book?.bids[0]?.price;
  const ask = book?.asks[0]?.price;
  const best = side === "buy" ? ask : bid;
  if (best === undefined || book?.mark === undefined) return best;
  return side === "buy" ? Math.max(best, Math.min(book.mark, bid ?? PRICE_MAX)) : Math.min(best, Math.max(book.mark, ask ?? 0));
}

/** CL61: a reported price, or the worst that `proven` allows in its place. Without a reported one it is the proven price. */
export function nearProven(side: Side, reported: number | undefined, proven: ProvenPrice | undefined): number | undefined {
  if (reported === undefined || proven === undefined) return reported ?? proven?.price;
  return side === "buy" ? Math.min(reported, proven.price + proven.spread) : Math.max(reported, proven.price - proven.spread);
}

function marketPriceOf(market: MarketInfo, { side, book, proven, slippagePpm = SLIPPAGE_PPM }: PreviewedOrder): number {
  const best = nearProven(side, bestPriceFor(side, book), proven);
  if (best === undefined)
    throw new InputError(
      `nobody ${side === "buy" ? "sells" : "buys"} in ${market.symbol} now; give a price (--price) to place a resting order`,
    );
  return priceBeyond(side, best, slippagePpm);
}

/** X11: a sell order counts at no more than the best ask. X73: in version 2 a buy order too, and a sale at the best bid at least. */
function countedPriceOf({ conditions }: MarketInfo, { side, book }: PreviewedOrder, ticks: number): number {
  const capped = Math.min(ticks, book?.asks[0]?.price ?? ticks);
  if (conditions === undefined) return side === "sell" ? capped : ticks;
  return side === "sell" ? Math.max(capped, book?.bids[0]?.price ?? 0) : capped;
}

function requireMinimum(market: MarketInfo, { ticks, lots }: { readonly ticks: number; readonly lots: number }): void {
  const { base, quote, orderValueMin, minimum } = market;
  const value = grainsOf(market, { price: ticks, size: lots });
  if (value >= orderValueMin) return;
  const lotsMin = Math.ceil(orderValueMin / (ticks * market.tickValue));
  throw new InputError(
    `the order is worth ${formatGrains(quote, value)} ${quote.symbol}, and the minimum in ${market.symbol} is ${minimum} ${quote.symbol}: ` +
      `at ${formatPrice(market, ticks)} that takes at least ${formatSize(market, lotsMin)} ${base.symbol}`,
  );
}

function immediateOf(
  market: MarketInfo,
  { side, ticks, lots, takerPpm }: { readonly side: Side } & Readonly<Record<"ticks" | "lots" | "takerPpm", number>>,
  levels: readonly BookLevel[],
): OrderPreview["immediate"] {
  let [filled, value, fee] = [0, 0n, 0n];
  for (const { price, size: offered } of levels) {
    if (side === "buy" ? price > ticks : price < ticks) break;
    const size = Math.min(offered, lots - filled);
    filled += size;
    value += grainsOf(market, { price, size });
    fee += feeOf(grainsOf(market, { price, size }), takerPpm);
  }
  if (filled === 0) return undefined;
  const { quote } = market;
  return {
    size: formatSize(market, filled),
    averagePrice: formatPrice(market, Number(value / BigInt(market.tickValue)) / filled),
    value: formatGrains(quote, value),
    fee: formatGrains(quote, fee),
    total: formatGrains(quote, side === "buy" ? value + fee : value - fee),
  };
}

const grainsOf = ({ tickValue }: MarketInfo, { price, size }: Pick<BookLevel, "price" | "size">): bigint =>
  BigInt(price) * BigInt(size) * BigInt(tickValue);

/** X3: fees and rebates are both rounded towards zero. */
const feeOf = (value: bigint, ppm: number): bigint => (value * BigInt(ppm)) / PPM;
