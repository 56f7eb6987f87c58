/** Key changes on a real ledger, beside perpetuals and guards. Transactions are unsigned, since nodes check that before the ledger. */

import t from "tap";
import { query } from "../../../chaos/modules/reading.ts";
import { encodeTransaction } from "../../../chaos/workload/transaction_bytes.ts";
import { accountFromSeed, accountOfRecoveryKey, formatRecoveryKey, parseRecoveryKey } from "../../../client/keys.ts";
import { closeAccount, linked, openAccount, pend, post, registerAsset, transfer, voidPending } from "../../../client/operations.ts";
import { cancelAllOrders, closeSubaccount, openSubaccount, serve, setAgent } from "../../../exchange/client/market_operations.ts";
import { guards } from "../../../exchange/modules/guards/api.ts";
import { about, GuardsFixture, protecting } from "../../../exchange/modules/guards/test/guards_fixture.ts";
import { margin } from "../../../exchange/modules/margin/api.ts";
import { IDLE_CHAIN } from "../../../exchange/modules/margin/sim/fixture.ts";
import { DOLLAR, idOf, op, order, slotsOf, USD } from "../../../exchange/modules/margin/test/margin_fixture.ts";
import { marketsOf } from "../../../exchange/modules/markets/state/index.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { RecordStore } from "../../../ledger/tables/record_store.ts";
import { OPERATIONS_AT } from "../../../ledger/transactions/transaction_bytes.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { localErrorsOf } from "../../../types/modules/result_codes.ts";
import { encodeContent } from "../../../types/sealing/envelope.ts";
import { FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import { keyChangeSigningBytes, rekey } from "../api.ts";
import { state } from "../state/index.ts";

const [first, second, third, fourth] = [1, 2, 3, 4].map((byte) => accountFromSeed(new Uint8Array(32).fill(byte)));
const [alice, bob, carol] = ["alice", "bob", "carol"].map(idOf);
const pay = (to = carol, amount = 1n) => transfer({ to, asset: USD, amount });
const encode = (payload) =>
  encodeTransaction({ chainId: alice, sender: alice, nonce: 0, expiryHeight: 9_999, feeMax: 0n, ...payload }, () => new Uint8Array(64));

function changeOf(chainId, account, to, secondKey) {
  const message = keyChangeSigningBytes({ chainId, account, key: to.id });
  return slotsOf(rekey, "change", {
    account,
    key: to.id,
    consent: to.sign(message),
    approval: secondKey?.sign(message) ?? new Uint8Array(0),
  });
}

/** `ping` is free for alice, and `call` tries to give bob a key. */
const probe = defineModule({ id: 200, name: "probe", version: 1, operations: { ping: {}, call: {} } });
const callCodes = [];
const probeState = implement(probe, ({ sender, remote, chainId }) => ({
  free: { ping: () => (sender.id === alice ? 0 : undefined) },
  operations: {
    ping: () => 0,
    call() {
      const slots = encode({ operations: changeOf(chainId, bob, first) }).subarray(OPERATIONS_AT);
      callCodes.push(remote.call({ sender: bob, nonce: 0, slots }).code);
      return 0;
    },
  },
}));

function openChain(prepare, chain, revision) {
  const later = [state, { ...probeState, actsForPeers: true }].map((each) => ({ state: each, parameters: {} }));
  const fixture = new GuardsFixture({ later, chain, revision }).open("alice", 50_000).open("bob", 50_000);
  prepare?.(fixture);
  const { ledger } = fixture;
  const { chainId } = ledger;
  let nonce = 100;
  /** One block of `[key, operations, envelope]`. Returns the first result of each. */
  function run(sendings, { isSealed = false, afterMs = 1 } = {}) {
    const transactions = sendings.map(([sender, operations, envelope]) => {
      const { transaction } = ledger.parse(encode({ chainId, sender, nonce: nonce++, feeMax: 10_000n, operations, ...envelope }));
      return isSealed ? { ...transaction, sealed: { ...transaction, chainId, fee: 10_000 } } : transaction;
    });
    const opened = isSealed ? sendings.map(([, operations]) => ({ ok: true, message: encodeContent({ operations }) })) : [];
    const { receipts } = ledger.execute({
      height: ledger.height + 1,
      timeMs: ledger.query("timeMs") + afterMs,
      rules: 2,
      transactions,
      opened,
    });
    return Array.from(receipts, ({ code, operationCodes: [own = code] }, at) => {
      return localErrorsOf(sendings[at][1], [own], [rekey, margin, guards])[0]?.name ?? ledger.describeCode(own);
    });
  }
  const send = (...sending) => run([sending])[0];
  return { ledger, run, send, change: (...given) => changeOf(chainId, ...given) };
}

t.test("AK1: the new key has the account with its position and nonces, and the old one nothing, also after a restore", async (t) => {
  const { ledger, send, change } = openChain((fixture) => {
    fixture.must(["bob", order("sell", 10, 10_000, { mode: "postOnly" })]);
    fixture.must(["alice", order("buy", 10, 10_000)]);
  });
  const ping = (key) => send(key, slotsOf(probe, "ping", {}), { nonce: FREE_NONCE_MIN, feeMax: 0n });
  t.same([ping(alice), send(alice, change(alice, first), { nonce: 50 })], ["ok", "ok"]);
  t.ok(ledger.restore(ledger.snapshot()));
  const before = ledger.query("feeBalance", alice);
  t.equal(send(alice, [pay()]), "unknownSender");
  t.not(ping(alice), "ok");
  t.same([ping(first.id), send(first.id, [pay()], { nonce: 50 }), ledger.query("feeBalance", alice)], ["ok", "nonceReplayed", before]);
  t.equal(send(first.id, op("withdraw", { grains: 1_000 * DOLLAR })), "ok");
  t.ok(ledger.query("feeBalance", alice) > before);
  t.match(query(ledger, margin, "health", { owner: alice, subaccount: 0 }), { positions: [{ size: 10 }] });
  t.equal(send(first.id, op("withdraw", { grains: 49_000 * DOLLAR })), "marginTooLow");
  t.equal(send(first.id, change(alice, second)), "ok");
  t.same([send(first.id, [pay()]), send(second.id, [pay()])], ["unknownSender", "ok"]);
});

t.test("AK1: a change holds within its block and its sealed lane, unless it is rolled back", async (t) => {
  const { run, change } = openChain();
  const pays = (key) => [key, [pay()]];
  const failing = [alice, linked([...change(alice, first), pay(carol, 2n ** 120n)])];
  t.same(run([failing, pays(alice), pays(first.id)]), ["linkedOperationFailed", "ok", "unknownSender"]);
  t.same(run([[alice, change(alice, first)], pays(alice), pays(first.id)]), ["ok", "unknownSender", "ok"]);
  t.same(run([pays(first.id), [first.id, change(alice, second)], pays(first.id)], { isSealed: true }), ["ok", "ok", "senderClosed"]);
});

t.test("AK2, AK3, AK5: a key must consent and be new, a gift does not spoil it, and a call changes none", async (t) => {
  const { ledger, send, change } = openChain();
  send(alice, slotsOf(probe, "call", {}));
  t.same(callCodes, [rekey.errors.keylessSender.code]);
  const consent = first.sign(keyChangeSigningBytes({ chainId: ledger.chainId, account: bob, key: first.id }));
  const meantForBob = slotsOf(rekey, "change", { account: alice, key: first.id, consent, approval: new Uint8Array(0) });
  t.equal(send(alice, change(bob, first)), "noApproval");
  t.same([send(alice, meantForBob), send(alice, changeOf(bob, alice, first))], ["noConsent", "noConsent"]);
  for (const { id } of [first, second]) t.equal(send(bob, [openAccount({ account: id, asset: USD }), pay(id, 100_000n)]), "ok");
  t.same([send(second.id, [pay()]), send(alice, change(alice, second))], ["ok", "keyInUse"]);
  t.same([send(alice, change(alice, first)), send(bob, change(bob, first))], ["ok", "keyInUse"]);
  t.same([send(first.id, change(alice, third)), send(third.id, change(alice, first))], ["ok", "keyInUse"]);
});

t.test("AK4: the second key's present key must approve, and the daily limit stays used up", async (t) => {
  const { send, change } = openChain((fixture) => fixture.must(["alice", protecting(1_000, { secondKey: second.id })]));
  t.equal(send(alice, op("withdraw", { grains: 1_000 * DOLLAR })), "ok");
  t.same([send(alice, change(alice, first)), send(alice, change(alice, first, first))], ["noApproval", "noApproval"]);
  t.equal(send(alice, change(alice, first, second)), "ok");
  t.match(send(first.id, op("withdraw", { grains: DOLLAR })), /withdrawalLimit|vetoed/);
  send(bob, [openAccount({ account: second.id, asset: USD }), pay(second.id, 100_000n)]);
  t.equal(send(second.id, change(second.id, third)), "ok");
  t.same([send(first.id, change(alice, fourth, second)), send(first.id, change(alice, fourth, third))], ["noApproval", "ok"]);
});

t.test("AK4: the second key is not the new key, and a thief's waiting terms never hold", async (t) => {
  const { run, send, change } = openChain((fixture) => fixture.must(["alice", protecting(1_000, { secondKey: second.id })]), IDLE_CHAIN);
  t.equal(send(alice, protecting(1_000, { secondKey: bob, safeAccount: bob })), "ok");
  t.same([send(alice, change(alice, second, second)), send(alice, change(alice, first, second))], ["keyInUse", "ok"]);
  t.same(run([[bob, about("rescue", "alice", { asset: USD, grains: 50_000 * DOLLAR })]], { afterMs: 49 * 3_600_000 }), ["notSecondKey"]);
});

const unitsOf = (ledger, account, asset = USD) => ledger.query("account", { account, asset }).record?.available;
const opening = (account, asset = USD) => openAccount({ account, asset });

for (const revision of [4, 5]) {
  const [refused, isOn] = revision === 5 ? ["payeeNotFound", true] : ["ok", false];

  t.test(`AK19, revision ${revision}: the id of a present or retired key is neither opened nor paid`, async (t) => {
    const { send, change } = openChain(undefined, undefined, revision);
    send(bob, [opening(first.id), pend({ to: first.id, asset: USD, amount: 9n, timeToLiveMs: 0 })], { nonce: 50 });
    t.same([send(alice, change(alice, first)), send(first.id, change(alice, second))], ["ok", "ok"]);
    const pending = { payer: bob, nonce: 50, index: 1 };
    t.same([send(bob, [opening(second.id)]), send(bob, [pay(first.id)]), send(bob, [pay(alice)])], [refused, refused, "ok"]);
    t.equal(send(bob, [pend({ to: first.id, asset: USD, amount: 1n, timeToLiveMs: 0 })]), refused);
    t.equal(send(bob, [post({ ...pending, amount: 9n })]), refused);
    t.equal(send(second.id, [voidPending(pending)]), isOn ? "ok" : "notPayerOrPayee");
    for (const role of ["secondKey", "safeAccount"]) t.equal(send(bob, protecting(1_000, { [role]: first.id })), isOn ? "badKeys" : "ok");
    t.equal(send(carol, [closeAccount({ asset: USD, to: first.id })]), refused);
  });

  t.test(`AK19, revision ${revision}: a change takes over what was paid to the key, unless it is rolled back`, async (t) => {
    const { ledger, send, change } = openChain(undefined, undefined, revision);
    const gift = [opening(first.id), pay(first.id, 500n), opening(first.id, 77), transfer({ to: first.id, asset: 77, amount: 7n })];
    t.equal(send(bob, linked([registerAsset({ asset: 77, decimals: 0 }), ...gift])), "ok");
    const before = unitsOf(ledger, alice);
    const held = () => [unitsOf(ledger, first.id), unitsOf(ledger, first.id, 77), unitsOf(ledger, alice, 77)];
    send(alice, linked([...change(alice, first), pay(carol, 2n ** 120n)]));
    t.same(held(), [500n, 7n, undefined]);
    t.equal(send(alice, change(alice, first)), "ok");
    t.ok(ledger.restore(ledger.snapshot()));
    t.same(held(), isOn ? [0n, 0n, 7n] : [500n, 7n, undefined]);
    t.ok(unitsOf(ledger, alice) <= before + 500n);
  });

  t.test(`AK19, revision ${revision}: no rescue goes to the id of a key`, async (t) => {
    const { ledger, send, change } = openChain(undefined, undefined, revision);
    send(carol, [opening(first.id)]);
    for (const owner of [alice, bob]) t.equal(send(owner, protecting(1_000, { secondKey: second.id, safeAccount: first.id })), "ok");
    t.equal(send(alice, change(alice, first, second)), isOn ? "keyInUse" : "ok");
    if (isOn) t.equal(send(carol, change(carol, first)), "ok", "a stranger's terms block no change");
    t.equal(send(bob, about("rescue", "bob", { asset: USD, grains: 50_000 * DOLLAR })), refused);
    t.equal(unitsOf(ledger, first.id) === 0n, isOn);
  });
}

/** Bob and carol are alice's agents. `act` is an operation that needs an agent's rights. */
function openWithAgents(revision) {
  const chain = openChain(undefined, undefined, revision);
  const grant = (key) => setAgent({ key, rights: "trade" });
  for (const agent of [bob, carol]) {
    chain.send(agent, [serve({ owner: alice })]);
    chain.send(alice, [grant(agent)]);
  }
  const agents = () =>
    marketsOf(chain.ledger)
      .agentsOf(alice)
      .map(({ key }) => key)
      .sort();
  return { ...chain, grant, agents, act: [cancelAllOrders()] };
}

for (const revision of [4, 5]) {
  const [refused, isOn] = revision === 5 ? ["noRight", true] : ["ok", false];

  t.test(`AK6, revision ${revision}: the change alone ends the agents, at once and for good`, async (t) => {
    const { run, send, change, agents, act } = openWithAgents(revision);
    t.same(
      run([
        [bob, act],
        [alice, change(alice, first)],
        [bob, act],
      ]),
      ["ok", "ok", refused],
    );
    t.same([send(bob, act), send(carol, act), agents().length], [refused, refused, isOn ? 0 : 2]);
  });

  t.test(`AK6, revision ${revision}: the change ends the account's own service, also within its transaction`, async (t) => {
    const { ledger, send, change, agents, act } = openWithAgents(revision);
    const inOwnName = isOn ? "linkedOperationFailed" : "ok";
    t.equal(send(carol, linked([...act, ...change(carol, second), ...act])), inOwnName, "carol has no subaccount of her own");
    t.equal(send(bob, change(bob, first)), "ok");
    t.same([marketsOf(ledger).agent(bob) === undefined, agents().includes(bob)], [isOn, !isOn]);
  });

  t.test(`AK6, revision ${revision}: revocations and new rights may follow in the same transaction`, async (t) => {
    const { run, change, grant, agents, act } = openWithAgents(revision);
    const operations = linked([...change(alice, first), setAgent({ key: bob, rights: "none" }), serve(undefined), grant(carol)]);
    t.same(
      run([
        [alice, operations],
        [bob, act],
        [carol, act],
      ]),
      ["ok", "noRight", "ok"],
    );
    t.same(agents(), [carol]);
  });
}

t.test("AK6: a rollback takes back a change, and rights that were set after one", async (t) => {
  const { run, send, change, grant, agents, act } = openWithAgents(5);
  const failing = (operations) => linked([...operations, pay(carol, 2n ** 120n)]);
  t.same(
    run([
      [alice, failing(change(alice, first))],
      [bob, act],
    ]),
    ["linkedOperationFailed", "ok"],
  );
  t.equal(agents().length, 2);
  run([
    [alice, [...change(alice, first), grant(carol)]],
    [first.id, failing([grant(bob)])],
    [first.id, failing(change(alice, second))],
  ]);
  t.same(agents(), [carol]);
  run([
    [first.id, [...change(alice, second), grant(bob)]],
    [second.id, change(alice, third)],
  ]);
  t.same([agents(), send(bob, act)], [[], "noRight"], "a second change ends what the key between has set");
});

t.test("AK6: a node that has listed the agents and a restored one agree, and the ended agents leave room for others", async (t) => {
  const snapshots = [false, true].map((isRestored) => {
    const { ledger, send, change, grant, agents } = openWithAgents(5);
    agents();
    const keys = Array.from({ length: 15 }, (_, at) => idOf(`agent ${at}`));
    const results = keys.toReversed().map((key) => {
      send(bob, [opening(key), pay(key, 1_000n)]);
      send(key, [serve({ owner: alice })]);
      return send(alice, [grant(key)]);
    });
    t.same(results.slice(-2), ["ok", "tooManyAgents"]);
    if (isRestored) t.ok(ledger.restore(ledger.snapshot()));
    t.same([send(alice, change(alice, first)), agents()], ["ok", []]);
    const snapshot = ledger.snapshot();
    t.equal(send(first.id, linked([bob, ...keys].map(grant))), "ok");
    return snapshot.manifest;
  });
  t.same(snapshots[0], snapshots[1]);
});

t.test("AK6: a change writes nothing for its agents, so their number cannot make its block slow", async (t) => {
  const { ledger, send, change } = openWithAgents(5);
  const writes = t.capture(RecordStore.prototype, "set", RecordStore.prototype.set);
  t.equal(send(alice, change(alice, first)), "ok");
  t.equal(writes().length, 0);
  t.match(marketsOf(ledger).agent(bob), { rights: "none" });
});

t.test("AK6, X12: ended agents hold no subaccount open, have no rights in a new one, and can leave", async (t) => {
  const { send, change } = openChain();
  const own = { subaccount: 7 };
  const grant = (key) => setAgent({ ...own, key, rights: "trade" });
  send(alice, [openSubaccount(own)]);
  for (const agent of [bob, carol]) t.same([send(agent, [serve({ ...own, owner: alice })]), send(alice, [grant(agent)])], ["ok", "ok"]);
  t.equal(send(alice, [closeSubaccount(own)]), "subaccountNotEmpty");
  t.equal(send(alice, linked([...change(alice, first), closeSubaccount(own), openSubaccount(own), grant(carol)])), "ok");
  t.same([send(bob, [cancelAllOrders(own)]), send(carol, [cancelAllOrders(own)])], ["noRight", "ok"]);
  t.same([send(bob, [serve(undefined)]), send(first.id, [closeSubaccount(own)])], ["ok", "subaccountNotEmpty"]);
  t.same([send(carol, [serve(undefined)]), send(first.id, [closeSubaccount(own)])], ["ok", "ok"]);
});

t.test("AK19: gifts in many assets block no change", async (t) => {
  const { send, change } = openChain();
  for (let asset = 100; asset < 140; asset++)
    send(bob, [registerAsset({ asset, decimals: 0 }), opening(first.id, asset), transfer({ to: first.id, asset, amount: 1n })]);
  t.equal(send(alice, change(alice, first)), "ok");
});

/** Alice signs with `first`, and bob is her second key. */
function openGuarded() {
  const chain = openChain(undefined, { feePerTransaction: 10 });
  chain.run([
    [alice, chain.change(alice, first)],
    [first.id, protecting(1_000, { secondKey: bob })],
  ]);
  return chain;
}

t.test("AK8: the second key changes the key of a closed account, if the present key approves", async (t) => {
  const { send, change } = openGuarded();
  t.equal(send(first.id, [closeAccount({ asset: USD, to: carol })]), "ok");
  t.same([send(carol, change(alice, second, first)), send(bob, change(alice, second, second))], ["noApproval", "noApproval"]);
  t.equal(send(bob, [...change(alice, second, first), openAccount({ account: alice, asset: USD }), pay(alice, 100_000n)]), "ok");
  t.equal(send(second.id, op("withdraw", { grains: DOLLAR })), "ok");
});

t.test("AK8: for ten seconds the old key pays for its place in a block, and is neither run nor admitted", async (t) => {
  const { ledger, run, send, change } = openGuarded();
  t.equal(send(bob, change(alice, second, first)), "ok");
  const balances = () => [alice, carol].map((account) => ledger.query("feeBalance", account));
  function theft(how) {
    const [own, thief] = balances();
    return [...run([[first.id, [pay()]]], how), balances()[0] < own, balances()[1] - thief];
  }
  const { transaction } = ledger.parse(
    encode({ chainId: ledger.chainId, sender: first.id, nonce: 200, feeMax: 10_000n, operations: [pay()] }),
  );
  t.match(ledger.check(transaction, 0n, "ordered"), { refusal: { code: "keyRetired" } });
  t.same(theft({ isSealed: true }), ["senderClosed", true, 0n]);
  t.same(theft({ afterMs: 9_998 }), ["senderClosed", true, 0n]);
  t.same(theft({ afterMs: 1 }), ["unknownSender", false, 0n]);
});

t.test("AK7: a recovery key names its account, in any spelling", async (t) => {
  const seed = new Uint8Array(32).fill(1);
  const text = formatRecoveryKey({ seed, account: alice });
  for (const each of [text, `\ufeff${text.toUpperCase()}\r\n`, `0x${text.replace(":", " : 0x")}`])
    t.match(accountOfRecoveryKey(parseRecoveryKey(each)), { id: alice, signingKey: first.id });
  t.equal(formatRecoveryKey({ seed, account: first.id }), "01".repeat(32));
  for (const each of ["", text.slice(0, -1), text.slice(0, 65), `${text}:`, `${text}:12`]) t.equal(parseRecoveryKey(each), undefined);
  const longer = formatRecoveryKey({ seed, account: alice, earlierSeeds: [2, 3].map((byte) => new Uint8Array(32).fill(byte)) });
  t.equal(longer, `${text}:${"02".repeat(32)}:${"03".repeat(32)}`);
  t.match(accountOfRecoveryKey(parseRecoveryKey(longer)), { signingKey: first.id, earlierKeys: [{ id: second.id }, { id: third.id }] });
});
