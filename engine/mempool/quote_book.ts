/** Answers the pools' questions about a transaction without the ledger's state. It admits and drops nothing.
 *  M10 The ledger quotes each transaction by message. A reply may come at once or in a later step, and what is asked is bounded.
 *  M11 A quote and the table of senders together give the ledger's own `check`. */

import type { CheckResult, OfferRule, ParsedTransaction, Refusal, TransactionFees } from "../../types/application.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import { pack } from "../../types/transactions/packed.ts";
import { type Amount, type QuoteReply, type QuoteRequest, sumOf } from "../../types/transactions/quotes.ts";
import { refusalOf } from "../../types/transactions/result_codes.ts";
import { type BatchRows, isPlain, NO_ROW, type RowFields } from "./batch_rows.ts";
import { NO_CHARGE, type Quote, quotesOf } from "./quote.ts";
import { NOT_QUOTED } from "./refusals.ts";
import type { Pooled } from "./selection.ts";
import { SenderTable } from "./sender_table.ts";

export interface QuoteBookOptions {
  /** Replies come in order, also with the results of blocks. */
  readonly ask: (request: QuoteRequest, onReply: (reply: QuoteReply) => void) => void;
  readonly height: () => Height;
  readonly rows: BatchRows;
}

/** What a quote is asked for. */
export type Quotable = Pick<ParsedTransaction, "bytes" | "sender" | "nonce">;

/** Each source has a bound of its own, so that none keeps out another's transactions. A number is a validator's index. */
export type QuoteSource = "self" | "relayed" | "unverified" | "pools" | number;

export interface QuoteTerms {
  readonly claims: QuoteRequest["claims"];
  readonly source: QuoteSource;
}

/** What a replica offers its driver, also between steps. */
export interface QuoteQueries {
  /** The `done` of a fetch may run within a later step, so it must only note that the quotes have come. */
  readonly quotes: Pick<QuoteBook, "fetch" | "hasRoomFor" | "find" | "check" | "feesOf">;
  /** Has it arrived, and waits for its quote? */
  isEntering(hash: TransactionHash): boolean;
  /** As the application's query. */
  priorityKinds(): readonly number[];
}

/** M10: a source may have a quarter of what is free of this waiting for the ledger. */
export const ASKED_BYTES_MAX = 32 * 1024 * 1024;
const FREE_PARTS = 4;
/** What a request counts beside its transactions. */
const REQUEST_BYTES = 1_024;
/** M12: a quote of this age is renewed. */
export const QUOTE_BLOCKS = 8;

const OK: CheckResult = { ok: true };

const needsQuote = (transaction: ParsedTransaction): boolean =>
  transaction.keygen === undefined && transaction.readinessProof === undefined && (transaction.sender !== "" || !isPlain(transaction));

export class QuoteBook {
  readonly senders = new SenderTable();
  /** Quotes from before this height are out of date, because a price has risen. */
  repricedHeight = 0;
  readonly #options: QuoteBookOptions;
  readonly #ofObjects = new WeakMap<ParsedTransaction, Quote>();
  readonly #askedBytes = new Map<QuoteSource, number>();
  #freeBytes = ASKED_BYTES_MAX;

  constructor(options: QuoteBookOptions) {
    this.#options = options;
  }

  /** The latest quote, of any age. */
  find(pooled: Pooled): Quote | undefined {
    const { rows } = this.#options;
    if (typeof pooled === "number") return rows.senderOf(pooled) === "" ? NO_CHARGE : rows.quotes.get(pooled);
    if (!needsQuote(pooled)) return NO_CHARGE;
    const own = this.#ofObjects.get(pooled);
    const row = own === undefined ? rows.rowOf(pooled.hash) : NO_ROW;
    return row === NO_ROW ? own : this.find(row);
  }

  /** Whether the object has a quote that outlasts any row of it. */
  hasOwn(transaction: ParsedTransaction): boolean {
    return !needsQuote(transaction) || this.#ofObjects.has(transaction);
  }

  set(pooled: Pooled, quote: Quote): void {
    if (typeof pooled === "number") this.#options.rows.quotes.set(pooled, quote);
    else this.#ofObjects.set(pooled, quote);
  }

  /** M12: whether the quote must be renewed before it admits a transaction. */
  isOutdated({ height, isVolatile, refusals }: Quote): boolean {
    const age = this.#options.height() - height;
    return age >= (isVolatile || refusals !== undefined ? 1 : QUOTE_BLOCKS) || height < this.repricedHeight;
  }

  hasRoomFor(source: QuoteSource): boolean {
    return (this.#askedBytes.get(source) ?? 0) < this.#freeBytes / FREE_PARTS;
  }

  /** Quotes those that have no current quote, and then calls `done`. Beyond the source's bound they get none. */
  fetch(transactions: readonly ParsedTransaction[], terms: QuoteTerms, done?: () => void): void {
    const lacking = transactions.filter((transaction) => needsQuote(transaction) && !this.#isQuoted(transaction, terms));
    this.ask(lacking, terms, (quotes = []) => {
      for (const [position, quote] of quotes.entries()) this.#ofObjects.set(lacking[position] as ParsedTransaction, quote);
      done?.();
    });
  }

  /** `done` gets a quote for each, or at once undefined if the source has too much waiting. It keeps none of them. */
  ask(all: readonly Quotable[], { claims, source }: QuoteTerms, done: (quotes: readonly Quote[] | undefined) => void): void {
    if (all.length === 0) return done([]);
    if (!this.hasRoomFor(source)) return done(undefined);
    const height = this.#options.height();
    const unread = new Set<string>();
    for (const { sender } of all) if (sender !== "" && !this.senders.keep(sender, height)) unread.add(sender);
    const senders = [...unread];
    const transactions = pack(all.map(({ bytes }) => bytes));
    const bytes = REQUEST_BYTES + transactions.bytes.length;
    this.#count(source, bytes);
    this.#options.ask({ type: "quote", transactions, senders, claims }, (reply) => {
      this.#count(source, -bytes);
      this.senders.update(senders, reply.senders, reply.height);
      const quotes = quotesOf(reply);
      for (let position = 0; position < all.length; position++) {
        const { sender, nonce } = all[position] as Quotable;
        const quote = quotes[position] as Quote;
        quote.isVolatile = quote.refusals?.ordered === undefined && this.senders.refusalOf(sender, nonce, chargeOf(quote)) !== undefined;
      }
      done(quotes);
    });
  }

  /** As `Application.check`. */
  check(pooled: Pooled, promised: Amount = 0, rule: OfferRule = "present"): CheckResult {
    const quote = this.find(pooled);
    const fields = typeof pooled === "number" ? this.#options.rows.fieldsOf(pooled) : pooled;
    const refusal = quote === undefined ? NOT_QUOTED : this.refusalOf(fields, quote, promised, rule);
    return refusal === undefined ? OK : { ok: false, refusal };
  }

  /** `check`, for a caller that has found the quote. */
  refusalOf({ sender, nonce, expiryHeight }: RowFields, quote: Quote, promised: Amount, rule: OfferRule): Refusal | undefined {
    const quoted = quote.refusals?.[rule];
    if (quoted !== undefined || quote === NO_CHARGE) return quoted;
    if (expiryHeight <= this.#options.height()) return refusalOf("expired");
    const refusal = quote.isVolatile ? "unread" : this.senders.refusalOf(sender, nonce, sumOf(promised, chargeOf(quote)));
    if (refusal !== "unread") return refusal;
    // The quote says only that it can pay by itself. MK41: a free one pays nothing.
    return promised > 0 && nonce < FREE_NONCE_MIN ? refusalOf("insufficientForFee") : undefined;
  }

  /** As the query `fees`. */
  feesOf(transaction: ParsedTransaction): TransactionFees {
    const { fee, offered, atFloors } = this.find(transaction) ?? NO_CHARGE;
    return atFloors < 0
      ? { fee: BigInt(fee), offered: BigInt(offered) }
      : { fee: BigInt(fee), offered: BigInt(offered), atFloors: BigInt(atFloors) };
  }

  #isQuoted(transaction: ParsedTransaction, { claims }: QuoteTerms): boolean {
    const quote = claims === "none" ? this.find(transaction) : this.#ofObjects.get(transaction);
    if (quote === undefined || this.isOutdated(quote) || (claims !== "none" && !quote.isAsked)) return false;
    return quote.isVolatile || quote.refusals?.ordered !== undefined || this.senders.keep(transaction.sender, this.#options.height());
  }

  #count(source: QuoteSource, bytes: number): void {
    this.#askedBytes.set(source, (this.#askedBytes.get(source) ?? 0) + bytes);
    this.#freeBytes -= bytes;
  }
}

/** FE3: the ledger asks for no more than this, whatever is offered. */
const chargeOf = ({ fee }: Quote): number => (typeof fee === "number" ? fee : Number.MAX_SAFE_INTEGER);
