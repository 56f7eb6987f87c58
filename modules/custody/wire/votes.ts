/** CU3, CU5: a witness's stored votes, and the sequence numbers of its free transactions (MK41). */

import { toHex } from "../../../types/bytes.ts";

/** A row of the table `votes`: the hashes of the entries after the first `count`. */
export interface Votes {
  readonly count: number;
  readonly hashes: Uint8Array;
  /** The highest entry on which the witness has voted since the last change of the list or repair. */
  readonly highest: number;
}

/** The hash that the witness has reported for this entry, if any. */
export function voteOn(votes: Votes | undefined, entry: number): string | undefined {
  if (votes === undefined) return undefined;
  const at = 32 * (entry - votes.count - 1);
  return at >= 0 && at < votes.hashes.length ? toHex(votes.hashes.subarray(at, at + 32)) : undefined;
}

/** Of a report that ends with this entry. */
export const reportSequenceOf = (lastEntry: number): number => 2 * lastEntry;
/** Of a signature of the withdrawal with this number. */
export const signatureSequenceOf = (number: number): number => 2 * number + 1;
