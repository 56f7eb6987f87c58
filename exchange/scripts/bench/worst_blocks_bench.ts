/** The slowest blocks that traders can cause, in CPU time without signatures and parsing. It measures the work that waits for later blocks,
 *  and the passes that cannot be split (X141, X143). At capacity, `count` is 1,000,000.
 *  Run: node exchange/scripts/bench/worst_blocks_bench.ts [count] [revision] [case …] */

import { loadHasher } from "../../../scripts/bench/ledger_bench.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { BTC, COIN, DOLLAR, MarginFixture, op, order, type Plan, SPOT, START_PRICE, USD } from "../../modules/margin/sim/fixture.ts";
import { OptionsFixture } from "../../modules/options/test/options_fixture.ts";
import { ALL_MARKETS } from "../../types/markets/markets.ts";

interface Setting {
  readonly count: number;
  readonly revision: number;
  readonly hasher: Awaited<ReturnType<typeof loadHasher>>;
}

/** By what happens in it, the milliseconds of a block. */
type Figures = Record<string, number>;

const SUBACCOUNT_ORDERS = 2_000;
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const chunksOf = <T>(items: readonly T[], size: number): T[][] =>
  range(Math.ceil(items.length / size)).map((chunk) => items.slice(chunk * size, (chunk + 1) * size));

function blockMs(fixture: MarginFixture, plans: readonly Plan[] = [], afterMs = 1): number {
  const block = fixture.block(plans, afterMs);
  const start = process.cpuUsage();
  const { moduleFailures = [] } = fixture.ledger.execute(block);
  const { user, system } = process.cpuUsage(start);
  if (moduleFailures.length > 0) throw new Error(`a handler failed: ${moduleFailures[0]?.message}`);
  return Math.round((user + system) / 1_000);
}

const nextSecondMs = (fixture: MarginFixture): number => blockMs(fixture, [], 1_000 - (fixture.timeMs % 1_000));

/** For the set-up, which reads no events. */
function execute(fixture: MarginFixture, plans: readonly Plan[]): void {
  const { receipts } = fixture.ledger.execute(fixture.block(plans, 0));
  if (receipts.some(({ operationCodes }) => operationCodes.some((code) => code !== 0))) throw new Error("the set-up fails");
}

/** Alice has `count` spot orders to sell. Returns her subaccounts. */
function fillBook(fixture: MarginFixture, count: number, tillMs = 0): number[] {
  const subaccounts = range(Math.floor(count / SUBACCOUNT_ORDERS));
  for (const subaccount of subaccounts) {
    const sales = range(SUBACCOUNT_ORDERS).map((at) =>
      order("sell", 20, START_PRICE + (at % 500), { market: SPOT, subaccount, tillMs, mode: "postOnly" }),
    );
    execute(fixture, [
      ["alice", { type: "subaccountOpen", subaccount }, { type: "deposit", subaccount, asset: COIN, grains: 10 ** 10 }],
      ...chunksOf(sales, 1_000).map((chunk): Plan => ["alice", ...chunk]),
    ]);
  }
  return subaccounts;
}

const spotFixture = ({ revision, hasher }: Setting): MarginFixture =>
  new MarginFixture({ revision, hasher, isAudited: false, marketLimits: { ordersCrowded: 2 ** 20 - 1 } });

function openBuyer(fixture: MarginFixture): void {
  fixture.must(["bob", { type: "subaccountOpen", subaccount: 0 }, { type: "deposit", subaccount: 0, asset: USD, grains: 10 ** 15 }]);
}

/** X76: each subaccount cancels all, and then places an order, which needs the marked ones to end. */
function massCancel(setting: Setting): Figures {
  const fixture = spotFixture(setting);
  const plans = fillBook(fixture, setting.count).map(
    (subaccount): Plan => [
      "alice",
      { type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" },
      order("sell", 20, START_PRICE, { market: SPOT, subaccount, mode: "postOnly" }),
    ],
  );
  return { "cancel and place": blockMs(fixture, plans), "the next block": blockMs(fixture) };
}

/** X26: all orders expire at once, and a taker meets them. */
function expiredBook(setting: Setting): Figures {
  const fixture = spotFixture(setting);
  fillBook(fixture, setting.count, fixture.timeMs + 500);
  openBuyer(fixture);
  return { "a taker meets expired orders": blockMs(fixture, [["bob", order("buy", 100, 10_900, { market: SPOT })]], 500) };
}

/** X71: all orders of the book would trade. */
function auction(setting: Setting): Figures {
  const fixture = spotFixture(setting);
  fillBook(fixture, setting.count);
  openBuyer(fixture);
  fixture.must(["venue", { type: "marketSet", market: SPOT, state: "open", batchMs: 100 }]);
  return { "price and trades": blockMs(fixture, [["bob", order("buy", 20 * setting.count, 10_900, { market: SPOT })]], 200) };
}

/** X71: all orders of a contract's book would trade, so margin is asked about each. */
function contractAuction({ count, revision, hasher }: Setting): Figures {
  const terms = { initialPpm: 100_000, capUnits: 2 ** 29 };
  const fixture = new MarginFixture({ revision, hasher, isAudited: false, terms, marketLimits: { ordersCrowded: 2 ** 20 - 1 } });
  const opening = (subaccount: number, dollars: number) =>
    [{ type: "subaccountOpen", subaccount }, op("deposit", { subaccount, asset: USD, grains: dollars * DOLLAR })] as const;
  for (const subaccount of range(Math.floor(count / SUBACCOUNT_ORDERS))) {
    const sales = range(SUBACCOUNT_ORDERS).map((at) => order("sell", 20, START_PRICE + (at % 100), { subaccount, mode: "postOnly" }));
    execute(fixture, [["alice", ...opening(subaccount, 20_000)], ...chunksOf(sales, 1_000).map((chunk): Plan => ["alice", ...chunk])]);
  }
  fixture.must(["bob", ...opening(0, 20 * count)]);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 100 }]);
  const before = fixture.contract().openInterest;
  const ms = blockMs(fixture, [["bob", order("buy", 20 * count, START_PRICE + 100)]], 200);
  if (fixture.contract().openInterest === before) throw new Error("the auction does not trade");
  return { "price and trades": ms };
}

/** X45, X46: half of the accounts are long at a leverage of 10, and the price falls by a fifth. The fund is empty. */
function bankruptcies({ count, revision, hasher }: Setting): Figures {
  const traders = range(2 * Math.floor(count / 200)).map((index) => `trader ${index}`);
  const fixture = new MarginFixture({
    revision,
    hasher,
    traders,
    isAudited: false,
    jump: "25%",
    terms: { initialPpm: 250_000, capUnits: 2 ** 29 },
  });
  const planOf = (name: string, at: number): Plan => [
    name,
    ...range(100).flatMap((subaccount) => [
      { type: "subaccountOpen", subaccount } as const,
      op("deposit", { subaccount, asset: USD, grains: 25 * DOLLAR }),
      order(at % 2 === 0 ? "buy" : "sell", 100, START_PRICE, { subaccount, mode: at % 2 === 0 ? "limit" : "postOnly" }),
    ]),
  ];
  for (const names of chunksOf(traders, 8)) execute(fixture, names.map(planOf));
  fixture.report({ [BTC]: 7_900 });
  const figures: Figures = { "all longs below maintenance margin": nextSecondMs(fixture) };
  fixture.report({ [BTC]: 7_000 });
  const blocks = [nextSecondMs(fixture)];
  while (fixture.contract().mark !== 7_000) {
    blocks.push(blockMs(fixture, fixture.reports()));
    if (blocks.length > count) throw new Error("the mark does not move");
  }
  return { ...figures, [`slowest of ${blocks.length} blocks of bankruptcies and deleveraging`]: Math.max(...blocks) };
}

/** X41, X96: a 128th as many accounts have a position in each of 64 options. */
function portfolios({ count, revision, hasher }: Setting): Figures {
  const fixture = new OptionsFixture({ revision, hasher, isAudited: false });
  const series = fixture.list({ hasFuture: false, kinds: "calls", strikes: range(64).map((at) => 9_000 + 20 * at) });
  const marks = series.map((market) => fixture.series(market).mark);
  const subaccounts = range(Math.floor(count / 256));
  const ordersOf = (side: "buy" | "sell", subaccount: number) =>
    series.map((market, at) => order(side, 120, marks[at] as number, { market, subaccount, mode: side === "buy" ? "limit" : "postOnly" }));
  const tradeOf = (subaccount: number): Plan[] => [
    ["alice", ...ordersOf("buy", subaccount)],
    ["bob", ...ordersOf("sell", subaccount)],
  ];
  fixture.must(["venue", op("setTerms", { market: BTC, initialPpm: 100_000, capUnits: 2 ** 29, takerPpm: 0, makerPpm: 0, rebatePpm: 0 })]);
  for (const subaccount of subaccounts) {
    const opening = [{ type: "subaccountOpen", subaccount } as const, op("deposit", { subaccount, asset: USD, grains: 10 ** 5 * DOLLAR })];
    execute(fixture, [["alice", ...opening], ["bob", ...opening], ...tradeOf(subaccount)]);
  }
  const some = subaccounts.slice(0, 32);
  const perSlotUs = (plans: readonly Plan[]): number =>
    Math.round((1_000 * blockMs(fixture, plans)) / plans.reduce((sum, plan) => sum + plan.length - 1, 0));
  const traded = perSlotUs(some.flatMap(tradeOf));
  const resting = some.map((subaccount) => order("buy", 200, 900, { market: series[0] as number, subaccount, mode: "postOnly" }));
  fixture.must(["alice", ...resting]);
  const undone = resting.map(({ subaccount, market, id }): Plan => {
    const cancel = { ...encodeMarketOperation({ type: "cancel", subaccount, market, id, openSize: 0 }), flags: 1 };
    return ["alice", ...range(128).flatMap(() => [[cancel], { type: "cancel", subaccount, market, id: 0, openSize: 0 } as const])];
  });
  const rolledBack = perSlotUs(undone);
  fixture.report({ [BTC]: START_PRICE + 10 });
  return {
    "new marks": nextSecondMs(fixture),
    "µs for an order that trades": traded,
    "µs for a slot of cancels that are rolled back": rolledBack,
  };
}

const CASES = { massCancel, expiredBook, auction, contractAuction, bankruptcies, portfolios };

if (import.meta.main) {
  const [count = "100000", revision = `${LATEST_REVISION}`, ...names] = process.argv.slice(2);
  const setting = { count: Number(count), revision: Number(revision), hasher: await loadHasher() };
  for (const [name, measure] of Object.entries(CASES))
    if (names.length === 0 || names.includes(name)) process.stdout.write(`${name}: ${JSON.stringify(measure(setting))}\n`);
}
