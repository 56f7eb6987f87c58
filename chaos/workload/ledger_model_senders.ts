/** Nonces in the ledger model: which ones each sender has used, and why another is invalid. Shares only result codes with `ledger/`. */

import { TRANSACTION_CODES as TX } from "../../types/transactions/result_codes.ts";
import type { ModelAccount, ModelSender, Terms } from "./ledger_model_records.ts";

export class ModelSenders {
  /** Senders in the order of their first transaction. */
  readonly list: ModelSender[] = [];
  readonly #byId = new Map<string, ModelSender>();

  /** The slot of an id's nonces, or 0. It outlives the account. */
  slotOf(id: string): number {
    const sender = this.#byId.get(id);
    return sender === undefined ? 0 : this.list.indexOf(sender) + 1;
  }

  errorsOf({ sender: id, nonce }: Pick<Terms, "sender" | "nonce">): number[] {
    const failing: number[] = [];
    const sender = this.#byId.get(id);
    const lowest = Math.max(0, (sender?.highest ?? 0) - 255);
    if (nonce < lowest) failing.push(TX.nonceTooOld);
    if (sender?.used.has(nonce) === true) failing.push(TX.nonceReplayed);
    if (nonce > lowest + 511) failing.push(TX.nonceTooFar);
    return failing;
  }

  /** Forgets the nonces below each sender's window, which are too old whether or not they were used. Call it between blocks. */
  forgetOld(): void {
    for (const { used, highest } of this.list) for (const nonce of used) if (nonce < highest - 255) used.delete(nonce);
  }

  use(payer: ModelAccount, { nonce, onUndo }: { readonly nonce: number; readonly onUndo: (undo: () => void) => void }): void {
    const known = this.#byId.get(payer.id);
    const sender = known ?? { id: payer.id, used: new Set<number>(), highest: 0, leaf: undefined };
    if (known === undefined) {
      this.list.push(sender);
      this.#byId.set(payer.id, sender);
      Object.assign(payer, { sender: this.list.length, leaf: undefined });
    }
    const { highest } = sender;
    sender.used.add(nonce);
    Object.assign(sender, { highest: Math.max(highest, nonce), leaf: undefined });
    onUndo(() => {
      sender.used.delete(nonce);
      Object.assign(sender, { highest, leaf: undefined });
      if (known !== undefined) return;
      this.list.pop();
      this.#byId.delete(payer.id);
      Object.assign(payer, { sender: 0, leaf: undefined });
    });
  }
}
