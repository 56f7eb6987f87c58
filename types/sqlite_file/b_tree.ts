/** Walks the b-trees of a SQLite file. It ends on any bytes: a file that SQLite has not written may throw a RangeError. */

import { concatBytes } from "../bytes.ts";
import { PAGE_BYTES } from "../modules/database.ts";
import { Cursor } from "./record.ts";

/** Pages count from 1 here, as SQLite counts them. */
export type PageAt = (page: number) => Uint8Array;

export interface Cell {
  /** 0 in the tree of an index. */
  readonly rowid: bigint;
  /** Reads its overflow pages too. */
  readonly payload: () => Uint8Array;
}

const FILE_HEADER_BYTES = 100;
/** The bits of a page's type. */
const [TABLE, LEAF] = [0x01, 0x08];
/** SQLite's own limit. */
const DEPTH_MAX = 20;
/** The most and the least of a large payload that a page keeps itself. */
const LOCAL_MAX = { table: PAGE_BYTES - 35, index: Math.floor(((PAGE_BYTES - 12) * 64) / 255) - 23 };
const LOCAL_MIN = Math.floor(((PAGE_BYTES - 12) * 32) / 255) - 23;
const OVERFLOW_BYTES = PAGE_BYTES - 4;

/** Yields the cells in their order, from the first one for which `isBefore` is false. It reads no page before that one's path. */
export function* cellsOf(pageAt: PageAt, page: number, isBefore: (cell: Cell) => boolean, depth = 0): Generator<Cell, void> {
  if (depth > DEPTH_MAX) throw new RangeError("a b-tree is too deep");
  const bytes = pageAt(page);
  const start = page === 1 ? FILE_HEADER_BYTES : 0;
  const type = new Cursor(bytes, start).unsigned(1);
  const [isTable, isLeaf] = [(type & TABLE) !== 0, (type & LEAF) !== 0];
  const count = new Cursor(bytes, start + 3).unsigned(2);
  const pointers = new Cursor(bytes, start + (isLeaf ? 8 : 12));
  let skips = isBefore;
  for (let index = 0; index < count; index++) {
    const cursor = new Cursor(bytes, pointers.unsigned(2));
    const child = isLeaf ? undefined : cursor.unsigned(4);
    // An interior cell of a table only bounds the row ids of its child. That of an index is an entry.
    const isEntry = isLeaf || !isTable;
    const size = isEntry ? Number(cursor.varint()) : 0;
    const rowid = isTable ? cursor.varint() : 0n;
    const cell = { rowid, payload: () => payloadOf(pageAt, new Cursor(bytes, cursor.at), { size, isTable }) };
    if (skips(cell)) continue;
    if (child !== undefined) yield* cellsOf(pageAt, child, skips, depth + 1);
    if (isEntry) yield cell;
    skips = () => false;
  }
  if (!isLeaf) yield* cellsOf(pageAt, new Cursor(bytes, start + 8).unsigned(4), skips, depth + 1);
}

function payloadOf(pageAt: PageAt, first: Cursor, { size, isTable }: { readonly size: number; readonly isTable: boolean }): Uint8Array {
  const localMax = isTable ? LOCAL_MAX.table : LOCAL_MAX.index;
  if (size <= localMax) return first.bytes(size);
  const filling = LOCAL_MIN + ((size - LOCAL_MIN) % OVERFLOW_BYTES);
  const local = filling <= localMax ? filling : LOCAL_MIN;
  const parts = [first.bytes(local)];
  for (let left = size - local, next = first.unsigned(4); left > 0; left -= OVERFLOW_BYTES) {
    const overflow = new Cursor(pageAt(next));
    next = overflow.unsigned(4);
    parts.push(overflow.bytes(Math.min(left, OVERFLOW_BYTES)));
  }
  return concatBytes(parts);
}
