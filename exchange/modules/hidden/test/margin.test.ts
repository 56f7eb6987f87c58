/** Private margin on the real ledger. The model checks every block too.
 *  The audit (MK51) checks the module's account after every block. */

import t from "tap";
import { BTC, DOLLAR, idOf, op } from "../../margin/sim/fixture.ts";
import { HiddenFixture, MARGIN_POOL as pool } from "../sim/fixture.ts";
import { query } from "../sim/views.ts";
import { state } from "../state/index.ts";
import { takeoverPriceOf } from "../wire/terms.ts";

const NO_NOTE = { note: new Uint8Array(0) };

/** Alice is long 100 lots against Bob, at a dollar each and with a band of 10 %. Carol has no position. */
function dealt(options = {}) {
  const fixture = new HiddenFixture(options);
  for (const [name, dollars] of Object.entries({ alice: 11, bob: 100, carol: 100 })) {
    fixture.send(name, ["deposit", fixture.owner(name, pool).deposit("cash", dollars * DOLLAR)]);
  }
  fixture.send("bob", ["deal", fixture.owner("bob", pool).deal(fixture.owner("alice", pool), { lots: 100, rate: 10 })]);
  fixture.send("bob", ["renew", fixture.owner("bob", pool).renew(50)]);
  return { fixture, owner: (name) => fixture.owner(name, pool) };
}

function moveTo(fixture, price) {
  for (let count = 0; count < 3; count++) fixture.second(price);
}

function positionOf(fixture, name) {
  const { lots, band } = fixture.owner(name, pool).member;
  return { owner: idOf(name), lots, price: takeoverPriceOf(lots, band, fixture.pool(pool)) };
}

t.test("PM1 to PM4: with real proofs, an offline owner's size is opened and taken over, and its collateral is not", async (t) => {
  const { fixture, owner } = dealt({ state });
  moveTo(fixture, 9_400);
  t.same([owner("alice").member.status, fixture.dueOf(0)], ["free", []], "4 % of a lot at the mark is not reached yet");
  moveTo(fixture, 9_300);
  t.equal(fixture.send("alice", ["withdraw", owner("alice").withdraw("cash", 1)]), "lapsed");
  t.equal(fixture.send("carol", ["take", owner("carol").take([{ owner: idOf("alice"), lots: 100, price: 920_000 }], 20)]), "notOpened");
  fixture.open();
  const position = positionOf(fixture, "alice");
  t.match(position, { lots: 100, price: fixture.pool(pool).value - 18_600 });
  t.equal(fixture.send("carol", ["take", owner("carol").take([position], 20)]), "ok");
  const left = 11 * DOLLAR - 100 * (DOLLAR - position.price);
  t.equal(fixture.send("alice", ["withdraw", owner("alice").withdraw("cash", left)]), "ok");
  t.equal(query(fixture.ledger, "status", {}).opened, 1);
});

t.test("PM1: a deal needs the first party's signature of all its terms, in time and once", async (t) => {
  const { fixture, owner } = dealt();
  const deal = owner("carol").deal(owner("bob"), { lots: 5, rate: 20 });
  const changes = [
    { firstNote: new Uint8Array(1) },
    { firstRate: 10 },
    { expiresAtMs: deal.expiresAtMs + 1 },
    { cash: owner("bob").member.cash },
  ];
  for (const change of changes) t.equal(fixture.send("carol", ["deal", { ...deal, ...change }]), "badSignature", Object.keys(change)[0]);
  t.equal(fixture.send("alice", ["deal", { ...deal, version: owner("alice").member.version }]), "badSignature", "another second party");
  t.equal(fixture.send("bob", ["deal", owner("bob").deal(owner("bob"), { lots: 5, rate: 20 })]), "badSignature", "with itself");
  t.same([fixture.send("carol", ["deal", deal]), fixture.send("carol", ["deal", deal])], ["ok", "staleVersion"]);
  const late = owner("carol").deal(owner("bob"), { lots: 5, rate: 20 });
  for (let count = 0; count < 6; count++) fixture.second();
  t.equal(fixture.send("carol", ["deal", late]), "expired");
});

t.test("PM2: both edges are proved to the scaled base unit, around the present v", async (t) => {
  const { fixture, owner } = dealt();
  const withdraw = (name, grains, rate) => fixture.send(name, ["withdraw", { ...owner(name).withdraw("cash", grains, rate), ...NO_NOTE }]);
  t.equal(withdraw("alice", DOLLAR + 1, 10), "badProof", "long");
  t.equal(withdraw("bob", 80 * DOLLAR + 1, 20), "badProof", "short");
  t.equal(fixture.send("bob", ["withdraw", owner("bob").withdraw("cash", 80 * DOLLAR, 20)]), "ok");
  t.equal(fixture.send("carol", ["renew", owner("carol").renew(10)]), "noBand");
});

t.test("PM2, HO28: a band that is too narrow, or too far from the present v, is refused", async (t) => {
  for (const [revision, tolerance] of [
    [0, 10_000],
    [undefined, 50_000],
  ]) {
    const { fixture, owner } = dealt({ revision });
    const renewal = owner("alice").renew(10);
    for (const change of [{ rate: 5 }, { centre: DOLLAR + tolerance + 1 }, { lotValue: DOLLAR - tolerance - 1 }]) {
      t.equal(fixture.send("alice", ["renew", { ...renewal, ...change }]), "badBand");
    }
  }
});

t.test("PM3: a renewal withdraws the request, and a size of zero just loses its band", async (t) => {
  const { fixture, owner } = dealt();
  moveTo(fixture, 9_300);
  const shares = fixture.dueOf(0);
  t.equal(fixture.send("alice", ["deposit", owner("alice").deposit("cash", 10 * DOLLAR)]), "ok");
  t.equal(fixture.send("alice", ["renew", owner("alice").renew(10)]), "ok");
  t.same([fixture.run([], { raw: shares }), fixture.dueOf(1)], [["unknownSender"], []]);
  fixture.send("bob", ["deal", owner("bob").deal(owner("alice"), { lots: -100, rate: 10 })]);
  moveTo(fixture, 8_600);
  fixture.open();
  for (const name of ["alice", "bob"]) t.match(owner(name).member, { status: "free", band: null, change: "closed" });
});

t.test("PM3: whoever holds v at an edge and then lets it jump cannot make a solvent account lapse before it can renew", async (t) => {
  for (const isOnline of [true, false]) {
    const { fixture, owner } = dealt();
    fixture.send("alice", ["deposit", owner("alice").deposit("cash", 50 * DOLLAR)]);
    moveTo(fixture, 9_050);
    fixture.send("bob", ["deal", owner("bob").deal(owner("carol"), { lots: 1, rate: 10 })]);
    fixture.send("bob", ["renew", owner("bob").renew(50)]);
    moveTo(fixture, 8_400);
    t.match([fixture.pool(pool), owner("carol").member], [{ isHeld: true, value: 900_000 }, { status: "free" }]);
    t.equal(fixture.send("alice", ["renew", owner("alice").renew(20)]), "ok");
    fixture.second();
    t.ok(fixture.pool(pool).value - owner("carol").member.band.low < 0.04 * 840_000, "v has jumped near Carol's edge");
    moveTo(fixture, 8_400);
    t.equal(owner("carol").member.status, "free");
    if (isOnline) t.equal(fixture.send("carol", ["renew", owner("carol").renew(10)]), "ok");
    moveTo(fixture, 8_400);
    t.equal(owner("carol").member.status, isOnline ? "free" : "lapsed");
  }
});

t.test("PM4: a taker may pay more than the rule asks and never less, and a position that it took opens without shares", async (t) => {
  const { fixture, owner } = dealt({ version: 1 });
  moveTo(fixture, 9_300);
  fixture.open();
  const position = positionOf(fixture, "alice");
  const take = (...positions) => fixture.send("carol", ["take", owner("carol").take(positions, 10)]);
  t.same(
    [position.price - 1, 1_100_001].map((price) => take({ ...position, price })),
    ["badPrice", "badPrice"],
  );
  t.same([take(), take(position, position), take({ ...position, lots: 99 })], Array(3).fill("notOpened"));
  t.equal(take({ ...position, price: position.price + 500 }), "ok");
  moveTo(fixture, 8_600);
  fixture.answer(0);
  t.equal(owner("carol").member.lots, 100);
});

t.test("PM5: a jump holds v at the edge, stops deals and withdrawals, and in version 1 winds the pool up there", async (t) => {
  const { fixture, owner } = dealt({ version: 1 });
  moveTo(fixture, 7_000);
  t.match(fixture.pool(pool), { isLive: true, isHeld: true, value: 900_000, lotValue: 700_000 });
  t.equal(fixture.send("carol", ["withdraw", owner("carol").withdraw("cash", 1)]), "paused");
  t.equal(fixture.send("carol", ["deal", owner("carol").deal(owner("bob"), { lots: 1, rate: 50 })]), "paused");
  for (let count = 0; count < 6; count++) fixture.second();
  t.same([fixture.pool(pool).isLive, fixture.dueOf(0)], [false, []]);
  for (const [name, dollars] of Object.entries({ alice: 1, bob: 110, carol: 100 })) {
    t.equal(fixture.send(name, ["withdraw", owner(name).withdraw("cash", dollars * DOLLAR)]), "ok", name);
  }
  t.equal(fixture.pool(pool).cashHeld, 0);
});

t.test("PM5: a takeover frees v, a stale index pauses the pool, and a delisting winds it up", async (t) => {
  const { fixture, owner } = dealt();
  moveTo(fixture, 8_800);
  fixture.open();
  fixture.send("carol", ["take", owner("carol").take([positionOf(fixture, "alice")], 50)]);
  fixture.second();
  t.match(fixture.pool(pool), { isHeld: false, lotValue: 880_000 });
  t.ok(fixture.pool(pool).value <= 880_000, "longs pay funding");
  for (let count = 0; count < 8; count++) fixture.second(0);
  t.equal(fixture.send("alice", ["withdraw", owner("alice").withdraw("cash", 1)]), "paused");
  fixture.run([["venue", { type: "marketSet", market: BTC, state: "cancelsOnly", batchMs: 0 }, op("settleContract", { market: BTC })]]);
  fixture.run();
  t.match(fixture.events, [{ name: "poolRetired", reason: "noValue" }]);
});
