/** The sealed lane of a block as a function of its inclusion lists. Pure: whoever has the lists computes the same lane.
 *
 *  LN1 orderable: not ordered by an ancestor, and height <= expiry height <= height + SEALED_EXPIRY_HEIGHTS_MAX; others are as if not listed.
 *  LN2 entries in at least `threshold` = f + 1 lists come first, then the others. LN3 within each group: higher fee class first, then the
 *  one listed first, then as LN7 says. LN4 the lane ends at the first entry that does not fit: no size passes another one by.
 *  LN5 an id has one place. Two descriptions of it compete before anything is ranked: the one in more lists stays, then the one with the lower
 *  expiry height, fee class, size class. LN6 age: the first height of an unbroken run of blocks that list the id without ordering it,
 *  counted over the last LISTED_BLOCKS_MAX blocks, so that these blocks alone give it again. LN7 between equals, rules 1 take the smaller id, which a
 *  sender finds by sealing again and again; from rules 2 on, a lot decides that is fixed with the lists. It matters only where not all fit: in which order
 *  a lane runs is drawn later (LN8, `lane_draw.ts`).
 *
 *  What f lists that say what they like can do among n − f: name any transaction, which then stands in the second group; lift one that an
 *  honest list names into the first group, where it takes room if it pays more; start or prolong an age; describe falsely what no more lists
 *  than they describe truly. What they cannot do: remove an entry that f + 1 honest lists name, except by lifting what honest lists name and
 *  ranks before it; put one that no honest list names before it; change the order of two such entries of different fee classes. The leader and f − 1 friends
 *  can vary their lists until the lot suits them: then they choose who among equals waits for the next block, where it comes first. */

import { sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes, toHex } from "../../types/bytes.ts";
import { hashToBytes } from "../../types/codec.ts";
import { Height, type TransactionHash } from "../../types/ids.ts";
import { LISTED_BLOCKS_MAX, SEALED_EXPIRY_HEIGHTS_MAX } from "../../types/limits.ts";
import { envelopeBytesOf, isSameEntry, type ListEntry } from "../../types/sealing/envelope.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";

/** Each list names an id at most once; decoding has seen to that. Their order says nothing. */
export type EntryList = Pick<InclusionList, "entries">;

/** First height of the unbroken run that lists an id, after some block: what its children's lanes are ranked with. */
export type FirstListed = ReadonlyMap<TransactionHash, Height>;

export interface SealedLaneInput {
  readonly lists: readonly EntryList[];
  /** Of the block whose lane this is. */
  readonly height: Height;
  /** f + 1. */
  readonly threshold: number;
  /** Did an ancestor of the block order it? Asked once for each id. */
  readonly isOrdered: (id: TransactionHash) => boolean;
  /** Leftovers of the parent. */
  readonly firstListed: FirstListed;
  readonly capacity: { readonly count: number; readonly bytes: number };
  /** LN7: 32 bytes that follow from the lists; undefined: rules 1. */
  readonly lot: Uint8Array | undefined;
}

export interface SealedLaneOrder {
  readonly lane: readonly ListEntry[];
  /** LN6, for the block's children. */
  readonly leftovers: FirstListed;
}

export function orderSealedLane(input: SealedLaneInput): SealedLaneOrder {
  const candidates = candidatesOf(input);
  const lane: ListEntry[] = [];
  let bytes = 0;
  for (const { entry } of candidates.toSorted(compareRanks(input))) {
    bytes += envelopeBytesOf(entry.sizeClass);
    if (lane.length === input.capacity.count || bytes > input.capacity.bytes) break;
    lane.push(entry);
  }
  const laneIds = new Set(lane.map(({ id }) => id));
  return { lane, leftovers: leftoversAmong(candidates, { height: input.height, laneIds }) };
}

/** LN6 for a block whose lane is known: what `orderSealedLane` gave for it. A block without lists leaves nothing over: runs break there.
 *  `isOrdered` may know later blocks than this one; after the last of them, the result is the same. */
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

/** An entry outside of the window competes with none, so that claiming a wrong expiry height hides nothing. */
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

/** LN1, but for what was ordered. The upper bound meets no honest list: its maker admits by a height that is not above the block's. */
function isWithinWindow(entry: ListEntry, height: Height): boolean {
  return entry.expiryHeight >= height && entry.expiryHeight <= height + SEALED_EXPIRY_HEIGHTS_MAX;
}

/** LN2, LN3, LN7. Ids differ, so no two candidates rank alike. */
function compareRanks({ threshold, lot }: Pick<SealedLaneInput, "threshold" | "lot">): (left: Candidate, right: Candidate) => number {
  const draws = new Map<TransactionHash, string>();
  const placeOf = ({ entry: { id } }: Candidate): string => {
    if (lot === undefined) return id;
    const draw = draws.get(id) ?? drawOf(lot, id);
    draws.set(id, draw);
    return draw;
  };
  return (left, right) => {
    const group = Number(right.listCount >= threshold) - Number(left.listCount >= threshold);
    const rank = group || right.entry.feeClass - left.entry.feeClass || left.firstListed - right.firstListed;
    return rank || (placeOf(left) < placeOf(right) ? -1 : 1);
  };
}

/** What an id draws from a lot: smaller is first. Hex. */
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
