/** The account table, with one record for each (account id, asset). Balances change only in pairs of a debit and an equal credit (L1).
 *  The store checks funds and overflow (L7), links the records in key order (L10), and reuses the lowest free slot first (L24). Callers
 *  choose the result codes. */

import { TABLE_DEPTHS } from "../limits.ts";
import type { HashBatch, NodeList } from "../tables/hash_batch.ts";
import { compareKeys, KeyOrder } from "../tables/key_order.ts";
import { RecordIndex } from "../tables/record_index.ts";
import {
  ACCOUNT,
  ACCOUNT_FLAG_CAPPED,
  ACCOUNT_FLAG_ISSUER,
  ACCOUNT_FLAG_WATCHED,
  ID_WORDS,
  RECORD_WORDS,
} from "../tables/record_layout.ts";
import { RecordTable, recordOffset } from "../tables/record_table.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";
import { AMOUNT_WORDS, addAmount, copyWords, isAmountZero, isCovered, isSumInRange, subtractAmount } from "./amounts.ts";
import { ExpiryQueue } from "./expiry_queue.ts";
import type { Intake } from "./intake.ts";
import type { MovementJournal } from "./movement_journal.ts";
import type { MovementLog } from "./movement_log.ts";

const ACTION_APPENDED = 1;
const ACTION_TAKEN = 2;
const ACTION_OPENED = 3;
const ACTION_CLOSED = 4;
const ACTION_DEBITED = 5;

/** The fields of a new account beside its key. */
export interface AccountTerms {
  readonly flags: number;
  /** The slot of the nonce window that this id already has; 0 if it has none, or if the account is not in the fee asset. */
  readonly sender: number;
  /** The slot of the nonce window of whoever paid the deposit; 0 if there was no deposit. */
  readonly depositor: number;
}

export class AccountStore implements Undoable {
  readonly table: RecordTable;
  readonly #index: RecordIndex;
  readonly #order: KeyOrder;
  readonly #undo: UndoLog;
  /** The slots of closed accounts, lowest first. */
  readonly #free = new ExpiryQueue();
  /** Open accounts by asset. */
  readonly #counts = new Map<number, number>();
  /** Increases whenever an account is closed or a closing is rolled back. A cached slot may then belong to another account. */
  closings = 0;
  /** CS1: while it is set, it gets the slot of each account that is debited. */
  debited: NodeList | undefined;
  /** MK21: by slot, the id of the first account that was closed there since the last root. The table's `before` has no ids. */
  readonly formerIds = new Map<number, Uint32Array>();
  /** MK27: undefined on a chain without statements. */
  journal: MovementJournal | undefined;
  /** Undefined unless an indexer observes the ledger. */
  log: MovementLog | undefined;
  /** MK51: undefined unless the ledger is audited. A module adds each credit that it takes into its own account. */
  intake: Intake | undefined;

  constructor(options: { readonly batch: HashBatch; readonly undo: UndoLog; readonly seed: Uint8Array }) {
    this.table = new RecordTable({ depth: TABLE_DEPTHS.accounts, batch: options.batch, keepsBefore: true });
    this.#index = new RecordIndex({ table: this.table, keyWords: ACCOUNT.keyWords, seed: options.seed });
    this.#order = new KeyOrder(this.table);
    this.#undo = options.undo;
  }

  /** Slot of a key of 9 words (id, asset); 0 when it is not open. */
  find(key: Uint32Array): number {
    return this.#index.find(key);
  }

  /** Slot of the greatest key below `key`; 0, the head of the chain, when there is none. */
  predecessor(key: Uint32Array): number {
    return this.#order.predecessor(key);
  }

  /** Open accounts, the head of the chain not counted. */
  get count(): number {
    return this.table.count - 1 - this.#free.count;
  }

  /** Open accounts in an asset. */
  countIn(asset: number): number {
    return this.#counts.get(asset) ?? 0;
  }

  /** Opens an account that is not open yet and links it into the chain of keys. */
  open(key: Uint32Array, { flags, sender, depositor }: AccountTerms): number {
    const { table } = this;
    const before = this.#order.predecessor(key);
    const slot = this.#takeSlot();
    this.#undo.saveRecord(table, before);
    const linkFrom = table.prepare(before);
    const next = linkFrom[recordOffset(before) + ACCOUNT.next] as number;
    linkFrom[recordOffset(before) + ACCOUNT.next] = slot;
    const words = table.prepare(slot);
    const at = recordOffset(slot);
    copyWords(words, at, key, 0, ACCOUNT.keyWords);
    words[at + ACCOUNT.flags] = flags;
    words[at + ACCOUNT.next] = next;
    words[at + ACCOUNT.sender] = sender;
    words[at + ACCOUNT.depositor] = depositor;
    this.#insert(slot);
    this.#undo.saveAction(this, ACTION_OPENED, slot);
    return slot;
  }

  /** Unlinks an account without funds. The free record links to itself, which no account does. Otherwise it could prove the absence of
   *  open accounts (L10). */
  close(slot: number): void {
    const { table } = this;
    const at = recordOffset(slot);
    const key = table.words(slot).slice(at, at + ACCOUNT.keyWords);
    const before = this.#order.predecessor(key);
    if (!this.formerIds.has(slot)) this.formerIds.set(slot, key);
    this.#undo.saveRecord(table, before);
    table.prepare(before)[recordOffset(before) + ACCOUNT.next] = this.#next(slot);
    this.#remove(slot);
    this.#free.insert(slot, 0);
    this.closings++;
    this.#undo.saveAction(this, ACTION_CLOSED, slot);
    this.#undo.saveRecord(table, slot);
    const words = table.prepare(slot);
    words.fill(0, at, at + RECORD_WORDS);
    words[at + ACCOUNT.next] = slot;
  }

  /** CS9: moves an account without pending transfers to the lowest free slot, and returns that. */
  moveDown(slot: number): number {
    const record = this.table.words(slot).slice(recordOffset(slot), recordOffset(slot) + RECORD_WORDS);
    this.close(slot);
    const moved = this.open(record, { flags: record[ACCOUNT.flags] as number, sender: 0, depositor: 0 });
    copyWords(this.table.prepare(moved), recordOffset(moved) + ACCOUNT.sender, record, ACCOUNT.sender, RECORD_WORDS - ACCOUNT.sender);
    return moved;
  }

  /** CS9: shortens the table by up to so many free slots. No rollback undoes this. */
  dropFreeEnd(countMax: number): void {
    for (let dropped = 0; dropped < countMax && this.#free.remove(this.table.count - 1); dropped++) this.table.shrink();
  }

  setWord(slot: number, word: number, value: number): void {
    this.#undo.saveRecord(this.table, slot);
    this.table.prepare(slot)[recordOffset(slot) + word] = value;
  }

  undo(action: number, slot: number): void {
    if (action === ACTION_DEBITED) this.#forgetDebit();
    else if (action === ACTION_APPENDED) this.table.removeNewest();
    else if (action === ACTION_TAKEN) this.#free.insert(slot, 0);
    else if (action === ACTION_OPENED) this.#remove(slot);
    else {
      this.#free.remove(slot);
      this.#insert(slot);
      this.closings++;
    }
  }

  assetOf(slot: number): number {
    return this.table.words(slot)[recordOffset(slot) + ACCOUNT.asset] as number;
  }

  senderOf(slot: number): number {
    return this.table.words(slot)[recordOffset(slot) + ACCOUNT.sender] as number;
  }

  setSender(slot: number, sender: number): void {
    this.setWord(slot, ACCOUNT.sender, sender);
  }

  /** L7: available = credits posted − debits posted − debits pending; an issuer has no bound but overflow, or nothing while it is capped. */
  hasFunds(slot: number, amount: Uint32Array, from: number): boolean {
    const words = this.table.words(slot);
    const at = recordOffset(slot);
    const flags = words[at + ACCOUNT.flags] as number;
    if ((flags & ACCOUNT_FLAG_ISSUER) !== 0) return (flags & ACCOUNT_FLAG_CAPPED) === 0 || isAmountZero(amount, from);
    const fields = { credits: at + ACCOUNT.creditsPosted, debits: at + ACCOUNT.debitsPosted, pending: at + ACCOUNT.debitsPending };
    return isCovered(words, fields, amount, from);
  }

  /** Writes posted credits − posted debits to `rest`. For an issuer, whose balance is negative, it writes 0. */
  readRest(slot: number, rest: Uint32Array): void {
    const words = this.table.words(slot);
    const at = recordOffset(slot);
    rest.fill(0);
    if (this.isIssuer(slot)) return;
    copyWords(rest, 0, words, at + ACCOUNT.creditsPosted, AMOUNT_WORDS);
    subtractAmount(rest, 0, words, at + ACCOUNT.debitsPosted);
  }

  hasPending(slot: number): boolean {
    const words = this.table.words(slot);
    const at = recordOffset(slot);
    return !isAmountZero(words, at + ACCOUNT.debitsPending) || !isAmountZero(words, at + ACCOUNT.creditsPending);
  }

  /** Posted and pending together stay below 2^128, so posting what is pending can never overflow. */
  canDebit(slot: number, amount: Uint32Array, from: number): boolean {
    const at = recordOffset(slot);
    return isSumInRange(this.table.words(slot), at + ACCOUNT.debitsPosted, at + ACCOUNT.debitsPending, amount, from);
  }

  canCredit(slot: number, amount: Uint32Array, from: number): boolean {
    const at = recordOffset(slot);
    return isSumInRange(this.table.words(slot), at + ACCOUNT.creditsPosted, at + ACCOUNT.creditsPending, amount, from);
  }

  /** Moves an amount. The caller has checked funds and overflow, and asserts that this returns true (no carry). */
  move(payer: number, payee: number, amount: Uint32Array, from: number): boolean {
    if (this.debited !== undefined) this.#noteDebit(this.debited, payer);
    this.journal?.note(payer, payee, amount, from);
    this.log?.note(payer, payee, amount, from);
    return this.#add(payer, ACCOUNT.debitsPosted, amount, from) && this.#add(payee, ACCOUNT.creditsPosted, amount, from);
  }

  /** Adds an amount to the pending balances of both accounts. */
  reserve(payer: number, payee: number, amount: Uint32Array, from: number): boolean {
    if (this.debited !== undefined) this.#noteDebit(this.debited, payer);
    return this.#add(payer, ACCOUNT.debitsPending, amount, from) && this.#add(payee, ACCOUNT.creditsPending, amount, from);
  }

  /** Subtracts an amount from the pending balances of both accounts. */
  release(payer: number, payee: number, amount: Uint32Array, from: number): boolean {
    return this.#subtract(payer, ACCOUNT.debitsPending, amount, from) && this.#subtract(payee, ACCOUNT.creditsPending, amount, from);
  }

  depositorOf(slot: number): number {
    return this.table.words(slot)[recordOffset(slot) + ACCOUNT.depositor] as number;
  }

  isIssuer(slot: number): boolean {
    return ((this.table.words(slot)[recordOffset(slot) + ACCOUNT.flags] as number) & ACCOUNT_FLAG_ISSUER) !== 0;
  }

  isWatched(slot: number): boolean {
    return (this.table.word(slot, ACCOUNT.flags) & ACCOUNT_FLAG_WATCHED) !== 0;
  }

  /** Rebuilds the indexes of a loaded table. Returns false unless the links form one ascending chain over all open accounts. */
  rebuild(): boolean {
    const { table } = this;
    const key = new Uint32Array(ACCOUNT.keyWords);
    for (let slot = 1; slot < table.count; slot++) if (this.isFree(slot)) this.#free.insert(slot, 0);
    let linked = 1;
    const open = table.count - this.#free.count;
    for (let slot = this.#next(0); slot !== 0; slot = this.#next(slot)) {
      if (slot >= table.count || linked === open || this.isFree(slot)) return false;
      if (linked > 1 && compareKeys(table, slot, key) <= 0) return false;
      copyWords(key, 0, table.words(slot), recordOffset(slot), ACCOUNT.keyWords);
      this.#index.insert(slot);
      this.#order.append(slot);
      this.#count(slot, 1);
      linked++;
    }
    return linked === open;
  }

  #noteDebit(debited: NodeList, slot: number): void {
    if (debited.count > 0 && debited.items[debited.count - 1] === slot) return;
    debited.push(slot);
    this.#undo.saveAction(this, ACTION_DEBITED, slot);
  }

  /** A group or a dry run is rolled back between transactions, when there is no list. */
  #forgetDebit(): void {
    if (this.debited !== undefined) this.debited.count--;
  }

  #takeSlot(): number {
    const free = this.#free.due(0);
    if (free === 0) {
      const slot = this.table.append();
      this.#undo.saveAction(this, ACTION_APPENDED, slot);
      return slot;
    }
    this.#free.remove(free);
    this.#undo.saveAction(this, ACTION_TAKEN, free);
    this.#undo.saveRecord(this.table, free);
    return free;
  }

  /** No account has the zero id. */
  isFree(slot: number): boolean {
    const words = this.table.words(slot);
    const at = recordOffset(slot);
    for (let word = 0; word < ID_WORDS; word++) if (words[at + word] !== 0) return false;
    return true;
  }

  #insert(slot: number): void {
    this.#index.insert(slot);
    this.#order.insert(slot);
    this.#count(slot, 1);
  }

  #remove(slot: number): void {
    this.#order.remove(slot);
    this.#index.remove(slot);
    this.#count(slot, -1);
  }

  #count(slot: number, change: 1 | -1): void {
    const asset = this.assetOf(slot);
    const count = this.countIn(asset) + change;
    if (count === 0) this.#counts.delete(asset);
    else this.#counts.set(asset, count);
  }

  #next(slot: number): number {
    return this.table.words(slot)[recordOffset(slot) + ACCOUNT.next] as number;
  }

  #add(slot: number, field: number, amount: Uint32Array, from: number): boolean {
    if (this.#undo.isOpen) this.#undo.saveRecord(this.table, slot);
    return addAmount(this.table.prepare(slot), recordOffset(slot) + field, amount, from) === 0;
  }

  #subtract(slot: number, field: number, amount: Uint32Array, from: number): boolean {
    if (this.#undo.isOpen) this.#undo.saveRecord(this.table, slot);
    return subtractAmount(this.table.prepare(slot), recordOffset(slot) + field, amount, from) === 0;
  }
}
