/** X160, X161: profit waits, and no way through other accounts, vaults or lending shortens that. Revision 0 shares an allowance (X55). */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { LendingWorld, release, supply } from "../../lending/sim/world.ts";
import { OptionsWorld, optionsOp } from "../../options/test/options_world.ts";
import { revision } from "../../revision/api.ts";
import { PROFIT_TERMS } from "../wire/contracts.ts";
import { BTC, DOLLAR, ETH, idOf, MarginWorld, op, USD } from "./margin_world.ts";

const HOUR_MS = 3_600_000;
const withdraw = (dollars: number, subaccount = 0) => op("withdraw", { subaccount, grains: dollars * DOLLAR });
const deposit = (dollars: number) => op("deposit", { asset: USD, grains: dollars * DOLLAR });
const freeze = (seconds: number) => op("lowerCap", { market: PROFIT_TERMS, capUnits: seconds });
const setWait = (seconds: number) =>
  op("setTerms", { market: PROFIT_TERMS, capUnits: seconds, initialPpm: 0, takerPpm: 0, makerPpm: 0, rebatePpm: 0 });
const freeOf = (world: MarginWorld, name: string, subaccount = 0): number => world.health(name, subaccount).withdrawable / DOLLAR;
const releasesOf = (world: MarginWorld, name: string) => world.query("withdrawals", { owner: idOf(name), subaccount: 0 }).releases;
const runUntil = (world: MarginWorld, timeMs: number) => world.run([], timeMs - world.timeMs);

/** Passes money by two trades, one of which is 5 % off the mark. Nobody has a position afterwards. */
function pass(world: MarginWorld, from: string, to: string, dollars: number): void {
  world.second();
  world.trade(from, to, 20 * dollars);
  world.trade(to, from, 20 * dollars, { price: 9_500 });
}

/** Alice has paid in 10,000, and has just won 2,000 from Bob. */
function withWinner<World extends MarginWorld>(world: World): World {
  world.open("alice", 10_000).open("bob", 100_000);
  pass(world, "bob", "alice", 2_000);
  return world;
}

t.test("X160: what was paid in leaves at once, and profit at the time that the query names, 4 to 8 hours later", async (t) => {
  const world = withWinner(new MarginWorld({ revision: 1 }));
  t.same(
    world.run([
      ["alice", withdraw(10_001)],
      ["alice", withdraw(10_000)],
    ]).codes,
    ["allowanceUsedUp", "ok"],
  );
  const [{ grains, atMs }] = releasesOf(world, "alice");
  t.equal(grains, 2_000 * DOLLAR);
  t.ok(atMs >= world.timeMs + 4 * HOUR_MS && atMs <= world.timeMs + 8 * HOUR_MS);
  runUntil(world, atMs - 1);
  world.addTwin();
  t.same([freeOf(world, "alice"), releasesOf(world, "alice")], [0, [{ grains, atMs }]]);
  world.run();
  t.same([world.send("alice", withdraw(2_000)), releasesOf(world, "alice")], ["ok", []]);
});

t.test("X160: profit that comes just before a turn waits for the next one, also behind profit that has waited", async (t) => {
  const world = withWinner(new MarginWorld({ revision: 1 }));
  const [{ atMs }] = releasesOf(world, "alice");
  runUntil(world, atMs - 10_000);
  pass(world, "bob", "alice", 500);
  t.same(releasesOf(world, "alice"), [
    { grains: 2_000 * DOLLAR, atMs },
    { grains: 500 * DOLLAR, atMs: atMs + 4 * HOUR_MS },
  ]);
  runUntil(world, atMs);
  t.equal(freeOf(world, "alice"), 12_000);
});

t.test("X160: a loss to a second account saves up no right, by a fill or by the marks; in revision 0 it does", async (t) => {
  for (const [revision, byFill, byMarks] of [
    [1, 8_000, 8_000],
    [0, 10_000, 10_000],
  ] as const) {
    const world = new MarginWorld({ revision }).open("alice", 10_000).open("bob", 100_000).open("carol", 10_000);
    pass(world, "alice", "bob", 2_000);
    pass(world, "bob", "alice", 2_000);
    t.equal(world.health("alice").paidIn / DOLLAR, byFill);
    world.trade("carol", "bob", 40_000);
    world.second({ [BTC]: 9_500 });
    world.run([], HOUR_MS);
    t.equal(Math.round(world.health("carol").paidIn / DOLLAR), byMarks, "within a quarter of the waiting time");
  }
});

t.test("X160: a move carries only what was paid in, and a takeover nothing", async (t) => {
  const world = withWinner(new MarginWorld({ revision: 1 }));
  world.must(["alice", { type: "subaccountOpen", subaccount: 1 }, op("move", { to: 1, grains: 11_000 * DOLLAR })]);
  t.same([freeOf(world, "alice"), freeOf(world, "alice", 1)], [0, 10_000]);
  world.open("carol", 1_000).open("dave", 5_000).trade("carol", "bob", 10_000);
  world.second({ [BTC]: 9_250 });
  world.must(["dave", op("takeOver", { owner: idOf("carol"), target: 0, sharePpm: 1_000_000 })]);
  t.same([world.health("carol").paidIn, world.health("dave").paidIn], [0, 5_000 * DOLLAR]);
});

t.test("X160, X100: a round through a vault leaves no right behind, and delays no stranger", async (t) => {
  const world = withWinner(new OptionsWorld({ revision: 1 }));
  world.open("carol", 1_020).open("carol", 1, 1);
  const before = releasesOf(world, "alice");
  const grains = 1_000 * DOLLAR;
  world.must([
    "carol",
    { type: "subaccountOpen", subaccount: 2 },
    optionsOp("openVault", { subaccount: 2, from: 0, perpetual: BTC, tenorDays: 1, grains: 20 * DOLLAR }),
    optionsOp("joinVault", { subaccount: 0, vault: 1, grains }),
    optionsOp("leaveVault", { subaccount: 1, vault: 1, shares: grains }),
  ]);
  t.same([world.health("carol").paidIn, freeOf(world, "carol", 1), releasesOf(world, "alice")], [0, 1, before]);
  world.run([], 8 * HOUR_MS);
  t.same([freeOf(world, "carol", 1), freeOf(world, "alice")], [1_001, 12_000]);
});

t.test("X160, X108: profit that repays a loan frees no collateral, and pays no lender", async (t) => {
  const world = new LendingWorld({ revision: 1 }).open("bob", 100_000);
  world.must(["carol", supply(10_000)]);
  world.borrow("alice", { lots: 10_000, dollars: 1_000 });
  pass(world, "bob", "alice", 1_500);
  t.equal(world.send("alice", release(10_000)), "allowanceUsedUp");
  const sum = (): number => world.health("alice").paidIn + world.pool.value;
  const [before, interest] = [sum(), world.pool.interest];
  for (const dollars of [6_000, Math.floor(freeOf(world, "alice"))]) world.must(["alice", withdraw(dollars), deposit(dollars)]);
  t.ok(world.pool.interest > interest);
  t.equal(sum(), before, "what the lenders got could have left anyway");
  world.run([], 8 * HOUR_MS);
  t.equal(world.send("alice", release(10_000)), "ok");
});

t.test("X160, X108: collateral leaves at once whatever its price has done, and a rise backs a loan from the next turn on", async (t) => {
  const world = new LendingWorld({ revision: 1 }).borrow("alice", { lots: 10_000 }).borrow("bob", { lots: 10_000 });
  world.must(["carol", supply(100_000)]);
  world.second({ [ETH]: 9_500 });
  world.run([], HOUR_MS);
  t.equal(world.send("alice", release(10_000)), "ok");
  world.run([], 4 * HOUR_MS);
  t.equal(world.health("bob").paidIn, 7_600 * DOLLAR);
  world.prices[ETH] = 10_000;
  for (let step = 0; step < 120; step++) {
    world.report();
    world.run([], 4_000);
  }
  world.run([], 4 * HOUR_MS);
  t.equal(world.health("bob").paidIn, 8_000 * DOLLAR);
  t.equal(world.send("bob", release(10_000)), "ok");
});

t.test("X161: the guardian freezes profit for a time, and never what was paid in", async (t) => {
  const world = withWinner(new MarginWorld({ revision: 1 }));
  const codes = world.run([
    ["alice", freeze(60)],
    ["guardian", freeze(7 * 86_400 + 1)],
    ["guardian", freeze(86_400)],
  ]).codes;
  t.same(codes, ["notGuardian", "badTerms", "ok"]);
  const { frozenUntilMs } = world.query("profitTerms", {});
  const [{ atMs }] = releasesOf(world, "alice");
  t.ok(frozenUntilMs === world.timeMs + 24 * HOUR_MS && atMs >= frozenUntilMs && atMs < frozenUntilMs + 4 * HOUR_MS);
  world.must(["bob", deposit(1)]);
  runUntil(world, atMs - 1);
  t.equal(freeOf(world, "alice"), 10_000);
  world.run();
  t.equal(freeOf(world, "alice"), 12_000, "it ends by itself");
  world.must(["guardian", freeze(86_400)], ["guardian", freeze(0)]);
  t.equal(world.query("profitTerms", {}).frozenUntilMs, 0);
});

t.test("X161, X108: during a freeze, a rise of collateral raises no loan", async (t) => {
  const world = new LendingWorld({ revision: 1 }).borrow("alice", { lots: 10_000 });
  world.must(["carol", supply(100_000)], ["guardian", freeze(86_400)]);
  for (let step = 0; step < 20; step++) {
    world.report({ [ETH]: 10_100 });
    world.run([], 4_000);
  }
  world.run([], 8 * HOUR_MS);
  t.match(world.health("alice"), { equity: 8_080 * DOLLAR, paidIn: 8_000 * DOLLAR });
  world.run([], 24 * HOUR_MS);
  t.equal(world.health("alice").paidIn, 8_080 * DOLLAR);
});

t.test("X161: the venue sets the time, and a change releases nothing early", async (t) => {
  const world = withWinner(new MarginWorld({ revision: 1 }));
  t.equal(world.send("guardian", setWait(3_600)), "notApproved");
  for (const seconds of [0, 3_540, 3_601, 7 * 86_400 + 60]) t.equal(world.send("venue", setWait(seconds)), "badTerms");
  world.must(["venue", setWait(3_600)]);
  t.same(world.query("profitTerms", {}), { waitSeconds: 3_600, frozenUntilMs: world.timeMs + HOUR_MS });
  world.run([], 2 * HOUR_MS);
  t.equal(freeOf(world, "alice"), 12_000);
});

t.test("X160, X161: an upgrade ends the allowance and what was saved up under it", async (t) => {
  const world = withWinner(new MarginWorld());
  t.same([world.send("guardian", freeze(60)), world.send("venue", setWait(3_600))], ["contractNotFound", "contractNotFound"]);
  world.run([], 8 * HOUR_MS);
  world.must(["bob", deposit(1)]);
  t.same([freeOf(world, "alice"), world.health("bob").paidIn / DOLLAR, releasesOf(world, "alice")], [12_000, 100_001, []]);
  world.upgrade(plannedModuleOf(revision));
  t.same([freeOf(world, "alice"), world.query("profitTerms", {})], [10_000, { waitSeconds: 14_400, frozenUntilMs: 0 }]);
  world.run([], 8 * HOUR_MS);
  t.same([freeOf(world, "alice"), world.health("bob").paidIn / DOLLAR], [12_000, 98_001]);
});
