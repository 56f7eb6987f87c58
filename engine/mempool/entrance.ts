/** M10: parsed transactions that wait for their quotes. Our own clients' leave in the order of their arrival, also those that have one, so that
 *  one sender's never overtake each other (FE6). */

import type { ParsedTransaction } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { QuoteBook, QuoteSource } from "./quote_book.ts";

interface Arrival {
  readonly transactions: readonly ParsedTransaction[];
  readonly admit: () => void;
  isQuoted: boolean;
}

export class Entrance {
  readonly #quotes: QuoteBook;
  readonly #needsNoQuote: (transaction: ParsedTransaction) => boolean;
  /** Our own clients' arrivals, which admission control bounds. Those of peers wait only for their own quotes. */
  readonly #line: Arrival[] = [];
  readonly #waiting = new Map<TransactionHash, ParsedTransaction>();

  /** `needsNoQuote`: it will be refused whatever the ledger says. */
  constructor(quotes: QuoteBook, needsNoQuote: (transaction: ParsedTransaction) => boolean) {
    this.#quotes = quotes;
    this.#needsNoQuote = needsNoQuote;
  }

  /** A proposal's body may take it meanwhile. */
  find(hash: TransactionHash): ParsedTransaction | undefined {
    return this.#waiting.get(hash);
  }

  /** Calls `admit` at once or in a later step. */
  enter(transactions: readonly ParsedTransaction[], source: QuoteSource, admit: () => void): void {
    const arrival: Arrival = { transactions, admit, isQuoted: false };
    const line = source === "self" ? this.#line : [];
    line.push(arrival);
    const fresh = transactions.filter((transaction) => this.#quotes.hasOwn(transaction) || !this.#needsNoQuote(transaction));
    this.#quotes.fetch(fresh, { claims: "all", source }, () => {
      arrival.isQuoted = true;
      while (line[0]?.isQuoted === true) {
        const next = line.shift() as Arrival;
        if (this.#waiting.size > 0)
          for (const each of next.transactions) if (this.find(each.hash) === each) this.#waiting.delete(each.hash);
        next.admit();
      }
    });
    if (line.at(-1) === arrival) for (const transaction of transactions) this.#waiting.set(transaction.hash, transaction);
  }
}
