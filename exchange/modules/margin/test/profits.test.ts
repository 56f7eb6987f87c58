/** X160, X161: profit waits, and no way through other accounts, vaults or lending shortens that. Revision 0 shares an allowance (X55). */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { revisionModuleOf } from "../../../../modules/revision/api.ts";
import { LendingFixture, release, supply } from "../../lending/sim/fixture.ts";
import { OptionsFixture, optionsOp } from "../../options/test/options_fixture.ts";
import { BTC, DOLLAR, ETH, idOf, MarginFixture, op, USD } from "./margin_fixture.ts";

const HOUR_MS = 3_600_000;
const withdraw = (dollars: number, subaccount = 0) => op("withdraw", { subaccount, grains: dollars * DOLLAR });
const deposit = (dollars: number) => op("deposit", { asset: USD, grains: dollars * DOLLAR });
const freeze = (seconds: number) => op("freezeProfits", { seconds });
const setWait = (seconds: number) => op("setProfitWait", { seconds });
const freeOf = (fixture: MarginFixture, name: string, subaccount = 0): number => fixture.health(name, subaccount).withdrawable / DOLLAR;
const releasesOf = (fixture: MarginFixture, name: string) => fixture.query("withdrawals", { owner: idOf(name), subaccount: 0 }).releases;
const runUntil = (fixture: MarginFixture, timeMs: number) => fixture.run([], timeMs - fixture.timeMs);

/** Passes money by two trades, one of which is 5 % off the mark. Nobody has a position afterwards. */
function pass(fixture: MarginFixture, from: string, to: string, dollars: number): void {
  fixture.second();
  fixture.trade(from, to, 20 * dollars);
  fixture.trade(to, from, 20 * dollars, { price: 9_500 });
}

/** Alice has paid in 10,000, and has just won 2,000 from Bob. */
function withWinner<Fixture extends MarginFixture>(fixture: Fixture): Fixture {
  fixture.open("alice", 10_000).open("bob", 100_000);
  pass(fixture, "bob", "alice", 2_000);
  return fixture;
}

t.test("X160: what was paid in leaves at once, and profit at the time that the query names, 4 to 8 hours later", async (t) => {
  const fixture = withWinner(new MarginFixture({ revision: 1 }));
  t.same(
    fixture.run([
      ["alice", withdraw(10_001)],
      ["alice", withdraw(10_000)],
    ]).codes,
    ["allowanceUsedUp", "ok"],
  );
  const [{ grains, atMs }] = releasesOf(fixture, "alice");
  t.equal(grains, 2_000 * DOLLAR);
  t.ok(atMs >= fixture.timeMs + 4 * HOUR_MS && atMs <= fixture.timeMs + 8 * HOUR_MS);
  runUntil(fixture, atMs - 1);
  fixture.addTwin();
  t.same([freeOf(fixture, "alice"), releasesOf(fixture, "alice")], [0, [{ grains, atMs }]]);
  fixture.run();
  t.same([fixture.send("alice", withdraw(2_000)), releasesOf(fixture, "alice")], ["ok", []]);
});

t.test("X160: profit that comes just before a turn waits for the next one, also behind profit that has waited", async (t) => {
  const fixture = withWinner(new MarginFixture({ revision: 1 }));
  const [{ atMs }] = releasesOf(fixture, "alice");
  runUntil(fixture, atMs - 10_000);
  pass(fixture, "bob", "alice", 500);
  t.same(releasesOf(fixture, "alice"), [
    { grains: 2_000 * DOLLAR, atMs },
    { grains: 500 * DOLLAR, atMs: atMs + 4 * HOUR_MS },
  ]);
  runUntil(fixture, atMs);
  t.equal(freeOf(fixture, "alice"), 12_000);
});

t.test("X160: a loss to a second account saves up no right, by a fill or by the marks; in revision 0 it does", async (t) => {
  for (const [revision, byFill, byMarks] of [
    [1, 8_000, 8_000],
    [0, 10_000, 10_000],
  ] as const) {
    const fixture = new MarginFixture({ revision }).open("alice", 10_000).open("bob", 100_000).open("carol", 10_000);
    pass(fixture, "alice", "bob", 2_000);
    pass(fixture, "bob", "alice", 2_000);
    t.equal(fixture.health("alice").paidIn / DOLLAR, byFill);
    fixture.trade("carol", "bob", 40_000);
    fixture.second({ [BTC]: 9_500 });
    fixture.run([], HOUR_MS);
    t.equal(Math.round(fixture.health("carol").paidIn / DOLLAR), byMarks, "within a quarter of the waiting time");
  }
});

t.test("X160: a move carries only what was paid in, and a takeover nothing", async (t) => {
  const fixture = withWinner(new MarginFixture({ revision: 1 }));
  fixture.must(["alice", { type: "subaccountOpen", subaccount: 1 }, op("move", { to: 1, grains: 11_000 * DOLLAR })]);
  t.same([freeOf(fixture, "alice"), freeOf(fixture, "alice", 1)], [0, 10_000]);
  fixture.open("carol", 1_000).open("dave", 5_000).trade("carol", "bob", 10_000);
  fixture.second({ [BTC]: 9_250 });
  fixture.must(["dave", op("takeOver", { owner: idOf("carol"), target: 0, sharePpm: 1_000_000 })]);
  t.same([fixture.health("carol").paidIn, fixture.health("dave").paidIn], [0, 5_000 * DOLLAR]);
});

t.test("X160, X100: a round through a vault leaves no right behind, and delays no stranger", async (t) => {
  const fixture = withWinner(new OptionsFixture({ revision: 1 }));
  fixture.open("carol", 1_020).open("carol", 1, 1);
  const before = releasesOf(fixture, "alice");
  const grains = 1_000 * DOLLAR;
  fixture.must([
    "carol",
    { type: "subaccountOpen", subaccount: 2 },
    optionsOp("openVault", { subaccount: 2, from: 0, perpetual: BTC, tenorDays: 1, grains: 20 * DOLLAR }),
    optionsOp("joinVault", { subaccount: 0, vault: 1, grains }),
    optionsOp("leaveVault", { subaccount: 1, vault: 1, shares: grains }),
  ]);
  t.same([fixture.health("carol").paidIn, freeOf(fixture, "carol", 1), releasesOf(fixture, "alice")], [0, 1, before]);
  fixture.run([], 8 * HOUR_MS);
  t.same([freeOf(fixture, "carol", 1), freeOf(fixture, "alice")], [1_001, 12_000]);
});

t.test("X160, X108: profit that repays a loan frees no collateral, and pays no lender", async (t) => {
  const fixture = new LendingFixture({ revision: 1 }).open("bob", 100_000);
  fixture.must(["carol", supply(10_000)]);
  fixture.borrow("alice", { lots: 10_000, dollars: 1_000 });
  pass(fixture, "bob", "alice", 1_500);
  t.equal(fixture.send("alice", release(10_000)), "allowanceUsedUp");
  const sum = (): number => fixture.health("alice").paidIn + fixture.pool.value;
  const before = sum();
  const interest = fixture.pool.interest;
  for (const dollars of [6_000, Math.floor(freeOf(fixture, "alice"))]) fixture.must(["alice", withdraw(dollars), deposit(dollars)]);
  t.ok(fixture.pool.interest > interest);
  t.equal(sum(), before, "what the lenders got could have left anyway");
  fixture.run([], 8 * HOUR_MS);
  t.equal(fixture.send("alice", release(10_000)), "ok");
});

t.test("X160, X108: collateral leaves at once whatever its price has done, and a rise backs a loan from the next turn on", async (t) => {
  const fixture = new LendingFixture({ revision: 1 }).borrow("alice", { lots: 10_000 }).borrow("bob", { lots: 10_000 });
  fixture.must(["carol", supply(100_000)]);
  fixture.second({ [ETH]: 9_500 });
  fixture.run([], HOUR_MS);
  t.equal(fixture.send("alice", release(10_000)), "ok");
  fixture.run([], 4 * HOUR_MS);
  t.equal(fixture.health("bob").paidIn, 7_600 * DOLLAR);
  fixture.prices[ETH] = 10_000;
  for (let step = 0; step < 120; step++) {
    fixture.report();
    fixture.run([], 4_000);
  }
  fixture.run([], 4 * HOUR_MS);
  t.equal(fixture.health("bob").paidIn, 8_000 * DOLLAR);
  t.equal(fixture.send("bob", release(10_000)), "ok");
});

t.test("X161: the guardian freezes profit for a time, and never what was paid in", async (t) => {
  const fixture = withWinner(new MarginFixture({ revision: 1 }));
  const codes = fixture.run([
    ["alice", freeze(60)],
    ["guardian", freeze(7 * 86_400 + 1)],
    ["guardian", freeze(86_400)],
  ]).codes;
  t.same(codes, ["notGuardian", "badTerms", "ok"]);
  const { frozenUntilMs } = fixture.query("profitTerms", {});
  const [{ atMs }] = releasesOf(fixture, "alice");
  t.ok(frozenUntilMs === fixture.timeMs + 24 * HOUR_MS && atMs >= frozenUntilMs && atMs < frozenUntilMs + 4 * HOUR_MS);
  fixture.must(["bob", deposit(1)]);
  runUntil(fixture, atMs - 1);
  t.equal(freeOf(fixture, "alice"), 10_000);
  fixture.run();
  t.equal(freeOf(fixture, "alice"), 12_000, "it ends by itself");
  fixture.must(["guardian", freeze(86_400)], ["guardian", freeze(0)]);
  t.equal(fixture.query("profitTerms", {}).frozenUntilMs, 0);
});

t.test("X161, X108: during a freeze, a rise of collateral raises no loan", async (t) => {
  const fixture = new LendingFixture({ revision: 1 }).borrow("alice", { lots: 10_000 });
  fixture.must(["carol", supply(100_000)], ["guardian", freeze(86_400)]);
  for (let step = 0; step < 20; step++) {
    fixture.report({ [ETH]: 10_100 });
    fixture.run([], 4_000);
  }
  fixture.run([], 8 * HOUR_MS);
  t.match(fixture.health("alice"), { equity: 8_080 * DOLLAR, paidIn: 8_000 * DOLLAR });
  fixture.run([], 24 * HOUR_MS);
  t.equal(fixture.health("alice").paidIn, 8_080 * DOLLAR);
});

t.test("X161: the venue sets the time, and a change releases nothing early", async (t) => {
  const fixture = withWinner(new MarginFixture({ revision: 1 }));
  t.equal(fixture.send("guardian", setWait(3_600)), "notApproved");
  for (const seconds of [0, 3_540, 3_601, 7 * 86_400 + 60]) t.equal(fixture.send("venue", setWait(seconds)), "badTerms");
  fixture.must(["venue", setWait(3_600)]);
  t.same(fixture.query("profitTerms", {}), { waitSeconds: 3_600, frozenUntilMs: fixture.timeMs + HOUR_MS });
  fixture.run([], 2 * HOUR_MS);
  t.equal(freeOf(fixture, "alice"), 12_000);
});

t.test("X160, X161: an upgrade ends the allowance and what was saved up under it", async (t) => {
  const fixture = withWinner(new MarginFixture({ revision: 0 }));
  t.same([fixture.send("guardian", freeze(60)), fixture.send("venue", setWait(3_600))], ["revisionTooLow", "revisionTooLow"]);
  fixture.run([], 8 * HOUR_MS);
  fixture.must(["bob", deposit(1)]);
  t.same([freeOf(fixture, "alice"), fixture.health("bob").paidIn / DOLLAR, releasesOf(fixture, "alice")], [12_000, 100_001, []]);
  fixture.upgrade(plannedModuleOf(revisionModuleOf(1)));
  t.same([freeOf(fixture, "alice"), fixture.query("profitTerms", {})], [10_000, { waitSeconds: 14_400, frozenUntilMs: 0 }]);
  fixture.run([], 8 * HOUR_MS);
  t.same([freeOf(fixture, "alice"), fixture.health("bob").paidIn / DOLLAR], [12_000, 98_001]);
});
