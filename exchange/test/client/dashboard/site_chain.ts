/** One real validator in the test's process, with a spot market, key changes, and custody on the model of the contract. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Test } from "tap";
import { custody, generateSeed, markets, rekey, rent } from "../../../../client/index.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { MODULES } from "../../../../modules/index.ts";
import { genesisToJson, readGenesis } from "../../../../node/config/genesis_file.ts";
import { createFolder } from "../../../../test/applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { toHex } from "../../../../types/bytes.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { custody as custodyApi } from "../../../modules/custody/api.ts";
import { ContractModel } from "../../../modules/custody/sim/contract.ts";
import { initNetwork } from "../../cli/init_network.ts";

const DEPLOYMENT = { evmChainId: 1, contract: `0x${"c".repeat(40)}` };
const WITNESS = `0x${"1".repeat(40)}`;
const VENUE = `validators: 1
chain: { heartbeat: 200ms }
assets: { USD: { decimals: 6 }, ETH: { decimals: 18 } }
spot: { markets: { ETH/USD: { tick: 0.01, lot: 0.001 } } }
rekey: {}
`;

/** `more` is added to the venue file. With a real `deployment`, the caller reports its entries. */
export async function startSiteChain(t: Test, { more = "", deployment = DEPLOYMENT, custodyVersion = custodyApi.version, revision } = {}) {
  const section = `custody: ${JSON.stringify({ evmChainId: deployment.evmChainId, contract: deployment.contract, witnesses: [WITNESS] })}\n`;
  const venue = createFolder(t).write("venue.yaml", VENUE + section + more);
  const { directory } = await initNetwork(join(venue, "..", "net"), { venue, revision });
  const own = (file) => join(directory, "127.0.0.1", "v0", file);
  const chainId = await setCustodyVersion(own(JSON.parse(readFileSync(own("config.json"), "utf8")).genesis), custodyVersion);
  addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0, dashboard: true, origins: ["*"] } });
  const node = await startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
  await until("a block is final", async () => (await jsonOf(node, "status")).executedHeight > 2);
  const url = node.rpcUrl;
  const clientOf = (account) =>
    createNativeClient({ url, chainId, account, deadlineMs: 120_000 }).use(custody).use(markets).use(rekey).use(rent);
  const witness = clientOf(readFileSync(join(directory, "witness-1", "account.seed"), "utf8").trim());
  const contract = new ContractModel(DEPLOYMENT, [WITNESS]);

  /** Credits 1,000 USD. */
  async function deposit(account) {
    const count = contract.log.length;
    contract.deposit(account, 1_000_000_000n);
    await witness.custody.report({ count, logHash: contract.hashes[count], entries: contract.log.slice(count) });
    await until("it is proven", async () => (await witness.custody.proveLog()).value.count > count);
  }

  async function newCustomer() {
    const seed = toHex(generateSeed());
    const client = clientOf(seed);
    await deposit(client.account);
    return { seed, client };
  }

  return { node, witness, url, directory, clientOf, deposit, newCustomer, site: { urls: [url], chainId } };
}

/** A venue file always gives the latest one. Returns the chain id. */
async function setCustodyVersion(file: string, version: number): Promise<string> {
  const { plan, ...rest } = await readGenesis(file);
  const modules = plan.modules.map((planned) =>
    planned.id === custodyApi.id
      ? plannedModuleOf(atVersion(custodyApi, version), custodyApi.parameters.decode(planned.parameters, 0))
      : planned,
  );
  const genesis = { ...rest, plan: { ...plan, modules } };
  addToJson(file, genesisToJson(genesis));
  return chainIdOf(genesis);
}
