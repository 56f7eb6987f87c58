/** AK19: which accounts may be opened and paid. Nobody can send as the id of a key that signs, or has signed, for another account.
 *  MK38: a program may refuse a transfer. */

import type { AccountId } from "../../types/ids.ts";
import { ACCOUNT, ID_WORDS, idText, idWords } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import { PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { AccountStore } from "./account_store.ts";
import { copyWords } from "./amounts.ts";

/** Each id is given as words, and its position in them. */
export type RefusesTransfer = (payees: Uint32Array, payeeAt: number, senders: Uint32Array, senderAt: number) => boolean;

export class Payees {
  /** Undefined on a chain without programs. */
  refusesTransfer: RefusesTransfer | undefined;
  /** Replaces the key at word `at` by the id of its account (AK1). Undefined on a chain without the module `rekey`. */
  resolveKey: ((words: Uint32Array, at: number) => unknown) | undefined;
  readonly #accounts: AccountStore;
  readonly #isOn: () => boolean;
  readonly #owner = new Uint32Array(ID_WORDS);

  constructor(accounts: AccountStore, isOn: () => boolean) {
    this.#accounts = accounts;
    this.#isOn = isOn;
  }

  /** The slot of the account with this key; 0 if it is not open, if its id is only a key, or if it refuses the sender of `payload`. */
  find(key: Uint32Array, payload: Uint32Array): number {
    if (this.refusesTransfer?.(key, ACCOUNT.id, payload, PAYLOAD.sender) === true) return 0;
    return this.isOnlyKey(key, ACCOUNT.id) ? 0 : this.#accounts.find(key);
  }

  /** Whether the id at word `at` is a key of another account. */
  isOnlyKey(ids: Uint32Array, at: number): boolean {
    if (this.resolveKey === undefined) return false;
    const owner = this.#ownerOf(ids, at);
    for (let word = 0; word < ID_WORDS; word++) if (owner[word] !== ids[at + word]) return true;
    return false;
  }

  isOnlyKeyIn(slot: number): boolean {
    return this.isOnlyKey(this.#accounts.table.words(slot), recordOffset(slot) + ACCOUNT.id);
  }

  /** The id that acts for the account in this slot. The words are valid until the next call. */
  ownerIn(slot: number): Uint32Array {
    return this.#ownerOf(this.#accounts.table.words(slot), recordOffset(slot) + ACCOUNT.id);
  }

  accountOf(id: AccountId): AccountId {
    return idText<AccountId>(this.#ownerOf(idWords(id), 0), 0);
  }

  #ownerOf(ids: Uint32Array, at: number): Uint32Array {
    copyWords(this.#owner, 0, ids, at, ID_WORDS);
    if (this.resolveKey !== undefined && this.#isOn()) this.resolveKey(this.#owner, 0);
    return this.#owner;
  }
}
