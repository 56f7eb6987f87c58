/** What holding a margin pool at an edge comes to, in dollars that reach the ledger. Alice is offline throughout. The model and the audit
 *  (MK51) check every block too. */

import { equal } from "node:assert/strict";
import t from "tap";
import { DOLLAR, idOf, USD } from "../../margin/sim/fixture.ts";
import { balanceOf } from "../../margin/sim/invariants.ts";
import { HiddenFixture, MARGIN_POOL as pool } from "../sim/fixture.ts";
import { query } from "../sim/views.ts";
import { takeoverPriceOf } from "../wire/terms.ts";

/** Each deal is [buyer, seller, lots, rate], at a dollar a lot. */
function open(deposits, deals, options = {}) {
  const fixture = new HiddenFixture({ ...options });
  const of = (name) => fixture.owner(name, pool);
  const must = (name, action) => equal(fixture.send(name, action), "ok", `${name}: ${action[0]}`);
  const inLedger = (name) => Number(balanceOf(fixture.ledger, { account: idOf(name), asset: USD }) - 10n ** 18n) / DOLLAR;
  for (const [name, dollars] of Object.entries(deposits)) must(name, ["deposit", of(name).deposit("cash", dollars * DOLLAR)]);
  for (const [buyer, seller, lots, rate] of deals) must(seller, ["deal", of(seller).deal(of(buyer), { lots, rate })]);
  const leave = (name) => {
    const grains = Number(of(name).held.cash.amount);
    if (grains > 0) must(name, ["withdraw", of(name).withdraw("cash", grains)]);
  };
  return {
    fixture,
    of,
    must,
    leave,
    /** Validators answer in every second. */
    pass(seconds, price) {
      for (let second = 0; second < seconds && fixture.pool(pool).isLive; second++) {
        fixture.second(price);
        if (fixture.tables.requests.count > 0) fixture.open();
      }
    },
    /** Funding and the rows' deposits are less than a dollar. */
    gainOf: (...names) => Math.round(names.reduce((sum, name) => sum + inLedger(name), 0)) + 0,
    claims: () => query(fixture.ledger, "detailsOf", { pool }).claims,
  };
}

/** Bob has 1,000 lots against Alice, and the side accounts Carol and Dave. He waits until the pool is wound up. */
function windUp({ isLong, price, side, options }) {
  const deposits = { alice: 600, bob: 600, carol: side.dollars, dave: side.dollars };
  const main = isLong ? ["bob", "alice", 1_000, 50] : ["alice", "bob", 1_000, 50];
  const run = open(deposits, [main, ["carol", "dave", side.lots, 10]], options);
  run.pass(14, price);
  const opened = query(run.fixture.ledger, "status", {}).opened;
  for (const name of Object.keys(deposits)) run.leave(name);
  return { ...run, opened, bob: run.gainOf("bob", "carol", "dave"), alice: run.gainOf("alice") };
}

const DUST = { lots: 1, dollars: 1 };

t.test("HO36: side accounts of a dollar cap a loss of 300 at 100 in version 1, and change nothing in version 2", async (t) => {
  t.has(windUp({ isLong: true, price: 7_000, side: DUST, options: { version: 1 } }), { bob: -100, alice: 100 });
  for (const [isLong, price, bob] of [
    [true, 7_000, -300],
    [false, 7_000, 300],
    [false, 13_000, -300],
  ]) {
    const run = windUp({ isLong, price, side: DUST });
    t.has(run, { bob, alice: -bob, opened: 2 }, "only the two side accounts are opened");
    t.has(run.fixture.pool(pool), { isLive: false, cashHeld: 0 });
  }
});

t.test("HO36, HO37: a large side account that could pay is charged the whole move and 2 %, and the offline winner gets both", async (t) => {
  const run = open({ alice: 600, bob: 600, erin: 600 }, [["bob", "alice", 1_000, 50]]);
  run.must("bob", ["renew", run.of("bob").renew(10)]);
  run.pass(14, 7_000);
  run.leave("alice");
  t.equal(run.gainOf("alice"), 100, "until Bob shows that he has the money");
  t.same(
    run.claims().map(({ debtor, creditor, grains }) => [debtor, creditor, Math.round(Number(grains) / DOLLAR)]),
    [[idOf("bob"), idOf("alice"), 214]],
  );
  for (const name of ["bob", "erin"]) run.leave(name);
  t.same([run.gainOf("bob"), run.gainOf("alice"), run.gainOf("erin"), run.claims()], [-314, 314, 0, []]);
});

t.test("HO36, HO37: a holder that cannot pay loses all that it has, and only the narrowest winners lack its gap", async (t) => {
  const run = windUp({ isLong: true, price: 7_000, side: { lots: 2_000, dollars: 250 } });
  t.same([run.gainOf("carol"), run.gainOf("dave"), run.gainOf("bob"), run.alice], [-250, 200, -300, 300]);
  t.equal(run.fixture.send("carol", ["withdraw", { ...run.of("carol").withdraw("cash", 1), note: new Uint8Array(0) }]), "badProof");
});

t.test("HO36: an account that was beyond its band only because another held v pays no discount", async (t) => {
  const deals = [
    ["erin", "alice", 1_000, 20],
    ["carol", "dave", 1, 10],
  ];
  const run = open({ alice: 600, erin: 600, carol: 1, dave: 1 }, deals);
  run.pass(14, 7_000);
  for (const name of ["erin", "carol", "dave", "alice"]) run.leave(name);
  t.same([run.gainOf("erin"), run.gainOf("alice")], [-300, 300]);
});

t.test("HO34, HO35: an offline winner's band does not stop v, and nobody takes its position at the edge", async (t) => {
  const run = open({ alice: 101, bob: 600, carol: 1, dave: 1 }, [
    ["bob", "alice", 1_000, 10],
    ["carol", "dave", 1, 10],
  ]);
  const { fixture, of, must } = run;
  must("bob", ["renew", of("bob").renew(50)]);
  run.pass(2, 7_000);
  const takeAt = (price) => ["take", of("bob").take([{ owner: idOf("alice"), lots: -1_000, price }], 50)];
  t.equal(fixture.send("bob", takeAt(fixture.pool(pool).value)), "badPrice", "while Carol holds v");
  must("carol", ["renew", of("carol").renew(50)]);
  run.pass(1);
  t.has(fixture.pool(pool), { isHeld: false, lotValue: 700_000 });
  must("bob", takeAt(takeoverPriceOf(-1_000, of("alice").member.band, fixture.pool(pool))));
  run.leave("alice");
  t.equal(run.gainOf("alice"), 286, "the whole fall, less 2 %");
});

t.test("HO35, HO37: a holder that is taken over pays the market's price too, once it has the money", async (t) => {
  const run = open({ alice: 600, bob: 101, erin: 900 }, [["bob", "alice", 1_000, 10]]);
  const { of, must } = run;
  must("alice", ["renew", of("alice").renew(50)]);
  run.pass(2, 7_000);
  must("erin", ["take", of("erin").take([{ owner: idOf("bob"), lots: 1_000, price: of("bob").member.band.low }], 50)]);
  run.pass(1);
  must("bob", ["deposit", of("bob").deposit("cash", 1)]);
  t.equal(run.claims().length, 1, "a deposit proves nothing");
  must("bob", ["deposit", of("bob").deposit("cash", 300 * DOLLAR)]);
  run.leave("bob");
  must("venue", ["retirePool", { pool }]);
  for (const name of ["alice", "erin"]) run.leave(name);
  t.same(
    ["alice", "bob", "erin"].map((name) => run.gainOf(name)),
    [300, -314, 14],
  );
});

/** Bob has lost on 1,000 lots, and pays 400 dollars for the one lot of his side account Carol. */
function overpay(prepare) {
  const run = open({ alice: 600, bob: 600, carol: 1, dave: 1 }, [
    ["bob", "alice", 1_000, 50],
    ["carol", "dave", 1, 10],
  ]);
  prepare(run);
  const positions = [{ owner: idOf("carol"), lots: 1, price: 400 * DOLLAR }];
  // Without a note the model does not expect the proof to hold.
  const wide = run.fixture.send("bob", ["take", { ...run.of("bob").take(positions, 50), note: new Uint8Array(0) }]);
  const narrow = run.fixture.send("bob", ["take", run.of("bob").take(positions, 10)]);
  run.pass(20, 7_000);
  for (const name of ["alice", "bob", "carol", "dave"]) run.leave(name);
  return { wide, narrow, bob: run.gainOf("bob", "carol", "dave"), alice: run.gainOf("alice") };
}

t.test("HO40: a loser cannot move its collateral out by a takeover, while the pool is held or has no index", async (t) => {
  const whileHeld = overpay(({ pass }) => pass(2, 7_000));
  t.same(whileHeld, { wide: "badProof", narrow: "badBand", bob: -300, alice: 300 });
  const withoutIndex = overpay(({ pass }) => {
    pass(2, 9_300);
    pass(7, 0);
  });
  t.same(withoutIndex, { wide: "paused", narrow: "paused", bob: -300, alice: 300 });
});

t.test(
  "HO34, HO36: steps from edge to edge do not put off a wind-up, nothing changes during it, and it ends without validators",
  async (t) => {
    const { fixture, of, must } = open({ carol: 5, dave: 5 }, [["carol", "dave", 1, 10]]);
    for (let second = 0; second < 7; second++) {
      fixture.second(6_000);
      if (second === 3) for (const name of ["carol", "dave"]) must(name, ["renew", of(name).renew(10)]);
    }
    t.ok(query(fixture.ledger, "detailsOf", { pool }).isWindingUp);
    t.equal(fixture.send("carol", ["renew", of("carol").renew(50)]), "paused");
    const { value } = fixture.pool(pool);
    for (let second = 0; second < 7; second++) fixture.second();
    t.has(fixture.pool(pool), { isLive: false, value });
  },
);
