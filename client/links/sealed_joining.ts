/** OL16: decides which of a key's encrypted orders share a ciphertext, and when it is sent. It signs nothing. */

import { MARKET_OPERATION_KINDS } from "../../types/markets/market_operation.ts";
import { LONG_KINDS } from "../../types/modules/long_operation.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../types/transactions/transaction.ts";
import { findOperationsError } from "../operations.ts";
import { atTurnEnd } from "../submissions.ts";

export interface SealedCall {
  /** With its spare slots (CL47). */
  readonly slotCount: number;
  /** Calls with the same group are never parted. */
  readonly group?: object | undefined;
}

/** `gasMax`: above it the ciphertext must not be signed. Undefined for calls that cannot be parted. */
type SendShared<Call, Result> = (calls: readonly Call[], how: { readonly gasMax: number | undefined }) => Promise<Result>;

/** So many fill size class 4. */
const SEALED_JOINED_MAX = 63;
/** GW7: a content with more may be decrypted and then not run. */
const SEALED_JOINED_GAS_MAX = 256;
const GAP_MS = 50;
/** Why a ciphertext may be left unsigned because of its size or of one call. Any other reason holds for each call alone too. */
const PARTING_REASONS: readonly unknown[] = ["tooManyOperations", "feeAboveCap", "noSealing", "moduleInactive", "otherDeclaration"];

const { place, quote, cancel, cancelAll, deposit, subaccountOpen } = MARKET_OPERATION_KINDS;
/** Orders, and what goes with them: a deposit, the cancel of an amendment, and a module's operation such as a trigger. */
const SHARED_KINDS: readonly number[] = [
  place,
  quote,
  cancel,
  cancelAll,
  deposit,
  subaccountOpen,
  LONG_KINDS.head,
  LONG_KINDS.continuation,
];

/** An operation that cannot be encoded would fail the others, and so would a linked chain that is left open. */
export const canShareCiphertext = (slots: readonly Operation[]): boolean =>
  slots.every((slot) => SHARED_KINDS.includes(slot?.kind)) &&
  findOperationsError(slots, SEALED_JOINED_MAX) === undefined &&
  slots[0]?.kind !== LONG_KINDS.continuation &&
  ((slots.at(-1)?.flags ?? 0) & OPERATION_FLAG_LINKED) === 0;

export const hasOrder = (slots: readonly Operation[]): boolean => slots.some((slot) => slot?.kind === place || slot?.kind === quote);

interface Waiting<Call, Result> {
  readonly call: Call;
  readonly sent: PromiseWithResolvers<Result>;
}

/** Returns a function that gives each call the result of the transaction in which it was sent. */
export function createSealedJoiner<Call extends SealedCall, Result extends { readonly type: string; readonly reason?: string | undefined }>(
  send: SendShared<Call, Result>,
): (call: Call) => Promise<Result> {
  type Unit = readonly Waiting<Call, Result>[];
  let waiting: Waiting<Call, Result>[] = [];
  let waitingSlots = 0;
  let pendingCount = 0;
  let sentMs = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isChecking = false;

  /** Never rejects. */
  async function sendUnits(units: readonly Unit[]): Promise<void> {
    const all = units.flat();
    const calls = all.map(({ call }) => call);
    pendingCount += 1;
    try {
      const result = await send(calls, { gasMax: units.length > 1 ? SEALED_JOINED_GAS_MAX : undefined });
      const half = Math.floor(units.length / 2);
      if (half > 0 && result.type === "notSent" && PARTING_REASONS.includes(result.reason))
        for (const some of [units.slice(0, half), units.slice(half)]) void sendUnits(some);
      else for (const { sent } of all) sent.resolve(result);
    } catch (error) {
      for (const { sent } of all) sent.reject(error);
    } finally {
      pendingCount -= 1;
    }
  }

  function flush(): void {
    const due = waiting;
    clearTimeout(timer);
    [waiting, waitingSlots, timer, sentMs] = [[], 0, undefined, performance.now()];
    for (const units of pack(due)) void sendUnits(units);
  }

  function check(): void {
    isChecking = false;
    if (waiting.length === 0) return;
    const waitMs = pendingCount === 0 || waitingSlots >= SEALED_JOINED_MAX ? 0 : sentMs + GAP_MS - performance.now();
    if (waitMs > 0) timer ??= setTimeout(flush, waitMs);
    else flush();
  }

  return (call) => {
    const sent = Promise.withResolvers<Result>();
    waiting.push({ call, sent });
    waitingSlots += call.slotCount;
    if (!isChecking) atTurnEnd(check);
    isChecking = true;
    return sent.promise;
  };
}

/** Returns the groups of each ciphertext, in the order of their first calls. */
function pack<Item extends { readonly call: SealedCall }>(items: readonly Item[]): Item[][][] {
  const groups = new Map<object, Item[]>();
  for (const item of items) {
    const key = item.call.group ?? item;
    groups.set(key, [...(groups.get(key) ?? []), item]);
  }
  const ciphertexts: Item[][][] = [];
  let freeSlots = 0;
  for (const group of groups.values()) {
    const slotCount = group.reduce((sum, { call }) => sum + call.slotCount, 0);
    if (slotCount > freeSlots) {
      ciphertexts.push([]);
      freeSlots = SEALED_JOINED_MAX;
    }
    ciphertexts.at(-1)?.push(group);
    freeSlots -= slotCount;
  }
  return ciphertexts;
}
