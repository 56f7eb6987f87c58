/** The open orders of each subaccount, as linked lists in typed arrays beside the order table. The lists are updated at once, also by a
 *  rollback. They are never hashed. The order of spot orders has no meaning. X84: contract orders stand in descending order of slot,
 *  because a clearing sees in which order they end, and that must not depend on restarts or dry runs. */

import type { RecordTable } from "../../../../ledger/tables/record_table.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { Undoable, UndoLog } from "../../../../ledger/tables/undo_log.ts";
import { ORDER } from "./market_layout.ts";

const ACTION_LINKED = 1;
const ACTION_UNLINKED = 2;

export class OrderLists implements Undoable {
  readonly #orders: RecordTable;
  readonly #undo: UndoLog;
  /** By order slot; 0: none. */
  #next = new Uint32Array(1_024);
  #previous = new Uint32Array(1_024);
  /** By slot of the subaccount. */
  #first = new Uint32Array(256);
  #counts = new Uint16Array(256);

  constructor(orders: RecordTable, undo: UndoLog) {
    this.#orders = orders;
    this.#undo = undo;
  }

  countOf(subaccount: number): number {
    return this.#counts[subaccount] ?? 0;
  }

  /** The first open order of the subaccount; 0 if it has none. */
  firstOf(subaccount: number): number {
    return this.#first[subaccount] ?? 0;
  }

  next(order: number): number {
    return this.#next[order] as number;
  }

  link(order: number): void {
    this.#link(order);
    this.#undo.saveAction(this, ACTION_LINKED, order);
  }

  unlink(order: number): void {
    this.#unlink(order);
    this.#undo.saveAction(this, ACTION_UNLINKED, order);
  }

  undo(action: number, order: number): void {
    if (action === ACTION_LINKED) this.#unlink(order);
    else this.#link(order);
  }

  #link(order: number): void {
    if (order >= this.#next.length) {
      this.#next = grow(this.#next, order);
      this.#previous = grow(this.#previous, order);
    }
    const subaccount = this.#subaccountOf(order);
    if (subaccount >= this.#first.length) {
      this.#first = grow(this.#first, subaccount);
      const counts = new Uint16Array(this.#first.length);
      counts.set(this.#counts);
      this.#counts = counts;
    }
    let previous = 0;
    let next = this.#first[subaccount] as number;
    if (this.#orders.word(order, ORDER.base) === 0) for (; next > order; next = this.#next[next] as number) previous = next;
    this.#next[order] = next;
    this.#previous[order] = previous;
    if (next !== 0) this.#previous[next] = order;
    if (previous === 0) this.#first[subaccount] = order;
    else this.#next[previous] = order;
    this.#counts[subaccount] = (this.#counts[subaccount] as number) + 1;
  }

  #unlink(order: number): void {
    const subaccount = this.#subaccountOf(order);
    const next = this.#next[order] as number;
    const previous = this.#previous[order] as number;
    if (next !== 0) this.#previous[next] = previous;
    if (previous === 0) this.#first[subaccount] = next;
    else this.#next[previous] = next;
    this.#counts[subaccount] = (this.#counts[subaccount] as number) - 1;
  }

  #subaccountOf(order: number): number {
    return this.#orders.words(order)[recordOffset(order) + ORDER.subaccount] as number;
  }
}

/** Returns a copy that is at least twice as long and contains `index`. */
export function grow(array: Uint32Array<ArrayBuffer>, index: number): Uint32Array<ArrayBuffer> {
  const larger = new Uint32Array(2 ** (32 - Math.clz32(Math.max(index, array.length))));
  larger.set(array);
  return larger;
}
