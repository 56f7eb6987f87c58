/** M10: what the ledger has said about one transaction, as an object and as the columns of a row. */

import type { Refusal } from "../../types/application.ts";
import { BELOW_PRICES } from "../../types/fees/refusals.ts";
import type { PriorityClaim } from "../../types/transactions/priority.ts";
import { type Amount, QUOTE, type QuoteRefusals, type QuoteReply } from "../../types/transactions/quotes.ts";
import { withRoom } from "./columns.ts";

export interface Quote {
  readonly fee: Amount;
  readonly offered: Amount;
  /** −1 with fixed fees. */
  readonly atFloors: Amount;
  readonly spending: Amount;
  readonly hidesSpending: boolean;
  /** The executed height at which it was made. */
  readonly height: number;
  refusals: QuoteRefusals | undefined;
  /** It passes by more than its sender's funds and nonces, as a free transaction does. So it holds for its height alone. */
  isVolatile: boolean;
  /** Whether the modules were asked for `claims`. */
  isAsked: boolean;
  claims: PriorityClaim[] | undefined;
  hookSignatureCount: number;
}

const quoteAt = (values: ArrayLike<Amount>, at: number, height: number): Quote => ({
  fee: values[at + QUOTE.fee] as Amount,
  offered: values[at + QUOTE.offered] as Amount,
  atFloors: values[at + QUOTE.atFloors] as Amount,
  spending: values[at + QUOTE.spending] as Amount,
  hidesSpending: values[at + QUOTE.hidesSpending] === 1,
  height,
  refusals: undefined,
  isVolatile: false,
  isAsked: false,
  claims: undefined,
  hookSignatureCount: 0,
});

/** For the engine's own messages, and for payloads without a sender. */
export const NO_CHARGE: Readonly<Quote> = quoteAt([0, 0, -1, 0, 0], 0, Number.MAX_SAFE_INTEGER);

export function quotesOf({ values, height, refusals, claims, askedCount, hookSignatureCount }: QuoteReply): readonly Quote[] {
  const quotes: Quote[] = [];
  for (let at = 0; at < values.length; at += QUOTE.length) {
    const quote = quoteAt(values, at, height);
    quote.isAsked = quotes.length < askedCount;
    if (quotes.push(quote) === askedCount) quote.hookSignatureCount = hookSignatureCount;
  }
  for (const [position, { present, ordered }] of refusals)
    (quotes[position] as Quote).refusals = { present: originalOf(present), ordered: ordered && originalOf(ordered) };
  for (let at = 0; at < claims.length; ) {
    const quote = quotes[claims[at++] as number] as Quote;
    const claim = { group: claims[at++] as string, key: claims[at++] as string, rank: claims[at++] as number };
    if (quote.claims === undefined) quote.claims = [claim];
    else quote.claims.push(claim);
  }
  return quotes;
}

/** BELOW_PRICES is known by its identity, which a copy between threads loses. */
const originalOf = (refusal: Refusal): Refusal => (refusal.advice === BELOW_PRICES.advice ? BELOW_PRICES : refusal);

/** Whether the columns can hold all of it but its claims. */
export const isUsual = ({ fee, offered, spending, refusals, isVolatile }: Quote): boolean =>
  refusals === undefined && !isVolatile && typeof fee === "number" && typeof offered === "number" && typeof spending === "number";

const HEIGHT = QUOTE.length;
const ROW_VALUES = QUOTE.length + 1;
/** In place of a height. */
const NONE = -1;
const UNUSUAL = -2;

/** The quotes of rows. */
export class QuoteColumns {
  readonly unusual = new Map<number, Quote>();
  #values = new Float64Array(0);

  get(row: number): Quote | undefined {
    const height = this.#values[ROW_VALUES * row + HEIGHT] as number;
    return height >= 0 ? quoteAt(this.#values, ROW_VALUES * row, height) : this.unusual.get(row);
  }

  set(row: number, quote: Quote | undefined): void {
    const at = ROW_VALUES * row;
    if (at >= this.#values.length) this.#values = withRoom(this.#values, at + ROW_VALUES);
    const values = this.#values;
    if (values[at + HEIGHT] === UNUSUAL) this.unusual.delete(row);
    if (quote === undefined || !isUsual(quote)) {
      values[at + HEIGHT] = quote === undefined ? NONE : UNUSUAL;
      if (quote !== undefined) this.unusual.set(row, quote);
      return;
    }
    values[at + QUOTE.fee] = quote.fee as number;
    values[at + QUOTE.offered] = quote.offered as number;
    values[at + QUOTE.atFloors] = Number(quote.atFloors);
    values[at + QUOTE.spending] = quote.spending as number;
    values[at + QUOTE.hidesSpending] = quote.hidesSpending ? 1 : 0;
    values[at + HEIGHT] = quote.height;
  }
}
