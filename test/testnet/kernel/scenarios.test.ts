/** The built-in scenarios that need `chaos --kernel`, up to their verdict. They need Linux and root, and are skipped without them. */

import t from "tap";
import { skip, startKernel } from "./run_kernel.ts";

t.setTimeout(1_200_000);

for (const [name, unit, check] of [
  ["dead_name", "queries ignored", "participation"],
  ["power_cut", "files that lost writes", "servedHistory"],
]) {
  t.test(`KN1: ${name} holds, with ${unit}`, { skip, timeout: 600_000 }, async (t) => {
    const { exitCode, events, stderr } = await startKernel(t, ["--scenario", name]).ended;
    t.equal(exitCode, 0, stderr.slice(-2_000));
    t.hasStrict(events.at(-1), { type: "summary", scenarios: [{ name, ok: true, violations: [] }] });
    const { faults, checks } = events.at(-1).scenarios[0].verdict;
    t.ok(faults.some((fault) => fault.unit === unit && fault.count > 0));
    t.equal(checks.find((each) => each.name === check)?.outcome, "held");
  });
}
