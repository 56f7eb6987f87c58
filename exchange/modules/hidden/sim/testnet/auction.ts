/** `--midpoint-orders` and `--hidden-orders`: traders send an encrypted order to each auction, and their fills are compared with a plain
 *  auction's (HO24). */

import { pause } from "../../../../../command/pause.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { checkBooks, describeMoney, isHeld, moduleCheckOf } from "../../../../../testnet/modules/checks.ts";
import type { ModuleReport } from "../../../../../testnet/modules/module_testnet.ts";
import { readValue } from "../../../../../testnet/modules/senders.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { markets } from "../../../../../types/markets/declaration.ts";
import { formatPrice, formatSize } from "../../../../client/catalog.ts";
import { admitAsset, deposit, openMarket, openSubaccount, quoteLayer } from "../../../../client/market_operations.ts";
import { baseAssetOf, FIRST_PRICE, LOT, TICK_VALUE, UNIT } from "../../../../testnet/market_parameters.ts";
import { oracles } from "../../../oracles/api.ts";
import type { FeedsRun } from "../../../oracles/sim/testnet/run.ts";
import { REPORTERS_MIN } from "../../../oracles/wire/feeds.ts";
import { POLL_MS, type PoolState } from "../../client/context.ts";
import { COLLECT_MS } from "../../wire/terms.ts";
import { equalsPlain, type PlainLimit } from "./plain_auction.ts";
import { audit, type Delays, delaysOf, openFeed, openPool, type Part, type User, type WalletWorkload } from "./wallets.ts";

export interface HiddenAuctionSummary {
  /** Those that settled, and those with orders that were void. */
  readonly auctions: number;
  readonly void: number;
  /** In the base asset. */
  readonly volume: number;
  /** Two for each auction, or sixteen with a ladder. */
  readonly sumsOpened: number;
  /** Every settled auction had the price, volume and fills of a plain one. Null: none could be compared. */
  readonly equalsPlain: boolean | null;
  /** The traders' secrets add up to the pool, and the pools to the module's money. */
  readonly conserved: boolean;
  /** From an auction's close until a client sees it settled. */
  readonly settleMs: Delays;
}

interface Run {
  readonly traffic: WalletWorkload;
  readonly pool: number;
  readonly traders: readonly User[];
  readonly totals: { auctions: number; void: number; lots: number; sums: number; compared: number; equal: number };
  readonly settleMs: number[];
}

const BASE = baseAssetOf(1);
/** A lot of the pool is worth one unit at the first price. */
const POOL_TERMS = { lots: 100, feePpm: 500 } as const;
const ORDER_LOTS_MAX = 200;
const DEPOSITS = { size: "200000", cash: "2000000" } as const;
/** The proofs of one order cost four validators and its sender about two seconds of a core. */
const LIGHT_COLLECT_MS = 120_000;
const DELAYS_KEPT_MAX = 10_000;

export async function startAuction(
  traffic: WalletWorkload,
  accounts: readonly FundedAccount[],
  { isMidpoint }: { readonly isMidpoint: boolean },
): Promise<Part> {
  const reporters = accounts.slice(0, isMidpoint ? REPORTERS_MIN : 0);
  const [maker, ...traders] = accounts.slice(reporters.length).map(traffic.userOf);
  assert(maker !== undefined, "the plan asks for a maker");
  // One thread makes all proofs, and the chain verifies about two a second (HO9).
  const { isLight, isMeasured } = traffic.context;
  const collectMs = Math.max(2_000 + 800 * traders.length, isLight === true ? LIGHT_COLLECT_MS : isMeasured ? 0 : COLLECT_MS.default);
  const market = await quotedMarket(traffic, maker);
  const index = isMidpoint && { feed: await feedOf(traffic, market, reporters) };
  const pool = await openPool(traffic, { market, ...POOL_TERMS, collectMs, ...index }, traders);
  await Promise.all(traders.map((trader) => fund(traffic, pool, trader)));
  const run: Run = { traffic, pool, traders, totals: { auctions: 0, void: 0, lots: 0, sums: 0, compared: 0, equal: 0 }, settleMs: [] };
  traffic.context.say(`${traders.length} traders send hidden orders to pool ${pool}, whose auctions collect for ${collectMs / 1_000} s`);
  return { begin: () => traffic.senders.repeat(POLL_MS, () => traffic.attempt(joinAuction(run))), conclude: () => conclude(run) };
}

/** The first spot market, with a quote of our own unless the markets' workload makes them. */
async function quotedMarket({ senders, venue, context }: WalletWorkload, maker: User): Promise<number> {
  if (context.earlier.has(markets.name)) return 1;
  const listed = (await venue.secrets.readCatalog()).markets;
  const known = listed.find(({ base, isContract }) => base.asset === BASE && isContract !== true)?.market;
  if (known !== undefined) return known;
  const market = 1 + Math.max(0, ...listed.map((each) => each.market));
  const assets = [FEE_ASSET, BASE];
  const opening = openMarket({ market, base: BASE, quote: FEE_ASSET, lot: LOT, tickValue: TICK_VALUE });
  await senders.require(venue, [...assets.map((asset) => admitAsset({ asset, grainDigits: 0, unit: UNIT })), opening], ["assetAdmitted"]);
  const [bid, ask] = [-10, 10].map((ticks) => ({ price: FIRST_PRICE + ticks, size: 10 ** 6 }));
  const funds = assets.map((asset) => deposit({ asset, grains: 10 ** 5 * UNIT }));
  await senders.require(
    maker,
    [openSubaccount(), ...funds, quoteLayer({ market, bid, ask, number: 1_000 * Date.now() })],
    ["subaccountExists"],
  );
  return market;
}

/** The feed with the market's symbol. Unless the oracles' workload reports it, these accounts report the market's first price. */
async function feedOf(traffic: WalletWorkload, number: number, reporters: readonly FundedAccount[]): Promise<number> {
  const { venue, context, until } = traffic;
  const market = await until("the market is listed", async () =>
    (await venue.secrets.readCatalog()).markets.find((each) => each.market === number),
  );
  const { symbol } = market;
  const running = (context.earlier.get(oracles.name) as FeedsRun | undefined)?.feeds.find((each) => each.symbol === symbol);
  return running?.feed ?? openFeed(traffic, reporters, { symbol, decimals: 4, price: () => Number(formatPrice(market, FIRST_PRICE)) });
}

async function fund({ how }: WalletWorkload, pool: number, trader: User): Promise<void> {
  const { member, market } = await trader.secrets.readOwn(pool);
  if (member !== undefined) return;
  await trader.hidden.move({ pool, direction: "in", amount: DEPOSITS.cash, asset: market.quote.symbol, ...how });
  await trader.hidden.move({ pool, direction: "in", amount: DEPOSITS.size, asset: market.base.symbol, ...how });
}

/** Does nothing unless an auction has at least half of its time left. */
async function joinAuction(run: Run): Promise<void> {
  const { traffic, pool, traders, totals } = run;
  const { venue, senders, how } = traffic;
  const { stored, market } = await venue.secrets.read(pool);
  const { auction } = stored;
  if (auction === null || auction.closesAtMs - stored.timeMs < stored.collectMs / 2) return;
  const sending = traders.map(async (trader, index) => {
    const limits = sampleLimits(auction.prices, index);
    const typed = limits.map(
      ({ isBuy, lots, price }) =>
        ({ side: isBuy ? "buy" : "sell", size: formatSize(market, lots), price: formatPrice(market, price) }) as const,
    );
    const receipt = await traffic.attempt(trader.hidden.order({ pool, limits: typed, ...how }));
    return receipt?.auction === auction.number ? [{ trader, limits }] : [];
  });
  const orders = (await Promise.all(sending)).flat();
  await pause(Math.max(0, auction.closesAtMs - Date.now()), senders.signal);
  const ended = await endOf(run, auction.number);
  const seenMs = Date.now();
  if (ended === undefined) return;
  const minHeight = ended.height;
  const result = readValue(await venue.hidden.module.resultsOf({ pool }, { minHeight }))?.results.find(
    ({ number }) => number === auction.number,
  );
  if (result === undefined) return;
  if (result.outcome !== "settled") return void totals.void++;
  totals.auctions++;
  totals.lots += result.volume;
  totals.sums += result.sums.length;
  if (run.settleMs.length < DELAYS_KEPT_MAX) run.settleMs.push(seenMs - auction.closesAtMs);
  // On a testnet that stays up, users send orders too.
  if (result.orders !== orders.length) return;
  const filled = orders.map(async ({ trader, limits }) => {
    readValue(await trader.hidden.module.status({}, { minHeight }));
    return { limits, added: (await trader.secrets.readOwn(pool)).wallet.added };
  });
  const isEqual = equalsPlain(await Promise.all(filled), { ...stored, ...auction, prices: result.prices }, result);
  totals.compared++;
  totals.equal += Number(isEqual);
}

/** Undefined if the run ends first. */
async function endOf({ traffic: { venue, senders }, pool }: Run, number: number): Promise<PoolState | undefined> {
  for (; !senders.signal.aborted; await pause(POLL_MS / 2, senders.signal)) {
    const state = await venue.secrets.read(pool);
    if (state.stored.auction?.number !== number) return state;
  }
  return undefined;
}

/** Buyers and sellers alternate, and every third trader also quotes the other side. Most limits cross the middle. A midpoint
 *  auction's two prices are the ends of its range. */
function sampleLimits(prices: readonly number[], index: number): PlainLimit[] {
  const below = (end: number): number => Math.floor(Math.random() * end);
  const sides = index % 3 === 2 ? [true, false] : [index % 2 === 0];
  const positionOf = (isBuy: boolean): number => (prices.length === 2 ? Number(isBuy) : (isBuy ? 3 : 0) + below(5));
  return sides.map((isBuy) => ({ isBuy, lots: 1 + below(ORDER_LOTS_MAX), price: prices[positionOf(isBuy)] ?? 0 }));
}

async function conclude({ traffic, pool, traders, totals, settleMs }: Run): Promise<ModuleReport> {
  const check = await checkBooks({ name: "hidden.conserved", count: traders.length, unit: "wallets" }, () => audit(traffic, pool, traders));
  const differing = totals.compared - totals.equal;
  const plain = moduleCheckOf(
    { name: "hidden.equalsPlain", count: totals.compared, unit: "auctions to compare" },
    { error: differing === 0 ? undefined : `the fills of ${differing} auctions differ from those of a plain auction` },
  );
  const { market } = await traffic.venue.secrets.read(pool);
  const summary: HiddenAuctionSummary = {
    auctions: totals.auctions,
    void: totals.void,
    volume: Number(formatSize(market, totals.lots)),
    sumsOpened: totals.sums,
    equalsPlain: totals.compared === 0 ? null : totals.equal === totals.compared,
    conserved: isHeld(check),
    settleMs: delaysOf(settleMs),
  };
  const words = [
    `${totals.auctions} auctions of ${traders.length} orders traded ${summary.volume} ${market.base.symbol}`,
    ...(summary.settleMs.p50 === null ? [] : [`settled ${summary.settleMs.p50} ms after their close (median)`]),
    ...(totals.void === 0 ? [] : [`${totals.void} void`]),
    ...(summary.equalsPlain === null ? [] : [summary.equalsPlain ? "fills as in a plain auction" : "fills DIFFER from a plain auction"]),
    describeMoney(check),
    ...traffic.failures(),
  ];
  return { summary, text: words.join(", "), checks: [check, plain] };
}
