/** A block's transactions as the engine gives them (SP7): rows in one buffer, at odd addresses and between foreign bytes. */

import { hashesOf } from "../../types/collections/hash_column.ts";
import { LazySequence } from "../../types/collections/sequence.ts";

/** The bytes between others that are not zero. */
export function spanOf(transaction: Uint8Array, start = 3) {
  const bytes = new Uint8Array(start + transaction.length + 200).fill(0xff);
  bytes.set(transaction, start);
  return { bytes, start, end: start + transaction.length };
}

/** Sealed transactions stay objects, and so does every `objectsApart`th. Making an object of a row throws. */
export function asRows(transactions, objectsApart = Number.POSITIVE_INFINITY) {
  const isRow = (position) => transactions[position].sealed === undefined && (position + 1) % objectsApart !== 0;
  return new (class extends LazySequence {
    hashes = hashesOf(transactions);

    get length() {
      return transactions.length;
    }

    locate(position, into) {
      if (isRow(position)) Object.assign(into, spanOf(transactions[position].bytes, position));
      return isRow(position);
    }

    itemAt(position) {
      if (isRow(position)) throw new Error("a row became an object");
      return transactions[position];
    }
  })();
}
