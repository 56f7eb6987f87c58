/** The indexer in a network: behind a real node, and in the exported deployments. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { parse, parseAllDocuments } from "yaml";
import { createLightClient, createRpc, testnetAccount } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { check } from "../../../integrations/indexer/check.ts";
import { openSqlite } from "../../../integrations/indexer/database/sqlite.ts";
import { follow } from "../../../integrations/indexer/follow.ts";
import { initNetwork } from "../../cli/init_network.ts";
import { rowsOf } from "./served_chain.ts";

t.setTimeout(600_000);

t.test("IX1, IX3: sealed payments on a chain with members, before and after a restart from a snapshot", { timeout: 400_000 }, async (t) => {
  const folder = t.testdir({ "venue.yaml": "validators: 1\nmodules: { members: {} }\n" });
  const net = await startTestnet({ venue: join(folder, "venue.yaml") });
  t.teardown(() => net.stop());
  const rpc = createRpc({ baseUrl: net.urls[0], deadlineMs: 60_000 });
  const { genesis, chainId } = (await rpc.genesis()).value;
  const file = join(folder, "index.sqlite");
  const database = openSqlite(file, "write");
  const options = { rpc, database, chain: { genesis, chainId, modules: MODULES, switches: {} }, signal: new AbortController().signal };
  const client = createNativeClient({ url: net.urls, account: testnetAccount(1) });
  const paid = [];
  for (const amount of ["1.5 USD", "0.000001 USD"]) {
    const { hash, height } = await client.pay({ to: testnetAccount(2).id, amount, sealed: true });
    paid.push(`${amount} ${hash}`);
    await follow({ ...options, untilHeight: height, limits: { batchRows: 1_000, snapshotHeights: 1, snapshotRows: 1 } });
  }
  const payments = "SELECT amount, asset, transaction_hash FROM transfers WHERE sender = $1 AND kind = 'payment' ORDER BY height";
  t.same(await rowsOf(database, payments, [client.account]), paid);
  const light = createLightClient({ rpc, chainId, checkpoint: "genesis" });
  t.same((await check({ ...options, proveHeader: async (height) => (await light.block(height)).header })).differences, []);
  await t.test("`index check` exits with 129 once a balance differs", async (t) => {
    const exitCode = async () => (await runSealstone("index", "check", "--sqlite", file, "--node", net.urls[0], "--json")).code;
    t.equal(await exitCode(), 0);
    await rowsOf(database, "UPDATE balances SET balance = '1' WHERE account = $1 RETURNING account", [client.account]);
    t.equal(await exitCode(), 129);
  });
});

t.test("TN13: each engine runs it with pg, and keeps its URL among the secrets", { timeout: 200_000 }, async (t) => {
  const folder = t.testdir({ "venue.yaml": "hosts: [203.0.113.1]\nindexer: { host: 203.0.113.9 }\n" });
  async function exported(deploy: string, path: string): Promise<string> {
    await initNetwork(join(folder, deploy), { venue: join(folder, "venue.yaml"), deploy });
    return readFileSync(join(folder, deploy, path), "utf8");
  }
  const { image, command } = parse(await exported("compose", "203.0.113.9/compose.yaml")).services.indexer;
  t.equal(image, "sealstone:pg");
  t.match(
    command.join(" "),
    /^index run --postgres-file \/etc\/sealstone\/indexer\/postgres.url --chain \w{64} --metrics \S+:9461 --node /,
  );
  t.match(await exported("systemd", "203.0.113.9/sealstone-indexer.service"), /index run .*\nLoadCredential=postgres.url:/);
  t.same(parseAllDocuments(await exported("k8s", "indexer.yaml"))[0].toJS().stringData, { "postgres.url": "" });
});
