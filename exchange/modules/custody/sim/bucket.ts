/** CU10: the model of the contract's daily limit. A value never changes, so a reorganisation goes back to an earlier one. */

import { smallerOf } from "../wire/books.ts";

export const DAY_MS = 86_400_000;

export class Bucket {
  readonly limit: bigint;
  readonly #level: bigint;
  readonly #atMs: number;

  /** It holds `level` at `atMs`, but never more than its limit. */
  constructor({ limit, level = limit, atMs }: { readonly limit: bigint; readonly level?: bigint; readonly atMs: number }) {
    this.limit = limit;
    this.#level = level;
    this.#atMs = atMs;
  }

  /** What may be paid. It gains one limit in a day. */
  availableAt(timeMs: number): bigint {
    return smallerOf(this.limit, this.#level + (BigInt(timeMs - this.#atMs) * this.limit) / BigInt(DAY_MS));
  }

  /** After a deposit, or below 0 after a payment. */
  plus(amount: bigint, atMs: number): Bucket {
    return new Bucket({ limit: this.limit, level: this.availableAt(atMs) + amount, atMs });
  }

  /** A higher limit adds nothing at once. */
  withLimit(limit: bigint, atMs: number): Bucket {
    return new Bucket({ limit, level: this.availableAt(atMs), atMs });
  }
}
