/** The assets and markets of a chain with their symbols and decimals, and conversions between decimals and the ledger's whole numbers.
 *  A catalog is plain data and loads no codec. It is what one node reports (CL6), unless it comes from `client.read` (CL60). */

import {
  type AssetCatalog,
  type AssetInfo,
  type AssetList,
  assetCatalogOf,
  fetchAssetList,
  findAsset,
  numberIn,
  unknownName,
} from "../../client/catalog.ts";
import { type Answer, isNotFound } from "../../client/http.ts";
import type { CallRoute } from "../../client/route_caller.ts";
import { type Decimal, formatSteps, formatUnits, InputError, parseCount, type Step } from "../../client/units.ts";
import { trimZeros } from "../../types/assets/units.ts";
import type { FeeLevel, MarketParameters } from "../../types/markets/parameters.ts";
import type { MarketState } from "../../types/markets/terms.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import { grainOf } from "../types/markets/listing.ts";
import { marketsRoute } from "../types/markets/routes.ts";
import { type SeriesTerms, seriesSymbolOf } from "../types/markets/series_symbols.ts";

/** An asset that the venue has admitted. The markets count it in scaled base units of 10^`grainDigits` smallest units (X1). */
export interface TradedAsset extends AssetInfo {
  readonly grainDigits: number;
  /** The scaled base units in which the minimum order and the fee tiers count; 0 if no prices are in this asset. */
  readonly unit: number;
}

/** What converts the prices and sizes of a market. */
export interface MarketTerms {
  readonly base: TradedAsset;
  readonly quote: TradedAsset;
  /** Scaled base units of `base` in a lot. */
  readonly lot: number;
  /** Scaled base units of `quote` that a lot is worth at one tick. */
  readonly tickValue: number;
}

export interface MarketInfo extends MarketTerms {
  readonly market: number;
  /** Such as "ETH/USD". If a later market has the same pair, this one is "ETH/USD#1". Without symbols it is "market 1". A perpetual
   *  is "BTC-PERP", a later one on the same underlying "BTC-PERP#7", and a settled one "market 7". A dated future is
   *  "BTC-25DEC26", and an option "BTC-25DEC26-60000-C". */
  readonly symbol: string;
  /** A perpetual, a dated future or an option. Its `base` only describes the underlying, and is no asset of the ledger. */
  readonly isContract?: true;
  /** Only a dated future or an option has it. */
  readonly series?: SeriesTerms;
  /** Only an isolated perpetual and its series have it: the number of its insurance fund. */
  readonly isolatedFund?: number;
  readonly state: MarketState;
  /** The step of prices in `quote`, the step of sizes in `base`, and the least value of an order in `quote`. */
  readonly tickSize: string;
  readonly lotSize: string;
  readonly minimum: string;
  /** `minimum` in scaled base units. */
  readonly orderValueMin: number;
  readonly feeLevels: readonly FeeLevel[];
  /** The best prices when the catalog was read, in ticks. */
  readonly bid: number | undefined;
  readonly ask: number | undefined;
  /** Its band and auctions then. Absent on version 1 of the markets. */
  readonly conditions?: MarketList["markets"][number]["conditions"];
}

export interface Catalog extends AssetCatalog {
  /** Both are empty on a chain without markets. */
  readonly traded: readonly TradedAsset[];
  readonly markets: readonly MarketInfo[];
  /** Of the rules of the markets. Absent: 1. */
  readonly version?: number;
  /** What new markets must fit. Undefined on a chain without markets. */
  readonly rules: Pick<MarketParameters, "orderUnitsMin" | "feeLevels"> | undefined;
}

type MarketList = Pick<ResponseOf<typeof marketsRoute>, "markets" | "assets" | "feeLevels" | "orderUnitsMin" | "version">;
type ListedTerms = MarketList["markets"][number];

/** Reads the catalog from one node. `rpc.catalog()` does the same. */
export async function fetchCatalog(
  call: CallRoute,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<Answer<Catalog>> {
  // The markets are read first: an asset that they list cannot be closed, so the later list has it too.
  const markets = await call(marketsRoute, {}, { signal });
  if (!markets.ok && !isNotFound(markets)) return markets;
  const assets = await fetchAssetList(call, signal);
  return assets.ok ? { ok: true, value: catalogOf(assets.value, markets.ok ? markets.value : undefined) } : assets;
}

/** Joins the responses of `/v1/assets` and `/v1/markets`. It leaves out a market whose assets are not listed. */
export function catalogOf(listed: AssetList, list: MarketList | undefined): Catalog {
  const { feeAsset, assets } = assetCatalogOf(listed);
  const byNumber = new Map(assets.map((asset) => [asset.asset, asset]));
  const traded = (list?.assets ?? []).flatMap(({ asset, grainDigits, unit }) => {
    const known = byNumber.get(asset);
    return known === undefined ? [] : { ...known, grainDigits, unit };
  });
  const tradedByNumber = new Map(traded.map((asset) => [asset.asset, asset]));
  const newest = new Map(list?.markets.map(({ base, quote, market }) => [`${base}/${quote}`, market]));
  const infoOf = (each: ListedTerms): MarketInfo[] => {
    const { market, lot, tickValue, state, orderValueMin, bid, ask } = each;
    const [base, quote] = [tradedByNumber.get(each.base), tradedByNumber.get(each.quote)];
    if (base === undefined || quote === undefined || lot === 0 || tickValue === 0) return [];
    const suffix = newest.get(`${base.asset}/${quote.asset}`) === market ? "" : `#${market}`;
    const symbol = base.isNamed && quote.isNamed ? `${base.symbol}/${quote.symbol}${suffix}` : `market ${market}`;
    const spot = { symbol, base, quote, lot, tickValue, feeLevels: list?.feeLevels ?? [] };
    const perpetual = each.series && list?.markets.find((other) => other.market === each.series?.perpetual);
    const terms = base === quote ? { ...spot, ...contractOf(perpetual ?? each, quote, list?.markets ?? []) } : spot;
    const shown = { tickSize: formatPrice(terms, 1), lotSize: formatSize(terms, 1), minimum: formatGrains(quote, orderValueMin) };
    const best = { bid: bid ?? undefined, ask: ask ?? undefined, ...(each.conditions && { conditions: each.conditions }) };
    const info = { market, state, ...terms, ...shown, orderValueMin, ...best };
    return [each.series === undefined ? info : seriesOf(info, { ...each.series, market })];
  };
  const markets = (list?.markets ?? []).flatMap(infoOf);
  const rules = list?.orderUnitsMin === undefined ? undefined : { orderUnitsMin: list.orderUnitsMin, feeLevels: list.feeLevels };
  return { feeAsset, assets, traded, markets, rules, ...(list?.version === undefined ? {} : { version: list.version }) };
}

/** X105: a dated future or an option has the terms of its perpetual. */
export function seriesOf(
  terms: MarketInfo,
  { market, perpetual, kind, strike, expiryMs, ceiling }: SeriesTerms & { market: number },
): MarketInfo {
  const series = { perpetual, kind, strike, expiryMs, ...(ceiling !== undefined && { ceiling }) };
  return { ...terms, market, series, symbol: seriesSymbolOf(terms.symbol, series, trimZeros(formatPrice(terms, strike))) };
}

/** The catalog no longer has the terms of a settled contract. */
export const isSettled = ({ isContract, symbol }: MarketInfo): boolean => isContract === true && symbol.startsWith("market ");

/** The oldest contract on an underlying has the plain symbol, so that a new listing takes it from nobody. */
function contractOf({ market, lot, contract }: ListedTerms, quote: TradedAsset, all: readonly ListedTerms[]) {
  const underlyingOf = (terms: ListedTerms["contract"]) => terms?.feed.split("/")[0];
  const name = underlyingOf(contract);
  const isOldest = all.find((each) => underlyingOf(each.contract) === name)?.market === market;
  const { sizeDecimals: decimals = 0, takerPpm = 0, makerPpm = 0, isolatedFund } = contract ?? {};
  return {
    isContract: true,
    symbol: name === undefined ? `market ${market}` : `${name}-PERP${isOldest ? "" : `#${market}`}`,
    base: { ...quote, symbol: name ?? "lots", decimals, grainDigits: 0 },
    lot: contract === undefined ? 1 : lot,
    feeLevels: [{ fromUnits: 0, takerPpm, makerPpm }],
    ...(isolatedFund !== undefined && { isolatedFund }),
  } as const;
}

/** Like `findAsset`, for an asset that the venue has admitted. */
export function findTradedAsset(catalog: Pick<Catalog, "assets" | "traded">, name: string | number): TradedAsset {
  const { asset, symbol } = findAsset(catalog, name);
  const found = catalog.traded.find((each) => each.asset === asset);
  if (found === undefined) throw new InputError(`${symbol} is not traded: the venue has not admitted it to its markets`);
  return found;
}

/** Finds a market by its symbol in any case, also written as "ETH-USD", or by its number. Throws InputError. */
export function findMarket(
  { markets }: Pick<Catalog, "markets">,
  name: string | number,
  kind: "market" | "perpetual" | "series" = "market",
): MarketInfo {
  const text = String(name).trim().toUpperCase();
  const number = numberIn(text, "MARKET");
  const names = [text, text.replace("-", "/")];
  const found = markets.find(({ market, symbol }) => market === number || names.includes(symbol) || names.includes(`${symbol}#${market}`));
  if (found !== undefined) return found;
  const symbols = markets.map(({ symbol }) => symbol);
  const ifNone = kind === "market" ? "; the venue opens one with `sealstone spot market open`" : "";
  throw unknownName({ kind, text, names: symbols, ifNone });
}

/** A price in ticks as a decimal in the quote asset. An average, which may lie between ticks, gets up to two more decimals. */
export function formatPrice(terms: MarketTerms, ticks: number): string {
  const step = tickOf(terms);
  if (Number.isInteger(ticks)) return formatSteps(BigInt(ticks), step);
  const finer = formatSteps(BigInt(Math.round(100 * ticks)), { ...step, denominator: 100n * step.denominator });
  return finer.includes(".") ? finer.replace(/\.?0{1,2}$/, "") : finer;
}

/** A size in lots as a decimal in the base asset. */
export const formatSize = (terms: MarketTerms, lots: number): string => formatSteps(BigInt(lots), lotOf(terms));

/** Scaled base units as a decimal in their asset. */
export const formatGrains = ({ decimals, grainDigits }: TradedAsset, grains: number | bigint): string =>
  formatUnits(BigInt(grains) * 10n ** BigInt(grainDigits), decimals);

/** Converts a decimal price to ticks. Like the next two, it throws an InputError that names the nearest valid values. */
export const parsePrice = (terms: MarketTerms, price: Decimal): number => parseCount(price, tickOf(terms), "the price", 2 ** 30);
/** Converts a decimal size to lots. */
export const parseSize = (terms: MarketTerms, size: Decimal): number => parseCount(size, lotOf(terms), "the size", 2 ** 32);
/** Converts a decimal amount to scaled base units, in which the markets count an asset. */
export const parseGrains = (asset: TradedAsset, amount: Decimal): number => parseCount(amount, grainOf(asset), "the amount", 2 ** 52);

export function lotOf({ base, lot }: Pick<MarketTerms, "base" | "lot">): Step {
  const { numerator, denominator } = grainOf(base);
  return { numerator: numerator * BigInt(lot), denominator };
}

export function tickOf(terms: MarketTerms): Step {
  const [grain, lot] = [grainOf(terms.quote), lotOf(terms)];
  return { numerator: BigInt(terms.tickValue) * grain.numerator * lot.denominator, denominator: grain.denominator * lot.numerator };
}
