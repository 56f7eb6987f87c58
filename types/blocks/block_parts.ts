/** SP7: the encoding of a block in parts, so that its transactions are written from where they lie, read where they lie, and never copied. */

import { assert } from "../assert.ts";
import { concatBytes } from "../bytes.ts";
import { BLOCK_TRANSACTIONS_MAX, TRANSACTION_BYTES_MAX } from "../limits.ts";
import { type Block, blockCodec, emptiedBlockCodec } from "./block.ts";
import { type BlockHeader, ENDED_HEADERS, type HeaderForm, PLAIN_HEADERS } from "./block_header.ts";

const OFFSET_BYTES = 4;
/** The header is followed by the offsets of a block's five lists. Transactions are the third. */
const TRANSACTIONS_FIELD = 2;
const FIELD_COUNT = 5;

/** SP1: joined, the parts are `blockCodec.encode(block)`. Transactions that are neighbours in memory make one part. */
export function encodeBlockParts(block: Block): readonly Uint8Array[] {
  const { transactions, header } = block;
  const rest = blockCodec.encode({ ...block, transactions: [] });
  if (transactions.length === 0) return [rest];
  const offsets = new DataView(new ArrayBuffer(OFFSET_BYTES * transactions.length));
  let size = offsets.byteLength;
  for (let index = 0; index < transactions.length; index++) {
    offsets.setUint32(OFFSET_BYTES * index, size, true);
    size += (transactions[index] as Uint8Array).length;
  }
  assert(rest.length + size <= blockCodec.bytesMax, "Block: encoding is within its bound");
  moveLaterFields(rest, formOf(header), size);
  const gap = transactionsOffsetIn(rest, header);
  return [rest.subarray(0, gap), new Uint8Array(offsets.buffer), ...joinNeighbours(transactions), rest.subarray(gap)];
}

/** Where the transactions begin in an encoded block, and their hashes in an encoded proposal. */
export function transactionsOffsetIn(encoded: Uint8Array, header: BlockHeader): number {
  return startOfField(encoded, formOf(header), TRANSACTIONS_FIELD);
}

/** Equals `blockCodec.decode`, but the transactions are views of `bytes`. Undefined for whatever that refuses. */
export function decodeBlockInPlace(bytes: Uint8Array): Block | undefined {
  const form = bytes[0] === blockCodec.laterVersion ? ENDED_HEADERS : PLAIN_HEADERS;
  const fieldsEnd = fieldsAt(form) + OFFSET_BYTES * FIELD_COUNT;
  if (bytes.length < fieldsEnd || bytes.length > blockCodec.bytesMax) return undefined;
  const [start, end] = [startOfField(bytes, form, TRANSACTIONS_FIELD), startOfField(bytes, form, TRANSACTIONS_FIELD + 1)];
  if (start < fieldsEnd || end < start || end > startOfField(bytes, form, FIELD_COUNT - 1) || end > bytes.length) return undefined;
  const rest = concatBytes([bytes.subarray(0, start), bytes.subarray(end)]);
  moveLaterFields(rest, form, start - end);
  const emptied = emptiedBlockCodec.decode(rest);
  const transactions = emptied.ok ? transactionsIn(bytes.subarray(start, end), emptied.value.header.transactionCount) : undefined;
  return emptied.ok && transactions !== undefined ? { ...emptied.value, transactions } : undefined;
}

/** Undefined unless `list` is an SSZ list of that many transactions. */
function transactionsIn(list: Uint8Array, count: number): Uint8Array[] | undefined {
  if (count > BLOCK_TRANSACTIONS_MAX || OFFSET_BYTES * count > list.length) return undefined;
  const offsets = new DataView(list.buffer, list.byteOffset, list.length);
  const transactions: Uint8Array[] = [];
  let start = OFFSET_BYTES * count;
  if (count > 0 && offsets.getUint32(0, true) !== start) return undefined;
  for (let next = 1; next <= count; next++) {
    const end = next < count ? offsets.getUint32(OFFSET_BYTES * next, true) : list.length;
    if (end < start || end > list.length || end - start > TRANSACTION_BYTES_MAX) return undefined;
    transactions.push(list.subarray(start, end));
    start = end;
  }
  return start === list.length ? transactions : undefined;
}

const formOf = ({ end }: BlockHeader): HeaderForm => (end === undefined ? PLAIN_HEADERS : ENDED_HEADERS);

/** Where the offsets of the lists begin in an encoded block. */
function fieldsAt({ type }: HeaderForm): number {
  assert(type.fixedSize !== null, "a header has a fixed size");
  return 1 + type.fixedSize;
}

const fieldsOf = (encoded: Uint8Array, form: HeaderForm): DataView => new DataView(encoded.buffer, encoded.byteOffset + fieldsAt(form));
const startOfField = (encoded: Uint8Array, form: HeaderForm, field: number): number =>
  1 + fieldsOf(encoded, form).getUint32(OFFSET_BYTES * field, true);

/** Adjusts the offsets of the lists behind the transactions. */
function moveLaterFields(encoded: Uint8Array, form: HeaderForm, byBytes: number): void {
  const fields = fieldsOf(encoded, form);
  for (let field = TRANSACTIONS_FIELD + 1; field < FIELD_COUNT; field++) {
    fields.setUint32(OFFSET_BYTES * field, fields.getUint32(OFFSET_BYTES * field, true) + byBytes, true);
  }
}

function joinNeighbours(pieces: readonly Uint8Array[]): readonly Uint8Array[] {
  const joined: Uint8Array[] = [];
  for (let next = 0; next < pieces.length;) {
    const { buffer, byteOffset, length } = pieces[next++] as Uint8Array;
    let end = byteOffset + length;
    for (let piece = pieces[next]; piece?.byteOffset === end && piece.buffer === buffer; piece = pieces[++next]) end += piece.length;
    joined.push(new Uint8Array(buffer, byteOffset, end - byteOffset));
  }
  return joined;
}
