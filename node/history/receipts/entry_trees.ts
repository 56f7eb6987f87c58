/** X59: computes Merkle paths for one event or receipt of a block, and for one entry of the list that has an entry for each height. */

import { hashPair, sha256 } from "../../../crypto/hashes.ts";
import { wasmPairHasher } from "../../../ledger/tables/pair_hasher_wasm.ts";
import { KEPT_LEVELS, type ReceiptFile, type RecordedBlock } from "../../../storage/indexes/receipt_file.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { HISTORY_DEPTH } from "../../../types/markets/root_limits.ts";

type Node = Uint8Array;

const NODE_BYTES = 32;
const ZERO: Node = new Uint8Array(NODE_BYTES);
/** The root of an empty subtree, by depth. */
const EMPTY: Node[] = [ZERO];
while (EMPTY.length <= HISTORY_DEPTH) EMPTY.push(hashPair(EMPTY.at(-1) as Node, EMPTY.at(-1) as Node));
const emptyAt = (depth: number): Node => EMPTY[depth] as Node;

/** The path of one of a block's events or receipts, which have 64 bytes each. It ends below the node that mixes in the list's length. */
export function siblingsOfPair(pairs: Uint8Array, { index, depth }: { readonly index: number; readonly depth: number }): readonly Node[] {
  const siblings: Node[] = [];
  for (let level = 0, below = pairs; level < depth; level++) {
    const count = below.length / (2 * NODE_BYTES);
    const nodes = new Uint8Array((count + (count % 2)) * NODE_BYTES);
    nodes.set(emptyAt(level), nodes.length - NODE_BYTES);
    wasmPairHasher.hashPairs(below, nodes.subarray(0, count * NODE_BYTES));
    const at = besideOf(index, level) * NODE_BYTES;
    siblings.push(nodes.slice(at, at + NODE_BYTES));
    below = nodes;
  }
  return siblings;
}

/** The position of the sibling at one level of a leaf's path. It avoids `^`, because heights outgrow 32 bits. */
function besideOf(leaf: number, level: number): number {
  const position = Math.floor(leaf / 2 ** level);
  return position % 2 === 0 ? position + 1 : position - 1;
}

interface Entries extends Pick<ReceiptFile, "rootsAt" | "nodeAt" | "keepNode"> {
  /** Gets every complete node that was computed. */
  noteNode?(level: number, position: number, node: Node): void;
}

/** Twice the nodes that one path may compute below a kept level. */
const RECENT_NODES_MAX = 2 ** (KEPT_LEVELS + 2);

/** The paths of consecutive heights share almost all nodes, and each would read up to 255 heights for them. Use it only for certified
 *  counts, whose entries never change. */
export function withRecentNodes(entries: Entries): Entries {
  const recent = createBoundedMap<string, Node>(RECENT_NODES_MAX);
  return {
    rootsAt: (height) => entries.rootsAt(height),
    nodeAt: (level, position) => recent.get(`${level} ${position}`) ?? entries.nodeAt(level, position),
    keepNode: (level, position, node) => entries.keepNode(level, position, node),
    noteNode: (level, position, node) => void recent.set(`${level} ${position}`, node),
  };
}

/** The path of one height in the list of `count` entries. Undefined: this node lacks earlier heights. */
export function siblingsOfEntry(
  entries: Entries,
  { height, count }: { readonly height: number; readonly count: number },
): readonly Node[] | undefined {
  const siblings = Array.from({ length: HISTORY_DEPTH }, (_, level) =>
    nodeAt(entries, { level, position: besideOf(height, level), count }),
  );
  return siblings.every((node) => node !== undefined) ? siblings : undefined;
}

interface TreePosition {
  readonly level: number;
  readonly position: number;
  readonly count: number;
}

function nodeAt(entries: Entries, { level, position, count }: TreePosition): Node | undefined {
  const first = position * 2 ** level;
  if (first >= count) return emptyAt(level);
  // Later heights may have completed the node, and are not in this list.
  const isComplete = first + 2 ** level <= count;
  const kept = isComplete ? entries.nodeAt(level, position) : undefined;
  if (kept !== undefined) return kept;
  if (level === 0) {
    const roots = entries.rootsAt(position);
    return roots && sha256(roots);
  }
  // The right side comes first: if its last entry is missing, all earlier ones are too, unless a node above them is kept.
  const right = nodeAt(entries, { level: level - 1, position: 2 * position + 1, count });
  const left = right && nodeAt(entries, { level: level - 1, position: 2 * position, count });
  const node = left && hashPair(left, right);
  if (node === undefined || !isComplete) return node;
  entries.noteNode?.(level, position, node);
  if (level % KEPT_LEVELS === 0) entries.keepNode(level, position, node);
  return node;
}

/** Call with every height that is written: keeps nodes that are complete now, so that no proof has to read many heights. */
export function noteEntry(entries: Entries, height: number): void {
  for (let level = KEPT_LEVELS; (height + 1) % 2 ** level === 0; level += KEPT_LEVELS)
    nodeAt(entries, { level, position: (height + 1) / 2 ** level - 1, count: height + 1 });
}

/** Keeps the nodes that cover the first `count` entries. `edge` has them from the leaves up; undefined means no history so far, and all are zero. */
function noteEdge(entries: Entries, count: number, edge: readonly Node[] | undefined): void {
  const nodes = edge?.values();
  for (let level = 0; level < HISTORY_DEPTH; level++) {
    const position = Math.floor(count / 2 ** level);
    if (position % 2 === 1) entries.keepNode(level, position - 1, nodes?.next().value ?? emptyAt(level));
  }
}

/** Call it before the first block after a gap is written. `edge` is that of the state before the block. */
export function noteResumption(
  file: ReceiptFile,
  { height, timeMs }: Pick<RecordedBlock, "height" | "timeMs">,
  edge: readonly Node[] | undefined,
): void {
  noteEdge(file, height, edge);
  file.noteStart(height, height > 1 && edge !== undefined ? timeMs : 0);
}
