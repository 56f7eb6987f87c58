/** Runs many scenarios and collects the failures, each with its scenario and number. It is synchronous and has no clock: the caller
 *  measures time and is notified of progress. */

import { assert } from "../../types/assert.ts";
import type { TwinsViolation } from "./checker.ts";
import type { FastEvent } from "./fast_checker.ts";
import { createFastSpace } from "./fast_rounds.ts";
import type { TwinsFixture } from "./fixture.ts";
import type { TwinsPlan } from "./options.ts";
import { createPickedSpace } from "./picked_rounds.ts";
import { type Ending, playScenario } from "./play.ts";
import { createSampler } from "./sampler.ts";
import type { TwinsScenario } from "./scenario.ts";
import { createScenarioSpace, type NumberedScenarios, type SpaceShape } from "./space.ts";

/** A failed scenario, with its most severe violation. */
export interface Failure extends TwinsViolation {
  /** Its number in the space; undefined when it came from a file. */
  readonly index: bigint | undefined;
  readonly scenario: TwinsScenario;
}

/** Counts what the scenarios exercised, so that a sweep that tested nothing is noticed. */
export interface Tallies {
  scenarios: number;
  /** Something was final before the heal. */
  withFinality: number;
  /** An honest instance found evidence. */
  withEvidence: number;
  recoveryViewsMax: number;
  steps: number;
  /** Absent: the scenarios have one epoch. */
  boundaries?: BoundaryTallies;
  /** With fast finality: the number of scenarios that reached each event, before or after the heal. */
  fast?: Record<FastEvent, number>;
}

/** The number of scenarios with each property of `Ending`. */
export type BoundaryTallies = Record<keyof Ending, number>;

export interface SweepResult extends Readonly<Tallies> {
  readonly failures: readonly Failure[];
}

/** A sweep stops at this many failed scenarios: more of them say nothing new. */
export const FAILURES_MAX = 10;

/** The scenarios of a shape, in its mode. */
export function spaceOf(shape: SpaceShape): NumberedScenarios {
  const { rounds, boundary, isPicked, finality, silent, sealed } = shape;
  const picked = (): NumberedScenarios => (boundary === undefined ? createFastSpace(shape) : createPickedSpace({ rounds, boundary }));
  const space = isPicked === true ? picked() : createScenarioSpace(shape);
  return {
    total: space.total,
    scenarioAt: (index) => ({
      ...space.scenarioAt(index),
      ...(finality && { finality }),
      ...(silent && { silent }),
      ...(sealed && { sealed }),
    }),
  };
}

export function sweep(
  runs: { readonly fixture: TwinsFixture; readonly space: NumberedScenarios; readonly plan: TwinsPlan },
  onScenario?: (tallies: Readonly<Tallies>) => void,
): SweepResult {
  const tallies = emptyTallies();
  const failures: Failure[] = [];
  for (const index of indicesOf(runs.space, runs.plan)) {
    const scenario = runs.space.scenarioAt(index);
    const failure = playInto(tallies, runs.fixture, scenario);
    if (failure !== undefined) failures.push({ ...failure, index, scenario });
    onScenario?.(tallies);
    if (failures.length >= FAILURES_MAX) break;
  }
  return { ...tallies, failures };
}

/** One scenario that is given, not drawn. */
export function replay(fixture: TwinsFixture, scenario: TwinsScenario): SweepResult {
  const tallies = emptyTallies();
  const failure = playInto(tallies, fixture, scenario);
  return { ...tallies, failures: failure === undefined ? [] : [{ ...failure, index: undefined, scenario }] };
}

function playInto(tallies: Tallies, fixture: TwinsFixture, scenario: TwinsScenario): TwinsViolation | undefined {
  const outcome = playScenario(fixture, scenario);
  tallies.scenarios++;
  tallies.steps += outcome.stepCount;
  if (outcome.heightBeforeHeal > 0) tallies.withFinality++;
  if (outcome.evidenceCount > 0) tallies.withEvidence++;
  tallies.recoveryViewsMax = Math.max(tallies.recoveryViewsMax, outcome.recoveryViews);
  if (outcome.ending !== undefined) {
    tallies.boundaries ??= { beforeHeal: 0, byTail: 0, withConflicts: 0 };
    for (const kind of ["beforeHeal", "byTail", "withConflicts"] as const) if (outcome.ending[kind]) tallies.boundaries[kind]++;
  }
  if (scenario.finality === "fast") {
    tallies.fast ??= { fastCertificate: 0, quorumBelowFast: 0, keep: 0, keptCertificate: 0, keptParent: 0, beaten: 0 };
    for (const event of outcome.fastEvents) tallies.fast[event]++;
  }
  return gravestOf(outcome.violations);
}

/** Orders by severity: conflicting final blocks, then other safety violations, then crashes, then liveness. */
function gravestOf(violations: readonly TwinsViolation[]): TwinsViolation | undefined {
  const agreement = violations.find(({ invariant }) => invariant === "agreement");
  const ofKind = (kind: TwinsViolation["kind"]) => violations.find((violation) => violation.kind === kind);
  return agreement ?? ofKind("safety") ?? ofKind("crash") ?? ofKind("liveness");
}

function* indicesOf(space: NumberedScenarios, plan: TwinsPlan): Iterable<bigint> {
  switch (plan.type) {
    case "index":
      assert(plan.index < space.total, "the number is one of the space's");
      yield plan.index;
      return;
    case "exhaustive":
      for (let index = 0n; index < space.total; index++) yield index;
      return;
    case "sample": {
      const sampler = createSampler({ total: space.total, seed: plan.seed });
      for (let position = 0n; position < space.total && position < BigInt(plan.scenarios); position++) yield sampler.at(position);
    }
  }
}

const emptyTallies = (): Tallies => ({ scenarios: 0, withFinality: 0, withEvidence: 0, recoveryViewsMax: 0, steps: 0 });
