/** Estimates the chain's marginal throughput. A block takes a fixed time even when empty, plus time for its transactions, and only the
 *  second part is a reason to reject clients. It is measured only during a backlog, since an idle chain waits for its clients. The time
 *  is an argument. */

export interface WorkRate {
  /** The work that adds one millisecond. */
  readonly perMs: number;
  /** Our clients' share of all finalized work. */
  readonly ownPart: number;
  /** The mean time between final blocks; 0 before the first backlog. */
  readonly blockMs: number;
  note(blocks: FinalBlocks): void;
}

/** Blocks that became final together, while there was a queue. */
export interface FinalBlocks {
  readonly count: number;
  readonly work: number;
  readonly ownWork: number;
  /** The time since the previous sample, or since the backlog began. */
  readonly ms: number;
}

/** The estimated time of an empty block falls quickly towards shorter samples, and rises slowly otherwise. */
const FALL = 1 / 4;
const RISE = 1 / 1_024;
/** Caps the fixed part of the block time, which cannot be separated from the rest when all blocks are alike. */
const EMPTY_PART_MAX = 0.7;

/** `windowMs` is the length of the sliding window. `perSecondMin` is the initial estimate and its floor: admitting less would lower the
 *  measured rate, and admission could close for ever. Times are averaged over about `blocksAveraged` blocks, because two blocks that
 *  become final close together say nothing about the time of an empty one. */
export function createWorkRate(options: {
  readonly windowMs: number;
  readonly perSecondMin: number;
  readonly blocksAveraged: number;
}): WorkRate {
  const { windowMs, perSecondMin, blocksAveraged } = options;
  const perMsMin = perSecondMin / 1_000;
  const samples: FinalBlocks[] = [];
  const sum = { count: 0, work: 0, ownWork: 0, ms: 0 };
  let recentMs: number | undefined;
  let emptyMs: number | undefined;

  function add({ count, work, ownWork, ms }: FinalBlocks, sign: 1 | -1): void {
    sum.count += sign * count;
    sum.work += sign * work;
    sum.ownWork += sign * ownWork;
    sum.ms += sign * ms;
  }

  return {
    get perMs() {
      if (sum.ms === 0) return perMsMin;
      const emptyPart = Math.min(EMPTY_PART_MAX, (sum.count * (emptyMs ?? 0)) / sum.ms);
      return Math.max(perMsMin, sum.work / (sum.ms * (1 - emptyPart)));
    },
    get blockMs() {
      return sum.count === 0 ? 0 : sum.ms / sum.count;
    },
    get ownPart() {
      return sum.work > 0 ? Math.max(0, sum.ownWork) / sum.work : 0;
    },
    note(blocks) {
      const eachMs = blocks.ms / blocks.count;
      recentMs = recentMs === undefined ? eachMs : recentMs + (eachMs - recentMs) / blocksAveraged;
      emptyMs = emptyMs === undefined ? recentMs : emptyMs + (recentMs < emptyMs ? FALL : RISE) * (recentMs - emptyMs);
      samples.push(blocks);
      add(blocks, 1);
      for (let oldest = samples[0]; oldest !== undefined && sum.ms - oldest.ms >= windowMs; oldest = samples[0]) {
        samples.shift();
        add(oldest, -1);
      }
    },
  };
}
