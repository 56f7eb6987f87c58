/** The body of `/v1/replay`. Each height has two parts, each after its length as a u32: the block, and its entry of the operation log
 *  without receipts. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import { type Block, blockCodec } from "../../types/blocks/block.ts";
import { ByteReader, ByteWriter } from "../files/byte_io.ts";
import { decodeOperation, encodeOperation } from "./operation_codec.ts";

export interface ReplayBlock {
  readonly block: Block;
  readonly operation: Omit<OperationEntry, "receipts" | "bundleReceipts">;
}

export function encodeReplayBlock({ block, operation }: ReplayBlock): Uint8Array {
  const first = blockCodec.encode(block);
  const second = encodeOperation({ ...operation, receipts: [], bundleReceipts: [] });
  return new ByteWriter(8 + first.length + second.length).u32(first.length).bytes(first).u32(second.length).bytes(second).finish();
}

/** Undefined if the bytes are malformed. */
export function decodeReplayBlocks(bytes: Uint8Array): readonly ReplayBlock[] | undefined {
  const reader = new ByteReader(bytes);
  const nextPart = (): Uint8Array => reader.bytes(Math.min(reader.u32(), bytes.length));
  const blocks: ReplayBlock[] = [];
  while (!reader.isExhausted) {
    const block = blockCodec.decode(nextPart());
    const operation = decodeOperation(nextPart());
    if (reader.isBroken || !block.ok || operation === undefined) return undefined;
    blocks.push({ block: block.value, operation });
  }
  return blocks;
}
