/** Opens the perpetuals of a testnet, starts their traders, and sums up what became of them. */

import { CommandFailure } from "../../../../../command/failure.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import { checkBooks, describeMoney, isHeld } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, eventsSince, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { formatUnits } from "../../../../../types/assets/units.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { MARKET_EVENTS } from "../../../../client/events.ts";
import { admitAsset, cancelAllOrders, openSubaccount } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { SENT_ORDER_ID_FIRST } from "../../../../types/markets/markets.ts";
import { oracles } from "../../../oracles/api.ts";
import type { FeedsRun, RunningFeed } from "../../../oracles/sim/testnet/run.ts";
import { margin } from "../../api.ts";
import { DEFAULT_CONTRACT_FEES } from "../../wire/contracts.ts";
import { findImbalance } from "./conserved.ts";
import { ACTS_KEPT_MAX, type Act, type Delays, delaysOf, quantilesOf } from "./delays.ts";
import * as parameters from "./parameters.ts";
import * as traders from "./traders.ts";

export interface MarginSummary {
  readonly fills: number;
  /** Fills of forced orders. */
  readonly liquidated: number;
  /** By the backstop's offer and by the bot. */
  readonly takenOver: number;
  /** In units of the quote asset. */
  readonly fundPaid: number;
  /** Positions that were cut. */
  readonly deleveraged: number;
  /** MC1, MC4 and MC5 hold at the end. */
  readonly conserved: boolean;
  /** From a move of the true price until the fill of a forced order is seen as final, and until the bot has the receipt of a takeover. */
  readonly liquidationMs: Delays;
  readonly takeoverMs: Delays;
  /** From sending a takeover to its receipt. */
  readonly takeoverFinalMs: Delays;
}

interface Fills {
  count: number;
  readonly forced: Act[];
}

const FIRST_MARK_MS_MAX = 30_000;
const POLL_MS = 100;

export async function startPerps({ perps: count }: parameters.PerpSettings, context: ModuleContext): Promise<ModuleRun> {
  const feeds = context.earlier.get(oracles.name) as FeedsRun | undefined;
  assert(feeds !== undefined, "--perps also plans the feeds");
  const senders = createSenders(context, (await loadBlsBackend()).suite);
  const venue = senders.clientOf(operatorOf(context.files)).use(margin);
  const all = context.accounts.map((account) => senders.clientOf(account).use(margin));
  const [seller, maker, taker, backstop, bot, ...speculators] = all;
  assert(
    seller !== undefined && maker !== undefined && taker !== undefined && backstop !== undefined && bot !== undefined,
    "the plan asks for these accounts",
  );
  const perps = await openPerps({ senders, venue, all, feeds: feeds.feeds.slice(0, count) }, context);
  await openInterest({ senders, seller, taker, perps });
  await senders.require(seller, [cancelAllOrders({})]);
  await traders.startVenueMaker(senders, maker, perps);
  const before = { totals: await totalsOf(venue), timeMs: Date.now() };
  const fills = context.isMeasured ? watchFills(senders, venue, perps) : { count: 0, forced: [] };
  traders.startTaker(senders, taker, perps);
  traders.startBackstop(senders, backstop);
  const feedOf = new Map<string, number>();
  for (const [index, trader] of speculators.entries()) {
    const { LEVERAGES } = parameters;
    const perp = perps[Math.floor(index / LEVERAGES.length)] as traders.Perp;
    feedOf.set(trader.account ?? "", perp.feed);
    traders.startSpeculator(senders, trader, { perp, leverage: LEVERAGES[index % LEVERAGES.length] as number });
  }
  const takeovers = traders.startTakeoverBot(senders, bot, feedOf);
  feeds.release();
  context.say(`${count} perpetuals are open; a maker, a taker, ${speculators.length} speculators and 2 backstops trade`);
  return {
    openTransactions: () => senders.executed,
    stop: () => senders.stop(),
    conclude: () => conclude(venue, { before, takeovers, fills, accounts: all.length }),
  };
}

/** Lists the contracts, funds their traders and their insurance funds, and waits for their marks. */
async function openPerps(
  given: {
    readonly senders: Senders;
    readonly venue: traders.Trader;
    readonly all: readonly traders.Trader[];
    readonly feeds: readonly RunningFeed[];
  },
  { nowMs, pause }: ModuleContext,
): Promise<readonly traders.Perp[]> {
  const { senders, venue, all, feeds } = given;
  const { operations } = venue.margin;
  const terms = { asset: FEE_ASSET, initialPpm: parameters.INITIAL_PPM, capUnits: parameters.CAP_UNITS, ...DEFAULT_CONTRACT_FEES };
  const listings = feeds.map(({ feed, price, decimals }) =>
    operations.openContract({ feed, ...parameters.stepsAt({ price: price(), decimals }), ...terms }),
  );
  await senders.require(
    venue,
    [admitAsset({ asset: FEE_ASSET, grainDigits: 0, unit: UNIT }), ...listings],
    ["assetAdmitted", "contractExists"],
  );
  const readContracts = async () => {
    const contracts = readValue(await venue.margin.contracts({}))?.contracts ?? [];
    return feeds.flatMap((feed) =>
      contracts.flatMap((each) => (each.feed === feed.feed && each.asset === FEE_ASSET ? [{ ...each, of: feed }] : [])),
    );
  };
  const contracts = await readContracts();
  const gifts = contracts.map(({ market }) => operations.giveToFund({ market, grains: parameters.FUND_UNITS * UNIT }));
  await Promise.all(
    all.map((trader, index) => {
      const units = index < parameters.RICH_ACCOUNTS ? parameters.RICH_DEPOSIT_UNITS * feeds.length : parameters.STAKE_UNITS;
      const deposit = operations.deposit({ subaccount: 0, asset: FEE_ASSET, grains: units * UNIT });
      return senders.require(trader, [openSubaccount(), deposit, ...(index === 0 ? gifts : [])], ["subaccountExists"]);
    }),
  );
  for (const untilMs = nowMs() + FIRST_MARK_MS_MAX; (await readContracts()).some(({ status }) => status === "stale"); await pause(POLL_MS))
    if (nowMs() > untilMs) throw new CommandFailure("liveness", `the perpetuals have no mark after ${FIRST_MARK_MS_MAX / 1_000} s`);
  return contracts.map(({ market, feed, tickValue, tick, of }) => ({
    market,
    feed,
    tickValue,
    ticks: () => (of.price() * 10 ** of.decimals) / tick,
  }));
}

/** A resumed network has it already. */
async function openInterest(given: {
  readonly senders: Senders;
  readonly seller: traders.Trader;
  readonly taker: traders.Trader;
  readonly perps: readonly traders.Perp[];
}): Promise<void> {
  const { senders, seller, taker, perps } = given;
  if (readValue(await taker.margin.health({ owner: taker.account ?? "", subaccount: 0 }))?.positions.length !== 0) return;
  const units = parameters.BASE_POSITION_UNITS;
  await senders.require(
    seller,
    perps.flatMap((perp) => traders.quotesOf(perp, units)),
  );
  await senders.require(
    taker,
    perps.map((perp) => traders.takeOrder(perp, traders.lotsOf(perp, units * UNIT))),
  );
}

/** Follows the fills of the perpetuals. A forced order has an id above those of users. */
function watchFills(senders: Senders, reader: traders.Trader, perps: readonly traders.Perp[]): Fills {
  const fills: Fills = { count: 0, forced: [] };
  const listen = async (): Promise<void> => {
    for await (const event of reader.watch({ types: ["fill"], signal: senders.signal }, MARKET_EVENTS)) {
      if (event.type !== "fill") continue;
      const feed = perps.find(({ market }) => market === event.market)?.feed;
      if (feed === undefined) continue;
      fills.count++;
      const isForced = Math.max(event.buyer.id, event.seller.id) >= SENT_ORDER_ID_FIRST;
      if (isForced && fills.forced.length < ACTS_KEPT_MAX) fills.forced.push({ feed, causedMs: event.timeMs, doneMs: Date.now() });
    }
  };
  senders.own(listen());
  return fills;
}

async function totalsOf(reader: traders.Trader) {
  const totals = readValue(await reader.margin.totals({}))?.assets.find(({ asset }) => asset === FEE_ASSET);
  assert(totals !== undefined, "the quote asset of a contract has a pool");
  return totals;
}

interface Traded {
  readonly before: { readonly totals: Awaited<ReturnType<typeof totalsOf>>; readonly timeMs: number };
  readonly takeovers: readonly traders.Takeover[];
  readonly fills: Fills;
  readonly accounts: number;
}

async function conclude(reader: traders.Trader, { before, takeovers, fills, accounts }: Traded): Promise<ModuleReport> {
  const balance = async (): Promise<bigint> => (await reader.balance({ account: moduleAccountOf(margin.id), asset: FEE_ASSET })).units;
  const subject = { name: "margin.conserved", count: accounts, unit: "traders" };
  const check = await checkBooks(subject, () => findImbalance(reader.margin, FEE_ASSET, balance));
  const totals = await totalsOf(reader);
  const added = (name: "liquidated" | "takenOver" | "fundPaid" | "deleveraged"): number => totals[name] - before.totals[name];
  const indexed = await eventsSince(reader.use(oracles).oracles.events.indexed, before.timeMs);
  const indices = indexed.flatMap(({ timeMs, fields }) => (fields.status === "valid" ? [{ ...fields, timeMs }] : []));
  const liquidationMs = delaysOf(indices, fills.forced);
  const takeoverMs = delaysOf(indices, takeovers);
  const summary: MarginSummary = {
    fills: fills.count,
    liquidated: added("liquidated"),
    takenOver: added("takenOver"),
    fundPaid: added("fundPaid") / UNIT,
    deleveraged: added("deleveraged"),
    conserved: isHeld(check),
    liquidationMs,
    takeoverMs,
    takeoverFinalMs: quantilesOf(takeovers.map(({ sentMs, doneMs }) => doneMs - sentMs)),
  };
  const delayText = ({ p50 }: Delays): string => (p50 === null ? "" : ` (median ${p50} ms after the price moved)`);
  const text =
    `${fills.count} fills, ${summary.liquidated} liquidated${delayText(liquidationMs)}, ${summary.takenOver} taken over${delayText(takeoverMs)}, ` +
    `fund paid ${formatUnits(added("fundPaid"), 6)}, ${summary.deleveraged} deleveraged; ` +
    describeMoney(check);
  return { summary, text, checks: [check] };
}
