/** The taker orders of a block in the order of their acceptance, with sealed and unencrypted ones in separate lists (X21). A rollback removes an
 *  order from its list. */

import { NodeList } from "../../../../ledger/tables/hash_batch.ts";
import type { Undoable, UndoLog } from "../../../../ledger/tables/undo_log.ts";

const ACTION_SEALED = 1;
const ACTION_UNENCRYPTED = 2;

export class Arrivals implements Undoable {
  readonly sealed = new NodeList();
  readonly unencrypted = new NodeList();
  readonly #undo: UndoLog;

  constructor(undo: UndoLog) {
    this.#undo = undo;
  }

  add(order: number, isSealed: boolean): void {
    (isSealed ? this.sealed : this.unencrypted).push(order);
    this.#undo.saveAction(this, isSealed ? ACTION_SEALED : ACTION_UNENCRYPTED, 0);
  }

  undo(action: number): void {
    (action === ACTION_SEALED ? this.sealed : this.unencrypted).count--;
  }

  clear(): void {
    this.sealed.count = 0;
    this.unencrypted.count = 0;
  }
}
