/** The execution order of a sealed lane. A sender can grind its transaction id and a leader can vary the lists, so nothing that either
 *  knows before finality may break ties.
 *  LN8 From rules 2 on, a lane runs by group (LN2), then by fee class, highest first. Ties are shuffled with the seeds that decrypted the
 *  lane. Each ciphertext has one decryption result (crypto/SEALING.md), which nobody can read before the block is final. So all
 *  validators get the same order, and nobody can grind it without knowing all seeds. A second chance in the draw costs a second fee. */

import { sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes } from "../../types/bytes.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { isSameEntry, type ListEntry } from "../../types/sealing/envelope.ts";
import { type DecryptionResult, SEALING_SIZES } from "../../types/sealing/sealing.ts";
import { drawOf, type EntryList } from "./lane.ts";

const NO_SEED = new Uint8Array(SEALING_SIZES.seed);

/** Positions of the lane in the order in which they run. */
export function orderOfExecution(input: {
  /** The entries as derived from the envelopes, in block order. */
  readonly lane: readonly ListEntry[];
  readonly lists: readonly EntryList[];
  /** The decryption result of each transaction, in the same order. */
  readonly openings: readonly DecryptionResult[];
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

/** For each transaction, the number of lists that describe it correctly. */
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
