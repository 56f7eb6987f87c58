/** What each module makes of a changed key, on real ledgers of the last revision without `presentKeys` and of the latest one. */

import t from "tap";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { linked } from "../../../chaos/workload/sending.ts";
import { verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { openModuleChain } from "../../../ledger/modules/test_chain.ts";
import { BOND_MIN, register } from "../../../modules/builders/test/builder_fixture.ts";
import { keyChangeSigningBytes, rekey } from "../../../modules/rekey/api.ts";
import { state } from "../../../modules/rekey/state/index.ts";
import { ALICE, BOB, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { genesisPlanOf, ModuleFixture } from "../../../test/ledger/modules/module_fixture.ts";
import { fromHex } from "../../../types/bytes.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { CHANGES, LATEST_REVISION } from "../../../types/revisions.ts";
import { t as types } from "../../../types/schema/index.ts";
import { HiddenFixture, personOf as hiddenPerson, MARGIN_POOL } from "../../modules/hidden/sim/fixture.ts";
import { Owner } from "../../modules/hidden/sim/owner.ts";
import { idOf } from "../../modules/margin/sim/fixture.ts";
import { rollups } from "../../modules/rollups/api.ts";
import { nonceOf } from "../../modules/rollups/crypto/keys.ts";
import { step } from "../../modules/rollups/replica/step.ts";
import { falseRoots, frozenRoots } from "../../modules/rollups/sim/false_roots.ts";
import { ASSET, Fixture, FUEL, NOTHING, PROGRAM, signer, TERMS } from "../../modules/rollups/test/fixture.ts";
import { KEY_METHOD, keyEntryOf, signCall } from "../../modules/rollups/wire/entries.ts";
import { validity } from "../../modules/validity/api.ts";
import { honestBatch } from "../../modules/validity/sim/batches.ts";
import { openFixture, personOf } from "../../modules/validity/test/fixture.ts";
import { openStage } from "../../modules/validity/test/stage.ts";

const BEFORE = CHANGES.presentKeys.revision - 1;

const changeOf = ({ chainId }, account, { account: key, sign }) =>
  slotsOf(rekey, "change", { account, key, consent: sign(keyChangeSigningBytes({ chainId, account, key })), approval: NOTHING });

t.test("AK11: a module sees a change of its own transaction, not one that was rolled back, and pays for each look", async (t) => {
  const operations = { look: { account: types.account, times: types.u32 }, fail: {} };
  const probe = defineModule({ id: 200, name: "probe", version: 1, operations, errors: { failed: "It always fails." } });
  let seen = [];
  const probing = implement(probe, (context) => ({
    operations: {
      look: decoded(context, "look", ({ account, times }) => {
        for (let count = 1; count < times; count++) context.keyOf(account);
        seen.push(context.keyOf(account));
        return "ok";
      }),
      fail: decoded(context, "fail", () => "failed"),
    },
  }));
  for (const revision of [BEFORE, LATEST_REVISION]) {
    const chain = openModuleChain([{ state }, { state: probing }], { revision });
    const [account, next] = [chain.account("ann"), signer("next")];
    const look = (times = 1) => slotsOf(probe, "look", { account, times });
    seen = [];
    chain.send("ann", linked([...changeOf(chain.ledger, account, next), ...look(), ...slotsOf(probe, "fail", {})]));
    chain.send("bob", look());
    t.same(seen, [revision === BEFORE ? account : next.account, account]);
    t.equal(chain.send("bob", look(1_000)), revision === BEFORE ? "ok" : "workExceeded");
  }
});

t.test("AK11: a hidden offer counts by the present key alone", async (t) => {
  for (const revision of [BEFORE, LATEST_REVISION]) {
    const fixture = new HiddenFixture({ revision, isFollowed: false });
    const owner = (name) => fixture.owner(name, MARGIN_POOL);
    for (const name of ["alice", "bob"]) fixture.send(name, ["deposit", owner(name).deposit("cash", 1e9)]);
    const [account, next] = [idOf("alice"), hiddenPerson("new key")];
    t.same(fixture.run([["alice", changeOf(fixture.ledger, account, next)]]), ["ok"]);
    const results = [next, hiddenPerson("alice")].map(({ sign }) => {
      const first = new Owner(fixture.tools, { account, sign }, fixture.pool(MARGIN_POOL));
      return fixture.send("bob", ["deal", owner("bob").deal(first, { lots: 100, rate: 10 })]);
    });
    t.same(results, revision === BEFORE ? ["badSignature", "ok"] : ["ok", "badSignature"]);
  }
});

t.test("AK11: a transfer batch counts by the present key alone", async (t) => {
  for (const revision of [BEFORE, LATEST_REVISION]) {
    const fixture = openFixture({ revision, people: 2, opened: 2 });
    const moved = fixture.people.map((person, at) => {
      const next = personOf(40 + at);
      t.equal(fixture.sendSlots(person, changeOf(fixture.ledger, person.account, next)), "ok");
      return { ...person, sign: next.sign };
    });
    const results = [moved, fixture.people].map((people) => fixture.settle(honestBatch(fixture.means(people))));
    t.same(results, revision === BEFORE ? ["badSignature", "ok"] : ["ok", "badSignature"]);
  }
});

async function openPrivateRollup(t) {
  const stage = await openStage(t, { version: validity.version, people: 3 });
  const [ada, bob, eve] = stage.fixture.people;
  for (const person of [ada, bob, eve]) await stage.walletOf(person).deposit({ amount: 1_000n });
  const next = personOf(40);
  return {
    stage,
    ada,
    bob,
    eve,
    moved: { ...ada, signingKey: next.account, sign: next.sign, earlierKeys: [{ id: ada.account, sign: ada.sign }] },
    change: () => stage.fixture.sendSlots(ada, changeOf(stage.fixture.ledger, ada.account, next)),
    pay: (from, to, amount) => stage.walletOf(from).pay({ to: to.account, amount, waitMs: 0 }),
    balances: (...people) => Promise.all(people.map(async (person) => (await stage.walletOf(person).balance({})).units)),
  };
}

t.test("AK17: the operator drops what the old key has signed, whether the new one asks first or not", async (t) => {
  for (const isAskedFirst of [false, true]) {
    const { stage, ada, bob, eve, moved, change, pay, balances } = await openPrivateRollup(t);
    await pay(ada, eve, 900n);
    change();
    await pay(isAskedFirst ? moved : eve, bob, 1n);
    await stage.settle();
    t.same(await balances(moved, bob), [isAskedFirst ? 999n : 1_000n, 1_001n]);
    await stage.close();
  }
});

t.test("AK17: an account whose change of keys spoils a proof can spoil no other, and still exits", async (t) => {
  const { stage, ada, bob, eve, moved, change, pay, balances } = await openPrivateRollup(t);
  await pay(ada, eve, 900n);
  await pay(bob, eve, 1n);
  stage.onProve = change;
  await t.rejects(stage.settle(), /badSignature/);
  stage.onProve = undefined;
  await stage.settle();
  await t.rejects(pay(moved, bob, 1n), { reason: "badSheet" });
  await pay(bob, eve, 1n);
  t.same(await balances(moved, bob, eve), [1_000n, 999n, 1_001n]);
  await stage.walletOf(moved).exit({});
  stage.fixture.passExitDelay();
  t.has(await stage.walletOf(moved).exit({}), { stage: "exited", amount: "1000" });
});

/** One dispute about this step of a claim. */
function outcomeOfDispute(fixture, disputed, roots) {
  fixture.claim("defender", roots);
  fixture.play({ liar: falseRoots(fixture.replica, disputed), defender: roots }, "prove");
  const [{ input }] = fixture.movesOf("defender", roots);
  fixture.must("defender", "prove", input);
  return fixture.chain.events.find(({ name }) => name === "resolved").fields.outcome;
}

t.test("AK13: a deposit follows its sender's key into the rollup, and a dispute can run both steps and a call", async (t) => {
  for (const disputed of [1, 2, 3]) {
    const fixture = new Fixture();
    const [account, next] = [fixture.chain.account("ann"), signer("next")];
    const deposit = slotsOf(rollups, "send", { rollup: 1, asset: ASSET, amount: 5n, fuel: FUEL, method: "deposit", input: NOTHING });
    fixture.chain.send("ann", linked([...changeOf(fixture.chain.ledger, account, next), ...deposit]));
    const { entries } = fixture.chain.queries.inboxOf({ rollup: 1, entry: 1 });
    t.match(entries, [{ sender: account, method: KEY_METHOD, input: fromHex(next.account) }, { method: "deposit" }]);
    t.equal(fixture.post({ calls: fixture.calls({ account, sign: next.sign }, 2) }), "ok");
    t.equal(nonceOf(fixture.replica.last.tree, account), 2);
    t.equal(outcomeOfDispute(fixture, disputed, fixture.replica), "defended");
    t.equal(fixture.send("bob", KEY_METHOD, { input: fromHex(next.account) }), "badMethod");
  }
});

t.test("AK13: batch 0 has the key of a creator, so that its old key can never call as the creator", async (t) => {
  const { chain } = new Fixture();
  const account = chain.account("ann");
  const create = slotsOf(rollups, "create", { ...TERMS, sequencer: account, fuel: FUEL, input: NOTHING });
  chain.send("ann", linked([...changeOf(chain.ledger, account, signer("next")), ...create]));
  const { entries } = chain.queries.inboxOfBatch({ rollup: 2, batch: 0 });
  t.equal(entries.map(({ method }) => method).join(), `${KEY_METHOD},init`);
});

t.test("AK13, OR30: a call that was verified before its sender's key changed does not run", async (t) => {
  const [ann, next] = [signer("ann"), signer("next")];
  const machine = { chainId: ann.account, rollup: 1, program: PROGRAM, verifyEd25519 };
  const callBy = ({ sign }) => signCall(machine, { sender: ann.account, nonce: 0, fuel: FUEL, method: "touch", input: NOTHING }, sign);
  const { tree } = step(machine, undefined, keyEntryOf({ sender: ann.account, key: next.account }), 0);
  const outcomes = [ann, next].map((key) => step(machine, tree, callBy(key), 0, { verifiedKey: fromHex(key.account) }).outcome);
  t.same(outcomes, ["badSignature", "ok"]);
});

t.test("AK13: below revision 3, the witness of a false signature needs no leaf of its sender", async (t) => {
  for (const revision of [BEFORE, LATEST_REVISION]) {
    const fixture = new Fixture({ revision });
    fixture.post({ calls: fixture.calls({ ...signer("ann"), sign: signer("thief").sign }, 1) });
    t.equal(outcomeOfDispute(fixture, 1, frozenRoots(fixture.replica, 1)), revision === BEFORE ? "defended" : "refuted");
  }
});

t.test("AK15: an account with a changed key cannot register as a builder", async (t) => {
  const { parameters } = testGenesis({ rules: 2, builderBondMin: BOND_MIN });
  const genesis = { parameters, plan: genesisPlanOf(plannedModuleOf(rekey)) };
  for (const revision of [BEFORE, LATEST_REVISION]) {
    const [fixture, next] = [new ModuleFixture({ states: [state], genesis, revision }), signer("next")];
    t.equal(fixture.resultOf(changeOf(fixture, ALICE, next)), "ok");
    // The new key goes on with the nonces of the account.
    fixture.nextNonce(next.account);
    t.equal(fixture.resultOf([register()], next.account), revision === BEFORE ? "ok" : "vetoed");
    t.equal(fixture.resultOf([register()], BOB), "ok");
  }
});
