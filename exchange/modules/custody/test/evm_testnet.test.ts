/** The workload of custody on four real validators, and its alerts in Prometheus. */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { testnet } from "../sim/testnet/index.ts";
import { skip } from "./evm_fixture.ts";

t.test("TN42, CU14: customers deposit and withdraw while a validator and its witness are down", { skip }, async (t) => {
  const line = commandLineOf(OWN_RUNTIME, "scripts/testnet.ts", ["--workload", "custody", "--kill-one", "--duration", "9", "--json"]);
  const { stdout, stderr, status } = spawnSync(line.command, line.args, {
    cwd: PROJECT_ROOT,
    env: { ...process.env, ...line.env },
    encoding: "utf8",
  });
  t.equal(status, 0, stderr.slice(-500));
  const { custody } = JSON.parse(stdout.trim().split("\n").at(-1));
  t.hasStrict(custody, { conserved: true, witnessStops: 1 });
  t.ok(custody.deposited > custody.withdrawn && custody.withdrawn > 0 && custody.refunds > 0, JSON.stringify(custody));
});

t.test("TN42: what would need money before the first deposit is refused", async (t) => {
  const network = { application: "ledger", kept: undefined };
  t.throws(() => testnet.plan({ custody: true, load: "5" }, network), /--load goes without --custody/);
  t.throws(() => testnet.plan({ custody: true }, { ...network, clusters: 2 }), /one new network/);
  t.throws(() => testnet.plan({ customers: "2" }, network), /need --custody/);
});

const hasPromtool = spawnSync("promtool", ["--version"]).status === 0;

t.test("alerts: each fires when it should", { skip: !hasPromtool && "promtool is not installed" }, async (t) => {
  const { status, stderr } = spawnSync("promtool", ["test", "rules", join(import.meta.dirname, "alerts_test.yaml")], { encoding: "utf8" });
  t.equal(status, 0, stderr);
});
