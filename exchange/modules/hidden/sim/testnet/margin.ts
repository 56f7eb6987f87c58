/** `--private-margin` and `--price-drop` (PM13): owners deal in pairs. When the price falls, half of them are offline, the others renew
 *  their bands, and a taker takes over what lapses. */

import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { checkBooks, describeMoney, isHeld } from "../../../../../testnet/modules/checks.ts";
import type { ModuleReport } from "../../../../../testnet/modules/module_testnet.ts";
import { eventsSince, readValue } from "../../../../../testnet/modules/senders.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { formatSize } from "../../../../client/catalog.ts";
import { admitAsset } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { margin } from "../../../margin/api.ts";
import { CAP_UNITS, INITIAL_PPM, stepsAt } from "../../../margin/sim/testnet/parameters.ts";
import { DEFAULT_CONTRACT_FEES } from "../../../margin/wire/contracts.ts";
import { REPORTERS_MIN } from "../../../oracles/wire/feeds.ts";
import type { HiddenKeeperEvent } from "../../client/bands.ts";
import { priceOfValue } from "../../client/views.ts";
import { audit, type Delays, delaysOf, openFeed, openPool, type Part, type User, type WalletWorkload } from "./wallets.ts";

export interface HiddenSettings {
  readonly orders: number;
  /** The orders go to a midpoint pool, and not to a ladder. */
  readonly isMidpoint: boolean;
  /** So many of the accounts are the auction's. */
  readonly ofAuction: number;
  readonly owners: number;
  /** The price falls by so many percent, within so many seconds. */
  readonly drop: { readonly percent: number; readonly seconds: number };
}

export interface PrivateMarginSummary {
  readonly deals: number;
  /** Until the price begins to fall. */
  readonly dealsPerSecond: number;
  readonly renewed: number;
  readonly lapsed: number;
  /** Positions that were taken over. */
  readonly liquidated: number;
  /** The pool was held at an edge for too long, and has closed all positions. */
  readonly woundUp: boolean;
  /** Sizes add up to zero and cash to the pool, every account is solvent across its band, and the module has the pools' money. */
  readonly conserved: boolean;
  /** From the block in which a band lapsed until the taker has its receipt. */
  readonly takeoverMs: Delays;
}

interface Run {
  readonly traffic: WalletWorkload;
  readonly pool: number;
  /** Times of this machine's clock. */
  readonly times: { beganMs: number; fallsAtMs: number; stoppedMs: number };
  readonly takeovers: { readonly owner: string; readonly doneMs: number }[];
}

/** No other traffic reports this feed, so its price is ours to move. */
const FEED = { symbol: "GOLD/USD", price: 2_000, decimals: 2 } as const;
const DEPOSITS = { owner: "10000", taker: "1000000" } as const;
/** HO38: a taker that comes late may pay this much beyond the market's price. */
const ADVANCE_MAX = "10000";
/** A lot is worth 20 units. */
const DEAL_LOTS_MAX = 20;
const POSITION_LOTS_MAX = 400;
const CALM_MS = 6_000;
/** Of all pairs together. The chain's bucket allows 2.2 (HO9), and orders and renewals need some of it. */
const DEALS_PER_SECOND = 1.5;
/** On a testnet that stays up. Its reporters share a thread with the provers, and users need the bucket. */
const IDLE_DEALS_PER_SECOND = 0.05;
const TAKEOVERS_KEPT_MAX = 1_000;

export async function startMargin(
  traffic: WalletWorkload,
  accounts: readonly FundedAccount[],
  drop: HiddenSettings["drop"],
): Promise<Part> {
  const { senders, how, context } = traffic;
  const times = { beganMs: 0, fallsAtMs: Infinity, stoppedMs: Infinity };
  const fallen = (): number =>
    Date.now() < times.fallsAtMs ? 0 : Math.min(1, (Date.now() - times.fallsAtMs + 1) / (1_000 * drop.seconds));
  const market = await openPerpetual(traffic, accounts.slice(0, REPORTERS_MIN), () => FEED.price * (1 - (fallen() * drop.percent) / 100));
  const users = accounts.slice(REPORTERS_MIN).map(traffic.userOf);
  const pool = await openPool(traffic, { market, lots: 1, feePpm: 0, collectMs: 0 }, users);
  const [taker, ...owners] = users;
  assert(taker !== undefined, "the plan asks for a taker");
  await Promise.all(
    users.map((user) => user.hidden.move({ pool, direction: "in", amount: DEPOSITS[user === taker ? "taker" : "owner"], ...how })),
  );
  const run: Run = { traffic, pool, times, takeovers: [] };
  senders.signal.addEventListener("abort", () => {
    times.stoppedMs = Date.now();
  });
  context.say(
    `${owners.length} owners deal in the private margin pool ${pool}${drop.percent > 0 ? `; the price will fall by ${drop.percent} %` : ""}`,
  );
  return {
    begin() {
      times.beganMs = Date.now();
      const half = Math.floor(owners.length / 2);
      const dealt = new Set<number>();
      // PM13: on a busy machine the first deals take longer than the calm.
      const onDealt = (index: number): void => {
        if (drop.percent > 0 && dealt.add(index).size === half)
          times.fallsAtMs = Math.min(times.fallsAtMs, Math.max(times.beganMs + CALM_MS, Date.now()));
      };
      const isBusy = context.isMeasured || drop.percent > 0;
      for (const [index, offline] of owners.slice(0, half).entries())
        startPair(run, { offline, online: owners[half + index] as User, index, pairs: half }, { isBusy, onDealt });
      // Without a fall the price stands still, and no band needs a keeper.
      for (const user of drop.percent > 0 ? [taker, ...owners.slice(half)] : []) startKeeper(run, user, user === taker);
    },
    conclude: () => conclude(run, users),
  };
}

/** Lists a perpetual whose index follows `price`, as these accounts report it. Returns its market once it has a mark. */
export async function openPerpetual(traffic: WalletWorkload, accounts: readonly FundedAccount[], price: () => number): Promise<number> {
  const { senders, venue, until } = traffic;
  const modules = venue.use(margin);
  const feed = await openFeed(traffic, accounts, { ...FEED, price });
  const terms = { feed, ...stepsAt(FEED), asset: FEE_ASSET, initialPpm: INITIAL_PPM, capUnits: CAP_UNITS, ...DEFAULT_CONTRACT_FEES };
  const opening = [admitAsset({ asset: FEE_ASSET, grainDigits: 0, unit: UNIT }), modules.margin.operations.openContract(terms)];
  await senders.require(venue, opening, ["assetAdmitted", "contractExists"]);
  const isMarked = (each: { readonly feed: number; readonly status: string }): boolean => each.feed === feed && each.status !== "stale";
  return until("the perpetual has a mark", async () => readValue(await modules.margin.contracts({}))?.contracts.find(isMarked)?.market);
}

/** The owner that will be offline has the narrowest band. In every third pair it is short. */
function startPair(
  { traffic, pool, times }: Run,
  pair: Readonly<Record<"offline" | "online", User> & Record<"index" | "pairs", number>>,
  { isBusy, onDealt }: { readonly isBusy: boolean; readonly onDealt: (index: number) => void },
): void {
  const { offline, online, index, pairs } = pair;
  const everyMs = (1_000 * pairs) / (isBusy ? DEALS_PER_SECOND : IDLE_DEALS_PER_SECOND);
  let dueMs = Date.now() + (index * everyMs) / pairs;
  async function deal(): Promise<void> {
    dueMs = Math.max(dueMs, Date.now() - everyMs) + everyMs;
    const { stored, market, wallet } = await offline.secrets.readOwn(pool);
    const held = Number(wallet.held.size.amount);
    const isBuy = Math.abs(held) > POSITION_LOTS_MAX ? held < 0 : index % 3 !== 2;
    const terms = {
      pool,
      size: formatSize(market, 1 + Math.floor(Math.random() * DEAL_LOTS_MAX)),
      price: priceOfValue(market, stored.lotValue),
    };
    const offer = await offline.hidden.offer({
      ...terms,
      side: isBuy ? "buy" : "sell",
      rate: "10%",
      to: online.account ?? "",
    });
    const { height } = await online.hidden.deal({ ...terms, side: isBuy ? "sell" : "buy", offer, ...traffic.how });
    onDealt(index);
    // The next offer names the new versions.
    await offline.hidden.module.status({}, { minHeight: height });
  }
  traffic.senders.repeat(50, async () => Date.now() >= dueMs && Date.now() < times.fallsAtMs && traffic.attempt(deal()));
}

function startKeeper({ traffic, pool, takeovers }: Run, user: User, take: boolean): void {
  const onEvent = (event: HiddenKeeperEvent): void => {
    if (event.type !== "taken" || takeovers.length >= TAKEOVERS_KEPT_MAX) return;
    takeovers.push(...event.positions.map(({ owner }) => ({ owner, doneMs: Date.now() })));
  };
  traffic.senders.own(traffic.attempt(user.hidden.keep({ pool, take, advanceMax: ADVANCE_MAX, onEvent, signal: traffic.senders.signal })));
}

async function conclude({ traffic, pool, times, takeovers }: Run, users: readonly User[]): Promise<ModuleReport> {
  const subject = { name: "hidden.marginConserved", count: users.length, unit: "wallets" };
  const check = await checkBooks(subject, () => audit(traffic, pool, users));
  const { events } = traffic.venue.hidden.module;
  const dealt = await eventsSince(events.dealt, times.beganMs);
  const lapses = await eventsSince(events.lapsed, times.beganMs);
  const calmMs = Math.min(times.fallsAtMs, times.stoppedMs) - times.beganMs;
  const delays = takeovers.flatMap(({ owner, doneMs }) => {
    const lapse = lapses.findLast(({ fields, timeMs }) => fields.owner === owner && timeMs <= doneMs);
    return lapse === undefined ? [] : doneMs - lapse.timeMs;
  });
  const summary: PrivateMarginSummary = {
    deals: dealt.length,
    dealsPerSecond: Number(
      ((1_000 * dealt.filter(({ timeMs }) => timeMs <= times.beganMs + calmMs).length) / Math.max(1, calmMs)).toFixed(2),
    ),
    renewed: (await eventsSince(events.renewed, times.beganMs)).length,
    lapsed: lapses.length,
    liquidated: (await eventsSince(events.takenOver, times.beganMs)).length,
    woundUp: !(await traffic.venue.secrets.read(pool)).stored.isLive,
    conserved: isHeld(check),
    takeoverMs: delaysOf(delays),
  };
  const words = [
    `${summary.deals} deals (${summary.dealsPerSecond} a second), ${summary.renewed} renewals, ${summary.lapsed} lapsed`,
    `${summary.liquidated} taken over${summary.takeoverMs.p50 === null ? "" : ` (median ${summary.takeoverMs.p50} ms after the lapse)`}`,
    ...(summary.woundUp ? ["the pool was wound up"] : []),
    describeMoney(check),
    ...traffic.failures(),
  ];
  return { summary, text: words.join(", "), checks: [check] };
}
