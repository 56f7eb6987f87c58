/** `startNode` on a chain that is older than a light client's trust in its first validators. */

import { readFileSync, writeFileSync } from "node:fs";
import t from "tap";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { startNode } from "../../../scripts/entries/node.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { createFolder } from "../../applications/folder.ts";
import { until } from "../../released/local_nodes.ts";

t.setTimeout(300_000);

const DAY_MS = 86_400_000;

t.test("EN5 startNode: the client proves a balance on the eleventh day of a chain whose validators can change", async (t) => {
  const { validators, accounts } = await writeNetworkFiles({
    directory: createFolder(t).path,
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
  writeFileSync(config, JSON.stringify({ ...JSON.parse(readFileSync(config, "utf8")), threads: 0, log: { level: "silent" } }));
  await using node = await startNode({ config, passphrase: TESTNET_PASSPHRASE, account: toHex(accounts[0].seed) });
  await until("blocks are final", async () => (await node.client.read((rpc) => rpc.status())).executedHeight > 2);
  t.match(await node.client.balance().catch(String), { height: Number });
});
