/** The builder registry (L17), with one record per account. A record of zeroes is free, and the lowest free one is reused first. It
 *  tracks who may build, recent failures (L18, L20), and the builders that a block changed. It moves no money: all bonds are in
 *  BUILDER_BOND_ACCOUNT. */

import { addAmount, copyWords, readAmount, readInteger, subtractAmount, writeInteger } from "../../../ledger/bank/amounts.ts";
import type { HashBatch } from "../../../ledger/tables/hash_batch.ts";
import { RecordIndex } from "../../../ledger/tables/record_index.ts";
import { ID_WORDS, idText, RECORD_WORDS } from "../../../ledger/tables/record_layout.ts";
import { RecordTable, recordOffset } from "../../../ledger/tables/record_table.ts";
import type { Undoable, UndoLog } from "../../../ledger/tables/undo_log.ts";
import type { BidderChange } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import type { Builder } from "../../../types/blocks/builder.ts";
import { builderOfRecord } from "../../../types/blocks/builder.ts";
import { type AccountId, Height, ZERO_HASH } from "../../../types/ids.ts";
import { BUILDER_BOX_HEIGHTS, BUILDER_FAILURES_HEIGHTS, BUILDER_FAILURES_MAX } from "../../../types/limits.ts";
import { FIELD_DEPTHS } from "../../../types/modules/legacy.ts";

/** The record's layout in words. Key: account id. `ipv4` and `port` are 0 without an endpoint. `failures` holds the heights of the two latest
 *  failures since the last suspension, oldest first, 0 for none. The builder is suspended up to and including `boxedUntil` (L20). */
export const BUILDER = {
  account: 0,
  recipient: 8,
  bond: 16,
  ipv4: 20,
  port: 21,
  unbondingHeight: 22,
  failures: 24,
  boxedUntil: 28,
  keyWords: 8,
} as const;

const ACTION_APPENDED = 1;
const ACTION_INDEXED = 2;
const ACTION_UNINDEXED = 3;

/** A builder's fee recipient and endpoint. The recipient's id is in `words`, from `recipientAt`. */
export interface BuilderTerms {
  readonly words: Uint32Array;
  readonly recipientAt: number;
  readonly ipv4: number;
  readonly port: number;
}

export class BuilderStore implements Undoable {
  readonly table: RecordTable;
  readonly #index: RecordIndex;
  readonly #undo: UndoLog;
  /** By slot, each record as it was before the block first wrote it, even if the write was rolled back. */
  readonly #before = new Map<number, Uint32Array>();
  #count = 0;

  constructor(options: { readonly batch: HashBatch; readonly undo: UndoLog; readonly seed: Uint8Array }) {
    this.table = new RecordTable({ depth: FIELD_DEPTHS.builders[0], batch: options.batch, keepsBefore: false });
    this.#index = new RecordIndex({ table: this.table, keyWords: BUILDER.keyWords, seed: options.seed });
    this.#undo = options.undo;
  }

  /** Number of registered builders. */
  get count(): number {
    return this.#count;
  }

  /** Slot of the builder with this account id; 0 when there is none. */
  find(account: Uint32Array): number {
    return this.#index.find(account);
  }

  accounts(): readonly AccountId[] {
    return this.#idsAt([BUILDER.account]);
  }

  /** The ids of all builders and of their fee recipients. */
  payees(): readonly AccountId[] {
    return this.#idsAt([BUILDER.account, BUILDER.recipient]);
  }

  #idsAt(words: readonly number[]): readonly AccountId[] {
    const slots = Array.from({ length: this.table.count - 1 }, (_, index) => index + 1).filter((slot) => !this.#isFree(slot));
    return slots.flatMap((slot) => words.map((word) => idText<AccountId>(this.table.words(slot), recordOffset(slot) + word)));
  }

  /** Adds a record without bond and terms for an account that has none. */
  add(account: Uint32Array): number {
    const slot = this.#takeSlot();
    copyWords(this.table.prepare(slot), recordOffset(slot) + BUILDER.account, account, 0, ID_WORDS);
    this.#insert(slot);
    this.#undo.saveAction(this, ACTION_INDEXED, slot);
    return slot;
  }

  /** Frees the record. */
  remove(slot: number): void {
    this.#take(slot);
    this.#undo.saveAction(this, ACTION_UNINDEXED, slot);
    const at = recordOffset(slot);
    this.#prepare(slot).fill(0, at, at + RECORD_WORDS);
  }

  /** Replaces the fee recipient and the endpoint, and cancels an unbonding. */
  setTerms(slot: number, terms: BuilderTerms): void {
    const words = this.#prepare(slot);
    const at = recordOffset(slot);
    copyWords(words, at + BUILDER.recipient, terms.words, terms.recipientAt, ID_WORDS);
    words[at + BUILDER.ipv4] = terms.ipv4;
    words[at + BUILDER.port] = terms.port;
    writeInteger(words, at + BUILDER.unbondingHeight, 0);
  }

  addBond(slot: number, amount: Uint32Array, from: number): void {
    const carry = addAmount(this.#prepare(slot), recordOffset(slot) + BUILDER.bond, amount, from);
    assert(carry === 0, "L17: a bond is no more than what lies in the bond account");
  }

  takeBond(slot: number, amount: Uint32Array, from: number): void {
    const borrow = subtractAmount(this.#prepare(slot), recordOffset(slot) + BUILDER.bond, amount, from);
    assert(borrow === 0, "L19: the bond covers the value, as voters have checked");
  }

  startUnbonding(slot: number, height: number): void {
    writeInteger(this.#prepare(slot), recordOffset(slot) + BUILDER.unbondingHeight, height);
  }

  /** L20: records a failed bundle. Too many within the window suspend the builder and reset the count. */
  noteFailure(slot: number, height: number): void {
    const words = this.#prepare(slot);
    const at = recordOffset(slot) + BUILDER.failures;
    const oldest = readInteger(words, at);
    if (oldest !== 0 && height - oldest < BUILDER_FAILURES_HEIGHTS) {
      words.fill(0, at, at + FAILURE_WORDS);
      writeInteger(words, recordOffset(slot) + BUILDER.boxedUntil, height + BUILDER_BOX_HEIGHTS);
      return;
    }
    words.copyWithin(at, at + 2, at + FAILURE_WORDS);
    writeInteger(words, at + FAILURE_WORDS - 2, height);
  }

  /** The height at which the builder began to unbond; 0 if it is not unbonding. */
  unbondingHeight(slot: number): number {
    return readInteger(this.table.words(slot), recordOffset(slot) + BUILDER.unbondingHeight);
  }

  /** The first slot whose builder began to unbond at or below this height; 0 if there is none. */
  firstUnbondingSince(height: number): number {
    for (let slot = 1; slot < this.table.count; slot++) {
      const began = this.unbondingHeight(slot);
      if (began !== 0 && began <= height) return slot;
    }
    return 0;
  }

  /** L18: decodes the record. A builder whose bond is below `bondMin` may not build. */
  describe(slot: number, bondMin: bigint): Builder {
    return describeRecord(this.#copyOf(slot), bondMin);
  }

  /** Starts tracking the changes of the next block. */
  beginBlock(): void {
    this.#before.clear();
  }

  /** The builders whose records changed since `beginBlock`, ascending by account. */
  changes(bondMin: bigint): readonly BidderChange[] {
    // A builder may have withdrawn and registered again in another slot. Its earlier record is then in the first slot.
    const before = new Map<AccountId, Uint32Array | undefined>();
    for (const [slot, then] of this.#before) {
      const now = this.#copyOf(slot);
      if (now.every((word, at) => word === then[at])) continue;
      const held = idText<AccountId>(then, BUILDER.account);
      const holds = idText<AccountId>(now, BUILDER.account);
      if (held !== FREE) before.set(held, then);
      if (holds !== FREE && !before.has(holds)) before.set(holds, undefined);
    }
    return [...before]
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .map(([account, record]) => ({ account, before: record === undefined ? undefined : describeRecord(record, bondMin) }));
  }

  /** On a successor chain, a suspension lasts for the heights that were left of it, an unbonding starts again, and failures are forgotten. */
  rebaseHeights(lastHeight: number): void {
    for (let slot = 1; slot < this.table.count; slot++) {
      const [words, at] = [this.table.prepare(slot), recordOffset(slot)];
      writeInteger(words, at + BUILDER.unbondingHeight, Math.min(1, readInteger(words, at + BUILDER.unbondingHeight)));
      writeInteger(words, at + BUILDER.boxedUntil, Math.max(0, readInteger(words, at + BUILDER.boxedUntil) - lastHeight));
      words.fill(0, at + BUILDER.failures, at + BUILDER.boxedUntil);
    }
  }

  undo(action: number, slot: number): void {
    if (action === ACTION_APPENDED) this.table.removeNewest();
    else if (action === ACTION_INDEXED) this.#take(slot);
    else this.#insert(slot);
  }

  /** Rebuilds the index of a loaded table. Returns false if an account appears twice. */
  rebuild(): boolean {
    const account = new Uint32Array(ID_WORDS);
    for (let slot = 1; slot < this.table.count; slot++) {
      if (this.#isFree(slot)) continue;
      copyWords(account, 0, this.table.words(slot), recordOffset(slot) + BUILDER.account, ID_WORDS);
      if (this.#index.find(account) !== 0) return false;
      this.#insert(slot);
    }
    return true;
  }

  #takeSlot(): number {
    if (this.#count < this.table.count - 1) {
      let slot = 1;
      while (!this.#isFree(slot)) slot++;
      this.#note(slot);
      this.#undo.saveRecord(this.table, slot);
      return slot;
    }
    const slot = this.table.append();
    this.#note(slot);
    this.#undo.saveAction(this, ACTION_APPENDED, slot);
    return slot;
  }

  #isFree(slot: number): boolean {
    const words = this.table.words(slot);
    const at = recordOffset(slot) + BUILDER.account;
    for (let word = 0; word < ID_WORDS; word++) if (words[at + word] !== 0) return false;
    return true;
  }

  #note(slot: number): void {
    if (!this.#before.has(slot)) this.#before.set(slot, this.#copyOf(slot));
  }

  /** A copy of the record, or zeroes if the slot's creation was rolled back. */
  #copyOf(slot: number): Uint32Array {
    if (slot >= this.table.count) return new Uint32Array(RECORD_WORDS);
    return this.table.words(slot).slice(recordOffset(slot), recordOffset(slot) + RECORD_WORDS);
  }

  #prepare(slot: number): Uint32Array {
    this.#note(slot);
    this.#undo.saveRecord(this.table, slot);
    return this.table.prepare(slot);
  }

  #insert(slot: number): void {
    this.#index.insert(slot);
    this.#count++;
  }

  #take(slot: number): void {
    this.#index.remove(slot);
    this.#count--;
  }
}

/** The account id of a free record. */
const FREE = ZERO_HASH as string as AccountId;

function describeRecord(words: Uint32Array, bondMin: bigint): Builder {
  const bond = readAmount(words, BUILDER.bond);
  const unbondingHeight = readInteger(words, BUILDER.unbondingHeight);
  const boxedUntil = Height.of(readInteger(words, BUILDER.boxedUntil));
  const port = words[BUILDER.port] as number;
  const record = {
    bond,
    feeRecipient: idText<AccountId>(words, BUILDER.recipient),
    endpoint: port === 0 ? undefined : { address: dottedOf(words[BUILDER.ipv4] as number), port },
    unbondingHeight: unbondingHeight === 0 ? undefined : Height.of(unbondingHeight),
    boxedUntil: boxedUntil === 0 ? undefined : boxedUntil,
  };
  return builderOfRecord(record, bondMin);
}

/** The words that hold the heights of earlier failures, oldest first. The failure that suspends the builder is not stored. */
const FAILURE_WORDS = 2 * (BUILDER_FAILURES_MAX - 1);
assert(BUILDER.failures + FAILURE_WORDS === BUILDER.boxedUntil, "the record has room for the failures that are remembered");

function dottedOf(ipv4: number): string {
  return [ipv4 >>> 24, (ipv4 >>> 16) & 255, (ipv4 >>> 8) & 255, ipv4 & 255].join(".");
}
