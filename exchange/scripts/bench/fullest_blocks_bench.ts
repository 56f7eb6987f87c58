/** GW13: the fullest blocks, in CPU time with signatures and decrypting, beside their counted work. At capacity, `count` is 1,000,000.
 *  Run: node --max-semi-space-size=8 exchange/scripts/bench/fullest_blocks_bench.ts [count] [case …] */

import { builderRegister, transfer } from "../../../client/operations.ts";
import { state as builders } from "../../../modules/builders/state/index.ts";
import { useNativeBytes } from "../../../node/machine/native_bytes.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { tuneHeap } from "../../../node/operator/heap.ts";
import { loadHasher } from "../../../scripts/bench/ledger_bench.ts";
import { gasSlot } from "../../../types/fees/work.ts";
import { SHARDS_MAX } from "../../../types/markets/root_limits.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import type { SealingBackend } from "../../../types/sealing/sealing.ts";
import { state as guardsState } from "../../modules/guards/state/index.ts";
import { about } from "../../modules/guards/test/guards_fixture.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../modules/guards/wire/limits.ts";
import {
  BTC,
  COIN,
  DOLLAR,
  ETH,
  type FixtureOptions,
  idOf,
  MarginFixture,
  op,
  order,
  type Plan,
  SPOT,
  START_PRICE,
  slotsOf,
  USD,
} from "../../modules/margin/sim/fixture.ts";
import { OptionsFixture } from "../../modules/options/test/options_fixture.ts";
import { state as shardsState } from "../../modules/shards/state/index.ts";
import { statements } from "../../modules/statements/api.ts";
import { state as statementsState } from "../../modules/statements/state/index.ts";
import { shards } from "../../types/shards/shards.ts";
import { type Filling, fullOf, OPEN_MAX, range, type Timed, timeBlock } from "./fullest_block.ts";

interface Setting {
  readonly count: number;
  readonly suite: SealingBackend;
  readonly hasher: NonNullable<FixtureOptions["hasher"]>;
  report(what: string, timed: Timed): void;
}

const ORDERS = 2_000;
const SLOTS = 1_000;
const GUARDS = [{ state: guardsState, parameters: DEFAULT_GUARD_PARAMETERS }];

const fixtureOf = ({ hasher }: Setting, options: FixtureOptions): MarginFixture =>
  new MarginFixture({
    ...options,
    revision: LATEST_REVISION,
    hasher,
    isAudited: false,
    jump: "25%",
    terms: { initialPpm: 250_000, capUnits: 2 ** 29 },
    marketLimits: { ordersCrowded: 2 ** 20 - 1 },
  });

/** For the set-up, which reads no events. */
function execute(fixture: MarginFixture, plans: readonly Plan[], perBlock = 8): void {
  for (let at = 0; at < plans.length; at += perBlock) {
    const { receipts } = fixture.ledger.execute(fixture.block(plans.slice(at, at + perBlock), 0));
    const failed = receipts.find(({ code }) => code !== 0);
    if (failed !== undefined) throw new Error(`the set-up fails: ${failed.code} ${Math.max(...failed.operationCodes)}`);
  }
}

const opening = (subaccount: number, dollars: number) =>
  [{ type: "subaccountOpen", subaccount }, op("deposit", { subaccount, asset: USD, grains: dollars * DOLLAR })] as const;
const payments = (senders: readonly string[]): Plan[] =>
  fullOf(1, (at) => [senders[at % senders.length] as string, [transfer({ to: idOf("carol"), asset: USD, amount: 1n })]]);
const slowestOf = (blocks: readonly Timed[]): Timed =>
  blocks.reduce((slowest, each) => (each.threadMs > slowest.threadMs ? each : slowest));

/** Each slot is an order in a contract from another account. */
function contractOrders(setting: Setting): void {
  const traders = range(130).map((index) => `trader ${index}`);
  const fixture = fixtureOf(setting, { traders, later: GUARDS });
  execute(
    fixture,
    traders.flatMap((name) => range(4).map((part): Plan => [name, ...range(250).flatMap((at) => opening(250 * part + at, 500))])),
  );
  const block = (make: (subaccount: number, trader: number) => Plan[1]): Plan[] =>
    fullOf(SLOTS, (at) => [traders[at] as string, ...range(SLOTS).map((subaccount) => make(subaccount, at))]);
  const makers = () => block((subaccount, at) => order("sell", 20, START_PRICE + (at % 50), { subaccount, mode: "postOnly" }));
  setting.report("makers", timeBlock(fixture, makers()));
  setting.report("makers and a full lane", timeBlock(fixture, makers(), { suite: setting.suite }));
  const takers = (size: number) => block((subaccount) => order("buy", size, START_PRICE + 60, { subaccount, mode: "immediateOrCancel" }));
  const fromOthers = (plans: Plan[]): Plan[] => plans.map(([, ...rest], at) => [traders[traders.length - 1 - at] as string, ...rest]);
  setting.report("takers of three orders each", timeBlock(fixture, fromOthers(takers(60))));
  setting.report("takers and a full lane", timeBlock(fixture, fromOthers(takers(60)), { suite: setting.suite }));
  setting.report("quotes", slowestOf(range(2).map((round) => timeBlock(fixture, quotesOf(traders, ETH, round)))));
}

/** A seller meets `count` bids that their loss limits refuse, and full blocks add more of them (X250 to X252). */
function wall(setting: Setting): void {
  const traders = range(130).map((index) => `trader ${index}`);
  const fixture = fixtureOf(setting, { traders, later: GUARDS }).open("alice", 1_000);
  const limited = (name: string, subaccount: number) => [
    ...opening(subaccount, 5_000),
    about("setLimits", name, { subaccount, lossUnits: 1 }),
  ];
  execute(
    fixture,
    traders.map((name): Plan => [name, ...range(100).flatMap((subaccount) => limited(name, subaccount))]),
  );
  const bids = (at: number): Plan => [
    traders[at % traders.length] as string,
    ...range(SLOTS).map((each) => order("buy", 20, 11_000 + each, { subaccount: each % 100, mode: "postOnly" })),
  ];
  execute(fixture, range(Math.floor(setting.count / SLOTS)).map(bids));
  const sale: Plan = ["alice", order("sell", 20, START_PRICE)];
  setting.report("a taker and a full block", timeBlock(fixture, [sale, ...fullOf(SLOTS, bids).slice(1)]));
  setting.report("its auction and a full block", timeBlock(fixture, fullOf(SLOTS, bids)));
  setting.report("its auction alone", timeBlock(fixture, []));
}

/** Each slot changes both sides of another subaccount's quote, over thousands of prices. */
function quotesOf(traders: readonly string[], market: number, round: number): Plan[] {
  const quote = (subaccount: number, spread: number) =>
    ({
      type: "quote",
      subaccount,
      market,
      layer: 0,
      bid: 9_000 - (spread % 3_000),
      bidSize: 20,
      ask: 11_000 + spread,
      askSize: 20,
      tillMs: 0,
      number: round + 1,
    }) as const;
  return fullOf(SLOTS, (at) => [traders[at] as string, ...range(SLOTS).map((each) => quote(each, 97 * each + 131 * at + round))]);
}

/** Each slot is a spot order from another subaccount. */
function spotOrders(setting: Setting): void {
  const traders = range(130).map((index) => `trader ${index}`);
  const fixture = fixtureOf(setting, { traders, later: GUARDS });
  const funding = (subaccount: number) =>
    [
      { type: "subaccountOpen", subaccount },
      ...[USD, COIN].map((asset) => ({ type: "deposit", subaccount, asset, grains: 10 ** 10 }) as const),
    ] as const;
  execute(
    fixture,
    traders.flatMap((name) => range(4).map((part): Plan => [name, ...range(250).flatMap((at) => funding(250 * part + at))])),
  );
  const makers = () =>
    fullOf(SLOTS, (at) => [
      traders[at] as string,
      ...range(SLOTS).map((subaccount) =>
        order("sell", 20, START_PRICE + ((7 * subaccount + at) % 500), { market: SPOT, subaccount, mode: "postOnly" }),
      ),
    ]);
  setting.report("makers", slowestOf([timeBlock(fixture, makers()), timeBlock(fixture, makers())]));
  const takers = fullOf(SLOTS, (at) => [
    traders.at(-1 - at) as string,
    ...range(SLOTS).map((subaccount) => order("buy", 40, START_PRICE + 500, { market: SPOT, subaccount, mode: "immediateOrCancel" })),
  ]);
  setting.report("takers of two orders each", timeBlock(fixture, takers));
  setting.report("quotes", slowestOf(range(2).map((round) => timeBlock(fixture, quotesOf(traders, SPOT, round)))));
}

/** Adds `count` orders in ETH. Returns the bid that makes all of them trade in its next auction. */
function fillAuction(fixture: MarginFixture, count: number): Plan {
  for (const subaccount of range(Math.floor(count / ORDERS))) {
    const sales = () =>
      range(SLOTS).map((at) => order("sell", 20, START_PRICE + (at % 100), { market: ETH, subaccount, mode: "postOnly" }));
    execute(fixture, [
      ["alice", ...opening(subaccount, 20_000)],
      ["alice", ...sales()],
      ["alice", ...sales()],
    ]);
  }
  fixture.must(["bob", ...opening(0, 20 * count)]);
  fixture.must(["venue", { type: "marketSet", market: ETH, state: "open", batchMs: 100 }]);
  return ["bob", order("buy", 20 * count, START_PRICE + 100, { market: ETH })];
}

/** Two blocks with new marks for each way to fill them, since auctions and marks take turns at being first (X141). */
function reportFillings({ suite, report }: Setting, fixture: MarginFixture, what: string): void {
  const most = payments(["dave"]).slice(0, OPEN_MAX - 64);
  const fillings: readonly (readonly [string, readonly Plan[], Filling])[] = [
    ["all signatures", most, {}],
    ["all signatures and a full lane", most, { suite }],
    ["a full lane", [], { suite }],
  ];
  for (const [how, plans, filling] of fillings.flatMap((each) => [each, each])) {
    const timed = timeBlock(fixture, [...fixture.reports(), ...plans], { ...filling, afterMs: 1_000 });
    report(`${what}, ${how}, ${fixture.ledger.height % 2 === 0 ? "even" : "odd"} height`, timed);
  }
}

/** BTC falls by 30 % while ETH has an auction of all orders. Half of the accounts go bankrupt, or else one that all others are short to. */
function crash(setting: Setting, { hasWhale }: { readonly hasWhale: boolean }): void {
  const traders = range(2 * Math.floor(setting.count / 200)).map((index) => `trader ${index}`);
  const fixture = fixtureOf(setting, { traders });
  const positionsOf = (name: string, side: "buy" | "sell"): Plan => [
    name,
    ...range(100).flatMap((subaccount) => [
      ...opening(subaccount, 25),
      order(side, 100, START_PRICE, { subaccount, mode: side === "buy" || hasWhale ? "limit" : "postOnly" }),
    ]),
  ];
  if (hasWhale) fixture.must(["carol", ...opening(0, 2_500 * traders.length), order("buy", 10_000 * traders.length, START_PRICE)]);
  execute(
    fixture,
    traders.map((name, at) => positionsOf(name, at % 2 === 0 && !hasWhale ? "buy" : "sell")),
  );
  fixture.must(fillAuction(fixture, setting.count));
  if (hasWhale) reportFillings(setting, fixture, "an auction");
  fixture.report({ [BTC]: 7_900 });
  fixture.prices[BTC] = 7_000;
  const plans = [...fixture.reports(), ...payments(["dave"]).slice(0, OPEN_MAX - 64)];
  setting.report("a fall by a fifth and an auction, all signatures", timeBlock(fixture, plans, { afterMs: 1_000 }));
  reportFillings(setting, fixture, hasWhale ? "deleveraging and an auction" : "bankruptcies and an auction");
}

function auction(setting: Setting): void {
  const fixture = fixtureOf(setting, {});
  fixture.must(fillAuction(fixture, setting.count));
  reportFillings(setting, fixture, "all orders trade");
}

/** A 128th as many accounts have a position in each of 64 options. */
function portfolios(setting: Setting): void {
  const fixture = new OptionsFixture({ revision: LATEST_REVISION, hasher: setting.hasher, isAudited: false, terms: { capUnits: 2 ** 29 } });
  const series = fixture.list({ hasFuture: false, kinds: "calls", strikes: range(63).map((at) => 9_000 + 20 * at) });
  const marks = series.map((market) => fixture.series(market).mark);
  const subaccounts = range(Math.floor(setting.count / 256));
  const ordersOf = (side: "buy" | "sell", subaccount: number) =>
    series.map((market, at) => order(side, 120, marks[at] as number, { market, subaccount, mode: side === "buy" ? "limit" : "postOnly" }));
  const tradeOf = (subaccount: number): Plan[] => [
    ["alice", ...ordersOf("buy", subaccount)],
    ["bob", ...ordersOf("sell", subaccount)],
  ];
  for (const subaccount of subaccounts)
    execute(fixture, [["alice", ...opening(subaccount, 10 ** 5)], ["bob", ...opening(subaccount, 10 ** 5)], ...tradeOf(subaccount)]);
  fixture.report({ [BTC]: START_PRICE + 10 });
  const withGas = ([name, ...orders]: Plan): Plan => [name, ...orders, [gasSlot(1_500)]];
  const trades = subaccounts.slice(0, 40).flatMap(tradeOf).map(withGas);
  setting.report("new marks and their orders", timeBlock(fixture, trades, { afterMs: 1_000 }));
  reportFillings(setting, fixture, "new marks");
  const sellers = subaccounts.slice(0, 100);
  for (const subaccount of sellers) {
    const sales = range(SLOTS).map(() => order("sell", 20, START_PRICE, { subaccount, mode: "postOnly" }));
    execute(fixture, [["bob", ...sales]]);
  }
  const lots = 20 * SLOTS * sellers.length;
  fixture.must(["carol", ...opening(0, lots)], ["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 100 }]);
  setting.report(
    `an auction of ${SLOTS * sellers.length} of their orders`,
    timeBlock(fixture, [["carol", order("buy", lots, START_PRICE)]], { afterMs: 200 }),
  );
}

/** Sixteen shards on one core. Takers sweep a book on each, and then each has an auction of all its orders. */
function sharded(setting: Setting): void {
  const { count, suite, report } = setting;
  const parameters = { count: SHARDS_MAX, planner: idOf("venue"), noticeMs: 1, gapMs: 1 };
  const fixture = fixtureOf(setting, { later: [{ state: shardsState, parameters }] });
  const all = range(SHARDS_MAX - 1).map((at) => ({ shard: at + 1, market: ETH + 1 + at }));
  const funding = (name: string, subaccount: number, asset: number, grains: number): Plan => [
    name,
    { type: "subaccountOpen", subaccount },
    { type: "deposit", subaccount, asset, grains: SHARDS_MAX * grains },
    ...all.map(({ shard }) => slotsOf(shards, "transfer", { subaccount, toSubaccount: subaccount, from: 0, to: shard, asset, grains })),
  ];
  for (const { shard, market } of all) {
    fixture.must(["venue", { type: "marketOpen", market, base: COIN, quote: USD, lot: 10_000, tickValue: 100 }]);
    fixture.must(["venue", slotsOf(shards, "move", { market, to: shard })]);
    fixture.run([], 2);
  }
  const takers = range(130);
  execute(
    fixture,
    takers.map((subaccount) => funding("bob", subaccount, USD, subaccount === 0 ? 10 ** 13 : 10 ** 11)),
  );
  const orders = Math.max(ORDERS, count / 10);
  for (const subaccount of range(Math.floor(orders / ORDERS))) {
    const sales = (market: number): Plan => [
      "alice",
      ...range(SLOTS).map((at) => order("sell", 20, START_PRICE + (at % 100), { market, subaccount, mode: "postOnly" })),
    ];
    execute(fixture, [funding("alice", subaccount, COIN, 10 ** 10)]);
    execute(
      fixture,
      all.flatMap(({ market }) => [sales(market), sales(market)]),
      30,
    );
  }
  const marketOf = (at: number): number => ETH + 1 + (at % all.length);
  const take = (at: number, subaccount = at % takers.length) =>
    order("buy", 60, START_PRICE + 100, { market: marketOf(at), subaccount, mode: "immediateOrCancel" });
  report(
    "takers of three orders each",
    timeBlock(
      fixture,
      fullOf(SLOTS, (subaccount) => ["bob", ...range(SLOTS).map((at) => take(at, subaccount))]),
    ),
  );
  report(
    "one in each transaction, and a full lane",
    timeBlock(
      fixture,
      fullOf(1, (at) => ["bob", take(at)]),
      { suite },
    ),
  );
  fixture.must(...all.map(({ market }): Plan => ["venue", { type: "marketSet", market, state: "open", batchMs: 100 }]));
  fixture.must(...all.map(({ market }): Plan => ["bob", order("buy", 20 * orders, START_PRICE + 100, { market })]));
  const full = payments(["dave"]);
  report("auctions and all signatures", slowestOf(range(2).map(() => timeBlock(fixture, full, { afterMs: 200 }))));
  report("auctions and a full lane", timeBlock(fixture, [], { suite, afterMs: 200 }));
}

/** Each fee has its movements recorded for the sender and for the builder. */
function watched(setting: Setting): void {
  const traders = range(OPEN_MAX).map((index) => `trader ${index}`);
  const chain = { feePerTransaction: 100, feeBurnPercent: 50, builderBondMin: 1n };
  const later = [{ state: builders }, { state: statementsState, parameters: { watchDeposit: 0n } }];
  const fixture = fixtureOf(setting, { traders, chain, later });
  const watch = slotsOf(statements, "watch", { asset: USD });
  execute(
    fixture,
    ["alice", "carol", "erin", ...traders].map((name) => [name, watch]),
    256,
  );
  fixture.must(["alice", [builderRegister({ feeRecipient: idOf("alice"), bond: 1_000n })]]);
  const proposer = fixture.genesis.validators[0]?.ed25519PublicKey as string as ReturnType<typeof idOf>;
  const built = { builder: idOf("alice"), value: 0n, proposer, failed: false };
  setting.report("a built block", timeBlock(fixture, payments(traders), { built }));
  setting.report("the same and a full lane", timeBlock(fixture, payments(traders), { built, suite: setting.suite }));
  const three = range(3).map(() => transfer({ to: idOf("carol"), asset: USD, amount: 1n }));
  setting.report(
    "three transfers each",
    timeBlock(
      fixture,
      fullOf(3, (at) => [traders[at] as string, three]),
      { built },
    ),
  );
}

const CASES = {
  spotOrders,
  contractOrders,
  wall,
  auction,
  bankruptcies: (setting: Setting) => crash(setting, { hasWhale: false }),
  deleveraging: (setting: Setting) => crash(setting, { hasWhale: true }),
  portfolios,
  sharded,
  watched,
};

if (import.meta.main) {
  const [count = "100000", ...names] = process.argv.slice(2);
  const parts = { count: Number(count), hasher: await loadHasher(), suite: await loadSealingBackend() };
  // Hashes and collects garbage as a validator does.
  useNativeBytes();
  tuneHeap();
  for (const [name, measure] of Object.entries(CASES)) {
    const report: Setting["report"] = (what, timed) => void process.stdout.write(`${name}, ${what}: ${JSON.stringify(timed)}\n`);
    if (names.length === 0 || names.includes(name)) measure({ ...parts, report });
  }
}
