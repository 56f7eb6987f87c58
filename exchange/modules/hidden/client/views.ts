/** What is public of hidden pools, in symbols and decimals. The SDK and the dashboard share it, so it loads no cryptography. */

import { formatPercent } from "../../../../client/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { type Catalog, findMarket, formatGrains, formatPrice, formatSize, type MarketInfo } from "../../../client/catalog.ts";
import type { hidden } from "../api.ts";
import { edgesOf } from "../wire/terms.ts";

type Queries = typeof hidden.queries;
export type Output<K extends keyof Queries> = InferShape<Queries[K]["output"]>;
export type StoredPool = Output<"poolsFrom">["pools"][number];
export type StoredMember = Output<"poolOf">["members"][number];
export type StoredResult = Output<"resultsOf">["results"][number];

/** Sizes are decimals in `base`, and money and prices in `quote`. */
export interface HiddenPoolView {
  readonly pool: number;
  readonly kind: "auction" | "margin";
  /** Of an auction pool. midpoint: it crosses at a feed's index, and opens two sums. ladder: it opens the sums at 8 prices. */
  readonly pricing: "midpoint" | "ladder" | undefined;
  readonly market: string;
  readonly base: string;
  readonly quote: string;
  /** retired: it only pays out. paused: a margin pool is held at an edge or has no valid index, so nobody deals or withdraws. */
  readonly status: "live" | "paused" | "retired";
  /** Orders and deals are multiples of it. */
  readonly lot: string;
  readonly fee: string;
  readonly accounts: number;
  /** What all its accounts add up to. */
  readonly size: string;
  readonly cash: string;
  /** Only a live margin pool has it. */
  readonly mark: string | undefined;
  /** Undefined unless it is a live auction pool with a valid index, or for a ladder a bid and an ask. */
  readonly auction:
    | {
        readonly number: number;
        /** In a midpoint pool: the two ends of the range, and once it is closed the price. */
        readonly prices: readonly string[];
        readonly orders: number;
        readonly closesAtMs: number;
        readonly isClosed: boolean;
      }
    | undefined;
}

/** What everybody sees of an account. */
export interface HiddenMemberView {
  readonly owner: AccountId;
  /** locked: it has an order. lapsed: the price has come near an edge of its band. opened: its size is public, and can be taken over. */
  readonly status: "free" | "locked" | "lapsed" | "opened";
  /** The prices between which it has proved that it is solvent, before later funding. */
  readonly band: { readonly low: string; readonly high: string; readonly rate: string } | undefined;
  /** Negative if short. Undefined unless it is opened. */
  readonly openedSize: string | undefined;
}

/** HO37: what the debtor's position lost beyond its band. The creditor gets it once the debtor proves that it is solvent. */
export interface HiddenClaimView {
  readonly debtor: AccountId;
  readonly creditor: AccountId;
  readonly amount: string;
}

export interface HiddenAuctionView {
  readonly number: number;
  readonly outcome: "settled" | "tooFewOrders" | "notOpened" | "retired";
  readonly orders: number;
  /** Undefined if nothing traded. */
  readonly price: string | undefined;
  readonly volume: string;
  /** The opened sums. Empty for a void auction. */
  readonly levels: readonly { readonly price: string; readonly buy: string; readonly sell: string }[];
  readonly closedAtMs: number;
  readonly settledAtMs: number;
}

/** The pool's market, with the pool's lot. Throws InputError. */
export const marketOfPool = (catalog: Catalog, { market, lot, tickValue }: StoredPool): MarketInfo => ({
  ...findMarket(catalog, market),
  lot,
  tickValue,
});

/** The price at which a lot is worth so many scaled base units. */
export const priceOfValue = (market: MarketInfo, value: number): string => formatPrice(market, Math.round(value / market.tickValue));

export function poolViewOf(market: MarketInfo, stored: StoredPool): HiddenPoolView {
  const { pool, kind, isLive, accounts, auction } = stored;
  const isMargin = kind === "margin";
  const { base, quote } = market;
  return {
    pool,
    kind,
    pricing: isMargin ? undefined : stored.hasIndex ? "midpoint" : "ladder",
    market: market.symbol,
    base: base.symbol,
    quote: quote.symbol,
    status: !isLive ? "retired" : isPaused(stored) ? "paused" : "live",
    lot: formatSize(market, 1),
    fee: formatPercent(isMargin ? 0 : stored.feePpm),
    accounts,
    size: formatGrains(base, stored.sizeHeld),
    cash: formatGrains(quote, stored.cashHeld),
    mark: isMargin && isLive ? priceOfValue(market, stored.lotValue) : undefined,
    auction: auctionViewOf(market, auction),
  };
}

export const isPaused = ({ kind, isLive, isHeld, hasIndex }: Omit<StoredPool, "auction">): boolean =>
  kind === "margin" && isLive && (isHeld || !hasIndex);

export function memberViewOf(
  market: MarketInfo,
  { owner, status, band, lots }: Pick<StoredMember, "owner" | "status" | "band" | "lots">,
): HiddenMemberView {
  const openedSize = lots === null ? undefined : formatSize(market, lots);
  if (band === null) return { owner, status, band: undefined, openedSize };
  const { low, high } = edgesOf({ ...band, centre: band.lotValue });
  return { owner, status, band: { low: priceOfValue(market, low), high: priceOfValue(market, high), rate: `${band.rate}%` }, openedSize };
}

export const claimViewsOf = ({ quote }: MarketInfo, { claims }: Output<"detailsOf">): HiddenClaimView[] =>
  claims.map(({ debtor, creditor, grains }) => ({ debtor, creditor, amount: formatGrains(quote, grains) }));

export function resultViewOf(market: MarketInfo, stored: StoredResult): HiddenAuctionView {
  const { number, outcome, orders, price, prices, sums, closedAtMs, settledAtMs } = stored;
  const sumAt = (level: number): string => formatSize(market, sums[level] ?? 0);
  const levels = prices.map((ticks, level) => ({
    price: formatPrice(market, ticks),
    buy: sumAt(level),
    sell: sumAt(prices.length + level),
  }));
  return {
    number,
    outcome,
    orders,
    price: price === 0 ? undefined : formatPrice(market, price),
    volume: formatSize(market, stored.volume),
    levels: sums.length === 0 ? [] : levels,
    closedAtMs,
    settledAtMs,
  };
}

function auctionViewOf(market: MarketInfo, auction: StoredPool["auction"]): HiddenPoolView["auction"] {
  if (auction === null) return undefined;
  const { number, orders, closesAtMs, isClosed } = auction;
  return { number, prices: auction.prices.map((ticks) => formatPrice(market, ticks)), orders, closesAtMs, isClosed };
}
