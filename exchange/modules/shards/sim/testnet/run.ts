/** Runs the makers and the planner of a testnet with shards, and checks at the end that the moves have lost no order and no money. */

import type { Check } from "../../../../../chaos/verdict/verdict.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { createRpc } from "../../../../../client/rpc.ts";
import { checkBooks, describeMoney, isHeld, moduleCheckOf } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, type Senders } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { HUB } from "../../../../../types/markets/root_limits.ts";
import { admitAsset, deposit, openMarket, openSubaccount, placeOrder } from "../../../../client/market_operations.ts";
import { shards } from "../../../../client/shards/index.ts";
import { readMarkets } from "../../../../client/terms.ts";
import { baseAssetOf, DEPOSIT, LOT, TICK_VALUE, UNIT } from "../../../../testnet/market_parameters.ts";
import { shardsRoute } from "../../../../types/shards/routes.ts";
import { shards as api } from "../../api.ts";
import { runPlanner } from "../../commands/planner.ts";
import { countLostOrders, moneyOf } from "./audit.ts";
import { type MakerTally, restingOrder, startMaker } from "./maker.ts";

export interface ShardsSettings {
  readonly count: number;
  readonly hasHotMarket: boolean;
}

export interface ShardsSummary {
  readonly moves: number;
  /** The longest that a validator took to execute a block with a move. Null without one. */
  readonly pauseMs: number | null;
  /** Orders that ended, changed or lost their priority without their owner's doing, and cancels that missed their order. */
  readonly ordersLost: number;
  /** Whether the makers and the venue hold, on all shards together, what the makers deposited. */
  readonly conserved: boolean;
}

const [MOVING, STEADY] = [1, 2];
const MARKETS = [MOVING, STEADY];
const ASSETS = [FEE_ASSET, ...MARKETS.map(baseAssetOf)];
const STAYING_ORDERS = { hot: 10_000, plain: 400 };
const BATCH = 625;
/** Operations per second of all makers. Both markets together are above the target while one is hot. */
const GAS = { target: 1_000, hot: 900, calm: 40, steady: 120 };
/** Each transaction also costs gas on the hub, up to half the target in all. By the default shares, the hub would never be calm. */
const PLANNER = { busyShare: 1, busyMs: 1_000, calmShare: 0.85, calmMs: 1_000 };
const REQUEST_DEADLINE_MS = 10_000;

export async function startShards({ count, hasHotMarket }: ShardsSettings, context: ModuleContext): Promise<ModuleRun> {
  const senders = createSenders(context);
  const { signal } = senders;
  const venue = senders.clientOf(operatorOf(context.files));
  const makers = context.accounts.map((account) => senders.clientOf(account));
  await fillBook(senders, { venue, makers, orders: hasHotMarket ? STAYING_ORDERS.hot : STAYING_ORDERS.plain });
  const before = await subaccountsOf(makers);
  const tally: MakerTally = { cancels: 0, missed: 0, unfunded: 0 };
  let isHot = hasHotMarket;
  const ratesOf = (market: number): number => (market === STEADY ? GAS.steady : isHot ? GAS.hot : GAS.calm) / makers.length;
  const open = makers.map((client, index) => {
    senders.own(follow(client, signal));
    const shared = { client, side: index % 2 === 0 ? "buy" : "sell", tally } as const;
    return MARKETS.map((market) => startMaker(senders, { ...shared, market, operationsPerSecond: () => ratesOf(market) }));
  });
  if (hasHotMarket) {
    // The market cools down once it has a shard of its own, and gets hot again when it is back.
    senders.repeat(500, async () => {
      const placed = await venue.use(api).shards.placement({}, { signal });
      if (placed.ok) isHot = placed.value?.markets.every(({ shard }) => shard === HUB) ?? isHot;
    });
    const quiet = { onMove: () => undefined, onError: () => undefined };
    senders.own(runPlanner(venue, { settings: PLANNER, gasTarget: GAS.target, isDryRun: false, signal, ...quiet }));
  } else await venue.use(shards).shards.move({ market: MOVING, to: count - 1, prove: false });
  context.say(`${makers.length} makers trade on 2 markets, with ${count} shards${hasHotMarket ? " and a planner" : ""}`);
  return {
    openTransactions: () => senders.executed,
    stop: () => senders.stop(),
    async conclude() {
      const after = await subaccountsOf([...makers, venue]);
      const ended = after.flatMap(({ orders }, maker) =>
        (open[maker] ?? []).flat().filter((id) => !orders.some((order) => order.id === id)),
      );
      const ordersLost = countLostOrders({ before, after }) + ended.length + tally.missed;
      const kept = moduleCheckOf(
        { name: "shards.ordersKept", count: before.reduce((sum, { orders }) => sum + orders.length, tally.cancels), unit: "orders" },
        { error: ordersLost === 0 ? undefined : `${ordersLost} orders have ended, changed or lost their priority` },
      );
      const money = await checkBooks({ name: "shards.conserved", count: ASSETS.length, unit: "assets" }, async () => {
        const [sums, due] = [moneyOf(await subaccountsOf([...makers, venue])), BigInt(DEPOSIT) * BigInt(makers.length)];
        const asset = ASSETS.find((each) => sums.get(each) !== due);
        return asset === undefined ? undefined : `the makers and the venue hold ${sums.get(asset) ?? 0} of asset ${asset}, and not ${due}`;
      });
      return { ...(await reportOf(context, { ordersLost, money }, tally)), checks: [money, kept] };
    },
  };
}

async function fillBook(
  senders: Senders,
  { venue, makers, orders }: { readonly venue: Client; readonly makers: readonly Client[]; readonly orders: number },
): Promise<void> {
  const admissions = ASSETS.map((asset) => admitAsset({ asset, grainDigits: 0, unit: UNIT }));
  const listings = MARKETS.map((market) =>
    openMarket({ market, base: baseAssetOf(market), quote: FEE_ASSET, lot: LOT, tickValue: TICK_VALUE }),
  );
  await senders.require(venue, [...admissions, ...listings], ["assetAdmitted"]);
  const placings = Array.from({ length: orders / makers.length }, (_, id) => placeOrder(restingOrder(MOVING, id)));
  const opening = [openSubaccount(), ...ASSETS.map((asset) => deposit({ asset, grains: DEPOSIT }))];
  await Promise.all(makers.map((maker) => senders.require(maker, opening)));
  for (let at = 0; at < placings.length; at += BATCH)
    await Promise.all(makers.map((maker) => senders.require(maker, placings.slice(at, at + BATCH))));
}

/** Sends a maker's free funds after its markets when they move (SH6). */
async function follow(client: Client, signal: AbortSignal): Promise<void> {
  for await (const _ of client.use(shards).shards.follow({ markets: MARKETS, signal, prove: false }));
}

/** Each client's read includes its last transaction. A trade is in one block with the later of its two orders, so all are read at a
 *  height that includes every client's. */
async function subaccountsOf(clients: readonly Client[]) {
  const read = (client: Client, minHeight?: number) =>
    readMarkets(client, (rpc) => rpc.subaccount({ owner: client.account as AccountId, number: 0 }), { minHeight });
  const heights = await Promise.all(clients.map(async (client) => (await read(client)).height));
  return Promise.all(clients.map((client) => read(client, Math.max(...heights))));
}

async function reportOf(
  { targets }: ModuleContext,
  { ordersLost, money }: { readonly ordersLost: number; readonly money: Check },
  { cancels, unfunded }: MakerTally,
): Promise<ModuleReport> {
  const responses = await Promise.all(
    targets().map(({ rpc }) => createRpc({ baseUrl: rpc, deadlineMs: REQUEST_DEADLINE_MS }).call(shardsRoute, {})),
  );
  const loads = responses.flatMap((response) => (response.ok ? [response.value] : []));
  const pauses = loads.flatMap(({ moveMsMax }) => moveMsMax ?? []);
  const moves = Math.max(0, ...loads.map((load) => load.moves));
  const summary: ShardsSummary = {
    moves,
    pauseMs: pauses.length === 0 ? null : Math.ceil(Math.max(...pauses)),
    ordersLost,
    conserved: isHeld(money),
  };
  const pause = summary.pauseMs === null ? "" : `, the longest in ${summary.pauseMs} ms`;
  const orders = `${ordersLost} orders lost beside ${cancels} cancels, ${unfunded} refused for lack of money`;
  return { summary, text: `${moves} moves${pause}; ${orders}; ${describeMoney(money)}` };
}
