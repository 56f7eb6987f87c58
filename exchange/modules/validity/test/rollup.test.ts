/** The rules of private transfers on the real ledger, beside the model, and what needs no o1js of codec, circuit and operator. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { closeAccount, openAccount, transfer } from "../../../../client/operations.ts";
import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { OPERATIONS_AT } from "../../../../ledger/transactions/transaction_bytes.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { buildTransaction, OPERATION_BYTES } from "../../../../types/transactions/transaction.ts";
import { validity } from "../api.ts";
import { SheetBook } from "../client/sheet_book.ts";
import { tagOf } from "../crypto/accounts.ts";
import { buildBatch } from "../crypto/batch_builder.ts";
import { isSatisfied } from "../crypto/circuit.ts";
import { exampleOf } from "../crypto/example.ts";
import { poseidon } from "../crypto/poseidon.ts";
import { COORDINATE_MODULUS, decodeProof, encodeProof } from "../crypto/proof_codec.ts";
import { inputsOf } from "../crypto/statement.ts";
import { hashedTransferBatchOf } from "../crypto/transfer_batches.ts";
import { node } from "../node/index.ts";
import { findLibrary } from "../node/kimchi/library.ts";
import { pinnedOf } from "../node/kimchi/verifier.ts";
import { openOperatorStore } from "../node/operator_host.ts";
import { CHEATS, honestBatch, memberOf, transferBatchOf } from "../sim/batches.ts";
import { tokenOf } from "../sim/tokens.ts";
import { state } from "../state/index.ts";
import { decodeBatch, encodeBatch, transferBatchSigningBytes } from "../wire/batch.ts";
import { bytesOfElement, elementOfHex, hexOfElement, numberOfBytes, ZERO_HEX } from "../wire/elements.ts";
import { MODULUS, proofBytesOf, SHAPES, VERSIONS } from "../wire/shapes.ts";
import { ASSET, FUNDS, openFixture, PARAMETERS } from "./fixture.ts";

const SMALL = { shape: "small", version: 2 };

/** The first person has this transfer batch, and all of `named` are in the batch. */
function paying(fixture, transfers, terms, named) {
  const means = fixture.means(named);
  const members = means.owners.map((owner, at) =>
    memberOf(means, owner, at === 0 ? transferBatchOf(means, owner, transfers, terms) : undefined),
  );
  return buildBatch(means.scope, members);
}

t.test("ZK5, ZK6: a batch moves hidden balances and pays a withdrawal, while a deposit that came later waits", async (t) => {
  for (const version of VERSIONS) checkBatch(t, openFixture({ version }));
});

function checkBatch(t, fixture) {
  const [ada, bob, , , eve] = fixture.people;
  const batch = paying(fixture, [{ payee: 2, amount: 300n }], { withdrawal: 50n });
  t.equal(fixture.send(bob, "deposit", { amount: 7n }), "ok");
  t.same(
    [fixture.settle(batch, { by: ada }), fixture.settle(batch, { number: 2 }), fixture.settle(batch)],
    ["notOperator", "staleBatch", "ok"],
  );
  t.same(
    [fixture.balanceOf(ada), fixture.balanceOf(bob), fixture.ownerOf(bob).account.waiting, fixture.rollup().escrow],
    [650n, 1_307n, 7n, 3_957n],
  );
  t.ok(elementOfHex(fixture.ownerOf(ada).account.value) > 2n ** 200n, "the stored value is masked");
  t.equal(fixture.settle(batch), "staleBatch");
  const open = (person, tag = tagOf(1n)) => fixture.send(person, "open", { tag, keyNonce: 0n });
  t.same(
    [open(ada), open(eve, hexOfElement(MODULUS)), fixture.send(eve, "deposit", { amount: 1n })],
    ["accountExists", "badElement", "noAccount"],
  );
  t.equal(fixture.send(ada, "deposit", { rollup: 2, amount: 1n }), "rollupNotFound");
  for (let round = 0; round < 5; round++) t.equal(fixture.settle(honestBatch(fixture.means())), "ok");
}

t.test("ZK6, ZK7, ZK13, ZK15: each way of cheating is refused, by the ledger and by the model", async (t) => {
  checkCheats(t, openFixture(), {});
  checkCheats(t, openFixture({ version: 1 }), { richerCommitment: "ok", otherBlinding: "ok" });
});

function checkCheats(t, fixture, harmless) {
  const means = fixture.means();
  means.signed.set(1, transferBatchOf(means, means.owners[0], [{ payee: 2, amount: 1n }]));
  t.equal(
    fixture.settle(
      buildBatch(
        means.scope,
        means.owners.map((owner) => memberOf(means, owner, means.signed.get(owner.id))),
      ),
    ),
    "ok",
  );
  const others = {
    replay: "badSignature",
    expired: "sheetExpired",
    otherSigner: "badSignature",
    absorbsTooMuch: "staleBatch",
    twice: "badBatch",
    ...harmless,
  };
  for (const [name, cheat] of Object.entries(CHEATS)) {
    const fresh = fixture.means();
    t.equal(fixture.settle(cheat(fresh, ...fresh.owners)), others[name] ?? "badProof", name);
  }
  t.same(fixture.people.slice(0, 4).map(fixture.balanceOf), [999n, 1_001n, 1_000n, 1_000n]);
}

t.test("ZK6: a withdrawal to a closed account waits, and the batch holds", async (t) => {
  const fixture = openFixture();
  const [ada, bob] = fixture.people;
  const batch = paying(fixture, [], { withdrawal: 400n });
  t.equal(fixture.sendSlots(ada, [transfer({ to: bob.account, asset: ASSET, amount: FUNDS - 1_000n })]), "ok");
  t.equal(fixture.sendSlots(ada, [closeAccount({ asset: ASSET, to: bob.account })]), "ok");
  t.equal(fixture.settle(batch), "ok");
  t.same([fixture.balanceOf(ada), fixture.ownerOf(ada).account.waiting, fixture.rollup().escrow], [1_000n, 400n, 4_000n]);
  t.equal(fixture.sendSlots(ada, [openAccount({ account: ada.account, asset: ASSET })]), "ok");
  t.same([fixture.settle(paying(fixture, [], { withdrawal: 1_000n })), fixture.rollup().escrow], ["ok", 3_000n]);
});

t.test("ZK6: a batch has one encoding", async (t) => {
  const batch = { ...exampleOf(SMALL), proof: new Uint8Array(proofBytesOf(SHAPES.small)) };
  const [bytes, [first, second]] = [encodeBatch(batch), batch.places];
  t.same(encodeBatch(decodeBatch(SMALL, bytes)), bytes);
  const changed = (change) => [{ ...first, ...change }];
  const sheets = [{ hash: hexOfElement(MODULUS) }, { withdrawal: 2n ** 64n }].map((change) => ({ sheet: { ...first.sheet, ...change } }));
  const singles = [
    { id: 0 },
    { salt: 0n },
    { value: hexOfElement(MODULUS) },
    { commitment: hexOfElement(MODULUS) },
    { commitment: undefined },
    ...sheets,
  ].map(changed);
  for (const places of [[], [second, first], [...batch.places, { ...first, id: 9 }], ...singles])
    t.equal(decodeBatch(SMALL, encodeBatch({ ...batch, places })), undefined);
  for (const bad of [
    bytes.subarray(1),
    bytes.subarray(0, -1),
    Uint8Array.of(...bytes, 0),
    bytes.with(0, 2),
    bytes.with(3, 1),
    new Uint8Array(0),
  ])
    t.equal(decodeBatch(SMALL, bad), undefined);
});

t.test("ZK7: the challenge covers the chain, the rollup and every other input", async (t) => {
  const [{ places, inputs, secrets }, scope] = [exampleOf(SMALL), { ...SMALL, chainId: ZERO_HEX, rollup: 1 }];
  t.ok(isSatisfied(SMALL, { inputs, secrets }));
  const [one, challenges] = [hexOfElement(1n), [inputs.at(-1)]];
  for (const [at, place] of places.entries()) {
    const old = [{ tag: one }, { value: one }, { salt: 99n }].map((change) => ({ account: { ...place.account, ...change } }));
    const sheets = [{ hash: one }, { withdrawal: 50n }].map((change) => ({ sheet: { ...place.sheet, ...change } }));
    for (const change of [{ id: 99 }, { value: one }, { salt: 1n }, { commitment: one }, { absorbed: 1n }, ...old, ...sheets])
      challenges.push(inputsOf(scope, places.with(at, { ...place, ...change })).at(-1));
  }
  for (const change of [{ rollup: 2 }, { chainId: one }, { isRetired: true }])
    challenges.push(inputsOf({ ...scope, ...change }, places).at(-1));
  t.equal(new Set(challenges).size, 1 + 4 * 10 + 3);
});

t.test("ZK7: Poseidon gives what o1js gives", async (t) => {
  t.equal(poseidon(0n, [1n, 2n]), 17017029585017630513954937283105772963331887127320430819007921583560430366787n);
});

t.test("ZK8: a claim stands alone, so a call opens no account", async (t) => {
  const api = defineModule({ id: 99, name: "caller", version: 1, operations: { call: {} } });
  const codes = [];
  const call = ({ remote, sender }) => {
    codes.push(remote.call({ sender: sender.id, nonce: 0, slots }).code);
    return "ok";
  };
  const caller = implement(api, (context) => ({ operations: { call: decoded(context, "call", () => call(context)) } }));
  const fixture = openFixture({ others: [{ ...caller, actsForPeers: true }], isModelled: false });
  const [ada, , , , eve] = fixture.people;
  const operations = slotsOf(validity, "open", { rollup: 1, tag: tagOf(eve.key), keyNonce: 0n });
  const payload = { chainId: fixture.means().scope.chainId, sender: eve.account, nonce: 0, expiryHeight: 1, feeMax: 0n, operations };
  const slots = buildTransaction({ payload, sign: eve.sign }).subarray(OPERATIONS_AT, OPERATIONS_AT + operations.length * OPERATION_BYTES);
  t.same([fixture.sendSlots(eve, slotsOf(api, "call", {})), codes], ["ok", [validity.errors.needsKey.code]]);
  t.equal(fixture.sendSlots(eve, operations), "ok");
  const claim = slotsOf(validity, "claim", { rollup: 1, key: hexOfElement(ada.key) });
  for (const slots of [claim, slotsOf(validity, "claimBalance", { rollup: 1, ...fixture.openingOf(ada) })])
    t.same([fixture.sendSlots(ada, [...slots, ...slots]), fixture.sendSlots(ada, slots)], ["vetoed", "notExiting"]);
});

t.test("ZK8: an exit waits in dispute time, ends batches for the account, and in version 1 needs the key", async (t) => {
  const fixture = openFixture({ version: 1 });
  const [ada, , , , eve] = fixture.people;
  const claim = (person, key = person.key) => fixture.send(person, "claim", { key: hexOfElement(key) });
  t.equal(fixture.send(eve, "open", { tag: hexOfElement(5n), keyNonce: 0n }), "ok");
  t.same([fixture.send(eve, "deposit", { amount: 9n }), fixture.send(eve, "exit")], ["ok", "ok"]);
  t.same([claim(ada), fixture.send(ada, "exit"), fixture.send(ada, "exit")], ["notExiting", "ok", "exiting"]);
  t.equal(fixture.send(ada, "deposit", { amount: 1n }), "exiting");
  t.equal(fixture.settle(paying(fixture, [{ payee: 2, amount: 1n }])), "ok", "a proof under way holds");
  fixture.advance(100 * PARAMETERS.exitMs);
  t.equal(claim(ada), "exitTooEarly", "a standstill does not count");
  for (const ms of [2_000, 2_000]) fixture.advance(ms);
  t.equal(fixture.settle(paying(fixture, [])), "exiting");
  t.same([claim(ada, ada.key + 1n), claim(ada, ada.key + MODULUS), claim(ada), claim(ada)], ["wrongKey", "badElement", "ok", "noAccount"]);
  t.same([claim(eve), fixture.rollup().escrow], ["ok", 3_001n], "a tag without a key traps no deposit");
  t.same([fixture.send(ada, "open", { tag: tagOf(1n), keyNonce: 0n }), fixture.ownerOf(ada).id], ["ok", 6]);
});

t.test(
  "ZK9: the venue admits four rollups, a false proof uses up a try, and in version 1 a retired rollup only lets owners out",
  async (t) => {
    const fixture = openFixture({ version: 1 });
    const [{ operator }, [ada]] = [fixture, fixture.people];
    const create = (by, asset = ASSET) => fixture.send(by, "create", { operator: ada.account, asset, shape: "full" });
    t.same(
      [create(ada), create(operator, 9), fixture.send(ada, "retire"), fixture.send(ada, "setUrl", { url: "x" })],
      ["notApproved", "assetNotFound", "notApproved", "notOperator"],
    );
    t.same(
      [2, 3, 4, 5].map(() => create(operator)),
      ["ok", "ok", "ok", "tooManyRollups"],
    );
    const batch = paying(fixture, []);
    t.equal(fixture.settle(batch, { proof: tokenOf({ secrets: [] }) }), "badProof");
    t.same([fixture.settle(batch, { afterMs: PARAMETERS.proofEveryMs - 1 }), fixture.settle(batch, { afterMs: 1 })], ["tooSoon", "ok"]);
    t.same([fixture.send(operator, "retire"), create(operator), fixture.send(ada, "exit")], ["ok", "ok", "ok"]);
    t.same([fixture.settle(paying(fixture, [])), fixture.send(ada, "deposit", { amount: 1n })], ["rollupRetired", "rollupRetired"]);
  },
);

t.test("ZK10: the escrow stays below 2^64, and bounds what even a broken proof takes out of a full batch", async (t) => {
  const fixture = openFixture({ people: 64, opened: 64, shape: "full", verifyProof: () => true });
  t.equal(fixture.send(fixture.people[0], "deposit", { amount: 2n ** 64n - 64_000n }), "escrowTooLarge");
  // ZK18: a batch has the most work if its rollup is one of a hundred retired ones.
  for (let rollup = 1; rollup <= 100; rollup++) {
    if (rollup > 1) fixture.send(fixture.operator, "create", { operator: fixture.operator.account, asset: ASSET, shape: "small" });
    fixture.send(fixture.operator, "retire", { rollup });
  }
  const withdrawing = (withdrawal) => {
    const means = fixture.means();
    const places = means.owners.map((owner) => ({
      id: owner.id,
      value: ZERO_HEX,
      salt: 1n,
      commitment: ZERO_HEX,
      absorbed: 0n,
      sheet: transferBatchOf(means, owner, [], { withdrawal }),
    }));
    return fixture.settle({ places }, { proof: new Uint8Array(proofBytesOf(SHAPES.full)) });
  };
  t.same([withdrawing(1_001n), withdrawing(1_000n), fixture.rollup().escrow], ["escrowTooSmall", "ok", 0n]);
});

t.test("ZK2: the codec refuses every number that is not canonical, and every point off the curve", async (t) => {
  const { proof } = pinnedOf(SMALL);
  const { points, scalars } = decodeProof(SHAPES.small, proof);
  t.same(encodeProof({ points, scalars }), proof);
  const plus = (bytes, added) => bytesOfElement(numberOfBytes(bytes) + added);
  const zero = bytesOfElement(0n);
  const badPoints = ({ x, y }) => [
    { x: plus(x, 1n), y },
    { x: plus(x, COORDINATE_MODULUS), y },
    { x, y: plus(y, COORDINATE_MODULUS) },
    { x: zero, y: zero },
  ];
  const damaged = [
    ...points.flatMap((point, at) => badPoints(point).map((bad) => encodeProof({ points: points.with(at, bad), scalars }))),
    ...scalars.map((_, at) => encodeProof({ points, scalars: scalars.with(at, bytesOfElement(MODULUS)) })),
    proof.subarray(1),
    pinnedOf({ ...SMALL, shape: "full" }).proof,
  ];
  t.equal(damaged.filter((bytes) => decodeProof(SHAPES.small, bytes) !== undefined).length, 0);
});

t.test(
  "ZK1, ZK13: without o1js a node warns of a plan and stops before it, and the state has no verifier",
  { skip: findLibrary() !== undefined && "o1js is installed" },
  async (t) => {
    const [warnings, install] = [[], /sealstone install o1js/];
    const start = (modules) => node.start({ ledger: { height: 5, modules }, log: { warn: (text) => warnings.push(text) } });
    const modules = { active: [], upgrades: { pending: { height: 9, modules: [validity] } } };
    const service = start(modules);
    t.match(warnings, [install]);
    service.beforeBlock(8);
    t.throws(() => service.beforeBlock(9), install);
    modules.upgrades.pending = undefined;
    t.doesNotThrow(() => service.beforeBlock(9), "the plan is cancelled");
    t.throws(() => start({ active: [{ api: validity }], upgrades: {} }), install);
    t.equal(state.verifyProof, undefined);
  },
);

t.test(
  "ZK12: an operator takes only transfer batches that it can settle, keeps them over a restart, and names nobody who leaves",
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), "sealstone-operator-"));
    const [fixture, store] = [openFixture({ opened: 5 }), openOperatorStore(join(directory, "data"))];
    t.teardown(() => {
      store.close();
      rmSync(directory, { recursive: true, force: true });
    });
    t.throws(() => openOperatorStore(join(directory, "data")), /another operator uses/);
    const { scope, owners, nowMs } = fixture.means();
    const [ada, bob] = owners;
    const records = (ids) => new Map(ids.map((id) => [id, fixture.rollup().accounts.find((each) => each.id === id)?.account]));
    const sheet = (previous, payments, amount, change = {}) => {
      const terms = {
        previous,
        payments: payments.map(hexOfElement),
        transfers: [{ payee: 2, amount }],
        withdrawal: 0n,
        expiresAtMs: nowMs + 600_000,
      };
      const hashed = hashedTransferBatchOf({ ...scope, id: 1 }, { ...terms, ...change });
      return { ...hashed, signature: (change.by ?? ada).sign(transferBatchSigningBytes({ ...scope, id: 1 }, hashed)) };
    };
    let book = new SheetBook(scope, store);
    const accept = (given) => book.accept(1, fixture.ownerOf(fixture.people[0]).account, given, nowMs);
    t.notOk(book.register(1, ada.account, hexOfElement(bob.key)));
    for (const { id, account, key } of owners) t.ok(book.register(id, account, hexOfElement(key)));
    for (const bad of [
      sheet(ZERO_HEX, [1n], 2n ** 48n),
      sheet(ZERO_HEX, [1n], 1n, { by: bob }),
      sheet(ZERO_HEX, [1n], 1n, { expiresAtMs: nowMs }),
    ])
      t.equal(accept(bad), "badSheet");
    const first = sheet(ZERO_HEX, [1n, 2n], 600n);
    t.same([sheet(ZERO_HEX, [1n], 1n), first, first, sheet(ZERO_HEX, [3n], 1n), sheet(first.link, [3n], 401n)].map(accept), [
      "ok",
      "ok",
      "ok",
      "conflict",
      "insufficientFunds",
    ]);
    book = new SheetBook(scope, store);
    t.same([sheet(ZERO_HEX, [1n, 2n, 3n], 700n), sheet(first.link, [3n], 400n)].map(accept), ["conflict", "ok"], "it may be in a proof");
    const { members } = book.take(records(book.choose()), nowMs);
    t.same([members.length, fixture.settle(buildBatch(scope, members)), fixture.balanceOf(fixture.people[1])], [4, "ok", 1_600n]);
    book.noteSettled(members, nowMs);
    fixture.send(fixture.people[1], "exit");
    const next = book.take(records(book.choose()), nowMs);
    t.same(
      [next.dropped, next.members.filter(({ id, sheet }) => id === 2 || sheet), book.waitingSinceMs],
      [[1], [], Number.POSITIVE_INFINITY],
    );
    t.throws(() => new SheetBook({ ...scope, rollup: 2 }, store), /another rollup/);
    t.throws(() => new SheetBook(scope, new Map([[1, "{"]])), /account 1 is damaged/);
  },
);
