/** X162: which orders set the funding rate. X163: whom deleveraging takes first. Each case shows revision 0 too. */

import t from "tap";
import { REVISIONS } from "../../../../types/revisions.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { state as guards } from "../../guards/state/index.ts";
import { about } from "../../guards/test/guards_fixture.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../guards/wire/limits.ts";
import { BTC, DOLLAR, ETH, type FixtureOptions, idOf, MarginFixture, op, order, type Plan } from "./margin_fixture.ts";

const bid = (size: number, price: number, fields = {}) => order("buy", size, price, { mode: "postOnly", ...fields });
/** For 8 hours, at a premium of so many ticks. */
const rateAt = (ticks: number): number => 100 * ticks - 500;

/** An honest maker bids 0.2 % above the mark, and asks 1 % above it. */
function openBook(options: FixtureOptions): MarginFixture {
  const fixture = new MarginFixture({ later: [{ state: guards, parameters: DEFAULT_GUARD_PARAMETERS }], ...options });
  fixture.open("alice", 100_000).open("bob", 100_000).open("carol", 1_200);
  fixture.must(["alice", bid(50_000, 10_020), order("sell", 50_000, 10_100, { mode: "postOnly" })]);
  return fixture;
}

function rateOf(fixture: MarginFixture): number {
  fixture.second();
  fixture.second();
  return fixture.contract().fundingPpm;
}

t.test("X162: an order counts once it has rested for a second", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = openBook({ revision });
    t.equal(rateOf(fixture), rateAt(20));
    fixture.must(["carol", bid(10_000, 10_050)]);
    fixture.addTwin();
    fixture.second();
    t.equal(fixture.contract().fundingPpm, rateAt(revision === 0 ? 50 : 20));
    fixture.second();
    t.equal(fixture.contract().fundingPpm, rateAt(50));
  }
});

const CANCEL_BIDS = { type: "cancelAll", subaccount: 0, market: BTC, sides: "buy" } as const;
const quote = (price: number, bidSize: number) =>
  ({ type: "quote", subaccount: 0, market: BTC, layer: 0, bid: price, bidSize, ask: 0, askSize: 0, tillMs: 0, number: 0 }) as const;

/** The rates of three seconds with four blocks each, of which `plansOf` fills the last three. */
function ratesWith(fixture: MarginFixture, plansOf: (block: number) => readonly Plan[]): number[] {
  return [0, 1, 2].map(() => {
    for (const block of [0, 1, 2]) fixture.run(plansOf(block), 200);
    if (fixture.twins.length === 0) fixture.addTwin();
    fixture.second();
    return fixture.contract().fundingPpm;
  });
}

t.test("X156: a maker that replaces its bids in every block counts at its worst prices, also if dust fills them", async (t) => {
  const dust = (): Plan => ["bob", order("sell", 10, 10_000, { mode: "immediateOrCancel" })];
  const quoting = openBook({ revision: 1 });
  rateOf(quoting);
  quoting.must(["alice", CANCEL_BIDS, quote(10_020, 50_000)]);
  t.same(
    ratesWith(quoting, (block) => [["alice", quote([10_030, 10_018, 10_025][block] as number, 50_000)], dust()]),
    [18, 18, 18].map(rateAt),
  );
  const placing = openBook({ revision: 1 });
  rateOf(placing);
  const rates = ratesWith(placing, (block) => [["alice", CANCEL_BIDS, bid(20_000, 10_010 + block), bid(5_010, 10_030 + block)], dust()]);
  // In the first second only the better bid has replaced one.
  t.same(rates, [10, 20, 20].map(rateAt));
});

const LATE_BIDS: Readonly<Record<string, (block: number) => readonly Plan[1][]>> = {
  "its price rises in the last block": (block) => [quote(block === 2 ? 10_050 : 10_001, 10_000)],
  "it grows in the last block": (block) => [block === 2 ? quote(10_050, 10_000) : quote(10_020, 10)],
  "it is missing in one block": (block) => [quote(10_050, block === 1 ? 0 : 10_000)],
  "it enters behind the takers": () => [CANCEL_BIDS, order("buy", 10_000, 10_050)],
  "its loss limit refuses the fill": (block) => [about("setLimits", "carol", { lossUnits: 1 }), quote(10_097 + block, 10_000)],
};

for (const [why, operationsOf] of Object.entries(LATE_BIDS)) {
  t.test(`X156: a bid that is replaced neither raises nor lowers the rate if ${why}`, async (t) => {
    const fixture = openBook({ revision: 1 });
    rateOf(fixture);
    const rates = ratesWith(fixture, (block) => [["carol", ...operationsOf(block)]]);
    t.same(rates, [20, 20, 20].map(rateAt));
    t.match(fixture.health("carol").positions, [{ buys: 10_000 }]);
  });
}

const PHANTOMS: Readonly<Record<string, (fixture: MarginFixture) => unknown>> = {
  "its loss limit refuses the fill": (fixture) =>
    fixture.must(["carol", about("setLimits", "carol", { lossUnits: 1 }), bid(10_000, 10_099)]),
  "the fill would lack margin": (fixture) => fixture.must(["carol", bid(10_000, 10_099), op("withdraw", { grains: 200 * DOLLAR })]),
  "it is reduce-only, and the position is gone"(fixture) {
    fixture.trade("bob", "carol", 10_000, { price: 10_050 });
    fixture.must(["carol", bid(10_000, 10_030, { isReduceOnly: true })]);
    fixture.trade("carol", "bob", 10_000, { price: 10_050 });
  },
};

for (const [why, place] of Object.entries(PHANTOMS)) {
  t.test(`X162: a bid sets nothing if ${why}`, async (t) => {
    const [before, after] = [0, 1].map((revision) => {
      const fixture = openBook({ revision });
      place(fixture);
      return rateOf(fixture);
    });
    t.ok(before > rateAt(20), "in revision 0 it does");
    t.equal(after, rateAt(20));
  });
}

t.test("X162, X132: a cancelled bid that waits to end sets nothing", async (t) => {
  const fixture = openBook({ revision: 1, marketLimits: { blockScansMax: 0, endsMax: 1 } });
  fixture.must(["bob", bid(100, 9_000)], ["carol", bid(10_000, 10_050)]);
  t.equal(rateOf(fixture), rateAt(50));
  fixture.report();
  fixture.must(...["bob", "carol"].map((name): Plan => [name, { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" }]));
  fixture.run([], 1_000);
  t.match(fixture.health("carol").positions, [{ buys: 10_000 }], "it is still in the book");
  t.equal(fixture.contract().fundingPpm, rateAt(20));
});

t.test("X162: dust in front of the makers only adds to the premium", async (t) => {
  const [before, after] = [0, 1].map((revision) => {
    const fixture = openBook({ revision });
    fixture.must(["carol", ...Array.from({ length: 64 }, (_, level) => bid(10, 10_021 + level))]);
    return rateOf(fixture);
  });
  t.same([before, after], [100, rateAt(20) + (100 * 10 * 32 * 65) / 10_000]);
});

t.test("X162: orders that cannot trade and use up the work of a second are ended", async (t) => {
  const fixture = openBook({ revision: 1, limits: { impactOwnWork: 4, impactSharedWork: 16 } });
  fixture.must(["carol", about("setLimits", "carol", { lossUnits: 1 }), ...Array.from({ length: 12 }, () => bid(500, 10_099))]);
  t.same([rateOf(fixture), fixture.health("carol").positions], [100, []]);
  fixture.second();
  t.equal(fixture.contract().fundingPpm, rateAt(20));
});

t.test("X162: so are those that use it up in an earlier contract", async (t) => {
  const fixture = openBook({ revision: 1, limits: { impactOwnWork: 4, impactSharedWork: 17 } });
  const dust = Array.from({ length: 2 }, () => bid(10, 10_099, { market: ETH }));
  fixture.must(["bob", ...dust], ["alice", bid(50_000, 10_020, { market: ETH })]);
  fixture.must(["alice", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }]);
  fixture.must(["carol", about("setLimits", "carol", { lossUnits: 1 }), ...Array.from({ length: 12 }, () => bid(500, 10_099))]);
  rateOf(fixture);
  t.same([fixture.contract(ETH).fundingPpm, fixture.health("carol").positions], [100, []]);
});

/** Carol is long 100,000 without leverage. Alice and Bob are one person, with 400,000 on both sides. Then the index rises by a half. */
function jump(revision: number, { alice = 41_000, price = 10_000 } = {}): Record<"pair" | "honest", number> {
  const fixture = new MarginFixture({ revision, jump: "5%" });
  fixture.must(["venue", op("giveToFund", { market: BTC, grains: 20_000 * DOLLAR })]);
  fixture.open("carol", 100_000).open("dave", 200_000).open("alice", alice).open("bob", 40_000);
  fixture.trade("carol", "dave", 100_000);
  fixture.trade("alice", "bob", 400_000, { price });
  for (let second = 0; second < 4; second++) fixture.second({ [BTC]: 15_000 });
  const equityOf = (name: string): number => Math.round(fixture.health(name).equity / DOLLAR);
  return { pair: equityOf("alice") + equityOf("bob") - alice - 40_000, honest: equityOf("carol") - 100_000 };
}

t.test("X163: a leveraged pair is deleveraged first, and gains only what the fund has above its floor", async (t) => {
  t.match(jump(1), { pair: 5_000, honest: 50_000 });
  t.match(jump(0), { pair: 36_000, honest: 19_000 });
});

t.test("X163: a pair with less leverage than the others gains no more than the manual's bound", async (t) => {
  const { pair, honest } = jump(1, { alice: 500_000 });
  // V = 400,000, j = 0.5, r = 0.1, A = 5,000, H = 100,000.
  t.ok(pair > 5_000 && pair <= Math.min(400_000 * (0.5 - 0.1), 5_000 + 100_000 * 0.5), `${pair}`);
  t.equal(pair + honest, 55_000);
});

t.test("X163: a high entry price from a friend does not hide the gain of the move", async (t) => {
  const fixture = new MarginFixture({ revision: 1 }).open("carol", 5_000).open("dave", 5_000).open("alice", 2_000).open("bob", 1_000);
  fixture.trade("carol", "dave", 10_000);
  fixture.trade("alice", "bob", 10_000, { price: 10_900 });
  fixture.must(["bob", op("withdraw", { grains: 900 * DOLLAR })]);
  fixture.second({ [BTC]: 10_200 });
  const { events } = fixture.second({ [BTC]: 11_050 });
  t.match(
    events.filter(({ why }) => why === "deleveraged"),
    { length: 1, 0: { owner: idOf("alice"), size: 10_000 } },
  );
});
