/** A node whose ledger's thread hangs still learns which blocks are final, but cannot vote. On real processes. */

import { existsSync, rmSync, writeFileSync } from "node:fs";
import process from "node:process";
import t from "tap";
import { until } from "../../../testnet/scenarios/process_scenarios/until.ts";
import { editJson, SignedNetwork, TEST_MS, WAIT_MS } from "./signed_network.ts";

t.setTimeout(TEST_MS);

const APPLICATION = ["--application", "test/support/slow_application.ts"];

t.test("RS12, RS14: no handover goes to a standby that has not executed the chain", { timeout: TEST_MS }, async (t) => {
  const net = new SignedNetwork(t);
  const holdFile = net.path("hold");
  process.env.SLOW_APPLICATION_FILE = holdFile;
  const filesOf = (node: string) => ["--config", net.configOf(node), ...net.passphraseOf(node)];
  const start = (node: string) => net.run(node, "scripts/validator.ts", [...filesOf(node), ...APPLICATION]);
  const handOver = () => net.command("validator", "handover", ...filesOf("v0"));
  await net.init(2, {}, APPLICATION);
  await net.addStandby();
  editJson(net.configOf("standby"), { threads: 1 });
  await Promise.all([net.startSigner("--accept-missing-counter"), start("v0"), start("v1")]);
  await net.goesOn("v0", "with the first node");
  await start("standby");
  await net.statusWhen("standby", "it follows", ({ finalHeight }) => finalHeight > 6);

  writeFileSync(holdFile, "");
  const query = fetch(`${net.urlOf("standby")}/v1/modules/slow/queries/heavy`).then((response) => response.text());
  await until("the thread is held", async () => existsSync(`${holdFile}.held`), WAIT_MS);
  const { height } = await net.statusWhen("v1", "it responds", () => true);
  await net.statusWhen("v0", "the chain goes on", ({ finalHeight }) => finalHeight > height + 80);
  await t.rejects(handOver(), { stderr: /the standby has not caught up/ });

  rmSync(holdFile);
  await query;
  const later = await net.statusWhen("v1", "it responds", () => true);
  await net.statusWhen("standby", "it catches up", ({ finalHeight }) => finalHeight > later.height + 6);
  await handOver();
  await net.goesOn("standby", "after the handover");
});
