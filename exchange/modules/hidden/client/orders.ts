/** Orders of a hidden auction (HO5, HO30): from limits in decimals to the lots at an auction's prices. */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, show } from "../../../../client/modules/errors.ts";
import type { Receipt } from "../../../../client/modules/interface.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo, parsePrice, parseSize } from "../../../client/catalog.ts";
import { decimalOf } from "../../../client/markets/context.ts";
import {
  AUCTION_LEVELS,
  AUCTION_PRICES,
  auctionPricesOf,
  collarAround,
  LEVEL_LOTS_MAX,
  MIDPOINT_LOTS_MAX,
  orderCostsOf,
} from "../wire/terms.ts";
import { accountViewOf, type HiddenAccountView } from "./accounts.ts";
import {
  type HiddenContext,
  type HiddenOptions,
  moneyOf,
  type OwnState,
  POLL_MS,
  type PoolName,
  pause,
  refusal,
  SEND_KEYS,
} from "./context.ts";
import { orderOf } from "./operations.ts";

/** `size` is a multiple of the pool's lot. `price` is the worst that is accepted. */
export interface HiddenLimit {
  readonly side: "buy" | "sell";
  readonly size: string;
  readonly price: string;
}

export interface HiddenOrder extends HiddenOptions {
  readonly pool: PoolName;
  /** In a midpoint pool each must accept every price of the auction's range. In a ladder pool each goes to the nearest price that is no
   *  worse, and an order without limits looks like any other, and trades nothing. */
  readonly limits: readonly HiddenLimit[];
}

/** An auction that closes sooner is left out: the proof and its way to a block take about so long. */
const LEAD_MS = 500;
/** HO8 ends an auction within a minute of dispute time. */
const NEXT_AUCTION_MS_MAX = 90_000;

export async function order(context: HiddenContext, request: HiddenOrder): Promise<Receipt & { readonly auction: number }> {
  checkKeys(request, ["pool", "limits", ...SEND_KEYS], 'order({ pool: "ETH/USD", limits: [{ side: "buy", size: "2", price: "3000" }] })');
  const { pool: name, limits, ...how } = request;
  if (!Array.isArray(limits)) throw inputError('`limits` must be a list, such as [{ side: "buy", size: "2", price: "3000" }].');
  const pool = await context.numberOf(name);
  return context.submit(how, async () => {
    const { state, auction } = await openAuction(context, pool, how.signal);
    const { stored, market } = state;
    const terms = { auction: auction.number, buyCosts: orderCostsOf(stored, auction.mid), lot: stored.lot };
    const lots = stored.hasIndex ? sidesOf(market, auction.mid, limits) : levelsOf(market, auctionPricesOf(stored, auction.mid), limits);
    requireCover(state, { ...terms, lots });
    const operationOf = context.module.operations[stored.hasIndex ? "orderAtMid" : "order"];
    return { operation: operationOf(orderOf(state.wallet, { ...terms, lots })), auction: auction.number };
  });
}

export async function settled(context: HiddenContext, pool: number, signal: AbortSignal | undefined): Promise<HiddenAccountView> {
  for (; ; await pause(2 * POLL_MS, signal)) {
    const { stored } = await context.proven.report(pool);
    // Proofs are too costly for waiting.
    if (stored?.members.some(({ owner, status }) => owner === context.account && status === "locked") === true) continue;
    const view = accountViewOf(await context.readFunded(pool));
    if (view !== undefined && view.status !== "locked") return view;
  }
}

export function limitOf(
  market: MarketInfo,
  limit: HiddenLimit,
): { readonly isBuy: boolean; readonly lots: number; readonly ticks: number } {
  const { side, size, price } = limit;
  if (side !== "buy" && side !== "sell") throw inputError(`The side must be "buy" or "sell", not ${show(side)}.`);
  return asInput(() => ({
    isBuy: side === "buy",
    lots: parseSize(market, decimalOf(size, "size")),
    ticks: parsePrice(market, decimalOf(price, "price")),
  }));
}

async function openAuction(context: HiddenContext, pool: number, signal: AbortSignal | undefined) {
  for (const untilMs = Date.now() + NEXT_AUCTION_MS_MAX; ; await pause(POLL_MS, signal)) {
    const state = await context.readFunded(pool, "auction");
    const { auction, timeMs } = state.stored;
    if (state.member.status === "locked") throw refusal("locked");
    const needed = state.stored.hasIndex ? "a valid index, and trading in" : "a bid and an ask in the book of";
    if (auction === null) throw refusal("auctionClosed", `An auction needs ${needed} ${state.market.symbol}.`);
    if (!auction.isClosed && auction.closesAtMs - timeMs >= LEAD_MS) return { state, auction };
    if (Date.now() > untilMs) throw refusal("auctionClosed");
  }
}

/** HO33: the lots to buy and to sell in a midpoint pool. */
function sidesOf(market: MarketInfo, mid: number, limits: readonly HiddenLimit[]): number[] {
  const { low, high } = collarAround(mid);
  const sides = { buy: 0, sell: 0 };
  for (const limit of limits) {
    checkKeys(limit, ["side", "size", "price"], '{ side: "buy", size: "2", price: "3000" }');
    const { isBuy, lots, ticks } = limitOf(market, limit);
    if (isBuy ? ticks < high : ticks > low) {
      const range = `${formatPrice(market, low)} to ${formatPrice(market, high)}`;
      throw inputError(`This auction crosses at the index, anywhere from ${range}, so it cannot keep to a limit of ${limit.price}.`);
    }
    sides[limit.side] += lots;
  }
  if (sides.buy + sides.sell === 0)
    throw inputError("Name a side and a size. In a midpoint pool an empty order hides nothing, and can get a lone order opened.");
  if (Math.max(sides.buy, sides.sell) > MIDPOINT_LOTS_MAX)
    throw inputError(`An order has at most ${formatSize(market, MIDPOINT_LOTS_MAX)} ${market.base.symbol} on one side.`);
  return [sides.buy, sides.sell];
}

function levelsOf(market: MarketInfo, prices: readonly number[], limits: readonly HiddenLimit[]): number[] {
  const levels = new Array<number>(AUCTION_LEVELS).fill(0);
  for (const limit of limits) {
    checkKeys(limit, ["side", "size", "price"], '{ side: "buy", size: "2", price: "3000" }');
    const { isBuy, lots, ticks } = limitOf(market, limit);
    const index = isBuy ? prices.findLastIndex((price) => price <= ticks) : prices.findIndex((price) => price >= ticks);
    const range = [prices[0], prices.at(-1)].map((price) => formatPrice(market, price ?? 0)).join(" to ");
    if (index < 0) throw inputError(`This auction's prices are ${range}, so it cannot ${limit.side} at ${limit.price}.`);
    const level = isBuy ? index : AUCTION_PRICES + index;
    const total = (levels[level] ?? 0) + lots;
    if (total > LEVEL_LOTS_MAX)
      throw inputError(`An order has at most ${formatSize(market, LEVEL_LOTS_MAX)} ${market.base.symbol} at one price.`);
    levels[level] = total;
  }
  return levels;
}

function requireCover({ market, wallet: { held } }: OwnState, { buyCosts, lot, lots }: Parameters<typeof orderOf>[1]): void {
  const cost = buyCosts.reduce((sum, each, level) => sum + each * BigInt(lots[level] ?? 0), 0n);
  const sold = BigInt(lot) * BigInt(lots.slice(buyCosts.length).reduce((sum, count) => sum + count, 0));
  const sizeOf = (grains: bigint): string => `${formatGrains(market.base, grains)} ${market.base.symbol}`;
  if (cost > held.cash.amount)
    throw inputError(`The buys cost up to ${moneyOf(market, cost)} with fees, and the account has ${moneyOf(market, held.cash.amount)}.`);
  if (sold > held.size.amount) throw inputError(`The order sells ${sizeOf(sold)}, and the account has ${sizeOf(held.size.amount)}.`);
}
