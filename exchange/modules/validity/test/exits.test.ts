/** Exits, retirement and the upgrade in version 2, on the real ledger. The model follows every block. */

import t from "tap";
import { validity } from "../api.ts";
import { buildBatch } from "../crypto/batch_builder.ts";
import { memberOf, transferBatchOf } from "../sim/batches.ts";
import { viewOf } from "../sim/chain_view.ts";
import { hexOfElement, ZERO_HEX } from "../wire/elements.ts";
import { MODULUS } from "../wire/shapes.ts";
import { ASSET, FUNDS, openFixture, PARAMETERS } from "./fixture.ts";

/** The first of `named` has this transfer batch. */
function paying(fixture, named, transfers, terms = {}) {
  const means = fixture.means(named);
  const members = means.owners.map((owner, at) =>
    memberOf(means, owner, at === 0 ? transferBatchOf(means, owner, transfers, terms) : undefined),
  );
  return buildBatch(means.scope, members);
}

const publicOf = ({ ledger }, { account }) => ledger.query("account", { account, asset: ASSET }).record.available - FUNDS;

t.test("ZK16: an exit opens the last commitment and no other, and takes no key", async (t) => {
  const fixture = openFixture();
  const [ada, bob, cat] = fixture.people;
  fixture.settle(paying(fixture, [ada, bob], [{ payee: 2, amount: 1n }]));
  const earlier = fixture.openingOf(ada);
  fixture.settle(paying(fixture, [ada, bob], [{ payee: 2, amount: 299n }]));
  fixture.send(ada, "deposit", { amount: 7n });
  const [last, claim] = [fixture.openingOf(ada), (person, opening) => fixture.send(person, "claimBalance", opening)];
  t.same(
    [claim(ada, last), ...[ada, bob, cat].map((each) => fixture.send(each, "exit")), claim(ada, last)].join(),
    "notExiting,ok,ok,ok,exitTooEarly",
  );
  fixture.passExitDelay();
  const wrong = [earlier, { ...last, balance: 701n }, { ...last, blinding: ZERO_HEX }, fixture.openingOf(bob)];
  t.same(new Set([...wrong.map((each) => claim(ada, each)), claim(bob, last), claim(cat, last)]), new Set(["wrongOpening"]));
  t.equal(claim(ada, { ...last, blinding: hexOfElement(MODULUS) }), "badElement");
  t.same(
    [fixture.send(ada, "claim", { key: hexOfElement(ada.key) }), claim(ada, last), claim(ada, last)],
    ["hasCommitment", "ok", "noAccount"],
  );
  t.equal(claim(cat, { balance: 0n, blinding: ZERO_HEX }), "ok", "no batch has named it");
  t.same(
    [publicOf(fixture, ada), publicOf(fixture, cat), fixture.rollup().escrow, viewOf(fixture.ledger).commitments],
    [-300n, 0n, 2_300n, 1],
  );
});

t.test("ZK17: a retired rollup settles withdrawals, and no transfer", async (t) => {
  const fixture = openFixture();
  const [ada, bob] = fixture.people;
  const underWay = paying(fixture, [ada, bob], [{ payee: 2, amount: 1n }]);
  t.same([fixture.send(fixture.operator, "retire"), fixture.settle(underWay)], ["ok", "badProof"]);
  t.equal(fixture.settle(paying(fixture, [ada, bob], [{ payee: 2, amount: 1n }], { withdrawal: 1n })), "badProof");
  t.same([fixture.settle(paying(fixture, [ada, bob], [], { withdrawal: 400n })), publicOf(fixture, ada)], ["ok", -600n]);
  t.equal(fixture.send(ada, "deposit", { amount: 1n }), "rollupRetired");
});

t.test("ZK18: retired rollups that hold money share the proofs of one", async (t) => {
  const fixture = openFixture();
  const [{ operator }, [ada]] = [fixture, fixture.people];
  for (const rollup of [2, 3, 4]) {
    fixture.send(operator, "create", { operator: operator.account, asset: ASSET, shape: "small" });
    fixture.send(ada, "open", { rollup, tag: ZERO_HEX, keyNonce: 0n });
    fixture.send(ada, "deposit", { rollup, amount: rollup === 4 ? 0n : 1n });
    fixture.send(operator, "retire", { rollup });
  }
  const settle = (afterMs) => fixture.settle(paying(fixture, [ada], [], { withdrawal: 1n }), { afterMs });
  t.same([settle(1), settle(PARAMETERS.proofEveryMs), fixture.send(operator, "retire")], ["ok", "ok", "ok"]);
  t.same([settle(3 * PARAMETERS.proofEveryMs - 2), settle(1)], ["tooSoon", "ok"]);
});

t.test("ZK18: retired rollups without money do not each have the proofs of one", async (t) => {
  const fixture = openFixture({ opened: 1 });
  const [{ operator }, [ada]] = [fixture, fixture.people];
  t.equal(fixture.settle(paying(fixture, [ada], [], { withdrawal: 1_000n })), "ok");
  for (const rollup of [2, 3]) {
    fixture.send(operator, "create", { operator: operator.account, asset: ASSET, shape: "small" });
    fixture.send(operator, "retire", { rollup });
  }
  fixture.send(operator, "retire");
  const settle = (afterMs) => fixture.settle(paying(fixture, [ada], []), { afterMs });
  t.same([settle(3 * PARAMETERS.proofEveryMs), settle(3 * PARAMETERS.proofEveryMs - 1), settle(1)], ["ok", "tooSoon", "ok"]);
});

t.test("ZK19: an upgrade keeps the money, and an account needs its key only until a batch names it", async (t) => {
  const fixture = openFixture({ version: 1, revision: 1 });
  const [ada, bob, cat, dan] = fixture.people;
  t.equal(fixture.settle(paying(fixture, [ada, bob, cat], [{ payee: 2, amount: 300n }])), "ok");
  t.equal(fixture.send(fixture.operator, "retire"), "ok");
  const old = paying(fixture, [ada], [], { withdrawal: 100n });
  t.same([fixture.settle(old), fixture.upgrade(), fixture.settle(old)], ["rollupRetired", "ok", "badBatch"]);
  t.equal(fixture.settle(paying(fixture, [ada, cat], [], { withdrawal: 100n })), "ok");
  for (const person of [ada, bob, cat, dan]) fixture.send(person, "exit");
  fixture.passExitDelay();
  t.same(
    [ada, bob, cat, dan].map((person) => fixture.send(person, "claimBalance", fixture.openingOf(person))),
    ["ok", "noCommitment", "ok", "ok"],
  );
  t.same(
    [1n, 0n].map((added) => fixture.send(bob, "claim", { key: hexOfElement(bob.key + added) })),
    ["wrongKey", "ok"],
  );
  t.same([...[ada, bob, cat, dan].map((person) => publicOf(fixture, person)), fixture.rollup().escrow], [-300n, 300n, 0n, 0n, 0n]);
});

t.test("VF21: a plan changes the parameters, and an exit under way keeps its time", async (t) => {
  const fixture = openFixture();
  const [ada, bob] = fixture.people;
  const next = { accountFee: 9n, proofEveryMs: 300, exitMs: 2 * PARAMETERS.exitMs };
  const claim = (person) => fixture.send(person, "claimBalance", { balance: 0n, blinding: ZERO_HEX });
  fixture.send(ada, "exit");
  t.equal(fixture.upgrade(validity.version, next), "ok");
  t.same(fixture.ledger.modules.active.find(({ api }) => api.name === "validity").parameters, next);
  fixture.send(bob, "exit");
  fixture.passExitDelay();
  t.same([claim(ada), claim(bob)], ["ok", "exitTooEarly"]);
});
