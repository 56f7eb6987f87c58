/** The development chain, and the use of its accounts on the command line. No process is started. */

import { mkdtempSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import t, { type Test } from "tap";
import { testnetAccount } from "../../../client/index.ts";
import { readSigner, resolveAccount } from "../../../command/sdk/testnet_account.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { type NetworkFiles, type NetworkPlan, writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { parametersFor } from "../../../testnet/network/parameters.ts";
import { useOwnRegistry } from "../own_registry.ts";

const folder = useOwnRegistry(t);
const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);

function write(more: Partial<NetworkPlan>): Promise<NetworkFiles> {
  const directory = mkdtempSync(join(folder, "network-"));
  const counts = { validators: 1, builders: 1, accounts: 4 };
  const chain = { application: "ledger", receipts: true, takesBids: true, parameters: parametersFor("ledger", 1) } as const;
  return writeNetworkFiles({ directory, ...counts, ...chain, bls, sealing, ...more });
}

async function serveGenesis(t: Test, { directory, genesis }: NetworkFiles): Promise<string> {
  const body = `{"chainId":"${chainIdOf(genesis)}","genesis":${readFileSync(join(directory, "genesis.json"), "utf8")}}`;
  const server = createServer((_, response) => response.writeHead(200, { connection: "close" }).end(body));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const local = await write({ devName: "local" });

t.test("TN20: the same name and options give the same chain id, and another name gives other validator keys", async (t) => {
  const [again, other] = [await write({ devName: "local" }), await write({ devName: "other" })];
  t.equal(chainIdOf(again.genesis), chainIdOf(local.genesis));
  t.notSame(other.genesis.validators[0]?.blsPublicKey, local.genesis.validators[0]?.blsPublicKey);
  t.same(other.devAccounts, local.devAccounts);
  t.not((await write({})).issuer.account, (await write({})).issuer.account, "other chains stay random");
});

t.test("TN20: the public accounts own every asset, account 0 is the venue, and the load uses none of them", async (t) => {
  const { genesis, accounts, accountsPath } = local;
  t.equal(testnetAccount(0).id, "218166e86d8c821ba7e21639db08f7abf14ae1010bb50a68707af3c8c88bfeb0", "users write it into their programs");
  t.equal(genesis.markets?.venue, testnetAccount(0).id);
  for (const { id } of [testnetAccount(0), testnetAccount(63)])
    t.same(
      genesis.balances.flatMap(({ account, asset }) => (account === id ? asset : [])),
      [1, 2, 3],
    );
  t.notOk(accounts.some(({ account }) => local.devAccounts?.some((each) => each.account === account)));
  t.equal(JSON.parse(readFileSync(accountsPath, "utf8")).accounts[7].account, testnetAccount(7).id);
  t.throws(() => testnetAccount(64), RangeError);
});

t.test("TN22: an index signs and is paid on a development chain, and on no other", async (t) => {
  const node = await serveGenesis(t, local);
  t.equal((await readSigner({ from: "2", node })).id, testnetAccount(2).id);
  t.equal(await resolveAccount("1", { name: "--to", node }), testnetAccount(1).id);
  await t.rejects(readSigner({ from: "64", node }), { code: "usage", message: /0 to 63/ });
  await t.rejects(readSigner({ from: "ab".repeat(32), node }), { code: "usage", message: /^(?!.*abab).*0 to 63/ }, "it may be a seed");
  const foreign = { node: await serveGenesis(t, await write({})) };
  await t.rejects(readSigner({ from: "0", ...foreign }), { code: "usage", message: /is not a testnet/ });
  await t.rejects(resolveAccount("1", { name: "--to", ...foreign }), { code: "usage", message: /is not a testnet/ });
  t.equal(await resolveAccount("1".repeat(64), { name: "--to", ...foreign }), "1".repeat(64), "an id of digits alone is no index");
});
