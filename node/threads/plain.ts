/** TH6: turns the node's values into data that can be sent to another thread, and back. The runtimes' own copy would lose the classes of
 *  columns, take a view's whole buffer along, and spend a microsecond on each item of a list of transactions. */

import { concatBytes } from "../../types/bytes.ts";
import { HashColumn } from "../../types/collections/hash_column.ts";
import { LazySequence } from "../../types/collections/sequence.ts";
import { type Outcome, ReceiptColumn } from "../../types/transactions/receipt_column.ts";
import { SplitCheck } from "../../types/transactions/split_check.ts";

export interface Plain {
  readonly root: { value: unknown };
  /** Where in `root` a column stands. The copy keeps these references, so nobody searches for them. */
  readonly columns: readonly { readonly holder: object; readonly key: string | number; readonly column: Column }[];
  /** About what it holds. */
  readonly bytes: number;
}

type Column =
  | { readonly type: "hashes"; readonly bytes: Uint8Array }
  | { readonly type: "receipts"; readonly bytes: Uint8Array; readonly outcomes: readonly Outcome[] }
  | { readonly type: "list"; readonly bytes: Uint8Array; readonly lengths: readonly number[] };

const JOINED_COUNT_MIN = 8;
const FIELD_BYTES = 8;

/** Getters are read, and functions are left out. Maps and sets must hold plain data already. */
export function toPlain(value: unknown): Plain {
  const columns: Plain["columns"][number][] = [];
  /** Shared objects, such as equal outcomes, stay shared. */
  const copies = new Map<object, unknown>();
  let bytes = 0;

  function copyAt(holder: object, key: string | number, item: unknown): unknown {
    bytes += typeof item === "string" ? item.length : FIELD_BYTES;
    if (typeof item !== "object" || item === null) return typeof item === "function" ? undefined : item;
    const known = copies.get(item);
    if (known !== undefined) return known;
    if (ArrayBuffer.isView(item)) {
      bytes += item.byteLength;
      return item instanceof Uint8Array ? withOwnBuffer(item) : item;
    }
    const flatBytes = Array.isArray(item) ? bytesIfFlat(item) : undefined;
    if (flatBytes !== undefined) {
      bytes += flatBytes;
      return (item as unknown[]).slice();
    }
    const column = columnOf(item);
    if (column === undefined) return item instanceof Map || item instanceof Set ? item : copyOf(item);
    bytes += column.bytes.length;
    columns.push({ holder, key, column });
    return undefined;
  }

  function copyOf(item: object): object {
    if (Array.isArray(item) || item instanceof LazySequence) {
      const list: unknown[] = [];
      for (const each of item) list.push(copyAt(list, list.length, each));
      return list;
    }
    const copy: Record<string, unknown> = {};
    copies.set(item, copy);
    // Its message is a getter of the class, which `entries` does not list.
    const fields = item instanceof SplitCheck ? { publicKey: item.publicKey, signature: item.signature, message: item.message } : item;
    for (const [key, field] of Object.entries(fields)) copy[key] = copyAt(copy, key, field);
    return copy;
  }

  const root = copyOf({ value }) as Plain["root"];
  return { root, columns, bytes };
}

/** The items of a list of bytes are views of one buffer. */
export function fromPlain({ root, columns }: Plain): unknown {
  for (const { holder, key, column } of columns) Reflect.set(holder, key, valueOfColumn(column));
  return root.value;
}

/** Undefined unless the list has only numbers and texts, as the long ones of prechecks do. */
function bytesIfFlat(list: readonly unknown[]): number | undefined {
  let bytes = 0;
  for (let index = 0; index < list.length; index++) {
    const item = list[index];
    if (typeof item === "number") bytes += FIELD_BYTES;
    else if (typeof item === "string") bytes += item.length;
    else return undefined;
  }
  return bytes;
}

const withOwnBuffer = (view: Uint8Array): Uint8Array => (view.length === view.buffer.byteLength ? view : new Uint8Array(view));

function columnOf(item: object): Column | undefined {
  if (item instanceof HashColumn) return { type: "hashes", bytes: withOwnBuffer(item.bytes) };
  if (item instanceof ReceiptColumn) return { type: "receipts", bytes: withOwnBuffer(item.hashes.bytes), outcomes: item.outcomes };
  if (!Array.isArray(item) || item.length < JOINED_COUNT_MIN || !item.every((each) => each instanceof Uint8Array)) return undefined;
  return { type: "list", bytes: withOwnBuffer(concatBytes(item)), lengths: item.map(({ length }) => length) };
}

function valueOfColumn(column: Column): unknown {
  if (column.type === "hashes") return new HashColumn(column.bytes);
  if (column.type === "receipts") return new ReceiptColumn(new HashColumn(column.bytes), column.outcomes);
  let end = 0;
  return column.lengths.map((length) => {
    end += length;
    return column.bytes.subarray(end - length, end);
  });
}
