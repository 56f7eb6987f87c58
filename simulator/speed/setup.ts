/** The healthy chains that attacks are measured on: a node's default timeouts, and about two transactions for each block (UA3). */

import { DEFAULT_SPEED_FROM_MS } from "../../chaos/scenario/defaults.ts";
import { DISTANT_MS_MAX, type Distance, SHAPES, sampleRoundTripMs, topologyAt } from "../../chaos/scenario/distance.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { mistakesText } from "../../chaos/scenario/read.ts";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { resendMsFor } from "../../consensus/distance.ts";
import { BUDGET_ROUNDS } from "../../consensus/leader_times.ts";
import { assert } from "../../types/assert.ts";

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
/** The views of the default chain take about this long. */
const NEAR_VIEW_MS = 38;
const MEASURED_PERIODS = 3;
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

/** UA10: the chain of a setup at a distance, with the same genesis and the nodes' setting (LT6). Load and length follow the longer views. */
export function atDistance(chain: Scenario, distance: Distance): Scenario {
  const { seed, weights, protocol, workload, sealing, builders, phases } = chain;
  const { roundTripMs } = distance;
  const resendMs = Math.max(protocol.resendMs, resendMsFor({ ...protocol, roundTripMs }));
  const viewMs = roundTripMs + protocol.proposeDelayMs;
  const periodMs = BUDGET_ROUNDS * weights.length * viewMs;
  // The first samples include the opening of connections, and take a period to fade.
  const fromMs = DEFAULT_SPEED_FROM_MS + periodMs;
  // A squatter's backlog takes as many blocks to drain at any distance.
  const settleMsMax = Math.ceil((phases.settleMsMax * viewMs) / NEAR_VIEW_MS);
  const slowed = (perSecond: number): number => rateAt(perSecond, { viewMs });
  return {
    ...chain,
    topology: topologyAt(distance, { seed, validators: weights.length }),
    protocol: { ...protocol, roundTripMs, resendMs },
    workload: { ...workload, perSecond: slowed(workload.perSecond) },
    ...(sealing && { sealing: { ...sealing, perSecond: slowed(sealing.perSecond) } }),
    ...(builders && { builders: builders.map((builder) => ({ ...builder, bundlesPerSecond: slowed(builder.bundlesPerSecond) })) }),
    phases: { ...phases, faultsMs: fromMs + MEASURED_PERIODS * periodMs, settleMsMax },
    expectSpeed: { fromMs },
  };
}

/** Lowers a rate of the default chain so that a long view gets at most one and a half times its load. */
export const rateAt = (perSecond: number, { viewMs }: { readonly viewMs: number }): number =>
  Math.ceil(perSecond * Math.min(1, (1.5 * NEAR_VIEW_MS) / viewMs));

/** UA10: each shape at the longest round trip, and at a drawn one. They are few, because each needs baselines of its own. */
export function distantChains(chain: Scenario): readonly Scenario[] {
  const stream = createStream(chain.seed, "search/distance");
  return SHAPES.flatMap((shape) =>
    [DISTANT_MS_MAX, sampleRoundTripMs(stream)].map((roundTripMs) => atDistance(chain, { shape, roundTripMs })),
  );
}

/** A scenario without `expectSpeed` gets the default, and a fault phase that is long enough for it. */
export function withSpeedExpected(scenario: Scenario): Scenario {
  if (scenario.expectSpeed !== undefined) return scenario;
  const faultsMs = Math.max(scenario.phases.faultsMs, DEFAULT_SPEED_FROM_MS + MEASURED_MS);
  return { ...scenario, phases: { ...scenario.phases, faultsMs }, expectSpeed: { fromMs: DEFAULT_SPEED_FROM_MS } };
}
