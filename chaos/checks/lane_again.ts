/** An independent model of a block's sealed lane and its execution order, derived from its inclusion lists and ancestors (LN1 to LN8 of
 *  engine/sealing/lane.ts and engine/sealing/lane_draw.ts). It walks the chain for each query and keeps no state. It is slow, and shares
 *  only types, limits and hashes with the product. */

import { listsRootOf, sha256 } from "../../crypto/hashes.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import type { ListEntry } from "../../types/sealing/envelope.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";
import type { SealedBlock } from "./sealed_blocks.ts";

/** Limits copied from the documentation, not imported from the product. */
const WINDOW_BLOCKS = 64;
/** An ordered transaction expires within this many heights, so ordered ids are remembered that long. */
export const EXPIRY_HEIGHTS_MAX = 1_024;
const LANE_MAX = 2_048;
const LANE_BYTES_MAX = 4 * 1024 * 1024;
const ENVELOPE_BYTES = 227 + 176;

interface Ranked {
  readonly entry: ListEntry;
  readonly count: number;
}

/** `below`: the blocks under this one, newest first, at least the last EXPIRY_HEIGHTS_MAX of them. */
export function laneAgain(given: {
  readonly height: number;
  readonly lists: readonly InclusionList[];
  readonly below: readonly SealedBlock[];
  /** f + 1. */
  readonly threshold: number;
  readonly rules: ProtocolRules;
  /** GW20: by size class, the entries that a ciphertext takes. Left out: no entries count. */
  readonly entriesByClass?: readonly number[];
}): readonly string[] {
  const { height, lists, below, threshold, rules } = given;
  const lot = rules === 1 ? "" : listsRootOf(lists);
  const ordered = orderedBelow(below);
  const ranked = [...descriptions(lists, height).values()].filter(({ entry }) => !ordered.has(entry.id));
  const ageOf = new Map(ranked.map(({ entry }) => [entry.id, firstListed(entry.id, height, below)]));
  ranked.sort((left, right) => {
    const byGroup = Number(right.count >= threshold) - Number(left.count >= threshold);
    if (byGroup !== 0) return byGroup;
    if (left.entry.feeClass !== right.entry.feeClass) return right.entry.feeClass - left.entry.feeClass;
    const byAge = (ageOf.get(left.entry.id) as number) - (ageOf.get(right.entry.id) as number);
    return byAge !== 0 ? byAge : drawn(lot, left.entry.id) < drawn(lot, right.entry.id) ? -1 : 1;
  });
  const lane: string[] = [];
  let bytes = 0;
  let entries = 0;
  for (const { entry } of ranked) {
    bytes += ENVELOPE_BYTES + 256 * 2 ** entry.sizeClass;
    entries += given.entriesByClass?.[entry.sizeClass] ?? 0;
    if (lane.length === LANE_MAX || bytes > LANE_BYTES_MAX || entries > 512) break;
    lane.push(entry.id);
  }
  return lane;
}

/** Rules 1 have no random tie-break. */
const drawn = (lot: string, id: string): string => (lot === "" ? id : toHex(sha256(fromHex(lot + id))));

/** LN8: the lane in execution order. `seeds`: the senders' sealing seeds in lane order; undefined where decryption fails. */
export function turnsAgain(given: {
  readonly height: number;
  readonly lists: readonly InclusionList[];
  readonly lane: readonly string[];
  readonly seeds: readonly (Uint8Array | undefined)[];
  readonly threshold: number;
}): readonly string[] {
  const { height, lists, lane, seeds, threshold } = given;
  const lot = toHex(sha256(fromHex(seeds.map((seed) => (seed === undefined ? "00".repeat(32) : toHex(seed))).join(""))));
  const described = descriptions(lists, height);
  const keys = lane.map((id) => {
    const { count = 0, entry } = described.get(id) ?? {};
    return { id, key: [count >= threshold ? 0 : 1, 200 - (entry?.feeClass ?? 0), drawn(lot, id)].join(" ") };
  });
  return keys.sort((left, right) => (left.key < right.key ? -1 : 1)).map(({ id }) => id);
}

/** The depth of the ancestor that ordered each id; 0 is the parent. */
export function orderedBelow(below: readonly SealedBlock[]): ReadonlyMap<string, number> {
  const depths = new Map<string, number>();
  for (const [depth, { lane }] of below.slice(0, EXPIRY_HEIGHTS_MAX).entries())
    for (const id of lane) if (!depths.has(id)) depths.set(id, depth);
  return depths;
}

/** LN1, LN5: for each id, the entry that most lists agree on; ties go to the lowest. */
function descriptions(lists: readonly InclusionList[], height: number): ReadonlyMap<string, Ranked> {
  const all = new Map<string, Map<string, { entry: ListEntry; count: number }>>();
  for (const { entries } of lists) {
    for (const entry of entries) {
      if (entry.expiryHeight < height || entry.expiryHeight > height + EXPIRY_HEIGHTS_MAX) continue;
      const ofId = all.get(entry.id) ?? new Map<string, { entry: ListEntry; count: number }>();
      all.set(entry.id, ofId);
      const words = `${entry.expiryHeight} ${entry.feeClass} ${entry.sizeClass}`;
      const same = ofId.get(words);
      if (same === undefined) ofId.set(words, { entry, count: 1 });
      else same.count += 1;
    }
  }
  const best = new Map<string, Ranked>();
  for (const [id, ofId] of all) {
    const [first] = [...ofId.values()].sort(
      (left, right) =>
        right.count - left.count ||
        left.entry.expiryHeight - right.entry.expiryHeight ||
        left.entry.feeClass - right.entry.feeClass ||
        left.entry.sizeClass - right.entry.sizeClass,
    );
    if (first !== undefined) best.set(id, first);
  }
  return best;
}

/** LN6: the height since which the ancestors have listed the id without a gap. The id must not be ordered by any of them. */
function firstListed(id: string, height: number, below: readonly SealedBlock[]): number {
  let since = height;
  for (const [depth, block] of below.entries()) {
    const entry = descriptions(block.lists, block.height).get(id)?.entry;
    if (depth === WINDOW_BLOCKS || entry === undefined || entry.expiryHeight <= block.height) break;
    since = block.height;
  }
  return Math.max(since, height - WINDOW_BLOCKS + 1, 0);
}
