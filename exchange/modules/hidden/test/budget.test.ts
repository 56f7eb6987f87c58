/** The token bucket of verifying time under floods of proofs, on the real ledger. The model checks every block too. */

import t from "tap";
import { DOLLAR } from "../../margin/sim/fixture.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { AUCTION_POOL, HiddenFixture, MARGIN_POOL } from "../sim/fixture.ts";
import { query } from "../sim/views.ts";

const NO_NOTE = { note: new Uint8Array(0) };
const CROWD = Array.from({ length: 45 }, (_, index) => `attacker ${index}`);
const planOf = (name, action) => [name, slotsOfAction(action)];
const bucketMsOf = (fixture) => query(fixture.ledger, "status", {}).bucketMs;

function funded(attackers) {
  const fixture = new HiddenFixture({ traders: attackers });
  const deposit = (name, pool, dollars) => planOf(name, ["deposit", fixture.owner(name, pool).deposit("cash", dollars * DOLLAR)]);
  fixture.run([...attackers, "carol"].map((name) => deposit(name, AUCTION_POOL, 1)));
  fixture.run([deposit("alice", MARGIN_POOL, 11), deposit("bob", MARGIN_POOL, 100)]);
  return fixture;
}

const withdrawal = (fixture, name, grains) => ["withdraw", fixture.owner(name, AUCTION_POOL).withdraw("cash", grains)];
const falseProof = (fixture, name) => planOf(name, ["withdraw", { ...withdrawal(fixture, name, DOLLAR + 1)[1], ...NO_NOTE }]);
const deal = (fixture) => ["deal", fixture.owner("bob", MARGIN_POOL).deal(fixture.owner("alice", MARGIN_POOL), { lots: 100, rate: 10 })];

/** The first attacker takes all above the reserve, and then each of them takes its turn. */
function flood(fixture, attackers, afterMs = 1) {
  const plans = [...Array(130).fill(falseProof(fixture, attackers[0])), ...attackers.slice(1).map((name) => falseProof(fixture, name))];
  const codes = [];
  // GW8 limits the proofs of a block.
  while (plans.length > 0) codes.push(...fixture.run(plans.splice(0, 16), { afterMs: codes.length === 0 ? afterMs : 1 }));
  return codes.filter((code) => code === "badProof").length;
}

t.test("HO9: one account's flood leaves the reserve, where each account has one proof in 30 s, true or false", async (t) => {
  const attackers = CROWD.slice(0, 1);
  const fixture = funded(attackers);
  t.equal(flood(fixture, attackers), 85 + 2, "3,000 ms, one turn and one exemption");
  const order = () => ["order", fixture.owner("carol", AUCTION_POOL).order(Array(16).fill(0))];
  t.same([fixture.send("bob", deal(fixture)), fixture.send("carol", order())], ["ok", "ok"]);
  const renew = () => fixture.send("bob", ["renew", fixture.owner("bob", MARGIN_POOL).renew(50)]);
  t.equal(renew(), "busy");
  flood(fixture, attackers, 29_000);
  t.same([renew(), fixture.send("carol", order())], ["busy", "busy"]);
  flood(fixture, attackers, 1_000);
  t.same([renew(), renew()], ["ok", "busy"]);
});

t.test("HO9: many accounts empty the reserve, and once a minute a pressing renewal and an exit still pass", async (t) => {
  const fixture = funded(CROWD);
  fixture.send("bob", deal(fixture));
  fixture.send("bob", ["renew", fixture.owner("bob", MARGIN_POOL).renew(50)]);
  for (let count = 0; count < 3; count++) fixture.second(9_500);
  flood(fixture, CROWD);
  t.ok(bucketMsOf(fixture) < 35);
  const renew = (name) => fixture.owner(name, MARGIN_POOL).renew(10);
  const plans = [
    planOf("bob", ["renew", fixture.owner("bob", MARGIN_POOL).renew(50)]),
    planOf("bob", ["withdraw", fixture.owner("bob", MARGIN_POOL).withdraw("cash", 1)]),
    ...Array(2).fill(planOf("alice", ["renew", { ...renew("alice"), ...NO_NOTE }])),
    planOf("carol", withdrawal(fixture, "carol", 1)),
  ];
  t.same(fixture.run(plans), ["busy", "busy", "badProof", "busy", "ok"]);
  t.equal(fixture.send("carol", withdrawal(fixture, "carol", 1)), "busy");
  fixture.send("alice", ["deposit", fixture.owner("alice", MARGIN_POOL).deposit("cash", 10 * DOLLAR)]);
  for (let count = 0; count < 60; count++) fixture.second();
  flood(fixture, CROWD);
  const again = [planOf("alice", ["renew", renew("alice")]), planOf("carol", withdrawal(fixture, "carol", DOLLAR - 1))];
  t.same([bucketMsOf(fixture) < 35, ...fixture.run(again)], [true, "ok", "ok"]);
});

t.test("HO9: an account cannot be closed and opened again to get its turn or its exemption anew", async (t) => {
  for (const [attackers, waitMs] of [
    [CROWD.slice(0, 1), 30_000],
    [CROWD, 60_000],
  ]) {
    const fixture = funded(attackers);
    flood(fixture, attackers);
    t.equal(fixture.send("carol", withdrawal(fixture, "carol", DOLLAR)), "ok");
    const closeAfter = (afterMs) => fixture.run([planOf("carol", ["close", fixture.owner("carol", AUCTION_POOL).close()])], { afterMs })[0];
    t.same([closeAfter(waitMs - 1), closeAfter(1)], ["busy", "ok"]);
  }
});
