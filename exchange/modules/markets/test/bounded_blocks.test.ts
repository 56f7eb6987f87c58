/** X132 to X134: what one block may do in the markets from revision 1 on, with budgets of a few orders. A twin that starts from a snapshot
 *  must reach the same roots. */

import t from "tap";
import { gasSlot } from "../../../../types/fees/work.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { BTC, COIN, DOLLAR, idOf, MarginFixture, type Outcome, op, order, type Plan, SPOT, USD } from "../../margin/sim/fixture.ts";
import { balanceOf } from "../../margin/sim/invariants.ts";
import { FAR_MS, OptionsFixture, optionsOp } from "../../options/test/options_fixture.ts";
import type { MarketLimits } from "../limits.ts";

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
const sale = (fields = {}) => order("sell", 20, 10_000, { market: SPOT, mode: "postOnly", ...fields });
const purchase = (size: number, fields = {}) => order("buy", size, 10_000, { market: SPOT, mode: "immediateOrCancel", ...fields });
const CANCEL_ALL = { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" } as const;

/** The reasons of a block's `gone` events, and "fill" for each trade. */
const endsOf = ({ marketEvents }: Outcome): string[] =>
  marketEvents.flatMap((event) => (event.type === "gone" ? [event.why] : event.type === "fill" ? ["fill"] : []));
const countOf = (outcome: Outcome, end: string): number => endsOf(outcome).filter((each) => each === end).length;

function openSpot(revision: number, marketLimits: Partial<MarketLimits> = { endsMax: 4 }): MarginFixture {
  const fixture = new MarginFixture({ revision, marketLimits, accountDeposit: 1_000n });
  const deposits = [USD, COIN].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: 10 ** 12 }) as const);
  fixture.must(...["alice", "bob", "carol", "dave"].map((name): Plan => [name, { type: "subaccountOpen", subaccount: 0 }, ...deposits]));
  return fixture;
}

t.test("X132: a mass cancel ends what fits, marks the rest, and settles beyond the budget only for gas", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = openSpot(revision);
    const makers = ["alice", "bob", "carol"];
    fixture.must(...makers.map((name): Plan => [name, ...times(20, sale)]));
    fixture.addTwin();
    const outcome = fixture.run(makers.map((name): Plan => [name, CANCEL_ALL, sale({ price: 10_500 })]));
    t.same(outcome.codes, ["ok", "ok", revision === 0 ? "ok" : "cancelTooCostly"]);
    t.equal(countOf(outcome, "cancelled"), revision === 0 ? 60 : 40);
    t.equal(countOf(fixture.run(), "cancelled"), revision === 0 ? 0 : 20, "the next block ends the marked orders");
  }
  const fixture = openSpot(1);
  fixture.must(...["alice", "bob", "carol"].map((name): Plan => [name, ...times(20, sale)]));
  const paid = fixture.must(["alice", CANCEL_ALL], ["bob", CANCEL_ALL, sale()], ["carol", CANCEL_ALL, sale(), [gasSlot(10)]]);
  t.equal(countOf(paid, "cancelled"), 60, "12 gas and the 64 work of a transaction pay for 20 orders");
});

t.test("X132: a taker cancels only so many expired orders, and none of the others trades", async (t) => {
  const fixture = openSpot(1);
  fixture.must(["alice", ...times(20, () => sale({ tillMs: fixture.timeMs + 100 })), sale({ price: 10_001 })]);
  fixture.addTwin();
  const take = (afterMs: number) => fixture.run([["bob", purchase(20, { price: 10_001 })]], afterMs);
  // Four end before the block, four for the block's takers, and one for the order that has arrived.
  t.same(endsOf(take(100)), [...times(9, () => "time"), "room"]);
  t.same(endsOf(take(1)), [...times(9, () => "time"), "room"]);
  t.same(endsOf(take(1)), ["time", "time", "fill"]);
});

t.test("X132: a fillOrKill order that would have to cancel too many orders gets nothing", async (t) => {
  const fixture = openSpot(1);
  fixture.must(["bob", sale()], ["alice", ...times(6, () => sale({ price: 10_001 }))], ["carol", sale({ price: 10_002 })]);
  t.same(endsOf(fixture.run([["alice", purchase(40, { price: 10_002, mode: "fillOrKill" })]])), ["room"]);
});

t.test("X132: an auction without room for its cancels runs again, and expired orders never trade", async (t) => {
  const fixture = openSpot(1);
  fixture.must(["venue", { type: "marketSet", market: SPOT, state: "open", batchMs: 100 }]);
  fixture.must(
    ["alice", ...times(12, () => sale({ price: 9_990, tillMs: fixture.timeMs + 50 }))],
    ["carol", sale()],
    ["bob", purchase(20)],
  );
  fixture.addTwin();
  t.same(
    endsOf(fixture.run([], 200)),
    times(8, () => "time"),
  );
  const outcome = fixture.run();
  t.same(endsOf(outcome), [...times(4, () => "time"), "fill"]);
  t.match(outcome.marketEvents.at(-1), { price: 10_000 });
});

t.test("X132: subaccounts without orders count among the expiries of a block", async (t) => {
  const fixture = openSpot(1, { endsMax: 2 });
  const names = ["alice", "bob", "carol"];
  const height = fixture.ledger.height + 1;
  fixture.must(...names.map((name): Plan => [name, { type: "cancelAfter", subaccount: 0, height }]), ["carol", sale()]);
  t.same([endsOf(fixture.run()), endsOf(fixture.run())], [[], ["silence"]]);
});

t.test("X132, X18: a new cancelAfter does not bring back the orders that wait for their turn to end", async (t) => {
  const fixture = openSpot(1, { endsMax: 1 });
  const cancelAfter = (blocks: number) => ({ type: "cancelAfter", subaccount: 0, height: fixture.ledger.height + blocks }) as const;
  fixture.must(["alice", cancelAfter(1)], ["carol", cancelAfter(1), sale()]);
  fixture.addTwin();
  const outcome = fixture.must(["carol", cancelAfter(100), sale({ price: 10_001 })], ["bob", purchase(40, { price: 10_001 })]);
  t.same(endsOf(outcome), ["cancelled", "fill", "unfilled"]);
  t.match(
    outcome.marketEvents.find(({ type }) => type === "fill"),
    { price: 10_001 },
  );
});

t.test("X132, X43: a forced order gets past expired orders when the block has no cancels left", async (t) => {
  const fixture = new MarginFixture({ revision: 1, jump: "10%", marketLimits: { endsMax: 1 } });
  fixture.open("alice", 103).open("bob", 10_000).open("dave", 10_000).trade("alice", "dave", 1_000);
  fixture.report({ [BTC]: 9_400 });
  const bid = (price: number, tillMs: number) => order("buy", 1_000, price, { mode: "postOnly", tillMs });
  fixture.must(["bob", ...times(6, () => bid(9_400, fixture.timeMs + 100)), bid(9_399, 0)]);
  fixture.addTwin();
  t.same(endsOf(fixture.run([], 1_000)), [...times(6, () => "time"), "fill"]);
  t.equal(fixture.sizeOf("alice"), 0);
});

t.test("X132: a contract with many orders is settled over several blocks", async (t) => {
  const fixture = new MarginFixture({ revision: 1, marketLimits: { endsMax: 4 } });
  fixture.open("alice", 1_000).open("bob", 1_000).trade("alice", "bob", 100);
  fixture.must(["alice", ...times(10, () => order("buy", 20, 9_900))], ["venue", { type: "marketSet", market: BTC, state: "open" }]);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "cancelsOnly" }, op("settleContract", { market: BTC })]);
  fixture.addTwin();
  const blocks = times(3, () => fixture.run());
  t.same(
    blocks.map((block) => countOf(block, "marketClosed")),
    [4, 4, 2],
  );
  t.same(
    blocks.map(({ events }) => events.some(({ name }) => name === "contractSettled")),
    [false, false, true],
  );
});

t.test("X132: a series whose orders wait to end does not trade, and is removed after the last one", async (t) => {
  const fixture = new OptionsFixture({ revision: 1, marketLimits: { endsMax: 2 } });
  const [market = 0] = fixture.list({ strikes: [] });
  fixture.open("alice", 5_000).open("bob", 5_000).tradeIn(market, ["alice", "bob"], 100);
  fixture.must(["alice", ...times(5, () => order("sell", 20, 10_010, { market }))]);
  const closing = fixture.must(
    ["bob", order("buy", 20, 10_010, { market })],
    ["venue", optionsOp("settleExpiry", { perpetual: BTC, expiryMs: FAR_MS })],
  );
  t.same(endsOf(closing), ["marketClosed"]);
  fixture.addTwin();
  t.same(
    times(4, () => [countOf(fixture.run(), "marketClosed"), fixture.series(market) !== undefined]),
    [
      [2, true],
      [2, true],
      [1, false],
      [0, false],
    ],
  );
});

t.test("X133: orders that are spread over many series leave room for others", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = new OptionsFixture({ revision, marketLimits: { ordersMax: 256, ordersCrowded: 224 } });
    const series = fixture.list({ hasFuture: false, kinds: "calls", strikes: times(16, (at) => 15_000 + 100 * at) });
    fixture.open("bob", 100_000).open("carol", 100_000);
    const sales = (count: number): Plan => [
      "bob",
      ...times(count, (at) => order("sell", 100, 1_000, { market: series[at % 16] as number, mode: "postOnly" })),
    ];
    fixture.must(sales(256));
    fixture.addTwin();
    const codes = times(3, () => fixture.run([sales(32), ["carol", order("buy", 100, 9_990)]]).codes[1]);
    t.same(
      codes,
      times(3, () => (revision === 0 ? "noRoom" : "ok")),
    );
  }
});

t.test("X134: beyond the free holdings a new one costs its sender a fee, and cancelAll adds none", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = openSpot(revision, { freeHoldingsMax: 9 });
    const balance = (): bigint => balanceOf(fixture.ledger, { account: idOf("alice"), asset: USD });
    const holdings = () => fixture.ledger.query("tableSizes").find(({ table }) => table === "holdings")?.count ?? 0;
    const effectOf = (operation: Plan[1]): [bigint, number] => {
      const money = balance();
      const rows = holdings();
      fixture.must(["alice", operation]);
      return [money - balance(), holdings() - rows];
    };
    fixture.must(["alice", { type: "subaccountOpen", subaccount: 1 }]);
    const fee = revision === 0 ? 0n : 1_000n;
    const deposit = { type: "deposit", subaccount: 1, asset: COIN, grains: DOLLAR } as const;
    t.same(
      [effectOf(deposit), effectOf(deposit)],
      [
        [fee, 1],
        [0n, 0],
      ],
    );
    t.same(effectOf(sale({ subaccount: 1 })), [fee, 1], "an order opens the holding that it will be paid into");
    t.same(effectOf({ ...CANCEL_ALL, market: SPOT, number: 5 }), [0n, revision === 0 ? 1 : 0]);
  }
});

t.test("X134, X76: where holdings have a fee, a refused order does not take back what it has settled", async (t) => {
  const fixture = openSpot(1, { freeHoldingsMax: 9, blockScansMax: 0 });
  fixture.must(["alice", sale()]);
  const { codes } = fixture.run([
    ["alice", CANCEL_ALL],
    ["alice", sale({ size: 1 })],
    ["alice", sale()],
  ]);
  t.same(codes, ["ok", "orderTooSmall", "ok"]);
});
