/** GW1, GW12 on a real validator with fixed fees: the SDK pays the declared gas on old, upgraded and new chains, and adds gas by itself. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import * as sdk from "../../../client/index.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { FEE_ASSET, parametersFor, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import { GAS_DEFAULT } from "../../../types/fees/work.ts";
import { statements } from "../../modules/statements/api.ts";

t.setTimeout(240_000);

const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
const parameters = { ...parametersFor("ledger", 0), heartbeatMs: 50 };
const own = (name) => [{ api: statements, name, input: { asset: FEE_ASSET } }];
const GAS = statements.costs.gas.watch ?? GAS_DEFAULT;

async function start(t, revision) {
  const directory = temporaryDirectory(t);
  const plan = { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(statements, { watchDeposit: 0n })] };
  const network = { validators: 1, builders: 0, accounts: 2, takesBids: false, application: "ledger", revision, plan };
  const { validators, accounts } = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
  const node = await startLocal(t, validators[0].configPath);
  await until("it seals", async () => (await node.rpc.sealing()).value?.type === "live");
  const { chainId } = (await node.rpc.genesis()).value;
  const clientOf = (index) => sdk.createClient({ urls: [node.rpcUrl], chainId, account: sdk.accountFromSeed(accounts[index].seed) });
  const balanceOf = async (index) =>
    (await node.rpc.account({ account: accounts[index].account, asset: FEE_ASSET }, { nonces: 0 })).value.available;
  const payments = (count) => new Array(count).fill(sdk.transfer({ to: accounts[1].account, asset: FEE_ASSET, amount: 1n }));
  async function raise() {
    const file = (name) => join(directory, name);
    writeFileSync(file("passphrase"), TESTNET_PASSPHRASE);
    writeFileSync(file("payer.seed"), toHex(accounts[1].seed));
    const at = ["--node", node.rpcUrl];
    await runSealstone("upgrade", "plan", "revision", "--height", "+60", "--out", file("plan.json"), ...at);
    const key = ["--config", validators[0].configPath, "--passphrase-file", file("passphrase")];
    await runSealstone("upgrade", "sign", file("plan.json"), ...key, "--out", file("v0.sig.json"));
    t.match(await runSealstone("upgrade", "submit", file("v0.sig.json"), "--seed-file", file("payer.seed"), ...at), { code: 0 });
    await until("the revision is raised", async () => (await jsonOf(node, "status")).revision === 1);
  }
  return { clientOf, balanceOf, payments, raise };
}

/** The gas that the first account pays for: a module's operation, open and sealed, and then a transfer, open and sealed. */
async function gasPaid({ balanceOf, payments }, client) {
  const paid = [];
  for (const [operations, sealed] of [
    [own("watch"), false],
    [own("unwatch"), true],
    [payments(1), false],
    [payments(1), true],
  ]) {
    const before = await balanceOf(0);
    await client.send(operations, { sealed });
    const fee = Number(before - (await balanceOf(0))) - ("api" in operations[0] ? 0 : 1);
    paid.push((fee - parameters.feePerTransaction) / parameters.feePerOperation);
  }
  return paid;
}

const UNWATCH_GAS = statements.costs.gas.unwatch ?? GAS_DEFAULT;
const PRICED = [GAS, Math.max(3, UNWATCH_GAS), 1, 3];

t.test("GW1: one client works before and after the revision is raised", async (t) => {
  const chain = await start(t, 0);
  const client = chain.clientOf(0);
  t.same(await gasPaid(chain, client), [1, 3, 1, 3]);
  await chain.raise();
  t.same(await gasPaid(chain, client), PRICED);
});

t.test("GW1, GW12: on a new chain the SDK pays the declared gas, and adds what a batch needs", async (t) => {
  const chain = await start(t, 1);
  const { clientOf, balanceOf, payments } = chain;
  const client = clientOf(0);
  t.same(await gasPaid(chain, client), PRICED);
  for (const each of [client, clientOf(1)]) await each.send(own("watch"));
  const ways = [{ sealed: false }, { sealed: true }, { sealed: true, prove: false }, { sealed: true, atomic: false }];
  for (const how of ways) {
    const before = await balanceOf(1);
    const { results } = await client.send(payments(20), how);
    t.same([results, (await balanceOf(1)) - before], [new Array(20).fill("ok"), 20n], JSON.stringify(how));
  }
  await t.rejects(client.send(payments(20), { sealed: false, fee: 1_000n }), /workExceeded.*need 92 gas, and have 20.*gasSlot\(95\)/);
  t.match(await client.send([...payments(20), sdk.gasSlot(95)], { sealed: false, fee: 1_000n }), { ok: true });
});
