/** Caches the ledger's prechecks, so that the pools can check a transaction without reading state, which may be on another thread. It
 *  admits and drops nothing.
 *  Prechecks are requested by message. A reply comes at once or in a later step, and the open requests are bounded (M10).
 *  A cached precheck and the table of senders together give the same result as the ledger's own `check` (M11).
 *
 *  A *precheck* is the ledger's verdict on one transaction alone: its fee, and whether it passes (precheck.ts). A pooled transaction is an
 *  object, or a *row*, which is its index in the typed arrays of batch_rows.ts. */

import type { CheckResult, OfferRule, ParsedTransaction, Refusal, TransactionFees } from "../../types/application.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import { pack } from "../../types/transactions/packed.ts";
import { type Amount, type PrecheckReply, type PrecheckRequest, sumOf } from "../../types/transactions/prechecks.ts";
import { refusalOf } from "../../types/transactions/result_codes.ts";
import { type BatchRows, isPlain, NO_ROW, type RowFields } from "./batch_rows.ts";
import { NO_CHARGE, type Precheck, prechecksOf } from "./precheck.ts";
import { NOT_PRECHECKED } from "./refusals.ts";
import type { Pooled } from "./selection.ts";
import { SenderTable } from "./sender_table.ts";

export interface PrecheckCacheOptions {
  /** Sends a request to the ledger. Replies keep their order, also relative to the results of blocks. */
  readonly ask: (request: PrecheckRequest, onReply: (reply: PrecheckReply) => void) => void;
  readonly height: () => Height;
  readonly rows: BatchRows;
}

/** The fields of a transaction that a precheck needs. */
export type PrecheckInput = Pick<ParsedTransaction, "bytes" | "sender" | "nonce">;

/** Who asks for a precheck. Each source has its own bound, so that none can crowd out another. A number is a validator's index. */
export type PrecheckSource = "self" | "relayed" | "unverified" | "pools" | number;

export interface PrecheckTerms {
  readonly claims: PrecheckRequest["claims"];
  readonly source: PrecheckSource;
}

/** What a replica offers its driver, also between steps. */
export interface PrecheckQueries {
  /** The `done` of a fetch may run within a later step, so it must only note that the prechecks have come. */
  readonly prechecks: Pick<PrecheckCache, "fetch" | "hasRoomFor" | "find" | "check" | "feesOf">;
  /** Whether the transaction has arrived and still waits for its precheck. */
  isEntering(hash: TransactionHash): boolean;
  /** The kinds of operations that can have priority, as the application reports them. */
  priorityKinds(): readonly number[];
}

/** The most bytes that may wait for the ledger. A source may ask while its waiting bytes < free bytes / FREE_PARTS (M10). */
export const ASKED_BYTES_MAX = 32 * 1024 * 1024;
const FREE_PARTS = 4;
/** The fixed cost of a request, added to the size of its transactions. */
const REQUEST_BYTES = 1_024;
/** A precheck that is this many blocks old is repeated (M12). */
export const RECHECK_BLOCKS = 8;

const OK: CheckResult = { ok: true };

const needsPrecheck = (transaction: ParsedTransaction): boolean =>
  transaction.keygen === undefined && transaction.readinessProof === undefined && (transaction.sender !== "" || !isPlain(transaction));

export class PrecheckCache {
  readonly senders = new SenderTable();
  /** Prechecks from before this height are out of date, because a price has risen. */
  repricedHeight = 0;
  readonly #options: PrecheckCacheOptions;
  readonly #ofObjects = new WeakMap<ParsedTransaction, Precheck>();
  readonly #askedBytes = new Map<PrecheckSource, number>();
  #freeBytes = ASKED_BYTES_MAX;

  constructor(options: PrecheckCacheOptions) {
    this.#options = options;
  }

  /** The latest precheck, of any age. */
  find(pooled: Pooled): Precheck | undefined {
    const { rows } = this.#options;
    if (typeof pooled === "number") return rows.senderOf(pooled) === "" ? NO_CHARGE : rows.prechecks.get(pooled);
    if (!needsPrecheck(pooled)) return NO_CHARGE;
    const own = this.#ofObjects.get(pooled);
    const row = own === undefined ? rows.rowOf(pooled.hash) : NO_ROW;
    return row === NO_ROW ? own : this.find(row);
  }

  /** Whether the object itself has a precheck, or needs none. A precheck in a row would be lost when the row is freed. */
  hasOwn(transaction: ParsedTransaction): boolean {
    return !needsPrecheck(transaction) || this.#ofObjects.has(transaction);
  }

  set(pooled: Pooled, precheck: Precheck): void {
    if (typeof pooled === "number") this.#options.rows.prechecks.set(pooled, precheck);
    else this.#ofObjects.set(pooled, precheck);
  }

  /** Whether the precheck must be repeated before it can admit a transaction. The table of senders keeps an ordinary one current for some
   *  blocks, but not a refusal or a volatile one (M12). */
  isOutdated({ height, isVolatile, refusals }: Precheck): boolean {
    const age = this.#options.height() - height;
    return age >= (isVolatile || refusals !== undefined ? 1 : RECHECK_BLOCKS) || height < this.repricedHeight;
  }

  hasRoomFor(source: PrecheckSource): boolean {
    return (this.#askedBytes.get(source) ?? 0) < this.#freeBytes / FREE_PARTS;
  }

  /** Caches a precheck for each transaction that lacks a current one, and then calls `done`. A source above its bound gets none. */
  fetch(transactions: readonly ParsedTransaction[], terms: PrecheckTerms, done?: () => void): void {
    const lacking = transactions.filter((transaction) => needsPrecheck(transaction) && !this.#isPrechecked(transaction, terms));
    this.ask(lacking, terms, (prechecks = []) => {
      for (const [position, precheck] of prechecks.entries()) this.#ofObjects.set(lacking[position] as ParsedTransaction, precheck);
      done?.();
    });
  }

  /** Asks the ledger, and leaves caching to the caller. `done` gets one precheck for each input, or at once undefined if the source is
   *  above its bound. */
  ask(all: readonly PrecheckInput[], { claims, source }: PrecheckTerms, done: (prechecks: readonly Precheck[] | undefined) => void): void {
    if (all.length === 0) return done([]);
    if (!this.hasRoomFor(source)) return done(undefined);
    const height = this.#options.height();
    const unread = new Set<string>();
    for (const { sender } of all) if (sender !== "" && !this.senders.keep(sender, height)) unread.add(sender);
    const senders = [...unread];
    const transactions = pack(all.map(({ bytes }) => bytes));
    const bytes = REQUEST_BYTES + transactions.bytes.length;
    this.#count(source, bytes);
    this.#options.ask({ type: "precheck", transactions, senders, claims }, (reply) => {
      this.#count(source, -bytes);
      this.senders.update(senders, reply.senders, reply.height);
      const prechecks = prechecksOf(reply);
      for (let position = 0; position < all.length; position++) {
        const { sender, nonce } = all[position] as PrecheckInput;
        const precheck = prechecks[position] as Precheck;
        // The ledger passes what the table of senders would refuse, such as a free transaction. That holds for this height only.
        precheck.isVolatile =
          precheck.refusals?.ordered === undefined && this.senders.refusalOf(sender, nonce, chargeOf(precheck)) !== undefined;
      }
      done(prechecks);
    });
  }

  /** Gives the result of `Application.check` from the cache. `promised` is what the sender already owes for other transactions. */
  check(pooled: Pooled, promised: Amount = 0, rule: OfferRule = "present"): CheckResult {
    const precheck = this.find(pooled);
    const fields = typeof pooled === "number" ? this.#options.rows.fieldsOf(pooled) : pooled;
    const refusal = precheck === undefined ? NOT_PRECHECKED : this.refusalOf(fields, precheck, promised, rule);
    return refusal === undefined ? OK : { ok: false, refusal };
  }

  /** `check`, for a caller that has found the precheck. */
  refusalOf({ sender, nonce, expiryHeight }: RowFields, precheck: Precheck, promised: Amount, rule: OfferRule): Refusal | undefined {
    const prechecked = precheck.refusals?.[rule];
    if (prechecked !== undefined || precheck === NO_CHARGE) return prechecked;
    if (expiryHeight <= this.#options.height()) return refusalOf("expired");
    const refusal = precheck.isVolatile ? "unread" : this.senders.refusalOf(sender, nonce, sumOf(promised, chargeOf(precheck)));
    if (refusal !== "unread") return refusal;
    // Without the sender's state, the precheck proves only that this transaction alone is payable. A free one pays nothing (MK41).
    return promised > 0 && nonce < FREE_NONCE_MIN ? refusalOf("insufficientForFee") : undefined;
  }

  /** Gives the result of the application's query `fees` from the cache. */
  feesOf(transaction: ParsedTransaction): TransactionFees {
    const { fee, offered, atFloors } = this.find(transaction) ?? NO_CHARGE;
    return atFloors < 0
      ? { fee: BigInt(fee), offered: BigInt(offered) }
      : { fee: BigInt(fee), offered: BigInt(offered), atFloors: BigInt(atFloors) };
  }

  #isPrechecked(transaction: ParsedTransaction, { claims }: PrecheckTerms): boolean {
    const precheck = claims === "none" ? this.find(transaction) : this.#ofObjects.get(transaction);
    if (precheck === undefined || this.isOutdated(precheck) || (claims !== "none" && !precheck.isAsked)) return false;
    return precheck.isVolatile || precheck.refusals?.ordered !== undefined || this.senders.keep(transaction.sender, this.#options.height());
  }

  #count(source: PrecheckSource, bytes: number): void {
    this.#askedBytes.set(source, (this.#askedBytes.get(source) ?? 0) + bytes);
    this.#freeBytes -= bytes;
  }
}

/** What the sender must be able to pay: the fee, however much more it offers (FE3). */
const chargeOf = ({ fee }: Precheck): number => (typeof fee === "number" ? fee : Number.MAX_SAFE_INTEGER);
