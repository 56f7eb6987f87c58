/** The deposits of rows: their price (RW2, RW3), and how they are taken and returned (RW4). The money lies in the account of `revision`,
 *  and everything else in that module's tables, so rollbacks, snapshots and successor chains need nothing of their own. */

import { assert } from "../../types/assert.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { DEPOSITS_PER_PAGE, REVISION_MODULES, revision } from "../../types/modules/revision.ts";
import { type DepositTerms, depositTermsOf, doublingsOf, type Fullness } from "../../types/modules/rows.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { OPERATION_CODES as CODES } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import type { EntryStore } from "../modules/entry_store.ts";
import type { ModuleTree, StoredModule } from "../modules/module_tree.ts";
import { ACCOUNT, ID_WORDS, idWords } from "../tables/record_layout.ts";
import type { NonceStore } from "../transactions/nonce_store.ts";
import type { AccountStore } from "./account_store.ts";
import { AMOUNT_WORDS, addAmount, copyWords, readAmount, subtractAmount, writeAmount } from "./amounts.ts";

/** A table whose rows take deposits. A row is named by its position in it, from 0. */
export interface DepositTable {
  /** The id of its module, or 0 for the kernel. */
  readonly module: number;
  readonly number: number;
  readonly recordsPerRow: number;
}

/** The id of the payer stands at word `at` of `words`. */
export interface Payment {
  readonly words: Uint32Array;
  readonly at: number;
  readonly price: bigint;
}

export const PENDINGS_TABLE: DepositTable = { module: 0, number: 2, recordsPerRow: 1 };

/** A store keeps the declaration that it was made with, and a later version may give it another number. */
export function depositTableOf({ id, tables }: ModuleApi, { api, layout }: EntryStore): DepositTable {
  return { module: id, number: tables[api.name]?.number ?? api.number, recordsPerRow: layout.recordsPerEntry };
}

export interface DepositParts {
  readonly accounts: AccountStore;
  readonly nonces: NonceStore;
  readonly tree: ModuleTree;
  readonly accountsMax: number;
  readonly parameters: { readonly feeAsset: number; readonly accountDeposit: bigint };
}

interface Active extends DepositTerms {
  readonly pages: EntryStore;
  readonly depositors: EntryStore;
  readonly totals: EntryStore;
}

/** In a page, each row has the slot of its payer's nonce window, which is 0 without a deposit, and then the amount. */
const ROW_WORDS = 1 + AMOUNT_WORDS;
/** In the value of `depositors`, the count of rows follows the amount. */
const ROWS_AT = AMOUNT_WORDS;
const NO_KEY = new Uint32Array(0);

assert(revision.tables.deposits.value.words === DEPOSITS_PER_PAGE * ROW_WORDS, "a page has no padding");
assert(revision.tables.depositors.value.offsets.rows === 4 * ROWS_AT, "a depositor's rows follow its amount");

export class RowDeposits {
  readonly #parts: DepositParts;
  readonly #ownKey: Uint32Array;
  readonly #feeKey: Uint32Array;
  readonly #payerKey: Uint32Array;
  readonly #pageKey = new Uint32Array(revision.tables.deposits.key.words);
  readonly #page = new Uint32Array(DEPOSITS_PER_PAGE * ROW_WORDS);
  readonly #amount = new Uint32Array(AMOUNT_WORDS);
  readonly #held = new Uint32Array(ROWS_AT + 1);
  /** What `#found` was derived from. */
  #modules: readonly StoredModule[] | undefined;
  #found: Active | undefined;

  constructor(parts: DepositParts) {
    const keyOf = (id: string): Uint32Array => Uint32Array.of(...idWords(id), parts.parameters.feeAsset);
    this.#parts = parts;
    this.#ownKey = keyOf(moduleAccountOf(revision.id));
    this.#feeKey = keyOf(FEE_ACCOUNT);
    this.#payerKey = keyOf(FEE_ACCOUNT);
  }

  /** Undefined before the change `rowDeposits`. */
  get terms(): DepositTerms | undefined {
    return this.#active;
  }

  /** Whether a new row locks anything. */
  get isOn(): boolean {
    return (this.#active?.recordDeposit ?? 0n) > 0n;
  }

  /** RW3: the records of all rows that have a deposit. */
  get records(): number {
    const totals = this.#active?.totals;
    const slot = totals?.find(NO_KEY) ?? 0;
    return totals === undefined || slot === 0 ? 0 : totals.word(slot, totals.layout.value);
  }

  /** What an account has locked in rows. Its id stands at word `at` of `words`. */
  lockedBy(words: Uint32Array, at: number): bigint {
    const depositors = this.#active?.depositors;
    const slot = depositors?.find(words.subarray(at, at + ID_WORDS)) ?? 0;
    if (depositors === undefined || slot === 0) return 0n;
    depositors.readValue(slot, this.#held, 0);
    return readAmount(this.#held, 0);
  }

  /** What the next row of a table locks. `inner` is a second bound, such as one bridge's. */
  priceOf({ recordsPerRow }: DepositTable, fullness: Fullness, inner?: Fullness): bigint {
    const active = this.#active;
    if (active === undefined || active.recordDeposit === 0n) return 0n;
    const memory = doublingsOf({ used: this.records, max: active.recordsMax });
    const doublings = Math.max(doublingsOf(fullness), inner === undefined ? 0 : doublingsOf(inner), memory);
    return active.recordDeposit * BigInt(recordsPerRow * 2 ** doublings);
  }

  /** Takes the deposit of a new row, whose price is above 0. Returns a result code, and changes nothing unless that is `ok`. */
  lock(table: DepositTable, position: number, { words, at, price }: Payment): number {
    const { accounts, nonces, accountsMax } = this.#parts;
    const active = this.#active;
    assert(active !== undefined, "a row has a price only on a chain with deposits");
    const amount = this.#amount;
    writeAmount(amount, 0, price);
    copyWords(this.#payerKey, ACCOUNT.id, words, at, ID_WORDS);
    const [payer, own] = [accounts.find(this.#payerKey), accounts.find(this.#ownKey)];
    if (payer === 0) return CODES.payerNotFound;
    if (!accounts.hasFunds(payer, amount, 0)) return CODES.insufficientFunds;
    if (!accounts.canDebit(payer, amount, 0)) return CODES.debitsOverflow;
    if (own !== 0 && !accounts.canCredit(own, amount, 0)) return CODES.creditsOverflow;
    if (own === 0 && accounts.count >= accountsMax) return CODES.accountTableFull;
    if (this.records + table.recordsPerRow > active.recordsMax) return MODULE_CODES.tableFull;
    // MK38: a view may run as an account that has never sent.
    if (accounts.senderOf(payer) === 0) accounts.setSender(payer, nonces.add(words, at));
    const isExact = accounts.move(payer, own || accounts.open(this.#ownKey, { flags: 0, sender: 0, depositor: 0 }), amount, 0);
    assert(isExact, "L7: a deposit in range does not carry");
    accounts.intake?.add(accounts.find(this.#ownKey), amount, 0);
    const { pages } = active;
    const slot = this.#findPage(pages, table, position) || pages.add(this.#pageKey);
    const row = ROW_WORDS * (position % DEPOSITS_PER_PAGE);
    pages.readValue(slot, this.#page, 0);
    assert(this.#page[row] === 0, "RW4: the last row in this position has returned its deposit");
    this.#page[row] = accounts.senderOf(payer);
    copyWords(this.#page, row + 1, amount, 0, AMOUNT_WORDS);
    pages.writeValue(slot, this.#page, 0);
    this.#count(active, table, 1);
    return CODES.ok;
  }

  /** Returns the deposit of a row that ends. False: it had none. */
  release(table: DepositTable, position: number): boolean {
    const active = this.#active;
    const slot = active === undefined ? 0 : this.#findPage(active.pages, table, position);
    if (active === undefined || slot === 0) return false;
    const page = this.#page;
    const row = ROW_WORDS * (position % DEPOSITS_PER_PAGE);
    active.pages.readValue(slot, page, 0);
    const depositor = page[row] as number;
    if (depositor === 0) return false;
    copyWords(this.#amount, 0, page, row + 1, AMOUNT_WORDS);
    page.fill(0, row, row + ROW_WORDS);
    if (page.some((word) => word !== 0)) active.pages.writeValue(slot, page, 0);
    else active.pages.remove(slot);
    this.#payerKey.set(this.#parts.nonces.idOf(depositor), ACCOUNT.id);
    this.#count(active, table, -1);
    this.#refund();
    return true;
  }

  get #active(): Active | undefined {
    const { tree, parameters } = this.#parts;
    if (tree.modules !== this.#modules) {
      const stored = tree.modules.find(({ api }) => REVISION_MODULES.includes(api));
      this.#modules = tree.modules;
      this.#found = stored && activeOf(stored, parameters);
    }
    return tree.changes.rowDeposits ? this.#found : undefined;
  }

  /** Leaves the key in `#pageKey`. */
  #findPage(pages: EntryStore, { module, number }: DepositTable, position: number): number {
    this.#pageKey[0] = module | (number << 16);
    this.#pageKey[1] = Math.floor(position / DEPOSITS_PER_PAGE);
    return pages.find(this.#pageKey);
  }

  /** Adds or subtracts one row with the deposit `#amount` of the payer `#payerKey`. */
  #count({ depositors, totals }: Active, { recordsPerRow }: DepositTable, sign: 1 | -1): void {
    const records = this.records + sign * recordsPerRow;
    totals.setWord(totals.find(NO_KEY) || totals.add(NO_KEY), totals.layout.value, records);
    const held = this.#held;
    const slot = depositors.find(this.#payerKey) || depositors.add(this.#payerKey);
    depositors.readValue(slot, held, 0);
    const carry = (sign === 1 ? addAmount : subtractAmount)(held, 0, this.#amount, 0);
    assert(carry === 0, "RW4: a depositor's sum is that of its rows");
    held[ROWS_AT] = (held[ROWS_AT] as number) + sign;
    if (held[ROWS_AT] === 0) depositors.remove(slot);
    else depositors.writeValue(slot, held, 0);
  }

  /** L24: to the payer, or else to FEE_ACCOUNT. If that would overflow too, the money stays where it is. */
  #refund(): void {
    const { accounts } = this.#parts;
    const amount = this.#amount;
    const payer = accounts.find(this.#payerKey);
    const payee = payer !== 0 && accounts.canCredit(payer, amount, 0) ? payer : accounts.find(this.#feeKey);
    if (!accounts.canCredit(payee, amount, 0)) return;
    const isExact = accounts.move(accounts.find(this.#ownKey), payee, amount, 0);
    assert(isExact, "L7: a deposit in range does not carry");
  }
}

function activeOf({ planned, stores }: StoredModule, chain: DepositParts["parameters"]): Active {
  const parameters = revision.parameters.decode(planned.parameters, 0);
  assert(parameters !== undefined, "UP6: the parameters of an active module decode");
  const [pages, depositors, totals] = stores as readonly [EntryStore, EntryStore, EntryStore];
  return { ...depositTermsOf(parameters, chain), pages, depositors, totals };
}
