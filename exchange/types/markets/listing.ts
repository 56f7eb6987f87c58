/** Turns a market in decimals, such as ETH/USD with a tick of 0.01 and a lot of 0.001, into the whole numbers of `assetAdmit` and
 *  `marketOpen` (X1, X2). Genesis templates and the SDK both use it. What the ledger cannot represent is an InputError. */

import {
  type Decimal,
  digitsOf,
  formatUnits,
  InputError,
  parseCount,
  parseDecimal,
  parseSteps,
  type Step,
  stepOfDecimals,
} from "../../../types/assets/units.ts";
import type { Admission, Listing, Listings, MarketParameters } from "../../../types/markets/parameters.ts";

export interface NamedAsset {
  readonly asset: number;
  readonly symbol: string;
  readonly decimals: number;
}

export interface ListingRequest {
  readonly base: NamedAsset;
  readonly quote: NamedAsset;
  /** The step of prices, in the quote asset. */
  readonly tick: Decimal;
  /** The step of sizes, in the base asset. */
  readonly lot: Decimal;
  /** The least value of an order, in the quote asset. All markets with one quote asset share it. By default `orderUnitsMin` whole units. */
  readonly minimum?: Decimal | undefined;
}

type Rules = Pick<MarketParameters, "orderUnitsMin" | "feeLevels">;

const GRAINS_MAX = 2 ** 52;
const GRAIN_DIGITS_MAX = 38;
/** With fewer scaled base units than this in a dollar, the markets can hold 450 million dollars or more, and fees are exact to a
 *  millionth. */
const UNIT_GRAINS_END = 10_000_000;
/** The scaled base unit of a base asset has so many decimals more than its lot, so that later markets can have smaller lots. */
const SPARE_DIGITS = 3;

/** X1: with a larger unit, the highest fee tier could not be counted in scaled base units. */
export const unitMaxOf = ({ feeLevels, orderUnitsMin }: Rules): number =>
  Math.floor((GRAINS_MAX - 1) / Math.max(1, orderUnitsMin, ...feeLevels.map(({ fromUnits }) => fromUnits)));

/** The assets to admit beside those that are `admitted`, and the terms of each market. */
export function planListings(requests: readonly ListingRequest[], rules: Rules, admitted: readonly Admission[] = []): Listings {
  const known = new Map(admitted.map((admission) => [admission.asset, admission]));
  const assets: Admission[] = [];
  function admit(asset: number, choose: () => Admission): void {
    if (known.has(asset)) return;
    const admission = choose();
    known.set(asset, admission);
    assets.push(admission);
  }
  for (const { quote } of requests) {
    const { minimum } = requests.find((other) => other.quote.asset === quote.asset && other.minimum !== undefined) ?? {};
    admit(quote.asset, () => quoteAdmissionOf(quote, minimum, rules));
  }
  for (const { base } of requests) {
    const lots = requests.flatMap((other) => (other.base.asset === base.asset ? other.lot : []));
    admit(base.asset, () => baseAdmissionOf(base, lots, rules));
  }
  const admissionOf = ({ asset }: NamedAsset): Admission => known.get(asset) as Admission;
  return {
    assets,
    markets: requests.map((each) => listingOf(each, { base: admissionOf(each.base), quote: admissionOf(each.quote), rules })),
  };
}

/** Admits an asset in which prices are quoted, with the finest scaled base unit that its minimum order leaves room for. */
export function quoteAdmissionOf({ asset, symbol, decimals }: NamedAsset, minimum: Decimal | undefined, rules: Rules): Admission {
  const what = `the minimum in ${symbol}`;
  const wanted = minimum ?? rules.orderUnitsMin;
  const { numerator, denominator } = parseDecimal(wanted, what);
  const smallestUnits = (numerator * 10n ** BigInt(decimals)) / (denominator * BigInt(rules.orderUnitsMin));
  const unitEnd = Math.min(UNIT_GRAINS_END, unitMaxOf(rules) + 1);
  let grainDigits = 0;
  while (grainDigits < GRAIN_DIGITS_MAX && smallestUnits / 10n ** BigInt(grainDigits) >= unitEnd) grainDigits++;
  const grain = grainOf({ decimals, grainDigits });
  return {
    asset,
    grainDigits,
    unit: parseCount(wanted, { ...grain, numerator: grain.numerator * BigInt(rules.orderUnitsMin) }, what, unitEnd),
  };
}

export const grainOf = ({ decimals, grainDigits }: Readonly<Record<"decimals" | "grainDigits", number>>): Step => ({
  ...stepOfDecimals(decimals),
  numerator: 10n ** BigInt(grainDigits),
});

/** The asset gets a unit too, one whole if that fits. An asset without a unit could never be the quote of a later market. */
function baseAdmissionOf({ asset, decimals }: NamedAsset, lots: readonly Decimal[], rules: Rules): Admission {
  const lotDigits = Math.max(...lots.map((lot) => digitsOf(parseDecimal(lot, "the lot"))));
  const precision = Math.min(decimals, lotDigits + SPARE_DIGITS);
  const unitDigitsMax = String(Math.min(UNIT_GRAINS_END - 1, unitMaxOf(rules))).length - 1;
  return { asset, grainDigits: decimals - precision, unit: 10 ** Math.min(precision, unitDigitsMax) };
}

function listingOf(
  request: ListingRequest,
  { rules, ...admitted }: Readonly<Record<"base" | "quote", Admission>> & { readonly rules: Rules },
): Listing {
  const base = { ...request.base, ...admitted.base };
  const quote = { ...request.quote, ...admitted.quote };
  const pair = `${base.symbol}/${quote.symbol}`;
  if (base.asset === quote.asset) throw new InputError(`${pair}: a market needs two different assets`);
  if (quote.unit === 0) throw new InputError(`${pair}: ${quote.symbol} was admitted without a unit, so no prices can be quoted in it`);
  const baseGrain = grainOf(base);
  const quoteGrain = grainOf(quote);
  const inQuote = (grains: number): string => `${formatUnits(BigInt(grains) * quoteGrain.numerator, quote.decimals)} ${quote.symbol}`;
  const valueMin = quote.unit * rules.orderUnitsMin;
  if (request.minimum !== undefined && parseSteps(request.minimum, quoteGrain, `${pair}: the minimum`) !== BigInt(valueMin))
    throw new InputError(`${pair}: all markets in ${quote.symbol} share one minimum, which is ${inQuote(valueMin)} and cannot change`);
  const lot = parseCount(request.lot, baseGrain, `${pair}: the lot`, GRAINS_MAX);
  // X2: one lot at one tick is worth whole scaled base units. A decimal tick can cancel only the factors 2 and 5 of the lot, so the others
  // remain.
  let remaining = lot;
  for (const factor of [2, 5]) while (remaining % factor === 0) remaining /= factor;
  const tickStep = {
    numerator: quoteGrain.numerator * baseGrain.denominator,
    denominator: quoteGrain.denominator * baseGrain.numerator * BigInt(lot / remaining),
  };
  const what = `${pair}: tick times lot must be a multiple of ${inQuote(1)}, so with this lot the tick`;
  const tickValue = remaining * parseCount(request.tick, tickStep, what, Math.floor(GRAINS_MAX / remaining));
  return { base: base.asset, quote: quote.asset, lot, tickValue };
}
