/** Several clusters of real processes, by the commands that people type. */

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { findRuntime, OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";

t.setTimeout(240_000);

const directory = mkdtempSync(join(tmpdir(), "ss-c-"));

async function testnet(line: string) {
  const args = scriptArgs(OWN_RUNTIME, "scripts/testnet.ts", [...line.split(" "), "--json"]);
  const env = { ...GATE_ENVIRONMENT, TMPDIR: directory };
  const ran = await runProcess({ command: findRuntime(OWN_RUNTIME)?.executable ?? "", args, cwd: PROJECT_ROOT, env, deadlineMs: 120_000 });
  return { ...ran, last: JSON.parse(ran.stdout.trim().split("\n").at(-1) || "{}") };
}

t.teardown(async () => {
  if (!t.passing()) await testnet("down");
  rmSync(directory, { recursive: true, force: true });
});

t.test("TN34: up --clusters 2: two chains whose dashboards name each other, commands for one of them, and down for all", async (t) => {
  const up = await testnet("up --clusters 2 --validators 1 --port 0");
  t.equal(up.exitCode, 0, up.stderr);
  const [first, second] = up.last.clusters;
  t.not(first.chainId, second.chainId);
  t.match(await (await fetch(`${second.url}/site.json`)).json(), { cluster: 1, clusters: [first.url, second.url] });
  t.equal((await testnet("kill 0 --cluster 1")).exitCode, 0);
  const { clusters } = (await testnet("status")).last;
  t.match(clusters, [{ validators: [{ state: "up" }] }, { validators: [{ state: "killed" }] }]);
  t.equal((await testnet("down")).exitCode, 0);
  const registry = readdirSync(directory).find((name) => name.startsWith("sealstone-testnets")) ?? "";
  t.same(readdirSync(join(directory, registry)), []);
});
