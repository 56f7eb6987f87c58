/** The output of a Twins run: the verdict with the scenario's file and replay command, a JSON summary for scripts, and the exit code. */

import { EXIT_CODES } from "../../command/failure.ts";
import { FAST_EVENTS, type FastEvent } from "./fast_checker.ts";
import { formatScenario } from "./scenario.ts";
import type { SpaceShape } from "./space.ts";
import { type BoundaryTallies, FAILURES_MAX, type Failure, type SweepResult } from "./sweep.ts";

export interface TwinsReport {
  readonly result: SweepResult;
  /** Undefined when the scenario came from a file. */
  readonly space: { readonly shape: SpaceShape; readonly total: bigint } | undefined;
  /** How to run the same again when the scenario came from a file. */
  readonly path: string | undefined;
  readonly seconds: number;
}

export function exitCodeOf({ failures }: SweepResult): number {
  const kinds = new Set(failures.map(({ kind }) => kind));
  if (kinds.has("safety")) return EXIT_CODES.safety;
  if (kinds.has("crash")) return EXIT_CODES.crash;
  return kinds.has("liveness") ? EXIT_CODES.liveness : EXIT_CODES.ok;
}

/** The last line with --json. */
export function summaryOf(report: TwinsReport) {
  const { result, space } = report;
  const { failures, ...tallies } = result;
  return {
    type: "summary",
    ...tallies,
    total: (space?.total ?? 1n).toString(),
    perSecond: perSecond(report),
    violations: failures.map(({ index, invariant, kind, detail, scenario }) => ({
      ...(index === undefined ? {} : { index: index.toString() }),
      invariant,
      kind,
      detail,
      scenario,
    })),
  };
}

/** Lines for people. */
export function textOf(report: TwinsReport): readonly string[] {
  const { result, space } = report;
  const { failures, scenarios, withFinality, withEvidence, recoveryViewsMax } = result;
  const of = space === undefined ? "" : ` of ${space.total}`;
  const lines = [
    `${scenarios}${of} scenarios in ${report.seconds.toFixed(1)} s, ${perSecond(report)} per second`,
    `${withFinality} had final blocks before the heal, ${withEvidence} gave evidence, the slowest recovered ${recoveryViewsMax} views after it`,
    ...(result.boundaries === undefined ? [] : [boundariesText(result.boundaries)]),
    ...(result.fast === undefined ? [] : [fastText(result.fast)]),
  ];
  const first = failures.find(({ invariant }) => invariant === "agreement") ?? failures[0];
  if (first === undefined) return [...lines, "passed: all honest instances agree, nobody honest is accused, and all recovered"];
  const stopped = failures.length < FAILURES_MAX ? "" : "; stopped there";
  return [...lines, `FAILED in ${failures.length} scenarios${stopped}. One of them:`, ...failureText(first, report)];
}

function failureText(failure: Failure, { space, path }: TwinsReport): readonly string[] {
  const { kind, invariant, detail, scenario, index } = failure;
  const replay =
    space === undefined || index === undefined
      ? `npm run twins -- --scenario ${path ?? "FILE"}`
      : `npm run twins -- ${shapeText(space.shape)} --index ${index}`;
  return [`${KINDS[kind]} (${invariant}): ${detail}`, "as a scenario file:", formatScenario(scenario).trimEnd(), `replay: ${replay}`];
}

const boundariesText = ({ beforeHeal, byTail, withConflicts }: BoundaryTallies): string =>
  `${beforeHeal} ended their epoch before the heal, ${byTail} by a tail block, ${withConflicts} had several certified closing blocks`;

const fastText = (counts: Readonly<Record<FastEvent, number>>): string =>
  Object.entries(FAST_EVENTS)
    .map(([event, words]) => `${counts[event as FastEvent]} had ${words}`)
    .join(", ");

const KINDS = { safety: "a safety violation", liveness: "no progress", crash: "a crash" } as const;

function shapeText({ validators, twins, rounds, phases, boundary, isPicked, finality, silent, sealed }: SpaceShape): string {
  return [
    ...(isPicked === true && boundary !== undefined ? [] : [`--validators ${validators} --twins ${twins}`]),
    `--rounds ${rounds}`,
    isPicked === true ? "--picked" : `--phases ${phases}`,
    ...(boundary === undefined ? [] : [`--boundary ${boundary}`]),
    ...(finality === undefined ? [] : [`--finality ${finality}`]),
    ...(silent === true ? ["--silent"] : []),
    ...(sealed === true ? ["--sealed"] : []),
  ].join(" ");
}

const perSecond = ({ result, seconds }: TwinsReport): number => (seconds > 0 ? Math.round(result.scenarios / seconds) : 0);
