/** A few seconds of some modules on one ledger. */

import type { SimulatedModule } from "../../../chaos/module_sim.ts";
import { createTally } from "../../../chaos/modules/tally.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { runScenario } from "../../../simulator/run.ts";
import { modules } from "../../support/simulator.ts";

interface Setting {
  readonly faultsMs: number;
  /** The modules whose test oracles run. */
  readonly testOracles: readonly string[];
  readonly observer?: SimulatedModule["createTestOracle"];
}

export function runTogether(names: readonly string[], { faultsMs, testOracles, observer }: Setting) {
  const parsed = parseScenario({
    version: 1,
    protocol: { proposeDelayMs: 150 },
    markets: { perSecond: 5 },
    modules: { perSecond: 5, isCombined: true, genesis: names.map((name) => ({ name })) },
    workload: { clients: 1, perSecond: 0 },
    phases: { faultsMs },
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.mistakes));
  const chosen = modules.map((module) => (testOracles.includes(module.name) ? module : { ...module, createTestOracle: undefined }));
  const tally = createTally();
  const options = { modules: [...chosen, { name: "observer", createTestOracle: observer }], tally, hasConsensus: false };
  return { detail: runScenario(parsed.scenario, options).violation?.detail, results: tally.summary().results };
}
