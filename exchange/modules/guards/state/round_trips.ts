/** X127: what a subaccount has lost on its round trips in one spot market, at its own prices and without any reference. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import { mulDivFloor } from "../../margin/state/service.ts";
import type { PendingFill } from "../../markets/state/service.ts";
import { guards } from "../api.ts";
import { bounded, DRAIN_MS, drained, leftMsOf, wordsAt } from "./numbers.ts";

const { value: LAYOUT } = guards.tables.trips;
const AT = wordsAt(LAYOUT.offsets);
export const TRIPS_WORDS = LAYOUT.words;

/** The lots of one side that no later fill has reversed, what they traded for, and what reversing earlier ones has lost. */
class Leg {
  lots = 0;
  value = 0;
  loss = 0;

  copy({ lots, value, loss }: Leg): void {
    this.lots = lots;
    this.value = value;
    this.loss = loss;
  }

  /** The lots round up, or one large lot would be gone after a millisecond. */
  read(words: Uint32Array, at: number, leftMs: number): void {
    const lots = readInteger(words, at);
    this.lots = lots - drained(lots, DRAIN_MS - leftMs);
    this.value = lots === 0 ? 0 : mulDivFloor(readInteger(words, at + 2), this.lots, lots);
    this.loss = drained(readInteger(words, at + 4), leftMs);
  }

  write(words: Uint32Array, at: number): void {
    writeInteger(words, at, this.lots);
    writeInteger(words, at + 2, this.value);
    writeInteger(words, at + 4, this.loss);
  }
}

export class RoundTrips {
  readonly #long = new Leg();
  readonly #short = new Leg();

  /** A market that moves one way causes only one of the two losses. */
  get loss(): number {
    return Math.min(this.#long.loss, this.#short.loss);
  }

  copy(other: RoundTrips): void {
    this.#long.copy(other.#long);
    this.#short.copy(other.#short);
  }

  /** `sign` is 1 for a purchase and -1 for a sale. Returns what the lots that it reverses have lost, without the fee. */
  trade(sign: number, { price, size, tickValue }: PendingFill, fee: number): number {
    const opening = sign > 0 ? this.#long : this.#short;
    const closing = sign > 0 ? this.#short : this.#long;
    const lots = Math.min(size, closing.lots);
    const earlier = lots === 0 ? 0 : mulDivFloor(closing.value, lots, closing.lots);
    const realised = sign * (bounded(lots * price * tickValue) - earlier);
    closing.lots -= lots;
    closing.value -= earlier;
    closing.loss = Math.max(0, bounded(closing.loss + realised + fee));
    opening.lots = bounded(opening.lots + size);
    opening.value = bounded(opening.value + bounded(size * price * tickValue));
    opening.loss = Math.max(0, bounded(opening.loss + fee));
    return realised;
  }

  /** From a row of the table `trips`, as of `timeMs`. */
  read(words: Uint32Array, timeMs: number): void {
    const leftMs = leftMsOf(readInteger(words, AT.countMs), timeMs);
    this.#long.read(words, AT.longLots, leftMs);
    this.#short.read(words, AT.shortLots, leftMs);
  }

  write(words: Uint32Array, timeMs: number): void {
    writeInteger(words, AT.countMs, timeMs);
    this.#long.write(words, AT.longLots);
    this.#short.write(words, AT.shortLots);
  }
}
