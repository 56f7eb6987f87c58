/** Short runs of a simulated cluster with Byzantine validators, without phases or checkers: what the strategies did, and what the honest made of it. */

import type { ByzantineRole, Fault, Scenario, StrategyName } from "../../../chaos/scenario/manifest.ts";
import type { Observer, TraceEvent, TraceEventOf } from "../../../chaos/trace/events.ts";
import type { Fixture, SignatureTier } from "../../../chaos/workload/fixture.ts";
import { createSimulatedCluster, type SimulatedCluster } from "../../../simulator/cluster/cluster.ts";
import { createFaultController } from "../../../simulator/cluster/faults.ts";
import { payloadOf } from "../../support/chain.ts";
import { createFixture } from "../../support/simulator.ts";

export interface ShortRun {
  readonly fixture: Fixture;
  readonly cluster: SimulatedCluster;
  readonly events: readonly TraceEvent[];
  /** Final blocks of the honest, by height: more than one hash is a broken agreement. */
  readonly finalHashes: ReadonlyMap<number, ReadonlySet<string>>;
  readonly misbehaviours: readonly TraceEventOf<"byzantineAct">[];
  /** Highest final height of an honest validator. */
  readonly height: number;
  of<Type extends TraceEvent["type"]>(type: Type): readonly TraceEventOf<Type>[];
}

export interface ShortRunOptions {
  readonly seed: number;
  readonly byzantine: readonly ByzantineRole[];
  readonly weights?: readonly number[];
  readonly faults?: readonly Fault[];
  readonly forMs: number;
  readonly signatures?: SignatureTier;
  /** Hears every trace event when it happens. */
  readonly observer?: Observer;
}

export function byzantineValidator(validator: number, strategy: StrategyName, chance = 1): ByzantineRole {
  return { validator, strategy, chance };
}

export function scenarioOf({ seed, byzantine, weights = [1, 1, 1, 1], faults = [], forMs }: ShortRunOptions): Scenario {
  return {
    version: 1,
    name: "strategies",
    seed,
    weights,
    topology: { type: "uniform", delayMs: [2, 12] },
    protocol: {
      deltaMsMin: 50,
      deltaMsMax: 1_000,
      heartbeatMs: 200,
      proposeDelayMs: 0,
      resendMs: 200,
      blockTransactionsMax: 32,
      poolTransactionsMax: 4_096,
      snapshotBlocks: 1_000,
      syncMs: [0, 1],
    },
    application: "null",
    workload: {
      clients: 0,
      perSecond: 0,
      mix: { transfer: 1, linked: 0, pend: 0, invalid: 0, duplicate: 0, replay: 0, lie: 0, promised: 0, dear: 0 },
    },
    faults,
    byzantine,
    phases: { faultsMs: forMs, coreHeights: 1, viewsMax: 100, settleMsMax: 10_000 },
    ties: "fifo",
    expect: "pass",
  };
}

export function runShortly(options: ShortRunOptions): ShortRun {
  const scenario = scenarioOf(options);
  const fixture = createFixture(scenario, options.signatures ?? "fast");
  const events: TraceEvent[] = [];
  const finalHashes = new Map<number, Set<string>>();
  let height = 0;
  const follow = (event: TraceEvent): void => {
    events.push(event);
    if (event.type !== "finalized" || !fixture.checked.honest.has(event.validator)) return;
    for (const { header, blockHash } of event.blocks) {
      height = Math.max(height, header.height);
      finalHashes.set(header.height, (finalHashes.get(header.height) ?? new Set()).add(blockHash));
    }
  };
  const cluster = createSimulatedCluster({
    fixture,
    observers: [follow, options.observer ?? (() => undefined), (event) => controller.observe(event)],
    isShuffled: false,
    onActs: () => undefined,
  });
  const controller = createFaultController(cluster, scenario);
  cluster.onSave = (validator, durable, edge) => controller.onSave(validator, durable, edge);
  controller.begin();
  submitEvery(cluster, { everyMs: 40, forMs: options.forMs });
  cluster.scheduler.run(options.forMs * 1_000, () => false);
  const of = <Type extends TraceEvent["type"]>(type: Type): readonly TraceEventOf<Type>[] =>
    events.filter((event): event is TraceEventOf<Type> => event.type === type);
  return { fixture, cluster, events, finalHashes, misbehaviours: of("byzantineAct"), height, of };
}

/** Heights at which honest validators hold different final blocks. */
export function brokenHeights({ finalHashes }: ShortRun): readonly number[] {
  return [...finalHashes].filter(([, hashes]) => hashes.size > 1).map(([height]) => height);
}

/** Honest validators named as offenders by evidence of honest ones. */
export function accusedHonest({ fixture, of }: ShortRun): readonly number[] {
  const { honest } = fixture.checked;
  const offenders = of("evidence").flatMap(({ validator, evidence }) => {
    const offender = evidence.type === "doubleVote" ? evidence.first.validator : evidence.first.header.proposer;
    return honest.has(validator) && honest.has(offender) ? [offender] : [];
  });
  return offenders;
}

function submitEvery(cluster: SimulatedCluster, { everyMs, forMs }: { readonly everyMs: number; readonly forMs: number }): void {
  for (let atMs = 20; atMs < forMs; atMs += everyMs) {
    cluster.scheduler.after(atMs * 1_000, () => {
      const to = (atMs / 20) % cluster.nodes.length;
      const validator = cluster.nodes[Math.floor(to)];
      if (validator?.state === "up") validator.submit(payloadOf(`payload ${atMs}`), 0);
    });
  }
}
