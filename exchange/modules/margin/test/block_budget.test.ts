/** X140 to X145: matching, auctions, shards and marks in blocks whose work another module has nearly used up. A twin that starts from a
 *  snapshot must reach the same roots. */

import t from "tap";
import { implement } from "../../../../ledger/modules/interface.ts";
import { BLOCK_TOTAL_WORK, CLOSING_WORK_MIN, gasSlot } from "../../../../types/fees/work.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { shards } from "../../../types/shards/shards.ts";
import { OptionsFixture } from "../../options/test/options_fixture.ts";
import { state as shardsState } from "../../shards/state/index.ts";
import { BTC, COIN, ETH, idOf, MarginFixture, type Outcome, order, type Plan, START_PRICE, slotsOf, USD } from "../sim/fixture.ts";
import { runSealed } from "./sealed_block.ts";

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
const fillsOf = ({ marketEvents }: Outcome): number => marketEvents.filter(({ type }) => type === "fill").length;
const greedy = defineModule({ id: 200, name: "greedy", version: 1, operations: { idle: {} } });

/** While `use.isOn`, the last hook leaves only the least work. */
function openFixture(later = []) {
  const use = { isOn: false };
  const state = implement(greedy, ({ work }) => ({
    operations: { idle: () => "ok" },
    beginBlock: () => (use.isOn ? work.block.count(work.block.left) : undefined),
  }));
  const fixture = new MarginFixture({ revision: 1, terms: { capUnits: 2 ** 29 }, later: [...later, { state, parameters: {} }] });
  return { fixture, use, total: () => fixture.ledger.query("work").total };
}

/** Alice offers 20 lots in each of so many thousand orders. */
function fillBook(fixture: MarginFixture, market: number, thousands: number): void {
  for (let subaccount = 0; subaccount < thousands; subaccount++) {
    fixture.open("alice", 10_000, subaccount);
    fixture.must(["alice", ...times(1_000, () => order("sell", 20, START_PRICE, { market, subaccount, mode: "postOnly" }))]);
  }
  fixture.open("bob", 10 ** 6);
}

t.test("X140: a taker trades as far as the block's work goes, and always once", async (t) => {
  const { fixture, use, total } = openFixture();
  fillBook(fixture, BTC, 8);
  fixture.addTwin();
  const sweep = (orders: number): Plan => ["bob", order("buy", 20 * orders, START_PRICE, { mode: "immediateOrCancel" })];
  t.equal(fillsOf(fixture.must(sweep(3_000))), 3_000);
  use.isOn = true;
  const outcome = fixture.must(sweep(3_000), sweep(1));
  // Three eighths of the 196,526 that the transactions leave, at 32 each, and the first trade of each taker.
  t.equal(fillsOf(outcome), 2_304);
  t.ok(total() <= BLOCK_TOTAL_WORK);
});

t.test("X141: an auction that does not fit waits, and a later block reserves its work", async (t) => {
  const { fixture, use } = openFixture();
  fillBook(fixture, BTC, 70);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 100 }]);
  use.isOn = true;
  const burning: Plan = ["carol", [gasSlot(8_000)]];
  t.equal(fillsOf(fixture.run([["bob", order("buy", 20, START_PRICE)], burning], 200)), 0);
  fixture.addTwin();
  t.equal(fillsOf(fixture.must(burning)) + fillsOf(fixture.must(burning)), 1);
});

t.test("X142: shards share the block's work", async (t) => {
  const parameters = { count: 4, planner: idOf("venue"), noticeMs: 1, gapMs: 1 };
  const { fixture, use, total } = openFixture([{ state: shardsState, parameters }]);
  const markets = [1, 2, 3].map((shard) => ETH + shard);
  const fund = (name: string, subaccount: number, asset: number): Plan => [
    name,
    { type: "subaccountOpen", subaccount },
    { type: "deposit", subaccount, asset, grains: 3 * 10 ** 12 },
    ...[1, 2, 3].map((to) => slotsOf(shards, "transfer", { subaccount, toSubaccount: subaccount, from: 0, to, asset, grains: 10 ** 12 })),
  ];
  fixture.must(fund("bob", 0, USD), ...times(7, (subaccount) => fund("alice", subaccount, COIN)));
  for (const market of markets) {
    fixture.must(["venue", { type: "marketOpen", market, base: COIN, quote: USD, lot: 10_000, tickValue: 100 }]);
    fixture.must(["venue", slotsOf(shards, "move", { market, to: market - ETH })]);
    fixture.run([], 2);
    const sales = (subaccount: number) => times(1_000, () => order("sell", 20, START_PRICE, { market, subaccount, mode: "postOnly" }));
    fixture.must(...times(7, (subaccount): Plan => ["alice", ...sales(subaccount)]));
  }
  fixture.addTwin();
  const sweep = (): Plan => ["bob", ...markets.map((market) => order("buy", 70_000, START_PRICE, { market, mode: "immediateOrCancel" }))];
  t.equal(fillsOf(fixture.must(sweep())), 10_500);
  use.isOn = true;
  const fills = fillsOf(fixture.must(sweep()));
  t.ok(fills > 3_000 && fills < 10_500 && 12 * fills < CLOSING_WORK_MIN, `${fills} trades`);
  t.ok(total() <= BLOCK_TOTAL_WORK);
});

t.test("X143: marks wait in a block whose signatures leave no work for valuing the accounts", async (t) => {
  const { fixture } = openFixture();
  fixture.open("alice", 1_000).open("bob", 1_000).trade("alice", "bob", 100);
  fixture.report({ [BTC]: START_PRICE + 10 });
  fixture.addTwin();
  // No voter would accept so many signatures. They stand for a full block on a chain with a million accounts.
  const idle = times(25_000, (): Plan => ["carol", [gasSlot(1)]]);
  fixture.run(idle, 1_000);
  t.match(fixture.contract(), { mark: START_PRICE, status: "live" }, "one block may trade at the old marks");
  fixture.run(idle);
  t.match(fixture.contract(), { mark: START_PRICE, status: "stale" });
  fixture.run();
  t.match(fixture.contract(), { mark: START_PRICE + 10, status: "live" });
});

t.test("X141: of the auctions that have waited, the oldest is first, and only that one may overdraw a block", async (t) => {
  const { fixture, use } = openFixture();
  const bids = [BTC, ETH].map((market): Plan => ["bob", order("buy", 20, START_PRICE, { market })]);
  fillBook(fixture, BTC, 8);
  for (let subaccount = 0; subaccount < 8; subaccount++)
    fixture.must(["alice", ...times(900, () => order("sell", 20, START_PRICE, { market: ETH, subaccount, mode: "postOnly" }))]);
  for (const market of [ETH, BTC]) fixture.run([["venue", { type: "marketSet", market, state: "open", batchMs: 100 }]], 10);
  if (fixture.ledger.height % 2 === 1) fixture.run();
  use.isOn = true;
  const marketsOf = ({ marketEvents }: Outcome) => marketEvents.flatMap((event) => (event.type === "fill" ? [event.market] : []));
  // At odd heights the hook has taken all work before the auctions ask.
  t.same(marketsOf(fixture.run(bids)), []);
  t.same(marketsOf(fixture.run([], 200)), []);
  t.same([marketsOf(fixture.run()), marketsOf(fixture.run())], [[ETH], [BTC]]);
});

t.test("X144: an auction ends the further orders of large accounts, and keeps first, small and distant ones", async (t) => {
  const fixture = new OptionsFixture({ revision: 1, marketLimits: { auctionWeightMax: 32 } });
  const series = fixture.list({ hasFuture: false, kinds: "calls", strikes: times(8, (at) => 9_000 + 20 * at) });
  for (const name of ["alice", "bob", "carol", "dave"]) fixture.open(name, 100_000);
  // Their weight is 3.
  for (const name of ["alice", "carol"]) fixture.must([name, ...series.map((market) => order("buy", 1_000, 100, { market }))]);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 100 }]);
  const sale = (above: number) => order("sell", 20, START_PRICE + above);
  fixture.must(["alice", ...times(6, () => sale(0)), sale(50)], ["carol", sale(1), sale(2)], ["dave", sale(3), sale(4)]);
  fixture.addTwin();
  const outcome = fixture.run([["bob", order("buy", 1_000, START_PRICE + 10)]], 200);
  const ended = outcome.marketEvents.flatMap((event) => (event.type === "gone" ? [[event.why, event.price - START_PRICE]] : []));
  t.same(
    ended,
    [0, 0, 2].map((above) => ["room", above]),
  );
  t.equal(fillsOf(outcome), 7);
});

t.test("X132: a large account's trades at the midpoint use the allowance for weights, and then capacity", async (t) => {
  const meet = (revision: number, buyer: string) => {
    const fixture = new OptionsFixture({ revision, marketLimits: { tradesMax: 20 }, chain: { sealingSuite: 1 } });
    const series = fixture.list({ hasFuture: false, kinds: "calls", strikes: times(8, (at) => 9_000 + 20 * at) });
    for (const name of ["alice", "bob", "carol", "dave"]) fixture.open(name, 100_000);
    // Her weight is 3.
    fixture.must(["alice", ...series.map((market) => order("buy", 1_000, 100, { market }))]);
    fixture.must(["carol", order("buy", 2_000, START_PRICE - 5), order("sell", 2_000, START_PRICE + 5)]);
    const take = (side, size) => order(side, size, START_PRICE, { mode: "immediateOrCancel" });
    const takers = runSealed(fixture, [
      [buyer, take("buy", 2_000)],
      ["bob", ...times(100, () => take("sell", 20))],
    ]);
    return { fills: takers.filter((taker) => taker === "both").length, work: revision === 0 ? 0 : fixture.ledger.query("work").total };
  };
  const large = meet(1, "alice");
  const small = meet(1, "dave");
  t.same([meet(0, "alice").fills, small.fills], [100, 100]);
  // Ten trades use the allowance of 20, and seven the capacity of 20.
  t.equal(large.fills, 17);
  t.ok(large.work - small.work >= 17 * 2 * 10, `the block counts their weights: ${large.work} against ${small.work}`);
});

t.test("X145: a move between shards waits for a block that has its work", async (t) => {
  const { fixture, total } = openFixture([{ state: shardsState, parameters: { count: 2, planner: idOf("venue"), noticeMs: 1, gapMs: 1 } }]);
  const market = ETH + 1;
  fixture.must(["venue", { type: "marketOpen", market, base: COIN, quote: USD, lot: 10_000, tickValue: 100 }]);
  fixture.must(["venue", slotsOf(shards, "move", { market, to: 1 })]);
  const hasMoved = ({ result }: Outcome) => (result.moduleEvents ?? []).some(({ module }) => module === shards.id);
  t.notOk(hasMoved(fixture.run(times(17_500, (): Plan => ["carol", [gasSlot(1)]]))));
  fixture.addTwin();
  t.ok(hasMoved(fixture.run()));
  t.ok(total() >= 2 ** 19);
});
