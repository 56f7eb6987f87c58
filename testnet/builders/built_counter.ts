/** Counts final blocks by builder. Each height counts once, whichever validator reports it first. */

import type { BlockSummary } from "../monitor/rpc_shapes.ts";

export interface BuiltCounts {
  /** Blocks by the builder's account. */
  readonly byBuilder: ReadonlyMap<string, number>;
  readonly bySelf: number;
  readonly paid: bigint;
  readonly bundleTransactions: number;
  /** Views that left no block. */
  readonly lostViews: number;
  /** The last height counted. */
  readonly height: number;
}

export interface BuiltCounter {
  /** Starts counting after this height. */
  beginAfter(height: number): void;
  /** Takes blocks in height order. Skips those that are counted already, follow a gap, or are not executed yet. */
  add(blocks: readonly BlockSummary[]): void;
  /** Resets the counts and continues with the next height. */
  reset(): void;
  readonly counts: BuiltCounts;
}

const NOTHING = { bySelf: 0, paid: 0n, bundleTransactions: 0, lostViews: 0 } as const;

export function createBuiltCounter(): BuiltCounter {
  let byBuilder = new Map<string, number>();
  let totals: Omit<BuiltCounts, "byBuilder" | "height"> = NOTHING;
  let last = { height: 0, view: 0 };

  return {
    beginAfter(height) {
      last = { height, view: 0 };
    },
    add(blocks) {
      for (const { height, view, stateRoot, builder, paid, bundleTransactions } of blocks) {
        if (height !== last.height + 1 || stateRoot === undefined) continue;
        if (builder !== undefined) byBuilder.set(builder, (byBuilder.get(builder) ?? 0) + 1);
        totals = {
          bySelf: totals.bySelf + (builder === undefined ? 1 : 0),
          paid: totals.paid + paid,
          bundleTransactions: totals.bundleTransactions + bundleTransactions,
          lostViews: totals.lostViews + (view - last.view - 1),
        };
        last = { height, view };
      }
    },
    reset() {
      byBuilder = new Map();
      totals = NOTHING;
    },
    get counts() {
      return { ...totals, byBuilder, height: last.height };
    },
  };
}
