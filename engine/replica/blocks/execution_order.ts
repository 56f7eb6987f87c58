/** The transactions of a block that the application executes, in the order in which it does. SP7: rows stay rows. */

import type { ExecutableTransactions, ParsedTransaction } from "../../../types/application.ts";
import { HASH_BYTES } from "../../../types/codec.ts";
import { copyHash, HashColumn, hashesOf } from "../../../types/collections/hash_column.ts";
import { LazySequence } from "../../../types/collections/sequence.ts";
import type { Span } from "../../../types/transactions/plain.ts";

export class Reordered extends LazySequence<ParsedTransaction> {
  readonly hashes: HashColumn;
  readonly #block: ExecutableTransactions;
  readonly #positions: readonly number[];

  /** `positions` has the position in the block for each turn. */
  constructor(block: ExecutableTransactions, positions: readonly number[]) {
    super();
    const hashes = hashesOf(block);
    const view = new DataView(new ArrayBuffer(HASH_BYTES * positions.length));
    for (let turn = 0; turn < positions.length; turn++) copyHash(hashes, positions[turn] as number, view, HASH_BYTES * turn);
    this.hashes = new HashColumn(new Uint8Array(view.buffer));
    this.#block = block;
    this.#positions = positions;
  }

  get length(): number {
    return this.#positions.length;
  }

  locate(turn: number, into: Span): boolean {
    return this.#block.locate?.(this.#positions[turn] as number, into) === true;
  }

  protected itemAt(turn: number): ParsedTransaction {
    return this.#block.at(this.#positions[turn] as number) as ParsedTransaction;
  }
}
