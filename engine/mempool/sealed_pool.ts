/** The encrypted mempool: sealed transactions that wait to be ordered and that nobody can read yet. It reads no clock and holds no
 *  application state. Callers parse each transaction and verify its signature and seal first.
 *  An inner open pool provides bounds, uniqueness, expiry, arrival order, eviction and solvency (M1 to M6). In addition:
 *  An envelope must be for this chain, its suite and the live key, with a gas limit in range and an expiry height in the window (S1).
 *  The caller supplies the check that a sender can pay (S2).
 *  Inclusion lists name transactions in the order first seen. One that was evicted and resubmitted counts from its resubmission (S3).
 *
 *  A sealed transaction is encrypted to the validators' threshold key. Its *envelope* is the readable part: sender, nonce, fee, gas limit
 *  and expiry. Its *seal* is the ciphertext with a proof that it is well-formed. An *inclusion list* is what a validator asks the leader to
 *  order. */

import type { ParsedTransaction, Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type ChainId, type Height, type TransactionHash, ZERO_HASH } from "../../types/ids.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX, TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { entryOf, feeClassOf, isSameEntry, type ListEntry, type SealedEnvelope } from "../../types/sealing/envelope.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import {
  type AddResult,
  type CheckPayable,
  createOpenPool,
  type DroppedTransaction,
  type OpenPool,
  type OpenPoolLimits,
  type Pool,
  type PoolFees,
} from "./open_pool.ts";
import { expiryOutOfRange, SEALED_REFUSALS } from "./refusals.ts";

export interface SealedAdmission {
  /** The lowest height still to be ordered. */
  readonly height: Height;
  /** The key that is live now; ZERO_HASH before there is one. */
  readonly keyId: KeyId;
  readonly checkPayable: CheckPayable;
}

export interface ListRequest {
  /** The height of the block that the list is for, or a lower one. */
  readonly height: Height;
  readonly countMax: number;
  readonly bytesMax: number;
  /** True for what an unfinished block already orders. */
  readonly isExcluded: (id: TransactionHash) => boolean;
}

export interface SealedPool extends Pool {
  /** Would `add` refuse it? Cheap checks first; ask before signature and seal are checked. */
  refusalOf(transaction: ParsedTransaction, admission: SealedAdmission): Refusal | undefined;
  add(transaction: ParsedTransaction, admission: SealedAdmission): AddResult;
  /** Do we hold the entry's transaction, and does the entry describe it correctly? */
  describes(entry: ListEntry): boolean;
  /** The entries of our inclusion list (S3). Removes nothing. The cost is linear in what it returns and skips. */
  listFor(request: ListRequest): readonly ListEntry[];
  /** Removes and returns what is sealed to a key that is no longer live. Walks the pool (S1). */
  dropKey(keyId: KeyId): readonly ParsedTransaction[];
  /** Total number of transactions accepted. It grows whenever a list would name something new. */
  readonly firstSeenCount: number;
}

export function createSealedPool(options: {
  readonly limits: OpenPoolLimits;
  readonly chainId: ChainId;
  /** A suite id from SEALING_SUITES. */
  readonly suite: number;
}): SealedPool {
  return new SealedPoolOverOpen(options);
}

function envelopeOf(transaction: ParsedTransaction): SealedEnvelope {
  assert(transaction.sealed !== undefined, "the sealed pool holds sealed transactions");
  return transaction.sealed;
}

/** An envelope's fee is charged in full, so a sender cannot offer more. */
const FEES: PoolFees = {
  feeOf: (transaction) => BigInt(envelopeOf(transaction).fee),
  offerOf: (transaction) => BigInt(envelopeOf(transaction).fee),
  classOf: (transaction) => feeClassOf(envelopeOf(transaction)),
  checkPayable: () => ({ ok: true }),
};

class SealedPoolOverOpen implements SealedPool {
  readonly #pool: OpenPool;
  readonly #chainId: ChainId;
  readonly #suite: number;
  #firstSeenCount = 0;

  constructor(options: { readonly limits: OpenPoolLimits; readonly chainId: ChainId; readonly suite: number }) {
    this.#pool = createOpenPool(options.limits, FEES);
    this.#chainId = options.chainId;
    this.#suite = options.suite;
  }

  get count(): number {
    return this.#pool.count;
  }

  get bytes(): number {
    return this.#pool.bytes;
  }

  get firstSeenCount(): number {
    return this.#firstSeenCount;
  }

  get(id: TransactionHash): ParsedTransaction | undefined {
    return this.#pool.get(id);
  }

  has(id: TransactionHash): boolean {
    return this.#pool.has(id);
  }

  transactions(): Iterable<ParsedTransaction> {
    return this.#pool.transactions();
  }

  describes(entry: ListEntry): boolean {
    const transaction = this.#pool.get(entry.id);
    return transaction !== undefined && isSameEntry(entry, entryOf(entry.id, envelopeOf(transaction)));
  }

  refusalOf(transaction: ParsedTransaction, admission: SealedAdmission): Refusal | undefined {
    const refusal = this.#findError(envelopeOf(transaction), admission) ?? this.#pool.refusalOf(transaction);
    if (refusal !== undefined) return refusal;
    const checked = admission.checkPayable(transaction, this.promisedBy(transaction.sender));
    return checked.ok ? undefined : checked.refusal;
  }

  add(transaction: ParsedTransaction, admission: SealedAdmission): AddResult {
    const refusal = this.refusalOf(transaction, admission);
    if (refusal !== undefined) return { ok: false, refusal };
    const added = this.#pool.add(transaction);
    assert(added.ok, "the pool takes what it would not refuse");
    this.#firstSeenCount++;
    return added;
  }

  listFor(request: ListRequest): readonly ListEntry[] {
    const selected = this.#pool.select(request);
    return selected.map((transaction) => entryOf(transaction.hash, envelopeOf(transaction)));
  }

  conflicts(ordered: readonly ParsedTransaction[]): readonly ParsedTransaction[] {
    return this.#pool.conflicts(ordered);
  }

  remove(ids: readonly TransactionHash[]): void {
    this.#pool.remove(ids);
  }

  expire(height: Height): readonly ParsedTransaction[] {
    return this.#pool.expire(height);
  }

  dropKey(keyId: KeyId): readonly ParsedTransaction[] {
    const dropped = [...this.#pool.transactions()].filter((transaction) => envelopeOf(transaction).keyId === keyId);
    this.#pool.remove(dropped.map(({ hash }) => hash));
    return dropped;
  }

  recheck(senders: Iterable<string>, checkPayable: CheckPayable): readonly DroppedTransaction[] {
    return this.#pool.recheck(senders, checkPayable);
  }

  promisedBy(sender: string): bigint {
    return this.#pool.promisedBy(sender);
  }

  hasSender(sender: string): boolean {
    return this.#pool.hasSender(sender);
  }

  noncesOf(sender: string): readonly number[] {
    return this.#pool.noncesOf(sender);
  }

  /** Checks the envelope against S1. */
  #findError(envelope: SealedEnvelope, { height, keyId }: SealedAdmission): Refusal | undefined {
    if (envelope.chainId !== this.#chainId) return SEALED_REFUSALS.wrongChain;
    if (envelope.suite !== this.#suite) return SEALED_REFUSALS.unknownSuite;
    if (keyId === (ZERO_HASH as string)) return SEALED_REFUSALS.noSealingKey;
    if (envelope.keyId !== keyId) return SEALED_REFUSALS.wrongSealingKey;
    if (envelope.gasLimit < 1 || envelope.gasLimit > TRANSACTION_OPERATIONS_MAX) return SEALED_REFUSALS.gasLimitOutOfRange;
    if (envelope.expiryHeight < height) return expiryOutOfRange("expired", height);
    return envelope.expiryHeight > height + SEALED_EXPIRY_HEIGHTS_MAX ? expiryOutOfRange("expiryTooFar", height) : undefined;
  }
}
