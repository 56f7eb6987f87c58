/** SP7: the encoding of a block in parts, so that its transactions are written from where they lie and are never copied. */

import { assert } from "../assert.ts";
import { type Block, blockCodec } from "./block.ts";
import { type BlockHeader, ENDED_HEADERS, PLAIN_HEADERS } from "./block_header.ts";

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
  const fields = fieldsOf(rest, header);
  for (let field = TRANSACTIONS_FIELD + 1; field < FIELD_COUNT; field++) {
    fields.setUint32(OFFSET_BYTES * field, fields.getUint32(OFFSET_BYTES * field, true) + size, true);
  }
  const gap = transactionsOffsetIn(rest, header);
  return [rest.subarray(0, gap), new Uint8Array(offsets.buffer), ...joinNeighbours(transactions), rest.subarray(gap)];
}

/** Where the transactions begin in an encoded block, and their hashes in an encoded proposal. */
export function transactionsOffsetIn(encoded: Uint8Array, header: BlockHeader): number {
  return 1 + fieldsOf(encoded, header).getUint32(OFFSET_BYTES * TRANSACTIONS_FIELD, true);
}

function fieldsOf(encoded: Uint8Array, header: BlockHeader): DataView {
  const headerBytes = (header.end === undefined ? PLAIN_HEADERS : ENDED_HEADERS).type.fixedSize;
  assert(headerBytes !== null, "a header has a fixed size");
  return new DataView(encoded.buffer, encoded.byteOffset + 1 + headerBytes);
}

function joinNeighbours(pieces: readonly Uint8Array[]): readonly Uint8Array[] {
  const joined: Uint8Array[] = [];
  for (let next = 0; next < pieces.length; ) {
    const { buffer, byteOffset, length } = pieces[next++] as Uint8Array;
    let end = byteOffset + length;
    for (let piece = pieces[next]; piece?.byteOffset === end && piece.buffer === buffer; piece = pieces[++next]) end += piece.length;
    joined.push(new Uint8Array(buffer, byteOffset, end - byteOffset));
  }
  return joined;
}
