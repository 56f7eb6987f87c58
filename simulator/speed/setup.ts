/** The healthy chains that attacks are measured on: a node's default timeouts, and about two transactions for each block (UA3). */

import { assert } from "../../types/assert.ts";
import { DEFAULT_SPEED_FROM_MS } from "../scenario/defaults.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { mistakesText } from "../scenario/read.ts";
import { parseScenario } from "../scenario/schema.ts";

export interface Setup {
  readonly seed: number;
  readonly validators: number;
  readonly finality: "standard" | "fast";
  readonly hasSealing: boolean;
  /** Builders bring sealing with them, since their bundles are encrypted. */
  readonly hasBuilders: boolean;
  /** Undefined: the latest. */
  readonly revision?: number | undefined;
}

const MEASURED_MS = 5_000;
/** A test holds these to the defaults of a node. */
export const NODE_TIMEOUTS = { deltaMsMin: 50, deltaMsMax: 10_000, heartbeatMs: 1_000, resendMs: 500 } as const;

export function scenarioOfSetup({ seed, validators, finality, hasSealing, hasBuilders, revision }: Setup): Scenario {
  const isSealing = hasSealing || hasBuilders;
  const parsed = parseScenario({
    version: 1,
    seed,
    validators,
    finality,
    ...(revision !== undefined && { revision }),
    protocol: NODE_TIMEOUTS,
    ...(isSealing && { sealing: { perSecond: 20, mix: { valid: 1 } } }),
    ...(hasBuilders && { builders: [{}, {}] }),
    workload: { clients: 4, perSecond: isSealing ? 40 : 60, mix: { transfer: 1 }, admissionControl: true },
  });
  assert(parsed.ok, `a setup is a valid scenario: ${parsed.ok ? "" : mistakesText(parsed.mistakes)}`);
  return withSpeedExpected(parsed.scenario);
}

/** A scenario without `expectSpeed` gets the default, and a fault phase that is long enough for it. */
export function withSpeedExpected(scenario: Scenario): Scenario {
  if (scenario.expectSpeed !== undefined) return scenario;
  const faultsMs = Math.max(scenario.phases.faultsMs, DEFAULT_SPEED_FROM_MS + MEASURED_MS);
  return { ...scenario, phases: { ...scenario.phases, faultsMs }, expectSpeed: { fromMs: DEFAULT_SPEED_FROM_MS } };
}
