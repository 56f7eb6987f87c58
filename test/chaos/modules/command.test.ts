/** `simulate --application` and `chaos --application` as their users meet them. */

import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";
import { writeApplication } from "./applications.ts";

t.setTimeout(600_000);

function run(script: "simulate" | "chaos", args: readonly string[], cwd = PROJECT_ROOT, env = {}) {
  const plan = { command: process.execPath, args: scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, "scripts", `${script}.ts`), args), cwd };
  return runProcess({ ...plan, env: { ...GATE_ENVIRONMENT, ...env }, deadlineMs: 240_000 });
}

const summaryOf = (stdout: string) => JSON.parse(stdout.trim().split("\n").at(-1) ?? "");

t.test("DM6: simulate --application tells how often each operation gave which result, and fails on a throw", async (t) => {
  const file = writeApplication(t, {});
  const scenario = join(dirname(file), "restart.yaml");
  const crash = "{ when: { on: time, atMs: 1500 }, action: { type: crash, validator: 1 }, forMs: 300 }";
  writeFileSync(scenario, `version: 1\nprotocol: { snapshotBlocks: 8 }\nfaults: [${crash}]\nphases: { faultsMs: 2500 }\n`);
  const { exitCode, stdout, stderr } = await run("simulate", ["--application", file, "--scenario", scenario, "--json"]);
  t.equal(exitCode, 0, stderr);
  t.match(summaryOf(stdout).operations.results, {
    "notes.claim": { ok: Number, taken: Number },
    "notes.release": { ok: Number, notOwner: Number },
    "(search) notes.claim": { ok: Number },
  });
  t.match(stderr, /^ {2}notes\.claim +.*ok \d+/m);
  const throwing = writeApplication(t, { claim: "if (size === 2) note = name.missing.length;" });
  t.match(await run("simulate", ["--application", throwing, "--scenario", scenario]), {
    exitCode: 129,
    stdout: /notes\.claim threw TypeError: .*, at .*notes\.mjs:\d+/,
  });
});

t.test("DM6: an application that ends the process with exit code 0 does not pass", async (t) => {
  const file = writeApplication(t, { claim: "process.exit(0);", top: 'import process from "node:process";' });
  t.match(await run("simulate", ["--application", file, "--cores", "1"]), { exitCode: 1, stderr: /there is no verdict.*notes\.mjs:\d+/s });
});

t.test("DM4: simulate --application fails in the first seed on a clock, and its replay and shrunk scenario name the file", async (t) => {
  const file = writeApplication(t, { claim: "note = Date.now();" });
  const directory = dirname(file);
  const { exitCode, stdout } = await run("simulate", ["--application", "notes.mjs", "--seeds", "5", "--shrink"], directory);
  t.equal(exitCode, 129);
  t.match(stdout, /seed 1 failed: safety, invariant determinism.*\n {2}notes\.claim reads the clock/);
  t.match(stdout, "replay: npm run simulate -- --application notes.mjs --seed 1");
  t.match(stdout, "replay: npm run simulate -- --application notes.mjs --scenario shrunk-determinism-1.yaml");
  t.match(readFileSync(join(directory, "shrunk-determinism-1.yaml"), "utf8"), /^ {2}counterexample:\n {4}name: notes/m);
  t.match(stdout, /shrunk to \d+ operation.*\n {4}1\. at height 1, \w{8}… sends notes\./);
  const again = await run("simulate", ["--application", "notes.mjs", "--scenario", "shrunk-determinism-1.yaml"], directory);
  t.match(again, { exitCode: 129, stdout: /reads the clock.*\n.*\n.*\n {2}shrink: .* --scenario shrunk-determinism-1\.yaml --shrink/ });
});

t.test("simulate --module: the verdict comes first, without the consensus cases that were not reached", async (t) => {
  const block = blocksOf("docs/chaos/simulator.md").find(({ text }) => text.includes("--module"));
  const { exitCode, stdout } = await run("simulate", block?.text.trim().split(" ").slice(3) ?? ["--no-such-block"]);
  t.equal(exitCode, 0);
  t.match(stdout, /^2 passed, 0 failed.*\nResults of operations:/m);
  t.notMatch(stdout, "never reached");
});

t.test("simulate: --module with a name that no module has is a usage error", async (t) => {
  t.match(await run("simulate", ["--module", "locker"]), { exitCode: 1, stderr: /--module takes one of .*lockers, not "locker"/ });
});

t.test("DM5: chaos --application names a handler that keeps a variable, before any validator starts", async (t) => {
  const file = writeApplication(t, { top: "let count = 0;", claim: "note = ++count;" });
  const { exitCode, stdout, stderr } = await run("chaos", ["--application", file, "--scenario", "halves", "--json"]);
  t.equal(exitCode, 129, stderr);
  t.match(summaryOf(stdout).scenarios, [
    { violations: [{ invariant: "determinism", detail: /^notes\.claim depends on something outside/ }] },
  ]);
  t.notMatch(stdout, '"type":"started"');
});

t.test("DB2, DB3, DB5: chaos finds local time in a handler, keeps the run, and prints a command that shrinks it", async (t) => {
  const directory = dirname(writeApplication(t, { claim: "note = new Date(timeMs).getHours();" }));
  const args = ["--application", "notes.mjs", "--scenario", "halves"];
  const { exitCode, stdout } = await run("chaos", args, directory, { SEALSTONE_KEPT: join(directory, "kept") });
  t.equal(exitCode, 129);
  t.match(stdout, /notes\.claim acts differently in a fresh process/);
  t.match(stdout, `replay: npm run chaos -- --scenario halves --application notes.mjs\n  kept: ${join(directory, "kept")}`);
  const [, words = ""] = /shrink: npm run simulate -- (.*scenario\.yaml.*)/.exec(stdout) ?? [];
  t.match(await run("simulate", words.split(" "), directory), {
    exitCode: 129,
    stdout: /shrunk to \d+ operation.*\n.* sends notes\.claim/,
  });
});

// One cluster of real processes on each runtime.
t.test("UP6: chaos: two upgrade plans on real processes, while a validator is down", { skip: OWN_RUNTIME !== "node" }, async (t) => {
  const { exitCode, stdout, stderr } = await run("chaos", ["--scenario", "module_upgrade", "--json"]);
  t.equal(exitCode, 0, stderr);
  t.match(summaryOf(stdout).scenarios, [{ ok: true, operations: { results: { "(plan at its height)": { applied: 2 } } } }]);
});

t.test("DM1: chaos --application runs drawn operations on real processes", { skip: OWN_RUNTIME !== "deno" }, async (t) => {
  const { exitCode, stdout, stderr } = await run("chaos", ["--application", "examples/names.ts", "--scenario", "all_killed", "--json"]);
  t.equal(exitCode, 0, stderr);
  t.match(summaryOf(stdout).scenarios, [{ ok: true, operations: { results: { "names.claim": { ok: Number } } } }]);
});
