/** UP7 and MK8 in a real node: it warns, stops before the height of a plan that it cannot follow, and goes on with the module. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import process from "node:process";
import pino from "pino";
import t from "tap";
import { genesisOf } from "../../../client/genesis.ts";
import { EXIT_CODES } from "../../../command/failure.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../crypto/ed25519_noble.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { openKeyFile } from "../../../crypto/key_file.ts";
import { readConfig } from "../../../node/config/config.ts";
import { DEFAULT_PARAMETERS, genesisSchema, genesisToJson, readGenesis, writeGenesis } from "../../../node/config/genesis_file.ts";
import { requireStartable } from "../../../node/machine/application.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { createFailureLog, FAILURE_LOG_INTERVAL_MS } from "../../../node/machine/upgrade_watch.ts";
import { PRODUCTION_PARTS, type RunningNode, startNode } from "../../../node/node.ts";
import { CORES_VARIABLE } from "../../../node/threads/count.ts";
import { createNetwork } from "../../../p2p/network.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import { writeGuestFiles } from "../../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import { planOperations, planSigningBytes } from "../../../types/modules/upgrade_plan.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { ModuleFixture, notes, notesState, PLANNED_NOTES } from "../../ledger/modules/module_fixture.ts";
import { MODULES, STATES } from "../../support/modules.ts";

/** The notes take the id of a module of the release. */
const WITHOUT_NOTES = MODULES.filter(({ api }) => api.id !== notes.id);
t.setTimeout(120_000);
// TH4: a list of modules that no thread could import works on a large machine too.
process.env[CORES_VARIABLE] = "4";

const NEAR_SNAPSHOTS = {
  distances: { snapshotBlocks: 16, commonHeightsApart: 16, stateSyncLeadMin: 24 },
  openStore: (options) => openFileStore({ ...options, limits: { commonHeightsApart: 16 } }),
};

/** A network that serves this node no blocks, so that it can catch up only from a snapshot. */
const openWithoutBlocks: typeof createNetwork = async (options) => {
  const network = await createNetwork(options);
  const { request } = network;
  const filtered: typeof request = async (peer, wanted, bounds) =>
    wanted.type === "blocks" ? { type: "blocks", blocks: [], openings: [] } : request(peer, wanted, bounds);
  return Object.assign(network, { request: filtered });
};

function temporaryDirectory(t): string {
  const directory = mkdtempSync(path.join(tmpdir(), "sealstone-upgrade-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

const get = async (node: RunningNode, route: string) => await (await fetch(`${node.rpcUrl}${route}`)).json();

t.test("UP7: a node without a planned module warns, stops before the height, refuses to start, and goes on once it has it", async (t) => {
  const directory = temporaryDirectory(t);
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 20 };
  const network = { directory, validators: 1, builders: 0, takesBids: false, application: "ledger", accounts: 1, parameters, bls, sealing };
  const { validators, genesis, accounts } = await writeNetworkFiles(network);
  const config = await readConfig(validators[0].configPath);
  const warnings: string[] = [];
  const log = pino({ level: "warn" }, { write: (line) => warnings.push(JSON.parse(line).msg) });
  const options = { ...PRODUCTION_PARTS, passphrase: TESTNET_PASSPHRASE, log, acceptMissingCounter: false, resumeSigning: false };
  const start = (modules): Promise<RunningNode> => startNode(config, { ...options, ...NEAR_SNAPSHOTS, modules });
  const lacking = await start(WITHOUT_NOTES);
  t.teardown(() => lacking.stop());

  const chainId = chainIdOf(genesis);
  const { ed25519Seed } = openKeyFile(readFileSync(config.keyFile, "utf8"), TESTNET_PASSPHRASE).keys;
  const plan = { name: "notes", sequence: 1, height: (await get(lacking, "/v1/status")).finalHeight + 150, modules: [PLANNED_NOTES] };
  const signature = signEd25519(ed25519Seed, planSigningBytes(chainId, plan));
  const operations = planOperations({ plan, signatures: [{ publicKey: toHex(ed25519PublicKeyOf(ed25519Seed)), signature }] });
  const payload = { chainId, sender: accounts[0].account, nonce: 0, expiryHeight: plan.height, feeMax: 1_000n, operations };
  const body = buildTransaction({ payload, sign: (message) => signEd25519(accounts[0].seed, message) });
  const response = await fetch(`${lacking.rpcUrl}/v1/transactions`, {
    method: "POST",
    headers: { "content-type": "application/octet-stream" },
    body,
  });
  t.ok(response.ok, await response.text());

  const needs = new RegExp(`the upgrade plan "notes" at height ${plan.height} needs what this node lacks: module 7 in version 1`);
  t.match(await lacking.ended, { exitCode: EXIT_CODES.usage, reason: needs });
  t.equal(warnings.filter((line) => line.startsWith("this node will stop: ") && needs.test(line)).length, 1);
  await t.rejects(start(WITHOUT_NOTES), { code: "usage", message: needs });

  const upgraded = await start([...WITHOUT_NOTES, { api: notes, state: async () => ({ state: notesState }) }]);
  t.teardown(() => upgraded.stop());
  t.equal(upgraded.height, plan.height - 1);
  while ((await get(upgraded, "/v1/status")).finalHeight <= plan.height + 48) await new Promise((resolve) => setTimeout(resolve, 20));
  t.match(await get(upgraded, "/v1/modules"), { lastPlan: { name: "notes", isApplied: true } });

  const guest = await readConfig(await writeGuestFiles({ directory, validators: 1, name: "g0", twinOf: undefined }));
  const joining = await startNode(guest, { ...options, ...NEAR_SNAPSHOTS, modules: WITHOUT_NOTES, openNetwork: openWithoutBlocks });
  t.teardown(() => joining.stop());
  t.match(await joining.ended, { exitCode: EXIT_CODES.usage, reason: /^the state at height \d+ needs what this node lacks/ }, "state sync");
});

t.test("MK8: the log has the stack of a failed handler, at most once in an interval, and counts what it skipped", (t) => {
  const lines: unknown[] = [];
  const { onExecuted } = createFailureLog({ warn: (fields, message) => lines.push({ ...fields, message }) });
  const failure = { module: "notes", handler: "write", transaction: "ab", message: "Error: cursed\n    at write" };
  onExecuted({ height: 1, timeMs: 0 }, { moduleFailures: [failure, failure, { ...failure, handler: "erase" }] });
  onExecuted({ height: 2, timeMs: FAILURE_LOG_INTERVAL_MS - 1 }, { moduleFailures: [failure] });
  onExecuted({ height: 3, timeMs: FAILURE_LOG_INTERVAL_MS }, { moduleFailures: [failure] });
  const line = { transaction: "ab", stack: failure.message, message: "notes.write failed and was rolled back" };
  t.same(lines, [
    { ...line, height: 1, skipped: 0 },
    { ...line, height: 1, skipped: 0, message: "notes.erase failed and was rolled back" },
    { ...line, height: 3, skipped: 2 },
  ]);
  t.end();
});

t.test("UP8: the plan of a genesis is in its file, in the client's reader and in its chain id", async (t) => {
  const file = path.join(temporaryDirectory(t), "genesis.json");
  const { genesis, chainId } = ModuleFixture.withNotes(
    {
      parameters: DEFAULT_PARAMETERS,
      assets: [{ asset: 0, decimals: 0, issuer: "11".repeat(32) }],
      balances: [],
      validators: new ModuleFixture({ revision: 0 }).genesis.validators.slice(0, 1),
    },
    0,
  );
  await writeGenesis(file, genesis);
  const json = genesisToJson(genesis);
  t.same([await readGenesis(file), genesisOf(json)].map(chainIdOf), [chainId, chainId]);
  t.not(chainIdOf({ ...genesis, plan: undefined }), chainId);
  const [module] = json.plan.modules;
  for (const fields of [{ height: 1 }, { sequence: 1 }, { modules: [module, module] }, { modules: [{ ...module, parameters: "f" }] }]) {
    const changed = { ...json, plan: { ...json.plan, ...fields } };
    t.same([genesisSchema.safeParse(changed).success, genesisOf(changed)], [false, undefined]);
  }
  t.throws(() => requireStartable({ ...genesis, application: "null" }, STATES), /remove "plan"/);
});
