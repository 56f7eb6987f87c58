/** CU3, CU5: a witness's stored votes, and the sequence numbers of its free transactions (MK41). */

import { toHex } from "../../../../types/bytes.ts";
import type { Approval } from "../api.ts";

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

/** The other free operations share the numbers from here on, which no log reaches. */
const OTHERS_FIRST = 2 ** 50;
export const voidSequenceOf = (number: number): number => OTHERS_FIRST + 4 * number;
export const quoteSequenceOf = (lastQuoteMs: number): number => OTHERS_FIRST + 4 * lastQuoteMs + 1;
export const stopSequenceOf = (round: number): number => OTHERS_FIRST + 8 * round + 2;
export const resumeSequenceOf = (round: number): number => OTHERS_FIRST + 8 * round + 6;
export const approvalSequenceOf = (progress: number): number => OTHERS_FIRST + 4 * progress + 3;

/** Whether a set of positions in the list, with one bit for each, has this one. */
export const hasPosition = (positions: number, position: number): boolean => position >= 0 && (positions & (1 << position)) !== 0;

export const isSameApproval = (left: Approval, right: Approval): boolean =>
  (["progress", "firstStep", "deficitMax", "unbacked"] as const).every((field) => left[field] === right[field]);
