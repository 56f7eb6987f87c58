/** FE13, GW1: the gas of operations, from their bytes and the chain's weights. */

import { costsIn } from "../modules/costs.ts";
import type { ModuleApi } from "../modules/declaration.ts";
import { LONG_KINDS, SLOT } from "../modules/long_operation.ts";
import { OPERATION_BYTES, OPERATION_KINDS, type Operation } from "../transactions/transaction.ts";
import { GAS_DEFAULT, GAS_KIND, PLAN_GAS } from "./work.ts";

/** The gas of one kind of operation. `module` and `operation` are 0 unless it is a long one. Kind 0 stands for the transactions whose
 *  first byte is `operation`, which have no slots. */
export interface OperationWeight {
  readonly kind: number;
  readonly module: number;
  readonly operation: number;
  readonly gas: number;
}

export interface GasSchedule {
  readonly weights: readonly OperationWeight[];
  /** GW4: whether a movement of money may cost work. */
  readonly recordsMovements: boolean;
}

export interface Weights {
  /** Every slot has 1 gas. */
  readonly isFlat: boolean;
  /** By the kind of a slot. 0: the gas depends on its further bytes. */
  readonly byKind: Uint16Array;
  /** By module and number of a long operation. */
  readonly long: readonly (Uint16Array | undefined)[];
  /** By the first byte of a transaction without slots. */
  readonly transactions: Uint16Array;
}

/** What the gas of a transaction depends on. GW1: with `isPriced`, the transaction itself has gas too. */
export interface GasTerms {
  readonly weights: Weights;
  readonly isPriced: boolean;
}

const OWN_TRANSACTION = 0;
const HEAD = LONG_KINDS.head;
const CONTINUATION = LONG_KINDS.continuation;
const STRIDE = OPERATION_BYTES;
const ones = (): Uint16Array => new Uint16Array(256).fill(1);

/** GW1: of the kernel's own operations, by name, where it is more than 1. */
const KERNEL_GAS: Readonly<Partial<Record<keyof typeof OPERATION_KINDS, number>>> = {};

/** Of several weights for one operation, the highest counts. */
export function weightsOf(list: readonly OperationWeight[], { hasGasSlots = false } = {}): Weights {
  const [byKind, transactions] = [ones(), ones()];
  const long = new Array<Uint16Array | undefined>(256).fill(undefined);
  for (const { kind, module, operation, gas } of list) {
    if (kind === HEAD) long[module] ??= ones();
    const [table, at] = kind === HEAD ? [long[module], operation] : kind === OWN_TRANSACTION ? [transactions, operation] : [byKind, kind];
    if (table !== undefined) table[at] = Math.max(table[at] as number, gas);
  }
  byKind[HEAD] = 0;
  if (hasGasSlots) byKind[GAS_KIND] = 0;
  return { isFlat: list.length === 0 && !hasGasSlots, byKind, long, transactions };
}

/** GW1: what the kernel and these modules declare, and then `raised`. It has one entry for each operation with more than 1 gas. */
export function declaredWeightsOf(apis: readonly ModuleApi[], raised: readonly OperationWeight[] = []): readonly OperationWeight[] {
  const plan = { kind: HEAD, module: 0, operation: 0, gas: PLAN_GAS };
  const all = [...slotWeightsOf(OPERATION_KINDS, KERNEL_GAS), plan, ...apis.flatMap(weightsIn), ...raised];
  const highest = new Map<number, OperationWeight>();
  for (const weight of all) {
    const key = weight.kind | (weight.module << 8) | (weight.operation << 16);
    if (weight.gas > (highest.get(key)?.gas ?? 1)) highest.set(key, weight);
  }
  return [...highest.values()];
}

function weightsIn(api: ModuleApi): readonly OperationWeight[] {
  const { gas } = costsIn(api);
  const { operationNames = {}, transactionNames = {} } = api.legacy ?? {};
  return [
    ...Object.values(api.operations).map(({ name, number }) => ({
      kind: HEAD,
      module: api.id,
      operation: number,
      gas: gas[name] ?? GAS_DEFAULT,
    })),
    ...slotWeightsOf(operationNames, gas),
    ...slotWeightsOf(transactionNames, gas).map((weight) => ({ ...weight, kind: OWN_TRANSACTION, operation: weight.kind })),
  ];
}

const slotWeightsOf = (kinds: Readonly<Record<string, number>>, gas: Readonly<Record<string, number | undefined>>): OperationWeight[] =>
  Object.entries(kinds).map(([name, kind]) => ({ kind, module: 0, operation: 0, gas: gas[name] ?? 1 }));

/** The gas of the slots from byte `start` up to `end`. An operation has its weight or 1 for each slot, whichever is more. GW6: a slot
 *  that is not long costs one lookup in an array. */
export function gasOfSlots(bytes: Uint8Array, start: number, end: number, { isFlat, byKind, long }: Weights): number {
  if (isFlat) return (end - start) / STRIDE;
  let gas = 0;
  for (let at = start; at < end; at += STRIDE) {
    const kind = bytes[at] as number;
    const weight = byKind[kind] as number;
    gas += weight;
    if (weight !== 0) continue;
    const [low, high] = [bytes[at + SLOT.module] as number, bytes[at + SLOT.operation] as number];
    let slots = 1;
    for (; kind === HEAD && at + STRIDE < end && bytes[at + STRIDE] === CONTINUATION; at += STRIDE) slots++;
    gas += Math.max(slots, kind === HEAD ? (long[low]?.[high] ?? 1) : low | (high << 8));
  }
  return gas;
}

export function gasOfOperations(operations: readonly Operation[], weights: Weights): number {
  const heads = new Uint8Array(operations.length * STRIDE);
  // In the head of a long operation, `index` holds the module and the operation's number.
  let at = 0;
  for (const { kind, index } of operations) {
    heads[at] = kind;
    heads[at + 2] = index & 0xff;
    heads[at + 3] = index >> 8;
    at += STRIDE;
  }
  return gasOfSlots(heads, 0, heads.length, weights);
}
