/** `chaos --check`, without the start of a command. */

import { join } from "node:path";
import t from "tap";
import { checkScenarios } from "../../../cli/chaos/check.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { modules } from "../../support/simulator.ts";

const directory = t.testdir({
  "late.yaml": "version: 1\nfaults: [{ type: kill, validator: 1, at: 9s }]\nphases: { faultsMs: 2s }\n",
  "drift.yaml": "version: 1\nfaults: [{ type: clockDrift, validator: 1, partsPerMillion: 100, at: 0ms }]\n",
  "name.yaml": "version: 1\nclusters: [{ faults: [{ type: deadName, validator: 1, at: 0ms }] }]\n",
  "module.yaml": "version: 1\nmodules: { genesis: [{ name: nothing }] }\n",
  "strategy.yaml": "version: 1\nbyzantine: [{ validator: 3, strategy: missing.ts }]\n",
  "custom.yaml": "version: 1\nfaults: [{ type: custom, name: mine }]\n",
  "builder.yaml": "version: 1\nbuilders: [{ file: missing.ts }]\n",
});

async function check(name, more = "") {
  const scenario = name.endsWith(".yaml") ? join(directory, name) : name;
  const { type, options } = parseChaosOptions(["--check", "--scenario", scenario, ...more.split(" ").filter(Boolean)], "node");
  const printed = [type];
  const output = { say: (line) => printed.push(line), event: (event) => printed.push(event) };
  await checkScenarios({ ...options, modules, chosen: [], processScenarios: [] }, output);
  return printed;
}

t.test("chaos --check: a valid scenario, with the driver that can run it", async (t) => {
  t.strictSame(await check("halves"), [
    "check",
    "halves is valid, and can run on real processes",
    { type: "checked", driver: "process", scenarios: [{ name: "halves", warnings: [] }] },
  ]);
  t.match((await check("drift.yaml", "--driver simulated"))[1], /can run in the simulator$/);
  t.match((await check("dead_name", "--kernel"))[1], /with --kernel$/);
});

t.test("chaos --check: rules across fields, what the driver cannot do, and files that the scenario names", async (t) => {
  for (const [name, more, message] of [
    ["late.yaml", "", /faults\[0\]\.at.*within the fault phase/],
    ["drift.yaml", "", /cannot run on real processes:\n.*clockDrift/],
    ["dead_name", "", /needs --kernel/],
    ["name.yaml", "--driver simulated", /cannot be simulated:\n {2}clusters\[0\]\.faults\[0\]: deadName/],
    ["module.yaml", "--driver simulated", /cannot be simulated:\n.*nothing/],
    ["builder.yaml", "", /missing\.ts/],
    ["strategy.yaml", "", /missing\.ts: there is no such strategy file/],
    ["custom.yaml", "", /faults\[0\]: custom needs runScenario with faults: \{ mine/],
    ["custom.yaml", "--driver simulated", /faults\[0\]: custom needs runScenario/],
    ["halves", "--list", /exclude each other/],
  ])
    await t.rejects(check(name, more), { code: "usage", message }, name);
});
