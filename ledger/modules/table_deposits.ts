/** The deposits of one declared table: who pays them (RW6), and what becomes of them when a plan replaces the table (RW4). */

import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import { depositRowsMaxOf, type Fullness } from "../../types/modules/rows.ts";
import { type DepositTable, depositTableOf, type RowDeposits } from "../bank/row_deposits.ts";
import type { EntryStore } from "./entry_store.ts";
import type { Frame } from "./frame.ts";
import { isModuleAccount } from "./module_bank.ts";
import type { StoredModule } from "./module_tree.ts";

/** RW2: the bound that a new row with this key counts against, beside that of its table. */
export type FullnessHook = (key: Values) => Fullness;

export interface DepositEnvironment {
  readonly state: { readonly deposits: RowDeposits };
  readonly frame: Frame;
  readonly sender: Uint32Array;
  /** MK41: whether the running operation is free. */
  readonly isFree: () => boolean;
}

export class TableDeposits {
  fullness: FullnessHook | undefined;
  readonly #environment: DepositEnvironment;
  readonly #store: EntryStore;
  readonly #table: DepositTable;
  readonly #rowsMax: number;

  /** Undefined for a table whose rows take no deposit. */
  static of(api: ModuleApi, store: EntryStore, environment: DepositEnvironment): TableDeposits | undefined {
    const rowsMax = depositRowsMaxOf(api, store.api);
    return rowsMax === undefined ? undefined : new TableDeposits({ table: depositTableOf(api, store), store, rowsMax }, environment);
  }

  private constructor(
    { table, store, rowsMax }: { readonly table: DepositTable; readonly store: EntryStore; readonly rowsMax: number },
    environment: DepositEnvironment,
  ) {
    this.#environment = environment;
    this.#store = store;
    this.#table = table;
    this.#rowsMax = rowsMax;
  }

  /** RW6: hooks, callbacks, free operations and the operations that hooks run pay nothing. */
  get hasPayer(): boolean {
    const { state, frame, sender, isFree } = this.#environment;
    return frame.access === "operation" && state.deposits.isOn && !isModuleAccount(sender, 0) && !isFree();
  }

  /** `hooks` is `fullness` of the module's handlers. */
  takeHook(hooks: Readonly<Record<string, FullnessHook | undefined>> = {}): void {
    this.fullness = hooks[this.#store.api.name];
  }

  /** Runs the hook `fullness`, which cannot write. */
  innerFullnessOf(hook: FullnessHook, key: Values): Fullness {
    const { frame } = this.#environment;
    const { access } = frame;
    frame.access = "read";
    try {
      const { used, max } = hook(key);
      if (Number.isSafeInteger(used) && Number.isSafeInteger(max) && used >= 0 && max >= 1) return { used, max };
      throw new TypeError(`fullness.${this.#store.api.name} must return whole numbers: used from 0, and max from 1`);
    } finally {
      frame.access = access;
    }
  }

  /** Takes the deposit of the entry that was just added. Returns a result code. */
  lock(slot: number, inner: Fullness | undefined): number {
    const { state, sender } = this.#environment;
    const price = state.deposits.priceOf(this.#table, { used: this.#store.count - 1, max: this.#rowsMax }, inner);
    return state.deposits.lock(this.#table, positionOf(this.#table, slot), { words: sender, at: 0, price });
  }

  release(slot: number): void {
    this.#environment.state.deposits.release(this.#table, positionOf(this.#table, slot));
  }
}

/** RW4: returns the deposits of each table of `previous` that `next` does not keep under its number, with deposits. */
export function releaseReplaced(deposits: RowDeposits, { previous, next }: Readonly<Record<"previous" | "next", StoredModule>>): void {
  for (const [number, store] of previous.stores.entries()) {
    const declared = Object.values(next.api.tables)[number];
    const isKept = next.stores[number] === store && declared !== undefined && depositRowsMaxOf(next.api, declared) !== undefined;
    if (isKept || depositRowsMaxOf(previous.api, store.api) === undefined) continue;
    const table = depositTableOf(previous.api, store);
    for (let slot = 1; slot < store.table.count; slot += table.recordsPerRow) deposits.release(table, positionOf(table, slot));
  }
}

const positionOf = ({ recordsPerRow }: DepositTable, slot: number): number => (slot - 1) / recordsPerRow;
