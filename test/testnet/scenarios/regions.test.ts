/** Chaos scenarios in three regions. They run in simulated time, so the machine's load changes no verdict. */

import t from "tap";
import { loadModules } from "../../../chaos/module_sim.ts";
import { readCases } from "../../../cli/chaos/cases.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { MODULES } from "../../../modules/index.ts";
import { runScenario } from "../../../simulator/run.ts";
import { protocolPart } from "../../../testnet/scenarios/parts/protocol.ts";

t.setTimeout(900_000);

const modules = await loadModules(MODULES);
const CHECKS = { standby_takes_over: { signers: { expectTakeover: true } }, slow_leader_and_squatter: { expectSpeed: Object } };

for (const [name, check] of Object.entries(CHECKS)) {
  t.test(`TN46: ${name} passes in three regions`, { timeout: 900_000 }, async (t) => {
    const { options } = parseChaosOptions(["--scenario", name, "--regions", "eu,us,asia", "--driver", "simulated"], "node");
    const [{ scenario, replayCommand }] = readCases({ ...options, modules, chosen: [] });
    t.match(scenario, { ...check, protocol: { roundTripMs: 230 }, topology: { regions: ["eu", "us", "asia", "eu"] } });
    t.match(replayCommand, "--regions eu,us,asia");
    t.equal(runScenario(scenario, { modules }).violation, undefined);
  });
}

t.test("TN46: real processes accept the timing of three regions, which is their own", async (t) => {
  const { options } = parseChaosOptions(["--scenario", "slow_leader_and_squatter", "--regions", "eu,us,asia"], "node");
  const [{ scenario }] = readCases({ ...options, modules, chosen: [] });
  t.same(protocolPart.obstacles(scenario), []);
  t.match(protocolPart.obstacles({ ...scenario, protocol: { ...scenario.protocol, resendMs: 900 } }), [/^protocol: resendMs: /]);
});
