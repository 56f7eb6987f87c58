/** Encoding of one operation-log entry: what executing a final block did, and the decryption results that executing it again needs.
 *
 *    version 3 | height 8 | block hash 32 | state root 32 | count 4 | per receipt: hash 32, code 2, operations 2, codes 2 each
 *              | count 4 | receipts of the bundle, alike
 *              | count 4 | per decryption result: 1 and seed 32, or 2, count 2 and per proven share: validator 2, share 32, proof 64
 *
 *  Written by hand because a block may carry 16,384 receipts and this is on the path of every final block. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import type { Receipts } from "../../types/application.ts";
import { assert, unreachable } from "../../types/assert.ts";
import { bytesEqual } from "../../types/bytes.ts";
import { HASH_BYTES } from "../../types/codec.ts";
import { HashColumn, hashesOf } from "../../types/collections/hash_column.ts";
import { type BlockHash, Height, type StateRoot, type TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import { BLOCK_DECRYPTIONS_MAX, BLOCK_TRANSACTIONS_MAX, BUNDLE_TRANSACTIONS_MAX, VALIDATORS_MAX } from "../../types/limits.ts";
import { FAILED_SHARES_MAX } from "../../types/sealing/decryption_message.ts";
import { type DecryptionResult, type ProvenShare, SEALING_SIZES } from "../../types/sealing/sealing.ts";
import { type Outcome, outcomesOf, ReceiptColumn } from "../../types/transactions/receipt_column.ts";
import { ByteReader, ByteWriter } from "../files/byte_io.ts";

export function encodeOperation(entry: OperationEntry): Uint8Array {
  assert(entry.receipts.length <= BLOCK_TRANSACTIONS_MAX, "a block has at most BLOCK_TRANSACTIONS_MAX receipts");
  assert(entry.openings.length <= BLOCK_DECRYPTIONS_MAX, "a block has at most BLOCK_DECRYPTIONS_MAX openings");
  assert(entry.bundleReceipts.length <= BUNDLE_TRANSACTIONS_MAX, "a bundle has at most BUNDLE_TRANSACTIONS_MAX receipts");
  const receiptCount = entry.receipts.length + entry.bundleReceipts.length;
  const writer = new ByteWriter(HEAD_BYTES + 4 + receiptCount * 40 + 4 + 4 + entry.openings.length * 33);
  writer.u8(OPERATION_VERSION).u64(entry.height).hash(entry.blockHash).hash(entry.stateRoot);
  writeReceipts(writer, entry.receipts);
  writeReceipts(writer, entry.bundleReceipts);
  writer.u32(entry.openings.length);
  for (const opening of entry.openings) writeDecryption(writer, opening);
  return writer.finish();
}

/** Undefined if the bytes are not an entry of this version. */
export function decodeOperation(payload: Uint8Array): OperationEntry | undefined {
  const reader = new ByteReader(payload);
  if (reader.u8() !== OPERATION_VERSION) return undefined;
  const height = Height.of(reader.u64());
  const blockHash = reader.hash<BlockHash>();
  const stateRoot = reader.hash<StateRoot>();
  const receipts = readReceipts(reader, payload.length);
  const bundleReceipts = readReceipts(reader, payload.length).slice();
  const openings: DecryptionResult[] = [];
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) {
    const opening = readDecryption(reader);
    if (opening === undefined) return undefined;
    openings.push(opening);
  }
  return reader.isExhausted ? { height, blockHash, stateRoot, receipts, bundleReceipts, openings } : undefined;
}

/** The hash of the receipt at a position (indexes/receipt_positions.ts), without decoding the others; undefined if there is none. */
export function receiptHashAt(payload: Uint8Array, index: number): TransactionHash | undefined {
  const reader = new ByteReader(payload);
  reader.skip(HEAD_BYTES);
  const count = reader.u32();
  skipReceipts(reader, Math.min(index, count));
  if (index >= count) {
    const position = index - count;
    if (position >= reader.u32()) return undefined;
    skipReceipts(reader, position);
  }
  const hash = reader.hash<TransactionHash>();
  return reader.isBroken ? undefined : hash;
}

/** Whether two entries have the same result. Any t proven shares show that an opening failed, so it does not matter which were kept. */
export function operationsEqual(left: OperationEntry, right: OperationEntry): boolean {
  return bytesEqual(encodeOperation(withoutProofs(left)), encodeOperation(withoutProofs(right)));
}

function withoutProofs(entry: OperationEntry): OperationEntry {
  return { ...entry, openings: entry.openings.map((opening) => (opening.type === "seed" ? opening : { type: "failed", shares: [] })) };
}

function writeReceipts(writer: ByteWriter, receipts: Receipts): void {
  const hashes = hashesOf(receipts);
  const outcomes = outcomesOf(receipts);
  writer.u32(outcomes.length);
  for (let index = 0; index < outcomes.length; index++) {
    const outcome = outcomes[index] as Outcome;
    const { length } = outcome.operationCodes;
    writer.hashAt(hashes, index);
    // SP7: neighbours mostly share their outcome. A copy pays from a few codes on.
    if (length >= COPIED_CODES_MIN && outcome === outcomes[index - 1]) writer.repeat({ length: 4 + 2 * length, gap: HASH_BYTES });
    else writeOutcome(writer, outcome);
  }
}

function writeOutcome(writer: ByteWriter, { code: result, operationCodes }: Outcome): void {
  writer.u16(code(result)).u16(operationCodes.length);
  for (let index = 0; index < operationCodes.length; index++) writer.u16(code(operationCodes[index] as number));
}

/** SP7: a long list stays columns, since most readers want one receipt of it or only its length. */
function readReceipts(reader: ByteReader, payloadBytes: number): Receipts {
  const count = reader.u32();
  // A count that the payload cannot hold breaks the reader before the column is full.
  const hashes = new Uint8Array(Math.min(HASH_BYTES * count, payloadBytes));
  const outcomes: Outcome[] = [];
  let last: { readonly outcome: Outcome; readonly codes: Uint8Array } | undefined;
  while (outcomes.length < count) {
    const hash = reader.bytes(HASH_BYTES);
    const result = reader.u16();
    const codes = reader.bytes(2 * reader.u16());
    if (reader.isBroken) return [];
    if (last?.outcome.code !== result || !bytesEqual(last.codes, codes))
      last = { outcome: { code: result, operationCodes: codesOf(codes) }, codes };
    hashes.set(hash, HASH_BYTES * outcomes.length);
    outcomes.push(last.outcome);
  }
  const receipts = new ReceiptColumn(new HashColumn(hashes), outcomes);
  return count < COLUMN_RECEIPTS_MIN ? receipts.slice() : receipts;
}

function codesOf(bytes: Uint8Array): readonly number[] {
  const codes: number[] = [];
  for (let at = 0; at < bytes.length; at += 2) codes.push((bytes[at] as number) | ((bytes[at + 1] as number) << 8));
  return codes;
}

function skipReceipts(reader: ByteReader, count: number): void {
  for (let skipped = 0; skipped < count && !reader.isBroken; skipped++) {
    reader.skip(32 + 2);
    reader.skip(2 * reader.u16());
  }
}

function writeDecryption(writer: ByteWriter, opening: DecryptionResult): void {
  switch (opening.type) {
    case "seed":
      assert(opening.seed.length === SEALING_SIZES.seed, "a seed has a fixed size");
      writer.u8(DECRYPTION_TYPES.seed).bytes(opening.seed);
      return;
    case "failed":
      assert(opening.shares.length <= FAILED_SHARES_MAX, "a failed opening has at most FAILED_SHARES_MAX shares");
      writer.u8(DECRYPTION_TYPES.failed).u16(opening.shares.length);
      for (const { validator, share, proof } of opening.shares) {
        assert(share.length === SEALING_SIZES.point && proof.length === SEALING_SIZES.proof, "a proven share has a fixed size");
        writer.u16(validator).bytes(share).bytes(proof);
      }
      return;
    default:
      return unreachable(opening);
  }
}

function readDecryption(reader: ByteReader): DecryptionResult | undefined {
  const type = reader.u8();
  if (type === DECRYPTION_TYPES.seed) return { type: "seed", seed: reader.bytes(SEALING_SIZES.seed) };
  if (type !== DECRYPTION_TYPES.failed) return undefined;
  const shares: ProvenShare[] = [];
  for (let left = reader.u16(); left > 0 && !reader.isBroken; left--) {
    const validator = reader.u16();
    if (validator >= VALIDATORS_MAX) return undefined;
    const share = reader.bytes(SEALING_SIZES.point);
    shares.push({ validator: ValidatorIndex.of(validator), share, proof: reader.bytes(SEALING_SIZES.proof) });
  }
  return { type: "failed", shares };
}

const OPERATION_VERSION = 3;
const COPIED_CODES_MIN = 4;
const COLUMN_RECEIPTS_MIN = 16;
const DECRYPTION_TYPES = { seed: 1, failed: 2 } as const;
/** The size of the fields before the receipts. */
const HEAD_BYTES = 1 + 8 + 32 + 32;

function code(value: number): number {
  assert(Number.isInteger(value) && value >= 0 && value < 65_536, "a result code fits two bytes");
  return value;
}
