/** MK51: the credits that modules have taken into their own accounts, as opposed to gifts. Only an audited ledger keeps them. */

import { ACCOUNT, idText } from "../tables/record_layout.ts";
import { type RecordTable, recordOffset } from "../tables/record_table.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";
import { readAmount } from "./amounts.ts";

export interface Taking {
  readonly account: string;
  readonly asset: number;
  readonly amount: bigint;
  /** MK79: it was taken out of the account instead. */
  readonly isSeizure?: boolean;
}

export class Intake implements Undoable {
  readonly #accounts: RecordTable;
  readonly #undo: UndoLog;
  readonly #takings: Taking[] = [];

  constructor(accounts: RecordTable, undo: UndoLog) {
    this.#accounts = accounts;
    this.#undo = undo;
  }

  /** Call after the move that credited the account in this slot. */
  add(slot: number, amount: Uint32Array, at: number): void {
    const account = idText(this.#accounts.words(slot), recordOffset(slot) + ACCOUNT.id);
    this.#takings.push({ account, asset: this.#accounts.word(slot, ACCOUNT.asset), amount: readAmount(amount, at) });
    this.#undo.saveAction(this, 0, 0);
  }

  addSeizure(seizure: Taking): void {
    this.#takings.push({ ...seizure, isSeizure: true });
    this.#undo.saveAction(this, 0, 0);
  }

  undo(): void {
    this.#takings.pop();
  }

  /** Call between blocks. Returns those since the last call. */
  drain(): readonly Taking[] {
    return this.#takings.splice(0);
  }
}
