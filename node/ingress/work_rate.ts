/** Estimates the chain's marginal throughput, from: block time = time of an empty block + work / `perMs`. Only the second term is a reason
 *  to reject clients. It is measured only during a backlog, since an idle chain waits for its clients. Time is an argument.
 *
 *  Proposers with less than a third of the weight cannot lower the estimate, neither by slow blocks nor by quick empty ones (W10). */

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
  /** The validator that this time is attributed to. */
  readonly proposer: number;
}

export interface WorkRateOptions {
  /** The length of the sliding window. */
  readonly windowMs: number;
  /** The initial estimate and its floor: admitting less would lower the measured rate, and admission could close for ever. */
  readonly perSecondMin: number;
  /** Times are averaged over about so many blocks, because two that become final close together say nothing about an empty one. */
  readonly blocksAveraged: number;
  /** A proposer's share of the total weight, from 0 to 1. */
  readonly weightShareOf: (proposer: number) => number;
}

/** The samples of one proposer in the window, added up. */
interface Turns {
  readonly share: number;
  count: number;
  work: number;
  ms: number;
  shortestMs: number;
}

/** The estimated time of an empty block falls quickly towards shorter samples, and rises slowly otherwise. */
const FALL = 1 / 4;
const RISE = 1 / 1_024;
/** Caps the fixed part of the block time, which cannot be separated from the rest when all blocks are alike. */
const EMPTY_PART_MAX = 0.7;

export function createWorkRate(options: WorkRateOptions): WorkRate {
  const { windowMs, perSecondMin, blocksAveraged } = options;
  const perMsMin = perSecondMin / 1_000;
  const samples: FinalBlocks[] = [];
  const sum = { count: 0, work: 0, ownWork: 0, ms: 0 };
  let recentMs: number | undefined;
  let emptyMs: number | undefined;
  let perMs = perMsMin;

  function add({ count, work, ownWork, ms }: FinalBlocks, sign: 1 | -1): void {
    sum.count += sign * count;
    sum.work += sign * work;
    sum.ownWork += sign * ownWork;
    sum.ms += sign * ms;
  }

  return {
    get perMs() {
      return perMs;
    },
    get blockMs() {
      return sum.count === 0 ? 0 : sum.ms / sum.count;
    },
    get ownPart() {
      return sum.work > 0 ? Math.max(0, sum.ownWork) / sum.work : 0;
    },
    note(blocks) {
      samples.push(blocks);
      add(blocks, 1);
      for (let oldest = samples[0]; oldest !== undefined && sum.ms - oldest.ms >= windowMs; oldest = samples[0]) {
        samples.shift();
        add(oldest, -1);
      }
      const proposers = turnsOf(samples, options);
      // A sample counts as no shorter than a third of the weight has achieved. The negation turns the largest value into the smallest.
      const eachMs = Math.max(blocks.ms / blocks.count, -reachedByAThird(proposers, ({ shortestMs }) => -shortestMs));
      recentMs = recentMs === undefined ? eachMs : recentMs + (eachMs - recentMs) / blocksAveraged;
      emptyMs = emptyMs === undefined ? recentMs : emptyMs + (recentMs < emptyMs ? FALL : RISE) * (recentMs - emptyMs);
      const ms = countedMsOf(proposers);
      const emptyPart = Math.min(EMPTY_PART_MAX, (sum.count * emptyMs) / ms);
      // throughput = work / (time − the part of it that empty blocks would have taken anyway).
      perMs = Math.max(perMsMin, sum.work / (ms * (1 - emptyPart)));
    },
  };
}

/** A proposer's share of the total weight; 0 if it proposed in an earlier epoch, and the set no longer has its index. */
export function weightShareOf(validators: readonly { readonly weight: number }[], proposer: number): number {
  return (validators[proposer]?.weight ?? 0) / validators.reduce((sum, { weight }) => sum + weight, 0);
}

function turnsOf(samples: readonly FinalBlocks[], { weightShareOf }: WorkRateOptions): readonly Turns[] {
  const byProposer = new Map<number, Turns>();
  for (const { proposer, count, work, ms } of samples) {
    const turns = byProposer.get(proposer) ?? { share: weightShareOf(proposer), count: 0, work: 0, ms: 0, shortestMs: ms };
    byProposer.set(proposer, turns);
    turns.count += count;
    turns.work += work;
    turns.ms += ms;
    turns.shortestMs = Math.min(turns.shortestMs, ms / count);
  }
  return [...byProposer.values()];
}

/** A proposer's blocks count for no more time than others need for as many blocks or for as much work, whichever is longer (W10). */
function countedMsOf(proposers: readonly Turns[]): number {
  const blockMs = reachedByAThird(proposers, ({ ms, count }) => ms / count);
  const workMs = reachedByAThird(proposers, ({ ms, work }) => ms / Math.max(1, work));
  return proposers.reduce((sum, { count, work, ms }) => sum + Math.min(ms, Math.max(count * blockMs, work * workMs)), 0);
}

/** The largest value that proposers with more than a third of the weight reach. A window may hold too few of them, and then more than
 *  half of the weight in it is enough. */
function reachedByAThird(proposers: readonly Turns[], measure: (turns: Turns) => number): number {
  const needed = Math.min(1 / 3, proposers.reduce((sum, { share }) => sum + share, 0) / 2);
  let value = 0;
  let reached = 0;
  for (const turns of proposers.toSorted((left, right) => measure(right) - measure(left))) {
    value = measure(turns);
    reached += turns.share;
    if (reached > needed) break;
  }
  return value;
}
