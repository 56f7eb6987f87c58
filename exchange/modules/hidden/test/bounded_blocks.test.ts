/** What strangers can make a block do, and what a pool's places cost, at revision 1. The model checks every block too. */

import t from "tap";
import { revisionModuleOf } from "../../../../types/modules/revision.ts";
import { activeOf, BTC, DOLLAR, idOf, SPOT } from "../../margin/sim/fixture.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { AUCTION_POOL, COLLECT_MS, HiddenFixture, MARGIN_POOL, PARAMETERS, personOf } from "../sim/fixture.ts";
import { query } from "../sim/views.ts";
import { state } from "../state/index.ts";
import { offerSigningBytes } from "../wire/offer.ts";

const NO_BYTES = new Uint8Array(0);
const namesOf = (count) => Array.from({ length: count }, (_, index) => `trader ${index}`);
const planOf = (name, action) => [name, slotsOfAction(action)];
const depositOf = (fixture, name, pool, grains) => planOf(name, ["deposit", fixture.owner(name, pool).deposit("cash", grains)]);
const lockedBy = (fixture, name) =>
  activeOf(fixture.ledger, revisionModuleOf(1)).tables.depositors.get({ account: idOf(name) })?.amount ?? 0n;

/** Every proof holds, so that a test can send many. The model would object. */
function unproven(options) {
  const fixture = new HiddenFixture({ ...options, state: { ...state, verifyProof: () => true }, parameters: { ...PARAMETERS, pools: "" } });
  fixture.testOracle.follow = (_, { moduleFailures }) => moduleFailures?.[0]?.message;
  return fixture;
}

t.test("HO9, GW8: deals that a deposit of their block has made stale are charged to the bucket", async (t) => {
  for (const [revision, bucketMs] of [
    [0, 4_500],
    [1, 4_500 - 3 * 135],
  ]) {
    const names = namesOf(3);
    const fixture = new HiddenFixture({ traders: names, revision });
    fixture.run(["alice", ...names].map((name) => depositOf(fixture, name, MARGIN_POOL, DOLLAR)));
    const dealOf = (name) => fixture.owner(name, MARGIN_POOL).deal(fixture.owner("alice", MARGIN_POOL), { lots: 0, rate: 10 });
    const codes = fixture.run([depositOf(fixture, "alice", MARGIN_POOL, 1), ...names.map((name) => planOf(name, ["deal", dealOf(name)]))]);
    t.same([codes, query(fixture.ledger, "status", {}).bucketMs], [["ok", ...Array(3).fill("staleVersion")], bucketMs]);
  }
});

t.test("HO14: auctions close one block after the other once the hooks' work is spent, and take no orders meanwhile", async (t) => {
  const closedOf = (fixture) => [1, 2].map((pool) => fixture.tables.auctions.get({ pool }).isClosed);
  for (const [revision, first] of [
    [0, [true, true]],
    [1, [true, false]],
  ]) {
    const names = namesOf(27);
    const fixture = unproven({ traders: names, revision });
    fixture.run([1, 2].map(() => planOf("venue", ["openPool", { market: SPOT, lots: 1, feePpm: 0, collectMs: 100 * COLLECT_MS }])));
    const common = { note: NO_BYTES, ciphertexts: new Uint8Array(3 * 16 * 32), proof: NO_BYTES, auction: 1 };
    const orderOf = (name, pool) => planOf(name, ["order", { ...common, pool, version: versionOf(fixture, name, pool) }]);
    for (const [pool, traders] of [
      [1, names],
      [2, names.slice(0, 5)],
    ]) {
      fixture.run(traders.map((name) => planOf(name, ["deposit", { pool, version: 0, note: NO_BYTES, asset: "cash", grains: 1 }])));
      for (const name of traders.slice(1)) fixture.run([orderOf(name, pool)], { afterMs: 500 });
    }
    fixture.run([], { afterMs: 100 * COLLECT_MS });
    t.same(closedOf(fixture), first);
    t.same([fixture.run([orderOf(names[0], 2)]), closedOf(fixture)], [["auctionClosed"], [true, true]]);
  }
});

for (const version of [1, 2]) {
  t.test(
    `HO14: in version ${version}, a margin pool that waits for the hooks' work is paused, and is wound up in the next block`,
    async (t) => {
      const names = namesOf(44);
      const fixture = unproven({ traders: names, revision: 1, version });
      const pools = [1, 2, 3];
      fixture.run(pools.map(() => planOf("venue", ["openPool", { market: BTC, lots: 1, feePpm: 0, collectMs: 0 }])));
      for (const pool of pools) {
        fixture.run(names.map((name) => planOf(name, ["deposit", { pool, version: 0, note: NO_BYTES, asset: "cash", grains: 1 }])));
        for (let at = 0; at < names.length; at += 2) {
          fixture.run([emptyDealOf(fixture, pool, names[at], names[at + 1])]);
          if (at % 4 === 0) fixture.second();
        }
      }
      t.equal(fixture.tables.bands.count, 3 * names.length);
      const states = () => pools.map((pool) => fixture.tables.pools.get({ pool })).map(({ isLive, hasIndex }) => [isLive, hasIndex]);
      for (let second = 0; second < 20 && states()[0][0]; second++) fixture.second(8_000);
      t.same(states(), [
        [false, true],
        [false, true],
        // In version 2 it has been paused since its wind-up began.
        [true, version === 2],
      ]);
      fixture.run();
      t.same(states()[2], [false, true]);
    },
  );
}

t.test("HO15: filling a pool locks over 10,000 dollars, its first 16 places cost the base, and closing returns a deposit", async (t) => {
  const names = namesOf(64);
  const fixture = new HiddenFixture({ traders: names, revision: 1 });
  t.same(new Set(fixture.run(names.map((name) => depositOf(fixture, name, AUCTION_POOL, 1)))), new Set(["ok"]));
  const locked = names.map((name) => Number(lockedBy(fixture, name)));
  t.same([locked[0], locked[15], locked[16], locked[31], locked[63]], [5_000, 5_000, 10_000, 327_680_000, 327_680_000]);
  t.ok(locked.reduce((sum, each) => sum + each) > 10_000 * DOLLAR);
  const own = () => fixture.owner(names[63], AUCTION_POOL);
  t.same(
    [fixture.send(names[63], ["withdraw", own().withdraw("cash", 1)]), fixture.send(names[63], ["close", own().close()])],
    ["ok", "ok"],
  );
  t.equal(lockedBy(fixture, names[63]), 0n);
});

function versionOf(fixture, name, pool) {
  return fixture.tables.accounts.get({ pool, owner: idOf(name) }).version;
}

/** Moves nothing, and gives both accounts a band of 10 %. */
function emptyDealOf(fixture, pool, first, second) {
  const { value: centre, lotValue } = fixture.tables.pools.get({ pool });
  const terms = {
    pool,
    note: NO_BYTES,
    version: versionOf(fixture, second, pool),
    centre,
    lotValue,
    rate: 10,
    proof: NO_BYTES,
    first: idOf(first),
    firstNote: NO_BYTES,
    firstVersion: versionOf(fixture, first, pool),
    firstCentre: centre,
    firstLotValue: lotValue,
    firstRate: 10,
    size: new Uint8Array(96),
    cash: "0".repeat(64),
    expiresAtMs: fixture.chain.timeMs + 1_000,
  };
  const signature = personOf(first).sign(offerSigningBytes(fixture.ledger.chainId, { ...terms, second: idOf(second) }));
  return planOf(second, ["deal", { ...terms, signature }]);
}
