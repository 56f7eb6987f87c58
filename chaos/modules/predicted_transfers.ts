/** The money that declared modules and the deposits of rows move. A receipt says only that an operation succeeded, so the receipt ledger takes the amounts from the kernel's
 *  model, and checks by itself that nobody is overdrawn and that the supply is conserved. */

import type { Operation } from "../../types/transactions/transaction.ts";
import { firstDefined, type ReceiptBank, type ReceiptRules, type Transfer } from "../workload/module_model.ts";
import { isLongSlot } from "./model_runs.ts";

export class PredictedTransfers {
  readonly #onUndo: (undo: () => void) => void;
  /** Of the operation or the hooks under way. */
  #current: Transfer[] = [];
  /** By the operation's first slot. Model and receipt ledger read the same objects. */
  readonly #ofOperations = new WeakMap<Operation, readonly Transfer[]>();
  /** By hook and height, until the receipt ledger takes them. */
  readonly #ofHooks = new Map<string, readonly Transfer[]>();

  constructor(onUndo: (undo: () => void) => void) {
    this.#onUndo = onUndo;
  }

  add(transfer: Transfer): void {
    const list = this.#current;
    list.push(transfer);
    this.#onUndo(() => list.pop());
  }

  closeOperation(head: Operation): void {
    this.#ofOperations.set(head, this.#current);
    this.#current = [];
  }

  /** RW4: what an operation of one slot has paid or got back as a row's deposit. */
  depositsOf(operation: Operation): readonly Transfer[] {
    return isLongSlot(operation) ? [] : (this.#ofOperations.get(operation) ?? []);
  }

  closeHooks(hook: "beginBlock" | "endBlock", height: number): void {
    if (this.#current.length === 0) return;
    this.#ofHooks.set(`${hook} ${height}`, this.#current);
    this.#current = [];
  }

  receiptRules(bank: ReceiptBank): ReceiptRules {
    let height = 0;
    const moveAll = (transfers: readonly Transfer[] = []): string | undefined => firstDefined(transfers, (transfer) => bank.move(transfer));
    const moveOfHooks = (key: string): string | undefined => {
      const transfers = this.#ofHooks.get(key);
      this.#ofHooks.delete(key);
      return moveAll(transfers);
    };
    return {
      owns: isLongSlot,
      apply: (slot) => moveAll(this.#ofOperations.get(slot)),
      beginBlock: () => moveOfHooks(`beginBlock ${++height}`),
      endBlock: () => moveOfHooks(`endBlock ${height}`),
    };
  }
}
