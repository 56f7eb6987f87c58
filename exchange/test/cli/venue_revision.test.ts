/** UP17: a venue file that sets parameters of the module `revision` keeps a chain at its revision. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { revisionOf } from "../../../crypto/planned_revision.ts";
import { MODULES } from "../../../modules/index.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { readTestnetVenue } from "../../testnet/testnet_venue.ts";
import { initNetwork } from "./init_network.ts";

const textOf = (recordsMax) => `validators: 1\nassets: { USD: { decimals: 6 } }\nmodules: { revision: { recordsMax: ${recordsMax} } }\n`;

t.test("a testnet begins at the chosen revision", async (t) => {
  const file = createFolder(t).write("venue.yaml", textOf(100_000));
  const modules = MODULES.map((entry) => ({ ...entry, name: entry.api.name }));
  for (const revision of [4, 5]) {
    const testnet = await readTestnetVenue(file, modules, revision);
    t.equal(revisionOf(testnet.genesisOf({ validators: [], parameters: {} }, { accounts: [], devAccounts: [] })), revision);
  }
});

t.test("a comparison with a running chain plans no raise", async (t) => {
  const file = createFolder(t).write("venue.yaml", textOf(100_000));
  const network = join(file, "..", "net");
  await initNetwork(network, { venue: file, revision: "5" });
  const own = (name) => join(network, "127.0.0.1", "v0", name);
  addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
  const node = await startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
  await until("a block is final", async () => (await jsonOf(node, "status")).executedHeight > 0);
  const compare = async (...flags) =>
    (await runSealstone("upgrade", "plan", "--venue", file, ...flags, "--node", node.rpcUrl, "--json")).json;

  t.hasStrict(await compare(), { isEqual: true, plan: null });
  writeFileSync(file, textOf(200_000));
  const out = join(file, "..", "plan.json");
  await compare("--height", "+5000", "--out", out);
  t.hasStrict(JSON.parse(readFileSync(out, "utf8")).modules, [{ name: "revision", version: 5, parameters: { recordsMax: 200_000 } }]);
});
