/** CL69: sends several calls of `createClient` as one transaction, and gives each its own `onSigned`, signal and proof. */

import { PART_SLOT } from "../../types/fees/work.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { Joinable } from "../joiner.ts";
import { hasModules, hasOrder, type Part } from "../joining.ts";
import type { PreparedTransaction } from "../open.ts";
import type { DraftOptions, Following } from "../sender.ts";
import { unanswered } from "./failures.ts";
import type { OperationResult, TransactionOptions } from "./interface.ts";
import type { EncodedOperations } from "./transactions.ts";

export type SendingOptions = TransactionOptions & Pick<DraftOptions, "canPart" | "withdrawn"> & Pick<Following, "isStored">;
export type SendSingle = (encoded: EncodedOperations, options: SendingOptions) => Promise<OperationResult>;

export interface Member extends Joinable {
  readonly encoded: EncodedOperations;
  readonly options: TransactionOptions;
  /** Ends the call before the others. */
  readonly early: PromiseWithResolvers<OperationResult>;
  /** Gets the unproven result of the whole transaction. */
  onReported(result: OperationResult): void;
  /** It will be in no transaction that is signed from now on. */
  hasLeft?: boolean;
  /** Nothing else was due, so it is sent like any other call. */
  isAlone?: boolean;
  part?: Part;
  /** The latest version of the transaction that holds the call. */
  whole?: PreparedTransaction | undefined;
}

export const ABORTED = { ...unanswered({ type: "aborted" }), type: "notSent" } as const;
/** Ends a transaction whose calls all have their own result already. */
const ALL_LEFT = new Error("every call has left its transaction");

/** `withParts`: each call gets an allowance of its own (GW19). `isOpen` comes from the joiner, so that no call can expose another. */
export async function sendShared(
  send: SendSingle,
  all: readonly Member[],
  { canPart, withParts, isOpen }: Readonly<Record<"canPart" | "withParts" | "isOpen", boolean>>,
): Promise<OperationResult> {
  const members = all.filter(isPresent).sort((left, right) => rankOf(left) - rankOf(right));
  if (members.length === 0) return ABORTED;
  const aborting = abortWithAll(members);
  // Undefined encrypts if the chain can.
  const sealed = isOpen ? false : members.some(({ options }) => options.sealed) || undefined;
  try {
    return await send(arrange(members, { withParts }), { ...sharedOptionsOf(members), sealed, canPart, signal: aborting.signal });
  } finally {
    aborting.stop();
  }
}

const isPresent = ({ hasLeft }: Member): boolean => hasLeft !== true;
/** GW2: an operation that exceeds a shared allowance fails all later ones. So calls stand in the order of how well their work is known. */
const rankOf = ({ encoded: { slots } }: Member): number => (hasModules(slots) ? 2 : hasOrder(slots) ? 1 : 0);

/** Joins the operations, and notes each call's part. */
function arrange(members: readonly Member[], { withParts }: { readonly withParts: boolean }): EncodedOperations {
  const slots: Operation[] = [];
  const parts: EncodedOperations["parts"][number][] = [];
  for (const member of members) {
    const { encoded } = member;
    if (withParts && slots.length > 0) slots.push(PART_SLOT);
    member.part = { first: slots.length, count: encoded.slots.length };
    parts.push(...encoded.parts.map((part) => ({ ...part, first: part.first + slots.length })));
    slots.push(...encoded.slots);
  }
  return { ok: true, slots, parts };
}

function sharedOptionsOf(members: readonly Member[]): SendingOptions {
  const given = members.map(({ options }) => options);
  const spare = given.flatMap(({ spareSlots }) => spareSlots ?? []);
  const withdrawn = new Set<number>();
  return {
    prove: given.some(({ prove }) => prove !== false),
    spareSlots: spare.length === 0 ? undefined : spare.reduce((sum, count) => sum + count),
    onSigned: given.some(({ join, signal }) => join || signal) ? createSignedHandler(members, withdrawn) : undefined,
    isStored: given.some(({ onSigned }) => onSigned !== undefined),
    withdrawn,
    onFollowed(whole) {
      for (const member of members) member.whole = whole;
    },
    onReported(result) {
      for (const member of members.filter(isPresent)) void leaveOnError([member], () => member.onReported(result));
    },
  };
}

/** A call that has left adds its slots to `withdrawn`, and the transaction is then signed again before any node gets it. Nonce and parts
 *  stay, so the others run at most once, whichever version a caller has stored. */
function createSignedHandler(members: readonly Member[], withdrawn: Set<number>): (whole: PreparedTransaction) => Promise<void> {
  let isHandedOut = false;
  let held = members;

  /** Returns whether a call has left since the last version. */
  function withdraw(): boolean {
    const left = held.filter((member) => !isPresent(member));
    held = held.filter(isPresent);
    if (held.length === 0) throw ALL_LEFT;
    for (const { first, count } of left.map(({ part }) => part as Part)) for (let at = first; at < first + count; at++) withdrawn.add(at);
    return left.length > 0;
  }

  /** An order must not go without a stop that could not be stored. */
  function store(member: Member, whole: PreparedTransaction): Promise<boolean> {
    const { options, part, group } = member;
    return leaveOnError(group === undefined ? [member] : held.filter((each) => each.group === group), () =>
      untilAborted(member, options.onSigned?.({ ...whole, part })),
    );
  }

  return async (whole) => {
    const checking = isHandedOut ? [] : held.flatMap(check);
    // Nothing may come between a synchronous check and `onSigned`.
    if (checking.length > 0) await Promise.all(checking);
    if (withdraw()) return;
    isHandedOut = true;
    for (const member of held) member.whole = whole;
    const failed = await Promise.all(held.map((each) => store(each, whole)));
    if (failed.includes(true)) withdraw();
  };
}

/** Returns what to wait for, which is nothing if the call's `check` is synchronous. */
function check(member: Member): Promise<boolean>[] {
  let result: unknown;
  const checking = leaveOnError([member], () => {
    result = (member.options.join || undefined)?.check?.();
    return untilAborted(member, result);
  });
  return result === undefined ? [] : [checking];
}

/** A callback that hangs must not hold the other calls once its own has ended. */
const untilAborted = ({ early }: Member, result: unknown): Promise<unknown> => Promise.race([result, Promise.allSettled([early.promise])]);

/** Returns whether `callback` has failed. One that throws at once takes the calls out at once. */
async function leaveOnError(members: readonly Member[], callback: () => unknown): Promise<boolean> {
  try {
    await callback();
    return false;
  } catch (error) {
    for (const member of members) {
      member.hasLeft = true;
      member.early.reject(error);
    }
    return true;
  }
}

/** The signal aborts once those of all calls have. */
function abortWithAll(members: readonly Member[]): { readonly signal: AbortSignal | undefined; stop(): void } {
  const signals = [...new Set(members.map(({ options }) => options.signal))];
  if (signals.length === 1 || signals.includes(undefined))
    return { signal: signals.length === 1 ? signals[0] : undefined, stop: () => undefined };
  const all = new AbortController();
  const onAbort = (): void => {
    if (signals.every((signal) => signal?.aborted)) all.abort(signals[0]?.reason);
  };
  for (const signal of signals) signal?.addEventListener("abort", onAbort);
  return {
    signal: all.signal,
    stop() {
      for (const signal of signals) signal?.removeEventListener("abort", onAbort);
    },
  };
}
