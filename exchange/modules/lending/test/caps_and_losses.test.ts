/** X164: a cap bounds what collateral backs, and not its value. X165: losses of a pool are seen. Each case shows revision 0 too. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { implement } from "../../../../ledger/modules/interface.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { changesOf, REVISIONS } from "../../../../types/revisions.ts";
import { BTC, COIN, DOLLAR, ETH, USD } from "../../margin/sim/fixture.ts";
import { GRACE_MS } from "../../margin/state/service.ts";
import { FAR_JUMP } from "../../oracles/wire/feeds.ts";
import { lending } from "../api.ts";
import { type eventsOf, LendingFixture, op, post, supply, withdraw } from "../sim/fixture.ts";

const PARAMETERS = { collateral: "ETH/USD:1:20%:100000", periodSeconds: 5 };
/** From X403 on, no pool falls below zero. bounded_pools.test.ts raises a chain that has such a pool. */
const UNBOUNDED = REVISIONS.filter((revision) => !changesOf(revision).boundedPools);
const named = (events: ReturnType<typeof eventsOf>, name: string) => events.filter((event) => event.name === name);
/** X281: for how many seconds a fall of 90% waits before it lowers the collateral, with the grace period of X42. */
const waitSecondsOf = (revision: number): number => (revision < 2 ? 0 : FAR_JUMP.waitSeconds + GRACE_MS / 1_000);

t.test("X164: a stranger who posts up to the cap freezes no value, and the rise beyond the cap backs no loan", async (t) => {
  for (const [revision, equity] of [
    [0, 8_000],
    [1, 8_160],
  ] as const) {
    const fixture = new LendingFixture({ revision, parameters: PARAMETERS });
    fixture.must(["carol", supply(1_000_000)]);
    fixture.borrow("alice", { lots: 10_000 }).borrow("dave", { lots: 115_000 });
    for (let step = 0; step < 32; step++) {
      fixture.report({ [ETH]: 10_200 });
      fixture.run([], 4_000);
    }
    t.equal(fixture.health("alice").equity, equity * DOLLAR);
    t.same(
      fixture.run([
        ["alice", post(1)],
        ["alice", withdraw(7_273)],
        ["alice", withdraw(7_272)],
      ]).codes,
      ["capReached", "marginTooLow", "ok"],
    );
  }
});

t.test("X165: a pool below zero has an event in every period, also without fees", async (t) => {
  for (const revision of UNBOUNDED) {
    const fixture = new LendingFixture({ revision, parameters: PARAMETERS }).open("carol", 100_000);
    fixture.must(["erin", supply(100)]);
    fixture.borrow("alice", { lots: 2_000 }).trade("carol", "alice", 8_000);
    fixture.second({ [BTC]: 10_900 });
    t.same(named(fixture.seconds(5), "shortfallCovered"), []);
    fixture.seconds(waitSecondsOf(revision), { [ETH]: 1_000 });
    t.ok(fixture.pool.value > 0, "a price that still waits costs the pool nothing");
    fixture.seconds(5, { [ETH]: 1_000 });
    t.ok(fixture.pool.value < 0);
    const event = { name: "shortfallCovered", asset: USD, grains: 0 };
    t.same(named(fixture.seconds(10), "shortfallCovered"), revision === 0 ? [] : [event, event]);
  }
});

t.test("X165: from version 2 a pool below zero reports its deficit, and the raise leaves the pool as it is", async (t) => {
  for (const revision of UNBOUNDED) {
    const fixture = new LendingFixture({ revision, isActive: false }).open("carol", 100_000);
    fixture.upgrade(plannedModuleOf(atVersion(lending, 1), PARAMETERS));
    fixture.second();
    fixture.must(["erin", supply(100)]);
    fixture.borrow("alice", { lots: 2_000 }).trade("carol", "alice", 8_000);
    fixture.second({ [BTC]: 10_900 });
    t.same(named(fixture.seconds(waitSecondsOf(revision) + 10, { [ETH]: 1_000 }), "poolBelowZero"), []);
    const before = fixture.pool;
    fixture.upgrade(plannedModuleOf(lending, PARAMETERS));
    t.same(fixture.pool, before);
    const event = { name: "poolBelowZero", asset: USD, deficit: -before.value };
    t.same(named(fixture.seconds(10), "poolBelowZero"), [event, event]);
  }
});

t.test("X165, BR13: no lender leaves while loans rest on vouchers of a stopped bridge", async (t) => {
  for (const revision of REVISIONS) {
    let isStopped = false;
    const api = defineModule({ id: 200, name: "issuer", version: 1, operations: {} });
    const state = implement(api, () => ({
      operations: {},
      queries: {},
      callbacks: { issuer: { isSuspended: (asset: number) => isStopped && asset === COIN } },
    }));
    const fixture = new LendingFixture({ revision, parameters: PARAMETERS, later: [{ state, parameters: {} }] });
    fixture.must(["erin", supply(10_000)], ["carol", supply(10_000)]);
    fixture.borrow("alice", { lots: 10_000, dollars: 5_000 });
    isStopped = true;
    fixture.must(["carol", op("redeem", { asset: USD, shares: fixture.lender("carol").shares })]);
    t.equal(named(fixture.seconds(11), "redeemed").length, revision === 0 ? 1 : 0);
    isStopped = false;
    t.equal(named(fixture.seconds(5), "redeemed").length, revision === 0 ? 0 : 1);
  }
});
