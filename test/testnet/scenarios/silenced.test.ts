/** A validator with a slow clock on real processes: the metrics that they serve fire a shipped alert, and block time keeps its bounds. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import type { Verdict } from "../../../chaos/verdict/verdict.ts";
import { findRuntime, OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";

t.setTimeout(400_000);

t.test("CF40, Z20, R14: a clock 5 s behind, an alert names its validator", { timeout: 400_000 }, async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "ss-"));
  t.teardown(() => rm(directory, { recursive: true, force: true }));
  const runtime = findRuntime(OWN_RUNTIME);
  if (runtime === undefined) throw new Error(`${OWN_RUNTIME} runs this test`);
  const args = scriptArgs(runtime.name, "scripts/chaos.ts", ["--scenario", join(import.meta.dirname, "silenced.yaml"), "--json"]);
  const env = { ...GATE_ENVIRONMENT, TMPDIR: directory };
  const { exitCode, stdout, stderr } = await runProcess({ command: runtime.executable, args, cwd: PROJECT_ROOT, env, deadlineMs: 360_000 });
  t.equal(exitCode, 0, stderr.slice(-2_000));
  const { checks } = JSON.parse(stdout.trim().split("\n").at(-1) ?? "").scenarios[0].verdict as Verdict;
  for (const name of ["alerts", "blockTime"]) t.equal(checks.find((check) => check.name === name)?.outcome, "held", name);
});
