/** Estimates the chain's marginal throughput. A block takes a fixed time even when empty, plus time for its transactions, and only the
 *  second part is a reason to reject clients. It is measured only during a backlog, since an idle chain waits for its clients. The time
 *  is an argument. */

export interface WorkRate {
  /** The work that adds one millisecond. */
  readonly perMs: number;
  /** Our clients' share of all finalized work. */
  readonly ownPart: number;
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
 *  measured rate, and admission could close for ever. */
export function createWorkRate({ windowMs, perSecondMin }: { readonly windowMs: number; readonly perSecondMin: number }): WorkRate {
  const perMsMin = perSecondMin / 1_000;
  const samples: FinalBlocks[] = [];
  const sum = { count: 0, work: 0, ownWork: 0, ms: 0 };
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
    get ownPart() {
      return sum.work > 0 ? Math.max(0, sum.ownWork) / sum.work : 0;
    },
    note(blocks) {
      const eachMs = blocks.ms / blocks.count;
      emptyMs = emptyMs === undefined ? eachMs : emptyMs + (eachMs < emptyMs ? FALL : RISE) * (eachMs - emptyMs);
      samples.push(blocks);
      add(blocks, 1);
      for (let oldest = samples[0]; oldest !== undefined && sum.ms - oldest.ms >= windowMs; oldest = samples[0]) {
        samples.shift();
        add(oldest, -1);
      }
    },
  };
}
