/** The section `spot` of a venue file: the order books, their fees, and the assets in which prices are quoted. */

import { formatPercent, formatSteps, formatUnits, InputError, parseSteps, type Step, trimZeros } from "../../../../types/assets/units.ts";
import { FEE_LEVELS_MAX, marketParametersCodec } from "../../../../types/genesis.ts";
import { GENESIS_ASSETS_MAX } from "../../../../types/limits.ts";
import { DEFAULT_MARKET_FIGURES, LISTED_MARKETS_MAX, type Listings, type MarketParameters } from "../../../../types/markets/parameters.ts";
import { FEE_LEVELS_RULE, highFeeWarningOf } from "../../../types/markets/fee_levels.ts";
import { grainOf, type ListingRequest, type NamedAsset, planListings, quoteAdmissionOf } from "../../../types/markets/listing.ts";
import { decimalsFor, stepFor } from "../../../types/markets/price_steps.ts";
import * as field from "../../../venue_file/fields.ts";
import { at, refuse } from "../../../venue_file/mistakes.ts";
import type { Reviewed } from "../../../venue_file/review.ts";
import { defineSection, type SectionScope } from "../../../venue_file/venue.ts";
import { findMarketsError } from "../state/genesis_markets.ts";
import { indexerSection } from "./indexer_section.ts";

export interface SpotMarket extends ListingRequest {
  /** Such as "ETH/USD". */
  readonly symbol: string;
  readonly tick: string;
  readonly lot: string;
  /** Where the price starts on a testnet. */
  readonly mockPrice: string | undefined;
}

export interface QuoteAsset extends NamedAsset {
  /** The least value of an order. */
  readonly minimum: string;
  /** The least step of the asset in the markets. */
  readonly grain: Step;
  /** The amount that is worth about one of the fee asset. Fee tiers, caps and the guards count in it. */
  readonly unit: Step;
}

export interface SpotDetails {
  /** The name of the venue's account. */
  readonly account: string;
  readonly parameters: MarketParameters;
  readonly quotes: readonly QuoteAsset[];
  /** In a genesis they are numbered from 1 in this order. */
  readonly markets: readonly SpotMarket[];
  readonly listings: Listings;
}

const VENUE = "venue";
const RATE_PPM_MAX = 999_999;
const TICK_DEFAULT = "0.01";
const LOT_DECIMALS_DEFAULT = 3;

const feeTier = field.keys({
  from: field.amount.prefault(0).describe("The 30-day volume from which the tier applies, in the fee asset."),
  taker: field.percent(0, RATE_PPM_MAX).describe("The taker fee."),
  maker: field.percent(-RATE_PPM_MAX, RATE_PPM_MAX).describe("The maker fee. A negative one is a rebate."),
});

const market = field.keys({
  tick: field.decimal.optional().describe("The step of prices, in the quote asset. By default 0.01, if the price is at least 10."),
  lot: field.decimal.optional().describe("The step of sizes, in the base asset. By default 0.001, if the asset has three decimals."),
  mockPrice: field.decimal.optional().describe("About the present price. Steps are checked against it, and a testnet starts there."),
});

const schema = field
  .keys({
    markets: field.named(field.PAIR, market, LISTED_MARKETS_MAX).prefault({}).describe("The markets, each as BASE/QUOTE."),
    fees: field
      .list(feeTier, { min: 1, max: FEE_LEVELS_MAX })
      .prefault(
        DEFAULT_MARKET_FIGURES.feeLevels.map(({ fromUnits, takerPpm, makerPpm }) => ({
          from: fromUnits,
          taker: formatPercent(takerPpm),
          maker: formatPercent(makerPpm),
        })),
      )
      .describe("The fee tiers of all spot markets, by ascending volume."),
    minimumOrders: field
      .list(field.money, { min: 0, max: GENESIS_ASSETS_MAX })
      .prefault([])
      .describe(
        "The least value of an order in each asset that prices are quoted in, all worth about the same. By default 10 of the fee asset, which a list must name too.",
      ),
    priceBand: field
      .percent(1, RATE_PPM_MAX)
      .prefault(formatPercent(DEFAULT_MARKET_FIGURES.bandPpm))
      .describe("How far a taker may trade from the first price that it matches."),
    subaccountFee: field.amount.prefault("0.01").describe("The fee for opening a subaccount."),
    account: field.accountName.prefault(VENUE).describe("The account that receives the trading fees."),
  })
  .describe("Spot markets, their fees, and the minimum orders of all markets.");

export const section = defineSection({
  key: "spot",
  isAlways: true,
  service: indexerSection,
  schema,
  example: `# Spot markets. The tick is the step of prices, and the lot the step of sizes.
# The account "venue" receives the trading fees.
spot:
  markets:
    ETH/USD: { tick: 0.01, lot: 0.001, mockPrice: 3000 } # mockPrice is for testnets only
  # Tiers by a trader's volume in 30 days. A negative maker fee is a rebate.
  fees:
    - { from: 0 USD, taker: 0.045%, maker: 0.01% }
    - { from: 5000000 USD, taker: 0.04%, maker: 0.005% }
  # The least value of an order, also in perpetuals. List every asset that prices are quoted in.
  minimumOrders: [10 USD]
`,
  resolve(given, scope) {
    const { feeAsset } = scope;
    const minimums = minimumsOf(given.minimumOrders, scope);
    const parameters: MarketParameters = {
      venue: at(["account"], () => scope.account(given.account, { name: VENUE })),
      subaccountFee: at(["subaccountFee"], () => field.unitsOf(given.subaccountFee, feeAsset, 64)),
      orderUnitsMin: at(["minimumOrders"], () =>
        wholeUnitsOf({ decimal: minimums.get(feeAsset.symbol) ?? "", symbol: undefined }, feeAsset, 32),
      ),
      bandPpm: given.priceBand,
      feeLevels: given.fees.map(({ from, taker, maker }, index) => ({
        fromUnits: at(["fees", index, "from"], () => wholeUnitsOf(from, feeAsset, 48)),
        takerPpm: taker,
        makerPpm: maker,
      })),
    };
    const error = findMarketsError(parameters);
    if (error === "marketsFee") refuse(["subaccountFee"], "must be above 0");
    if (error === "marketsOrderMin") refuse(["minimumOrders"], `must be at least 1 ${feeAsset.symbol}`);
    if (error !== undefined) refuse(["fees"], FEE_LEVELS_RULE);
    const admitted = [...minimums].map(([symbol, minimum]) => {
      const asset = scope.asset(symbol);
      const admission = at(["minimumOrders"], () => quoteAdmissionOf(asset, minimum, parameters));
      const grain = grainOf({ ...asset, ...admission });
      return { admission, quote: { ...asset, minimum, grain, unit: { ...grain, numerator: grain.numerator * BigInt(admission.unit) } } };
    });
    const admissions = admitted.map(({ admission }) => admission);
    const quotes = admitted.map(({ quote }) => quote);
    const markets = given.markets.map(([symbol, { tick = TICK_DEFAULT, lot, mockPrice }]) =>
      at(["markets", symbol], () => {
        const [baseSymbol = "", quoteSymbol = ""] = symbol.split("/");
        const base = scope.asset(baseSymbol);
        const quote = quoteNamed(scope.asset(quoteSymbol), quotes);
        const request = { symbol, base, quote, mockPrice, tick, lot: lot ?? formatUnits(1, Math.min(base.decimals, LOT_DECIMALS_DEFAULT)) };
        if (Number(mockPrice) < Number(tick))
          refuse(
            ["mockPrice"],
            `must be at least one tick${Number(mockPrice) > 0 ? `; write ${adviceFor(`${mockPrice}`, request, quotes)}` : ""}`,
          );
        // By itself first, so that a mistake has its line.
        planListings([request], parameters, admissions);
        return request;
      }),
    );
    const planned = at(["markets"], () => planListings(markets, parameters, admissions));
    const listings = { ...planned, assets: [...admissions, ...planned.assets] };
    const details: SpotDetails = { account: given.account, parameters, quotes, markets, listings };
    return {
      ...reviewedOf(given, details),
      details,
      parameters: marketParametersCodec.encode(parameters),
      genesis: { markets: parameters, listings },
    };
  },
});

function reviewedOf(given: ReturnType<typeof schema.parse>, { markets, quotes, parameters }: SpotDetails): Reviewed {
  const message = highFeeWarningOf(parameters.feeLevels);
  return {
    warnings: message === undefined ? [] : [{ path: ["fees"], message }],
    priceSteps: markets.map((each, index) => ({
      path: ["markets", each.symbol, "tick"],
      pair: each.symbol,
      step: each.tick,
      isDefault: given.markets[index]?.[1].tick === undefined,
      mockPrice: each.mockPrice,
      adviceFor: (price) => adviceFor(price, each, quotes),
    })),
  };
}

/** A finer tick may need a larger lot, since their product is a whole number of scaled base units (X2). */
function adviceFor(price: string, { quote, lot }: SpotMarket, quotes: readonly QuoteAsset[]): string {
  const { grain } = quoteNamed(quote, quotes);
  const lotMin = trimZeros(formatSteps(10n ** BigInt(decimalsFor(price)), grain));
  return `"tick: ${stepFor(price)}${Number(lot) < Number(lotMin) ? `, lot: ${lotMin}` : ""}"`;
}

/** No default fits: a minimum of 10 suits a stablecoin and not bitcoin, and it can never change. Throws InputError. */
export function quoteNamed({ symbol }: NamedAsset, quotes: readonly QuoteAsset[]): QuoteAsset {
  const quote = quotes.find((each) => each.symbol === symbol);
  if (quote !== undefined) return quote;
  throw new InputError(`prices are quoted in ${symbol}, so add the least value of an order in ${symbol} to "spot.minimumOrders"`);
}

/** An amount of the fee asset as a count of the markets' units, each of which is one whole of that asset. Throws InputError. */
export const wholeUnitsOf = (amount: field.Amount, feeAsset: NamedAsset, bits: number): number =>
  unitsIn(amount, { ...feeAsset, unit: { numerator: 1n, denominator: 1n } }, bits);

/** An amount as a count of its asset's units, which must fit into so many bits. Throws InputError. */
export function unitsIn(amount: field.Amount, asset: Pick<QuoteAsset, "symbol" | "unit">, bits: number): number {
  const count = parseSteps(field.decimalIn(amount, asset), asset.unit, "the amount");
  const max = ((2n ** BigInt(bits) - 1n) * asset.unit.numerator) / asset.unit.denominator;
  if (count >> BigInt(bits) > 0n) throw new InputError(`must be at most ${max} ${asset.symbol}`);
  return Number(count);
}

/** By symbol, with the fee asset first. */
function minimumsOf(given: readonly Readonly<Record<"decimal" | "symbol", string>>[], scope: SectionScope): ReadonlyMap<string, string> {
  const minimums = new Map([[scope.feeAsset.symbol, `${DEFAULT_MARKET_FIGURES.orderUnitsMin}`]]);
  for (const [index, { decimal, symbol }] of given.entries()) {
    if (given.findIndex((other) => other.symbol === symbol) < index) refuse(["minimumOrders", index], `${symbol} is listed twice`);
    minimums.set(at(["minimumOrders", index], () => scope.asset(symbol)).symbol, decimal);
  }
  // The default would make 10 of the fee asset, which may be bitcoin, count as much as the others' minimums for good.
  const { symbol } = scope.feeAsset;
  if (given.length > 0 && !given.some((each) => each.symbol === symbol))
    refuse(["minimumOrders"], `fees are paid in ${symbol}, so list its least order too, or name another asset as "chain.feeAsset"`);
  return minimums;
}
