/** Holds parsed transactions until the ledger has prechecked their fees and nonces, which may happen on another thread (M10). Our own
 *  clients' transactions are admitted in arrival order, even if already checked, so that one sender's transactions never overtake each
 *  other (FE6). */

import type { ParsedTransaction } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { PrecheckCache, PrecheckSource } from "./precheck_cache.ts";

interface Arrival {
  readonly transactions: readonly ParsedTransaction[];
  readonly admit: () => void;
  isPrechecked: boolean;
}

export class Entrance {
  readonly #prechecks: PrecheckCache;
  readonly #needsNoPrecheck: (transaction: ParsedTransaction) => boolean;
  /** The local arrivals, oldest first. Admission control bounds their number. A peer's arrival waits only for its own prechecks. */
  readonly #line: Arrival[] = [];
  readonly #waiting = new Map<TransactionHash, ParsedTransaction>();

  /** `needsNoPrecheck` is true for a transaction that will be refused whatever the ledger says. */
  constructor(prechecks: PrecheckCache, needsNoPrecheck: (transaction: ParsedTransaction) => boolean) {
    this.#prechecks = prechecks;
    this.#needsNoPrecheck = needsNoPrecheck;
  }

  /** Finds a transaction that still waits here, so that a proposal that names it need not wait for the precheck. */
  find(hash: TransactionHash): ParsedTransaction | undefined {
    return this.#waiting.get(hash);
  }

  /** Has the transactions prechecked, and then calls `admit`, at once or in a later step. */
  enter(transactions: readonly ParsedTransaction[], source: PrecheckSource, admit: () => void): void {
    const arrival: Arrival = { transactions, admit, isPrechecked: false };
    const line = source === "self" ? this.#line : [];
    line.push(arrival);
    const fresh = transactions.filter((transaction) => this.#prechecks.hasOwn(transaction) || !this.#needsNoPrecheck(transaction));
    this.#prechecks.fetch(fresh, { claims: "all", source }, () => {
      arrival.isPrechecked = true;
      while (line[0]?.isPrechecked === true) {
        const next = line.shift() as Arrival;
        if (this.#waiting.size > 0)
          for (const each of next.transactions) if (this.find(each.hash) === each) this.#waiting.delete(each.hash);
        next.admit();
      }
    });
    // If the prechecks were cached, the arrival has been admitted already and has left the line.
    if (line.at(-1) === arrival) for (const transaction of transactions) this.#waiting.set(transaction.hash, transaction);
  }
}
