/** Networks that releases have kept. They lie outside the repository, in `released/` of a folder `shared` beside the checkout. Those
 *  that `--data` alone resumes have fixed peer ports, so they run on one runtime only. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { readScenarioFile } from "../../chaos/scenario/read_file.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { withDatabase } from "../../exchange/integrations/indexer/database/open.ts";
import { writeReport } from "../../exchange/integrations/indexer/reports.ts";
import { initNetwork } from "../../exchange/test/cli/init_network.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { planProcesses } from "../../testnet/scenarios/plan.ts";
import { accountsOf, configOf, payAndIndex, startThree } from "../released/indexed_network.ts";
import { moveToFreePorts } from "../released/released_network.ts";
import { skipWithoutShared, unpackShared } from "../released/releases.ts";
import { startSignerOf } from "../released/remote_signer.ts";
import { startAlone } from "../released/replayed_nodes.ts";
import { blockOfAll, jsonOf, startLocal } from "../support/local_nodes.ts";
import { MODULES } from "../support/modules.ts";
import { runTestnet } from "./run_testnet.ts";

t.setTimeout(900_000);

const NETWORKS = [
  { name: "network-35ac78c", validators: 4, hasMarkets: false },
  { name: "network-9268fa6b", validators: 5, hasMarkets: true, height: 171, newcomer: { name: "v4", port: 23_404 } },
  { name: "snapshot-9268fa6b", validators: 1, hasMarkets: true, height: 1_035 },
];

for (const { name, validators, hasMarkets, height, newcomer } of NETWORKS) {
  const archive = join(PROJECT_ROOT, "..", "shared", "released", `${name}.tar.xz`);
  const skip = existsSync(archive) ? OWN_RUNTIME !== "node" && "resumed on Node" : `${name}.tar.xz is not beside this checkout`;
  t.test(`TN18: testnet --data: ${name} goes on from its last height with equal roots`, { skip }, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
    t.teardown(() => rmSync(directory, { recursive: true, force: true }));
    execFileSync("tar", ["-xf", archive, "-C", directory]);
    const { exitCode, summary, stderr, events } = await runTestnet(["--data", directory, "--duration", "1"]);
    t.equal(exitCode, 0, stderr);
    t.match(summary, { ok: true, validators, stateRootsEqual: true, conflicts: 0 });
    t.ok(summary.blocks > 0, "new blocks were compared");
    t.equal(summary.markets?.conserved, hasMarkets ? true : undefined);
    if (height !== undefined)
      t.match(
        events.find(({ type }) => type === "goingOn"),
        { height },
      );
    if (newcomer === undefined) return;
    const { listen } = JSON.parse(readFileSync(join(directory, newcomer.name, "config.json"), "utf8")) as { listen: string[] };
    const wasTaken = stderr.includes(`port ${newcomer.port} is taken`);
    t.equal(listen.join() === `/ip4/127.0.0.1/tcp/${newcomer.port}`, !wasTaken, "the port that the chain names stays unless it was taken");
  });
}

const LATEST = "network-bdc285f00";
const LAST_BLOCK = { hash: /^c9194e96d91c9839/, stateRoot: /^8c75bad2bb215e23/ };
const withLatest = { skip: skipWithoutShared(LATEST) };

t.test(`RV6: ${LATEST} has the positions, orders, debts and custody that its release showed`, withLatest, async (t) => {
  const directory = unpackShared(t, LATEST);
  const owners = accountsOf(directory).map(({ account }) => account);
  const node = await startAlone(t, configOf(directory, 0), 1_035);
  const query = async (path: string) => (await jsonOf(node, `modules/${path.replace("/", "/queries/")}`)).output;
  const healthOf = (owner: number, subaccount: number) => query(`margin/health?owner=${owners[owner]}&subaccount=${subaccount}`);
  t.match(await jsonOf(node, "blocks/1035"), LAST_BLOCK, "the release's block and root");
  t.hasStrict(await jsonOf(node, "status"), { revision: 3 });

  const { positions, triggers } = await healthOf(5, 1);
  t.hasStrict(positions, [{ size: 10, cost: 600_190_000 }]);
  t.same(
    triggers.map(({ triggerPrice }) => triggerPrice).toSorted((left, right) => left - right),
    [21_000, 150_000],
    "the amended bracket",
  );
  t.hasStrict(await healthOf(6, 2002), { positions: [{ size: 40, cost: 1_200_000_000 }] });
  t.hasStrict(await healthOf(7, 2002), { positions: [{ size: -40, cost: 1_200_000_000 }] });
  const put = { kind: "put", strike: 59_000, expiryMs: Date.UTC(2027, 0, 8, 8), ceiling: 120_000, size: 100, cost: 124_500_000 };
  t.hasStrict(await query(`options/portfolio?owner=${owners[8]}&subaccount=1001`), { positions: [put] });
  const { timeMs: placedMs } = await jsonOf(node, "blocks/148");
  const orders = [9_300, 9_310, 9_320].map((price) => ({ side: "buy", price, size: 2_000, placedMs }));
  t.hasStrict(await jsonOf(node, `accounts/${owners[9]}/subaccounts/0`), { openOrders: 3, orders });
  t.hasStrict(await query("lending/pools"), { accounts: 1, pools: [{ value: 20_000_049_973, debts: 14_609_592_010 }] });
  const custody = await query("custody/status");
  t.hasStrict(custody, { count: 82, paid: "649000000", unpaid: "0" });
  t.match(custody.logHash, /^5582a42606f67570/);

  const choice = { sqlite: join(directory, "index.sqlite"), day: "2027-01-03", csv: true };
  let report = "";
  const write = async (text: string) => {
    report += text;
  };
  await withDatabase(choice, "read", (database) => writeReport(database, { name: "trades", choice, write }));
  t.equal(report.trim().split("\n").length, 1 + 80, "the index reports its trades without a node");
  await t.resolves(initNetwork(join(directory, "new"), { venue: join(directory, "venue.yaml") }), "its venue file gives a network");
});

t.test(`RV6: ${LATEST} replays, and goes on with its remote signer and its index`, withLatest, async (t) => {
  const directory = unpackShared(t, LATEST);
  await startSignerOf(t, directory);
  // v2 has no snapshot, so it executes every block again. v3 signs remotely, and the quorum needs it.
  const nodes = await startThree(t, directory);
  t.match(await blockOfAll(t, nodes, 1_035), LAST_BLOCK, "the release's block and root");
  await payAndIndex(t, { directory, nodes, account: accountsOf(directory)[5].seed, cursor: 519 });
});

t.test(`RV6: the project of ${LATEST} goes on with its application and its builder, and its scenario is planned`, withLatest, async (t) => {
  const project = join(unpackShared(t, LATEST), "project");
  const configs = ["v0", "b0"].map((name) => join(project, name, "config.json"));
  await moveToFreePorts(configs);
  const modules = await withApplication(MODULES, join(project, "names.ts"));
  const nodes = [await startLocal(t, configs[0], { modules }), await startLocal(t, configs[1], { modules })];
  await blockOfAll(t, nodes, 74);
  const { issuer } = JSON.parse(readFileSync(join(project, "accounts.json"), "utf8"));
  t.hasStrict(await jsonOf(nodes[0], "modules/names/tables/entries/entry?name=ada"), { value: { owner: issuer.account } });
  await blockOfAll(t, nodes, 80);

  const { scenario, mistakes } = readScenarioFile(join(project, "outage.yaml"));
  t.equal(mistakes, undefined);
  t.hasStrict(scenario, { name: "outage", builders: [{ file: join(project, "builder.ts") }] });
  const { plan, obstacles } = planProcesses(scenario, []);
  t.equal(obstacles, undefined);
  t.same(plan.faults.map(({ fault }) => fault.action.type).toSorted(), ["crash", "crash", "link"]);
});
