/** X76 in the model: `cancelAll` of version 2, the marks that it leaves, and their settling. Shares no code with `state/`. */

import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import type { ModelMark, ModelSubaccount } from "./model_records.ts";
import { isMeant, type ModelState } from "./model_state.ts";

const WHOLE: ModelMark = { market: ALL_MARKETS, sides: 3 };
const PENALTY_MS = 3_600_000;

export const isWhole = ({ market, sides }: ModelMark): boolean => market === WHOLE.market && sides === WHOLE.sides;

/** What one block has used up. Nothing here is ever rolled back. */
export class ModelMarks {
  readonly #model: ModelState;
  #looksLeft: number;
  /** X132: the orders that have ended at once, and by settling. */
  readonly #ended = { atOnce: 0, settled: 0 };
  /** By slot of the subaccount. */
  readonly #settled = new Map<number, number>();
  readonly #takenBack = new Set<number>();

  constructor(model: ModelState) {
    this.#model = model;
    this.#looksLeft = model.limits.undoableCancelsMax;
  }

  cancelAll(name: string, meant: ModelMark, { isUndoable }: { readonly isUndoable: boolean }): void {
    const model = this.#model;
    const count = model.ordersOf(name).length;
    if (count <= this.#looksLeft) {
      this.#looksLeft -= count;
      if (this.#ended.atOnce < model.endsMax) {
        this.#ended.atOnce += model.endMeant(name, meant);
        return;
      }
      if (count === 0) return;
    }
    const { mark } = model.subaccountOf(name);
    let next = meant;
    if (mark?.market === meant.market) next = { market: meant.market, sides: mark.sides | meant.sides };
    else if (mark !== undefined && (isWhole(mark) || isWhole(meant) || !this.settle(name, { isUndoable }))) next = WHOLE;
    model.changeSubaccount(name, { mark: next });
  }

  /** Returns false if the subaccount's mark cannot be settled now. */
  settle(name: string, { isUndoable }: { readonly isUndoable: boolean }): boolean {
    const model = this.#model;
    const subaccount = model.subaccountOf(name);
    const { slot, mark, penaltyTillMs } = subaccount;
    if (mark === undefined) return true;
    if (isUndoable && (penaltyTillMs > model.timeMs || this.#takenBack.has(slot))) return false;
    const looks = (this.#settled.get(slot) ?? 0) + model.ordersOf(name).length;
    if (looks > model.limits.looksMax) return false;
    this.#settled.set(slot, looks);
    const ending = model.ordersOf(name).filter((order) => isMeant(order, mark)).length;
    if (this.#ended.settled >= model.endsMax && ending > 0 && !model.takeWork(8 * ending)) return false;
    this.#ended.settled += ending;
    // Outside a linked chain or a group, a refusal of the operation takes nothing back.
    if (isUndoable) {
      this.#end(subaccount);
      model.onUndo(() => this.#takenBack.add(slot));
    } else model.forGood(() => this.#end(subaccount));
    return true;
  }

  /** Before the transactions, with what is left of the block's expiries. */
  settleBySlot(expiries: number): void {
    const marked = this.#model.subaccounts.all().filter(({ mark }) => mark !== undefined);
    let left = expiries;
    for (const subaccount of marked.sort((one, other) => one.slot - other.slot)) {
      if (left <= 0) return;
      left -= this.#model.turnCostOf(subaccount.name);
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

  #end({ name, mark }: ModelSubaccount): void {
    if (mark !== undefined) this.#model.endMeant(name, mark);
    this.#model.changeSubaccount(name, { mark: undefined });
  }
}
