/** X237, the dead man's switch by time, and X238, reductions that keep their place. Each is a rule of the markets, and is
 *  tested for spot and for a perpetual. */

import t from "tap";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { placesIn } from "../../markets/node/event_scan.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { BTC, COIN, DOLLAR, type FixtureOptions, idOf, MarginFixture, order, SPOT, USD } from "../sim/fixture.ts";

const NAMES = ["alice", "bob", "carol"];

function fixtureFor(market: number, options: FixtureOptions = {}): MarginFixture {
  const fixture = new MarginFixture({ revision: 1, ...options });
  const deposits = [USD, COIN].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: 10_000 * DOLLAR }) as const);
  for (const name of NAMES) {
    if (market === SPOT) fixture.must([name, { type: "subaccountOpen", subaccount: 0 }, ...deposits]);
    else fixture.open(name, 10_000);
  }
  fixture.addTwin();
  return fixture;
}

const ask = (market: number, id: number, size = 100) => order("sell", size, 10_000, { market, id });
const reduce = (market: number, id: number, keptSize: number, openSize = 0) =>
  ({ type: "cancel", subaccount: 0, market, id, openSize, keptSize }) as const;
const timer = (timeMs: number) => ({ type: "cancelAfterTime", subaccount: 0, timeMs }) as const;
const endsOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "gone" ? [`${event.id} ${event.why}`] : []));
const salesOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "fill" ? [`${event.seller.id}: ${event.size}`] : []));
const subaccountOf = ({ ledger }: MarginFixture, name: string) => marketsOf(ledger).subaccount({ owner: idOf(name), number: 0 });

function serve(fixture: MarginFixture, rights: "cancel" | "trade", market: number): void {
  fixture.must(
    ["dave", { type: "agentServe", owner: idOf("alice"), subaccount: 0 }],
    ["alice", { type: "agentSet", subaccount: 0, key: idOf("dave"), rights, market, tillMs: 0 }],
  );
}

for (const [name, market] of Object.entries({ spot: SPOT, perpetual: BTC })) {
  t.test(`X237, ${name}: orders end on time with their sender dead, also after a restart`, async (t) => {
    const fixture = fixtureFor(market);
    const timeMs = fixture.timeMs + 101;
    fixture.must(["alice", ask(market, 1), timer(timeMs)]);
    t.match(subaccountOf(fixture, "alice"), { cancelAfter: 0, cancelAfterMs: timeMs });
    fixture.addTwin();
    t.same(endsOf(fixture.run([], 99)), []);
    const late = fixture.run([["alice", timer(timeMs + 500)]]);
    t.same([fixture.timeMs, endsOf(late)], [timeMs, ["1 silence"]], "a renewal at that time is too late");
  });

  t.test(`X238, ${name}: a smaller size keeps its place, and frees what the rest has reserved`, async (t) => {
    const fixture = fixtureFor(market);
    const [{ place }] = fixture.must(["alice", ask(market, 1)]).marketEvents;
    fixture.must(["bob", ask(market, 2)]);
    const { marketEvents, result } = fixture.must(["alice", reduce(market, 1, 40, 100)]);
    t.match(marketEvents, [{ type: "rested", id: 1, size: 40, place, isReduced: true }]);
    t.equal(placesIn(result.events.bytes), undefined, "the node's index of times has no new place");
    t.same(marketsOf(fixture.ledger).book({ market, depth: 1 }).asks, [{ price: 10_000, size: 140, orders: 2 }]);
    if (market === SPOT) t.match(subaccountOf(fixture, "alice").holdings, [{}, { reserved: 400_000 }]);
    else t.match(fixture.health("alice").positions, [{ sells: 40 }]);
    const outcome = fixture.must(["carol", order("buy", 50, 10_000, { market })], ["alice", reduce(market, 1, 30)]);
    t.same(salesOf(outcome), ["1: 30", "2: 20"], "it also beats a taker of its block");
  });
}

t.test("X237: after a stall or in a halted market, the switch fires before anything trades", async (t) => {
  const fixture = fixtureFor(SPOT);
  fixture.must(["alice", ask(SPOT, 1), timer(fixture.timeMs + 5_000)]);
  const after = fixture.run([["bob", order("buy", 100, 10_000, { market: SPOT, mode: "immediateOrCancel", id: 2 })]], 3_600_000);
  t.same(endsOf(after), ["1 silence", "2 unfilled"]);
  fixture.must(["alice", ask(SPOT, 3), timer(fixture.timeMs + 50)]);
  fixture.must(["venue", { type: "marketSet", market: SPOT, state: "cancelsOnly" }]);
  t.same(endsOf(fixture.run([], 100)), ["3 silence"]);
});

t.test("X237: a subaccount has one switch, by height or by time", async (t) => {
  const fixture = fixtureFor(SPOT);
  const byHeight = (blocks: number) => ({ type: "cancelAfter", subaccount: 0, height: fixture.ledger.height + blocks }) as const;
  fixture.must(["alice", ask(SPOT, 1), byHeight(2)], ["bob", ask(SPOT, 2), timer(fixture.timeMs + 50)]);
  fixture.must(["alice", timer(fixture.timeMs + 250)], ["bob", byHeight(4)]);
  const ends = Array.from({ length: 4 }, () => endsOf(fixture.run([], 100)));
  t.same(ends, [[], [], ["1 silence"], ["2 silence"]]);
  fixture.must(["alice", ask(SPOT, 1), timer(fixture.timeMs + 50), timer(0)]);
  t.same(endsOf(fixture.run([], 100)), []);
});

t.test("X237, X132: switches beyond the block's budget wait, and their orders cannot trade or return", async (t) => {
  const fixture = fixtureFor(SPOT, { marketLimits: { endsMax: 1 } });
  fixture.must(...NAMES.map((name, index) => [name, ask(SPOT, index), timer(fixture.timeMs + 50)] as const));
  const deposit = { type: "deposit", subaccount: 0, asset: USD, grains: 1_000 * DOLLAR } as const;
  const taker = order("buy", 300, 10_000, { market: SPOT, mode: "immediateOrCancel", id: 9 });
  const plans = [
    ["carol", timer(fixture.timeMs + 9_000)] as const,
    ["erin", { type: "subaccountOpen", subaccount: 0 }, deposit, taker] as const,
  ];
  t.same(endsOf(fixture.run(plans, 100)), ["0 silence", "2 cancelled", "1 silence", "9 unfilled"]);
});

t.test("X237, X238: refusals, an agent's rights, and revision 0", async (t) => {
  const fixture = fixtureFor(SPOT);
  fixture.must(["alice", ask(SPOT, 1)]);
  const codes = (name: string, ...operations) => fixture.run(operations.map((each) => [name, each])).codes;
  t.same(codes("alice", timer(fixture.timeMs + 1), timer(2 ** 52)), ["endPassed", "integerTooLarge"]);
  t.same(codes("alice", reduce(SPOT, 1, 100), reduce(SPOT, 1, 50, 99), reduce(SPOT, 1, 9)), [
    "openSizeDiffers",
    "openSizeDiffers",
    "orderTooSmall",
  ]);
  serve(fixture, "cancel", ALL_MARKETS);
  t.same(codes("dave", reduce(SPOT, 1, 50), timer(0)), ["ok", "noRight"]);
  serve(fixture, "trade", SPOT);
  t.same(codes("dave", timer(0)), ["noRight"], "the switch ends the orders of all markets");
  const old = fixtureFor(SPOT, { revision: 0 });
  t.same(old.run([ask(SPOT, 1), reduce(SPOT, 1, 50), timer(0)].map((each) => ["alice", each])).codes, [
    "ok",
    "reservedField",
    "optionUnknown",
  ]);
});

t.test("X238: a quote keeps its place with a smaller size, and not with a larger one or in revision 0", async (t) => {
  const quote = (askSize: number) =>
    ({ type: "quote", subaccount: 0, market: SPOT, layer: 0, bid: 0, bidSize: 0, ask: 10_000, askSize, tillMs: 0, number: 0 }) as const;
  for (const [revision, size, isFirst] of [
    [1, 50, true],
    [1, 101, false],
    [0, 50, false],
  ] as const) {
    const fixture = fixtureFor(SPOT, { revision });
    for (const plan of [["alice", quote(100)] as const, ["bob", ask(SPOT, 2)] as const, ["alice", quote(size)] as const])
      fixture.must(plan);
    t.equal(salesOf(fixture.must(["carol", order("buy", 20, 10_000, { market: SPOT })]))[0] !== "2: 20", isFirst, `${revision}, ${size}`);
  }
});

t.test("X238, X22: in an auction, a large size wins no place for a small order; in a halted market it stays", async (t) => {
  const fixture = fixtureFor(SPOT);
  const auctionAtMs = fixture.timeMs + 1_000;
  fixture.must(["venue", { type: "marketSet", market: SPOT, state: "open", auctionAtMs }]);
  fixture.must(["alice", ask(SPOT, 1, 5_000)], ["bob", ask(SPOT, 2)]);
  fixture.must(["alice", reduce(SPOT, 1, 50)], ["carol", order("buy", 100, 10_000, { market: SPOT })]);
  fixture.must(["venue", { type: "marketSet", market: SPOT, state: "cancelsOnly", auctionAtMs }]);
  t.match(fixture.must(["alice", reduce(SPOT, 1, 40)]).marketEvents, [{ type: "rested", size: 40, isReduced: true }]);
  t.same(salesOf(fixture.run([["venue", { type: "marketSet", market: SPOT, state: "open" }]])), ["2: 100"]);
});
