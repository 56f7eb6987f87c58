/** Runs one scenario in the simulator, and reports it like a run on real processes. */

import type { Violation } from "../../simulator/checks/checker.ts";
import type { SimulatedModule } from "../../simulator/module_sim.ts";
import type { Tally } from "../../simulator/modules/tally.ts";
import { runScenario } from "../../simulator/run.ts";
import type { Scenario } from "../../simulator/scenario/manifest.ts";
import type { Fact, Observer } from "../../simulator/trace/facts.ts";
import { createRecovery } from "./recovery.ts";

export interface SimulatedRunResult {
  readonly violation: Violation | undefined;
  /** The fact that revealed the violation. */
  readonly violatingFact: Fact | undefined;
  readonly recoveryMs: number | undefined;
  readonly finalHeight: number;
  readonly simulatedMs: number;
}

/** Throws ScenarioError if the scenario asks for something that cannot be checked. */
export function runSimulated(
  scenario: Scenario,
  modules: readonly SimulatedModule[],
  observer: Observer,
  tally?: Tally,
): SimulatedRunResult {
  const recovery = createRecovery();
  const observe = (fact: Fact): void => {
    const nowMs = fact.atUs / 1_000;
    if (fact.type === "fault") {
      if (fact.edge === "begin") recovery.begin();
      else recovery.end(nowMs);
    }
    if (fact.type === "phase" && fact.phase === "heal") recovery.require(nowMs);
    if (fact.type === "finalized") recovery.observe(fact.blocks.at(-1)?.header.height ?? 0, nowMs);
  };
  const { violation, violatingFact, finalHeight, simulatedMs } = runScenario(scenario, { modules, tally, observers: [observe, observer] });
  return { violation, violatingFact, recoveryMs: recovery.longestMs, finalHeight, simulatedMs };
}
