/** The node's responses about markets in symbols and decimals. Prices and values are in the quote asset, sizes in the base asset, and times
 *  in ms since 1970. */

import { formatPercent, formatSteps, stepOfDecimals } from "../../../client/units.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { BookLevel, MarketState, Side } from "../../../types/markets/terms.ts";
import type { GoneReason } from "../../types/markets/market_event.ts";
import { quoteOfOrderId } from "../../types/markets/markets.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo, type TradedAsset } from "../catalog.ts";
import type { BookAnswer, Candle, Fill, OrderStatus, SubaccountAnswer, TickerAnswer } from "../market_answers.ts";

interface OfMarket {
  readonly market: number;
  /** Such as "ETH/USD". */
  readonly symbol: string;
}

/** How a market trades. On version 1 of the markets it is absent. */
export interface ConditionsView {
  /** X77: the price that the band lies around, and its edges, to which limits are cut. Undefined: the market has not traded yet. */
  readonly band: Readonly<Record<"reference" | "low" | "high", string>> | undefined;
  /** X71: the time between auctions, which is 0 before the last one, and the time of the next. Undefined: trading is continuous. */
  readonly auction: { readonly batchMs: number; readonly atMs: number } | undefined;
  /** X47: a failed check has made the market cancel-only. */
  readonly isHalted: boolean;
}

export interface MarketView extends OfMarket {
  readonly conditions?: ConditionsView;
  readonly base: string;
  readonly quote: string;
  readonly state: MarketState;
  readonly tick: string;
  readonly lot: string;
  /** The least value of an order. */
  readonly minimum: string;
  /** Of the first fee tier, such as "0.045%". */
  readonly takerFee: string;
  readonly makerFee: string;
  readonly bid: string | undefined;
  readonly ask: string | undefined;
}

export interface BookView extends OfMarket {
  readonly height: number;
  readonly timeMs: number | undefined;
  /** The best price first. */
  readonly bids: readonly LevelView[];
  readonly asks: readonly LevelView[];
}

export interface LevelView {
  readonly price: string;
  readonly size: string;
  readonly orders: number;
}

/** `open`, `high`, `low`, the changes, `volume` and `trades` are those of the last 24 hours. A price is undefined if there is none. */
export interface TickerView
  extends OfMarket,
    Readonly<Record<"last" | "bid" | "ask" | "open" | "high" | "low" | "change", string | undefined>> {
  readonly conditions?: ConditionsView;
  /** Such as "-0.57". */
  readonly changePercent: string | undefined;
  readonly volume: string;
  /** The volume in the quote asset. Undefined for a day after a node is upgraded from release 0.3.0. */
  readonly value: string | undefined;
  /** Only if the node may lack trades of the 24 hours: the time from which it has all. */
  readonly knownFromMs?: number;
  readonly trades: number;
  readonly height: number;
  readonly timeMs: number;
}

export interface CandleView extends Readonly<Record<"open" | "high" | "low" | "close" | "volume", string>> {
  readonly startMs: number;
  readonly trades: number;
}

export interface HoldingView {
  readonly asset: number;
  readonly symbol: string;
  readonly free: string;
  /** For open orders. */
  readonly reserved: string;
}

export interface OpenOrderView extends OfMarket {
  readonly id: number;
  /** Only an order that belongs to a quote has a layer. */
  readonly layer: number | undefined;
  readonly side: Side;
  readonly price: string;
  /** What is still open. */
  readonly size: string;
  /** When it entered the book. Undefined if the node's history does not go back that far. */
  readonly placedMs: number | undefined;
  readonly tillMs: number | undefined;
}

export interface OrderView extends OfMarket {
  readonly id: number;
  readonly side: Side;
  /** gone: it ended before it was filled, and `why` says why. */
  readonly status: "open" | "filled" | "gone";
  readonly why: GoneReason | undefined;
  readonly filled: string;
  /** What is open, or was when the order ended. */
  readonly remaining: string;
  readonly averagePrice: string | undefined;
  /** Negative for a rebate. */
  readonly fee: string;
  readonly placedMs: number | undefined;
  /** Of its last event. */
  readonly timeMs: number | undefined;
}

export interface FillView extends OfMarket {
  /** The order's id, side and fee are those of the account that was asked for. */
  readonly id: number;
  readonly side: Side;
  readonly price: string;
  readonly size: string;
  readonly fee: string;
  readonly timeMs: number;
  /** `height` and `index` name the event, for `rpc.marketEvent`. */
  readonly height: number;
  readonly index: number;
}

const nameOf = ({ market, symbol }: MarketInfo): OfMarket => ({ market, symbol });
const priceIn = (market: MarketInfo, ticks: number | null | undefined): string | undefined =>
  typeof ticks === "number" ? formatPrice(market, ticks) : undefined;

export function marketViewOf(market: MarketInfo): MarketView {
  const { base, quote, state, tickSize, lotSize, minimum, feeLevels } = market;
  const { takerPpm = 0, makerPpm = 0 } = feeLevels[0] ?? {};
  return {
    ...nameOf(market),
    base: base.symbol,
    quote: quote.symbol,
    state,
    tick: tickSize,
    lot: lotSize,
    minimum,
    takerFee: formatPercent(takerPpm),
    makerFee: formatPercent(makerPpm),
    bid: priceIn(market, market.bid),
    ask: priceIn(market, market.ask),
    ...conditionsIn(market, market),
  };
}

function conditionsIn(market: MarketInfo, { conditions }: Pick<TickerAnswer, "conditions">): { readonly conditions?: ConditionsView } {
  if (conditions === undefined) return {};
  const { reference, low, high, auction, isHalted } = conditions;
  const edges = { low: formatPrice(market, low), high: formatPrice(market, high) };
  const band = reference === 0 ? undefined : { reference: formatPrice(market, reference), ...edges };
  return { conditions: { band, auction, isHalted } };
}

export function bookViewOf(market: MarketInfo, { height, timeMs, bids, asks }: BookAnswer): BookView {
  const levelOf = ({ price, size, orders }: BookLevel): LevelView => ({
    price: formatPrice(market, price),
    size: formatSize(market, size),
    orders,
  });
  return { ...nameOf(market), height, timeMs, bids: bids.map(levelOf), asks: asks.map(levelOf) };
}

export function tickerViewOf(market: MarketInfo, ticker: TickerAnswer): TickerView {
  const { open, change, value, trades, height, timeMs, fromMs, knownFromMs = 0 } = ticker;
  const hundredths = open === null || open === 0 || change === null ? undefined : BigInt(Math.round((10_000 * change) / open));
  return {
    ...nameOf(market),
    last: priceIn(market, ticker.last),
    bid: priceIn(market, ticker.bid),
    ask: priceIn(market, ticker.ask),
    open: priceIn(market, open),
    high: priceIn(market, ticker.high),
    low: priceIn(market, ticker.low),
    change: priceIn(market, change),
    changePercent: hundredths === undefined ? undefined : formatSteps(hundredths, stepOfDecimals(2)),
    volume: formatSize(market, ticker.volume),
    value: value === undefined ? undefined : formatGrains(market.quote, value * BigInt(market.tickValue)),
    ...(knownFromMs > fromMs ? { knownFromMs } : {}),
    trades,
    height,
    timeMs,
    ...conditionsIn(market, ticker),
  };
}

export function candleViewOf(market: MarketInfo, { startMs, open, high, low, close, size, trades }: Candle): CandleView {
  const price = (ticks: number): string => formatPrice(market, ticks);
  return { startMs, open: price(open), high: price(high), low: price(low), close: price(close), volume: formatSize(market, size), trades };
}

export function holdingViewOf(asset: TradedAsset, { free, reserved }: Readonly<Record<"free" | "reserved", number>>): HoldingView {
  return { asset: asset.asset, symbol: asset.symbol, free: formatGrains(asset, free), reserved: formatGrains(asset, reserved) };
}

export function openOrderViewOf(
  market: MarketInfo,
  { id, side, price, size, placedMs, tillMs }: SubaccountAnswer["orders"][number],
): OpenOrderView {
  const shown = { price: formatPrice(market, price), size: formatSize(market, size) };
  return { ...nameOf(market), id, layer: quoteOfOrderId(id)?.layer, side, ...shown, placedMs, tillMs: tillMs === 0 ? undefined : tillMs };
}

export function orderViewOf(market: MarketInfo, id: number, order: OrderStatus): OrderView {
  const { side, status, why, placedMs, timeMs } = order;
  return {
    ...nameOf(market),
    id,
    side,
    status,
    why,
    filled: formatSize(market, order.filledSize),
    remaining: formatSize(market, order.openSize),
    averagePrice: priceIn(market, order.averagePrice),
    fee: formatGrains(market.quote, order.fees),
    placedMs,
    timeMs,
  };
}

export function fillViewOf(market: MarketInfo, owner: AccountId, { buyer, seller, price, size, timeMs, height, index }: Fill): FillView {
  const [side, { id, fee }] = buyer.owner === owner ? (["buy", buyer] as const) : (["sell", seller] as const);
  const shown = { price: formatPrice(market, price), size: formatSize(market, size), fee: formatGrains(market.quote, fee) };
  return { ...nameOf(market), id, side, ...shown, timeMs, height, index };
}
