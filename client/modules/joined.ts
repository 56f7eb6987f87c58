/** CL66: decides for each call of `createClient` whether it may share a transaction, and takes it through the joiner if so. */

import { GAS_DEFAULT } from "../../types/fees/work.ts";
import {
  canShare,
  createCallJoiner,
  hasModules,
  hasOrder,
  isJoining,
  isPaying,
  JOINED_LIMITS,
  joinedSizeOf,
  type Part,
  type Shareable,
} from "../joining.ts";
import type { PreparedTransaction } from "../open.ts";
import type { OperationResult, TransactionOptions } from "./interface.ts";
import type { Session } from "./session.ts";
import { ABORTED, type Member, type SendSingle, sendShared } from "./shared_transaction.ts";
import type { Shares } from "./shares.ts";
import type { EncodedOperations } from "./transactions.ts";
import { callOf } from "./turns.ts";

interface Joining {
  readonly session: Session;
  /** Both functions are as of the last draft, and true before the first. */
  readonly single: { readonly send: SendSingle; chainHasParts(): boolean; chainCanSeal(): boolean };
  readonly shares: Shares;
}

type Call = Pick<Member, "encoded" | "options" | "size">;
type Join = (member: Member) => Promise<OperationResult>;

/** Any other option is about a transaction of the caller's own. */
const SHARED_OPTIONS = ["sealed", "prove", "atomic", "signal", "join", "spareSlots", "codes", "order", "onFollowed", "onReported"];
const ASKED_OPTIONS = [...SHARED_OPTIONS, "onSigned"];

export function createJoinedCalls(joining: Joining): (encoded: EncodedOperations, options: TransactionOptions) => Promise<OperationResult> {
  const { session, single } = joining;

  function sendMembers(members: readonly Member[], { canPart, isOpen }: Readonly<Record<"canPart" | "isOpen", boolean>>) {
    const [only] = members;
    if (only !== undefined && members.length === 1 && only.hasLeft !== true) {
      only.isAlone = true;
      return single.send(only.encoded, only.options);
    }
    const slots = members.flatMap(({ encoded }) => encoded.slots);
    // A call that has not asked for it never shares an allowance with a module's operation. The draft is then refused, and they part.
    const isSafeOnlyApart = members.some(({ encoded, options }) => hasModules(encoded.slots) && !options.join);
    const withParts = canPart && hasModules(slots) && (single.chainHasParts() || isSafeOnlyApart);
    return sendShared(single.send, members, { canPart, withParts, isOpen });
  }

  function mayJoin(call: Shareable, { parts }: EncodedOperations, options: TransactionOptions): boolean {
    const isAsked = Boolean(options.join);
    if (options.join === false || !(isAsked || isJoining(session.options))) return false;
    const names = isAsked ? ASKED_OPTIONS : SHARED_OPTIONS;
    if (Object.entries(options).some(([name, value]) => value !== undefined && !names.includes(name))) return false;
    if (parts.some(({ api, name = "" }) => api?.costs?.alone?.includes(name))) return false;
    if (!canShare(call, { isSealed: options.sealed !== false, isAsked })) return false;
    if (!hasModules(call.slots)) return true;
    // Only a declaration says which operations must be alone.
    const isDeclared = parts.every(({ api, first }) => api !== undefined || !hasModules(call.slots.slice(first, first + 1)));
    return isAsked || (isDeclared && single.chainHasParts());
  }

  const joinerOf = (kind: keyof typeof JOINED_LIMITS, { isOpen }: { readonly isOpen: boolean }): Join =>
    createCallJoiner((members: readonly Member[], { canPart }) => sendMembers(members, { canPart, isOpen }), JOINED_LIMITS[kind]);
  const joinersOf = (how: { readonly isOpen: boolean }) => ({
    payments: joinerOf("payments", how),
    modules: joinerOf(how.isOpen ? "openModules" : "sealedModules", how),
    orders: joinerOf("unbounded", how),
    // CL68: beside a module's operation, which a group may have too, plain orders would lose the gas that they share.
    mixed: joinerOf("unbounded", how),
  });
  const open = joinersOf({ isOpen: true });
  const encrypted = joinersOf({ isOpen: false });
  const database = joinerOf("database", { isOpen: true });

  function joinerFor({ encoded: { slots, parts }, options: { join }, size }: Call, { isOpen }: { readonly isOpen: boolean }): Join {
    const hasGroup = (join || undefined)?.group !== undefined;
    if (isOpen && !hasGroup && parts.every(({ api }) => api?.database !== undefined)) return database;
    const joiners = isOpen ? open : encrypted;
    if (!hasGroup && !hasModules(slots)) return isPaying(slots) ? joiners.payments : joiners.orders;
    // CL25: an order, which a group may have too, waits only in the queue that knows its age. Large calls gain nothing by waiting here.
    return hasGroup || hasOrder(slots) || 2 * size > JOINED_LIMITS.payments.sizeMax ? joiners.mixed : joiners.modules;
  }

  return async (encoded, options) => {
    const declaredGas = encoded.parts.reduce((sum, { api, gas = GAS_DEFAULT }) => sum + (api === undefined ? 0 : gas), 0);
    const call = { slots: encoded.slots, spareSlots: options.spareSlots, declaredGas };
    const othersReady = callOf(options)?.ready();
    if (!mayJoin(call, encoded, options)) return single.send(encoded, options);
    if (othersReady !== undefined) await othersReady;
    const how = { isOpen: !(options.sealed ?? single.chainCanSeal()) };
    const sized = { encoded, options, size: joinedSizeOf(call, how) };
    return takePart(joining, joinerFor(sized, how), sized);
  };
}

async function takePart({ session, shares }: Joining, join: Join, call: Call) {
  const { encoded, options } = call;
  const { signal, codes } = options;
  if (signal?.aborted === true) return ABORTED;
  const early = Promise.withResolvers<OperationResult>();
  const ownTransaction = (whole: PreparedTransaction) =>
    shares.transactionOf(whole, { part: member.part as Part, parts: encoded.parts, codes });
  function ownResult(result: OperationResult): OperationResult {
    if (member.isAlone === true || member.whole === undefined) return result;
    const transaction = ownTransaction(member.whole);
    options.onFollowed?.(transaction);
    return shares.ownResult(result, transaction);
  }
  const member: Member = {
    ...call,
    early,
    group: (options.join || undefined)?.group,
    isPrompt: options.sealed === false && hasOrder(encoded.slots),
    onReported(result) {
      if (options.prove !== false) return options.onReported?.(ownResult(result));
      // CL15: the caller's next read must include it.
      if (result.type === "executed") session.seen.noteWritten({ height: result.height, isProven: false });
      early.resolve(ownResult(result));
    },
  };
  function leave(): void {
    if (member.isAlone === true) return;
    member.hasLeft = true;
    early.resolve(member.whole === undefined ? ABORTED : shares.resume(ownTransaction(member.whole), { signal }));
  }
  signal?.addEventListener("abort", leave, { once: true });
  try {
    return await Promise.race([early.promise, join(member).then((result) => (member.hasLeft ? early.promise : ownResult(result)))]);
  } finally {
    signal?.removeEventListener("abort", leave);
  }
}
