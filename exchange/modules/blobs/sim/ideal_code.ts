/** A stand-in for Reed-Solomon, which is an optional dependency. It remembers what it has encoded, and restores that from any sufficient
 *  chunks of the encoding. From other chunks it returns other data, as the real code does. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { assert } from "../../../../types/assert.ts";
import { bytesEqual, concatBytes, toHex } from "../../../../types/bytes.ts";
import type { ErasureCode } from "../crypto/coding.ts";

const HASH_BYTES = 32;

export function createIdealCode(): ErasureCode {
  /** All chunks, by the hash of the data, with which each chunk of the parity begins. */
  const encodings = new Map<string, Uint8Array>();
  return {
    parityOf({ pieceBytes, parityPieces }, data) {
      const [hash, parity] = [sha256(data), new Uint8Array(parityPieces * pieceBytes)];
      for (let index = 0; index < parityPieces; index++) parity.set([...hash, index, index >> 8], index * pieceBytes);
      encodings.set(toHex(hash), concatBytes([data, parity]));
      return parity;
    },
    restore({ pieceBytes, dataPieces }, pieces, indices) {
      assert(new Set(indices).size === dataPieces, "decoding takes as many different pieces as the data has");
      const chunkAt = (bytes: Uint8Array, index: number): Uint8Array => bytes.subarray(index * pieceBytes, (index + 1) * pieceBytes);
      const all = encodings.get(toHex(chunkAt(pieces, dataPieces - 1).subarray(0, HASH_BYTES)));
      const isEncoding = all !== undefined && indices.every((index, at) => bytesEqual(chunkAt(all, index), chunkAt(pieces, at)));
      return isEncoding ? all.slice(0, dataPieces * pieceBytes) : pieces.map((byte) => ~byte);
    },
  };
}
