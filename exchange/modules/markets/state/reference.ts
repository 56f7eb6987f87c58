/** X54, X77, X82: the reference price of a market and the band around it. Both depend only on earlier blocks and on the block's time. */

import { readAmount, writeAmount } from "../../../../ledger/bank/amounts.ts";
import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { PRICE_MAX } from "../limits.ts";
import { mulDivFloor, PPM } from "./integers.ts";
import { MARKET } from "./market_layout.ts";
import { isInAuction } from "./market_mode.ts";
import type { MarketsState } from "./markets_state.ts";

const MINUTE_MS = 60_000;
/** Doubled so often, any band covers all prices. */
const DOUBLINGS_MAX = 30;

/** The object is reused, because every transaction with an order needs one. */
export class Band {
  /** 0: the market has none. */
  reference = 0;
  low = 1;
  high = PRICE_MAX - 1;
  readonly #isForCollateral: boolean;

  /** X54: a sale of collateral has its limit from the index, and never rests. So only time can widen its band. */
  constructor({ isForCollateral = false } = {}) {
    this.#isForCollateral = isForCollateral;
  }

  /** For a spot market it reads the best prices. The band that clamps limits needs them as they were before the block. */
  load(state: MarketsState, market: number, timeMs: number): void {
    const { markets, book } = state;
    const clearing = state.clearingOf(market);
    if (clearing !== undefined) {
      const mark = clearing.reference(market);
      return this.#around(mark, mark === 0 ? 0 : widthOf(mark, clearing.bandPpm(market)));
    }
    const { bandPpm } = state.parameters;
    const now = Math.floor(timeMs / MINUTE_MS);
    const isLast = markets.get(market, MARKET.minute) < now || markets.get(market, MARKET.meanBefore) === 0;
    const reference = markets.get(market, isLast ? MARKET.mean : MARKET.meanBefore);
    const { quietBandStays } = state.changes;
    const doubles = this.#isForCollateral || !quietBandStays;
    const idle = doubles ? now - markets.get(market, isLast ? MARKET.minute : MARKET.minuteBefore) - 1 : 0;
    this.#around(reference, widthOf(reference, bandPpm) * (1 << Math.min(Math.max(idle, 0), DOUBLINGS_MAX)));
    const bid = book.best(market, false);
    const ask = book.best(market, true);
    if (reference !== 0) return this.#widen(bid, ask, quietBandStays ? Math.ceil(ask / 2) : 1);
    if (isInAuction(state, market)) return;
    if (bid !== 0) this.low = Math.max(1, bid - widthOf(bid, bandPpm));
    if (ask !== 0) this.high = Math.min(PRICE_MAX - 1, ask + widthOf(ask, bandPpm));
  }

  clamp(isSell: boolean, limit: number): number {
    return isSell ? Math.max(limit, this.low) : Math.min(limit, this.high);
  }

  /** X82: two accounts can trade at any price, but an order that anybody could have taken shows that the reference is wrong. */
  #widen(bid: number, ask: number, lowMin: number): void {
    if (ask !== 0) this.low = Math.min(this.low, Math.max(lowMin, 2 * ask - this.reference));
    this.high = Math.min(PRICE_MAX - 1, Math.max(this.high, 2 * bid - this.reference));
  }

  #around(reference: number, width: number): void {
    this.reference = reference;
    this.low = reference === 0 ? 1 : Math.max(1, reference - width);
    this.high = reference === 0 ? PRICE_MAX - 1 : Math.min(PRICE_MAX - 1, reference + width);
  }
}

/** The sums over the trades of one step. Trades at one price are added up as numbers first, because a bigint costs more than a fill. */
export class TradedPrices {
  #weights = 0n;
  #weighted = 0n;
  #price = 0;
  #lots = 0;

  clear(): void {
    this.#weights = 0n;
    this.#weighted = 0n;
    this.#lots = 0;
  }

  add(price: number, size: number): void {
    if (price !== this.#price || this.#lots > 2 ** 52) this.#carry();
    this.#price = price;
    this.#lots += size;
  }

  /** Adds the step's trades, if it had any, to the market's minute. */
  store(markets: RecordStore, market: number, timeMs: number): void {
    this.#carry();
    if (this.#weights === 0n) return;
    const words = markets.prepare(market);
    const at = recordOffset(market);
    const now = Math.floor(timeMs / MINUTE_MS);
    if (words[at + MARKET.minute] === now) {
      this.#weights += readAmount(words, at + MARKET.weights);
      this.#weighted += readAmount(words, at + MARKET.weighted);
    } else {
      words[at + MARKET.minuteBefore] = words[at + MARKET.minute] as number;
      words[at + MARKET.meanBefore] = words[at + MARKET.mean] as number;
      words[at + MARKET.minute] = now;
    }
    writeAmount(words, at + MARKET.weights, this.#weights);
    writeAmount(words, at + MARKET.weighted, this.#weighted);
    words[at + MARKET.mean] = Number(this.#weighted / this.#weights);
  }

  #carry(): void {
    if (this.#lots === 0) return;
    const price = BigInt(this.#price);
    const weight = price * BigInt(this.#lots);
    this.#weights += weight;
    this.#weighted += weight * price;
    this.#lots = 0;
  }
}

/** X333: a spot market's last mean price and the one before, in other ticks and lots. Undefined if those cannot express them. */
export function convertedMeansOf(markets: RecordStore, market: number, { lot, tickValue }: Readonly<Record<"lot" | "tickValue", number>>) {
  const numerator = BigInt(markets.getInteger(market, MARKET.tickValue)) * BigInt(lot);
  const denominator = BigInt(markets.getInteger(market, MARKET.lot)) * BigInt(tickValue);
  const known = [MARKET.mean, MARKET.meanBefore].map((word) => markets.get(market, word)).filter((price) => price !== 0);
  const converted = known.map((price) => Number((BigInt(price) * numerator) / denominator));
  if (converted.some((price) => price === 0 || price >= PRICE_MAX)) return undefined;
  const [mean = 0, meanBefore = 0] = converted;
  return { mean, meanBefore };
}

/** X333: gives the successor those means, and the weight of the last minute's trades, which is their value in its ticks. */
export function inheritReference(
  markets: RecordStore,
  { market, successor, mean, meanBefore }: Readonly<Record<"market" | "successor" | "mean" | "meanBefore", number>>,
): void {
  for (const word of [MARKET.minute, MARKET.minuteBefore]) markets.set(successor, word, markets.get(market, word));
  markets.set(successor, MARKET.mean, mean);
  markets.set(successor, MARKET.meanBefore, meanBefore);
  const tickValueOf = (number: number): bigint => BigInt(markets.getInteger(number, MARKET.tickValue));
  const value = readAmount(markets.table.words(market), recordOffset(market) + MARKET.weights) * tickValueOf(market);
  const weights = value / tickValueOf(successor);
  const words = markets.prepare(successor);
  writeAmount(words, recordOffset(successor) + MARKET.weights, weights);
  writeAmount(words, recordOffset(successor) + MARKET.weighted, weights * BigInt(mean));
}

/** At least one tick, or a market with low prices could never move. */
const widthOf = (price: number, ppm: number): number => Math.max(1, mulDivFloor(price, ppm, PPM));
