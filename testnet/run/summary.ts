/** The summary of a run, which is its last line with --json. Fields may be added, but never change their meaning. */

import { describeTally, type TallySummary } from "../../chaos/modules/tally.ts";
import { describeVerdict } from "../../chaos/verdict/describe.ts";
import { gapsOf, type Verdict } from "../../chaos/verdict/verdict.ts";
import { EXIT_CODES, type FailureCode } from "../../command/failure.ts";
import type { FinalityMode } from "../../types/modules/fast_finality.ts";
import type { BundleCounters } from "../builders/builders.ts";
import type { TransactionSource } from "../load/transactions.ts";
import type { ModuleReport } from "../modules/module_testnet.ts";
import { describeWorkload, type Workload } from "../modules/workload.ts";
import { type Histogram, percentile } from "../monitor/histogram.ts";
import { describeMemory, type MemoryTrend } from "../monitor/memory_trend.ts";
import type { Monitor } from "../monitor/monitor.ts";
import { describeWarmUp, type WarmUp } from "../monitor/warm_up.ts";
import type { AgreementCheck } from "../verdict/observed_agreement.ts";
import { type EndedRun, outcomeOf } from "../verdict/run_verdict.ts";
import type { CatchUp, KillOneReport } from "./kill_one.ts";

export interface Summary {
  readonly type: "summary";
  /** The exit code is 0. */
  readonly ok: boolean;
  readonly exitCode: number;
  readonly verdict: Verdict;
  /** With `--application` or `--module`: the results of its operations. */
  readonly operations: TallySummary | undefined;
  /** Undefined when ok or inconclusive. */
  readonly failure: { readonly code: FailureCode; readonly message: string } | undefined;
  readonly validators: number;
  readonly runtime: string;
  readonly application: string;
  /** From the start of this process to the first final block seen; null when there was none. */
  readonly firstFinalMs: number | null;
  readonly finalizedHeight: number;
  /** Final blocks that were compared across validators. */
  readonly blocks: number;
  readonly transactions: {
    readonly submitted: number;
    readonly finalized: number;
    readonly refused: number;
    /** Temporary refusals. Those transactions were submitted again. */
    readonly retried: number;
    /** Transactions that were due but not created, because validators or nonce windows were full. */
    readonly heldBack: number;
    /** Submitted, not refused, and not final when the run ended. */
    readonly unfinished: number;
  };
  readonly finalityMs: { readonly p50: number | null; readonly p99: number | null };
  /** As the validators report it. */
  readonly finality: FinalityMode;
  /** The fraction of blocks with transactions that were final in two delays. 0 without fast finality; with it, null without such blocks. */
  readonly fastShare: number | null;
  /** Undefined without --sealed. */
  readonly sealed: SealedSummary | undefined;
  /** Undefined without --builders. */
  readonly builders: BuildersSummary | undefined;
  /** Counts open transactions only. */
  readonly txPerSecond: number;
  readonly operationsPerSecond: number;
  readonly payloadMBPerSecond: number;
  /** Null if no block was compared. */
  readonly stateRootsEqual: boolean | null;
  readonly conflicts: number;
  readonly restarted: number;
  readonly killOne: Omit<KillOneReport, "catchUp"> | undefined;
  readonly catchUp: CatchUp | undefined;
  /** Mean over validators, in ms of CPU. */
  readonly cpuMsPerView: number | null;
  /** Fraction of one core, by validator. */
  readonly cpu: readonly number[];
  readonly memoryBytes: readonly ({ readonly first: number; readonly last: number } & MemoryTrend)[];
  /** Undefined without --workload. `startedMs` counts from the start of this process until all traffic ran. */
  readonly workload: (Workload & { readonly startedMs: number | null }) | undefined;
  /** Undefined without --warm-up. */
  readonly warmUp: WarmUp | undefined;
  /** How long the measurement ran. */
  readonly measuredMs: number;
}

/** Sealed transactions. `opened` ones had content that ran, whatever its operations' codes; `failed` ones paid and had none. */
export interface SealedSummary {
  readonly submitted: number;
  readonly ordered: number;
  readonly opened: number;
  readonly failed: number;
  readonly refused: number;
  readonly retried: number;
  readonly heldBack: number;
  /** Permanent and temporary refusals, by code. */
  readonly refusals: Readonly<Record<string, number>>;
  /** Submitted, not refused, and not executed when the run ended. */
  readonly unfinished: number;
  /** The time from arrival at a validator to finality. The next field has the time from finality to opening. */
  readonly finalityMs: { readonly p50: number | null; readonly p99: number | null };
  readonly openMs: { readonly p50: number | null; readonly p99: number | null };
  readonly perSecond: number;
  readonly operationsPerSecond: number;
  /** The time from the start of this process until the sealing key had a valid proof. */
  readonly keyReadyMs: number | null;
}

/** Measured from when all builders were registered and connected. */
export interface BuildersSummary {
  /** Blocks by the builder's account. */
  readonly blocksByBuilder: Readonly<Record<string, number>>;
  readonly blocksBySelf: number;
  /** The fraction of blocks that builders built, or null without blocks. With --kill-builders, only blocks before the kill count. */
  readonly builtShare: number | null;
  /** The bids of the builders that responded to the last poll. */
  readonly bids: number;
  /** Sum of the values, in the smallest unit of the fee asset. */
  readonly paid: string;
  readonly bidToProposalMs: { readonly p50: number | null; readonly p99: number | null };
  readonly bundles: {
    readonly submitted: number;
    readonly refused: number;
    readonly refusals: Readonly<Record<string, number>>;
    readonly transactionsIncluded: number;
  };
  /** With --kill-builders: the height of the kill, and what happened after it. */
  readonly killed: { readonly height: number; readonly blocksAfter: number; readonly viewsLostAfter: number } | undefined;
}

/** What the run knows of its builders. */
export interface BuildersResult {
  readonly bids: number;
  readonly bundles: BundleCounters;
  /** The transactions that the run sent to register builders. */
  readonly registrations: number;
  readonly killedAt: KilledAt | undefined;
}

/** The height at which all builders were killed, and the block counts until then. */
export interface KilledAt {
  readonly height: number;
  readonly lostViews: number;
  readonly blocks: number;
  readonly built: number;
}

/** What the run knows when it ends, however it ends. */
export interface RunResult extends EndedRun {
  readonly operations?: TallySummary;
  readonly warmUp?: WarmUp;
  readonly firstFinalMs: number | undefined;
  readonly source: TransactionSource | undefined;
  readonly keyReadyMs: number | undefined;
  readonly builders: BuildersResult | undefined;
  /** By module name. */
  readonly moduleReports?: ReadonlyMap<string, ModuleReport>;
  /** The interval over which rates are measured, and the transactions that became final in it. */
  readonly measured: { readonly ms: number; readonly transactions: number; readonly sealed: number };
}

export function summaryOf(result: RunResult): Summary {
  const { options, monitor } = result;
  const { verdict, exitCode, failure } = outcomeOf(result);
  const agreement = monitor?.agreement;
  const usage = monitor?.usage.validators ?? [];
  const perSecond = result.measured.ms > 0 ? (result.measured.transactions * 1_000) / result.measured.ms : 0;
  const source = result.source;
  const conflicts = conflictsIn(agreement, "block");
  const { catchUp, ...killOne } = result.killOne ?? { catchUp: undefined };
  return {
    type: "summary",
    ok: exitCode === EXIT_CODES.ok,
    exitCode,
    verdict,
    operations: result.operations,
    failure,
    validators: options.validators,
    runtime: options.runtime,
    application: options.application,
    firstFinalMs: result.firstFinalMs === undefined ? null : Math.round(result.firstFinalMs),
    finalizedHeight: agreement?.height ?? 0,
    blocks: agreement?.comparedBlocks ?? 0,
    transactions: transactionsOf(result),
    finalityMs: quantilesOf(monitor?.finality),
    ...fastShareOf(monitor),
    sealed: sealedOf(result),
    builders: buildersOf(result),
    ...Object.fromEntries([...(result.moduleReports ?? [])].map(([name, { summary }]) => [name, summary])),
    txPerSecond: rounded(perSecond, 1) ?? 0,
    operationsPerSecond: rounded(perSecond * (source?.operationsPerTransaction ?? 0), 1) ?? 0,
    payloadMBPerSecond: rounded((perSecond * (source?.meanBytes?.() ?? source?.transactionBytes ?? 0)) / 1e6, 3) ?? 0,
    stateRootsEqual: areRootsEqual(agreement),
    conflicts,
    restarted: result.killOne?.heightAtRestart === undefined ? 0 : 1,
    killOne: result.killOne === undefined ? undefined : (killOne as Omit<KillOneReport, "catchUp">),
    catchUp,
    cpuMsPerView: rounded(monitor?.usage.cpuMsPerView, 3),
    cpu: usage.map(({ cpu }) => rounded(cpu, 4) ?? 0),
    memoryBytes: usage.map((each) => ({ first: each.memoryFirstBytes, last: each.memoryLastBytes, ...each.memory.summary() })),
    workload: options.workload && { ...options.workload, startedMs: rounded(result.measuredFrom?.atMs, 0) },
    warmUp: result.warmUp && { ...result.warmUp, ms: Math.round(result.warmUp.ms) },
    measuredMs: Math.round(result.measured.ms),
  };
}

/** The summary for people. */
export function describeSummary(summary: Summary, moduleReports: ReadonlyMap<string, ModuleReport> = new Map()): string {
  const { transactions } = summary;
  const [headline, checked] = [headlineOf(summary), describeVerdict(summary.verdict)];
  // A run that never had a final block has measured nothing.
  if (summary.firstFinalMs === null) return [headline, ...(summary.failure === undefined ? checked : [])].join("\n");
  const roots = summary.stateRootsEqual === null ? "not compared" : summary.stateRootsEqual ? "equal" : "DIFFER";
  const lines = [
    headline,
    `  final height ${summary.finalizedHeight}; ${summary.blocks} blocks compared on ${summary.validators} validators (${summary.runtime}), ${summary.conflicts} conflicts, state roots ${roots}`,
    `  first final block after ${summary.firstFinalMs} ms`,
    `  transactions: ${transactions.submitted} submitted, ${transactions.finalized} final, ${transactions.refused} refused, ${transactions.unfinished} unfinished, ${transactions.heldBack} held back`,
    `  ${summary.txPerSecond} tx/s, ${summary.operationsPerSecond} operations/s, ${summary.payloadMBPerSecond} MB/s; finality p50 ${summary.finalityMs.p50 ?? "–"} ms, p99 ${summary.finalityMs.p99 ?? "–"} ms`,
  ];
  const { killOne, catchUp, sealed, builders, workload } = summary;
  if (summary.warmUp !== undefined) lines.push(`  ${describeWarmUp(summary.warmUp)}`);
  if (summary.finality === "fast")
    lines.push(`  fast finality: ${percentOf(summary.fastShare)} of the blocks with transactions were final in two message delays`);
  if (sealed !== undefined) {
    lines.push(
      `  sealed: ${sealed.submitted} submitted, ${sealed.ordered} ordered, ${sealed.opened} opened, ${sealed.failed} failed, ${sealed.refused} refused, ${sealed.unfinished} unfinished; ${sealed.perSecond}/s, ${sealed.operationsPerSecond} operations/s`,
      `  sealed finality p50 ${sealed.finalityMs.p50 ?? "–"} ms, p99 ${sealed.finalityMs.p99 ?? "–"} ms; opened p50 ${sealed.openMs.p50 ?? "–"} ms, p99 ${sealed.openMs.p99 ?? "–"} ms after that; key ready after ${sealed.keyReadyMs ?? "–"} ms`,
    );
  }
  if (builders !== undefined) lines.push(...describeBuilders(builders));
  if (workload !== undefined) lines.push(...describeWorkload(workload).map((line) => `  ${line}`));
  for (const [name, { text }] of moduleReports) lines.push(`  ${name}: ${text}`);
  if (killOne !== undefined) {
    const level = killOne.caughtUpMs === undefined ? "it did not catch up" : `level again ${killOne.caughtUpMs} ms after its restart`;
    lines.push(
      `  validator ${killOne.validator} was killed at height ${killOne.heightAtKill}; ${killOne.finalizedWhileDown ?? 0} blocks became final without it; ${level}${catchUp === undefined ? "" : ` (${catchUp.blocks} blocks at ${catchUp.blocksPerSecond}/s)`}`,
    );
  }
  const cpu = summary.cpu.map((fraction) => `${(100 * fraction).toFixed(1)} %`).join(", ");
  const memory = summary.memoryBytes.map(({ last }) => `${Math.round(last / 1e6)} MB`).join(", ");
  if (cpu !== "") lines.push(`  CPU of each validator: ${cpu}; memory: ${memory}`);
  for (const [validator, each] of summary.memoryBytes.entries())
    if (workload !== undefined || each.trend !== null) lines.push(`  memory of validator ${validator}: ${describeMemory(each)}`);
  if (summary.operations !== undefined) lines.push(...describeTally(summary.operations).map((line) => line.replace(/^/gm, "  ")));
  return [...lines, ...checked].join("\n");
}

export function headlineOf({ exitCode, failure, verdict }: Pick<Summary, "exitCode" | "failure" | "verdict">): string {
  if (failure !== undefined) return `FAILED (exit code ${exitCode}): ${failure.message}`;
  return verdict.outcome === "held" ? "OK" : `INCONCLUSIVE (exit code ${exitCode}): ${gapsOf(verdict)[0]}`;
}

function areRootsEqual(agreement: AgreementCheck | undefined): boolean | null {
  if (agreement !== undefined && agreement.divergences.length > 0) return false;
  return (agreement?.comparedBlocks ?? 0) > 0 ? true : null;
}

function fastShareOf(monitor: Monitor | undefined): Pick<Summary, "finality" | "fastShare"> {
  const counts = monitor?.usage.fastFinality;
  if (counts === undefined) return { finality: "standard", fastShare: 0 };
  return { finality: "fast", fastShare: counts.blocks === 0 ? null : rounded(counts.fastBlocks / counts.blocks, 4) };
}

const percentOf = (share: number | null): string => (share === null ? "–" : `${(100 * share).toFixed(1)} %`);

function sealedOf(result: RunResult): SealedSummary | undefined {
  const { options, monitor, sealedCounters, measured } = result;
  if (options.sealed === 0) return undefined;
  const { submitted = 0, refused = 0, retried = 0, heldBack = 0 } = sealedCounters ?? {};
  const { ordered, executed, failed } = monitor?.sealed ?? { ordered: 0, executed: 0, failed: 0 };
  const perSecond = measured.ms > 0 ? (measured.sealed * 1_000) / measured.ms : 0;
  return {
    submitted,
    ordered,
    opened: executed - failed,
    failed,
    refused,
    retried,
    heldBack,
    refusals: Object.fromEntries(sealedCounters?.refusals ?? []),
    unfinished: Math.max(0, submitted - refused - executed),
    finalityMs: quantilesOf(monitor?.sealedFinality),
    openMs: quantilesOf(monitor?.opening),
    perSecond: rounded(perSecond, 1) ?? 0,
    operationsPerSecond: rounded(perSecond * options.operationsPerTransaction, 1) ?? 0,
    keyReadyMs: rounded(result.keyReadyMs, 0),
  };
}

function describeBuilders(builders: BuildersSummary): readonly string[] {
  const { bundles, bidToProposalMs, killed } = builders;
  const shares = Object.entries(builders.blocksByBuilder).map(([account, count]) => `${count} by ${account.slice(0, 8)}`);
  const share = percentOf(builders.builtShare);
  const lines = [
    `  blocks: ${[...shares, `${builders.blocksBySelf} by their proposers`].join(", ")}; ${share} built${killed === undefined ? "" : " before they were killed"}; ${builders.bids} bids, ${builders.paid} paid; bid to proposal p50 ${bidToProposalMs.p50 ?? "–"} ms, p99 ${bidToProposalMs.p99 ?? "–"} ms`,
    `  bundles: ${bundles.submitted} submitted, ${bundles.refused} refused, ${bundles.transactionsIncluded} transactions of them included`,
  ];
  if (killed !== undefined) {
    lines.push(
      `  builders were killed at height ${killed.height}; ${killed.blocksAfter} blocks became final without them, ${killed.viewsLostAfter} views lost`,
    );
  }
  return lines;
}

function buildersOf({ options, builders, monitor }: RunResult): BuildersSummary | undefined {
  if (options.builders === 0) return undefined;
  const built = monitor?.built;
  const byBuilder = [...(built?.byBuilder ?? [])].sort(([left], [right]) => (left < right ? -1 : 1));
  const builtCount = byBuilder.reduce((total, [, count]) => total + count, 0);
  const bySelf = built?.bySelf ?? 0;
  const killedAt = builders?.killedAt;
  const withBuilders = killedAt ?? { built: builtCount, blocks: builtCount + bySelf };
  return {
    blocksByBuilder: Object.fromEntries(byBuilder),
    blocksBySelf: bySelf,
    builtShare: rounded(withBuilders.blocks === 0 ? undefined : withBuilders.built / withBuilders.blocks, 4),
    bids: builders?.bids ?? 0,
    paid: (built?.paid ?? 0n).toString(),
    bidToProposalMs: quantilesOf(monitor?.bidToProposal),
    bundles: {
      submitted: builders?.bundles.submitted ?? 0,
      refused: builders?.bundles.refused ?? 0,
      refusals: Object.fromEntries(builders?.bundles.refusals ?? []),
      transactionsIncluded: built?.bundleTransactions ?? 0,
    },
    killed:
      killedAt === undefined
        ? undefined
        : {
            height: killedAt.height,
            blocksAfter: builtCount + bySelf - killedAt.blocks,
            viewsLostAfter: (built?.lostViews ?? 0) - killedAt.lostViews,
          },
  };
}

function quantilesOf(histogram: Histogram | undefined): { readonly p50: number | null; readonly p99: number | null } {
  const quantile = (fraction: number) => (histogram === undefined ? undefined : percentile(histogram, fraction));
  return { p50: rounded(quantile(0.5), 1), p99: rounded(quantile(0.99), 1) };
}

function transactionsOf(result: RunResult): Summary["transactions"] {
  const { counters } = result;
  const submitted = counters?.submitted ?? 0;
  const refused = counters?.refused ?? 0;
  const finalized = Math.max(0, (result.monitor?.agreement.transactions ?? 0) - (result.builders?.registrations ?? 0));
  return {
    submitted,
    finalized,
    refused,
    retried: counters?.retried ?? 0,
    heldBack: counters?.heldBack ?? 0,
    unfinished: Math.max(0, submitted - refused - finalized),
  };
}

/** The number of heights at which validators disagree about the block or the state root. */
function conflictsIn(agreement: AgreementCheck | undefined, kind: "block" | "stateRoot"): number {
  const heights = (agreement?.divergences ?? []).filter((divergence) => divergence.kind === kind).map(({ height }) => height);
  return new Set(heights).size;
}

function rounded(value: number | undefined, digits: number): number | null {
  return value === undefined ? null : Math.round(value * 10 ** digits) / 10 ** digits;
}
