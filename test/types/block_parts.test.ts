/** A block's encoding in parts, against its codec. */

import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import t from "tap";
import { blockCodec } from "../../types/blocks/block.ts";
import { decodeBlockInPlace, encodeBlockParts } from "../../types/blocks/block_parts.ts";
import { bytesEqual, concatBytes } from "../../types/bytes.ts";
import { block } from "../conformance/samples.ts";
import { blocks } from "../support/arbitraries.ts";
import { holds } from "../support/property.ts";

t.test("SP1, SP7: the parts of a block are its encoding, also at the end of an epoch", async (t) => {
  const end = { nextSetHash: "11".repeat(32), closingHash: "22".repeat(32) };
  await holds(
    t,
    fc.property(blocks, fc.boolean(), (given, isEnd) => {
      const each = isEnd ? { ...given, header: { ...given.header, end } } : given;
      return bytesEqual(concatBytes(encodeBlockParts(each)), blockCodec.encode(each));
    }),
    100,
  );
});

t.test("SP7: neighbours in memory make one part, which is a view and no copy", async (t) => {
  const [ring, other] = [Uint8Array.of(1, 2, 3, 4, 5, 6, 7), Uint8Array.of(9, 9, 9, 9, 9, 9, 9, 8)];
  const transactions = [ring.subarray(0, 2), ring.subarray(2, 3), ring.subarray(4, 7), other.subarray(7)];
  const parts = encodeBlockParts({ ...block, transactions }).slice(2, -1);
  t.same(parts, [Uint8Array.of(1, 2, 3), Uint8Array.of(5, 6, 7), Uint8Array.of(8)]);
  t.equal(parts[0]?.buffer, ring.buffer);
});

const decodedBy = (bytes: Uint8Array) => {
  const decoded = blockCodec.decode(bytes);
  return decoded.ok ? decoded.value : undefined;
};

t.test("SP7: decodeBlockInPlace gives what the codec gives, with views for transactions", async (t) => {
  const end = { nextSetHash: "11".repeat(32), closingHash: "22".repeat(32) };
  await holds(
    t,
    fc.property(blocks, fc.boolean(), (given, isEnd) => {
      const bytes = blockCodec.encode(isEnd ? { ...given, header: { ...given.header, end } } : given);
      const found = decodeBlockInPlace(bytes);
      return isDeepStrictEqual(found, decodedBy(bytes)) && (found?.transactions ?? []).every(({ buffer }) => buffer === bytes.buffer);
    }),
    100,
  );
  t.strictSame(decodeBlockInPlace(blockCodec.encode(block))?.transactions, block.transactions);
});

t.test("SP7: decodeBlockInPlace refuses what the codec refuses, whichever byte is changed and wherever the block is cut", async (t) => {
  const bytes = blockCodec.encode(block);
  const differing: number[] = [];
  for (let at = 0; at < bytes.length; at++) {
    const changed = [1, -1, 128].map((by) => bytes.with(at, (bytes[at] as number) + by));
    if ([bytes.slice(0, at), ...changed].some((each) => !isDeepStrictEqual(decodeBlockInPlace(each), decodedBy(each)))) differing.push(at);
  }
  t.strictSame(differing, []);
});
