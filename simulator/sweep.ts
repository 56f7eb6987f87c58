/** Adds up the runs of a family of seeds, or of one written scenario. Counts and hashes depend only on the runs and their order; wall
 *  time and rates do not. A run arrives as plain data, since another thread may have made it (SIM12). */

import type { Violation } from "../chaos/checks/checker.ts";
import { createTally, type TallySummary } from "../chaos/modules/tally.ts";
import type { JunitCase } from "../chaos/report/junit.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { type CoveragePoint, mergeCoverage, unreachedIn } from "../chaos/trace/coverage.ts";
import { type ApplicationChoice, applicationsOf, checkOperations, checkOperationsOfSeeds } from "../chaos/verdict/operations.ts";
import { addUp, addUpWritten } from "../chaos/verdict/totals.ts";
import {
  asOptional,
  exitCodeOfVerdicts,
  type InconclusiveChoice,
  isAccepted,
  mergeChecks,
  type Verdict,
  verdictOf,
} from "../chaos/verdict/verdict.ts";
import { EXIT_CODES } from "../command/failure.ts";
import { sha256 } from "../crypto/hashes.ts";
import { asciiBytes, toHex } from "../types/bytes.ts";
import { failureWithoutRun, type RunOptions, type RunResult, runScenario, ScenarioError } from "./run.ts";

export interface SweepCase {
  /** "seed 7", or the file's name. */
  readonly name: string;
  readonly seed: number;
  readonly scenario: Scenario;
  /** What `--scenario` has named. Absent for a drawn seed. */
  readonly file?: string;
  /** DM16: the search has found its failure with what it kept from the seeds before. */
  readonly needsEarlierSeeds?: boolean;
}

export interface SweepRun extends Omit<RunResult, "violations" | "violatingEvent"> {
  readonly violatingEventText: string | undefined;
  readonly operations: TallySummary;
}

export interface SweepFailure {
  readonly case: SweepCase;
  readonly violation: Violation;
}

export interface SweepOptions extends InconclusiveChoice, ApplicationChoice {
  /** VD2: somebody wrote this scenario, so each of its faults must have an effect in some run. Drawn seeds only report theirs. */
  readonly file?: string | undefined;
  /** The written scenario runs once, so that its run and the sweep have one verdict. */
  readonly isSingle?: boolean;
  /** They are listed even if they never run. */
  readonly expectedOperations?: readonly string[];
  readonly keepsCases?: boolean;
}

type Parts = Omit<Verdict, "outcome">;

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

export class Sweep {
  readonly options: SweepOptions;
  readonly failures: SweepFailure[] = [];
  readonly #cases: JunitCase[] = [];
  readonly #tally = createTally();
  #totals: Parts = { checks: [], faults: [] };
  last: SweepCase | undefined;
  runs = 0;
  simulatedMs = 0;
  events = 0;
  /** For several runs, a hash over their trace hashes in order. */
  traceHash = "";
  coverage: ReadonlyMap<CoveragePoint, number> = new Map();

  constructor(options: SweepOptions) {
    this.options = options;
    for (const name of options.expectedOperations ?? []) this.#tally.expectOperation(name);
  }

  add(next: SweepCase, run: SweepRun): void {
    const { violation } = run;
    this.last = next;
    this.runs++;
    this.simulatedMs += run.simulatedMs;
    this.events += run.events;
    this.#tally.add(run.operations);
    if (this.runs === 1) this.#totals = run;
    else this.#totals = this.options.file === undefined ? addUp(this.#totals, asOptional(run)) : addUpWritten(this.#totals, run);
    this.traceHash = this.runs === 1 ? run.traceHash : chained(this.traceHash, run.traceHash);
    this.coverage = mergeCoverage(this.coverage, run.coverage);
    if (this.options.keepsCases === true)
      this.#cases.push({ name: next.name, seconds: run.simulatedMs / 1_000, verdict: this.verdictOf(run), violation });
    if (violation !== undefined) this.failures.push({ case: next, violation });
  }

  /** Of one run. One of many seeds may well miss an operation or a fault, so seeds are checked for that together. */
  verdictOf(run: Parts): Verdict {
    return this.options.isSingle === true ? this.#withOperations(run) : asOptional(run);
  }

  /** Of all runs together. */
  get verdict(): Verdict {
    return this.#withOperations(this.#totals);
  }

  get operations(): TallySummary {
    return this.#tally.summary();
  }

  /** With `keepsCases`: every run for JUnit, and one more case if the seeds fail only together. */
  get cases(): readonly JunitCase[] {
    const { file, isSingle } = this.options;
    const together =
      file === undefined
        ? { name: "operations", seconds: 0, verdict: this.#withOperations({ checks: [], faults: [] }) }
        : { name: `${file}, all seeds`, seconds: 0, verdict: this.verdict };
    const isShown = isSingle === true || together.verdict.outcome === "held" || (file !== undefined && this.failures.length > 0);
    return isShown ? this.#cases : [...this.#cases, together];
  }

  /** In runs. Seeds have no run to blame for what fails only in all of them together, which counts as one more failure. */
  get counts(): Readonly<Record<"passed" | "failed" | "inconclusive", number>> {
    const { verdict, runs, failures, options } = this;
    if (verdict.outcome === "violated")
      return { passed: options.isSingle === true ? 0 : runs - failures.length, failed: Math.max(1, failures.length), inconclusive: 0 };
    return isAccepted(verdict, options) ? { passed: runs, failed: 0, inconclusive: 0 } : { passed: 0, failed: 0, inconclusive: runs };
  }

  #withOperations({ checks, faults }: Parts): Verdict {
    const isDrawn = this.options.file === undefined;
    const operations = (isDrawn ? checkOperationsOfSeeds : checkOperations)(this.operations, applicationsOf(this.options));
    const own = isDrawn ? asOptional({ checks, faults }) : { checks, faults };
    return verdictOf({ checks: [...own.checks, ...operations], faults: own.faults });
  }
}

/** Of all sweeps of a command, which has at least one. */
export function summaryOf(sweeps: readonly Sweep[], wallMs: number): SweepSummary {
  const sumOf = (of: (sweep: Sweep) => number): number => sweeps.reduce((sum, sweep) => sum + of(sweep), 0);
  const wallSeconds = wallMs / 1_000;
  return {
    type: "summary",
    seeds: sumOf(({ runs }) => runs),
    passed: sumOf(({ counts }) => counts.passed),
    failed: sweeps
      .flatMap(({ failures }) => failures)
      .map(({ case: { seed, name }, violation: { invariant, kind, detail } }) => ({ seed, name, invariant, kind, detail })),
    simulatedSeconds: Math.round(sumOf(({ simulatedMs }) => simulatedMs) / 1_000),
    wallSeconds: Math.round(wallSeconds * 100) / 100,
    eventsPerSecond: Math.round(sumOf(({ events }) => events) / Math.max(wallSeconds, 0.001)),
    traceHash: sweeps.map(({ traceHash }) => traceHash).reduce(chained),
    unreached: unreachedIn(sweeps.map(({ coverage }) => coverage).reduce(mergeCoverage)).map(({ point }) => point),
    verdict: verdictOfAll(sweeps),
  };
}

export function exitCodeOfSweeps(sweeps: readonly Sweep[], choice: InconclusiveChoice): number {
  const failures = sweeps.flatMap((sweep) => sweep.failures);
  return failures.length > 0 ? exitCodeOf(failures) : exitCodeOfVerdicts([verdictOfAll(sweeps)], choice);
}

/** Each of several scenarios must be conclusive by itself, so their faults stay apart. */
function verdictOfAll(sweeps: readonly Sweep[]): Verdict {
  const [only] = sweeps;
  if (only !== undefined && sweeps.length === 1) return only.verdict;
  return verdictOf({
    checks: mergeChecks(sweeps.flatMap(({ verdict }) => verdict.checks)),
    faults: sweeps.flatMap(({ verdict, options }) => verdict.faults.map((each) => ({ ...each, path: `${options.file}: ${each.path}` }))),
  });
}

const chained = (before: string, next: string): string => toHex(sha256(asciiBytes(`${before}${next}`))).slice(0, 32);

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
