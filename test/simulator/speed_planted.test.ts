/** The search on the real replica, through the command of docs/chaos/attacks.md: it finds a planted bug that it knows nothing of. */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { readScenario } from "../../chaos/scenario/read.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { MUTANT_VARIABLE } from "../../simulator/mutants/apply.ts";
import { PRELOAD } from "../../simulator/mutants/test_run.ts";
import { runScenario } from "../../simulator/run.ts";

const CHAIN = `
version: 1
topology: { type: uniform, delayMs: [1, 5] }
protocol: { deltaMsMax: 10s }
application: "null"
workload: { perSecond: 80, mix: { transfer: 1 } }
phases: { faultsMs: 3s }
expectSpeed: { from: 1s }
`;

t.setTimeout(600_000);

t.test("UA7: where the slowest leader sets Δ, the search prints an attack that fails only with that bug", async (t) => {
  const file = join(t.testdir(), "chain.yaml");
  writeFileSync(file, CHAIN);
  const preload = OWN_RUNTIME === "deno" ? ["run", "-A", "--preload", PRELOAD] : ["--import", PRELOAD];
  const args = [...preload, "scripts/simulate.ts", "--search", "--scenario", file, "--runs", "8", "--seed", "8"];
  const env = { ...process.env, [MUTANT_VARIABLE]: "slowest-leader-sets-delta" };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: PROJECT_ROOT, env, encoding: "utf8" });
  t.equal(status, 128, "the exit code of a liveness failure", { stderr });
  t.match(stdout, /^# Violates speed\. Under attack, .*blocks 0\.\d\d/m);
  const { scenario } = readScenario(stdout, { format: "yaml" });
  t.equal(runScenario(scenario, { modules: [] }).violation, undefined);
});
