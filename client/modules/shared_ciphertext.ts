/** OL16: sends several calls of `createClient` as one encrypted transaction, and gives each its own `onSigned`, signal and proof. */

import type { Operation } from "../../types/transactions/transaction.ts";
import type { Part } from "../links/joining.ts";
import type { SealedCall } from "../links/sealed_joining.ts";
import type { PreparedTransaction } from "../open.ts";
import { unanswered } from "./failures.ts";
import type { OperationResult, TransactionOptions } from "./interface.ts";
import type { SendingOptions, Transactions } from "./send.ts";
import type { EncodedOperations } from "./transactions.ts";

export interface Member extends SealedCall {
  readonly encoded: EncodedOperations;
  readonly options: TransactionOptions;
  /** Ends the call before the others. */
  readonly early: Pick<PromiseWithResolvers<OperationResult>, "resolve" | "reject">;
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
/** Thrown before anybody has the signed bytes, so the remaining calls can be signed again. */
const SOME_LEFT = new Error("a call has left its ciphertext");

export async function sendShared(
  transactions: Pick<Transactions, "sendEncoded">,
  all: readonly Member[],
  { gasMax }: { readonly gasMax: number | undefined },
): Promise<OperationResult> {
  for (;;) {
    // GW2: an operation that exceeds the allowance fails all later ones. Only those of modules can, so they stand last.
    const members = all.filter(({ hasLeft }) => hasLeft !== true).sort((left, right) => +hasModules(left) - +hasModules(right));
    if (members.length === 0) return ABORTED;
    const aborting = abortWithAll(members);
    try {
      return await transactions.sendEncoded(arrange(members), { ...sharedOptionsOf(members), gasMax, signal: aborting.signal });
    } catch (error) {
      if (error !== SOME_LEFT) throw error;
    } finally {
      aborting.stop();
    }
  }
}

const hasModules = ({ encoded }: Member): boolean => encoded.parts.some(({ api }) => api !== undefined);

/** Joins the operations, and notes each call's part. */
function arrange(members: readonly Member[]): EncodedOperations {
  const slots: Operation[] = [];
  const parts: EncodedOperations["parts"][number][] = [];
  for (const member of members) {
    const { encoded } = member;
    member.part = { first: slots.length, count: encoded.slots.length };
    parts.push(...encoded.parts.map((part) => ({ ...part, first: part.first + slots.length })));
    slots.push(...encoded.slots);
  }
  return { ok: true, slots, parts };
}

function sharedOptionsOf(members: readonly Member[]): SendingOptions {
  const given = members.map(({ options }) => options);
  const spare = given.flatMap(({ spareSlots }) => spareSlots ?? []);
  return {
    sealed: given.some(({ sealed }) => sealed === true) || undefined,
    prove: given.some(({ prove }) => prove !== false),
    spareSlots: spare.length === 0 ? undefined : spare.reduce((sum, count) => sum + count),
    onSigned: given.some(({ join }) => join !== undefined) ? createSignedHandler(members) : undefined,
    // A call that has stopped waiting knows only the version that it had then.
    canSignAgain: () => members.every(({ hasLeft }) => hasLeft !== true),
    onFollowed(whole) {
      for (const member of members) member.whole = whole;
    },
    onReported(result) {
      for (const member of members) member.onReported(result);
    },
  };
}

/** Once a caller has the bytes, they may run. So no call is taken out after that, or the others would run twice. */
function createSignedHandler(members: readonly Member[]): (whole: PreparedTransaction) => Promise<void> {
  let isHandedOut = false;
  return async (whole) => {
    if (!isHandedOut) checkAll(members);
    isHandedOut = true;
    for (const member of members) member.whole = whole;
    await Promise.all(members.map(async ({ options, part }) => options.onSigned?.({ ...whole, part })));
  };
}

function checkAll(members: readonly Member[]): void {
  for (const member of members)
    try {
      member.options.join?.check?.();
    } catch (error) {
      member.hasLeft = true;
      member.early.reject(error);
    }
  if (members.some(({ hasLeft }) => hasLeft === true)) throw SOME_LEFT;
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
