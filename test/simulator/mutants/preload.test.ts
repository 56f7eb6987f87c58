/** The preload that plants a bug into a command and the scripts that it starts. */

import { spawnSync } from "node:child_process";
import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { LOADED_VARIABLE, MUTANT_VARIABLE, requirePlanted } from "../../../simulator/mutant_variable.ts";
import { summaryOf } from "../../../simulator/mutants/report.ts";
import { readMutants } from "../../../simulator/mutants/table.ts";
import { PRELOAD, runMutantByTest } from "../../../simulator/mutants/test_run.ts";

const PROBE = "test/simulator/mutants/preload_probe.ts";
const BUG = readMutants().find(({ name }) => name === "votes-again");

t.setTimeout(180_000);

function runProbe(...args: string[]) {
  const planting = OWN_RUNTIME === "deno" ? ["run", "-A", "--preload", PRELOAD] : ["--import", PRELOAD];
  const env = { ...process.env, [MUTANT_VARIABLE]: BUG.name };
  return spawnSync(process.execPath, [...planting, PROBE, ...args], { cwd: PROJECT_ROOT, env, encoding: "utf8" });
}

t.test("PB6: the bug reaches a script that the command starts, and no validator runs from a prebuild", async (t) => {
  const { status, stdout, stderr } = runProbe("start", BUG.file);
  t.equal(status, 0, stderr);
  t.match(stdout, /scripts.programs.launcher\.ts$/m);
  t.equal(stderr.match(/^mutants: /gm).length, 1, "only the command announces it");
});

t.test("PB6: a command that never loads the bug's file does not pass", async (t) => {
  t.match(runProbe(), { status: 2, stderr: /was never loaded, so votes-again had no effect/ });
});

t.test("PB6: a bug that its test never loads is untested, and has not survived", async (t) => {
  const result = await runMutantByTest(BUG, PROBE, { running: new Set(), controls: new Map() });
  t.has(summaryOf([result]), { killed: 0, untested: [BUG.name] });
  t.same(summaryOf([result]).survived, []);
});

t.test("PB6: requirePlanted refuses a named bug without the preload", async (t) => {
  t.throws(() => requirePlanted({ [MUTANT_VARIABLE]: BUG.name }), { code: "usage" });
  t.doesNotThrow(() => requirePlanted({ [MUTANT_VARIABLE]: BUG.name, [LOADED_VARIABLE]: "list" }));
  t.doesNotThrow(() => requirePlanted({ [MUTANT_VARIABLE]: "" }));
});
