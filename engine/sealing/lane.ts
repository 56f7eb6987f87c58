/** Computes a block's sealed lane (its encrypted transactions) from its inclusion lists. Pure: the same lists give the same lane.
 *  LN1 An entry is ignored if an ancestor ordered it, or unless height <= expiry height <= height + SEALED_EXPIRY_HEIGHTS_MAX.
 *  LN2 Entries in at least `threshold` = f + 1 lists come first, then the others.
 *  LN3 Within each group: the higher fee class first, then the entry listed earlier, then by LN7.
 *  LN4 The lane ends at the first entry that does not fit; smaller entries do not overtake it.
 *  LN5 An id appears once. Conflicting descriptions are resolved before ranking: the one in more lists wins, then the one with the lower
 *  expiry height, fee class and size class.
 *  LN6 An entry's age starts at the first block of an unbroken run that lists the id without ordering it. Only the last LISTED_BLOCKS_MAX
 *  blocks count, so they suffice to recompute it.
 *  LN7 Rules 1 break ties by the smaller id, which a sender can grind. From rules 2 on, a random value derived from the lists breaks
 *  them. This matters only when not all entries fit; the execution order is drawn later (LN8, `lane_draw.ts`).
 *
 *  f Byzantine lists among n − f can: add any transaction to the second group; lift an entry of an honest list into the first group,
 *  where it takes up space if it pays more; start or prolong an age; misdescribe an entry that no more than f lists describe correctly.
 *  They cannot: remove an entry that f + 1 honest lists name, except by lifting higher-ranked entries of honest lists; put an entry that
 *  no honest list names before it; or reorder two such entries of different fee classes.
 *  The leader and f − 1 accomplices can grind their lists to bias the tie-break. They then choose which of several equal entries waits
 *  for the next block, where it comes first. */

import { sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes, toHex } from "../../types/bytes.ts";
import { hashToBytes } from "../../types/codec.ts";
import { Height, type TransactionHash } from "../../types/ids.ts";
import { LISTED_BLOCKS_MAX, SEALED_EXPIRY_HEIGHTS_MAX } from "../../types/limits.ts";
import { envelopeBytesOf, isSameEntry, type ListEntry } from "../../types/sealing/envelope.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";

/** Decoding guarantees that a list names each id at most once. The order of entries has no meaning. */
export type EntryList = Pick<InclusionList, "entries">;

/** For each id, the first height of the unbroken run of blocks that list it, as of some block. Used to rank the lanes of that block's
 *  children. */
export type FirstListed = ReadonlyMap<TransactionHash, Height>;

export interface SealedLaneInput {
  readonly lists: readonly EntryList[];
  /** The height of the block that the lane belongs to. */
  readonly height: Height;
  /** f + 1. */
  readonly threshold: number;
  /** Did an ancestor of the block order it? Asked once for each id. */
  readonly isOrdered: (id: TransactionHash) => boolean;
  /** The parent's `leftovers`. */
  readonly firstListed: FirstListed;
  /** `entriesOf`: how much of `count` a ciphertext of this size class takes (GW20). Left out: 1. */
  readonly capacity: { readonly count: number; readonly bytes: number; readonly entriesOf?: (sizeClass: number) => number };
  /** The tie-break seed: 32 bytes derived from the lists (LN7). Undefined under rules 1. */
  readonly lot: Uint8Array | undefined;
}

export interface SealedLaneOrder {
  readonly lane: readonly ListEntry[];
  /** Ages of the listed entries that were not ordered, for ranking the block's children (LN6). */
  readonly leftovers: FirstListed;
}

export function orderSealedLane(input: SealedLaneInput): SealedLaneOrder {
  const candidates = candidatesOf(input);
  const lane: ListEntry[] = [];
  let count = 0;
  let bytes = 0;
  for (const { entry } of candidates.toSorted(compareRanks(input))) {
    bytes += envelopeBytesOf(entry.sizeClass);
    count += input.capacity.entriesOf?.(entry.sizeClass) ?? 1;
    if (count > input.capacity.count || bytes > input.capacity.bytes) break;
    lane.push(entry);
  }
  const laneIds = new Set(lane.map(({ id }) => id));
  return { lane, leftovers: leftoversAmong(candidates, { height: input.height, laneIds }) };
}

/** Recomputes the `leftovers` (LN6) that `orderSealedLane` returned for a block whose lane is known. A block without lists has none,
 *  which breaks all runs. `isOrdered` may cover later blocks too; the result after the last of them is the same. */
export function leftoversOf(
  input: Omit<SealedLaneInput, "threshold" | "capacity" | "lot"> & { readonly laneIds: ReadonlySet<TransactionHash> },
): FirstListed {
  return leftoversAmong(candidatesOf(input), input);
}

interface Candidate {
  readonly entry: ListEntry;
  readonly listCount: number;
  readonly firstListed: Height;
}

interface Tally {
  readonly entry: ListEntry;
  listCount: number;
}

/** LN1, LN5: one candidate for each id, in no order. */
function candidatesOf(input: Pick<SealedLaneInput, "lists" | "height" | "isOrdered" | "firstListed">): Candidate[] {
  const { height } = input;
  const heightMin = Math.max(0, height - LISTED_BLOCKS_MAX + 1);
  const candidates: Candidate[] = [];
  for (const [id, tallies] of talliesById(input.lists, height)) {
    if (input.isOrdered(id)) continue;
    const { entry, listCount } = tallies.reduce((best, other) => (compareTallies(other, best) < 0 ? other : best));
    const since = input.firstListed.get(id) ?? height;
    assert(since <= height, "LN6: an age begins at or before the block that is ranked with it");
    candidates.push({ entry, listCount, firstListed: Height.of(Math.max(since, heightMin)) });
  }
  return candidates;
}

/** Entries outside the expiry window are not tallied, so claiming a wrong expiry height cannot hide a transaction. */
function talliesById(lists: readonly EntryList[], height: Height): ReadonlyMap<TransactionHash, readonly Tally[]> {
  const byId = new Map<TransactionHash, Tally[]>();
  for (const { entries } of lists) {
    for (const entry of entries) {
      if (!isWithinWindow(entry, height)) continue;
      const tallies = byId.get(entry.id);
      const same = tallies?.find((tally) => isSameEntry(tally.entry, entry));
      if (same !== undefined) same.listCount++;
      else if (tallies !== undefined) tallies.push({ entry, listCount: 1 });
      else byId.set(entry.id, [{ entry, listCount: 1 }]);
    }
  }
  return byId;
}

/** LN5: negative when `left` is preferred. */
function compareTallies(left: Tally, right: Tally): number {
  return (
    right.listCount - left.listCount ||
    left.entry.expiryHeight - right.entry.expiryHeight ||
    left.entry.feeClass - right.entry.feeClass ||
    left.entry.sizeClass - right.entry.sizeClass
  );
}

/** The expiry check of LN1. An honest list never exceeds the upper bound, since its author admits transactions at a height not above the
 *  block's. */
function isWithinWindow(entry: ListEntry, height: Height): boolean {
  return entry.expiryHeight >= height && entry.expiryHeight <= height + SEALED_EXPIRY_HEIGHTS_MAX;
}

/** LN2, LN3, LN7. Ids differ, so no two candidates rank alike. */
function compareRanks({ threshold, lot }: Pick<SealedLaneInput, "threshold" | "lot">): (left: Candidate, right: Candidate) => number {
  const draws = new Map<TransactionHash, string>();
  const tieBreakOf = ({ entry: { id } }: Candidate): string => {
    if (lot === undefined) return id;
    const draw = draws.get(id) ?? drawOf(lot, id);
    draws.set(id, draw);
    return draw;
  };
  return (left, right) => {
    const group = Number(right.listCount >= threshold) - Number(left.listCount >= threshold);
    const rank = group || right.entry.feeClass - left.entry.feeClass || left.firstListed - right.firstListed;
    return rank || (tieBreakOf(left) < tieBreakOf(right) ? -1 : 1);
  };
}

/** The tie-break value of an id, as hex. The smaller one comes first. */
export function drawOf(lot: Uint8Array, id: TransactionHash): string {
  return toHex(sha256(concatBytes([lot, hashToBytes(id)])));
}

/** Sorted by id, so that equal leftovers are equal maps. */
function leftoversAmong(
  candidates: readonly Candidate[],
  { height, laneIds }: { readonly height: Height; readonly laneIds: ReadonlySet<TransactionHash> },
): FirstListed {
  const left = candidates.filter(({ entry }) => entry.expiryHeight > height && !laneIds.has(entry.id));
  left.sort((one, other) => (one.entry.id < other.entry.id ? -1 : 1));
  return new Map(left.map(({ entry, firstListed }) => [entry.id, firstListed]));
}
