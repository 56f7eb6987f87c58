/** An application on real nodes: the operator's commands, state sync, and a testnet that is kept and resumed. */

import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import pino from "pino";
import t from "tap";
import { accountFromSeed } from "../../client/index.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { application } from "../../examples/names.ts";
import { readConfig } from "../../node/config/config.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { genesisPlanOf, loadApplication, withApplication } from "../../node/modules/application_file.ts";
import { PRODUCTION_PARTS, type RunningNode, startNode } from "../../node/node.ts";
import { createNetwork } from "../../p2p/network.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { writeGuestFiles } from "../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { runBuilderScript, runValidatorScript } from "../node/validator_script.ts";
import { MODULES } from "../support/modules.ts";
import { createNativeClient } from "../support/native_client.ts";
import { createFolder } from "./folder.ts";
import { untilStatus, withoutEarlyBlocks } from "./state_sync.ts";

t.setTimeout(300_000);

const SOURCE = blocksOf("docs/build/applications.md").find(({ language }) => language === "ts")?.text ?? "";

const runScript = (script: string, ...args: string[]) =>
  promisify(execFile)(process.execPath, scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, script), args), { cwd: PROJECT_ROOT });

t.test("genesis --application: a validator starts only with the declaration that genesis names", async (t) => {
  const { path, write } = createFolder(t);
  const [names, other] = [write("names.mts", SOURCE), write("other.mts", SOURCE.replace("t.text(48)", "t.text(64)"))];
  const keys = await runValidatorScript(["keygen", "--out", join(path, "keys.json"), "--cost", "10"]);
  const template = write("template.json", JSON.stringify({ assets: [{ asset: 0, decimals: 6, issuer: "ab".repeat(32) }] }));
  const genesis = ["genesis", "--name", "mine", "--template", template, "--out", join(path, "genesis.json")];
  t.match(await runValidatorScript([...genesis, "--application", names, write("v0.json", keys.output)]), { code: 0 });
  const addresses = { listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { host: "127.0.0.1", port: 0 } };
  const config = write(
    "config.json",
    JSON.stringify({ genesis: "genesis.json", keyFile: "keys.json", dataDirectory: "data", ...addresses }),
  );
  const check = (...more: string[]) => runValidatorScript(["--config", config, "--check", ...more]);
  t.match(await check("--application", names), { code: 0 });
  t.match(await check(), { code: 1, errors: /--application/ });
  t.match(await check("--application", other), { code: 1, errors: /another declaration/ });
});

t.test("state sync: a full node loads the application's tables from a snapshot, and proves presence and absence", async (t) => {
  const running: RunningNode[] = [];
  const { path: directory, write } = createFolder(t);
  const file = write("names.mts", SOURCE);
  const files = await writeNetworkFiles({
    directory,
    validators: 1,
    builders: 0,
    takesBids: false,
    application: "ledger",
    plan: genesisPlanOf(await loadApplication(file)),
    accounts: 1,
    parameters: { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 20 },
    bls: (await loadBlsBackend()).suite,
    sealing: await loadSealingBackend(),
  });
  const start = async (configPath: string, openNetwork = createNetwork, stateSyncLeadMin = 10_000): Promise<RunningNode> => {
    const node = await startNode(await readConfig(configPath), {
      ...PRODUCTION_PARTS,
      modules: await withApplication(MODULES, file),
      openNetwork,
      openStore: (options) => openFileStore({ ...options, limits: { commonHeightsApart: 16 } }),
      distances: { snapshotBlocks: 16, commonHeightsApart: 16, stateSyncLeadMin },
      passphrase: TESTNET_PASSPHRASE,
      log: pino({ level: "silent" }),
      acceptMissingCounter: false,
      resumeSigning: false,
    });
    running.push(node);
    return node;
  };
  try {
    const chainId = chainIdOf(files.genesis);
    const [{ seed, account: owner }] = files.accounts;
    const { rpcUrl: validator } = await start(files.validators[0].configPath);
    const { names } = createNativeClient({ urls: [validator], chainId, account: accountFromSeed(seed) }).use(application);
    const claimed = await names.claim({ name: "ada", url: "https://example.org" });
    t.match(claimed, { ok: true });
    await untilStatus(validator, ({ finalHeight }) => finalHeight > claimed.height + 80);
    const guest = await writeGuestFiles({ directory, validators: 1, name: "f0", twinOf: undefined });
    t.match(await (await start(guest, withoutEarlyBlocks, 24)).ended, { startsAgain: true });
    const { rpcUrl: follower } = await start(guest);
    await untilStatus(follower, ({ finalHeight }) => finalHeight > claimed.height + 80);
    t.ok((await untilStatus(follower, () => true)).oldestHeight > claimed.height, "it never executed the claim");
    const { entries } = createNativeClient({ urls: [follower], chainId }).use(application).names;
    t.match(await entries.prove({ name: "ada" }), { ok: true, value: { owner, url: "https://example.org" } });
    const absent = await entries.prove({ name: "bob" });
    t.same([absent.ok, absent.value], [true, undefined]);
  } finally {
    for (const node of running.reverse()) await node.stop();
  }
});

t.test("testnet --application: a builder runs it too, and --data resumes it without the option", async (t) => {
  const { path, write } = createFolder(t);
  const file = write("names.mts", SOURCE);
  const common = ["--data", join(path, "network"), "--duration", "2", "--load", "5", "--json", "--allow-inconclusive"];
  const first = await runScript("scripts/testnet.ts", ...common, "--application", file, "--validators", "1", "--builders", "1", "--keep");
  t.match(first.stderr, `--application ${file}`, "the advice for running a validator by hand");
  t.match(JSON.parse(readFileSync(join(path, "network", "genesis.json"), "utf8")), { plan: { name: "names" } });
  t.match((await runScript("scripts/testnet.ts", ...common)).stdout, '"type":"goingOn"');
  const builder = await runBuilderScript(["--config", join(path, "network", "b0", "config.json"), "--check"]);
  t.match(builder, { code: 1, errors: /pass its file with --application/ });
  writeFileSync(file, SOURCE.replace("t.text(48)", "t.text(64)"));
  await t.rejects(runScript("scripts/testnet.ts", ...common), { code: 1, stderr: /another declaration/ });
});

t.test("the script of init: a sealed claim during a partition is proved by the validator that was cut off", async (t) => {
  t.match((await runScript("examples/names_network.ts")).stdout, /proved at height \d+: ada -> https:\/\/example\.org/);
});
