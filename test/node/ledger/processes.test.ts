/** Chaos scenarios on real processes whose nodes believe that they have four cores, and so start all their threads. The scenarios'
 *  invariants hold the checks. */

import { spawnSync } from "node:child_process";
import process from "node:process";
import { fileURLToPath } from "node:url";
import t from "tap";
import { commandLineOf, OWN_RUNTIME } from "../../../command/runtimes.ts";
import { CORES_VARIABLE } from "../../../node/threads/count.ts";

t.setTimeout(1_500_000);

const CASES = [
  ["sealing, a builder, an upgrade, a new epoch and a restart", fileURLToPath(new URL("./all_threads.yaml", import.meta.url))],
  ["a remote signer and its standby", "signer_dies_before_answer"],
];

for (const [title, scenario] of CASES) {
  t.test(`TH7: ${title}`, { timeout: 700_000 }, async (t) => {
    const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/chaos.ts", ["--scenario", scenario, "--json"]);
    const { status, stdout, stderr } = spawnSync(command, [...args], {
      env: { ...process.env, ...env, [CORES_VARIABLE]: "4" },
      encoding: "utf8",
    });
    t.equal(status, 0, stderr.slice(-2_000));
    t.hasStrict(JSON.parse(stdout.trim().split("\n").at(-1) ?? ""), { type: "summary", scenarios: [{ ok: true, violations: [] }] });
  });
}
