/** `chaos` runs an application with a database on real processes. */

import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../scripts/gate/environment.ts";
import { runProcess } from "../../scripts/gate/processes.ts";
import { writeWallet } from "./wallet.ts";

t.setTimeout(600_000);

/** The workload sees a row only once the checkers have read its block, so the clients go on for long after the restart. */
const ALL_KILLED = readFileSync(join(PROJECT_ROOT, "chaos/scenario/library/all_killed.yaml"), "utf8").replace(
  /faultsMs: \w+/,
  "faultsMs: 20s",
);

async function chaos(file, scenario = "all_killed") {
  const args = scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, "scripts/chaos.ts"), ["--application", file, "--scenario", scenario, "--json"]);
  const plan = { command: process.execPath, args, cwd: PROJECT_ROOT, env: GATE_ENVIRONMENT, deadlineMs: 240_000 };
  const { exitCode, stdout } = await runProcess(plan);
  return { code: exitCode, ...JSON.parse(stdout.trim().split("\n").at(-1)).scenarios[0] };
}

t.test("QL1: the database survives the kill of all validators, and inputs come from its rows", async (t) => {
  const more = `export const chaos = defineChaos(application, {
    workload: ({ db }) => db.all("SELECT owner AS sender, grant_id AS grantId FROM grants GROUP BY owner LIMIT 4")
      .map(({ sender, grantId }) => ({ sender, operation: "annotate", input: { grantId, size: 8 } })),
  });`;
  const wallet = writeWallet(t, { more });
  const scenario = join(dirname(wallet), "all_killed.yaml");
  writeFileSync(scenario, ALL_KILLED);
  t.match(await chaos(wallet, scenario), { code: 0, ok: true, operations: { results: { "wallet.annotate": { ok: Number } } } });
});

t.test("a broken invariant in SQL fails the run", async (t) => {
  t.match(await chaos(writeWallet(t, { isFaulty: true })), { code: 129, violations: [{ detail: /wallet\.conserved does not hold/ }] });
});
