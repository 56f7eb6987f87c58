/** X164: a cap bounds what collateral backs, and not its value. X165: losses of a pool are seen. Each case shows revision 0 too. */

import t from "tap";
import { implement } from "../../../ledger/modules/interface.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { BTC, COIN, DOLLAR, ETH, USD } from "../../margin/sim/world.ts";
import { type eventsOf, LendingWorld, op, post, supply, withdraw } from "../sim/world.ts";

const PARAMETERS = { collateral: "ETH/USD:1:20%:100000", periodSeconds: 5 };
const named = (events: ReturnType<typeof eventsOf>, name: string) => events.filter((event) => event.name === name);

t.test("X164: a stranger who posts up to the cap freezes no value, and the rise beyond the cap backs no loan", async (t) => {
  for (const [revision, equity] of [
    [0, 8_000],
    [1, 8_160],
  ] as const) {
    const world = new LendingWorld({ revision, parameters: PARAMETERS });
    world.must(["carol", supply(1_000_000)]);
    world.borrow("alice", { lots: 10_000 }).borrow("dave", { lots: 115_000 });
    for (let step = 0; step < 32; step++) {
      world.report({ [ETH]: 10_200 });
      world.run([], 4_000);
    }
    t.equal(world.health("alice").equity, equity * DOLLAR);
    t.same(
      world.run([
        ["alice", post(1)],
        ["alice", withdraw(7_273)],
        ["alice", withdraw(7_272)],
      ]).codes,
      ["capReached", "marginTooLow", "ok"],
    );
  }
});

t.test("X165: a pool below zero has an event in every period, also without fees", async (t) => {
  for (const revision of [0, 1]) {
    const world = new LendingWorld({ revision, parameters: PARAMETERS }).open("carol", 100_000);
    world.must(["erin", supply(100)]);
    world.borrow("alice", { lots: 2_000 }).trade("carol", "alice", 8_000);
    world.second({ [BTC]: 10_900 });
    t.same(named(world.seconds(5), "shortfallCovered"), []);
    world.seconds(5, { [ETH]: 1_000 });
    t.ok(world.pool.value < 0);
    const event = { name: "shortfallCovered", asset: USD, grains: 0 };
    t.same(named(world.seconds(10), "shortfallCovered"), revision === 0 ? [] : [event, event]);
  }
});

t.test("X165, BR13: no lender leaves while loans rest on vouchers of a stopped bridge", async (t) => {
  for (const revision of [0, 1]) {
    let isStopped = false;
    const api = defineModule({ id: 200, name: "issuer", version: 1, operations: {} });
    const state = implement(api, () => ({
      operations: {},
      queries: {},
      callbacks: { issuer: { isSuspended: (asset: number) => isStopped && asset === COIN } },
    }));
    const world = new LendingWorld({ revision, parameters: PARAMETERS, later: [{ state, parameters: {} }] });
    world.must(["erin", supply(10_000)], ["carol", supply(10_000)]);
    world.borrow("alice", { lots: 10_000, dollars: 5_000 });
    isStopped = true;
    world.must(["carol", op("redeem", { asset: USD, shares: world.lender("carol").shares })]);
    t.equal(named(world.seconds(11), "redeemed").length, revision === 0 ? 1 : 0);
    isStopped = false;
    t.equal(named(world.seconds(5), "redeemed").length, revision);
  }
});
