/** The token bucket of verifying time under floods of proofs, on the real ledger. The model checks every block too. */

import t from "tap";
import { DOLLAR } from "../../margin/sim/world.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { query } from "../sim/views.ts";
import { AUCTION_POOL, HiddenWorld, MARGIN_POOL } from "../sim/world.ts";

const NO_NOTE = { note: new Uint8Array(0) };
const CROWD = Array.from({ length: 45 }, (_, index) => `attacker ${index}`);
const planOf = (name, action) => [name, slotsOfAction(action)];
const bucketMsOf = (world) => query(world.ledger, "status", {}).bucketMs;

function funded(attackers) {
  const world = new HiddenWorld({ traders: attackers });
  const deposit = (name, pool, dollars) => planOf(name, ["deposit", world.owner(name, pool).deposit("cash", dollars * DOLLAR)]);
  world.run([...attackers, "carol"].map((name) => deposit(name, AUCTION_POOL, 1)));
  world.run([deposit("alice", MARGIN_POOL, 11), deposit("bob", MARGIN_POOL, 100)]);
  return world;
}

const withdrawal = (world, name, grains) => ["withdraw", world.owner(name, AUCTION_POOL).withdraw("cash", grains)];
const falseProof = (world, name) => planOf(name, ["withdraw", { ...withdrawal(world, name, DOLLAR + 1)[1], ...NO_NOTE }]);
const deal = (world) => ["deal", world.owner("bob", MARGIN_POOL).deal(world.owner("alice", MARGIN_POOL), { lots: 100, rate: 10 })];

/** The first attacker takes all above the reserve, and then each of them takes its turn. */
function flood(world, attackers, afterMs = 1) {
  const plans = [...Array(130).fill(falseProof(world, attackers[0])), ...attackers.slice(1).map((name) => falseProof(world, name))];
  return world.run(plans, { afterMs }).filter((code) => code === "badProof").length;
}

t.test("HO9: one account's flood leaves the reserve, where each account has one proof in 30 s, true or false", async (t) => {
  const attackers = CROWD.slice(0, 1);
  const world = funded(attackers);
  t.equal(flood(world, attackers), 85 + 2, "3,000 ms, one turn and one exemption");
  const order = () => ["order", world.owner("carol", AUCTION_POOL).order(Array(16).fill(0))];
  t.same([world.send("bob", deal(world)), world.send("carol", order())], ["ok", "ok"]);
  const renew = () => world.send("bob", ["renew", world.owner("bob", MARGIN_POOL).renew(50)]);
  t.equal(renew(), "busy");
  flood(world, attackers, 29_000);
  t.same([renew(), world.send("carol", order())], ["busy", "busy"]);
  flood(world, attackers, 1_000);
  t.same([renew(), renew()], ["ok", "busy"]);
});

t.test("HO9: many accounts empty the reserve, and once a minute a pressing renewal and an exit still pass", async (t) => {
  const world = funded(CROWD);
  world.send("bob", deal(world));
  world.send("bob", ["renew", world.owner("bob", MARGIN_POOL).renew(50)]);
  for (let count = 0; count < 3; count++) world.second(9_500);
  flood(world, CROWD);
  t.ok(bucketMsOf(world) < 35);
  const renew = (name) => world.owner(name, MARGIN_POOL).renew(10);
  const plans = [
    planOf("bob", ["renew", world.owner("bob", MARGIN_POOL).renew(50)]),
    planOf("bob", ["withdraw", world.owner("bob", MARGIN_POOL).withdraw("cash", 1)]),
    ...Array(2).fill(planOf("alice", ["renew", { ...renew("alice"), ...NO_NOTE }])),
    planOf("carol", withdrawal(world, "carol", 1)),
  ];
  t.same(world.run(plans), ["busy", "busy", "badProof", "busy", "ok"]);
  t.equal(world.send("carol", withdrawal(world, "carol", 1)), "busy");
  world.send("alice", ["deposit", world.owner("alice", MARGIN_POOL).deposit("cash", 10 * DOLLAR)]);
  for (let count = 0; count < 60; count++) world.second();
  flood(world, CROWD);
  const again = [planOf("alice", ["renew", renew("alice")]), planOf("carol", withdrawal(world, "carol", DOLLAR - 1))];
  t.same([bucketMsOf(world) < 35, ...world.run(again)], [true, "ok", "ok"]);
});

t.test("HO9: an account cannot be closed and opened again to get its turn or its exemption anew", async (t) => {
  for (const [attackers, waitMs] of [
    [CROWD.slice(0, 1), 30_000],
    [CROWD, 60_000],
  ]) {
    const world = funded(attackers);
    flood(world, attackers);
    t.equal(world.send("carol", withdrawal(world, "carol", DOLLAR)), "ok");
    const closeAfter = (afterMs) => world.run([planOf("carol", ["close", world.owner("carol", AUCTION_POOL).close()])], { afterMs })[0];
    t.same([closeAfter(waitMs - 1), closeAfter(1)], ["busy", "ok"]);
  }
});
