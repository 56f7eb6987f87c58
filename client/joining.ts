/** CL66, CL67: which calls of `createClient` and `createTrader` may share a transaction, and how much one holds. It signs nothing. */

import type { FeeQuote } from "../types/fees/routes.ts";
import { ENTRY_GAS, gasForWork, MOVEMENT_WORK, PART_WEIGHT, RESERVED_CLASS_MAX, reservedWorkOf } from "../types/fees/work.ts";
import { MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import { isLongKind, LONG_KINDS } from "../types/modules/long_operation.ts";
import { OPERATION_FLAG_LINKED, OPERATION_KINDS, type Operation } from "../types/transactions/transaction.ts";
import type { ExecutedStatus } from "./answers.ts";
import { type FeeOptions, gasLimitOf, gasOf, paidGasOf } from "./fees.ts";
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
const OPEN_GAS_MAX = 2_048;
const reservedGasOf = (sizeClass: number): number => gasForWork(reservedWorkOf(sizeClass));
/** GW20: the most gas whose work a ciphertext can have reserved. */
const SEALED_GAS_MAX = reservedGasOf(RESERVED_CLASS_MAX);
/** CL67: calls that wait for a turn must do so in their joiner, where they fill transactions. In a later queue they would stay as small
 *  transactions, and a steady stream of calls would fall further and further behind. */
export const JOINED_LIMITS = {
  payments: { sizeMax: JOINED_SLOTS_MAX, underWayMax: IN_FLIGHT_MAX },
  /** So many full transactions have an eighth of a block's gas. */
  openModules: { sizeMax: JOINED_SLOTS_MAX, underWayMax: 8 },
  /** So many full ciphertexts take a quarter of a sealed lane's entries (GW20). */
  sealedModules: { sizeMax: JOINED_SLOTS_MAX, underWayMax: 16 },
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
export function joinedSizeOf({ slots, spareSlots = 0, declaredGas = 0 }: Shareable, { isOpen }: { readonly isOpen: boolean }): number {
  if (!hasModules(slots)) return slots.length + spareSlots;
  // Each call is counted with a part slot, which the first one does not have.
  const gasMax = isOpen ? OPEN_GAS_MAX : SEALED_GAS_MAX + PART_WEIGHT.gas;
  return Math.max(slots.length + spareSlots + 1, ((declaredGas + PART_WEIGHT.gas) * JOINED_SLOTS_MAX) / gasMax);
}

/** CL68: the size class that holds the slots and reserves their work (GW20), so that they cannot fail in public as `blockFull`. If no class
 *  reserves that much, it is undefined for calls that can be parted, and otherwise the class that reserves most.
 *  `isFeeFlat`: the fee does not follow the gas, so the class must not show it either. */
export function sizeClassOf(
  slots: readonly Operation[],
  quote: FeeQuote | undefined,
  {
    isSealed,
    canPart = false,
    isPadded = true,
    isFeeFlat = false,
  }: { readonly isSealed: boolean } & Partial<Record<"canPart" | "isPadded" | "isFeeFlat", boolean | undefined>>,
): number | undefined {
  // Class n holds 4 · 2^n − 1 slots.
  let sizeClass = Math.max(0, Math.ceil(Math.log2(slots.length + 1)) - 2);
  const chainHasParts = quotesParts(quote);
  if (canPart && hasParts(slots) && !chainHasParts) return undefined;
  if (!isSealed || quote === undefined) return sizeClass;
  if (!chainHasParts) return canPart && gasOf(slots, quote) > ENTRY_GAS ? undefined : sizeClass;
  // X28: by the true gas, weights would let the class tell an order from a cancel.
  const gas = paidGasOf({ kind: "sealed", operations: slots, slots: gasLimitOf(slots, { isPadded }), isPadded, quote });
  if (canPart && gas > SEALED_GAS_MAX) return undefined;
  const shownGas = isFeeFlat ? Math.max(gas, heaviestGasOf(slots, quote)) : gas;
  while (sizeClass < RESERVED_CLASS_MAX && shownGas > reservedGasOf(sizeClass)) sizeClass++;
  return sizeClass;
}

/** X28: the gas if each operation of a module were that module's heaviest. */
function heaviestGasOf(slots: readonly Operation[], quote: FeeQuote): number {
  const weights = [...quote.weights, ...(quote.furtherWeights ?? [])].filter(({ kind }) => kind === LONG_KINDS.head);
  const byModule = Map.groupBy(
    weights.toSorted((left, right) => right.gas - left.gas),
    ({ module }) => module,
  );
  // The index of a head holds the module, and above it the operation's number.
  const heaviest = slots.map((slot) => {
    const weight = slot.kind === LONG_KINDS.head ? byModule.get(slot.index & 0xff)?.[0] : undefined;
    return weight === undefined ? slot : { ...slot, index: weight.module | (weight.operation << 8) };
  });
  return gasOf(heaviest, quote);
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
