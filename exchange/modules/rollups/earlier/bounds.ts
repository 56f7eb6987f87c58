/** OR15: stores and reads the bound of a rollup's state in every version and revision. */

import type { RollupRecord } from "../api.ts";
import type { Context } from "../state/context.ts";
import { FREE_LEAVES } from "../wire/terms.ts";
import { earlierFreeLeavesOf, firstFuelSumOf } from "./wire_bounds.ts";

/** Gives a new rollup its row in `bounds`, and returns its first record. */
export function withBound({ api, changes, tables }: Context, rollup: number, record: RollupRecord): RollupRecord {
  if (!changes.boundedRollupState) return record;
  if (api.version === 1) return { ...record, queuedFuel: firstFuelSumOf(FREE_LEAVES), takenFuel: firstFuelSumOf(FREE_LEAVES) };
  tables.bounds.put({ rollup }, { freeLeaves: FREE_LEAVES });
  return record;
}

/** 0 for a rollup whose state has no bound. */
export const freeLeavesOf = ({ tables }: Context, rollup: number, record: RollupRecord): number =>
  tables.bounds.get({ rollup })?.freeLeaves ?? earlierFreeLeavesOf(record);
