/** The taker orders of a block in the order of their acceptance, with sealed and open ones in separate lists (X21). A rollback removes an
 *  order from its list. */

import { NodeList } from "../../../ledger/tables/hash_batch.ts";
import type { Undoable, UndoLog } from "../../../ledger/tables/undo_log.ts";

const ACTION_SEALED = 1;
const ACTION_OPEN = 2;

export class Arrivals implements Undoable {
  readonly sealed = new NodeList();
  readonly open = new NodeList();
  readonly #undo: UndoLog;

  constructor(undo: UndoLog) {
    this.#undo = undo;
  }

  add(order: number, isSealed: boolean): void {
    (isSealed ? this.sealed : this.open).push(order);
    this.#undo.saveAction(this, isSealed ? ACTION_SEALED : ACTION_OPEN, 0);
  }

  undo(action: number): void {
    (action === ACTION_SEALED ? this.sealed : this.open).count--;
  }

  clear(): void {
    this.sealed.count = 0;
    this.open.count = 0;
  }
}
