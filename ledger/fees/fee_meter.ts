/** Knows the gas of transactions, prices them on a chain with the fees module, and counts what a block uses there.
 *  FE3 an open transaction pays the block's prices or its whole offer, whichever is less. FE4 a sealed one is priced by its gas limit.
 *  FE5 only the floors can go to a builder. FE6 operations of priority kinds need offer only the floors. */

import type { OfferRule, Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { declaredWeightsOf, type GasSchedule, gasOfSlots, type OperationWeight, type Weights, weightsOf } from "../../types/fees/gas.ts";
import {
  BLOCK_GAS_MAX,
  type BlockUse,
  costAt,
  FEE_DIMENSIONS,
  LOWEST_BLOCKS,
  type PerDimension,
  USE_SCALE,
} from "../../types/fees/prices.ts";
import { BELOW_PRICES, belowGasOf, TOO_MUCH_GAS } from "../../types/fees/refusals.ts";
import { HOOK_STEP, resolveWeight } from "../../types/fees/weight_list.ts";
import { PART_WEIGHT, TRANSACTION_GAS, WORK_PER_GAS } from "../../types/fees/work.ts";
import { HUB, SHARDS_MAX } from "../../types/markets/root_limits.ts";
import { changesOf } from "../../types/revisions.ts";
import { OPERATION_BYTES, OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { Callee } from "../modules/callbacks.ts";
import type { Dispatch } from "../modules/dispatch.ts";
import { FEE_LIMIT } from "../modules/limits.ts";
import { hasPriorityKinds } from "../modules/priority_kinds.ts";
import type { ModuleRuntime } from "../modules/runtime.ts";
import { PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import { revisionAt } from "../upgrades/revision_step.ts";
import { PRICING_CALLBACKS, type PricingCallbacks, type Tariff, type TariffReading } from "./tariff.ts";

const SLOTS_AT = 4 * PAYLOAD.operations;
const noUse = () => ({ transaction: 0, gas: 0, sealed: 0, hookGas: 0, handlerGas: 0, urgentTransaction: 0, urgentGas: 0 });
type Counts = ReturnType<typeof noUse>;

interface Parts {
  readonly state: LedgerState;
  readonly runtime: ModuleRuntime;
  readonly dispatch: Dispatch;
}

export class FeeMeter {
  /** Whether the fees module is active. */
  isOn = false;
  /** FE3: whether senders must have their whole offers. */
  hasTargets = false;
  /** Grows whenever an offer that covered the prices may no longer do so. It is no part of the state. */
  rises = 0;
  /** Of the transaction that was priced last: its gas, and its cost at the floors and at the block's prices. */
  gas = 0;
  floorCost = 0;
  cost = 0;
  weights: Weights = weightsOf([]);
  weightList: readonly OperationWeight[] = [];
  /** GW1: whether operations have their declared gas. */
  isPriced = false;
  readonly #fixed: PerDimension;
  readonly #reader: TransactionReader;
  readonly #slots: Uint8Array;
  readonly #parts: Parts;
  #callee: Callee<PricingCallbacks> | undefined;
  #tariff: Tariff | undefined;
  #hasRun = false;
  #stepWeights: ReadonlyMap<number, number> = new Map();
  #isBuilt = false;
  #counts = noUse();
  #lastUse = useOf(noUse());
  #lastHandlerGas = 0;
  /** SH14: the part of the block's gas that other shards have run, by shard. */
  readonly #shardGas = new Float64Array(SHARDS_MAX);
  /** The part of its cost that the running transaction has paid, in thousandths. */
  #part = USE_SCALE;

  constructor(parts: Parts, fixed: PerDimension) {
    this.#parts = parts;
    this.#fixed = fixed;
    this.#reader = parts.dispatch.reader;
    this.#slots = new Uint8Array(this.#reader.words.buffer);
  }

  /** Call when the active modules have changed. */
  install(): void {
    const { runtime, state } = this.#parts;
    this.#callee = runtime.calleeOf<PricingCallbacks>(PRICING_CALLBACKS);
    this.isPriced = state.changes.pricedWork;
    const named = this.#callee?.callbacks.weights ?? [];
    const active = runtime.instances.map(({ stored }) => stored.api);
    const raised = named.flatMap((weight) => resolveWeight(weight, active) ?? []);
    const ofPend = state.changes.bindingReservations && raised.find(({ kind }) => kind === OPERATION_KINDS.pend);
    if (ofPend) raised.push({ ...ofPend, kind: OPERATION_KINDS.reserve });
    // GW19: the SDK also learns from this weight that the chain has parts.
    if (state.changes.joinedCalls) raised.push(PART_WEIGHT);
    // GW1: a module with a legacy placement counts whether it is open or not, since nodes open it at different times.
    const legacy = state.options.modules.flatMap(({ api }) => (api.legacy === undefined ? [] : [api]));
    this.weightList = this.isPriced ? declaredWeightsOf([...legacy, ...active], raised) : raised;
    this.weights = weightsOf(this.weightList, { hasGasSlots: this.isPriced });
    if (this.isPriced && this.#hasRun) this.rises++;
    if (this.#callee === undefined) return;
    const stepWeightOf = (module: string): number => named.find(({ owner, name }) => owner === module && name === HOOK_STEP)?.gas ?? 1;
    this.#stepWeights = new Map(active.map(({ id, name }) => [id, stepWeightOf(name)]));
    this.isOn = true;
    this.rises++;
    this.#readTariff(this.#callee);
  }

  /** Undefined on a chain with fixed fees. */
  get reading(): TariffReading | undefined {
    return this.#tariff && { ...this.#tariff, weights: this.weightList, use: this.#lastUse, handlerGas: this.#lastHandlerGas };
  }

  /** GW1: undefined before revision 1. */
  get schedule(): GasSchedule | undefined {
    return this.isPriced ? { weights: this.weightList, recordsMovements: this.#parts.state.accounts.journal !== undefined } : undefined;
  }

  /** Forgets what dry runs have counted. */
  beginBlock({ isBuilt }: { readonly isBuilt: boolean }): void {
    this.#isBuilt = isBuilt;
    this.#hasRun = true;
    this.#counts = noUse();
    this.#shardGas.fill(0);
  }

  /** FE2: reports the block's use, and reads the prices of the next block. */
  endBlock(): void {
    if (this.#callee === undefined) return;
    // GW9. The first entry has the work outside hooks.
    const hookWork = this.#parts.runtime.frame.work.hooks.subarray(1).reduce((sum, work) => sum + work, 0);
    this.#counts.hookGas += (USE_SCALE / WORK_PER_GAS) * hookWork;
    const onHub = this.#shardGas.reduce((left, gas) => left - gas, this.#counts.gas);
    // SH14: only the busiest shard's gas raises prices.
    const use = useOf({ ...this.#counts, gas: Math.max(onHub, ...this.#shardGas) });
    this.#lastUse = use;
    this.#lastHandlerGas = this.#counts.handlerGas;
    this.#callee.runAsHook((callbacks) => callbacks.record(use));
    this.#readTariff(this.#callee);
  }

  /** L21: returns a function that forgets what was counted since this call. */
  mark(): () => void {
    const counts = { ...this.#counts };
    return () => {
      this.#counts = counts;
    };
  }

  /** The gas of the transaction in the reader. For a sealed one it is the gas limit until the content is loaded. */
  gasOfLoaded(): number {
    const { operationCount, hasSlots, isSealed, kind } = this.#reader;
    if (hasSlots) return this.gasOfRange(0, operationCount);
    return isSealed ? operationCount : Math.max(operationCount, this.weights.transactions[kind] as number);
  }

  /** The gas of the reader's slots from `first` up to `end`. */
  gasOfRange(first: number, end: number): number {
    return gasOfSlots(this.#slots, SLOTS_AT + first * OPERATION_BYTES, SLOTS_AT + end * OPERATION_BYTES, this.weights);
  }

  /** L2, FE3: what the transaction in the reader pays if it is open and has this gas. It is above the offer only if that is refused. */
  feeOf(gas: number, rule: OfferRule): number {
    const { operationCount, isSealed, feeMax: offer } = this.#reader;
    if (!this.isOn) {
      const fee = this.fixedFee(gas, operationCount);
      return offer < fee && rule === "ordered" && this.isInGrace(offer, operationCount) ? offer : fee;
    }
    this.priceGas(gas, operationCount, isSealed ? "sealed" : "open");
    return this.isCovered(offer, rule) ? Math.min(offer, this.cost) : this.cost;
  }

  /** The refusal of admission that depends on gas or prices, if any, for the transaction that `feeOf` has priced last. */
  refusalOf(code: "ok" | "feeTooLow", gas: number): Refusal | undefined {
    if (gas + (this.isPriced ? TRANSACTION_GAS : 0) > BLOCK_GAS_MAX && (this.isPriced || code === "ok")) return TOO_MUCH_GAS;
    if (code === "ok") return undefined;
    const { operationCount, feeMax: offer } = this.#reader;
    const isBelowFloors = this.isPriced && gas > operationCount && (!this.isOn || offer < this.floorCost);
    if (isBelowFloors) return belowGasOf({ gas, cost: this.isOn ? this.cost : this.fixedFee(gas, operationCount) });
    return this.isOn ? BELOW_PRICES : undefined;
  }

  /** L2: the fee with fixed prices. */
  fixedFee(gas: number, slots: number): number {
    const fee = this.#fixed.transaction + this.#fixed.gas * gas;
    return this.#parts.runtime.price(gas > slots ? Math.min(fee, FEE_LIMIT - 1) : fee, slots);
  }

  /** GW1: whether the next block is among the first 128 with declared gas, and the offer covers the slots at the floors. */
  isInGrace(offer: number, slots: number): boolean {
    const { tree, meta } = this.#parts.state;
    if (!this.isPriced || changesOf(revisionAt(tree.step, Math.max(0, meta.height + 1 - LOWEST_BLOCKS))).pricedWork) return false;
    const cost = costAt(this.#tariff?.floors ?? this.#fixed, slots, this.#reader.isSealed ? "sealed" : "open");
    return offer >= this.#parts.runtime.price(Math.min(cost, FEE_LIMIT - 1), slots);
  }

  /** MK14: the hooks `price` change the cost at the floors, and the surcharge is added to that. */
  priceGas(gas: number, slots: number, kind: "open" | "sealed"): void {
    const { floors, prices } = this.#tariff as Tariff;
    const atFloors = costAt(floors, gas, kind);
    this.gas = gas;
    this.floorCost = this.#parts.runtime.price(Math.min(atFloors, FEE_LIMIT - 1), slots);
    this.cost = this.floorCost + costAt(prices, gas, kind) - atFloors;
  }

  /** Whether the offer of the transaction that was priced last is enough. */
  isCovered(offer: number, rule: OfferRule): boolean {
    if (offer >= this.cost) return true;
    if (rule === "present") return false;
    const needsOnlyFloors = this.#reader.isSealed || this.#isPriorityKind();
    return offer >= (needsOnlyFloors ? this.floorCost : this.#lowestCost()) || this.#coversEarlierFloors(offer);
  }

  /** FE2: counts the open transaction that was priced last. FE5: what a builder may get back does not count as paid. */
  countOpen(paid: number): void {
    this.#count(paid, this.#isBuilt ? Math.min(paid, this.floorCost) : 0);
    if (!this.#isPriorityKind()) return;
    this.#counts.urgentTransaction += USE_SCALE;
    this.#counts.urgentGas += USE_SCALE * this.gas;
  }

  /** FE4: counts the sealed transaction in the reader by its gas limit, or by the gas of its content if that is more and may run. Returns
   *  false if the fee does not cover that gas. */
  countSealed(gasLimit: number, contentGas: number): boolean {
    const { feeMax: fee } = this.#reader;
    if (!this.isOn) return contentGas <= gasLimit || fee >= this.fixedFee(contentGas, gasLimit) || this.isInGrace(fee, gasLimit);
    this.priceGas(Math.max(gasLimit, contentGas), gasLimit, "sealed");
    const mayRun = contentGas <= gasLimit || fee >= this.#lowestCost() || this.#coversEarlierFloors(fee);
    if (!mayRun) this.priceGas(gasLimit, gasLimit, "sealed");
    this.#counts.sealed += this.#count(fee);
    return mayRun;
  }

  /** MK30, MK37: counts gas that was paid at `gasPrice`, beside the fee. */
  countGas(gas: number): void {
    this.#counts.gas += USE_SCALE * gas;
    this.#counts.handlerGas += USE_SCALE * gas;
  }

  /** FE14: counts gas that a hook burns, which nobody has paid at this block's price. */
  countHookGas(gas: number): void {
    this.#counts.hookGas += USE_SCALE * gas;
  }

  get gasPrice(): number {
    return (this.#tariff?.prices ?? this.#fixed).gas;
  }

  /** SH14: returns the paid gas of the running operation in these slots, in thousandths, and notes it for its shard. */
  countOnShard(shard: number, first: number, end: number): number {
    const gas = this.#part * this.gasOfRange(first, end);
    if (shard !== HUB) this.#shardGas[shard] = (this.#shardGas[shard] as number) + gas;
    return gas;
  }

  /** Adds one step of a module's hook to the block's use of gas (FE14). */
  countStep(module: number): void {
    this.#counts.hookGas += USE_SCALE * (this.#stepWeights.get(module) ?? 0);
  }

  /** Returns the part of the cost that was paid, in thousandths. */
  #count(paid: number, returned = 0): number {
    const part = paid >= this.cost ? USE_SCALE : Number((BigInt(paid - returned) * BigInt(USE_SCALE)) / BigInt(this.cost - returned));
    this.#part = part;
    this.#counts.transaction += part;
    this.#counts.gas += part * this.gas;
    return part;
  }

  #lowestCost(): number {
    const { floors, lowest } = this.#tariff as Tariff;
    const kind = this.#reader.isSealed ? "sealed" : "open";
    return this.floorCost + costAt(lowest, this.gas, kind) - costAt(floors, this.gas, kind);
  }

  /** Whether an offer covers the floors from before a recent plan, which stay valid for 128 blocks (FE15). */
  #coversEarlierFloors(offer: number): boolean {
    const { earlierFloors } = this.#tariff as Tariff;
    const { operationCount, isSealed } = this.#reader;
    if (this.isInGrace(offer, operationCount)) return true;
    if (earlierFloors === undefined) return false;
    const cost = Math.min(costAt(earlierFloors, operationCount, isSealed ? "sealed" : "open"), FEE_LIMIT - 1);
    return offer >= this.#parts.runtime.price(cost, operationCount);
  }

  #isPriorityKind(): boolean {
    const { hasSlots, operationCount } = this.#reader;
    return hasSlots && hasPriorityKinds(this.#slots, SLOTS_AT, SLOTS_AT + operationCount * OPERATION_BYTES, this.#parts);
  }

  #readTariff(callee: Callee<PricingCallbacks>): void {
    const before = this.#tariff;
    const tariff = callee.run(() => callee.callbacks.tariff(this.#fixed));
    for (const dimension of FEE_DIMENSIONS) {
      assert(tariff.prices[dimension] >= tariff.floors[dimension], "FE2: no price is below its floor");
      if (tariff.prices[dimension] > (before?.prices[dimension] ?? 0)) this.rises++;
    }
    this.#tariff = tariff;
    this.hasTargets = FEE_DIMENSIONS.some((dimension) => tariff.targets[dimension] > 0);
  }
}

function useOf({ transaction, gas, sealed, hookGas, urgentTransaction, urgentGas }: Counts): BlockUse {
  return { paid: { transaction, gas, sealed, blob: 0 }, hookGas, urgent: { transaction: urgentTransaction, gas: urgentGas } };
}
