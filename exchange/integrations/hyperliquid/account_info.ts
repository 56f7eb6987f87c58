/** The responses about the account's money: margin, spot balances and funding. */

import { totalHoldingsOf } from "../../client/shards/holdings.ts";
import { leverageMaxOf } from "../../modules/margin/client/preview.ts";
import { fundingPaymentsRoute, HOUR_MS } from "../../modules/margin/wire/history_routes.ts";
import type { Health } from "./chain.ts";
import { AGES_MS, type Context } from "./context.ts";
import { hashOf, readHistory } from "./history.ts";
import type { MarginState } from "./leverage.ts";
import { isNewerThan, type Listed, type Listing } from "./listing.ts";
import type { Period } from "./market_info.ts";
import { averageOf, moneyOf, priceOf, ratioOf, sizeOf } from "./numbers.ts";

const FUNDING_ROWS_MAX = 500;
const MARGIN_READS_MAX = 3;
const NO_MARGIN = { equity: 0, value: 0, maintenance: 0, withdrawable: 0, positions: [] } as const;

export async function clearinghouseState(context: Context) {
  const { listing } = context;
  const state = await readMargin(context);
  const { health = NO_MARGIN } = state;
  const positions = health.positions.flatMap((position) => positionOf(context, position, state) ?? []);
  const money = (grains: number): string => moneyOf(listing.quote, grains);
  const sumOf = (name: "margin" | "signedValue"): number => positions.reduce((sum, each) => sum + each[name], 0);
  const marginSummary = {
    accountValue: money(health.equity),
    totalNtlPos: money(health.value),
    totalRawUsd: money(health.equity - sumOf("signedValue")),
    totalMarginUsed: money(sumOf("margin")),
  };
  return {
    marginSummary,
    crossMarginSummary: marginSummary,
    crossMaintenanceMarginUsed: money(health.maintenance),
    withdrawable: money(health.withdrawable),
    assetPositions: positions.map(({ position }) => ({ type: "oneWay", position })),
    time: Date.now(),
  };
}

/** HG5: a new tick moves positions to a market that the shared reads may lack, and a bot would take the account for flat. */
async function readMargin({ chain, listing }: Context) {
  for (let reads = 1; ; reads++) {
    const catalog = await chain.catalog.within(reads === 1 ? AGES_MS.terms : 0);
    const [health, contracts] = await Promise.all([chain.health.within(0), chain.contracts.within(reads === 1 ? AGES_MS.prices : 0)]);
    const isOutdated = health?.positions.some(({ market }) =>
      listing.ofMarket(market) ? !contracts.has(market) : isNewerThan(catalog, market),
    );
    if (!isOutdated || reads === MARGIN_READS_MAX) return { health, contracts };
  }
}

/** The old market keeps its name until the last account has moved. A position that has moved already needs that name too. */
function coinOf({ perps }: Listing, { coin, base }: Listed, { health, contracts }: MarginState): string {
  const named = perps.find((each) => each.coin === base.symbol);
  if (named === undefined || health?.positions.some(({ market, size }) => market === named.market && size !== 0)) return coin;
  const isEnding = (contracts.get(named.market)?.status ?? "settling") === "settling";
  const heir = perps.find((each) => each !== named && each.base.symbol === base.symbol && !each.isDelisted);
  return isEnding && heir?.coin === coin ? named.coin : coin;
}

function positionOf({ listing, leverages }: Context, held: Health["positions"][number], state: MarginState) {
  const [market, contract] = [listing.ofMarket(held.market), state.contracts.get(held.market)];
  if (market === undefined || contract === undefined || held.size === 0) return undefined;
  const { size, mark, cost, profit, liquidationPrice } = held;
  const lots = Math.abs(size);
  const [margin, leverage] = [leverages.marginOf({ ...contract, mark }, lots), leverages.of(contract)];
  const money = (grains: number): string => moneyOf(listing.quote, grains);
  const funding = money(held.fundingPaid);
  const position = {
    coin: coinOf(listing, market, state),
    szi: sizeOf(market, size),
    leverage: { type: "cross", value: leverage },
    entryPx: averageOf(market, { ticks: cost, count: lots * market.tickValue }),
    positionValue: money(lots * mark * market.tickValue),
    unrealizedPnl: money(profit),
    returnOnEquity: ratioOf(profit * leverage, cost),
    liquidationPx: liquidationPrice === 0 ? null : priceOf(market, liquidationPrice),
    marginUsed: money(margin),
    maxLeverage: leverageMaxOf(contract),
    cumFunding: { allTime: funding, sinceOpen: funding, sinceChange: funding },
  };
  return { position, margin, signedValue: size * mark * market.tickValue };
}

export async function spotClearinghouseState({ chain, listing, subaccounts }: Context) {
  const [held] = await Promise.all([chain.subaccount(subaccounts.spot), chain.catalog.within(AGES_MS.terms)]);
  const holdings = totalHoldingsOf(held);
  const tickers = await chain.tickers.within(0);
  /** HG19: the chain keeps no cost of a holding, so this is its value at the last known price, and at least at one tick. */
  function worthOf(asset: number, grains: number): bigint {
    const prices = listing.under[1].spots
      .filter(({ base }) => base.asset === asset)
      .map(({ market, lot, tickValue }) => {
        const { last, bid, ask } = tickers.get(market) ?? {};
        return { lot: BigInt(lot), tickValue: BigInt(tickValue), ticks: last ?? bid ?? ask };
      });
    const price = prices.findLast(({ ticks }) => ticks) ?? prices.at(-1);
    return price === undefined ? 0n : (BigInt(grains) * BigInt(price.ticks ?? 1) * price.tickValue + price.lot - 1n) / price.lot;
  }
  const balances = listing.tokens.flatMap((asset, token) => {
    const { free = 0, reserved = 0 } = holdings.find((each) => each.asset === asset.asset) ?? {};
    const entryNtl = moneyOf(listing.quote, worthOf(asset.asset, free + reserved));
    const balance = { coin: asset.symbol, token, total: moneyOf(asset, free + reserved), hold: moneyOf(asset, reserved), entryNtl };
    return token === 0 || free + reserved > 0 ? [balance] : [];
  });
  return { balances };
}

/** HG14: the payments of hours that have ended, the oldest first. */
export async function userFunding(context: Context, { startTime, endTime }: Period) {
  const { client, listing, owner, subaccounts } = context;
  if (listing.perps.length === 0) return [];
  const query = { id: owner, subaccount: subaccounts.perp, fromMs: Math.max(0, (startTime ?? 0) - HOUR_MS), toMs: endTime ?? undefined };
  const payments = await readHistory(context, async (page) => {
    const read = await client.read((rpc) => rpc.call(fundingPaymentsRoute, { ...query, ...page }));
    return { ...read, rows: read.payments.filter(({ startMs }) => startMs + HOUR_MS <= Math.min(read.timeMs, endTime ?? read.timeMs)) };
  });
  const rows = payments.toReversed().flatMap(({ market: number, startMs, paid, size, ratePpb }) => {
    const [market, time] = [listing.ofMarket(number), startMs + HOUR_MS];
    if (market === undefined || time < (startTime ?? 0)) return [];
    const amounts = { usdc: moneyOf(listing.quote, -paid), szi: sizeOf(market, size), fundingRate: ratioOf(ratePpb, 1e9) };
    return [{ time, hash: hashOf(`funding ${number} ${time}`), delta: { type: "funding", coin: market.coin, ...amounts, nSamples: null } }];
  });
  return rows.slice(0, FUNDING_ROWS_MAX);
}
