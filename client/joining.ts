/** CL66, CL67: which calls of `createClient` and `createTrader` may share a transaction, and how much one holds. It signs nothing. */

import type { FeeQuote } from "../types/fees/routes.ts";
import {
  ENTRIES_CLASS_MAX,
  ENTRY_GAS,
  gasForWork,
  laneEntriesOf,
  MOVEMENT_WORK,
  PART_WEIGHT,
  RESERVED_CLASS_MAX,
  reservedWorkOf,
} from "../types/fees/work.ts";
import { MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import { isLongKind, LONG_KINDS } from "../types/modules/long_operation.ts";
import { OPERATION_FLAG_LINKED, OPERATION_KINDS, type Operation } from "../types/transactions/transaction.ts";
import type { ExecutedStatus } from "./answers.ts";
import { type FeeOptions, gasOf } from "./fees.ts";
import { hasParts, isAllOrNone, quotesParts, sideCountOf } from "./gas.ts";
import { createJoiner, type Joinable } from "./joiner.ts";
import { findOperationsError } from "./operations.ts";
import { IN_FLIGHT_MAX } from "./send_queue.ts";

/** One caller's slots within a joined transaction. */
export interface Part {
  readonly first: number;
  readonly count: number;
}

export interface JoinSwitch {
  /** False gives each call a transaction of its own. Default: calls that wait together share one, with its hash, nonce, fee and expiry,
   *  unless `fee` is fixed. Each still gets its own result. */
  readonly join?: boolean | undefined;
  /** Another name for `join`. */
  readonly joinOrders?: boolean | undefined;
}

export interface Shareable {
  readonly slots: readonly Operation[];
  /** CL47: they count like deposits. */
  readonly spareSlots?: number | undefined;
  /** Of its modules' operations, by the client's own declarations. */
  readonly declaredGas?: number | undefined;
}

/** So many fill size class 4. */
const JOINED_SLOTS_MAX = 63;
/** The most that a ciphertext may always have (GW20). */
const JOINED_GAS_MAX = ENTRY_GAS * laneEntriesOf(ENTRIES_CLASS_MAX);
/** CL67: calls that wait for a turn must do so in their joiner, where they fill transactions. In a later queue they would stay as small
 *  transactions, and a steady stream of calls would fall further and further behind. */
export const JOINED_LIMITS = {
  payments: { sizeMax: JOINED_SLOTS_MAX, underWayMax: IN_FLIGHT_MAX },
  /** CL68: so many full transactions take a fifth of the work that a block has for its sealed lane. */
  modules: { sizeMax: JOINED_SLOTS_MAX, underWayMax: 8 },
  /** Open calls on a database need no size class. Such a transaction has an eighth of a block's gas, and two blocks are under way. */
  database: { sizeMax: 8 * JOINED_SLOTS_MAX, underWayMax: 16 },
  unbounded: { sizeMax: JOINED_SLOTS_MAX, underWayMax: Number.POSITIVE_INFINITY },
} as const;
/** Why a transaction may be left unsigned because of its size or of one call. Any other reason holds for each call alone too. */
const PARTING_REASONS: readonly unknown[] = [
  "tooManyOperations",
  "feeAboveCap",
  "noSealing",
  "moduleInactive",
  "otherDeclaration",
  "notRevived",
];

const { place, quote, cancel, cancelAll, deposit, subaccountOpen } = MARKET_OPERATION_KINDS;
const { openAccount, transfer, post, void: voidKind } = OPERATION_KINDS;
/** No pending transfer is among them, since its position in the transaction names it (L8). */
const PAYING_KINDS: readonly number[] = [openAccount, transfer, post, voidKind, LONG_KINDS.head, LONG_KINDS.continuation];
/** With what goes with an order: a deposit, and the cancel of an amendment. */
const SEALED_KINDS: readonly number[] = [...PAYING_KINDS, place, quote, cancel, cancelAll, deposit, subaccountOpen];

/** A fixed fee is meant for one call, and would not cover many. */
export const isJoining = ({ join, joinOrders, fee = "advised" }: JoinSwitch & FeeOptions): boolean =>
  join ?? joinOrders ?? fee === "advised";

const isOrder = ({ kind }: Operation): boolean => kind === place || kind === quote;
export const hasOrder = (slots: readonly Operation[]): boolean => slots.some(isOrder);
export const isPaying = (slots: readonly Operation[]): boolean => slots.every(({ kind }) => PAYING_KINDS.includes(kind));
export const hasModules = (slots: readonly Operation[]): boolean => slots.some(({ kind }) => isLongKind(kind));

/** `isAsked`: the caller has given `join` to an encrypted call. */
export function canShare(call: Shareable, { isSealed, isAsked }: Readonly<Record<"isSealed" | "isAsked", boolean>>): boolean {
  const { slots, spareSlots = 0, declaredGas = 0 } = call;
  // An operation that cannot be encoded would fail the others, and so would a linked chain that is left open.
  if (findOperationsError(slots, JOINED_SLOTS_MAX) !== undefined || slots[0]?.kind === LONG_KINDS.continuation) return false;
  if (((slots.at(-1)?.flags ?? 0) & OPERATION_FLAG_LINKED) !== 0) return false;
  const hasOnly = (kinds: readonly number[]): boolean => slots.every(({ kind }) => kinds.includes(kind));
  if (isSealed && isAsked) return hasOnly(SEALED_KINDS);
  // GW12: alone, these calls would get a gas slot or an estimate.
  const gasIfWatched = gasForWork(MOVEMENT_WORK * (sideCountOf(slots) + 2 * spareSlots));
  if (gasIfWatched > Math.max(slots.length + spareSlots, declaredGas) || (hasModules(slots) && !isAllOrNone(slots))) return false;
  if (!hasOrder(slots)) return isPaying(slots);
  // An open cancel would no longer have priority (MK20).
  return isSealed ? hasOnly(SEALED_KINDS) : slots.every((slot) => isOrder(slot) && slot.flags === 0);
}

/** A call's share of a transaction, in slots. Gas counts as the same share of its own bound. */
export function joinedSizeOf({ slots, spareSlots = 0, declaredGas = 0 }: Shareable): number {
  if (!hasModules(slots)) return slots.length + spareSlots;
  return Math.max(slots.length + spareSlots + 1, ((declaredGas + PART_WEIGHT.gas) * JOINED_SLOTS_MAX) / JOINED_GAS_MAX);
}

/** The size class that holds the slots, and for joined calls also their gas (GW20). Undefined if they must be parted. */
export function sizeClassOf(
  slots: readonly Operation[],
  quote: FeeQuote | undefined,
  { isSealed, canPart }: { readonly isSealed: boolean; readonly canPart?: boolean | undefined },
): number | undefined {
  // Class n holds 4 · 2^n − 1 slots.
  const bySlots = Math.max(0, Math.ceil(Math.log2(slots.length + 1)) - 2);
  if (canPart !== true) return bySlots;
  const chainHasParts = quotesParts(quote);
  if (hasParts(slots) && !chainHasParts) return undefined;
  if (!isSealed || quote === undefined) return bySlots;
  const gas = gasOf(slots, quote);
  // Alone, each payment and order would have its work reserved, and so could not fail in public as `blockFull`.
  if (chainHasParts && !hasModules(slots)) {
    for (let sizeClass = bySlots; sizeClass <= Math.max(bySlots, RESERVED_CLASS_MAX); sizeClass++)
      if (gas <= gasForWork(reservedWorkOf(sizeClass))) return sizeClass;
    return undefined;
  }
  if (gas > (chainHasParts ? JOINED_GAS_MAX : ENTRY_GAS)) return undefined;
  return Math.max(bySlots, Math.ceil(Math.log2(gas / ENTRY_GAS)));
}

/** Returns a function that gives each call the result of the transaction in which it was sent. By default the sender's queue bounds what
 *  is under way (CL25). */
export function createCallJoiner<Call extends Joinable, Result extends { readonly type: string; readonly reason?: string | undefined }>(
  send: (calls: readonly Call[], how: { readonly canPart: boolean }) => Promise<Result>,
  limits: Readonly<Record<"sizeMax" | "underWayMax", number>> = JOINED_LIMITS.unbounded,
): (call: Call) => Promise<Result> {
  const needsParting = ({ type, reason }: Result): boolean => type === "notSent" && PARTING_REASONS.includes(reason);
  return createJoiner({ ...limits, send, needsParting });
}

/** The status that the part would have had alone. Its height, position and fee are those of the whole. */
export function statusOfPart(status: ExecutedStatus, { first, count }: Part): ExecutedStatus {
  if (status.operationCodes.length === 0) return status;
  const operationCodes = status.operationCodes.slice(first, first + count);
  const operationCodeNames = status.operationCodeNames.slice(first, first + count);
  // The usual case takes one copy, and not three.
  if (status.code === 0 && status.advice === undefined) return { ...status, operationCodes, operationCodeNames };
  const { advice, ...rest } = status;
  const own = { ...rest, operationCodes, operationCodeNames };
  if (operationCodes.every((code) => code === 0)) return { ...own, code: 0, codeName: "ok" };
  // The node's advice is for the first failure.
  return advice !== undefined && status.operationCodes.findIndex((code) => code !== 0) >= first ? { ...own, advice } : own;
}
