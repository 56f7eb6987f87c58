/** Real nodes with all their threads, and a user's application. This process is their main thread, so the test sees each vote. */

import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import pino from "pino";
import t from "tap";
import { accountFromSeed } from "../../../client/index.ts";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { readConfig } from "../../../node/config/config.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { genesisPlanOf, loadApplication, withApplication } from "../../../node/modules/application_file.ts";
import { PRODUCTION_PARTS, startNode } from "../../../node/node.ts";
import { THREAD_NAMES } from "../../../node/threads/count.ts";
import { createNetwork } from "../../../p2p/network.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import { writeGuestFiles } from "../../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { createFolder } from "../../applications/folder.ts";
import { jsonOf, until } from "../../support/local_nodes.ts";
import { MODULES } from "../../support/modules.ts";
import { createNativeClient } from "../../support/native_client.ts";
import { application } from "../../support/slow_application.ts";

t.setTimeout(900_000);

const FILE = join(PROJECT_ROOT, "test/support/slow_application.ts");
const { path: directory } = createFolder(t);
const holdFile = join(directory, "hold");
process.env.SLOW_APPLICATION_FILE = holdFile;
const files = await writeNetworkFiles({
  directory,
  validators: 1,
  builders: 0,
  takesBids: false,
  application: "ledger",
  plan: genesisPlanOf(await loadApplication(FILE)),
  accounts: 1,
  parameters: { ...parametersFor("ledger", 0), heartbeatMs: 100 },
  amendGenesis: async (genesis) => ({ ...genesis, members: DEFAULT_MEMBERS_PARAMETERS }),
  bls: (await loadBlsBackend()).suite,
  sealing: await loadSealingBackend(),
});
const [{ configPath }] = files.validators;
const [{ seed, account: owner }] = files.accounts;
const logged = [];
let votedHeight = 0;

async function start(path, { threads = THREAD_NAMES.length, stateSyncLeadMin = 10_000, openNetwork = createNetwork } = {}) {
  const node = await startNode(
    { ...(await readConfig(path)), threads },
    {
      ...PRODUCTION_PARTS,
      modules: await withApplication(MODULES, FILE),
      openNetwork,
      openStore: (options) => openFileStore({ ...options, limits: { commonHeightsApart: 16 } }),
      distances: { snapshotBlocks: 16, commonHeightsApart: 16, stateSyncLeadMin },
      wrapPerform: (perform) => (effect) => {
        if (effect.type === "signVote" && effect.ballot.kind !== "timeout") votedHeight = effect.ballot.height;
        return perform(effect);
      },
      passphrase: TESTNET_PASSPHRASE,
      log: pino({ level: "info" }, { write: (line) => logged.push(JSON.parse(line)) }),
      acceptMissingCounter: false,
      resumeSigning: false,
    },
  );
  t.teardown(() => node.stop());
  return node;
}

const clientOf = ({ rpcUrl }) =>
  createNativeClient({ urls: [rpcUrl], chainId: chainIdOf(files.genesis), account: accountFromSeed(seed) }).use(application).slow;
const untilHeight = (node, height) => until(`height ${height}`, async () => (await jsonOf(node, "status")).executedHeight >= height);

/** Lets `act` hold the ledger's thread until the validator has voted for three more blocks. */
async function whileHeld(act) {
  writeFileSync(holdFile, "");
  const result = act();
  try {
    await until("the thread is held", async () => existsSync(`${holdFile}.held`));
    const height = votedHeight + 3;
    await until("the validator has voted meanwhile", async () => votedHeight >= height);
  } finally {
    for (const file of [holdFile, `${holdFile}.held`]) rmSync(file, { force: true });
  }
  return result;
}

/** The status and the field names of every route that needs no input but a height, a hash or an account. */
async function shapesOf(node, { hash, height }) {
  const known = { hash, height, id: owner, account: owner };
  const shapes = {};
  for (const [pattern, methods] of Object.entries((await jsonOf(node, "openapi.json")).paths)) {
    const path = pattern.replace(/\{(\w+)\}/g, (_, name) => known[name] ?? height);
    if (methods.get === undefined || /\/(events|fatal|health.*|ready)$/.test(path)) continue;
    const response = await fetch(`${node.rpcUrl}${path}`);
    const text = await response.text();
    shapes[path] = [response.status, text.startsWith("{") ? Object.keys(JSON.parse(text)) : text.match(/^# TYPE \w+/gm)];
  }
  return shapes;
}

/** These few blocks would overtake the snapshot, so none arrives before its pages are requested. */
async function withoutEarlyBlocks(options) {
  const network = await createNetwork(options);
  const { request } = network;
  let isLoading = false;
  network.request = async (peer, wanted, bounds) => {
    isLoading ||= wanted.type === "parts";
    return wanted.type === "blocks" && !isLoading ? { type: "blocks", blocks: [], openings: [] } : request(peer, wanted, bounds);
  };
  return network;
}

const SLOW = { timeout: 300_000 };
let validator = await start(configPath);
let noted = { height: 0 };

t.test("TH7: a validator goes on voting while a block or a query holds the ledger's thread", SLOW, async (t) => {
  await until("the sealing key is live", async () => (await fetch(`${validator.rpcUrl}/v1/sealing`)).ok);
  noted = await whileHeld(() => clientOf(validator).note({ number: 1 }, { sealed: false }));
  t.match(noted, { ok: true });
  t.match(JSON.stringify(await whileHeld(() => jsonOf(validator, "modules/slow/queries/heavy"))), '"number":1');
  t.match(await clientOf(validator).note({ number: 2 }, { sealed: true }), { ok: true });
  t.match(await (await fetch(`${validator.rpcUrl}/metrics`)).text(), /thread_busy_seconds_total\{[^}]*thread="ledger"/);
});

t.test("TH10: polled routes and an event stream do not block the ledger's thread, and a status fits its block", SLOW, async (t) => {
  const { hash, height } = noted;
  const waits = async () => Number(/"number":(\d+)/.exec(JSON.stringify(await jsonOf(validator, "modules/slow/queries/waits")))[1]);
  const ofChain = ["status", "sealing", "members", "views/latest", "blocks?from=1", `blocks/${height}`, `certificates/${height}`];
  const ofUsers = [
    `views?height=${height}`,
    `accounts/${owner}`,
    `accounts/${owner}/history`,
    `transactions/${hash}`,
    `transactions/${hash}/details`,
  ];
  const first = await waits();
  for (const path of ["metrics", ...[...ofChain, ...ofUsers].map((each) => `v1/${each}`)]) {
    const get = async () => (await fetch(`${validator.rpcUrl}/${path}`)).status;
    await get();
    const before = await waits();
    t.same([await Promise.all([get(), get()]), await waits()], [[200, 200], before], path);
  }
  const before = await waits();
  t.ok(before > first, "the first request of a route is counted");
  const last = votedHeight + 3;
  let text = "";
  for await (const bytes of (await fetch(`${validator.rpcUrl}/v1/events?from=1&types=block`)).body) {
    text += new TextDecoder().decode(bytes);
    if (text.includes(`id: ${last}\n`)) break;
  }
  t.same(
    text.match(/^id: \d+$/gm).slice(0, last),
    Array.from({ length: last }, (_, index) => `id: ${index + 1}`),
  );
  const { executedHeight, finalHash, stateRoot } = await jsonOf(validator, "status");
  t.match(await jsonOf(validator, `blocks/${executedHeight}`), { hash: finalHash, stateRoot });
  t.equal(await waits(), before);
});

t.test("TH8, E30: a full node with threads begins from a snapshot that came from the ledger's thread", SLOW, async (t) => {
  await untilHeight(validator, noted.height + 64);
  const guest = await writeGuestFiles({ directory, validators: 1, name: "f0", twinOf: undefined });
  t.match(await (await start(guest, { stateSyncLeadMin: 24, openNetwork: withoutEarlyBlocks })).ended, { startsAgain: true });
  const follower = await start(guest);
  await untilHeight(follower, votedHeight + 3);
  t.ok((await jsonOf(follower, "status")).oldestHeight > noted.height, "it never executed the note");
  t.match(await clientOf(follower).notes.prove({ number: 1 }), { ok: true, value: { owner } });
  await follower.stop();
});

t.test("TH1, TH3: a ledger thread that dies ends the node, which starts again without threads and serves the same", SLOW, async (t) => {
  const shapes = await shapesOf(validator, noted);
  const block = await jsonOf(validator, `blocks/${noted.height}`);
  t.same(
    logged.filter(({ msg }) => /request failed|snapshot not written/.test(msg)),
    [],
  );
  const dying = new AbortController();
  const asked = fetch(`${validator.rpcUrl}/v1/modules/slow/queries/fatal`, dying).catch(() => undefined);
  t.match(await validator.ended, { exitCode: 127, reason: /^the ledger thread died: .*start the node again/ });
  dying.abort();
  await asked;
  validator = await start(configPath, { threads: 0 });
  t.match(await clientOf(validator).notes.prove({ number: 2 }), { ok: true, value: { owner } });
  t.strictSame(await jsonOf(validator, `blocks/${noted.height}`), block);
  const again = await clientOf(validator).note({ number: 3 }, { sealed: false });
  t.strictSame(Object.values(await shapesOf(validator, again)), Object.values(shapes));
});
