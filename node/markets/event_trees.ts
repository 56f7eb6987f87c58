/** Trees over what markets leave behind: siblings of one event of a block, and of one entry of the list that has an entry for each height (X59). */

import { sha256 } from "../../crypto/hashes.ts";
import type { MarketEvents } from "../../storage/market_events.ts";
import { concatBytes } from "../../types/bytes.ts";
import { MARKET_EVENT_BYTES } from "../../types/market_event.ts";
import { EVENTS_DEPTH, HISTORY_DEPTH } from "../../types/market_proof.ts";

type Node = Uint8Array;

const hashPair = (left: Node, right: Node): Node => sha256(concatBytes([left, right]));

const ZERO: Node = new Uint8Array(32);
/** By depth: the root over nothing. */
const EMPTY: Node[] = [ZERO];
while (EMPTY.length <= HISTORY_DEPTH) EMPTY.push(hashPair(EMPTY.at(-1) as Node, EMPTY.at(-1) as Node));
const emptyAt = (depth: number): Node => EMPTY[depth] as Node;

/** Up to the list's depth, without its length. */
export function siblingsOfEvent(events: Uint8Array, index: number): readonly Node[] {
  const leaves = Array.from({ length: events.length / MARKET_EVENT_BYTES }, (_, at) =>
    sha256(events.subarray(at * MARKET_EVENT_BYTES, (at + 1) * MARKET_EVENT_BYTES)),
  );
  const levels = levelsOver(leaves);
  return Array.from({ length: EVENTS_DEPTH }, (_, level) => levels[level]?.[Math.floor(index / 2 ** level) ^ 1] ?? emptyAt(level));
}

/** Levels whose complete nodes are kept: each has 256 of the one below. */
const KEPT_LEVELS = 8;

type Entries = Pick<MarketEvents, "rootsAt" | "nodeAt" | "keepNode">;

/** Alike, for the list of `count` entries. Undefined: this node does not know enough of the heights before. */
export function siblingsOfEntry(
  entries: Entries,
  { height, count }: { readonly height: number; readonly count: number },
): readonly Node[] | undefined {
  const siblings = Array.from({ length: HISTORY_DEPTH }, (_, level) =>
    nodeAt(entries, { level, position: Math.floor(height / 2 ** level) ^ 1, count }),
  );
  return siblings.every((node) => node !== undefined) ? siblings : undefined;
}

interface Place {
  readonly level: number;
  readonly position: number;
  readonly count: number;
}

function nodeAt(entries: Entries, { level, position, count }: Place): Node | undefined {
  const first = position * 2 ** level;
  if (first >= count) return emptyAt(level);
  const kept = entries.nodeAt(level, position);
  if (kept !== undefined) return kept;
  if (level === 0) {
    const roots = entries.rootsAt(position);
    return roots && sha256(roots);
  }
  // Where the last entry is missing all are, or a node above them is kept.
  const right = nodeAt(entries, { level: level - 1, position: 2 * position + 1, count });
  const left = right && nodeAt(entries, { level: level - 1, position: 2 * position, count });
  const node = left && hashPair(left, right);
  if (node !== undefined && level % KEPT_LEVELS === 0 && first + 2 ** level <= count) entries.keepNode(level, position, node);
  return node;
}

/** Call with every height that is written: keeps nodes that are complete now, so that no proof has to read many heights. */
export function noteEntry(entries: Entries, height: number): void {
  for (let level = KEPT_LEVELS; (height + 1) % 2 ** level === 0; level += KEPT_LEVELS)
    nodeAt(entries, { level, position: (height + 1) / 2 ** level - 1, count: height + 1 });
}

/** Keeps the nodes that cover the first `count` entries: `edge` from the leaves up, as the state has them. Undefined: there were no markets, and all are zero. */
export function noteEdge(entries: Entries, count: number, edge: readonly Node[] | undefined): void {
  const nodes = edge?.values();
  for (let level = 0; level < HISTORY_DEPTH; level++) {
    const position = Math.floor(count / 2 ** level);
    if (position % 2 === 1) entries.keepNode(level, position - 1, nodes?.next().value ?? emptyAt(level));
  }
}

/** The smallest tree over them, level by level. */
function levelsOver(leaves: readonly Node[]): readonly (readonly Node[])[] {
  const levels = [leaves];
  for (let below = leaves; below.length > 1; below = levels.at(-1) as readonly Node[]) {
    const nodes = below;
    const empty = emptyAt(levels.length - 1);
    levels.push(
      Array.from({ length: Math.ceil(nodes.length / 2) }, (_, at) => hashPair(nodes[2 * at] as Node, nodes[2 * at + 1] ?? empty)),
    );
  }
  return levels;
}
