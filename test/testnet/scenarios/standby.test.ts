/** The chaos scenarios of signers and standbys, on real processes. Their scripts hold the checks. */

import { spawnSync } from "node:child_process";
import process from "node:process";
import t from "tap";
import { commandLineOf, OWN_RUNTIME } from "../../../command/runtimes.ts";
import { STANDBY_SCENARIOS } from "../../../testnet/scenarios/process_scenarios/standby/scenarios.ts";

t.setTimeout(1_500_000);

for (const { name } of STANDBY_SCENARIOS) {
  // A recorded fast vote forbids the timeout, so one scenario has those.
  const finality = name === "signer_dies_before_answer" ? "fast" : "standard";
  t.test(`TN44, RS10: ${name}, with ${finality} finality`, { timeout: 600_000 }, async (t) => {
    const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/chaos.ts", ["--scenario", name, "--finality", finality, "--json"]);
    const { status, stdout, stderr } = spawnSync(command, [...args], { env: { ...process.env, ...env }, encoding: "utf8" });
    t.equal(status, 0, stderr.slice(-2_000));
    t.hasStrict(JSON.parse(stdout.trim().split("\n").at(-1) ?? ""), { type: "summary", scenarios: [{ name, ok: true, violations: [] }] });
  });
}
