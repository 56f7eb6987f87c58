/** The Merkle proof of a transaction's result against a certified state root. Only the codec: nodes make it, and clients verify it.
 *  Siblings run from the leaf up to the root and exclude a list's length, which is mixed in after the list's depth. */

import { type Codec, defineCodec, ssz } from "../codec.ts";
import { Height } from "../ids.ts";
import { CONTAINER_DEPTH, HISTORY_DEPTH, RECEIPTS_DEPTH } from "../markets/root_limits.ts";

export interface ReceiptProof {
  readonly height: Height;
  /** In the order of execution, from 0. */
  readonly index: number;
  readonly code: number;
  /** One byte for each operation. */
  readonly operationCodes: Uint8Array;
  readonly receiptCount: number;
  readonly receiptSiblings: readonly Uint8Array[];
  /** The other half of the height's entry. */
  readonly eventsRoot: Uint8Array;
  /** Entries of the list of heights: one more than the height of the state. */
  readonly historyCount: number;
  readonly historySiblings: readonly Uint8Array[];
  readonly stateSiblings: readonly Uint8Array[];
}

const OPERATION_CODES_MAX = 1_024;
const hashes = (countMax: number) => ssz.list(ssz.bytes(32), countMax);

export const receiptProofCodec: Codec<ReceiptProof> = defineCodec({
  name: "ReceiptProof",
  version: 1,
  type: ssz.container(
    {
      height: ssz.uint64,
      index: ssz.uint32,
      code: ssz.uint16,
      operationCodes: ssz.byteList(OPERATION_CODES_MAX),
      receiptCount: ssz.uint32,
      receiptSiblings: hashes(RECEIPTS_DEPTH),
      eventsRoot: ssz.bytes(32),
      historyCount: ssz.uint64,
      historySiblings: hashes(HISTORY_DEPTH),
      stateSiblings: hashes(CONTAINER_DEPTH),
    },
    "ReceiptProof",
  ),
  bytesMax: 4_096,
  toSsz: (proof: ReceiptProof) => ({
    ...proof,
    receiptSiblings: [...proof.receiptSiblings],
    historySiblings: [...proof.historySiblings],
    stateSiblings: [...proof.stateSiblings],
  }),
  fromSsz(value) {
    const { index, receiptCount, height, historyCount, receiptSiblings, historySiblings, stateSiblings } = value;
    const lengths = [receiptSiblings.length, historySiblings.length, stateSiblings.length];
    const isWhole = lengths.join() === [RECEIPTS_DEPTH, HISTORY_DEPTH, CONTAINER_DEPTH].join();
    return isWhole && index < receiptCount && height < historyCount ? { ...value, height: Height.of(height) } : undefined;
  },
});
