/** Measures CPU, memory, views and fast blocks of each validator over an interval. Its counters start at zero when it restarts. */

import { createMemoryHistory, type MemoryHistory } from "./memory_trend.ts";
import type { ValidatorStatus } from "./rpc_shapes.ts";

export interface ValidatorUsage {
  readonly validator: number;
  /** CPU time as a fraction of one core, over the time it was watched. */
  readonly cpu: number;
  readonly memoryFirstBytes: number;
  readonly memoryLastBytes: number;
  readonly memory: Pick<MemoryHistory, "summary">;
}

export interface Usage {
  update(validator: number, status: ValidatorStatus, nowMs: number): void;
  /** Its next status is of a new process. */
  restarted(validator: number): void;
  readonly validators: readonly ValidatorUsage[];
  /** Mean CPU time that one validator spends on one view, in ms; undefined before the first view has passed. */
  readonly cpuMsPerView: number | undefined;
  /** Summed over the validators. Undefined while none of them has fast finality. */
  readonly fastFinality: ValidatorStatus["fastFinality"];
}

interface Sample {
  readonly atMs: number;
  readonly cpuMs: number;
  readonly view: number;
  readonly blocks: number;
  readonly fastBlocks: number;
}

interface Tally {
  last: Sample;
  watchedMs: number;
  cpuMs: number;
  views: number;
  readonly memoryFirstBytes: number;
  memoryLastBytes: number;
  readonly memory: MemoryHistory;
}

const NO_BLOCKS = { blocks: 0, fastBlocks: 0 };

export function createUsage(): Usage {
  const tallies = new Map<number, Tally>();
  let fast: { blocks: number; fastBlocks: number } | undefined;

  return {
    update(validator, status, nowMs) {
      const sample: Sample = { atMs: nowMs, cpuMs: status.cpuMs, view: status.view, ...(status.fastFinality ?? NO_BLOCKS) };
      if (status.fastFinality !== undefined) fast ??= { ...NO_BLOCKS };
      const tally = tallies.get(validator);
      if (tally === undefined) {
        const [bytes, memory] = [status.memoryBytes, createMemoryHistory()];
        memory.add(nowMs, bytes);
        tallies.set(validator, { last: sample, watchedMs: 0, cpuMs: 0, views: 0, memoryFirstBytes: bytes, memoryLastBytes: bytes, memory });
        return;
      }
      // The interval around a restart is not counted.
      if (sample.cpuMs >= tally.last.cpuMs && sample.blocks >= tally.last.blocks) {
        tally.watchedMs += sample.atMs - tally.last.atMs;
        tally.cpuMs += sample.cpuMs - tally.last.cpuMs;
        tally.views += Math.max(0, sample.view - tally.last.view);
        if (fast !== undefined) {
          fast.blocks += sample.blocks - tally.last.blocks;
          fast.fastBlocks += sample.fastBlocks - tally.last.fastBlocks;
        }
      }
      tally.last = sample;
      tally.memory.add(nowMs, status.memoryBytes);
      tally.memoryLastBytes = status.memoryBytes;
    },
    restarted: (validator) => tallies.get(validator)?.memory.restarted(),
    get validators() {
      const rows = [...tallies].sort(([left], [right]) => left - right);
      return rows.map(([validator, tally]) => ({
        validator,
        cpu: tally.watchedMs > 0 ? tally.cpuMs / tally.watchedMs : 0,
        memoryFirstBytes: tally.memoryFirstBytes,
        memoryLastBytes: tally.memoryLastBytes,
        memory: tally.memory,
      }));
    },
    get fastFinality() {
      return fast;
    },
    get cpuMsPerView() {
      let cpuMs = 0;
      let views = 0;
      for (const tally of tallies.values()) {
        cpuMs += tally.cpuMs;
        views += tally.views;
      }
      return views > 0 ? cpuMs / views : undefined;
    },
  };
}
