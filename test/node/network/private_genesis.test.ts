/** The mark `private` of a network of replicas, on nodes in the test's own process. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { LISTED_MODULES } from "../../../modules/list.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { closedOf } from "../../../node/network/closed.ts";
import { runCommandLine } from "../../../node/operator/command_line.ts";
import { createReplicaNetwork } from "../../../scripts/entries/node.ts";
import { chooseFreePorts } from "../../../testnet/network/ports.ts";
import { createFolder } from "../../applications/folder.ts";
import { addToJson, jsonOf, makeKeys, said, startLocal, until } from "../../support/local_nodes.ts";

t.setTimeout(240_000);

t.test("CN1: a network of replicas", async (t) => {
  const { path } = createFolder(t);
  await createReplicaNetwork(join(path, "network"), { hosts: ["127.0.0.1"] });
  const host = join(path, "network", "127.0.0.1");
  const [validatorConfig, genesisFile] = [join(host, "v0", "config.json"), join(host, "genesis.json")];
  const genesis = await readGenesis(genesisFile);
  const [validatorAddress, fullAddress, strangerAddress] = (await chooseFreePorts(3)).map((port) => `/ip4/127.0.0.1/tcp/${port}`);

  async function startFullNode(name: string, settings: object) {
    await makeKeys(path, name);
    const files = { genesis: genesisFile, keyFile: `${name}-keys.json`, dataDirectory: name };
    writeFileSync(join(path, `${name}.json`), JSON.stringify({ ...files, observer: true, rpc: { port: 0 }, ...settings }));
    return startLocal(t, join(path, `${name}.json`));
  }

  addToJson(validatorConfig, { listen: [validatorAddress], rpc: { port: 0 }, closed: { ownNodes: [fullAddress] } });
  const fullNode = await startFullNode("full", { listen: [fullAddress] });
  const validator = await startLocal(t, validatorConfig, { passphrase: readFileSync(join(host, "v0", "passphrase"), "utf8").trim() });

  await t.test("a full node that is added follows its validator, and serves no stranger", async (t) => {
    await until("the full node follows", async () => (await jsonOf(fullNode, "status")).finalHeight > 0);
    const stranger = await startFullNode("stranger", { listen: [strangerAddress], peers: [{ addresses: [fullAddress] }], open: true });
    const isRefused = async () => (await jsonOf(fullNode, "status")).closed?.refusedCount > 0;
    const heightOfStranger = async () => (await jsonOf(stranger, "status")).finalHeight;
    await until("the stranger is refused or served", async () => (await isRefused()) || (await heightOfStranger()) > 0);
    t.equal(await heightOfStranger(), 0);
  });

  await t.test("`open` overrides the mark, and a genesis without it is open, with the same chain id", async (t) => {
    t.equal(closedOf({ open: true }, genesis), undefined);
    const unmarkedFile = join(path, "unmarked.json");
    writeFileSync(unmarkedFile, readFileSync(genesisFile));
    addToJson(unmarkedFile, { private: undefined });
    const unmarked = await readGenesis(unmarkedFile);
    t.strictSame([closedOf({}, unmarked), chainIdOf(unmarked)], [undefined, chainIdOf(genesis)]);
  });

  await t.test("the mark is in the genesis that the RPC serves, and in that of a successor chain", async (t) => {
    t.match(await jsonOf(validator, "genesis"), { genesis: { private: true } });
    await validator.stop();
    const out = join(path, "second.json");
    const words = ["genesis", "--from-store", validatorConfig, "--name", "second", "--out", out, await makeKeys(path, "new")];
    t.match(await said(() => runCommandLine(words, { modules: LISTED_MODULES })), { code: 0 });
    t.same(closedOf({}, await readGenesis(out)), { ownNodes: [] });
  });
});
