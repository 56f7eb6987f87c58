/** The order in which the transactions of a sealed lane run. A sender can seal again and again until its id suits it, and a leader can vary and choose
 *  lists: nothing that either knows before the block is final may decide between equals.
 *
 *  LN8 from rules 2 on, a lane runs by group (LN2), then by fee class, highest first; equals are drawn by lot with the seeds that the lane was opened with. Every
 *  ciphertext has one opening (docs/sealing.md), and nobody reads it before the lane's place is final: so each validator draws the same, and whoever does
 *  not know all seeds of a lane cannot try. Who wants two lots pays two fees. */

import { sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes } from "../../types/bytes.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { isSameEntry, type ListEntry } from "../../types/sealing/envelope.ts";
import { type Opening, SEALING_SIZES } from "../../types/sealing/sealing.ts";
import { drawOf, type EntryList } from "./lane.ts";

const NO_SEED = new Uint8Array(SEALING_SIZES.seed);

/** Positions of the lane in the order in which they run. */
export function orderOfExecution(input: {
  /** As the envelopes have it, in the block's order. */
  readonly lane: readonly ListEntry[];
  readonly lists: readonly EntryList[];
  /** What shows each transaction's content, in the same order. */
  readonly openings: readonly Opening[];
  /** f + 1. */
  readonly threshold: number;
}): readonly number[] {
  const { lane, lists, openings, threshold } = input;
  assert(openings.length === lane.length, "LN8: a lane runs when all of it is open");
  const lot = sha256(concatBytes(openings.map((opening) => (opening.type === "seed" ? opening.seed : NO_SEED))));
  const counts = listCounts(lane, lists);
  const ranks = lane.map(({ id, feeClass }, position) => {
    return { position, feeClass, isFirstGroup: (counts.get(id) ?? 0) >= threshold, draw: drawOf(lot, id) };
  });
  ranks.sort(
    (left, right) =>
      Number(right.isFirstGroup) - Number(left.isFirstGroup) || right.feeClass - left.feeClass || (left.draw < right.draw ? -1 : 1),
  );
  return ranks.map(({ position }) => position);
}

/** Lists that describe each transaction truly. */
function listCounts(lane: readonly ListEntry[], lists: readonly EntryList[]): ReadonlyMap<TransactionHash, number> {
  const byId = new Map(lane.map((entry) => [entry.id, entry]));
  const counts = new Map<TransactionHash, number>();
  for (const { entries } of lists) {
    for (const entry of entries) {
      const known = byId.get(entry.id);
      if (known !== undefined && isSameEntry(known, entry)) counts.set(entry.id, (counts.get(entry.id) ?? 0) + 1);
    }
  }
  return counts;
}
