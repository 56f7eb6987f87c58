/** Holds the current transaction as aligned words in the layout of an open payload, so that one executor serves open and sealed
 *  transactions. A sealed one is loaded in two steps: first its envelope, and its content when that runs. */

import { type ParsedTransaction, TRANSACTION_KINDS } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { fromHex } from "../../types/bytes.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import { type AccountId, type ChainId, type TransactionHash, ZERO_HASH } from "../../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import type { Span } from "../../types/transactions/plain.ts";
import { OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import { isAmountZero, readInteger, writeInteger } from "../bank/amounts.ts";
import { ID_WORDS } from "../tables/record_layout.ts";
import { CONTENT_AT, contentCountOf } from "./sealed_bytes.ts";
import { OPERATION, OPERATIONS_AT, operationCountOf, PAYLOAD, PAYLOAD_AT } from "./transaction_bytes.ts";

/** The signed fields by which the kernel charges a transaction (L2 to L4). */
export interface FeeEnvelope {
  readonly chainId: ChainId;
  readonly sender: AccountId;
  readonly nonce: number;
  readonly expiryHeight: number;
  readonly feeMax: bigint;
}

/** AK1: replaces the public key at word `at` by the id of its account. Returns `paysUntilMs` if the key is retired. */
export type ResolveKey = (words: Uint32Array, at: number) => number | undefined;

export class TransactionReader {
  readonly words = new Uint32Array(PAYLOAD.operations + TRANSACTION_OPERATIONS_MAX * OPERATION.words);
  readonly #bytes = new Uint8Array(this.words.buffer);
  /** For a sealed transaction this is the gas limit until its content is loaded. */
  operationCount = 0;
  isSealed = false;
  /** False while only an envelope is loaded. */
  hasSlots = false;
  /** The first byte of the transaction. */
  kind = 0;
  /** Undefined on a chain where each key is its account's id. */
  resolveKey: ResolveKey | undefined;
  /** AK1: the sender has replaced the key that signed this transaction. */
  isKeyRetired = false;
  /** AK8: before this time the retired key still pays its fees. */
  keyPaysUntilMs = 0;
  #hash: TransactionHash | undefined;
  #hashes: HashColumn | undefined;
  #position = 0;

  /** Loads a transaction that the ledger parsed. For a module's own kind, only `envelope` is loaded. */
  load(transaction: ParsedTransaction, envelope?: FeeEnvelope): void {
    const { bytes, operationCount, sealed } = transaction;
    this.operationCount = operationCount;
    this.kind = bytes[0] as number;
    this.isSealed = sealed !== undefined;
    this.hasSlots = sealed === undefined && envelope === undefined;
    this.#hash = transaction.hash;
    if (sealed !== undefined) {
      this.#loadEnvelope(sealed);
      return;
    }
    if (envelope !== undefined) return this.#loadEnvelope({ ...envelope, fee: Math.min(Number(envelope.feeMax), Number.MAX_SAFE_INTEGER) });
    assert(bytes.length === OPERATIONS_AT + operationCount * OPERATION_BYTES, "a transaction was parsed before it is read");
    this.#bytes.set(bytes.subarray(PAYLOAD_AT));
    this.#resolveSender();
  }

  /** SP7: loads an open transaction from where it lies. Its hash stands at `position` of `hashes`. */
  loadOpen({ bytes, start, end }: Span, hashes: HashColumn, position: number): void {
    this.#loadPayload(bytes.subarray(start + PAYLOAD_AT, end), end - start);
    this.#hashes = hashes;
    this.#position = position;
  }

  /** Loads an open transaction without its operations and its hash. */
  loadOpenEnvelope(bytes: Uint8Array, start: number, end: number): void {
    this.#loadPayload(bytes.subarray(start + PAYLOAD_AT, start + OPERATIONS_AT), end - start);
    this.hasSlots = false;
  }

  /** Loads an open transaction that will not run, without its hash. */
  loadUnhashed(bytes: Uint8Array, start: number, end: number): void {
    this.#loadPayload(bytes.subarray(start + PAYLOAD_AT, end), end - start);
  }

  /** MK38: for operations that run outside any transaction. What the last one has left here differs between nodes. */
  loadNone(): void {
    this.operationCount = 0;
    this.isSealed = false;
    this.hasSlots = true;
    this.#hash = ZERO_HASH as string as TransactionHash;
  }

  /** Only modules ask for it, so that of a row becomes a string at the first call. */
  get hash(): TransactionHash {
    this.#hash ??= this.#hashes?.at(this.#position);
    assert(this.#hash !== undefined, "a transaction that runs has a hash");
    return this.#hash;
  }

  /** Loads the operations of an opened message after the current envelope, or returns why it cannot run (L15). */
  loadContent(message: Uint8Array): "ok" | "contentMalformed" | "gasLimitExceeded" {
    assert(this.isSealed, "content belongs to a sealed transaction");
    const count = contentCountOf(message);
    if (count === undefined) return "contentMalformed";
    if (count > this.operationCount) return "gasLimitExceeded";
    this.operationCount = count;
    this.hasSlots = true;
    this.#bytes.set(message.subarray(CONTENT_AT, CONTENT_AT + count * OPERATION_BYTES), PAYLOAD.operations * 4);
    return "ok";
  }

  get nonce(): number {
    return readInteger(this.words, PAYLOAD.nonce);
  }

  get expiryHeight(): number {
    return readInteger(this.words, PAYLOAD.expiryHeight);
  }

  /** For a sealed transaction this is the fee itself. It is rounded above 2^53, which is enough to compare it with a fee below 2^44. */
  get feeMax(): number {
    return readInteger(this.words, PAYLOAD.feeMax);
  }

  /** This and the next methods return whether a field of the operation at word `at` is not zero. */
  hasIndex(at: number): boolean {
    return (this.words[at] as number) >>> 16 !== 0;
  }

  hasAccount(at: number): boolean {
    for (let word = 0; word < ID_WORDS; word++) if (this.words[at + OPERATION.account + word] !== 0) return true;
    return false;
  }

  hasAmount(at: number): boolean {
    return !isAmountZero(this.words, at + OPERATION.amount);
  }

  hasReference(at: number): boolean {
    return ((this.words[at + OPERATION.reference] as number) | (this.words[at + OPERATION.reference + 1] as number)) !== 0;
  }

  /** Whether the id at word `at` is the sender's. */
  isSender(words: Uint32Array, at: number): boolean {
    for (let word = 0; word < ID_WORDS; word++) if (words[at + word] !== this.words[PAYLOAD.sender + word]) return false;
    return true;
  }

  #loadPayload(payload: Uint8Array, transactionBytes: number): void {
    this.operationCount = operationCountOf(transactionBytes);
    assert(
      Number.isInteger(this.operationCount) && this.operationCount > 0,
      "SP2: the form of a transaction was checked before it is read",
    );
    this.kind = TRANSACTION_KINDS.open;
    this.isSealed = false;
    this.hasSlots = true;
    this.#hash = undefined;
    this.#hashes = undefined;
    this.#bytes.set(payload);
    this.#resolveSender();
  }

  #loadEnvelope(envelope: Omit<FeeEnvelope, "feeMax"> & { readonly fee: number }): void {
    this.#bytes.set(fromHex(envelope.chainId), PAYLOAD.chainId * 4);
    this.#bytes.set(fromHex(envelope.sender), PAYLOAD.sender * 4);
    writeInteger(this.words, PAYLOAD.nonce, envelope.nonce);
    writeInteger(this.words, PAYLOAD.expiryHeight, envelope.expiryHeight);
    writeInteger(this.words, PAYLOAD.feeMax, envelope.fee);
    this.#resolveSender();
  }

  #resolveSender(): void {
    const paysUntilMs = this.resolveKey?.(this.words, PAYLOAD.sender);
    this.isKeyRetired = paysUntilMs !== undefined;
    if (paysUntilMs !== undefined) this.keyPaysUntilMs = paysUntilMs;
  }
}
