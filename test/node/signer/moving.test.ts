/** RS15: import and export. A crash is a file system that refuses every change from some write on. */

import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { signEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { bodyRootOf, hashEach, hashHeader } from "../../../crypto/hashes.ts";
import { readConfig } from "../../../node/config/config.ts";
import { readKeyFile, writeKeyFile } from "../../../node/config/key_store.ts";
import { BlockFiles, readBlocks } from "../../../node/signer/block_files.ts";
import { exportValidator } from "../../../node/signer/export.ts";
import { importValidator } from "../../../node/signer/import.ts";
import { readJournal } from "../../../node/signer/journal.ts";
import { readNodeKeyFile } from "../../../node/signer/node_keys.ts";
import { blocksPlaceOf, RecordFile, readRecord } from "../../../node/signer/record.ts";
import { resumeSigner } from "../../../node/signer/resume.ts";
import { resetSigner } from "../../../node/signer/upkeep.ts";
import { copyStore, restoreStore } from "../../../storage/copying.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import { hookFiles, trackFiles } from "../../../storage/files/files.ts";
import { readIdentity } from "../../../storage/files/identity_file.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { blockCodec } from "../../../types/blocks/block.ts";
import { proposalSigningBytes, voteSigningBytes } from "../../../types/votes/signing.ts";
import { Signers } from "../../../types/votes/validator_set.ts";
import { committedRecord, EMPTY, scriptedSaves, timedOutRecord, votedRecord } from "../../storage/fixtures.ts";
import { headerOver } from "../../support/consensus_fixture.ts";
import { baseOf, bls, CHAIN_ID, DOMAIN, KEYS, PASSPHRASE, start, VALIDATOR } from "./support.ts";

t.setTimeout(600_000);

const files = createRealFiles();
const identity = { chainId: CHAIN_ID, validatorKey: VALIDATOR.ed25519PublicKey };
const CONFIG = {
  genesis: "genesis.json",
  keyFile: "keys.json",
  dataDirectory: "data",
  counterFile: "counter",
  listen: ["/ip4/127.0.0.1/tcp/0"],
  rpc: { port: 0 },
};

/** A validator that is final up to view 4, and has voted in view 6. */
async function validatorOf(t, { hasStore = true } = {}) {
  const base = await baseOf(t);
  const at = (name: string) => join(base, name);
  await writeKeyFile(at("keys.json"), KEYS, PASSPHRASE, { cost: 10 });
  writeFileSync(at("passphrase"), `${PASSPHRASE}\r\n`);
  writeFileSync(at("config.json"), JSON.stringify(CONFIG));
  const common = { files, folder: at("signer"), configFile: at("config.json"), passphraseFile: at("passphrase"), warn: () => undefined };
  const withStore = async (use, change = {}) => {
    const store = await openFileStore({ directory: at("data"), counterFile: at("counter"), identity, ...change });
    return Promise.resolve(use(store)).finally(() => store.close());
  };
  const node = {
    base,
    at,
    common,
    withStore,
    import: (change = {}) => importValidator({ ...common, listen: "127.0.0.1:4100", hasNeverSigned: false, ...change }),
    export: (change = {}) => exportValidator({ ...common, acceptMissingCounter: false, ...change }),
    state: () => readRecord(common).record.state,
    record(changes) {
      const file = RecordFile.open(common, {});
      file.save(changes);
      file.close();
    },
  };
  if (!hasStore) return node;
  await withStore(async (store) => {
    for (const durable of [...scriptedSaves(2), { ...EMPTY, records: [votedRecord(3)] }]) await store.save(durable);
  });
  return node;
}

/** Runs `move` with a crash before each write in turn, each time from the present files, and then again to its end. */
async function crashAtEachWrite(t, node, move, check): Promise<void> {
  const before = mkdtempSync(`${node.base}.`);
  cpSync(node.base, before, { recursive: true });
  t.teardown(() => rmSync(before, { recursive: true }));
  const signers = new Set();
  for (let crashAt = 0, hasCrashed = true; hasCrashed; crashAt += 1) {
    hasCrashed = false;
    let writes = 0;
    // A sync changes nothing that a process can see, and a temporary file is first seen when it is renamed.
    const hook = (_: number, label: string) => {
      hasCrashed ||= /^before (rename|remove|write|append \S+\.log)/.test(label) && writes++ === crashAt;
      if (hasCrashed) throw new Error("crash");
    };
    const crashing = trackFiles(hookFiles(files, hook));
    await move({ files: crashing.files }).catch((error) => (hasCrashed ? undefined : Promise.reject(error)));
    crashing.closeAll();
    const store = readIdentity(files, node.at("data"));
    const isLocal = store !== undefined && store.signerMark === undefined;
    signers.add(`${isLocal ? "store" : ""}${readJournal(files, node.at("signer/record")).record?.phase === "active" ? "signer" : ""}`);
    await move();
    await check(`after a crash at write ${crashAt}`);
    if (!hasCrashed) break;
    rmSync(node.base, { recursive: true });
    cpSync(before, node.base, { recursive: true });
  }
  t.ok(signers.size > 1 && !signers.has("storesigner"), `who could sign: ${[...signers]}`);
}

t.test("RS15: after a crash at any write at most one side signs, and the repeated command moves everything", async (t) => {
  const node = await validatorOf(t);
  const id = await node.withStore((store) => store.id());
  await crashAtEachWrite(t, node, node.import, async (when) => {
    const { position, records } = node.state();
    const config = await readConfig(node.common.configFile);
    const found = [position.store, position.floor, records, existsSync(node.at("keys.json")), config.keyFile, config.signer.address];
    t.same(found, [id, 4, [votedRecord(3)], false, node.at("keys.node.json"), "127.0.0.1:4100"], when);
  });
  t.same((await readNodeKeyFile(node.at("keys.node.json"), PASSPHRASE)).nodeSeed, KEYS.nodeSeed);
  await t.rejects(readKeyFile(node.at("keys.node.json"), PASSPHRASE), { message: /has no signing keys/ });
  await t.rejects(readNodeKeyFile(node.at("signer/validator.key"), PASSPHRASE), { message: /must not have/ });
  await t.rejects(
    node.withStore(() => undefined),
    { code: "foreign", message: /signer export/ },
  );
  await t.rejects(node.import({ folder: node.at("second") }), { message: /has a signer already/ });
  (await start(t, node.common.folder)).close();

  const stop = { kind: "vote", view: 9 };
  const signed = [committedRecord(3), votedRecord(4)];
  node.record([
    ...signed.map((record) => ({ type: "record", record })),
    { type: "position", position: { ...node.state().position, stop, anchor: 7 } },
  ]);
  await crashAtEachWrite(t, node, node.export, async (when) => {
    const found = await node.withStore((store) => [store.id(), store.recovered.records, store.recovered.stop]);
    const keys = ["keys.json", "keys.node.json", "signer/validator.key"].map((name) => existsSync(node.at(name)));
    const config = JSON.parse(readFileSync(node.common.configFile, "utf8"));
    // The entry certificate of the samples is not a valid one, so the store does not get it.
    t.same(
      [...found, keys, config],
      [id, signed.map((record) => ({ ...record, admittedBy: undefined })), stop, [true, false, false], CONFIG],
      when,
    );
  });
  t.same(await readKeyFile(node.at("keys.json"), PASSPHRASE), KEYS);
  await t.rejects(start(t, node.common.folder), { code: "safety", message: /was exported/ });
  await node.import({ folder: node.at("second") });
  await t.rejects(node.export(), { code: "safety", message: /another store/ }, "an old folder is never exported over a newer record");
});

t.test("RS5, RS15: without a store the record is stopped, unless the key is new and no counter says otherwise", async (t) => {
  const [unknown, fresh, lost] = [
    await validatorOf(t, { hasStore: false }),
    await validatorOf(t, { hasStore: false }),
    await validatorOf(t),
  ];
  await crashAtEachWrite(t, unknown, unknown.import, (when) => t.equal(unknown.state().position.stop?.kind, "store", when));
  await fresh.import({ hasNeverSigned: true });
  t.equal(fresh.state().position.stop, undefined);
  rmSync(lost.at("data"), { recursive: true });
  await t.rejects(lost.import({ hasNeverSigned: true }), { code: "safety", message: /saves were acknowledged/ });
});

t.test("RS5, RS15: an empty store may replace a lost one, so its record is stopped unless the key is new", async (t) => {
  for (const hasNeverSigned of [false, true]) {
    const node = await validatorOf(t, { hasStore: false });
    await node.withStore(() => undefined);
    await node.import({ hasNeverSigned });
    t.equal(node.state().position.stop?.kind, hasNeverSigned ? undefined : "store");
  }
});

t.test("RS15: an import refuses a running node, a folder in use and an address that nobody can dial; comments are kept", async (t) => {
  const node = await validatorOf(t);
  await node.withStore(() => t.rejects(node.import(), { code: "environment", message: /Another process/ }));
  await t.rejects(node.import({ folder: node.base }), { message: /is not empty/ });
  await t.rejects(node.import({ listen: "0.0.0.0:4100" }), { message: /--address/ });
  await t.rejects(
    node.withStore(() => undefined, { hasRemoteSigner: true }),
    { code: "foreign", message: /signer import/ },
  );
  writeFileSync(node.common.configFile, `\ufeff// ours\r\n${JSON.stringify(CONFIG)}`);
  await node.import();
  t.match(readFileSync(node.at("config.json.old"), "utf8"), "// ours");
  t.notMatch(readFileSync(node.at("data/identity"), "utf8"), /^sealstone store format \d+\n/, "earlier releases find no format");
  await copyStore(node.at("data"), node.at("backup"));
  await restoreStore(node.at("backup"), node.at("restored"));
  const marks = ["data", "restored"].map((name) => readIdentity(files, node.at(name)).signerMark);
  t.ok(marks[1] !== undefined && marks[1] !== marks[0], "a restored store has a mark of its own");
  rmSync(node.at("data"), { recursive: true });
  t.equal(await node.withStore((store) => store.finalHeight, { hasRemoteSigner: true }), 0, "a lost store is no danger with a signer");
});

t.test("RS5, RS6, RS15: an export refuses a store that could sign in views that the record does not show", async (t) => {
  const node = await validatorOf(t);
  await node.import();
  const { position } = node.state();
  node.record([
    { type: "position", position: { ...position, floor: 6 } },
    { type: "record", record: timedOutRecord(4) },
  ]);
  await t.rejects(node.export(), { code: "safety", message: /final up to view 4 of epoch 0, and needs view 6/ });
  await t.rejects(resumeSigner({ ...node.common, epoch: 0, view: 9 }), { message: /is not stopped/ });
  await resetSigner(node.common);
  t.not(node.state().position.store, position.store);
  await t.rejects(node.export(), { code: "safety", message: /signer resume/ });
  await resumeSigner({ ...node.common, epoch: 0, view: 9 });
  await node.export({ configFile: undefined });
  await t.rejects(node.export(), { code: "safety", message: /needs view 75/ });
  const catchUp = async (store) => {
    for (const durable of scriptedSaves(38).slice(scriptedSaves(2).length)) await store.save({ ...durable, records: [], operations: [] });
  };
  await node.withStore(catchUp, { hasRemoteSigner: true });
  await node.export();
  t.equal(await node.withStore((store) => store.id()), node.state().position.store);
});

/** A signed and justified block above the store's final one. */
function votedBlockOf(view: number, change = {}) {
  const transactions = [Uint8Array.of(view)];
  const body = { transactionCount: 1, bodyBytes: 1, bodyRoot: bodyRootOf(hashEach(transactions)) };
  const header = headerOver(undefined, view, { count: 1, change: { height: 3, parentView: view - 1, ...body } });
  const ballot = { kind: "vote", epoch: 0, view: view - 1, height: 2, blockHash: header.parentHash };
  const parentCertificate = { ballot, signers: Signers.of([0]), signature: bls.sign(KEYS.blsSecretKey, voteSigningBytes(DOMAIN, ballot)) };
  const blockHash = hashHeader(header);
  const signature = signEd25519(KEYS.ed25519Seed, proposalSigningBytes(DOMAIN, view, blockHash));
  const block = { header, parentCertificate, timeoutCertificates: [], transactions, lists: [], signature, ...change };
  return { block, voted: { epoch: 0, view, height: 3, blockHash, bytes: blockCodec.encode(block) } };
}

t.test("RS15, RS19: the blocks of votes move to the signer, and back unless they are damaged or forged", async (t) => {
  const node = await validatorOf(t);
  const { block, voted } = votedBlockOf(6);
  await node.withStore((store) => store.save({ ...EMPTY, blocks: [{ blockHash: voted.blockHash, block }] }));
  await node.import();
  const place = blocksPlaceOf(node.common, readRecord(node.common).record);
  t.same(readBlocks(place), [voted]);
  const blocks = BlockFiles.open(place).files;
  blocks.save([
    votedBlockOf(7).voted,
    votedBlockOf(8, { transactions: [Uint8Array.of(0)] }).voted,
    votedBlockOf(9, { signature: new Uint8Array(64) }).voted,
    { ...votedBlockOf(10).voted, blockHash: votedBlockOf(11).voted.blockHash },
    { ...votedBlockOf(12).voted, bytes: Uint8Array.of(1) },
  ]);
  blocks.close();
  node.record([{ type: "position", position: { ...node.state().position, anchor: 7 } }]);
  await node.export();
  t.same(await node.withStore((store) => store.recovered.pendingBlocks.map((each) => each.block.header.view).sort()), [6, 7]);
});
