/** Runs one Twins scenario: one slot per round, then a healed network until every honest instance has finalized a new block in the last
 *  epoch. Safety is checked throughout, and recovery must come within a bound of views. */

import type { TwinsViolation } from "./checker.ts";
import { createTwinsCluster, type TwinsCluster } from "./cluster.ts";
import type { FastEvent } from "./fast_checker.ts";
import type { TwinsFixture } from "./fixture.ts";
import { instanceCountOf, type TwinsScenario } from "./scenario.ts";

export interface Outcome {
  /** The first of each invariant, in the order they were seen. Empty: the scenario passed. */
  readonly violations: readonly TwinsViolation[];
  /** Highest final height among the honest before the network healed. */
  readonly heightBeforeHeal: number;
  /** Views that it took after the heal; a slot begins at most one. */
  readonly recoveryViews: number;
  readonly evidenceCount: number;
  readonly stepCount: number;
  readonly fastEvents: readonly FastEvent[];
  /** Absent: the scenario has one epoch. */
  readonly ending?: Ending;
}

/** How the first epoch ended. */
export interface Ending {
  /** The epoch ended for an honest instance before the network healed. */
  readonly beforeHeal: boolean;
  /** The epoch ended for some instance by the certificate of a tail block. */
  readonly byTail: boolean;
  /** More than one closing block had a QC. */
  readonly withConflicts: boolean;
}

/** The views within which all must recover. One may be needed to synchronize views. After that a view fails if its leader is twinned, and
 *  suspensions after failed views may let a twinned validator lead in place of another. Two rotations allow for that. */
export const recoveryViewsMax = (validators: number): number => 2 * validators + 1;

export function playScenario(fixture: TwinsFixture, scenario: TwinsScenario): Outcome {
  const cluster = createTwinsCluster(fixture, scenario);
  const { checker } = cluster;
  let [heightBeforeHeal, recoveryViews, beforeHeal] = [0, 0, false];
  try {
    for (const [index, { groups, commitGroups, deaf = [] }] of scenario.rounds.entries()) {
      cluster.runSlot({ groups, commitGroups: commitGroups ?? groups, deaf, gate: index + 1 });
    }
    heightBeforeHeal = Math.max(...honestHeights(cluster, scenario));
    beforeHeal = checker.closingHeight !== undefined;
    recoveryViews = recover(cluster, scenario, heightBeforeHeal);
  } catch (error) {
    const detail = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    checker.report({ invariant: "noCrash", kind: "crash", detail: `an instance stopped with ${detail}` });
  }
  const { violations, evidenceCount, fastEvents } = checker;
  const ending = { beforeHeal, byTail: checker.isEndedByTail, withConflicts: checker.certifiedClosings > 1 };
  const outcome = { violations, heightBeforeHeal, recoveryViews, evidenceCount, fastEvents, stepCount: cluster.stepCount };
  return scenario.boundary === undefined ? outcome : { ...outcome, ending };
}

function recover(cluster: TwinsCluster, scenario: TwinsScenario, heightBefore: number): number {
  const all = Array.from({ length: instanceCountOf(scenario) }, (_, instance) => instance);
  const cutOff = all.filter((instance) => scenario.silent === true && !cluster.checker.isHonest(instance));
  const groups = [all.filter((instance) => !cutOff.includes(instance)), ...cutOff.map((instance) => [instance])];
  const { boundary } = scenario;
  // Adds the heights up to the boundary, and a first block of the next set, whose suspensions start afresh.
  const viewsMax = recoveryViewsMax(scenario.validators) + (boundary === undefined ? 0 : boundary + scenario.validators);
  const goal = (): number =>
    Math.max(heightBefore, boundary === undefined ? 0 : (cluster.checker.closingHeight ?? Number.POSITIVE_INFINITY));
  for (let views = 1; views <= viewsMax; views++) {
    cluster.runSlot({ groups, commitGroups: groups, deaf: [], gate: cluster.highestView });
    if (honestHeights(cluster, scenario).every((height) => height > goal())) return views;
  }
  const heights = honestHeights(cluster, scenario).join(", ");
  const detail = `${viewsMax} views after the network healed not all honest instances have a new final block${boundary === undefined ? "" : " of the next epoch"}: they are at heights ${heights}, the highest before was ${heightBefore}`;
  cluster.checker.report({ invariant: "progress", kind: "liveness", detail });
  return viewsMax;
}

function honestHeights({ checker }: TwinsCluster, scenario: TwinsScenario): readonly number[] {
  const heights: number[] = [];
  for (let instance = 0; instance < instanceCountOf(scenario); instance++) {
    if (checker.isHonest(instance)) heights.push(checker.heightOf(instance));
  }
  return heights;
}
