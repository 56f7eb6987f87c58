/** Each command that only reads takes each release's files as that release left them. Nothing here starts a node on those files, which
 *  would migrate them. `index check` needs a node, so indexed_network.ts has it. */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import t, { type Test } from "tap";
import { commandLineOf } from "../../../command/runtimes.ts";
import { runCommandLine } from "../../../node/operator/command_line.ts";
import { restoreStore } from "../../../storage/copying.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import { unpack } from "../../../test/released/archive.ts";
import { checkOut, skipWithout, skipWithoutShared, temporaryDirectory, unpackShared } from "../../../test/released/releases.ts";
import { startAlone } from "../../../test/released/replayed_nodes.ts";
import { IDENTITY } from "../../../test/storage/fixtures.ts";
import { addToJson, jsonOf, said } from "../../../test/support/local_nodes.ts";
import { MODULES } from "../../../test/support/modules.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { writeGuestFiles } from "../../../testnet/guests/guest_files.ts";
import { runVenueGenesis } from "../../cli/operators/genesis.ts";
import { joinNetwork } from "../../cli/operators/join.ts";

t.setTimeout(900_000);

const NETWORKS = ["35ac78c", "192e7369", "2da39836", "7a88b491", "affef8ae", "567fa359", "35f8b371b"];
const SHARED_NETWORKS = ["9268fa6b", "7a88b491", "bdc285f00", "5910ddecb"];
/** The releases that have `network keys`, and the revision that each gives a genesis. */
const FOUNDING_REVISIONS = { "7a88b491": 2, affef8ae: 3, "567fa359": 4, "35f8b371b": 5 };
const VENUE = `validators: 1
assets: { USD: { decimals: 6 } }
feeds: { prices: { BTC/USD: { mockPrice: 60000 } } }
perpetuals: { contracts: { BTC/USD: { tick: 0.5, lot: 0.001 } } }
`;

/** A reader of SQLite may leave an empty log and its shared memory. */
const checksumsIn = (directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(directory, name)).isFile() && !/-(wal|shm)$/.test(name))
    .map((name) => `${name} ${crc32(readFileSync(join(directory, name)))}`)
    .sort();

async function succeeds(t: Test, ...words: readonly string[]) {
  const result = await runSealstone(...words, "--json");
  t.equal(result.code, 0, words.slice(0, 2).join(" "), { stderr: result.stderr });
  return result.json;
}

async function readIndex(t: Test, file: string): Promise<void> {
  const database = new DatabaseSync(file, { readOnly: true });
  const account = String(database.prepare("SELECT account FROM balance_changes LIMIT 1").get()?.account);
  const hasTrades = database.prepare("SELECT 1 FROM trades").get() !== undefined;
  database.close();
  const reports = { trades: hasTrades, revenue: hasTrades, [`statement ${account}`]: true, [`liquidations ${account}`]: false };
  for (const [report, hasRows] of Object.entries(reports)) {
    const { code, stdout, stderr } = await runSealstone("index", ...report.split(" "), "--since", "2020-01-01", "--text", "--sqlite", file);
    t.same([code, hasRows && stdout.startsWith("No rows")], [0, false], `IX5: index ${report}`, { stderr });
  }
}

/** Returns the backup of `v0`. */
async function readAll(t: Test, directory: string): Promise<string> {
  const before = checksumsIn(directory);
  const data = join(directory, "v0", "data");
  const backup = join(temporaryDirectory(t), "backup");
  const { finalHeight } = await succeeds(t, "store", "info", data);
  t.hasStrict(await succeeds(t, "store", "check", data), { finalHeight });
  t.hasStrict(await succeeds(t, "store", "backup", data, backup), { finalHeight });
  const words = ["--config", join(directory, "v0", "config.json"), "--check", "--json"];
  t.hasStrict(await said(() => runCommandLine(words, { modules: MODULES })), { code: 0 }, "validator --check");
  if (existsSync(join(directory, "index.sqlite"))) await readIndex(t, join(directory, "index.sqlite"));
  t.strictSame(checksumsIn(directory), before, "no file has changed");
  return backup;
}

for (const release of NETWORKS) {
  t.test(`E32: the files of release ${release} are read, and a validator's backup starts a full node with a new key`, async (t) => {
    const directory = temporaryDirectory(t);
    unpack(`network_${release}.tar.br`, directory);
    const backup = await readAll(t, directory);
    const file = await writeGuestFiles({ directory, validators: 0, name: "new", twinOf: undefined });
    const { markets, members } = JSON.parse(readFileSync(join(directory, "v0", "config.json"), "utf8"));
    addToJson(file, { markets, members });
    const { finalHeight } = await succeeds(t, "store", "restore", backup, join(directory, "new", "data"));
    const status = await jsonOf(await startAlone(t, file, finalHeight), "status");
    t.hasStrict(status, { executedHeight: finalHeight, validator: null });
    t.not(status.waitingFor, "stopped", "a full node has no signing to stop");
  });
}

for (const name of SHARED_NETWORKS.map((release) => `network-${release}`))
  t.test(`the files of ${name} are read`, { skip: skipWithoutShared(name) }, (t) => readAll(t, unpackShared(t, name)));

t.test("E32: a full node takes over the backup that release 9be944e wrote", async (t) => {
  const root = temporaryDirectory(t);
  unpack("store_9be944e.tar.br", root);
  const { finalHeight } = await succeeds(t, "store", "check", join(root, "backup"));
  const directory = join(root, "new");
  await restoreStore(join(root, "backup"), directory);
  const store = await openFileStore({ directory, identity: { ...IDENTITY, validatorKey: "cd".repeat(32) }, isFullNode: true });
  t.equal(store.finalHeight, finalHeight);
  await store.close();
});

for (const [release, revision] of Object.entries(FOUNDING_REVISIONS)) {
  t.test(`VF8, VF9: the founding files of release ${release} give its genesis again`, { skip: skipWithout(release) }, async (t) => {
    const cwd = temporaryDirectory(t);
    const checkout = checkOut(t, release, [":!test", ":!docs"]);
    const [venue, genesis, operator] = ["venue.yaml", "genesis.json", "1.json"].map((name) => join(cwd, name));
    writeFileSync(venue, VENUE);
    for (const line of [
      "network keys keys --operator 1 --host 127.0.0.1 --out 1.json --roles issuer,venue,guardian,reporter-2,reporter-3,reporter-4",
      "genesis 1.json --venue venue.yaml --out genesis.json",
    ]) {
      const { command, args, env } = commandLineOf("node", "scripts/sealstone.ts", line.split(" "), checkout);
      execFileSync(command, args, { cwd, env: { ...process.env, ...env }, stdio: "pipe" });
    }
    const written = readFileSync(genesis, "utf8");
    t.hasStrict(await joinNetwork(join(cwd, "net"), [operator], { keys: join(cwd, "keys"), venue, genesis }), { revision });
    await said(() => runVenueGenesis([operator, "--venue", venue, "--out", genesis, "--json"]));
    t.equal(readFileSync(genesis, "utf8"), written);
  });
}
