/** X76 in the model: mass cancels, deferred cancels and flushes. Shares no code with `state/`. */

import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import type { ModelCancelScope, ModelSubaccount } from "./model_records.ts";
import { isInScope, type ModelState } from "./model_state.ts";

const ALL_ORDERS: ModelCancelScope = { market: ALL_MARKETS, sides: 3 };
const PENALTY_MS = 3_600_000;

export const isAllOrders = ({ market, sides }: ModelCancelScope): boolean => market === ALL_ORDERS.market && sides === ALL_ORDERS.sides;

/** What one block has used up. Nothing here is ever rolled back. */
export class ModelMassCancels {
  readonly #model: ModelState;
  #scansLeft: number;
  /** X132: the orders that have ended at once, and by flushes. */
  readonly #ended = { atOnce: 0, flushed: 0 };
  /** By slot of the subaccount. */
  readonly #flushed = new Map<number, number>();
  readonly #takenBack = new Set<number>();

  constructor(model: ModelState) {
    this.#model = model;
    this.#scansLeft = model.limits.blockScansMax;
  }

  cancelAll(name: string, scope: ModelCancelScope, { isUndoable }: { readonly isUndoable: boolean }): void {
    const model = this.#model;
    const count = model.ordersOf(name).length;
    if (count <= this.#scansLeft) {
      this.#scansLeft -= count;
      if (this.#ended.atOnce < model.endsMax) {
        this.#ended.atOnce += model.endInScope(name, scope);
        return;
      }
      if (count === 0) return;
    }
    const { deferredCancel } = model.subaccountOf(name);
    let next = scope;
    if (deferredCancel?.market === scope.market) next = { market: scope.market, sides: deferredCancel.sides | scope.sides };
    else if (deferredCancel !== undefined && (isAllOrders(deferredCancel) || isAllOrders(scope) || !this.flush(name, { isUndoable })))
      next = ALL_ORDERS;
    model.changeSubaccount(name, { deferredCancel: next });
  }

  /** Returns false if the subaccount's deferred cancel cannot be flushed now. */
  flush(name: string, { isUndoable }: { readonly isUndoable: boolean }): boolean {
    const model = this.#model;
    const subaccount = model.subaccountOf(name);
    const { slot, deferredCancel, penaltyTillMs } = subaccount;
    if (deferredCancel === undefined) return true;
    if (isUndoable && (penaltyTillMs > model.timeMs || this.#takenBack.has(slot))) return false;
    const scans = (this.#flushed.get(slot) ?? 0) + model.ordersOf(name).length;
    if (scans > model.limits.subaccountScansMax) return false;
    this.#flushed.set(slot, scans);
    const ending = model.ordersOf(name).filter((order) => isInScope(order, deferredCancel)).length;
    if (this.#ended.flushed >= model.endsMax && ending > 0 && !model.takeWork(8 * ending)) return false;
    this.#ended.flushed += ending;
    // Outside a linked chain or a group, a refusal of the operation takes nothing back.
    if (isUndoable) {
      this.#end(subaccount);
      model.onUndo(() => this.#takenBack.add(slot));
    } else model.forGood(() => this.#end(subaccount));
    return true;
  }

  /** Before the transactions, with what is left of the block's expiries. */
  flushBySlot(expiries: number): void {
    const marked = this.#model.subaccounts.all().filter(({ deferredCancel }) => deferredCancel !== undefined);
    let left = expiries;
    for (const subaccount of marked.sort((one, other) => one.slot - other.slot)) {
      if (left <= 0) return;
      left -= this.#model.expiryCostOf(subaccount.name);
      this.#end(subaccount);
    }
  }

  /** After the transactions. */
  setPenalties(): void {
    const model = this.#model;
    for (const { name, slot } of model.subaccounts.all()) {
      if (this.#takenBack.has(slot)) model.changeSubaccount(name, { penaltyTillMs: model.timeMs + PENALTY_MS });
    }
  }

  #end({ name, deferredCancel }: ModelSubaccount): void {
    if (deferredCancel !== undefined) this.#model.endInScope(name, deferredCancel);
    this.#model.changeSubaccount(name, { deferredCancel: undefined });
  }
}
