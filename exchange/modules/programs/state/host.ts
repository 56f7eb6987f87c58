/** VM8: the host calls of one run, on the ledger. Whoever starts the run opens its undo scope. */

import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { describeCode } from "../../../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { margin } from "../../margin/api.ts";
import type { MarginService } from "../../margin/state/service.ts";
import { programs } from "../api.ts";
import { type Charge, type Host, type Prepared, trap } from "../vm/index.ts";
import { FUEL_MAX, FUEL_PER_GAS, gasOfFuel, RUN_EVENTS_MAX } from "../wire/limits.ts";
import type { Context, Instance } from "./context.ts";
import { operatedSlotsOf, transferSlotOf } from "./slots.ts";
import type { Topics } from "./topics.ts";

/** VM8: for adding or removing a storage slot, which also moves a deposit and changes the order of keys. */
const SLOT_FUEL = 16_000;
const CELL = programs.tables.cells;
const KEY_WORDS = new Uint32Array(CELL.key.words);
const VALUE_WORDS = new Uint32Array(CELL.value.words);
const [KEY_BYTES, VALUE_BYTES] = [new Uint8Array(KEY_WORDS.buffer), new Uint8Array(VALUE_WORDS.buffer)];

export interface HostTerms {
  readonly program: AccountId;
  readonly programBytes: Uint8Array;
  readonly code: Prepared;
  /** Undefined in a timer, where the program pays for itself. */
  readonly caller: AccountId | undefined;
  readonly depositMax: bigint;
}

export class LedgerHost implements Host {
  /** What the run has taken for storage slots and the timer. */
  deposit = 0n;
  /** The run has ended because that would have passed the caller's limit. */
  isDepositAbove = false;
  #events = 0;
  readonly #context: Context;
  readonly #topics: Topics;
  readonly #terms: HostTerms;

  constructor(context: Context, topics: Topics, terms: HostTerms) {
    this.#context = context;
    this.#topics = topics;
    this.#terms = terms;
  }

  verifyEd25519(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    return this.#context.verifyEd25519(publicKey, message, signature);
  }

  /** In word form, since a key in hex would cost more than the price of the call. */
  get(key: Uint8Array): Uint8Array | undefined {
    const { cells } = this.#context.tables;
    KEY_BYTES.set(this.#terms.programBytes, CELL.key.offsets.program);
    KEY_BYTES.set(key, CELL.key.offsets.key);
    const slot = cells.find(KEY_WORDS, 0);
    if (slot === 0) return undefined;
    cells.readValue(slot, VALUE_WORDS, 0);
    return CELL.value.fields.value.decode(VALUE_BYTES, CELL.value.offsets.value);
  }

  put(key: Uint8Array, value: Uint8Array, charge: Charge): void {
    const { tables, parameters } = this.#context;
    const cellKey = this.#cellKey(key);
    const cell = tables.cells.get(cellKey);
    if (cell === undefined) {
      charge(SLOT_FUEL);
      this.#collect(parameters.cellDeposit);
      this.#edit(({ cells }) => ({ cells: cells + 1 }));
    }
    const { depositor = this.#terms.caller ?? this.#terms.program, deposit = parameters.cellDeposit } = cell ?? {};
    tables.cells.put(cellKey, { depositor, deposit, value });
  }

  delete(key: Uint8Array, charge: Charge): void {
    const { tables, bank } = this.#context;
    const cellKey = this.#cellKey(key);
    const cell = tables.cells.get(cellKey);
    if (cell === undefined) return;
    charge(SLOT_FUEL);
    tables.cells.delete(cellKey);
    this.#edit(({ cells }) => ({ cells: cells - 1 }));
    // As in L24, a depositor that has closed its account cannot keep a storage slot from being deleted.
    if (bank.tryPay({ to: cell.depositor, amount: cell.deposit }) !== "ok") bank.tryPay({ to: FEE_ACCOUNT, amount: cell.deposit });
  }

  balance(asset: number): bigint {
    return this.#context.bank.balanceOf({ account: this.#terms.program, asset });
  }

  transfer(to: Uint8Array, asset: number, amount: bigint): number {
    return this.#context.hosting.runAs(this.#terms.program, transferSlotOf(toHex(to), asset, amount));
  }

  emit(data: Uint8Array): void {
    if (++this.#events > RUN_EVENTS_MAX) trap(`a call emits at most ${RUN_EVENTS_MAX} events`);
    this.#context.emit.emitted({ program: this.#terms.program, data });
  }

  query(kind: number, input: Uint8Array, charge: Charge): Uint8Array | undefined {
    return this.#topics.answer(kind, { program: this.#terms.program, input, charge });
  }

  operate(kind: number, input: Uint8Array, charge: Charge): number {
    const { hosting } = this.#context;
    const marginVersion = (): number => (hosting.serviceOf(margin) as MarginService | undefined)?.store.context.api.version ?? 0;
    const slots = operatedSlotsOf(kind, input, this.#context.changes, marginVersion);
    if (slots === undefined) return programs.errors.notOpened.code;
    charge(FUEL_PER_GAS * hosting.gasOf(slots));
    return hosting.runAs(this.#terms.program, slots);
  }

  /** Prepays the program's one pending call of `onTimer`, and replaces an earlier one (VM9). */
  setTimer(atMs: number, fuel: number): number {
    const { tables, bank, block, hosting } = this.#context;
    const { program, code } = this.#terms;
    if (fuel !== 0 && !code.methods.includes("onTimer")) return programs.errors.noMethod.code;
    if (fuel !== 0 && (fuel < code.fuelMin || fuel > FUEL_MAX)) return programs.errors.badFuel.code;
    const price = BigInt(gasOfFuel(fuel)) * hosting.gasPrice();
    // A keeper that has run dry should still finish its last turn.
    if (this.#terms.caller === undefined && this.balance(bank.feeAsset) < price) return this.#context.codes.insufficientFunds;
    this.#collect(price);
    bank.pay({ to: FEE_ACCOUNT, amount: price });
    // A time in the past would pass every timer that waits.
    const timerMs = fuel === 0 ? 0 : Math.min(Math.max(atMs, block.timeMs + 1), Number.MAX_SAFE_INTEGER);
    const before = this.#edit(() => ({ timerMs }));
    tables.timers.delete({ atMs: before.timerMs, program });
    if (fuel !== 0) tables.timers.put({ atMs: timerMs, program }, { fuel });
    return 0;
  }

  #cellKey(key: Uint8Array): { readonly program: AccountId; readonly key: string } {
    return { program: this.#terms.program, key: toHex(key) };
  }

  /** Changes the program's record, and returns it as it was. */
  #edit(change: (instance: Instance) => Partial<Instance>): Instance {
    const { instances } = this.#context.tables;
    const { program } = this.#terms;
    const before = instances.get({ program }) as Instance;
    instances.put({ program }, { ...before, ...change(before) });
    return before;
  }

  /** VM12: moves an amount of the fee asset to the module, from the caller or else from the program. */
  #collect(amount: bigint): void {
    const { bank, hosting } = this.#context;
    const { program, caller, depositMax } = this.#terms;
    if (amount === 0n) return;
    if (caller === undefined) {
      const code = hosting.runAs(program, transferSlotOf(bank.account, bank.feeAsset, amount));
      if (code !== 0) trap(`the program cannot pay a deposit: ${describeCode(code)}`);
      return;
    }
    this.deposit += amount;
    this.isDepositAbove = this.deposit > depositMax;
    if (this.isDepositAbove) trap("the deposits pass the caller's limit");
    bank.take({ amount });
  }
}
