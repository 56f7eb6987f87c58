/** Exits, retirement and the upgrade in version 2, on the real ledger. The model follows every block. */

import t from "tap";
import { buildBatch } from "../crypto/batch_builder.ts";
import { memberOf, sheetOf } from "../sim/batches.ts";
import { viewOf } from "../sim/chain_view.ts";
import { hexOfElement, ZERO_HEX } from "../wire/elements.ts";
import { MODULUS } from "../wire/shapes.ts";
import { ASSET, FUNDS, openWorld, PARAMETERS } from "./world.ts";

/** The first of `named` has this sheet. */
function paying(world, named, transfers, terms = {}) {
  const means = world.means(named);
  const members = means.owners.map((owner, at) => memberOf(means, owner, at === 0 ? sheetOf(means, owner, transfers, terms) : undefined));
  return buildBatch(means.scope, members);
}

const publicOf = ({ ledger }, { account }) => ledger.query("account", { account, asset: ASSET }).record.available - FUNDS;

t.test("ZK16: an exit opens the last commitment and no other, and takes no key", async (t) => {
  const world = openWorld();
  const [ada, bob, cat] = world.people;
  world.settle(paying(world, [ada, bob], [{ payee: 2, amount: 1n }]));
  const earlier = world.openingOf(ada);
  world.settle(paying(world, [ada, bob], [{ payee: 2, amount: 299n }]));
  world.send(ada, "deposit", { amount: 7n });
  const [last, claim] = [world.openingOf(ada), (person, opening) => world.send(person, "claimBalance", opening)];
  t.same(
    [claim(ada, last), ...[ada, bob, cat].map((each) => world.send(each, "exit")), claim(ada, last)].join(),
    "notExiting,ok,ok,ok,exitTooEarly",
  );
  world.passExitDelay();
  const wrong = [earlier, { ...last, balance: 701n }, { ...last, blinding: ZERO_HEX }, world.openingOf(bob)];
  t.same(new Set([...wrong.map((each) => claim(ada, each)), claim(bob, last), claim(cat, last)]), new Set(["wrongOpening"]));
  t.equal(claim(ada, { ...last, blinding: hexOfElement(MODULUS) }), "badElement");
  t.same(
    [world.send(ada, "claim", { key: hexOfElement(ada.key) }), claim(ada, last), claim(ada, last)],
    ["hasCommitment", "ok", "noAccount"],
  );
  t.equal(claim(cat, { balance: 0n, blinding: ZERO_HEX }), "ok", "no batch has named it");
  t.same([publicOf(world, ada), publicOf(world, cat), world.rollup().escrow, viewOf(world.ledger).commitments], [-300n, 0n, 2_300n, 1]);
});

t.test("ZK17: a retired rollup settles withdrawals, and no transfer", async (t) => {
  const world = openWorld();
  const [ada, bob] = world.people;
  const underWay = paying(world, [ada, bob], [{ payee: 2, amount: 1n }]);
  t.same([world.send(world.operator, "retire"), world.settle(underWay)], ["ok", "badProof"]);
  t.equal(world.settle(paying(world, [ada, bob], [{ payee: 2, amount: 1n }], { withdrawal: 1n })), "badProof");
  t.same([world.settle(paying(world, [ada, bob], [], { withdrawal: 400n })), publicOf(world, ada)], ["ok", -600n]);
  t.equal(world.send(ada, "deposit", { amount: 1n }), "rollupRetired");
});

t.test("ZK18: retired rollups that hold money share the proofs of one", async (t) => {
  const world = openWorld();
  const [{ operator }, [ada]] = [world, world.people];
  for (const rollup of [2, 3, 4]) {
    world.send(operator, "create", { operator: operator.account, asset: ASSET, shape: "small" });
    world.send(ada, "open", { rollup, tag: ZERO_HEX, keyNonce: 0n });
    world.send(ada, "deposit", { rollup, amount: rollup === 4 ? 0n : 1n });
    world.send(operator, "retire", { rollup });
  }
  const settle = (afterMs) => world.settle(paying(world, [ada], [], { withdrawal: 1n }), { afterMs });
  t.same([settle(1), settle(PARAMETERS.proofEveryMs), world.send(operator, "retire")], ["ok", "ok", "ok"]);
  t.same([settle(3 * PARAMETERS.proofEveryMs - 2), settle(1)], ["tooSoon", "ok"]);
});

t.test("ZK18: retired rollups without money do not each have the proofs of one", async (t) => {
  const world = openWorld({ opened: 1 });
  const [{ operator }, [ada]] = [world, world.people];
  t.equal(world.settle(paying(world, [ada], [], { withdrawal: 1_000n })), "ok");
  for (const rollup of [2, 3]) {
    world.send(operator, "create", { operator: operator.account, asset: ASSET, shape: "small" });
    world.send(operator, "retire", { rollup });
  }
  world.send(operator, "retire");
  const settle = (afterMs) => world.settle(paying(world, [ada], []), { afterMs });
  t.same([settle(3 * PARAMETERS.proofEveryMs), settle(3 * PARAMETERS.proofEveryMs - 1), settle(1)], ["ok", "tooSoon", "ok"]);
});

t.test("ZK19: an upgrade keeps the money, and an account needs its key only until a batch names it", async (t) => {
  const world = openWorld({ version: 1, revision: 1 });
  const [ada, bob, cat, dan] = world.people;
  t.equal(world.settle(paying(world, [ada, bob, cat], [{ payee: 2, amount: 300n }])), "ok");
  t.equal(world.send(world.operator, "retire"), "ok");
  const old = paying(world, [ada], [], { withdrawal: 100n });
  t.same([world.settle(old), world.upgrade(), world.settle(old)], ["rollupRetired", "ok", "badBatch"]);
  t.equal(world.settle(paying(world, [ada, cat], [], { withdrawal: 100n })), "ok");
  for (const person of [ada, bob, cat, dan]) world.send(person, "exit");
  world.passExitDelay();
  t.same(
    [ada, bob, cat, dan].map((person) => world.send(person, "claimBalance", world.openingOf(person))),
    ["ok", "noCommitment", "ok", "ok"],
  );
  t.same(
    [1n, 0n].map((added) => world.send(bob, "claim", { key: hexOfElement(bob.key + added) })),
    ["wrongKey", "ok"],
  );
  t.same([...[ada, bob, cat, dan].map((person) => publicOf(world, person)), world.rollup().escrow], [-300n, 300n, 0n, 0n, 0n]);
});
