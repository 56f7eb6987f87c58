/** `startNode` with a chain's only validator. The chain is older than a light client's trust in its first validators. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, scriptArgs } from "../../../command/runtimes.ts";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { startNode } from "../../../scripts/entries/node.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { createFolder } from "../../applications/folder.ts";
import { until } from "../../support/local_nodes.ts";

t.setTimeout(300_000);

const DAY_MS = 86_400_000;

/** Ends once three more blocks are final at the node with the given URL. */
const WAITER = `const heightOf = async () => (await (await fetch(process.argv[2] + "/v1/status")).json()).finalHeight;
const first = await heightOf();
while ((await heightOf()) < first + 3) await new Promise((resolve) => setTimeout(resolve, 100));`;

t.test("startNode: a chain's only validator", async (t) => {
  const { path, write } = createFolder(t);
  const { validators, accounts } = await writeNetworkFiles({
    directory: path,
    validators: 1,
    builders: 0,
    takesBids: false,
    application: "ledger",
    accounts: 1,
    parameters: { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET },
    bls: (await loadBlsBackend()).suite,
    sealing: await loadSealingBackend(),
    amendGenesis: async (genesis) => ({ ...genesis, timeMs: Date.now() - 11 * DAY_MS, members: DEFAULT_MEMBERS_PARAMETERS }),
  });
  const config = validators[0].configPath;
  writeFileSync(config, JSON.stringify({ ...JSON.parse(readFileSync(config, "utf8")), threads: 0, log: { level: "debug" } }));
  const logger = { error() {}, warn() {}, info() {}, debug() {} };
  await using node = await startNode({ config, logger, passphrase: TESTNET_PASSPHRASE, account: toHex(accounts[0].seed) });
  await until("blocks are final", async () => (await node.client.read((rpc) => rpc.status())).executedHeight > 2);

  await t.test("EN5: the client proves a balance on the eleventh day of a chain whose validators can change", async (t) => {
    t.match(await node.client.balance().catch(String), { height: Number });
  });

  await t.test("EN3: the validator votes, and blocks become final, while the program's thread is blocked", async (t) => {
    // spawnSync blocks this thread until the child has seen the blocks, so the outcome does not depend on the machine's speed.
    const args = scriptArgs(OWN_RUNTIME, write("waiter.mjs", WAITER), [node.url]);
    const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", timeout: 120_000 });
    t.equal(status, 0, stderr);
  });
});
