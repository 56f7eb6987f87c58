/** Lists the collateral of a testnet, runs its lenders, debtors and maker, and checks at the end that their money is conserved. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { ModuleClient } from "../../../../../client/modules/interface.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import { checkBooks, describeMoney, isHeld } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { testnetSymbolOf } from "../../../../../testnet/network/dev_chain.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { admitAsset, deposit, openMarket, openSubaccount, quoteLayer } from "../../../../client/market_operations.ts";
import { MarketsContext } from "../../../../client/markets/context.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { margin } from "../../../margin/api.ts";
import { entriesOf, findImbalance } from "../../../margin/sim/testnet/conserved.ts";
import { oracles } from "../../../oracles/api.ts";
import type { FeedsRun, RunningFeed } from "../../../oracles/sim/testnet/run.ts";
import { lending } from "../../api.ts";

export interface LendingSettings {
  readonly lenders: number;
  /** The asset that serves as collateral. */
  readonly asset: number;
}

export interface LendingSummary {
  /** In units of the quote asset: what debtors paid, what forced sales brought, and what the lenders paid for seized collateral. */
  readonly interest: number;
  readonly sold: number;
  readonly seized: number;
  /** Margin's MC1 and MC5 hold at the end, the module has all collateral, and the shares add up. */
  readonly conserved: boolean;
}

type User = Client & { readonly margin: ModuleClient<typeof margin>; readonly lending: ModuleClient<typeof lending> };

interface Spot {
  readonly market: number;
  readonly asset: number;
  readonly lot: number;
  /** The true price now. */
  ticks(): number;
}

const SUPPLY_UNITS = 20_000;
const COLLATERAL_UNITS = 20_000;
const TICK_VALUE = 1_000;
const FIRST_VALUE_MS_MAX = 30_000;
const POOL = { asset: FEE_ASSET };

export async function startLending({ lenders: count, asset }: LendingSettings, context: ModuleContext): Promise<ModuleRun> {
  const feeds = context.earlier.get(oracles.name) as FeedsRun | undefined;
  assert(feeds?.feeds[0] !== undefined, "--lenders also plans a feed");
  const senders = createSenders(context, (await loadBlsBackend()).suite);
  const [venue, maker, ...others] = [operatorOf(context.files), ...context.accounts].map(
    (account): User => senders.clientOf(account).use(margin).use(lending),
  );
  assert(venue !== undefined && maker !== undefined, "the plan asks for these accounts");
  const lenders = others.slice(0, count);
  const debtors = others.slice(count);
  const { feed, text } = collateralOf(asset, feeds.feeds);
  const spot = await listCollateral({ senders, venue, asset, feed }, context);
  const funds = deposit({ asset: FEE_ASSET, grains: 10 * count * COLLATERAL_UNITS * UNIT });
  await Promise.all([
    senders.require(maker, [openSubaccount(), funds], ["subaccountExists"]),
    ...lenders.map((each) => senders.require(each, [each.lending.operations.supply({ ...POOL, grains: SUPPLY_UNITS * UNIT })])),
    ...debtors.map((each) => senders.require(each, [openSubaccount(), postOf(each, spot)], ["subaccountExists", "indexNotValid"])),
  ]);
  await Promise.all(debtors.map((debtor) => borrow(senders, debtor, spot)));
  const before = await poolOf(venue);
  senders.repeat(400, () => {
    const bid = { price: Math.max(1, Math.floor(0.998 * spot.ticks())), size: count * lotsOf(spot) };
    return senders.send(maker, [quoteLayer({ market: spot.market, bid, number: 1_000 * Date.now() })]);
  });
  // Seldom, so that a fall of the price finds the debtors at their limit and leaves time for the sale.
  for (const debtor of debtors) senders.repeat(8_000, () => borrow(senders, debtor, spot));
  for (const lender of lenders) senders.repeat(2_000, () => turnOver(senders, lender));
  feeds.release();
  context.say(`${count} lenders supply a pool, and ${count} debtors borrow against ${text}`);
  return {
    openTransactions: () => senders.executed,
    stop: () => senders.stop(),
    conclude: () => conclude(venue, spot, { before, users: others.length }),
  };
}

/** The asset's own feed. A price file may have none, and its first feed then stands in. */
export function collateralOf<Feed extends Pick<RunningFeed, "symbol">>(asset: number, feeds: readonly Feed[]) {
  const name = testnetSymbolOf(asset) ?? `asset ${asset}`;
  const own = feeds.find(({ symbol }) => symbol === `${name}/USD`);
  const feed = own ?? (feeds[0] as Feed);
  return { feed, text: own === undefined ? `${name}, at the price of ${feed.symbol}` : feed.symbol };
}

/** Opens a spot market in which a lot is worth 10 to 100 units, lists its asset, and waits for its first value. */
async function listCollateral(
  { senders, venue, asset, feed }: { readonly senders: Senders; readonly venue: User; readonly asset: number; readonly feed: RunningFeed },
  { nowMs, pause }: ModuleContext,
): Promise<Spot> {
  const read = async () => readValue(await venue.lending.collateral({}))?.assets.find((each) => each.feed === feed.feed);
  const lot = Math.max(1, 10 ** (7 - Math.floor(Math.log10(feed.price()))));
  const listed = await new MarketsContext(venue).lookUp(({ markets }) => markets);
  const known = (await read())?.market;
  const market = known ?? 1 + Math.max(0, ...listed.map((each) => each.market));
  const opening = [
    ...[FEE_ASSET, asset].map((each) => admitAsset({ asset: each, grainDigits: 0, unit: UNIT })),
    openMarket({ market, base: asset, quote: FEE_ASSET, lot, tickValue: TICK_VALUE }),
    venue.lending.operations.setCollateral({ market, feed: feed.feed, haircutPpm: 200_000, capUnits: 50_000_000 }),
  ];
  if (known === undefined) await senders.require(venue, opening, ["assetAdmitted"]);
  // A resumed network may be in its grace period, and has its loans already.
  for (const untilMs = nowMs() + FIRST_VALUE_MS_MAX; (await read())?.lotValue === 0; await pause(100))
    if (nowMs() > untilMs) throw new CommandFailure("liveness", `the collateral has no value after ${FIRST_VALUE_MS_MAX / 1_000} s`);
  return { market, asset, lot, ticks: () => (feed.price() * lot) / TICK_VALUE };
}

const lotsOf = (spot: Spot): number => Math.ceil((COLLATERAL_UNITS * UNIT) / (spot.ticks() * TICK_VALUE));
const postOf = (debtor: User, spot: Spot) => debtor.lending.operations.post({ subaccount: 0, market: spot.market, lots: lotsOf(spot) });

/** Withdraws nearly all that it can, and posts again once it has lost its collateral. */
async function borrow(senders: Senders, debtor: User, spot: Spot): Promise<void> {
  const health = await debtor.margin.health({ owner: debtor.account ?? "", subaccount: 0 });
  if (!health.ok || health.value === undefined) return;
  const grains = Math.floor(0.995 * health.value.withdrawable);
  if (health.value.equity < 100 * UNIT) await senders.send(debtor, [postOf(debtor, spot)]);
  else if (grains > 100 * UNIT) await senders.send(debtor, [debtor.margin.operations.withdraw({ subaccount: 0, grains })]);
}

/** Redeems a little, and supplies as much again. */
async function turnOver(senders: Senders, lender: User): Promise<void> {
  const held = await lender.lending.lender({ ...POOL, owner: lender.account ?? "" });
  if (!held.ok || held.value?.redemptions.length !== 0) return;
  const { supply, redeem } = lender.lending.operations;
  const grains = Math.floor(held.value.value / 100);
  await senders.send(lender, [redeem({ ...POOL, shares: held.value.shares / 100n }), supply({ ...POOL, grains })]);
}

async function poolOf(reader: User) {
  const pool = readValue(await reader.lending.pools({}))?.pools.find(({ asset }) => asset === FEE_ASSET);
  assert(pool !== undefined, "the quote asset of collateral has a pool");
  return pool;
}

async function conclude(
  reader: User,
  spot: Spot,
  { before, users }: { readonly before: Awaited<ReturnType<typeof poolOf>>; readonly users: number },
): Promise<ModuleReport> {
  const check = await checkBooks({ name: "lending.conserved", count: users, unit: "lenders and debtors" }, () => findError(reader, spot));
  const pool = await poolOf(reader);
  const added = (total: "interest" | "sold" | "seized"): number => (pool[total] - before[total]) / UNIT;
  const summary: LendingSummary = {
    interest: added("interest"),
    sold: added("sold"),
    seized: added("seized"),
    conserved: isHeld(check),
  };
  const text =
    `interest ${summary.interest}, collateral sold for ${Math.round(summary.sold)} and seized for ${Math.round(summary.seized)}; ` +
    describeMoney(check);
  return { summary, text, checks: [check] };
}

export async function findError(reader: User, { market, asset, lot }: Spot): Promise<string | undefined> {
  const balanceOf = async (module: number, of: number) => (await reader.balance({ account: moduleAccountOf(module), asset: of })).units;
  const imbalance = await findImbalance(reader.margin, FEE_ASSET, () => balanceOf(margin.id, FEE_ASSET));
  if (imbalance !== undefined) return imbalance;
  const holdings = (await entriesOf(reader.lending.holdings)).filter(({ key }) => key.market === market);
  const owed = holdings.reduce((sum, { value }) => sum + BigInt(value.lots) * BigInt(lot), 0n);
  const rows = [...(await entriesOf(reader.lending.shares)), ...(await entriesOf(reader.lending.redemptions))];
  const owned = rows.reduce((sum, { key, value }) => (key.asset === FEE_ASSET ? sum + value.shares : sum), BigInt(UNIT));
  const { shares } = await poolOf(reader);
  const held = await balanceOf(lending.id, asset);
  if (held >= owed && owned === shares) return undefined;
  return `the module has ${held} grains of collateral for ${owed}, and ${shares} shares for ${owned}`;
}
