/** Priced work once more, written from ledger/work/SPEC.md: the gas of slots (GW1, GW3, GW19), and the bounds of the lanes (GW7). No run comes
 *  near a block's bound of work (GW10), so that is left out. */

import { costsIn } from "../../types/modules/costs.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { OPERATION_CODES as OP } from "../../types/transactions/result_codes.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { HEAD } from "./model_runs.ts";

export const GAS_SLOT = 12;
export const PART_SLOT = 14;
export const MODEL_BUNDLE_GAS = 16_384;
export const MODEL_LANE_GAS = 131_072;
export const MODEL_GRACE_BLOCKS = 128;
const CONTINUATION = 129;
/** Of the markets: `cancel` and `cancelAll`. */
const CANCELS: readonly number[] = [39, 40];

/** Stands for a transaction of a module's own kind, which has no slots. */
export type StandIn = Operation & { readonly gas?: number };

type Revised = { readonly joinedCalls: boolean };

const allowanceOf = (gas: number): number => 8 * gas + 64;

export const runsWithoutWork = ({ kind }: Operation): boolean => kind === GAS_SLOT || CANCELS.includes(kind);

/** `apis` are the active modules, and those with a legacy placement. */
export function modelGasOf(slots: readonly Operation[], apis: readonly ModuleApi[], { joinedCalls }: Revised): number {
  const runs: Operation[][] = [];
  for (const slot of slots) {
    const last = runs.at(-1);
    if (slot.kind === CONTINUATION && last?.[0]?.kind === HEAD) last.push(slot);
    else runs.push([slot]);
  }
  const gasOf = (head: Operation): number => (joinedCalls && head.kind === PART_SLOT ? 8 : declaredGasOf(head, apis));
  return runs.reduce((sum, run) => sum + Math.max(run.length, gasOf(run[0] as Operation)), 0);
}

function declaredGasOf({ kind, index, gas }: StandIn, apis: readonly ModuleApi[]): number {
  if (gas !== undefined) return gas;
  if (kind === GAS_SLOT) return index;
  if (kind === HEAD && index === 0) return 1_024;
  for (const api of apis) {
    const long = kind === HEAD && api.id === index % 256 ? Object.keys(api.operations)[index >> 8] : undefined;
    if (long !== undefined) return costsIn(api).gas[long] ?? 128;
    const [name] = Object.entries(api.legacy?.operationNames ?? {}).find(([, each]) => each === kind) ?? [];
    if (name !== undefined) return costsIn(api).gas[name] ?? 1;
  }
  return 1;
}

function gasSlotResultOf({ flags, index, asset, account, amount, reference }: Operation): number {
  if (flags > 1) return OP.reservedFlag;
  if (asset !== 0 || /[^0]/.test(account) || amount !== 0n || reference !== 0) return OP.reservedField;
  return index === 0 ? OP.amountZero : OP.ok;
}

/** Undefined unless it is a gas slot or a part slot. */
export function inertResultOf(slot: Operation, { joinedCalls }: Revised): { readonly name: string; readonly code: number } | undefined {
  if (slot.kind === GAS_SLOT) return { name: "(gas slot)", code: gasSlotResultOf(slot) };
  if (slot.kind !== PART_SLOT || !joinedCalls) return undefined;
  const code = gasSlotResultOf({ ...slot, index: 1 });
  return { name: "(part slot)", code: code === OP.ok && slot.index !== 0 ? OP.reservedField : code };
}

/** GW19: the allowance of the part that begins at `start`. Undefined if none does. */
export function allowanceAt(
  slots: readonly Operation[],
  start: number,
  chain: { changes(): Revised; gasOf(slots: readonly Operation[]): number },
): number | undefined {
  const { joinedCalls } = chain.changes();
  const divides = (at: number): boolean => joinedCalls && slots[at]?.kind === PART_SLOT && (slots[at - 1]?.flags ?? 0) % 2 === 0;
  if (start > 0 && !divides(start)) return undefined;
  const end = slots.findIndex((_, at) => at > start && divides(at));
  return allowanceOf(chain.gasOf(slots.slice(start === 0 ? 0 : start + 1, end < 0 ? undefined : end)));
}

/** GW3: the slots of a transaction, without an unlinked gas slot at its end. */
export function actingCountOf(slots: readonly Operation[]): number {
  const isApart = slots.length > 1 && slots.at(-1)?.kind === GAS_SLOT && (slots.at(-2)?.flags ?? 0) % 2 === 0;
  return isApart ? slots.length - 1 : slots.length;
}
