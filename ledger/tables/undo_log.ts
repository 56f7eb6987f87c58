/** The undo log, for rolling back a linked chain (L6), a group of a bundle (L21) or a dry run (L22). A record is saved whole before each
 *  change, and a change of an index or a queue is saved as an action. Scopes nest, and an outer scope can roll back what an inner one
 *  kept. The limits of transactions, groups and blocks bound its size. */

import { assert } from "../../types/assert.ts";
import { copyWords } from "../bank/amounts.ts";
import { NodeList } from "./hash_batch.ts";
import { RECORD_WORDS } from "./record_layout.ts";
import { type RecordTable, recordOffset } from "./record_table.ts";

export interface Undoable {
  /** Reverts one action, and saves nothing itself. */
  undo(action: number, value: number): void;
}

export class UndoLog {
  /** Where each open scope begins among the entries, outermost first. */
  readonly #scopes = new NodeList();
  /** A RecordTable entry restores the record that its action numbers; any other entry replays an action. */
  readonly #targets: (RecordTable | Undoable)[] = [];
  readonly #actions = new NodeList();
  readonly #values = new NodeList();
  #records = new Uint32Array(64 * RECORD_WORDS);
  #recordCount = 0;
  #period = 1;

  get isOpen(): boolean {
    return this.#scopes.count > 0;
  }

  /** Changes whenever a scope begins or ends. A record that was saved in this period need not be saved again. */
  get period(): number {
    return this.#period;
  }

  /** The number of open scopes. */
  get depth(): number {
    return this.#scopes.count;
  }

  /** Visits the records of a table that the innermost scope has saved, oldest first. A record may appear more than once. */
  forEachSaved(table: RecordTable, visit: (slot: number, words: Uint32Array, at: number) => void): void {
    const [targets, actions] = [this.#targets, this.#actions.items];
    const start = this.#scopes.items[this.#scopes.count - 1] as number;
    for (let entry = start; entry < targets.length; entry++) {
      if (targets[entry] === table) visit(this.#values.items[entry] as number, this.#records, (actions[entry] as number) * RECORD_WORDS);
    }
  }

  /** Begins a scope inside the one that is open, if any. */
  open(): void {
    this.#period++;
    this.#scopes.push(this.#targets.length);
  }

  /** Ends the innermost scope and keeps what it did. Only the end of the outermost one forgets what was saved. */
  close(): void {
    assert(this.isOpen, "a scope is closed once");
    this.#period++;
    this.#scopes.count--;
    if (this.isOpen) return;
    this.#targets.length = 0;
    this.#actions.count = 0;
    this.#values.count = 0;
    this.#recordCount = 0;
  }

  saveRecord(table: RecordTable, slot: number): void {
    if (!this.isOpen) return;
    const at = this.#recordCount++ * RECORD_WORDS;
    if (at === this.#records.length) {
      const larger = new Uint32Array(2 * at);
      larger.set(this.#records);
      this.#records = larger;
    }
    copyWords(this.#records, at, table.words(slot), recordOffset(slot), RECORD_WORDS);
    this.#save(table, this.#recordCount - 1, slot);
  }

  saveAction(target: Undoable, action: number, value: number): void {
    if (this.isOpen) this.#save(target, action, value);
  }

  /** Ends the innermost scope and reverts everything since it was opened. */
  rollBack(): void {
    assert(this.isOpen, "only an open scope is taken back");
    const start = this.#scopes.items[this.#scopes.count - 1] as number;
    while (this.#targets.length > start) {
      const target = this.#targets.pop() as RecordTable | Undoable;
      const action = this.#actions.items[--this.#actions.count] as number;
      const value = this.#values.items[--this.#values.count] as number;
      if ("undo" in target) target.undo(action, value);
      else copyWords(target.prepare(value), recordOffset(value), this.#records, --this.#recordCount * RECORD_WORDS, RECORD_WORDS);
    }
    this.close();
  }

  #save(target: RecordTable | Undoable, action: number, value: number): void {
    this.#targets.push(target);
    this.#actions.push(action);
    this.#values.push(value);
  }
}
