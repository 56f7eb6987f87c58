/** The options module's responses in symbols and decimals. Prices and money are in the quote asset, sizes in the underlying, and
 *  volatilities are percentages a year. It loads no declaration and no codec. Each function throws InputError if the catalog lacks a
 *  perpetual. */

import { formatPercent, formatSteps, formatUnits, stepOfDecimals } from "../../../../client/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import {
  type Catalog,
  findMarket,
  findTradedAsset,
  formatGrains,
  formatPrice,
  formatSize,
  type MarketInfo,
  seriesOf,
} from "../../../client/catalog.ts";
import { expiryNameOf, type SeriesTerms } from "../../../types/markets/series_symbols.ts";
import { entryPriceOf, type MarginAccountId } from "../../margin/client/views.ts";
import type { options } from "../api.ts";
import { type BlackInput, price as blackPrice } from "../wire/black.ts";
import { type Greeks, greeks, impliedVolatility } from "../wire/greeks.ts";
import { SURFACE_POINTS } from "../wire/series.ts";
import { yearsUntil } from "../wire/surface.ts";

export type Output<Name extends keyof typeof options.queries> = InferShape<(typeof options.queries)[Name]["output"]>;
type StoredExpiry = Output<"expiries">["expiries"][number];
type StoredSeries = Output<"chain">["series"][number];
type StoredPosition = Output<"portfolio">["positions"][number];
type Stored = StoredSeries | StoredPosition;
type Marked = Pick<StoredExpiry, "forward" | "markedMs">;
export type StoredVault = Output<"vaults">["vaults"][number];

export interface ExpiryView {
  /** The symbols of its perpetual, of the price feed, and of the quote asset. */
  readonly perpetual: string;
  readonly feed: string;
  readonly quote: string;
  /** Such as "25DEC26". */
  readonly expiry: string;
  readonly expiryMs: number;
  /** stale: the index or the volatilities are not valid, so orders may only reduce. grace: after a gap, nothing trades. settling: its
   *  positions are being closed, and `forward` is the settlement price. */
  readonly status: StoredExpiry["status"];
  /** Undefined before the first marks. */
  readonly forward: string | undefined;
  /** The highest settlement price. Undefined under portfolio margin. */
  readonly ceiling: string | undefined;
  /** At the money. Undefined before the first marks. */
  readonly volatility: string | undefined;
  /** At each of `SURFACE_POINTS`. Empty before the first marks. */
  readonly volatilities: readonly string[];
  readonly seriesCount: number;
}

export interface SeriesView extends Readonly<Record<"strike" | "mark" | "bid" | "ask", string | undefined>> {
  readonly market: number;
  /** Such as "BTC-25DEC26-60000-C", or "BTC-25DEC26" for a future. */
  readonly symbol: string;
  readonly kind: SeriesTerms["kind"];
  readonly expiryMs: number;
  /** The highest settlement price, which the mark, the volatilities and the Greeks take into account. Undefined under portfolio margin. */
  readonly ceiling: string | undefined;
  /** That of the mark, and those that the best prices imply. */
  readonly volatility: string | undefined;
  readonly bidVolatility: string | undefined;
  readonly askVolatility: string | undefined;
  /** Of one unit of the underlying. Undefined before the first mark. */
  readonly greeks: Greeks | undefined;
  readonly openInterest: string;
  /** The time between its auctions; undefined if it trades continuously. */
  readonly auctionMs: number | undefined;
  readonly isHalted: boolean;
}

export interface ChainView extends ExpiryView {
  readonly future: SeriesView | undefined;
  /** By ascending strike. */
  readonly strikes: readonly { readonly strike: string; readonly call: SeriesView | undefined; readonly put: SeriesView | undefined }[];
}

export interface PortfolioPosition extends Readonly<Record<"symbol" | "size" | "entryPrice" | "mark" | "profit", string>> {
  readonly market: number;
  readonly kind: StoredPosition["kind"];
  readonly side: "long" | "short";
  /** The highest settlement price. Undefined for a perpetual, and under portfolio margin. */
  readonly ceiling: string | undefined;
  /** Of the whole position. Delta is in the underlying. */
  readonly greeks: Greeks;
}

/** The sums over an account's options, futures and perpetual on one underlying. */
export interface UnderlyingGreeks extends Greeks {
  /** The symbol of the perpetual. */
  readonly perpetual: string;
  /** The greatest loss in the scenarios of portfolio margin. Undefined without options, and under segregated margin. */
  readonly worstLoss: string | undefined;
}

export interface PortfolioView extends MarginAccountId {
  /** The symbol of the asset in which all amounts are. */
  readonly asset: string;
  readonly equity: string;
  readonly initialMargin: string;
  readonly maintenanceMargin: string;
  readonly available: string;
  /** Its cash if each expiry settles at its worst price. Undefined unless it holds covered series. */
  readonly cover: string | undefined;
  /** Its number, if the account is a vault. */
  readonly vault: number | undefined;
  readonly greeks: readonly UnderlyingGreeks[];
  readonly positions: readonly PortfolioPosition[];
}

export interface VaultView extends Readonly<Record<"perpetual" | "asset" | "cash" | "equity" | "shares", string>> {
  readonly vault: number;
  readonly manager: AccountId;
  readonly subaccount: number;
  /** It sells puts that expire within so many days. */
  readonly tenorDays: number;
  /** sold: it has sold puts, and shares change after `untilMs`. resting: it sells nothing before `untilMs`. open: it may sell. */
  readonly status: "open" | "sold" | "resting";
  readonly untilMs: number | undefined;
  /** Equity for one share, rounded down. */
  readonly sharePrice: string | undefined;
  /** What it pays at most for its sold puts. */
  readonly covered: string;
  readonly rounds: number;
}

export const GREEK_NAMES = ["delta", "gamma", "vega", "theta"] as const;
const LINEAR: Greeks = { delta: 1, gamma: 0, vega: 0, theta: 0 };
const SHARE_PRICE_DECIMALS = 6;

const priceIn = (market: MarketInfo, ticks = 0): string | undefined => (ticks === 0 ? undefined : formatPrice(market, ticks));
const percentOf = (fraction: number | undefined): string | undefined =>
  fraction === undefined ? undefined : `${(100 * fraction).toFixed(2)}%`;

function greeksBy(read: (name: keyof Greeks) => number): Greeks {
  const [delta = 0, gamma = 0, vega = 0, theta = 0] = GREEK_NAMES.map((name) => read(name) + 0);
  return { delta, gamma, vega, theta };
}

/** In the quote asset. Undefined unless it is an option with a forward. */
function blackInputOf(
  market: MarketInfo,
  { kind, strike, volatilityPpm, expiryMs }: Stored,
  { forward, markedMs }: Marked,
): BlackInput | undefined {
  if ((kind !== "call" && kind !== "put") || forward === 0) return undefined;
  const [forwardPrice = 0, strikePrice = 0] = [forward, strike].map((ticks) => Number(formatPrice(market, ticks)));
  const years = yearsUntil(expiryMs, markedMs);
  return { kind, forward: forwardPrice, strike: strikePrice, volatility: volatilityPpm / 1e6, years };
}

/** X444: the call at the ceiling, which a covered call or future is worth less. Undefined for any other series. */
function ceilingCallOf(market: MarketInfo, stored: Stored, marked: Marked): BlackInput | undefined {
  const { kind, ceiling: strike, ceilingVolatilityPpm: volatilityPpm = 0 } = stored;
  return strike === undefined || kind === "put"
    ? undefined
    : blackInputOf(market, { ...stored, kind: "call", strike, volatilityPpm }, marked);
}

/** Of one unit of the underlying. */
function greeksOf(market: MarketInfo, stored: Stored, marked: Marked): Greeks {
  const [option, ceilingCall] = [blackInputOf(market, stored, marked), ceilingCallOf(market, stored, marked)];
  const [whole, above] = [option === undefined ? LINEAR : greeks(option), ceilingCall && greeks(ceilingCall)];
  return above === undefined ? whole : greeksBy((name) => whole[name] - above[name]);
}

export function expiryViewOf(catalog: Catalog, stored: StoredExpiry): ExpiryView {
  const { expiryMs, status, seriesCount, forward } = stored;
  const perpetual = findMarket(catalog, stored.perpetual);
  const volatilities = stored.volatilities.filter((ppm) => ppm > 0).map(formatPercent);
  return {
    perpetual: perpetual.symbol,
    feed: stored.symbol,
    quote: perpetual.quote.symbol,
    expiry: expiryNameOf(expiryMs),
    expiryMs,
    status,
    forward: priceIn(perpetual, forward),
    ceiling: priceIn(perpetual, stored.ceiling),
    volatility: volatilities[SURFACE_POINTS.indexOf(0)],
    volatilities,
    seriesCount,
  };
}

function seriesViewOf(perpetual: MarketInfo, stored: StoredSeries, expiry: StoredExpiry): SeriesView {
  const { market, kind, expiryMs, isHalted } = stored;
  const option = blackInputOf(perpetual, stored, expiry);
  const bid = priceIn(perpetual, stored.bid);
  const ask = priceIn(perpetual, stored.ask);
  const ceilingCall = ceilingCallOf(perpetual, stored, expiry);
  const above = ceilingCall === undefined ? 0 : blackPrice(ceilingCall);
  const impliedBy = (price: string | undefined): string | undefined =>
    option === undefined || price === undefined ? undefined : percentOf(impliedVolatility({ ...option, price: Number(price) + above }));
  const isMarked = expiry.forward > 0;
  return {
    market,
    symbol: seriesOf(perpetual, stored).symbol,
    kind,
    expiryMs,
    strike: priceIn(perpetual, stored.strike),
    ceiling: priceIn(perpetual, stored.ceiling),
    mark: isMarked ? formatPrice(perpetual, stored.mark) : undefined,
    bid,
    ask,
    volatility: percentOf(option?.volatility),
    bidVolatility: impliedBy(bid),
    askVolatility: impliedBy(ask),
    greeks: isMarked ? greeksOf(perpetual, stored, expiry) : undefined,
    openInterest: formatSize(perpetual, stored.openInterest),
    auctionMs: stored.batchMs || undefined,
    isHalted,
  };
}

/** One entry for each expiry. */
export function chainViewOf(catalog: Catalog, { expiries, series }: Pick<Output<"chain">, "expiries" | "series">): readonly ChainView[] {
  return expiries.map((expiry) => {
    const perpetual = findMarket(catalog, expiry.perpetual);
    const own = series.filter((each) => each.perpetual === expiry.perpetual && each.expiryMs === expiry.expiryMs);
    const find = (kind: SeriesTerms["kind"], strike: number): SeriesView | undefined => {
      const found = own.find((each) => each.kind === kind && each.strike === strike);
      return found && seriesViewOf(perpetual, found, expiry);
    };
    const strikes = [...new Set(own.flatMap(({ kind, strike }) => (kind === "future" ? [] : strike)))].sort((a, b) => a - b);
    return {
      ...expiryViewOf(catalog, expiry),
      future: find("future", 0),
      strikes: strikes.map((strike) => ({ strike: formatPrice(perpetual, strike), call: find("call", strike), put: find("put", strike) })),
    };
  });
}

function positionOf(perpetual: MarketInfo, stored: StoredPosition): PortfolioPosition {
  const { market, kind, size } = stored;
  const each = greeksOf(perpetual, stored, stored);
  const amount = Number(formatSize(perpetual, size));
  return {
    market,
    symbol: kind === "perpetual" ? perpetual.symbol : seriesOf(perpetual, { ...stored, kind }).symbol,
    kind,
    side: size > 0 ? "long" : "short",
    ceiling: priceIn(perpetual, stored.ceiling),
    size: formatSize(perpetual, Math.abs(size)),
    entryPrice: entryPriceOf(perpetual, stored),
    mark: formatPrice(perpetual, stored.mark),
    profit: formatGrains(perpetual.quote, stored.profit),
    greeks: greeksBy((name) => amount * each[name]),
  };
}

export function portfolioViewOf(catalog: Catalog, id: MarginAccountId, stored: Output<"portfolio">): PortfolioView {
  const asset = findTradedAsset(catalog, stored.asset);
  const money = (grains: number): string => formatGrains(asset, grains);
  const groups = stored.underlyings.flatMap(({ perpetual: number, losses }) => {
    const perpetual = findMarket(catalog, number);
    const held = stored.positions.filter((each) => each.perpetual === number && each.size !== 0);
    const positions = held.map((each) => positionOf(perpetual, each));
    const sums = greeksBy((name) => positions.reduce((sum, each) => sum + each.greeks[name], 0));
    const worstLoss = losses.length === 0 ? undefined : money(Math.max(0, ...losses));
    return held.length === 0 ? [] : [{ positions, sums: { perpetual: perpetual.symbol, ...sums, worstLoss } }];
  });
  return {
    ...id,
    asset: asset.symbol,
    equity: money(stored.equity),
    initialMargin: money(stored.initial),
    maintenanceMargin: money(stored.maintenance),
    available: money(Math.max(0, stored.equity - stored.initial)),
    cover: stored.cover === undefined ? undefined : money(stored.cover),
    vault: stored.vault || undefined,
    greeks: groups.map(({ sums }) => sums),
    positions: groups.flatMap(({ positions }) => positions),
  };
}

/** A share began at one of the quote asset, and is written with its decimals. */
export function vaultViewOf(catalog: Catalog, stored: StoredVault, timeMs: number): VaultView {
  const { vault, owner: manager, subaccount, tenorDays, rounds, expiryMs, restUntilMs, shares, equity } = stored;
  const asset = findTradedAsset(catalog, stored.asset);
  const status = expiryMs > 0 ? "sold" : restUntilMs > timeMs ? "resting" : "open";
  const scale = 10n ** BigInt(SHARE_PRICE_DECIMALS);
  return {
    vault,
    manager,
    subaccount,
    perpetual: findMarket(catalog, stored.perpetual).symbol,
    asset: asset.symbol,
    tenorDays,
    status,
    untilMs: { sold: expiryMs, resting: restUntilMs, open: undefined }[status],
    cash: formatGrains(asset, stored.cash),
    equity: formatGrains(asset, equity),
    shares: formatGrains(asset, shares),
    sharePrice: shares === 0 ? undefined : formatUnits((BigInt(equity) * scale) / BigInt(shares), SHARE_PRICE_DECIMALS),
    covered: formatGrains(asset, stored.covered),
    rounds,
  };
}

/** A Greek for a table: four significant digits, and no exponent. */
export function greekText(value: number): string {
  const digits = value === 0 ? 0 : Math.min(8, Math.max(0, 3 - Math.floor(Math.log10(Math.abs(value)))));
  return formatSteps(BigInt(Math.round(value * 10 ** digits)), stepOfDecimals(digits));
}
