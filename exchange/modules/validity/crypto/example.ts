/** A true statement that fills a shape, with its secrets. The stored proofs are of it (ZK1). */

import type { ChainId } from "../../../../types/ids.ts";
import { ZERO_HEX } from "../wire/elements.ts";
import { type Circuit, SHAPES } from "../wire/shapes.ts";
import { maskBalance, tagOf, transferBatchHashOf } from "./accounts.ts";
import { type BuiltBatch, buildBatch, type Member } from "./batch_builder.ts";

export function exampleOf(circuit: Circuit): BuiltBatch {
  const shape = SHAPES[circuit.shape];
  const members = Array.from({ length: shape.places }, (_, at): Member => {
    const transfers = Array.from({ length: shape.transfers }, (_, index) => ({
      payee: 1 + ((at + 1 + (index % (shape.places - 1))) % shape.places),
      amount: BigInt(1 + at * index),
    }));
    const [key, salt, secrets] = [BigInt(1_000 + at), BigInt(at), { salt: BigInt(2_000 + at), transfers }];
    const account = { tag: tagOf(key), value: maskBalance(100_000n, { key, salt }), salt, waiting: 7n };
    const sheet = { ...secrets, hash: transferBatchHashOf(shape, secrets), expiresAtMs: 0, withdrawal: 3n, signature: new Uint8Array(64) };
    return { id: at + 1, account, key, newSalt: BigInt(3_000 + at), sheet };
  });
  return buildBatch({ ...circuit, chainId: ZERO_HEX as ChainId, rollup: 1, isRetired: false }, members);
}
