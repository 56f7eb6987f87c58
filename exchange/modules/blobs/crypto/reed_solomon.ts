/** DA1: Reed-Solomon over GF(2^16), as in JAM, by an optional peer dependency that the caller loads. */

import { assert } from "../../../../types/assert.ts";
import type { ErasureCode } from "./coding.ts";

export const CODE_PACKAGE = "@typeberry/native";
/** Roots depend on the code, so the version is exact. */
export const CODE_VERSION = "0.5.1-4e90642";

export interface Shards {
  take_indices(): Uint16Array | undefined;
  /** Frees the collection. */
  take_data(): Uint8Array;
}

/** The package's export `reedSolomon`. It works once the package's `init.reedSolomon()` has resolved. */
export interface ReedSolomonLibrary {
  readonly ShardsCollection: new (shardBytes: number, data: Uint8Array, indices?: Uint16Array) => Shards;
  encode(parityCount: number, shards: Shards): Shards;
  /** Returns the missing shards of the data. */
  decode(dataCount: number, parityCount: number, shards: Shards): Shards;
}

export const reedSolomonOf = (library: ReedSolomonLibrary): ErasureCode => ({
  parityOf: ({ pieceBytes, parityPieces }, data) =>
    library.encode(parityPieces, new library.ShardsCollection(pieceBytes, data)).take_data(),
  restore({ pieceBytes, dataPieces, parityPieces }, pieces, indices) {
    const data = new Uint8Array(dataPieces * pieceBytes);
    const place = (source: Uint8Array, positions: Uint16Array): void => {
      for (const [at, index] of positions.entries()) {
        if (index < dataPieces) data.set(source.subarray(at * pieceBytes, (at + 1) * pieceBytes), index * pieceBytes);
      }
    };
    const restored = library.decode(dataPieces, parityPieces, new library.ShardsCollection(pieceBytes, pieces, indices));
    const restoredIndices = restored.take_indices();
    assert(restoredIndices !== undefined, "restored shards have indices");
    place(pieces, indices);
    place(restored.take_data(), restoredIndices);
    return data;
  },
});
