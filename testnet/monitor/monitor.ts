/** Polls all validators for their status and, less often, their final blocks. Tracks who is up, the final height, and whether all agree.
 *  It only reads. */

import { messageOf } from "../../command/failure.ts";
import { type BuiltCounts, createBuiltCounter } from "../builders/built_counter.ts";
import { type AgreementCheck, createAgreementCheck } from "../verdict/observed_agreement.ts";
import { createHistogramAccumulator, EMPTY_HISTOGRAM, type Histogram, percentile, subtractHistograms } from "./histogram.ts";
import type { RpcClient } from "./rpc_client.ts";
import { BLOCKS_PER_REQUEST_MAX, type BlockSummary, fetchBlocks, fetchStatus, type ValidatorStatus } from "./rpc_shapes.ts";
import { createUsage, type Usage } from "./usage.ts";

export interface MonitorTarget {
  readonly validator: number;
  readonly rpc: string;
}

/** The result of polling every validator once. */
export interface ClusterSample {
  readonly atMs: number;
  /** The statuses of the validators that responded. */
  readonly statuses: ReadonlyMap<number, ValidatorStatus>;
  /** Why each of the others did not respond. */
  readonly silent: ReadonlyMap<number, string>;
  /** The highest final height of those that answered. */
  readonly finalHeight: number;
}

export interface Monitor {
  /** Ignores blocks up to this height, which belong to an earlier run. Call it before the first `takeBlocks`. */
  beginAfter(height: number): void;
  /** Asks every target for its status. */
  sample(): Promise<ClusterSample>;
  /** Fetches new final blocks and passes them to the agreement check. */
  takeBlocks(): Promise<void>;
  /** The validator restarted: its final blocks are compared anew. */
  restarted(validator: number): void;
  readonly agreement: AgreementCheck;
  /** The finality latency of open transactions since the last reset. */
  readonly finality: Histogram;
  /** The finality latency of sealed transactions. The next field has their time from finality to opening. */
  readonly sealedFinality: Histogram;
  readonly opening: Histogram;
  /** Counts sealed transactions, once for each block. */
  readonly sealed: SealedCounts;
  /** Who built the blocks since the last reset, each counted once. */
  readonly built: BuiltCounts;
  /** The time from a bid's arrival at the leader to the proposal that uses it, since the last reset. */
  readonly bidToProposal: Histogram;
  readonly usage: Usage;
  /** Latency over the samples since the last call, for the live line. */
  recentFinality(): { readonly p50Ms: number | undefined; readonly p99Ms: number | undefined };
  /** Resets latency and usage, so that start-up is not measured. */
  resetMeasures(): void;
}

export interface SealedCounts {
  /** Sealed transactions in final blocks, opened or not. */
  readonly ordered: number;
  /** Sealed transactions in blocks that some validator has executed. */
  readonly executed: number;
  /** The executed ones that paid their fee but had no content that could run. */
  readonly failed: number;
}

const STATUS_DEADLINE_MS = 2_000;
const BLOCKS_DEADLINE_MS = 10_000;
/** The most full pages of blocks fetched from one validator at a time. */
const BLOCK_ROUNDS_MAX = 50;

export function createMonitor(options: {
  readonly client: RpcClient;
  readonly validators: number;
  readonly targets: () => readonly MonitorTarget[];
  readonly nowMs: () => number;
}): Monitor {
  const agreement = createAgreementCheck(options.validators);
  const finality = createMeasure();
  const sealedFinality = createMeasure();
  const opening = createMeasure();
  const bidToProposal = createMeasure();
  const built = createBuiltCounter();
  let sealed = { executed: 0, failed: 0, height: 0 };
  /** Sealed transactions by height, in final blocks that some validator has not opened. Only heights above `sealed.height` count,
   *  because another validator may have executed the lower ones. */
  const unopened = new Map<number, number>();
  let recentMark: Histogram = EMPTY_HISTOGRAM;
  let usage = createUsage();

  async function sample(): Promise<ClusterSample> {
    const statuses = new Map<number, ValidatorStatus>();
    const silent = new Map<number, string>();
    const look = async (target: MonitorTarget): Promise<void> => {
      try {
        const status = await fetchStatus(options.client, target.rpc, STATUS_DEADLINE_MS);
        statuses.set(target.validator, status);
        agreement.skipTo(target.validator, status.oldestHeight ?? 1);
        finality.update(target.validator, status.finality);
        if (status.sealing !== undefined) {
          sealedFinality.update(target.validator, status.sealing.finality);
          opening.update(target.validator, status.sealing.opening);
          for (const block of status.sealing.unopened) if (block.height > sealed.height) unopened.set(block.height, block.sealedCount);
        }
        if (status.bidToProposal !== undefined) bidToProposal.update(target.validator, status.bidToProposal);
        usage.update(target.validator, status, options.nowMs());
      } catch (error) {
        silent.set(target.validator, messageOf(error));
      }
    };
    await Promise.all(options.targets().map(look));
    const finalHeight = Math.max(0, ...[...statuses.values()].map((status) => status.finalHeight));
    return { atMs: options.nowMs(), statuses, silent, finalHeight };
  }

  /** Counts the heights that no validator has reported before. */
  function countSealed(blocks: readonly BlockSummary[]): void {
    for (const { height, stateRoot, sealedCount, sealedFailed } of blocks) {
      if (height !== sealed.height + 1 || stateRoot === undefined) continue;
      sealed = { executed: sealed.executed + sealedCount, failed: sealed.failed + sealedFailed, height };
      unopened.delete(height);
    }
  }

  async function takeBlocksOf(target: MonitorTarget): Promise<void> {
    for (let round = 0; round < BLOCK_ROUNDS_MAX; round++) {
      const from = agreement.nextHeightOf(target.validator);
      const blocks = await fetchBlocks(options.client, target.rpc, from, BLOCKS_DEADLINE_MS);
      agreement.add(target.validator, blocks);
      countSealed(blocks);
      built.add(blocks);
      if (blocks.length < BLOCKS_PER_REQUEST_MAX || agreement.nextHeightOf(target.validator) === from) return;
    }
  }

  return {
    beginAfter(height) {
      agreement.beginAfter(height);
      built.beginAfter(height);
      sealed = { ...sealed, height };
    },
    sample,
    async takeBlocks() {
      // A validator that does not respond is asked again in the next round. After the last round, the caller sees what is missing.
      await Promise.allSettled(options.targets().map(takeBlocksOf));
    },
    restarted(validator) {
      agreement.recheck(validator);
      usage.restarted(validator);
    },
    agreement,
    get finality() {
      return finality.sinceReset;
    },
    get sealedFinality() {
      return sealedFinality.sinceReset;
    },
    get opening() {
      return opening.sinceReset;
    },
    get sealed() {
      const { executed, failed } = sealed;
      let ordered = executed;
      for (const count of unopened.values()) ordered += count;
      return { ordered, executed, failed };
    },
    get built() {
      return built.counts;
    },
    get bidToProposal() {
      return bidToProposal.sinceReset;
    },
    get usage() {
      return usage;
    },
    recentFinality() {
      const recent = subtractHistograms(finality.total, recentMark);
      recentMark = finality.total;
      return { p50Ms: percentile(recent, 0.5), p99Ms: percentile(recent, 0.99) };
    },
    resetMeasures() {
      for (const measure of [finality, sealedFinality, opening, bidToProposal, built]) measure.reset();
      usage = createUsage();
    },
  };
}

/** A histogram over all validators that can be reset. */
function createMeasure() {
  const accumulator = createHistogramAccumulator();
  let before: Histogram = EMPTY_HISTOGRAM;
  return {
    update: accumulator.update,
    reset: () => {
      before = accumulator.total;
    },
    get total() {
      return accumulator.total;
    },
    get sinceReset() {
      return subtractHistograms(accumulator.total, before);
    },
  };
}

/** Describes what each validator is waiting for, one line each, to explain a stalled cluster. */
export function describeWaiting(sample: ClusterSample): string[] {
  const lines: string[] = [];
  for (const [validator, status] of [...sample.statuses].sort(([left], [right]) => left - right)) {
    const why = status.whyNotFinal ?? `waits for: ${status.waitingFor}`;
    lines.push(`validator ${validator}: view ${status.view}, final height ${status.finalHeight}; ${why}`);
  }
  for (const [validator, reason] of sample.silent) lines.push(`validator ${validator}: no answer (${reason})`);
  return lines;
}
