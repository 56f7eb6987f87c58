/** The margin module's responses in symbols and decimals. Prices and money are in the quote asset, sizes in the underlying, rates are
 *  percentages such as "0.01%", and times are in ms since 1970. It loads no declaration and no codec. */

import { formatPercent } from "../../../../client/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import {
  type Catalog,
  findMarket,
  findTradedAsset,
  formatGrains,
  formatPrice,
  formatSize,
  type MarketInfo,
} from "../../../client/catalog.ts";
import type { margin } from "../api.ts";
import { DISTANCE_BANDS_PPM } from "../wire/contracts.ts";
import type { Product } from "../wire/query_outputs.ts";
import { entryPriceOf, optionsViewOf, ratioOf } from "./view_parts.ts";

export { entryPriceOf, TRIGGER_WORDS } from "./view_parts.ts";

export type Output<Name extends keyof typeof margin.queries> = InferShape<(typeof margin.queries)[Name]["output"]>;
export type StoredContract = Output<"contracts">["contracts"][number];
type StoredHealth = Output<"health">;

interface OfContract {
  readonly market: number;
  /** Such as "BTC-PERP". */
  readonly symbol: string;
}

export interface MarginAccountId {
  readonly owner: AccountId;
  readonly subaccount: number;
}

export interface ContractView extends OfContract, Readonly<Record<"base" | "quote" | "tick" | "lot" | "minimum", string>> {
  /** The symbol of its price feed, such as "BTC/USD". */
  readonly feed: string;
  /** live: it trades. auctions: the circuit breaker has tripped. stale: it has no valid index, so orders may only reduce. grace: after a gap,
   *  nothing trades or is liquidated. halted: its market is not open. settling: its positions are being closed. */
  readonly status: "live" | "auctions" | "stale" | "grace" | "halted" | "settling";
  /** Present while it is "halted", but has a valid index and accepts quotes and post-only orders. */
  readonly acceptsMakers?: true;
  /** Present if an account that holds it can hold nothing else. It then has a subaccount of its own by default. */
  readonly isIsolated?: true;
  /** Present while one tick is more than a tenth of the maintenance rate. Orders may then only reduce positions. */
  readonly isTickTooCoarse?: true;
  /** Present while it is halted: the prices at which the venue can settle it. */
  readonly settlementRange?: Readonly<Record<"low" | "high", string>>;
  /** When "auctions" or "grace" ends. */
  readonly untilMs: number | undefined;
  /** Undefined before the first valid index. */
  readonly mark: string | undefined;
  /** For 8 hours. Longs pay shorts if it is positive. */
  readonly fundingRate: string;
  /** The rate of initial margin as listed, and at the present open interest. */
  readonly initialRate: string;
  readonly currentInitialRate: string;
  readonly maintenanceRate: string;
  readonly takerFee: string;
  /** Negative for a rebate. */
  readonly makerFee: string;
  /** The size of all long positions, its value at the mark, and the cap on that value. */
  readonly openInterest: string;
  readonly openInterestValue: string;
  readonly cap: string;
  /** The insurance fund. `size` is its position, negative if short. It is deleveraged rather than fall below `floor`. */
  readonly fund: Readonly<Record<"equity" | "floor" | "size", string>>;
}

export interface PositionView extends OfContract, Readonly<Record<"size" | "entryPrice" | "mark" | "value", string>> {
  readonly side: "long" | "short";
  /** At the mark, without fees and funding. */
  readonly profit: string;
  /** Since the position was opened. Negative if it has received more than it has paid. */
  readonly fundingPaid: string;
  /** The mark at which the account falls below maintenance margin if its other marks stay. Undefined if there is none. */
  readonly liquidationPrice: string | undefined;
}

export interface TriggerView extends OfContract, Readonly<Record<"size" | "triggerPrice" | "limit", string>> {
  readonly id: number;
  readonly kind: "stop" | "takeProfit";
  readonly side: Side;
  readonly reduceOnly: boolean;
  /** Present if it stays until it has filled. Its fills lower `size`. */
  readonly persists?: true;
  /** Present if it closes the whole position. */
  readonly followsPosition?: true;
  /** Of an exit of a bracket: the id of the entry order. */
  readonly entryId?: number;
  /** Present if what does not trade at once rests in the book. */
  readonly rests?: true;
}

export interface HealthView extends MarginAccountId {
  /** The symbol of the asset in which all amounts are. */
  readonly asset: string;
  readonly mode: "cross" | "isolated" | "fund";
  /** Present under segregated margin: what it holds. "portfolioSeries" are futures and options from before the venue's switch. */
  readonly products?: readonly Product[];
  /** Present if it still needs portfolio margin after a switch. From then on, those series are settled and a debtor's positions closed. */
  readonly lastDayMs?: number;
  /** called: a collateral call is open. liquidating: equity is below maintenance margin. openToTakeover: it is below two thirds of that. */
  readonly status: "healthy" | "called" | "liquidating" | "openToTakeover";
  readonly equity: string;
  /** For the positions and the open orders. */
  readonly initialMargin: string;
  readonly maintenanceMargin: string;
  /** Equity beyond initial margin, for new orders. */
  readonly available: string;
  readonly withdrawable: string;
  /** Of all positions at their marks. */
  readonly value: string;
  /** Equity divided by maintenance margin, and value divided by equity, rounded down to two decimals. Undefined without a divisor. */
  readonly health: string | undefined;
  readonly leverage: string | undefined;
  /** The spot subaccount that answers collateral calls, and what they may still take from it. */
  readonly topUp: { readonly source: number; readonly limit: string } | undefined;
  /** The value of positions that its standing offer still takes. */
  readonly backstop: string | undefined;
  readonly positions: readonly PositionView[];
  readonly triggers: readonly TriggerView[];
}

export interface AccountAtRisk extends MarginAccountId, Pick<HealthView, "asset" | "equity" | "maintenanceMargin" | "value" | "health"> {
  /** About how far all its marks must move against it until it is liquidated. Negative once it is. */
  readonly distance: string;
  readonly isOpenToTakeover: boolean;
}

/** The accounts whose `distance` is beyond that of the band before, and within `upTo`. The last band has no end. */
export interface RiskBand {
  readonly upTo: string | undefined;
  readonly accounts: number;
  readonly value: string;
}

const nameOf = ({ market, symbol }: MarketInfo): OfContract => ({ market, symbol });
const priceIn = (market: MarketInfo, ticks: number): string | undefined => (ticks === 0 ? undefined : formatPrice(market, ticks));
const worthOf = ({ tickValue }: MarketInfo, lots: number, ticks: number): bigint => BigInt(lots) * BigInt(ticks) * BigInt(tickValue);

export function contractViewOf(market: MarketInfo, contract: StoredContract): ContractView {
  const { base, quote, tickSize: tick, lotSize: lot, minimum } = market;
  const { fund, mark, openInterest, graceUntilMs, breakerUntilMs } = contract;
  const ofIndex = contract.status === "live" && breakerUntilMs > 0 ? "auctions" : contract.status;
  const status = contract.isHalted && ofIndex !== "settling" ? "halted" : ofIndex;
  return {
    ...nameOf(market),
    feed: contract.symbol,
    base: base.symbol,
    quote: quote.symbol,
    status,
    ...(contract.isPostOnly === true && contract.status === "live" && { acceptsMakers: true }),
    ...(contract.isIsolated === true && { isIsolated: true }),
    ...(contract.isTickTooCoarse === true && { isTickTooCoarse: true }),
    ...(contract.settlementRange && {
      settlementRange: { low: formatPrice(market, contract.settlementRange.low), high: formatPrice(market, contract.settlementRange.high) },
    }),
    untilMs: status === "grace" ? graceUntilMs : status === "auctions" ? breakerUntilMs : undefined,
    mark: priceIn(market, mark),
    fundingRate: formatPercent(contract.fundingPpm),
    tick,
    lot,
    minimum,
    initialRate: formatPercent(contract.initialPpm),
    currentInitialRate: formatPercent(contract.currentInitialPpm),
    maintenanceRate: formatPercent(contract.maintenancePpm),
    takerFee: formatPercent(contract.takerPpm),
    makerFee: formatPercent(contract.makerPpm - contract.rebatePpm),
    openInterest: formatSize(market, openInterest),
    openInterestValue: formatGrains(quote, worthOf(market, openInterest, mark)),
    cap: formatGrains(quote, BigInt(contract.capUnits) * BigInt(quote.unit)),
    fund: { equity: formatGrains(quote, fund.equity), floor: formatGrains(quote, fund.floor), size: formatSize(market, fund.size) },
  };
}

function positionViewOf(market: MarketInfo, position: StoredHealth["positions"][number]): PositionView {
  const { quote } = market;
  const lots = Math.abs(position.size);
  return {
    ...nameOf(market),
    side: position.size > 0 ? "long" : "short",
    size: formatSize(market, lots),
    entryPrice: entryPriceOf(market, position),
    mark: formatPrice(market, position.mark),
    value: formatGrains(quote, worthOf(market, lots, position.mark)),
    profit: formatGrains(quote, position.profit),
    fundingPaid: formatGrains(quote, position.fundingPaid),
    liquidationPrice: priceIn(market, position.liquidationPrice),
  };
}

export function triggerViewOf(market: MarketInfo, trigger: StoredHealth["triggers"][number]): TriggerView {
  const { id, kind, side, isReduceOnly: reduceOnly } = trigger;
  const prices = { triggerPrice: formatPrice(market, trigger.triggerPrice), limit: formatPrice(market, trigger.limit) };
  return {
    ...nameOf(market),
    id,
    kind,
    side,
    size: formatSize(market, trigger.size),
    ...prices,
    reduceOnly,
    ...optionsViewOf(trigger),
  };
}

/** Throws InputError if the catalog lacks the asset or a contract. */
export function healthViewOf(catalog: Catalog, id: MarginAccountId, stored: StoredHealth): HealthView {
  const { equity, initial, maintenance, value, topUpLimit, backstop } = stored;
  const asset = findTradedAsset(catalog, stored.asset);
  const money = (grains: number): string => formatGrains(asset, grains);
  const ofCall = stored.isCalled ? "called" : "healthy";
  return {
    ...id,
    asset: asset.symbol,
    mode: stored.mode,
    ...(stored.products && { products: stored.products }),
    status: equity >= maintenance ? ofCall : 3 * equity < 2 * maintenance ? "openToTakeover" : "liquidating",
    equity: money(equity),
    initialMargin: money(initial),
    maintenanceMargin: money(maintenance),
    available: money(Math.max(0, equity - initial)),
    withdrawable: money(stored.withdrawable),
    value: money(value),
    health: ratioOf(equity, maintenance),
    leverage: ratioOf(value, equity),
    topUp: topUpLimit === 0 ? undefined : { source: stored.topUpSource, limit: money(topUpLimit) },
    backstop: backstop === 0 ? undefined : money(backstop),
    positions: stored.positions.flatMap((each) => (each.size === 0 ? [] : positionViewOf(findMarket(catalog, each.market), each))),
    triggers: stored.triggers.map((each) => triggerViewOf(findMarket(catalog, each.market), each)),
  };
}

export function accountAtRiskOf(catalog: Catalog, stored: Output<"atRisk">["accounts"][number]): AccountAtRisk {
  const { owner, subaccount, equity, maintenance, isOpenToTakeover } = stored;
  const asset = findTradedAsset(catalog, stored.asset);
  return {
    owner,
    subaccount,
    asset: asset.symbol,
    equity: formatGrains(asset, equity),
    maintenanceMargin: formatGrains(asset, maintenance),
    value: formatGrains(asset, stored.value),
    health: ratioOf(equity, maintenance),
    distance: formatPercent(stored.distancePpm),
    isOpenToTakeover,
  };
}

/** Far more than the accounts of a chain fill. */
const RISK_PAGES_MAX = 1_024;

/** Joins the pages of the query `atRisk`, which may be of different blocks. Undefined if a page is missing, or if they do not end. */
export async function readRisk(
  { catalog, asset, count }: { readonly catalog: Catalog; readonly asset: number; readonly count: number },
  readPage: (from: number) => Promise<Output<"atRisk"> | undefined>,
): Promise<{ readonly bands: readonly RiskBand[]; readonly accounts: readonly AccountAtRisk[] } | undefined> {
  const pages: Output<"atRisk">[] = [];
  do {
    const page = pages.length < RISK_PAGES_MAX ? await readPage(pages.at(-1)?.next ?? 0) : undefined;
    if (page === undefined) return undefined;
    pages.push(page);
  } while (pages.at(-1)?.next !== 0);
  const bands = [...DISTANCE_BANDS_PPM, undefined].map((ppm, at) => {
    const sumOf = (field: "accounts" | "value"): number => pages.reduce((sum, page) => sum + (page.bands[at]?.[field] ?? 0), 0);
    const value = formatGrains(findTradedAsset(catalog, asset), sumOf("value"));
    return { upTo: ppm === undefined ? undefined : formatPercent(ppm), accounts: sumOf("accounts"), value };
  });
  const accounts = pages.flatMap((page) => page.accounts).sort((a, b) => a.equity / a.maintenance - b.equity / b.maintenance);
  return { bands, accounts: accounts.slice(0, count).map((each) => accountAtRiskOf(catalog, each)) };
}

/** Such as "1% to 2%". */
export function bandNameOf(bands: readonly RiskBand[], at: number): string {
  const from = bands[at - 1]?.upTo;
  const to = bands[at]?.upTo;
  return from === undefined ? "being liquidated" : to === undefined ? `over ${from}` : `${from} to ${to}`;
}

export const HEALTH_WORDS: Readonly<Record<HealthView["status"], string>> = {
  healthy: "healthy",
  called: "under a collateral call",
  liquidating: "being liquidated",
  openToTakeover: "open to takeover",
};
