/** The responses about markets: their lists, prices, books and funding. */

import type { BookLevel } from "../../../types/markets/terms.ts";
import type { BookAnswer } from "../../client/market_answers.ts";
import { leverageMaxOf } from "../../modules/margin/client/preview.ts";
import { contractHoursRoute, HOUR_MS } from "../../modules/margin/wire/history_routes.ts";
import { AGES_MS, type Context } from "./context.ts";
import { type Listed, SPOT_ASSET_FIRST } from "./listing.ts";
import { averageOf, decimalOf, moneyOf, paddedPrice, priceOf, ratioOf, sizeOf } from "./numbers.ts";
import { Refused } from "./requests.ts";
import { padsMarkPrice } from "./versions.ts";

export const BOOK_DEPTH = 20;
const FUNDING_ROWS_MAX = 500;

export interface Period {
  readonly startTime?: number | null | undefined;
  readonly endTime?: number | null | undefined;
}

export async function perpMeta({ chain, listing }: Context) {
  await chain.catalog.within(AGES_MS.terms);
  const contracts = await chain.contracts.within(AGES_MS.prices);
  const universe = listing.perps.map(({ coin, market, szDecimals, isDelisted }) => {
    const contract = contracts.get(market);
    const maxLeverage = contract === undefined ? 1 : leverageMaxOf(contract);
    return { szDecimals, name: coin, maxLeverage, marginTableId: maxLeverage, ...(isDelisted && { isDelisted }) };
  });
  const marginTables = [...new Set(universe.map(({ maxLeverage }) => maxLeverage))].map((maxLeverage) => [
    maxLeverage,
    { description: "", marginTiers: [{ lowerBound: "0.0", maxLeverage }] },
  ]);
  return { universe, marginTables, collateralToken: 0 };
}

export async function spotMeta({ chain, listing }: Context) {
  await chain.catalog.within(AGES_MS.terms);
  const { spots, tokens } = listing;
  return {
    universe: spots.map(({ coin, asset, base }) => ({
      tokens: [tokens.findIndex((token) => token.asset === base.asset), 0],
      name: coin,
      index: asset - SPOT_ASSET_FIRST,
      isCanonical: true,
    })),
    tokens: tokens.map(({ symbol, asset, decimals }, index) => ({
      name: symbol,
      szDecimals: spots.findLast(({ base }) => base.asset === asset)?.szDecimals ?? decimals,
      weiDecimals: decimals,
      index,
      tokenId: `0x${asset.toString(16).padStart(32, "0")}`,
      isCanonical: true,
      evmContract: null,
      fullName: null,
      deployerTradingFeeShare: "0.0",
    })),
  };
}

/** Each market's prices and figures of the day. */
export async function assetContexts({ chain, version }: Context, markets: readonly Listed[]) {
  const [tickers, contracts] = await Promise.all([chain.tickers.within(AGES_MS.prices), chain.contracts.within(AGES_MS.prices)]);
  const supplies = markets.every(({ isContract }) => isContract) ? undefined : await chain.supplies.within(AGES_MS.supplies);
  return markets.map((market) => {
    const { bid = null, ask = null, last = null, open = null, volume = 0, value = 0n } = tickers.get(market.market) ?? {};
    const { mark = 0, fundingPpm = 0, openInterest = 0 } = contracts.get(market.market) ?? {};
    const hasBook = bid !== null && ask !== null;
    // CCXT derives its precision from these prices, and the SDK its market orders, so they fall back on any that is known.
    const known = mark || (last ?? bid ?? ask ?? 0);
    const doubleMid = hasBook ? bid + ask : 2 * known;
    const midPx = doubleMid === 0 ? null : averageOf(market, { ticks: doubleMid, count: 2 });
    const price = market.isContract ? priceOf(market, known) : (midPx ?? "0.0");
    // HG18: Hummingbot takes its tick from these decimals.
    const markPx = padsMarkPrice(version) ? paddedPrice(market, price) : price;
    const dayNtlVlm = moneyOf(market.quote, value * BigInt(market.tickValue));
    const common = { prevDayPx: priceOf(market, open ?? last ?? known), dayNtlVlm, markPx, midPx, dayBaseVlm: sizeOf(market, volume) };
    if (!market.isContract) {
      const supply = decimalOf(supplies?.get(market.base.asset) ?? 0n, 10n ** BigInt(market.base.decimals));
      return { ...common, coin: market.coin, circulatingSupply: supply, totalSupply: supply };
    }
    return {
      ...common,
      // The chain quotes its rate for 8 hours, and Hyperliquid for one.
      funding: ratioOf(fundingPpm, 8_000_000),
      openInterest: sizeOf(market, openInterest),
      oraclePx: markPx,
      premium: hasBook ? ratioOf(doubleMid - 2 * known, 2 * known) : null,
      impactPxs: hasBook ? [priceOf(market, bid), priceOf(market, ask)] : null,
    };
  });
}

export async function allMids(context: Context): Promise<Record<string, string>> {
  await context.chain.catalog.within(AGES_MS.terms);
  const markets = [...context.listing.perps, ...context.listing.spots].filter(({ isDelisted }) => !isDelisted);
  const contexts = await assetContexts(context, markets);
  return Object.fromEntries(contexts.flatMap(({ midPx }, at) => (midPx === null ? [] : [[markets[at]?.coin, midPx]])));
}

export const levelOf = (market: Listed, { price, size, orders }: BookLevel) => ({
  px: priceOf(market, price),
  sz: sizeOf(market, size),
  n: orders,
});

export const bookOf = (market: Listed, { timeMs, bids, asks }: BookAnswer) => ({
  coin: market.coin,
  time: timeMs,
  levels: [bids, asks].map((levels) => levels.map((level) => levelOf(market, level))),
});

/** HG14: one row for each hour that has ended, with the time of its end. */
export async function fundingHistory({ client }: Context, market: Listed, { startTime, endTime }: Period) {
  if (!market.isContract) throw new Refused(`${market.coin} is a spot market, and has no funding.`);
  const fromMs = Math.max(0, (startTime ?? 0) - HOUR_MS);
  const query = { market: market.market, fromMs, count: FUNDING_ROWS_MAX + 1 };
  const { hours } = await client.read((rpc) => rpc.call(contractHoursRoute, query));
  return hours
    .map(({ startMs, ratePpb }) => ({ coin: market.coin, fundingRate: ratioOf(ratePpb, 1e9), premium: "0.0", time: startMs + HOUR_MS }))
    .filter(({ time }) => time >= (startTime ?? 0) && time <= Math.min(endTime ?? time, Date.now()))
    .slice(0, FUNDING_ROWS_MAX);
}
