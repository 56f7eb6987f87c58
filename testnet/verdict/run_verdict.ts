/** TV1, TV2 The verdict of a measured run, its exit code, and the failure that the summary names. */

import {
  type Check,
  checkOf,
  exitCodeOfVerdicts,
  type FaultEffects,
  type Verdict,
  verdictOf,
  withViolations,
} from "../../chaos/verdict/verdict.ts";
import { type CommandFailure, EXIT_CODES, type FailureCode } from "../../command/failure.ts";
import type { LoadCounters } from "../load/load.ts";
import type { Monitor } from "../monitor/monitor.ts";
import type { TestnetOptions } from "../options/options.ts";
import type { KillOneReport } from "../run/kill_one.ts";
import { clusterChecksOf } from "./cluster_checks.ts";
import type { NamedViolation } from "./failures.ts";

/** What a run collects for its verdict. */
export interface Evidence {
  starts: number;
  buildersKilled: number;
  /** TN3: missing transactions that the victim of `--kill-one` may have taken with it. */
  excused: number;
  /** The victim of `--kill-one` has voted and led a final block again. */
  hasParticipated: boolean;
  /** The user has ended the run. */
  isInterrupted: boolean;
  /** The final checks have run to their end. */
  isConcluded: boolean;
  readonly checks: Check[];
  readonly violations: NamedViolation[];
}

/** What the verdict needs of a run that has ended. */
export interface EndedRun {
  readonly options: TestnetOptions;
  readonly failure: CommandFailure | undefined;
  readonly evidence: Evidence;
  readonly monitor: Monitor | undefined;
  readonly counters: LoadCounters | undefined;
  readonly sealedCounters: LoadCounters | undefined;
  readonly killOne: KillOneReport | undefined;
  readonly builders?: { readonly bids: number } | undefined;
  /** When all traffic had started. */
  readonly measuredFrom?: { readonly atMs: number } | undefined;
}

export interface RunOutcome {
  readonly verdict: Verdict;
  readonly exitCode: number;
  /** Undefined if the run is held or inconclusive. */
  readonly failure: { readonly code: FailureCode; readonly message: string } | undefined;
}

export const createEvidence = (): Evidence => ({
  starts: 0,
  buildersKilled: 0,
  excused: 0,
  hasParticipated: false,
  isInterrupted: false,
  isConcluded: false,
  checks: [],
  violations: [],
});

export function outcomeOf(result: EndedRun): RunOutcome {
  const { options, failure, evidence } = result;
  const asked = [...askedChecksOf(result), ...fruitlessOf(result), ...evidence.checks];
  // TV2: the user has chosen to end early, so what that cut short is no gap.
  const excused = asked.map((check) => (check.outcome === "unchecked" && evidence.isInterrupted ? { ...check, isRequired: false } : check));
  const checks = withViolations([...basicChecksOf(result), ...excused], evidence.violations);
  const verdict = verdictOf({ checks, faults: faultsOf(result) });
  const exitCode = verdict.outcome !== "violated" && failure !== undefined ? failure.exitCode : exitCodeOfVerdicts([verdict], options);
  return { verdict, exitCode, failure: failureWith(exitCode, failure, checks) };
}

function failureWith(exitCode: number, first: CommandFailure | undefined, checks: readonly Check[]): RunOutcome["failure"] {
  if (first?.exitCode === exitCode) return { code: first.code, message: first.message };
  const gravest = checks.find((check) => check.outcome === "violated" && EXIT_CODES[check.kind] === exitCode);
  return gravest?.outcome === "violated" ? { code: gravest.kind, message: `${gravest.name}: ${gravest.detail}` } : undefined;
}

function basicChecksOf({ options, monitor, counters, sealedCounters, evidence }: EndedRun): readonly Check[] {
  const { height = 0, comparedHeight = 0, comparedBlocks = 0 } = monitor?.agreement ?? {};
  return clusterChecksOf({
    validators: options.validators,
    finalBlocks: comparedBlocks + height - comparedHeight,
    comparedBlocks,
    starts: evidence.starts,
    excused: evidence.excused,
    submitted: options.load + options.sealed === 0 ? undefined : (counters?.submitted ?? 0) + (sealedCounters?.submitted ?? 0),
    unfinished: evidence.isConcluded ? undefined : "the run ended before its final checks",
  });
}

/** The checks that options have asked for. Those of a workload that has reported are in the evidence. */
function askedChecksOf({ options, evidence, measuredFrom }: EndedRun): readonly Check[] {
  const checks: Check[] = [];
  if (options.killOne) {
    const incomplete = evidence.hasParticipated ? undefined : "the run ended before the validator had voted and led a final block again";
    checks.push(
      checkOf({ name: "participation", count: Number(evidence.hasParticipated), unit: "validators", incomplete, isRequired: true }),
    );
  }
  if (options.modulePlans.length > 0 && measuredFrom === undefined)
    checks.push(checkOf({ name: "workload", count: 0, unit: "reports", incomplete: "the run ended before it ran", isRequired: true }));
  return checks;
}

/** VD7: the loads that were wholly refused, and builders that never bid. */
function fruitlessOf({ options, evidence, counters, sealedCounters, builders }: EndedRun): readonly Check[] {
  const checks: Check[] = [];
  for (const [name, load] of Object.entries({ load: counters, sealedLoad: sealedCounters })) {
    if (load === undefined || load.submitted === 0 || load.refused !== load.submitted) continue;
    const incomplete = `all ${load.refused} transactions were refused: ${[...load.refusals.keys()].join(", ")}`;
    checks.push(checkOf({ name, count: 0, unit: "final transactions", incomplete, isRequired: true }));
  }
  if (evidence.isConcluded && options.builderFile !== undefined && !options.noBids && builders?.bids === 0)
    checks.push(checkOf({ name: "bids", count: 0, unit: "bids", incomplete: "the file of --builder never bid", isRequired: true }));
  return checks;
}

function faultsOf({ options, killOne, evidence }: EndedRun): readonly FaultEffects[] {
  const effectsOf = (path: string, fault: string, count: number): FaultEffects => ({
    path,
    fault,
    count,
    unit: "kills",
    isOptional: count === 0 && evidence.isInterrupted,
    ...(count === 0 && { detail: "the run ended before it began" }),
  });
  return [
    ...(options.killOne ? [effectsOf("--kill-one", `kill validator ${options.validators - 1}`, killOne === undefined ? 0 : 1)] : []),
    ...(options.killBuilders ? [effectsOf("--kill-builders", "kill all builders", evidence.buildersKilled)] : []),
  ];
}
