/** CF1 Turns the evidence of a run on real processes into the effects of its faults and strategies. */

import { dirname } from "node:path";
import type { ByzantineRole } from "../../chaos/scenario/manifest.ts";
import { type EffectCount, type EffectCounts, effectsOf, NO_EFFECT } from "../../chaos/verdict/effects.ts";
import { type FaultEffects, gapsOf } from "../../chaos/verdict/verdict.ts";
import { readBuilderFailures } from "../builders/builder_failures.ts";
import type { LiveTestnet } from "../control/live_testnet.ts";
import { readEffectCount } from "../faults/effect_counts.ts";
import { factsOf } from "../processes/cluster.ts";
import type { Miss } from "./fault_schedule.ts";
import type { PlannedFault, ProcessPlan } from "./plan.ts";

export type CountedTestnet = Pick<LiveTestnet, "inForce" | "countConnections"> & { readonly files: { readonly directory: string } };

export type CountedPlan = Pick<ProcessPlan, "scenario" | "written" | "faults" | "chaos">;

/** What was seen of one fault. */
export interface Seen {
  /** As it began. */
  readonly fault: PlannedFault;
  /** Those under which the validators count. */
  readonly ids: number[];
  outages: number;
  storeChanges: number;
  counted: number;
  /** Also true if there was nothing to inject it into. */
  isLifted: boolean;
  failure?: string;
}

const MISS_REASONS: Readonly<Record<Miss, string>> = { ...NO_EFFECT, cancelled: "the faults were ended before it began" };

export async function countEffects(
  testnet: CountedTestnet,
  plan: CountedPlan,
  { seen, missed }: { readonly seen: ReadonlyMap<number, Seen>; readonly missed: ReadonlyMap<number, Miss> },
): Promise<readonly FaultEffects[]> {
  const { scenario, origins } = plan.written;
  const countFault = async ({ index, unit }: PlannedFault): Promise<EffectCount> => {
    const own = seen.get(index);
    return own === undefined ? { count: 0, unit, reason: MISS_REASONS[missed.get(index) ?? "cancelled"] } : countSeen(testnet, plan, own);
  };
  // CF2: a fault that an early heal kept from beginning is not missing.
  const excused = scenario.faults.map((fault, index) =>
    missed.get(index) === "cancelled" ? { ...fault, isOptional: true as const } : fault,
  );
  return effectsOf(
    { ...scenario, faults: excused },
    {
      faults: await Promise.all(plan.faults.map(countFault)),
      origins,
      ...countStrategies(testnet, plan),
    },
  );
}

/** Whether a strategy that is not optional has had no effect yet. */
export const awaitsStrategy = (testnet: CountedTestnet, plan: CountedPlan): boolean =>
  gapsOf({ checks: [], faults: effectsOf({ ...plan.scenario, faults: [] }, { faults: [], ...countStrategies(testnet, plan) }) }).length > 0;

/** Only a fault that the nodes are told of depends on the chain's pace, as a lost message needs one to be sent. A repeated fault keeps
 *  its rhythm. The count is the verdict's, which under `--kernel` comes from the kernel. */
export async function awaitsFault(testnet: CountedTestnet, plan: CountedPlan, seen: Seen): Promise<boolean> {
  const { fault, ids, isLifted, failure } = seen;
  const isInForce = ids.length > 0 && !isLifted && failure === undefined;
  const { origins } = plan.written;
  const isRepeated = origins.filter((origin) => origin === origins[fault.index]).length > 1;
  return isInForce && !isRepeated && fault.fault.isOptional !== true && (await countSeen(testnet, plan, seen)).count === 0;
}

function countStrategies(testnet: CountedTestnet, plan: CountedPlan): Pick<EffectCounts, "byzantine" | "builders"> {
  const { byzantine, weights } = plan.scenario;
  const nodes = directoriesOf(testnet, plan);
  const idsOf = ({ validator, strategy }: ByzantineRole): readonly number[] =>
    testnet.inForce.flatMap(({ id, action }) =>
      action.type === "byzantine" && action.validator === validator && action.strategy === strategy ? [id] : [],
    );
  return {
    byzantine: byzantine.map((role) => ({ count: sumIn(nodes, idsOf(role)) })),
    builders: nodes.slice(weights.length).map((node) => ({
      bids: readEffectCount(node, "bids"),
      dishonestBids: readEffectCount(node, "unheldBids"),
      failureKinds: new Set(readBuilderFailures(node).map(({ kind }) => kind)).size,
    })),
  };
}

/** The effects so far of a fault that has begun. */
export async function countSeen(testnet: CountedTestnet, plan: CountedPlan, seen: Seen): Promise<EffectCount> {
  const { fault, ids, outages, storeChanges, counted, failure } = seen;
  const { count, reason } = await fault.count({
    inValidators: sumIn(directoriesOf(testnet, plan), ids),
    outages,
    storeChanges,
    counted,
    connections: testnet.countConnections,
    inKernel: (slot) => plan.chaos.hosts?.count(slot) ?? 0,
  });
  return { count, unit: fault.unit, reason: failure?.split("\n")[0] ?? reason };
}

/** Those of the validators, then of the builders. */
const directoriesOf = ({ files }: CountedTestnet, { scenario: { weights, builders = [] } }: CountedPlan): readonly string[] =>
  factsOf(files.directory, { validators: weights.length, builders: builders.length }).map((facts) => dirname(facts));

/** The effects that the nodes in these directories have counted for these faults. */
export const sumIn = (directories: readonly string[], ids: readonly number[]): number =>
  ids.flatMap((id) => directories.map((directory) => readEffectCount(directory, id))).reduce((sum, count) => sum + count, 0);
