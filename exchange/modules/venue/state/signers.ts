/** X64: the venue's keys, their threshold and the guardian. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { AccountPin } from "../../../../ledger/modules/kernel_access.ts";
import { idWords } from "../../../../ledger/tables/record_layout.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { decodeKeys } from "../../../types/venue/announcement.ts";
import { venue } from "../api.ts";

type Stored = ValuesOf<typeof venue.tables.signers.value>;

const LAYOUT = venue.tables.signers.value;
const NO_KEY = new Uint32Array(0);

export class Signers {
  readonly #context: ModuleContext<typeof venue>;
  readonly #account: Uint32Array;
  readonly #row = new Uint32Array(LAYOUT.words);
  /** Anybody can have the keys looked up for 1 gas, so the row is decoded only when its words have changed. */
  #decoded: { readonly row: Uint32Array; readonly stored: Stored; readonly keys: readonly Uint32Array[] } | undefined;

  constructor(context: ModuleContext<typeof venue>) {
    this.#context = context;
    this.#account = idWords(context.bank.account);
  }

  get threshold(): number {
    return this.stored().threshold;
  }

  /** -1: the account is not a key. */
  positionOf(account: AccountId): number {
    return decodeKeys(this.stored().keys).indexOf(account);
  }

  isGuardian(account: AccountId): boolean {
    return this.stored().guardian === account;
  }

  /** CS2: keys and guardian may be idle until an emergency. */
  accountPin(): AccountPin {
    const { keys, guardian } = this.stored();
    const pinned = new Set([...decodeKeys(keys), guardian]);
    return (account) => pinned.has(account);
  }

  /** Whether an operation of this sender has the venue's approval. Only a due announcement has the module's account as its sender. */
  isApproved(words: Uint32Array, at: number): boolean {
    const { parameters } = this.#context;
    if (matches(this.#account, words, at)) return true;
    return parameters.delayMs === 0 && this.threshold === 1 && this.#read().keys.some((key) => matches(key, words, at));
  }

  /** Numbers are never used twice, also not after a change of signers, so an approval cannot reach another announcement. */
  takeNumber(): number {
    const stored = this.stored();
    this.#context.tables.signers.put({}, { ...stored, announced: stored.announced + 1 });
    return stored.announced + 1;
  }

  set({ keys, threshold, guardian }: Omit<Stored, "announced">): void {
    const { tables, emit } = this.#context;
    tables.signers.put({}, { keys, threshold, guardian, announced: tables.signers.get({})?.announced ?? 0 });
    emit.signersSet({ keys, threshold, guardian });
  }

  stored(): Stored {
    return this.#read().stored;
  }

  #read() {
    const { signers } = this.#context.tables;
    const slot = signers.find(NO_KEY, 0);
    assert(slot !== 0, "X64: the venue has signers from its activation on");
    signers.readValue(slot, this.#row, 0);
    if (this.#decoded === undefined || !matches(this.#decoded.row, this.#row, 0)) {
      const row = this.#row.slice();
      const stored = LAYOUT.decode(new Uint8Array(row.buffer), 0) as Stored;
      this.#decoded = { row, stored, keys: decodeKeys(stored.keys).map(idWords) };
    }
    return this.#decoded;
  }
}

function matches(expected: Uint32Array, words: Uint32Array, at: number): boolean {
  for (let word = 0; word < expected.length; word++) if (expected[word] !== words[at + word]) return false;
  return true;
}
