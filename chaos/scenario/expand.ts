/** Expands a seed into a scenario. Each concern has its own random stream, so that a new option changes little elsewhere. As in swarm
 *  testing (Groce et al., ISSTA 2012), each seed enables its own subset of fault, trigger and strategy classes (SC3), so some runs have
 *  only crashes and some only Byzantine validators. An honest quorum always survives, so every seed must pass. A digest pins the meaning
 *  of seeds (SC5). */

import { createStream, type Stream } from "../trace/streams.ts";
import { sparedByEverySet } from "./check.ts";
import { defaultPhases } from "./defaults.ts";
import { againstBuilders, sampleBuilderFaults, sampleBuilders, withBuilders } from "./expand_builders.ts";
import { sampleByzantine } from "./expand_byzantine.ts";
import {
  sampleMarkets,
  sampleNewRules,
  sampleOverload,
  sampleProofDelay,
  sampleProtocol,
  sampleSealing,
  sampleTopology,
  sampleWeights,
  sampleWorkload,
  viewMsOf,
} from "./expand_cluster.ts";
import { FAULTS_MAX, sampleFaults, sampleSealedFaults, sampleSwarm } from "./expand_faults.ts";
import { sampleBoundaryFaults, sampleEpochRules, sampleMembers, sampleStateSync } from "./expand_members.ts";
import { createCountedBudget, createLossBudget, type LossBudget } from "./loss_budget.ts";
import type { Protocol, Scenario } from "./manifest.ts";

/** The number of views that the fault phase should last if it had no faults. */
const VIEWS_AIM: readonly [number, number] = [20, 60];
const FAULTS_MS_MIN = 4_000;
const FAULTS_MS_MAX = 12_000;
/** Messages grow with the square of the cluster, so larger ones run for less time and under less load. */
const LARGE_COUNT = 8;
const LARGE_FAULTS_MS_MAX = 6_000;

/** This many blocks must hold the whole load, however small blocks are, or the run would never end. */
const BLOCKS_OF_LOAD_MAX = 60;
const SETTLE_MS_MAX = 120_000;

const perSecondMaxOf = ({ blockTransactionsMax }: Protocol, faultsMs: number): number =>
  Math.floor((BLOCKS_OF_LOAD_MAX * blockTransactionsMax * 1_000) / faultsMs);

/** The scenario of a seed from 0 to 2^32 - 1: always the same one. */
export function expandSeed(seed: number): Scenario {
  const stream = (name: string): Stream => createStream(seed, `expand/${name}`);
  const weights = sampleWeights(stream("weights"));
  const application = stream("application").chance(0.15) ? "null" : "ledger";
  return sampleScenario({ seed, name: `seed ${seed}`, weights, application }, { stream, budget: createLossBudget(weights) });
}

/** SC7: a separate family of seeds in which the validator set changes. Everything else is drawn as for other seeds. */
export function expandEpochSeed(seed: number): Scenario {
  const stream = (name: string): Stream => createStream(seed, `expand/epochs/${name}`);
  const { members, validators } = sampleMembers(stream("members"));
  const frame = { seed, name: `epoch seed ${seed}`, weights: new Array<number>(validators).fill(1), application: "ledger" } as const;
  const drawn = sampleScenario(frame, { stream, budget: createCountedBudget(sparedByEverySet(members)) });
  const faults = [...drawn.faults, ...sampleBoundaryFaults(stream("boundary faults"), validators)];
  const protocol = { ...drawn.protocol, ...sampleStateSync(stream("joining")) };
  return { ...drawn, protocol, members: sampleEpochRules(stream("epoch rules"), members), faults };
}

function sampleScenario(
  { seed, name, weights, application }: Pick<Scenario, "seed" | "name" | "weights" | "application">,
  { stream, budget }: { readonly stream: (name: string) => Stream; readonly budget: LossBudget },
): Scenario {
  const swarm = sampleSwarm(stream("swarm"), weights.length);
  const { scene } = swarm;
  const topology = sampleTopology(stream("topology"), { count: weights.length, isFast: scene === "skippedViews" });
  const paced = sampleProtocol(stream("protocol"), { topology, scene });
  const viewMs = viewMsOf(topology, paced);
  const isLarge = weights.length >= LARGE_COUNT;
  const usual = { protocol: paced, workload: sampleWorkload(stream("workload"), { viewMs, isLarge }) };
  const { protocol, workload } = isLarge ? usual : sampleOverload(stream("overload"), usual);
  const phaseStream = stream("phases");
  const perSecond = workload.clients === 0 ? 0 : workload.perSecond;
  const betweenViewsMs = Math.max(viewMs, Math.min(protocol.heartbeatMs, perSecond === 0 ? protocol.heartbeatMs : 1_000 / perSecond));
  const aimedMs = Math.round(phaseStream.between(...VIEWS_AIM) * betweenViewsMs);
  const leastMs = scene === "skippedViews" ? 9_000 : FAULTS_MS_MIN;
  const faultsMs = Math.max(leastMs, Math.min(isLarge ? LARGE_FAULTS_MS_MAX : FAULTS_MS_MAX, aimedMs));
  const isSealable = application === "ledger" && weights.every((weight) => weight === weights[0]) && scene !== "skippedViews";
  const sealing = isSealable ? sampleSealing(stream("sealing"), { protocol, isLarge }) : undefined;
  const byzantine = sampleByzantine(stream("traitors"), { weights, budget, isSealing: sealing !== undefined });
  const sealedFaults = sealing === undefined ? [] : sampleSealedFaults(stream("sealed faults"), { weights, faultsMs, swarm });
  const builders = sampleBuilders(stream("builders"), { isLedger: application === "ledger" });
  const perSecondMax = perSecondMaxOf(protocol, faultsMs);
  const markets = sampleMarkets(stream("markets"), { isLedger: application === "ledger", perSecondMax, faultsMs });
  const counts = { validators: weights.length, builders: builders?.length ?? 0 };
  const builderFaults = builders === undefined ? [] : sampleBuilderFaults(stream("builder faults"), { ...counts, faultsMs });
  const sides = stream("sides of builders");
  const sampledFaults = [...sealedFaults, ...sampleFaults(stream("faults"), { weights, faultsMs, swarm, budget })];
  const faults = [...builderFaults, ...sampledFaults].slice(0, FAULTS_MAX);
  return {
    version: 1,
    name,
    seed,
    weights,
    topology,
    protocol: { ...protocol, ...sampleNewRules(stream("new rules")), ...sampleProofDelay(stream("proofs"), protocol) },
    application,
    ...(sealing === undefined ? {} : { sealing }),
    ...(builders === undefined ? {} : { builders }),
    ...(markets === undefined ? {} : { markets }),
    workload: { ...workload, perSecond: Math.max(1, Math.min(workload.perSecond, perSecondMax)) },
    faults: builders === undefined ? faults : faults.map((fault) => withBuilders(fault, sides, counts)),
    byzantine: builders === undefined ? byzantine : againstBuilders(byzantine, stream("traitors against builders")),
    phases: { ...defaultPhases(weights.length), faultsMs, coreHeights: phaseStream.between(3, 5), settleMsMax: SETTLE_MS_MAX },
    ties: phaseStream.chance(0.5) ? "shuffle" : "fifo",
    expect: "pass",
  };
}
