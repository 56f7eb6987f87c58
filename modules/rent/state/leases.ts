/** Rent. CS1 an account is paid for up to 180 days ahead, and a debit renews it. CS8 days are counted from the activation. */

import { AMOUNT_WORDS, copyWords, writeInteger } from "../../../ledger/bank/amounts.ts";
import { accountKey } from "../../../ledger/genesis_state.ts";
import type { BlockInfo } from "../../../ledger/modules/context.ts";
import type { KernelAccess } from "../../../ledger/modules/kernel_access.ts";
import type { Tenancy } from "../../../ledger/modules/tenancy.ts";
import { NodeList } from "../../../ledger/tables/hash_batch.ts";
import { ACCOUNT, ID_WORDS } from "../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import { OPERATION, PAYLOAD } from "../../../ledger/transactions/transaction_bytes.ts";
import type { TransactionReader } from "../../../ledger/transactions/transaction_reader.ts";
import { assert } from "../../../types/assert.ts";
import { LONG_KINDS, SLOT, slotCountOf } from "../../../types/modules/long_operation.ts";
import { LEASE_DAYS, RENEWAL_DAYS } from "../../../types/rent/leaf.ts";
import { OPERATION_CODES as CODES } from "../../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { rent } from "../api.ts";

export interface Clock {
  readonly day: number;
  readonly sinceMs: number;
  readonly dayMs: number;
}

/** The count stops here, so that a lapse day fits its word. */
const DAY_MAX = 2 ** 32 - 1 - LEASE_DAYS;
const REVIVE = rent.operations.revive;
/** The first word of an unlinked head slot of `revive`. */
const REVIVE_HEAD = (LONG_KINDS.head | (rent.id << 16) | (REVIVE.number << 24)) >>> 0;

export const dayAt = ({ day, sinceMs, dayMs }: Clock, timeMs: number): number =>
  Math.min(DAY_MAX, day + Math.floor(Math.max(0, timeMs - sinceMs) / dayMs));

export class Leases implements Tenancy {
  readonly openingRent: bigint;
  readonly revivalSlots = slotCountOf(REVIVE.bytes);
  /** `rebuild` sets it. */
  clock: Clock = { day: 0, sinceMs: 0, dayMs: 1 };
  readonly #accounts: KernelAccess["state"]["accounts"];
  readonly #block: BlockInfo;
  readonly #rentPerDay: number;
  readonly #feeAsset: number;
  readonly #feeSlot: number;
  readonly #key = new Uint32Array(ACCOUNT.keyWords);
  readonly #due = new Uint32Array(AMOUNT_WORDS);
  readonly #debited = new NodeList();

  constructor({ state, parameters }: KernelAccess, block: BlockInfo, rentPerDay: number) {
    this.openingRent = BigInt(LEASE_DAYS * rentPerDay);
    this.#accounts = state.accounts;
    this.#block = block;
    this.#rentPerDay = rentPerDay;
    this.#feeAsset = parameters.feeAsset;
    this.#feeSlot = state.accounts.find(accountKey(FEE_ACCOUNT, parameters.feeAsset));
  }

  /** The bound keeps an expiry a safe integer, however long a day is. */
  get pendingLifeMsMax(): number {
    return Math.min(LEASE_DAYS * this.clock.dayMs, 2 ** 52);
  }

  get today(): number {
    return dayAt(this.clock, this.#block.timeMs);
  }

  /** An account that has never paid got its first days free. */
  lapseDayOf(slot: number): number {
    return this.#accounts.table.word(slot, ACCOUNT.lapseDay) || LEASE_DAYS;
  }

  leaseOf(slot: number): { readonly lapseDay: number; readonly usedDay: number; readonly activeDays: number } {
    const { table } = this.#accounts;
    return {
      lapseDay: this.lapseDayOf(slot),
      usedDay: table.word(slot, ACCOUNT.usedDay),
      activeDays: table.word(slot, ACCOUNT.activeDays),
    };
  }

  /** The slot of the account in the fee asset of the id at word `at`; 0 if it is not open. */
  feeSlotOf(ids: Uint32Array, at: number): number {
    copyWords(this.#key, ACCOUNT.id, ids, at, ID_WORDS);
    this.#key[ACCOUNT.asset] = this.#feeAsset;
    return this.#accounts.find(this.#key);
  }

  /** Buys the days up to 180 from today. Days that have passed unpaid cost nothing. Returns a result code. */
  renew(slot: number, payer: number): number {
    const { today } = this;
    return this.#buy(slot, payer, today + LEASE_DAYS - Math.max(today, this.lapseDayOf(slot)));
  }

  payOpening(slot: number, payer: number): number {
    this.#accounts.setWord(slot, ACCOUNT.usedDay, this.today);
    return this.#buy(slot, payer, LEASE_DAYS);
  }

  begin(): void {
    this.#debited.count = 0;
    this.#accounts.debited = this.#debited;
  }

  end(reader: TransactionReader): void {
    const { table } = this.#accounts;
    this.#accounts.debited = undefined;
    const payer = this.feeSlotOf(reader.words, PAYLOAD.sender);
    // The last operation may have closed it (L24).
    if (payer === 0) return;
    this.#noteUse(payer, payer);
    for (let index = 0; index < this.#debited.count; index++) {
      const slot = this.#debited.items[index] as number;
      if (slot !== payer && reader.isSender(table.words(slot), recordOffset(slot) + ACCOUNT.id)) this.#noteUse(slot, payer);
    }
  }

  isOwnRevival({ words, operationCount }: TransactionReader): boolean {
    if (operationCount !== this.revivalSlots || words[PAYLOAD.operations] !== REVIVE_HEAD) return false;
    const bytes = new DataView(words.buffer);
    const slotAt = (slot: number): number => 4 * (PAYLOAD.operations + slot * OPERATION.words);
    if (bytes.getUint8(slotAt(operationCount - 1) + SLOT.flags) !== 0) return false;
    const wordOfLeaf = (word: number): number => bytes.getUint32(slotAt(0) + SLOT.headPayload + 4 * word, true);
    for (let word = 0; word < ID_WORDS; word++) if (wordOfLeaf(word) !== words[PAYLOAD.sender + word]) return false;
    return wordOfLeaf(ACCOUNT.asset) === this.#feeAsset;
  }

  /** A sender that cannot pay loses nothing but the renewal. */
  #noteUse(slot: number, payer: number): void {
    const accounts = this.#accounts;
    const { today } = this;
    const activeDays = accounts.table.word(slot, ACCOUNT.activeDays);
    if (activeDays === 0 || accounts.table.word(slot, ACCOUNT.usedDay) !== today) {
      accounts.setWord(slot, ACCOUNT.usedDay, today);
      accounts.setWord(slot, ACCOUNT.activeDays, activeDays + 1);
    }
    if (this.lapseDayOf(slot) - today < RENEWAL_DAYS) this.renew(slot, payer);
  }

  #buy(slot: number, payer: number, days: number): number {
    const accounts = this.#accounts;
    const due = this.#due;
    writeInteger(due, 0, days * this.#rentPerDay);
    if (!accounts.hasFunds(payer, due, 0)) return CODES.insufficientFunds;
    if (!accounts.canDebit(payer, due, 0)) return CODES.debitsOverflow;
    if (!accounts.canCredit(this.#feeSlot, due, 0)) return CODES.creditsOverflow;
    const isExact = accounts.move(payer, this.#feeSlot, due, 0);
    assert(isExact, "L7: rent in range does not carry");
    accounts.setWord(slot, ACCOUNT.lapseDay, this.today + LEASE_DAYS);
    return CODES.ok;
  }
}
