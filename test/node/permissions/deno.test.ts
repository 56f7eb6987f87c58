/** The column "Deno, with the least permissions" of docs/reference/runtimes.md. Each part does its work in a Deno process that has only
 *  those permissions. The parts share one chain, and each has a folder of its own outside the project. */

import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t, { type Test } from "tap";
import { accountFromSeed } from "../../../client/index.ts";
import { builderRegister } from "../../../client/operations.ts";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { KEY_FILE_COST_MIN } from "../../../crypto/key_file.ts";
import { readKeyFile } from "../../../node/config/key_store.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { genesisPlanOf, loadApplication } from "../../../node/modules/application_file.ts";
import { openFilesLimit } from "../../../node/operator/open_files.ts";
import { createSignerFolder } from "../../../node/signer/folder.ts";
import { createReplicaNetwork } from "../../../scripts/entries/node.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { BUILDER_BOND, parametersFor, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { createFolder } from "../../applications/folder.ts";
import { writeWallet } from "../../sqlite/wallet.ts";
import { addToJson, until } from "../../support/local_nodes.ts";
import { createNativeClient } from "../../support/native_client.ts";
import { nodePermissions, startOnDeno } from "./deno_process.ts";

t.setTimeout(600_000);

const SEALSTONE = join(PROJECT_ROOT, "scripts/sealstone.ts");
/** A file outside the checkout finds the checkout's packages only with these. */
const CHECKOUT_OPTIONS = ["--config", join(PROJECT_ROOT, "deno.json")];
const NODE_ARGUMENTS = ["--config", "config.json", "--application", "wallet.mjs"];
const FREE_PORTS = { listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0 } };
const DEADLINES = { requestDeadlineMs: 120_000, deadlineMs: 120_000 };
/** A slow machine must not fall ever further behind. */
const PENDING_MAX = 16;
/** Deno's words for a missing permission. A part may log them and go on. */
const REFUSAL = /NotCapable|Requires \w+ access/;

const BUILDER_FILE = `import { defineBuilder } from "sealstone/engine";
export const builder = defineBuilder({ name: "one", build: (block) => ({ ...block.pack(), bid: 1n }) });`;

const jsonAt = async (url: string) => (await fetch(url)).json();
const urlOf = (file: string): URL => new URL(`../../../${file}`, import.meta.url);

/** Writes the folders `v0`, `b0`, `signer` and `counter` of a chain that runs an application with SQL. */
async function writeChain(t: Test) {
  const { path, write } = createFolder(t);
  const wallet = writeWallet(t);
  const loaded = await loadApplication(wallet);
  const network = await writeNetworkFiles({
    directory: path,
    validators: 1,
    builders: 1,
    takesBids: true,
    application: "ledger",
    plan: genesisPlanOf(loaded),
    accounts: 1,
    parameters: { ...parametersFor("ledger", 1), heartbeatMs: 500, keygenWindowMs: 500 },
    bls: (await loadBlsBackend()).suite,
    sealing: await loadSealingBackend(),
  });
  for (const name of ["v0", "b0"]) {
    copyFileSync(join(path, "genesis.json"), join(path, name, "genesis.json"));
    copyFileSync(wallet, join(path, name, "wallet.mjs"));
    addToJson(join(path, name, "config.json"), { ...FREE_PORTS, genesis: "genesis.json" });
  }
  write("b0/builder.mjs", BUILDER_FILE);
  const { signerKey } = await createSignerFolder({
    folder: join(path, "signer"),
    genesis: join(path, "genesis.json"),
    keys: await readKeyFile(join(path, "v0/keys.json"), TESTNET_PASSPHRASE),
    passphrase: TESTNET_PASSPHRASE,
    cost: KEY_FILE_COST_MIN,
    listen: "127.0.0.1:0",
    // A slow machine must not lose the lease.
    leaseMs: 60_000,
    requireProofs: true,
    nodes: [{ name: "primary", keyFile: join(path, "v0/node.key") }],
  });
  mkdirSync(join(path, "counter"));
  addToJson(join(path, "signer/signer.json"), { counterFile: join(path, "counter/signer.counter") });
  return { path, write, network, signerKey, application: loaded.application, chainId: chainIdOf(network.genesis) };
}

/** A leader that has waited for work proposes at once, so a bid wins only while transactions overlap. */
async function sendUntilBuilt(client, { rpc, builder }: { readonly rpc: string; readonly builder: string }): Promise<void> {
  const pending = new Set<Promise<void>>();
  let amount = 0;
  let isBuilt = false;
  async function send(): Promise<void> {
    const { hash } = await client.wallet.grant({ amount: amount++ }, { prove: false });
    if ((await jsonAt(`${rpc}/v1/transactions/${hash}`)).builder === builder) isBuilt = true;
  }
  await until("the builder has built a block", async () => {
    if (!isBuilt && pending.size < PENDING_MAX) {
      const sending = send().finally(() => pending.delete(sending));
      pending.add(sending);
    }
    return isBuilt;
  });
  await Promise.all(pending);
}

t.test("nodePermissions: has the flags and the path that the page lists for a node", async (t) => {
  const page = readFileSync(urlOf("docs/reference/runtimes.md"), "utf8");
  const cells = page.match(/^\| `--allow-[^|]+/gm).join();
  t.same(
    nodePermissions("folder")
      .join()
      .match(/--allow-\w+|\/etc\/[\w-]+/g),
    cells.match(/--allow-\w+|\/etc\/[\w-]+/g),
  );
});

t.test("Z4: a node with the least permissions knows its limit of open files", { skip: process.platform !== "linux" }, async (t) => {
  const { path, write } = createFolder(t);
  const file = write(
    "limit.mjs",
    `import { openFilesLimit } from "${urlOf("node/operator/open_files.ts")}";
console.log(JSON.stringify({ limit: openFilesLimit() }));`,
  );
  const { ready } = await startOnDeno(t, path, ["run", ...nodePermissions(path), ...CHECKOUT_OPTIONS, file]);
  t.same(ready, { limit: openFilesLimit() });
});

t.test("a chain of Deno processes with the least permissions", async (t) => {
  const { path, write, network, signerKey, application, chainId } = await writeChain(t);
  const [signerFolder, validatorFolder, builderFolder] = ["signer", "v0", "b0"].map((name) => join(path, name));
  const ofSigner = nodePermissions(signerFolder, join(path, "counter"));
  const signer = await startOnDeno(t, signerFolder, ["run", ...ofSigner, SEALSTONE, "signer", "run", ".", "--accept-missing-counter"]);
  const remote = { keyFile: "node.key", signer: { address: signer.ready.address, key: signerKey } };
  // The validator has every kind of thread, and waits for bids before it proposes.
  addToJson(join(validatorFolder, "config.json"), { ...remote, threads: 3, signatureWorkers: 1, proposeDelayMs: 100 });
  const ofValidator = ["run", ...nodePermissions(validatorFolder), SEALSTONE, "validator", ...NODE_ARGUMENTS];
  const validator = await startOnDeno(t, validatorFolder, ofValidator);
  const { rpc } = validator.ready;
  // A node with a remote signer starts under a temporary peer id, which is the one in these addresses.
  const addresses = validator.ready.addresses.map((address) => address.split("/p2p/")[0]);
  const account = accountFromSeed(network.accounts[0].seed);
  const clientOf = (url: string, own = account) => createNativeClient({ url, chainId, account: own, ...DEADLINES }).use(application);
  const client = clientOf(rpc);

  await t.test("a remote signer signs the votes of its validator", async (t) => {
    await until("a block is final", async () => (await jsonAt(`${rpc}/v1/status`)).finalHeight > 0);
    t.ok(readFileSync(join(path, "counter/signer.counter")).length > 0, "it has written its counter file");
  });

  await t.test("a validator makes a transaction final, and serves its metrics", async (t) => {
    t.match(await client.wallet.grant({ amount: 5 }), { ok: true, proven: "result" });
    t.match(await (await fetch(`${rpc}/metrics`)).text(), /thread="ledger"/);
  });

  await t.test("an application with SQL writes a row and reads it", async (t) => {
    const { height } = await client.wallet.grant({ amount: 2 });
    t.equal(Number((await client.wallet.balance({ owner: account.id }, { minHeight: height })).value.amount), 7);
  });

  await t.test("a gateway forwards a transaction and proves it", async (t) => {
    const file = write(
      "gateway.mjs",
      `import { createGateway } from "${urlOf("client/index.ts")}";
const { fetch } = createGateway(${JSON.stringify({ nodes: [rpc], chainId })});
export default { fetch, onListen: ({ port }) => console.log(JSON.stringify({ rpc: "http://127.0.0.1:" + port })) };`,
    );
    const options = [...CHECKOUT_OPTIONS, "--unstable-no-legacy-abort", "--host", "127.0.0.1", "--port", "0"];
    const gateway = await startOnDeno(t, path, ["serve", "--allow-net", ...options, file]);
    const { hash, height } = await clientOf(gateway.ready.rpc).wallet.grant({ amount: 1 });
    const provenOf = async () => (await jsonAt(`${gateway.ready.rpc}/v1/transactions/${hash}`)).proven;
    await until("the gateway proves the transaction", async () => (await provenOf())?.height === height);
    t.notMatch((await gateway.stop()).errors, REFUSAL);
  });

  await t.test("a builder follows the chain as a full node, and its file wins a bid", async (t) => {
    const [own] = network.builders;
    addToJson(own.configPath, { peers: [{ validator: 0, addresses }], threads: 0, builder: { file: "builder.mjs" } });
    const ofBuilder = ["run", ...nodePermissions(builderFolder), SEALSTONE, "builder", ...NODE_ARGUMENTS];
    const builder = await startOnDeno(t, builderFolder, ofBuilder);
    const registration = builderRegister({ bond: BUILDER_BOND, feeRecipient: own.account });
    t.match(await clientOf(rpc, accountFromSeed(own.seed)).send([registration]), { ok: true });
    await until("the builder is linked", async () => (await jsonAt(`${builder.ready.rpc}/v1/builder`)).links === 1);
    await sendUntilBuilt(client, { rpc, builder: own.account });
    const { code, errors } = await builder.stop();
    t.equal(code, 0, "it stops in order", { errors });
    t.notMatch(errors, REFUSAL);
  });

  for (const [name, part] of Object.entries({ validator, signer })) {
    const { code, errors } = await part.stop();
    t.equal(code, 0, `the ${name} stops in order`, { errors });
    t.notMatch(errors, REFUSAL);
  }

  await t.test("control: without --allow-write, the same validator does not start", async (t) => {
    const withheld = ofValidator.filter((word) => !word.startsWith("--allow-write"));
    await t.rejects(startOnDeno(t, validatorFolder, withheld), REFUSAL);
  });
});

t.test("a program with the least permissions runs a validator inside, and its replica applies an entry", async (t) => {
  const network = join(createFolder(t).path, "network");
  await createReplicaNetwork(network, { hosts: ["127.0.0.1"] });
  const folder = join(network, "127.0.0.1", "v0");
  copyFileSync(join(folder, "../genesis.json"), join(folder, "genesis.json"));
  addToJson(join(folder, "config.json"), { ...FREE_PORTS, genesis: "genesis.json", threads: 0 });
  const program = await startOnDeno(t, folder, ["run", ...nodePermissions(folder), join(import.meta.dirname, "replica_program.ts")]);
  const { code, errors } = await program.ended;
  t.equal(code, 0, "it ends by itself", { errors });
  t.notMatch(errors, REFUSAL);
  t.same(JSON.parse(readFileSync(join(folder, "state.json"), "utf8")).texts, ["an entry"]);
});
