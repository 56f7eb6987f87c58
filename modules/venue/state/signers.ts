/** X64: the venue's keys, their threshold and the guardian. */

import type { ModuleContext, ValuesOf } from "../../../ledger/modules/interface.ts";
import type { AccountPin } from "../../../ledger/modules/kernel_access.ts";
import { idText } from "../../../ledger/tables/record_layout.ts";
import { assert } from "../../../types/assert.ts";
import type { AccountId } from "../../../types/ids.ts";
import { decodeKeys } from "../../../types/venue/announcement.ts";
import type { venue } from "../api.ts";

type Stored = ValuesOf<typeof venue.tables.signers.value>;

export class Signers {
  readonly #context: ModuleContext<typeof venue>;

  constructor(context: ModuleContext<typeof venue>) {
    this.#context = context;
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
    const { bank, parameters } = this.#context;
    const sender = idText<AccountId>(words, at);
    return sender === bank.account || (parameters.delayMs === 0 && this.threshold === 1 && this.positionOf(sender) >= 0);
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
    const stored = this.#context.tables.signers.get({});
    assert(stored !== undefined, "X64: the venue has signers from its activation on");
    return stored;
  }
}
