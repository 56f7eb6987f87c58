/** A validator's process with a history thread and an application of its own, against the same node without threads. */

import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { createClient } from "../../../client/index.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { readConfig } from "../../../node/config/config.ts";
import { TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { createSupervisor } from "../../../testnet/processes/processes.ts";
import { addToJson } from "../../support/local_nodes.ts";
import { shop } from "../../support/shop_application.ts";
import { SHOP_FILE, startShopChain } from "../../support/shop_chain.ts";

const DEADLINE_MS = 240_000;
t.setTimeout(4 * DEADLINE_MS);

async function historiesOf(url, account) {
  const get = async (path) => (await fetch(url + path)).json();
  const { executedHeight } = await get("/v1/status");
  for (;;) {
    const [{ toHeight, transactions }, { height, events }] = await Promise.all([
      get(`/v1/accounts/${account}/history`),
      get("/v1/modules/shop/events"),
    ]);
    if (Math.min(toHeight, height) >= executedHeight) return { transactions, events };
    await pause(100);
  }
}

t.test("HK1, HK4: the thread indexes open and sealed transactions, proves results, and has all again after a kill", async (t) => {
  const { directory, configFile, chainId, accounts, node, start } = await startShopChain(t);
  const [alice, bob] = accounts;
  const clientOf = (url) => createClient({ urls: [url], chainId, account: alice, deadlineMs: DEADLINE_MS, requestDeadlineMs: DEADLINE_MS });
  const give = (url, options) =>
    clientOf(url)
      .use(shop)
      .shop.give({ to: bob.id, tag: new Uint8Array(4), noWrap: false }, options);
  await give(node.rpcUrl, { sealed: false });
  await node.stop();

  addToJson(configFile, { threads: 2 });
  const commandLine = commandLineOf(OWN_RUNTIME, "scripts/validator.ts", ["--config", configFile, "--application", SHOP_FILE]);
  const supervisor = createSupervisor({
    plans: [{ index: 0, name: "validator", runtime: OWN_RUNTIME, commandLine, input: "", logPath: join(directory, "log") }],
    cwd: PROJECT_ROOT,
    env: { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE },
    onCrash: (exit) => t.fail(exit.logTail.join("\n")),
  });
  t.teardown(() => supervisor.stopAll(0));
  const { rpc } = await supervisor.start(0, DEADLINE_MS);
  t.match(await (await fetch(`${rpc}/metrics`)).text(), /sealstone_thread_busy_seconds_total\{.*thread="history"/);
  await give(rpc, { sealed: true });
  t.match(await clientOf(rpc).pay({ to: bob.id, amount: 5n, sealed: false }), { proven: "result" });
  const before = await historiesOf(rpc, bob.id);
  t.same(
    before.transactions.map(({ lane }) => lane),
    ["open", "sealed", "open"],
  );
  t.equal(before.events.length, 2);

  await supervisor.kill(0);
  t.same(await historiesOf((await supervisor.start(0, DEADLINE_MS)).rpc, bob.id), before);
  await supervisor.stop(0, DEADLINE_MS);

  const { dataDirectory } = await readConfig(configFile);
  for (const name of readdirSync(dataDirectory)) if (name.startsWith("history")) rmSync(join(dataDirectory, name));
  addToJson(configFile, { threads: 0 });
  t.same(await historiesOf((await start()).rpcUrl, bob.id), before);
});
