/** What a held margin pool comes to while its price waits or is missing, in dollars. The model follows every block. */

import t from "tap";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { BTC, DOLLAR, op } from "../../margin/sim/fixture.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { HiddenFixture, MARGIN_POOL as pool } from "../sim/fixture.ts";

const halt = { type: "marketSet", market: BTC, state: "cancelsOnly", batchMs: 0 };

/** Alice is long 1,000 USD against Bob, in bands of 50 %. Carol's one lot at 10 % holds the pool at 90, and the index is 88. */
function heldPool(revision = LATEST_REVISION, { rate = 50 } = {}) {
  const fixture = new HiddenFixture({ revision });
  const of = (name) => fixture.owner(name, pool);
  for (const name of ["alice", "bob", "carol", "dave"]) fixture.send(name, ["deposit", of(name).deposit("cash", 1_000 * DOLLAR)]);
  fixture.send("bob", ["deal", of("bob").deal(of("alice"), { lots: 1_000, rate })]);
  fixture.send("dave", ["deal", of("dave").deal(of("carol"), { lots: 1, rate: 10 })]);
  /** Returns the seconds for which the pool was live. The validators open what is requested, unless they are silent. */
  function pass(seconds, price, { isSilent = false } = {}) {
    let second = 0;
    for (; second < seconds && fixture.pool(pool).isLive; second++) {
      fixture.second(price);
      if (!isSilent && fixture.tables.requests.count > 0) fixture.open();
    }
    return second;
  }
  function lossOfAlice() {
    const { cash, size } = of("alice").held;
    return 1_000 - Math.round(Number(cash.amount + size.amount * BigInt(fixture.pool(pool).value)) / DOLLAR);
  }
  return { fixture, pass, lossOfAlice };
}

t.test("HO45: a fall to 30 that waits as a far jump costs the long 700, and before revision 3 only 120", async (t) => {
  for (const [revision, loss] of [
    [2, 120],
    [LATEST_REVISION, 700],
  ]) {
    const { fixture, pass, lossOfAlice } = heldPool(revision);
    pass(3, 8_800);
    pass(400, 3_000);
    t.same([fixture.pool(pool).isLive, lossOfAlice()], [false, loss]);
  }
});

t.test("HO45: a far jump that proves wrong winds up nothing", async (t) => {
  const { fixture, pass, lossOfAlice } = heldPool();
  pass(3, 8_800);
  pass(20, 3_000);
  pass(10, 10_000);
  t.has(fixture.pool(pool), { isLive: true, isHeld: false });
  t.equal(lossOfAlice(), 0);
});

t.test("HO45: the period goes on with what was left of it", async (t) => {
  const uninterrupted = heldPool().pass(20, 8_800);
  const { pass } = heldPool();
  t.equal(pass(3, 8_800) + pass(20, 3_000) + pass(20, 8_800), uninterrupted + 20);
});

t.test("HO45: if the price never returns, the venue's retirement or settlement winds the pool up at the last price", async (t) => {
  const endings = [
    (fixture) => fixture.send("venue", ["retirePool", { pool }]),
    (fixture) => fixture.run([["venue", halt, op("settleContract", { market: BTC })]])[0],
  ];
  for (const end of endings) {
    const { fixture, pass, lossOfAlice } = heldPool();
    pass(1, 8_800, { isSilent: true });
    pass(1, 3_000, { isSilent: true });
    t.equal(pass(20, 0, { isSilent: true }), 20);
    t.equal(end(fixture), "ok");
    pass(4, 0);
    t.same([fixture.pool(pool).isLive, lossOfAlice()], [false, 120]);
  }
});

t.test("HO45: a retirement during a wind-up changes nothing", async (t) => {
  const { fixture, pass, lossOfAlice } = heldPool(LATEST_REVISION, { rate: 20 });
  pass(3, 7_800);
  t.same(fixture.run([["venue", halt, op("settleContract", { market: BTC })]]), ["ok"]);
  t.equal(fixture.send("venue", ["retirePool", { pool }]), "ok");
  pass(6, 0);
  t.same([fixture.pool(pool).isLive, lossOfAlice()], [false, 220]);
});

t.test("HO46: a pool ends at the price that the venue names, and before revision 3 at the last index", async (t) => {
  for (const { revision = LATEST_REVISION, price, index, isSameSecond = false, loss } of [
    { revision: 2, price: 9_900, index: 9_700, loss: 30 },
    { price: 9_900, index: 9_700, loss: 10 },
    { price: 9_900, index: 9_700, isSameSecond: true, loss: 10 },
    { price: 9_900, index: 8_000, loss: 10 },
    { price: 8_800, index: 9_700, loss: 120 },
  ]) {
    const { fixture, pass, lossOfAlice } = heldPool(revision);
    pass(2, price);
    fixture.run([["venue", halt]]);
    pass(3, index);
    t.same(fixture.run([["venue", op("settleAt", { market: BTC, price, priceDecimals: 2 })]]), ["ok"]);
    if (isSameSecond) fixture.run([]);
    pass(6, index);
    t.same([fixture.pool(pool).isLive, lossOfAlice()], [false, loss], `${price} at an index of ${index}`);
  }
});

t.test("HO46: a retirement beside a settlement leaves the named price, and before revision 4 the last index", async (t) => {
  const retire = slotsOfAction(["retirePool", { pool }]);
  const settle = op("settleAt", { market: BTC, price: 9_900, priceDecimals: 2 });
  for (const { revision = LATEST_REVISION, blocks, codes, loss } of [
    { revision: 3, blocks: [[settle, retire]], codes: ["ok", "ok"], loss: 30 },
    { revision: 3, blocks: [[retire, settle]], codes: ["ok", "ok"], loss: 30 },
    { blocks: [[settle, retire]], codes: ["ok", "ok"], loss: 10 },
    { blocks: [[retire, settle]], codes: ["badMarket", "ok"], loss: 10 },
    { blocks: [[retire], [settle]], codes: ["badMarket", "ok"], loss: 10 },
    { blocks: [[{ ...halt, state: "open" }, retire]], codes: ["ok", "ok"], loss: 30 },
  ]) {
    const { fixture, pass, lossOfAlice } = heldPool(revision);
    pass(2, 9_900);
    fixture.run([["venue", halt]]);
    pass(3, 9_700);
    const results = blocks.flatMap((operations) => fixture.run(operations.map((operation) => ["venue", operation])));
    pass(6, 9_700);
    t.same([results, fixture.pool(pool).isLive, lossOfAlice()], [codes, false, loss]);
  }
});
