/** MK13, MK15, MK16 and UP8: the root of a state with modules against @chainsafe/ssz, its snapshots, and a chain that inherits it. */

import { ByteVectorType, ContainerType, ListCompositeType, VectorCompositeType } from "@chainsafe/ssz";
import t from "tap";
import { sha256 } from "../../../crypto/hashes.ts";
import { marketGenesis } from "../../../exchange/modules/markets/test/market_fixture.ts";
import { MANIFEST_CODECS } from "../../../ledger/snapshot.ts";
import { upgradeRecordCodec } from "../../../ledger/upgrades/upgrade_record.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../../types/bytes.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { bytesOfChunk } from "../../../types/sync/chunk.ts";
import { ALICE } from "../ledger_fixture.ts";
import { call, erase, genesisPlanOf, ModuleFixture, notes, PLANNED_NOTES, RENT, write } from "./module_fixture.ts";

const [plainCodec, , modulesCodec] = MANIFEST_CODECS;
const ZERO = new Uint8Array(32);
const bytes32 = new ByteVectorType(32);
const record = new ByteVectorType(128);
const pair = new ContainerType({ left: bytes32, right: bytes32 });

const hashPair = (left: Uint8Array, right: Uint8Array): Uint8Array => pair.hashTreeRoot({ left, right });
const listRoot = (type, depth: number, items): Uint8Array => new ListCompositeType(type, 2 ** depth).hashTreeRoot(items);
const vectorRoot = (length: number, leaves: Record<number, Uint8Array>): Uint8Array =>
  new VectorCompositeType(bytes32, length).hashTreeRoot(Array.from({ length }, (_, index) => leaves[index] ?? ZERO));
const padded = (length: number, ...parts: ArrayLike<number>[]): Uint8Array =>
  Uint8Array.from({ ...parts.flatMap((part) => Array.from(part)), length });
const recordsOf = (bytes: Uint8Array): Uint8Array[] =>
  Array.from({ length: bytes.length / 128 }, (_, slot) => bytes.slice(128 * slot, 128 * slot + 128));
const word = (value: number): Uint8Array => padded(4, [value]);

/** Pages 9 and 5 are written, page 7 is written and erased, and Alice's counter is 3. */
function sampleFixture(genesis = {}): ModuleFixture {
  const fixture = ModuleFixture.withNotes(genesis, 0);
  fixture.send([...write(9, "hi"), ...write(7, ""), ...write(5, ""), ...erase(7), ...call(notes, "bump", { step: 3, isDoubled: false })]);
  return fixture;
}

/** The five fields that have no part in the module tree, from the pages of a snapshot. */
function legacyRootsOf(fixture: ModuleFixture): Uint8Array[] {
  const chunks = fixture.ledger.snapshot().chunks.map(bytesOfChunk);
  return [28, 28, 28, 16, 16].map((depth, index) => listRoot(record, depth, recordsOf(chunks[index])));
}

/** The root of all modules and that of the history, for the sample and one empty block, from the rules alone. */
function expectedOf(fixture: ModuleFixture, { receipts }) {
  const alice = fromHex(ALICE);
  const pages = concatBytes([
    padded(128, word(0), word(7), word(4)),
    padded(384, word(9), word(0), word(1), alice, [2], asciiBytes("hi")),
    padded(384),
    padded(384, word(5), word(1), word(1), alice),
  ]);
  const counters = concatBytes([padded(128), padded(128, alice, word(0), word(1), word(3))]);
  const payloads = [...[9, 7, 5].map((number) => padded(37, [0], alice, word(number))), padded(5, [1], word(3))];
  const emitted = listRoot(
    pair,
    32,
    payloads.map((payload) => ({ left: fromHex(receipts[0].hash), right: sha256(payload) })),
  );
  const module = vectorRoot(16, [
    hashPair(sha256(notes.bytes), sha256(padded(14, [1, 0], padded(8), word(RENT)))),
    listRoot(bytes32, 40, [hashPair(padded(32, [1]), emitted)]),
    listRoot(record, 9, recordsOf(pages)),
    listRoot(record, 24, recordsOf(counters)),
  ]);
  const upgrades = upgradeRecordCodec.encode({ sequence: 0, pending: undefined, last: { plan: fixture.genesis.plan, isApplied: true } });
  const outcome = sha256(Uint8Array.of(0, 0, ...receipts[0].operationCodes));
  const noEvents = listRoot(pair, 24, []);
  const entries = [[{ left: fromHex(receipts[0].hash), right: outcome }], []].map((pairs) => hashPair(noEvents, listRoot(pair, 15, pairs)));
  return { modules: vectorRoot(256, { 0: sha256(upgrades), 7: module }), history: listRoot(bytes32, 40, [ZERO, ...entries]) };
}

const TAG = asciiBytes("sealstone module tree 0000000001");

t.test("MK9, MK13, MK15: the state root is the SSZ root of what the rules describe", (t) => {
  const fixture = sampleFixture();
  const { result } = fixture;
  fixture.execute();
  const { modules, history } = expectedOf(fixture, result);
  const [accounts, senders, pendings, assets, builders] = legacyRootsOf(fixture);
  const { meta } = modulesCodec.decode(fixture.ledger.snapshot().manifest).value;
  const field4 = hashPair(record.hashTreeRoot(meta), hashPair(modules, TAG));
  t.equal(fixture.ledger.root, toHex(vectorRoot(8, [accounts, senders, pendings, assets, field4, builders, ZERO, history])));
  t.end();
});

t.test("MK16: a snapshot restores modules, with and without markets, and each chunk is checked alone", (t) => {
  for (const genesis of [{}, { markets: marketGenesis().markets }]) {
    const fixture = sampleFixture(genesis);
    fixture.send(planOperations(fixture.sign(fixture.plan([], { height: 50 }))));
    const snapshot = fixture.ledger.snapshot();
    const chunks = snapshot.chunks.map(bytesOfChunk);
    const plan = fixture.fresh().planOf(snapshot.manifest, snapshot.root);
    t.same([snapshot.manifest[0], plan.names], [4, snapshot.names]);
    t.ok(chunks.every((chunk, index) => plan.isChunk(index, chunk)));
    const damaged = chunks.at(-1).with(130, chunks.at(-1)[130] ^ 1);
    const twin = fixture.fresh();
    t.same([plan.isChunk(chunks.length - 1, damaged), twin.restore({ ...snapshot, chunks: chunks.with(-1, damaged) })], [false, false]);
    t.equal(twin.modules.active[0].tables.pages.count, 0, "a refused snapshot changes nothing");
    const later = fixture.block([fixture.transaction(erase(9))]);
    fixture.ledger.execute(later);
    t.ok(twin.restore(snapshot), "later blocks do not change a snapshot");
    twin.execute(later);
    const transactions = [fixture.transaction([...write(6), ...write(8)])];
    t.equal(twin.execute(fixture.block(transactions)).stateRoot, fixture.execute(transactions).stateRoot);
    t.same(twin.modules.upgrades, fixture.ledger.modules.upgrades);
  }
  t.end();
});

t.test("MK16: planOf refuses an old manifest whose meta record is the four nodes under field 4", (t) => {
  const fixture = new ModuleFixture({ revision: 0 });
  fixture.send(planOperations(fixture.sign(fixture.plan([]))));
  const { manifest, root } = fixture.ledger.snapshot();
  const { meta, tables, tree } = modulesCodec.decode(manifest).value;
  const [low, high] = [0, 64].map((at) => sha256(meta.subarray(at, at + 64)));
  const forged = concatBytes([low, high, vectorRoot(256, [sha256(upgradeRecordCodec.encode(tree.record))]), TAG]);
  const [accounts, senders, pendings, assets, builders] = legacyRootsOf(fixture);
  t.equal(toHex(vectorRoot(8, [accounts, senders, pendings, assets, record.hashTreeRoot(forged), builders])), root, "it reaches the root");
  t.equal(fixture.ledger.planOf(plainCodec.encode({ meta: forged, tables, edge: [] }), root), undefined);
  t.end();
});

t.test("MK16: planOf refuses a manifest that reaches the root but could never be restored", (t) => {
  const fixture = sampleFixture();
  const { manifest, root } = fixture.ledger.snapshot();
  const { value } = modulesCodec.decode(manifest);
  const [module] = value.tree.modules;
  const planOf = (changed, fields = {}) =>
    fixture.ledger.planOf(
      modulesCodec.encode({ ...value, tree: { ...value.tree, modules: [{ ...module, ...changed }] }, ...fields }),
      root,
    );
  t.ok(planOf({}));
  const [pages, counters] = module.tables;
  let [node] = counters.pageRoots;
  for (let depth = 9, zero = vectorRoot(512, []); depth < 24; depth++, zero = hashPair(zero, zero)) node = hashPair(node, zero);
  t.equal(planOf({ tables: [pages, { ...counters, depth: 9, pageRoots: [node] }] }), undefined, "the top of a tree as its only page");
  t.equal(planOf({ eventEdge: [...module.eventEdge, ZERO] }), undefined);
  t.equal(planOf({}, { edge: [...value.edge, ZERO] }), undefined);
  t.end();
});

t.test("UP8: a chain that inherits a state keeps modules, tables and money, and drops the pending plan", (t) => {
  const old = sampleFixture();
  old.send(planOperations(old.sign(old.plan([], { height: 50 }))));
  const snapshot = old.ledger.snapshot();
  const origin = { chainId: old.chainId, height: snapshot.height, stateRoot: snapshot.root };
  for (const plan of [undefined, genesisPlanOf(PLANNED_NOTES)]) {
    const fixture = new ModuleFixture({ genesis: { balances: [], origin, plan }, ledger: { readInheritance: () => snapshot } });
    t.match(fixture.ledger.modules.upgrades, { nextSequence: 1, pending: undefined });
    t.same([fixture.module().fromHeight, fixture.module().tables.pages.get({ number: 9 })], [0, { owner: ALICE, text: "hi" }]);
    for (let used = 0; used < 2; used++) fixture.nextNonce(ALICE);
    t.equal(fixture.resultOf([...erase(9), ...write(1)]), "ok");
    t.equal(fixture.ledger.query("feeBalance", moduleAccountOf(notes.id)), BigInt(4 * RENT));
    t.ok(fixture.ledger.restore(fixture.ledger.snapshot()));
  }
  t.end();
});
