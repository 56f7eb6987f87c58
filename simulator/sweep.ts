/** Runs many scenarios in sequence and aggregates the results. Counts and hashes depend only on the scenarios; wall time and rates do
 *  not. */

import type { Violation } from "../chaos/checks/checker.ts";
import type { JunitCase } from "../chaos/report/junit.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { type CoveragePoint, mergeCoverage, unreachedIn } from "../chaos/trace/coverage.ts";
import { type ApplicationChoice, applicationsOf, checkOperations } from "../chaos/verdict/operations.ts";
import { addUp } from "../chaos/verdict/totals.ts";
import { asOptional, exitCodeOfVerdicts, type InconclusiveChoice, isAccepted, type Verdict, verdictOf } from "../chaos/verdict/verdict.ts";
import { sha256 } from "../crypto/hashes.ts";
import { EXIT_CODES } from "../node/command/failure.ts";
import { asciiBytes, toHex } from "../types/bytes.ts";
import { failureWithoutRun, type RunOptions, type RunResult, runScenario, ScenarioError } from "./run.ts";

export interface SweepCase {
  /** "seed 7", or the file's name. */
  readonly name: string;
  readonly seed: number;
  readonly scenario: Scenario;
}

export interface SweepFailure {
  readonly case: SweepCase;
  readonly violation: Violation;
  readonly result: RunResult;
}

export interface SweepOptions extends RunOptions, InconclusiveChoice, ApplicationChoice {
  /** VD2: somebody wrote the scenario, so all of its faults must have an effect. Seeds only report theirs. */
  readonly isWritten?: boolean;
  readonly keepsCases?: boolean;
}

export interface Sweep {
  run(next: SweepCase): RunResult;
  verdictOf(result: RunResult): Verdict;
  /** Of all runs together. Several runs have their faults added up by unit. */
  readonly verdict: Verdict;
  readonly failures: readonly SweepFailure[];
  /** With `keepsCases`: every run, for JUnit. */
  readonly cases: readonly JunitCase[];
  readonly runs: number;
  readonly coverage: ReadonlyMap<CoveragePoint, number>;
  /** Points of interest that no run has reached. */
  readonly unreached: readonly CoveragePoint[];
  readonly exitCode: number;
  summary(wallMs: number): SweepSummary;
}

export interface SweepSummary {
  readonly type: "summary";
  readonly seeds: number;
  readonly passed: number;
  readonly failed: readonly {
    readonly seed: number;
    readonly name: string;
    readonly invariant: string;
    readonly kind: string;
    readonly detail: string;
  }[];
  readonly simulatedSeconds: number;
  readonly wallSeconds: number;
  readonly eventsPerSecond: number;
  readonly traceHash: string;
  readonly unreached: readonly string[];
  readonly verdict: Verdict;
}

export function createSweep(options: SweepOptions): Sweep {
  const failures: SweepFailure[] = [];
  const cases: JunitCase[] = [];
  let runs = 0;
  let simulatedMs = 0;
  let events = 0;
  let digest = "";
  let coverage: ReadonlyMap<CoveragePoint, number> = new Map();
  let totals: Omit<Verdict, "outcome"> = { checks: [], faults: [] };
  // One seed may well miss an operation, so seeds are checked for that together.
  const ofRun = (result: RunResult): Verdict => (options.isWritten === true ? withOperations(result, options) : asOptional(result));

  return {
    failures,
    get cases() {
      const operations = { name: "operations", seconds: 0, verdict: withOperations({ checks: [], faults: [] }, options) };
      return options.isWritten !== true && operations.verdict.outcome === "violated" ? [...cases, operations] : cases;
    },
    verdictOf: ofRun,
    get verdict() {
      return withOperations(totals, options);
    },
    get runs() {
      return runs;
    },
    get coverage() {
      return coverage;
    },
    get unreached() {
      return unreachedIn(coverage).map(({ point }) => point);
    },
    get exitCode() {
      return failures.length > 0 ? exitCodeOf(failures) : exitCodeOfVerdicts([this.verdict], options);
    },
    run(next) {
      const result = runOrCrash(next.scenario, { ...options, awaitsSuspended: options.isWritten });
      runs++;
      simulatedMs += result.simulatedMs;
      events += result.events;
      const { violation } = result;
      if (options.keepsCases === true)
        cases.push({ name: next.name, seconds: result.simulatedMs / 1_000, verdict: ofRun(result), violation });
      totals = runs === 1 ? result : addUp(totals, asOptional(result));
      digest = runs === 1 ? result.traceHash : toHex(sha256(asciiBytes(`${digest}${result.traceHash}`))).slice(0, 32);
      coverage = mergeCoverage(coverage, result.coverage);
      if (result.violation !== undefined) failures.push({ case: next, violation: result.violation, result });
      return result;
    },
    summary(wallMs) {
      const wallSeconds = wallMs / 1_000;
      const { verdict } = this;
      return {
        type: "summary",
        seeds: runs,
        passed: options.isWritten === true && !isAccepted(verdict, options) ? 0 : runs - failures.length,
        failed: failures.map(({ case: { seed, name }, violation: { invariant, kind, detail } }) => ({
          seed,
          name,
          invariant,
          kind,
          detail,
        })),
        simulatedSeconds: Math.round(simulatedMs / 1_000),
        wallSeconds: Math.round(wallSeconds * 100) / 100,
        eventsPerSecond: Math.round(events / Math.max(wallSeconds, 0.001)),
        // For several runs, a hash over their trace hashes in order.
        traceHash: digest,
        unreached: unreachedIn(coverage).map(({ point }) => point),
        verdict,
      };
    },
  };
}

function withOperations({ checks, faults }: Omit<Verdict, "outcome">, options: SweepOptions): Verdict {
  const { tally, isWritten } = options;
  const operations = tally === undefined ? [] : checkOperations(tally.summary(), applicationsOf(options));
  return (isWritten === true ? verdictOf : asOptional)({ checks: [...checks, ...operations], faults });
}

/** Reports an exception of the run itself as a violation with a seed, so that the sweep continues. */
export function runOrCrash(scenario: Scenario, options: RunOptions): RunResult {
  try {
    return runScenario(scenario, options);
  } catch (error) {
    if (error instanceof ScenarioError) throw error;
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return failureWithoutRun({ invariant: "noCrash", kind: "crash", atUs: 0, validators: [], detail: `The run itself failed: ${text}` });
  }
}

/** The most severe failure decides the exit code. */
export function exitCodeOf(failures: readonly Pick<RunResult, "violation">[]): number {
  const kinds = new Set(failures.map(({ violation }) => violation?.kind));
  if (kinds.has("safety")) return EXIT_CODES.safety;
  if (kinds.has("liveness")) return EXIT_CODES.liveness;
  return kinds.has("crash") ? EXIT_CODES.crash : EXIT_CODES.ok;
}
