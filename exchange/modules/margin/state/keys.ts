/** The keys of accounts, and of the positions and triggers below them, as words. */

import type { WordTable } from "../../../../ledger/modules/interface.ts";
import { idText } from "../../../../ledger/tables/record_layout.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { MarginContext } from "./context.ts";
import type { Account } from "./records.ts";

/** A key of an account is the owner and the number. That of a position or a trigger has one more word. */
const NUMBER_WORD = 8;
const ACCOUNT_KEY_WORDS = 9;

export interface AccountKey {
  readonly owner: AccountId;
  readonly subaccount: number;
}

/** The words that it returns hold until its next call. */
export class Keys {
  readonly #context: MarginContext;
  readonly #key = new Uint32Array(ACCOUNT_KEY_WORDS + 1);
  readonly #other = new Uint32Array(ACCOUNT_KEY_WORDS + 1);

  constructor(context: MarginContext) {
    this.#context = context;
  }

  of(account: Account): AccountKey {
    this.#context.tables.accounts.readKey(account.entry, this.#other, 0);
    return { owner: idText<AccountId>(this.#other, 0), subaccount: this.#other[NUMBER_WORD] as number };
  }

  /** The account's entry in a table that has the same key as `accounts`; 0 if there is none. */
  entryIn(table: WordTable, account: Account): number {
    this.#context.tables.accounts.readKey(account.entry, this.#other, 0);
    return table.find(this.#other, 0);
  }

  firstWordOf(table: WordTable, entry: number): number {
    table.readKey(entry, this.#key, 0);
    return this.#key[0] as number;
  }

  wordsOf(key: AccountKey): Uint32Array {
    this.#key[NUMBER_WORD] = 0;
    this.#context.api.tables.accounts.key.encode(key, new Uint8Array(this.#key.buffer), 0);
    return this.#key;
  }

  below(account: Account, last: number): Uint32Array {
    this.#context.tables.accounts.readKey(account.entry, this.#key, 0);
    this.#key[ACCOUNT_KEY_WORDS] = last;
    return this.#key;
  }

  /** The entries whose key begins with the account's, each with the last word of its key. */
  entriesBelow(table: WordTable, account: Account): (readonly [number, number])[] {
    const key = this.below(account, 0);
    const found: (readonly [number, number])[] = [];
    for (let entry = table.seek(key, 0); entry !== 0; entry = table.next(entry)) {
      table.readKey(entry, this.#other, 0);
      if (this.#other.some((word, index) => index < ACCOUNT_KEY_WORDS && word !== key[index])) break;
      found.push([entry, this.#other[ACCOUNT_KEY_WORDS] as number]);
    }
    return found;
  }
}
