/** A database on real nodes: its limit, a restart, state sync and the export. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import pino from "pino";
import t from "tap";
import { accountFromSeed } from "../../client/index.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { readConfig } from "../../node/config/config.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { genesisPlanOf, loadApplication, withApplication } from "../../node/modules/application_file.ts";
import { PRODUCTION_PARTS, startNode } from "../../node/node.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { writeGuestFiles } from "../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { createFolder } from "../applications/folder.ts";
import { untilStatus, withoutEarlyBlocks } from "../applications/state_sync.ts";
import { MODULES } from "../support/modules.ts";
import { createNativeClient } from "../support/native_client.ts";
import { runSealstone } from "../support/run_sealstone.ts";

t.setTimeout(300_000);

const { path: directory, write } = createFolder(t);
const file = write(
  "files.mjs",
  `import { defineApplication, t } from "sealstone/engine";
import { sqlite } from "sealstone/sqlite";
export const application = defineApplication({
  name: "files",
  database: sqlite("CREATE TABLE files (id INTEGER PRIMARY KEY, body TEXT)", { mebibytesMax: 2 }),
  operations: { put: { id: t.u8, letter: t.text(1) } },
  gas: { put: 8_000 },
  queries: { letters: { input: {}, output: { letters: t.text(9) } } },
  execute: { put: ({ id, letter }, { db }) => (db.run("DELETE FROM files WHERE id = ?", id), db.run("INSERT INTO files VALUES (?, printf('%.*c', 600000, ?))", id, letter), "ok") },
  respond: { letters: (_, { db }) => db.get("SELECT group_concat(substr(body, -1), '') AS letters FROM files") },
});`,
);
const loaded = await loadApplication(file);
const network = await writeNetworkFiles({
  directory,
  validators: 1,
  builders: 0,
  takesBids: false,
  application: "ledger",
  plan: genesisPlanOf(loaded),
  accounts: 1,
  parameters: { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 20 },
  bls: (await loadBlsBackend()).suite,
  sealing: await loadSealingBackend(),
});
const running = new Set();

async function start(configPath, more = {}) {
  const node = await startNode(await readConfig(configPath), {
    ...PRODUCTION_PARTS,
    modules: await withApplication(MODULES, file),
    openStore: (options) => openFileStore({ ...options, limits: { commonHeightsApart: 16 } }),
    distances: { snapshotBlocks: 16, commonHeightsApart: 16, stateSyncLeadMin: more.openNetwork ? 24 : 10_000 },
    passphrase: TESTNET_PASSPHRASE,
    log: pino({ level: "silent" }),
    acceptMissingCounter: false,
    resumeSigning: false,
    ...more,
  });
  running.add(node);
  return node;
}

const filesAt = ({ rpcUrl }) =>
  createNativeClient({ urls: [rpcUrl], chainId: chainIdOf(network.genesis), account: accountFromSeed(network.accounts[0].seed) }).use(
    loaded.application,
  ).files;
const lettersAt = async (node) => (await filesAt(node).letters({})).value.letters;
const exportFrom = ({ rpcUrl }, out) => runSealstone("module", "files", "export", "--out", out, "--node", rpcUrl, "--json");

function lettersIn(path) {
  using db = new DatabaseSync(path);
  const { integrity_check: integrity } = db.prepare("PRAGMA integrity_check").get();
  return `${integrity} ${db.prepare("SELECT group_concat(substr(body, 1, 1) || substr(body, -1), '') AS letters FROM files").get().letters}`;
}

let validator = await start(network.validators[0].configPath);

t.test("QL8: a full database refuses a write, and the chain goes on", async (t) => {
  const files = filesAt(validator);
  for (const [id, letter] of ["a", "b", "c"].entries()) t.match(await files.put({ id, letter }), { ok: true });
  t.match(await files.put({ id: 3, letter: "d" }), { ok: false, reason: "tableFull" });
  t.match(await files.put({ id: 0, letter: "e" }), { ok: true });
});

t.test("QL12: export writes a file that SQLite opens, with the last write, and replaces nothing", async (t) => {
  const out = join(directory, "first.sqlite");
  t.match(await exportFrom(validator, out), { code: 0, json: { file: out } });
  t.equal(lettersIn(out), "ok eebbcc");
  t.match(await exportFrom(validator, out), { code: 1, stderr: /exists already/ });
  t.match(await exportFrom(validator, join(directory, "none", "a.sqlite")), { code: 2, stderr: /cannot write/ });
  t.notOk(existsSync(join(directory, "none")) || readdirSync(directory).some((name) => name.endsWith(".part")));
});

t.test("QL12: the file is that of one height while others write, and a node keeps only two such states", async (t) => {
  async function part(query) {
    for (; ; await sleep(50)) {
      const response = await fetch(`${validator.rpcUrl}/v1/modules/files/database?${query}`);
      const body = Buffer.from(await response.arrayBuffer());
      if (response.ok) return { height: Number(body.readBigUInt64LE()), pages: body.subarray(8) };
      const { error } = JSON.parse(body.toString());
      if (!error.canRetry || /under way/.test(error.message)) return error;
    }
  }
  const first = await part("");
  const { height } = await filesAt(validator).put({ id: 2, letter: "f" });
  const second = await part(`height=${height}`);
  t.match(await part(`height=${second.height + 1}`), { code: "busy" });
  for (const [{ height, pages }, letters] of [
    [first, "ok eebbcc"],
    [second, "ok eebbff"],
  ]) {
    const rest = await part(`from=1024&height=${height}`);
    t.equal(lettersIn(write(`${height}.sqlite`, Buffer.concat([pages, rest.pages]))), letters);
  }
  t.match(await part(`from=1024&height=${first.height}`), { code: "notFound" });
});

t.test("QL1: a validator restarts with the database, and a full node loads it by state sync and follows", async (t) => {
  const { finalHeight: written } = await untilStatus(validator.rpcUrl, () => true);
  await untilStatus(validator.rpcUrl, ({ finalHeight }) => finalHeight > written + 80);
  await validator.stop();
  running.delete(validator);
  validator = await start(network.validators[0].configPath);
  await untilStatus(validator.rpcUrl, ({ finalHeight }) => finalHeight > written + 120);
  t.equal(await lettersAt(validator), "ebf");
  const guest = await writeGuestFiles({ directory, validators: 1, name: "f0", twinOf: undefined });
  t.match(await (await start(guest, { openNetwork: withoutEarlyBlocks })).ended, { startsAgain: true });
  const follower = await start(guest);
  const { height } = await filesAt(validator).put({ id: 1, letter: "g" });
  const { oldestHeight } = await untilStatus(follower.rpcUrl, ({ finalHeight }) => finalHeight > height + 10);
  t.ok(oldestHeight > written, "it never executed the first writes");
  t.match(await exportFrom(follower, join(directory, "synced.sqlite")), { code: 0 });
  t.equal(lettersIn(join(directory, "synced.sqlite")), "ok eeggff");
});

t.test("the nodes stop", async () => {
  for (const node of [...running].reverse()) await node.stop();
});
