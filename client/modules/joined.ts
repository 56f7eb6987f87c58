/** OL14, OL16: `joinOrders` and `join` of `createClient`. Each caller gets its own operations' result, also when it resumes or proves the
 *  transaction. */

import type { Operation } from "../../types/transactions/transaction.ts";
import { canJoin, createJoiner, type Part, statusOfPart } from "../links/joining.ts";
import { canShareCiphertext, createSealedJoiner, hasOrder } from "../links/sealed_joining.ts";
import type { PreparedTransaction } from "../open.ts";
import { isUnsigned } from "../operations.ts";
import { fail } from "./failures.ts";
import type { OperationResult, ResumeOptions, TransactionOptions } from "./interface.ts";
import { withProve } from "./later_proof.ts";
import { executedResult, type Naming } from "./results.ts";
import type { Transactions } from "./send.ts";
import type { Session } from "./session.ts";
import { ABORTED, type Member, sendShared } from "./shared_ciphertext.ts";
import { type EncodedOperations, encodeOperations } from "./transactions.ts";
import { callOf } from "./turns.ts";

interface Share extends Naming {
  readonly part: Part;
  readonly whole: PreparedTransaction | Uint8Array;
}

/** Any other option is about a transaction of the caller's own. */
const SHARED_OPTIONS = ["sealed", "prove", "codes", "order", "onFollowed", "onReported"];
const SEALED_OPTIONS = [...SHARED_OPTIONS, "atomic", "spareSlots"];
const JOIN_OPTIONS = [...SEALED_OPTIONS, "join", "onSigned", "signal"];

const hasOnly = (options: TransactionOptions, names: readonly string[]): boolean =>
  Object.entries(options).every(([name, value]) => value === undefined || names.includes(name));

export function withJoinedOrders(transactions: Transactions, session: Session): Transactions {
  const { joinOrders } = session.options;
  const shares = createShares(transactions);
  const [sendOpen, sendSealed] = [createOpenSender(transactions, shares), createSealedSender(transactions, shares, session)];
  return {
    ...transactions,
    resume: shares.resume,
    async send(operations, options = {}) {
      const isOpen = options.sealed === false;
      const encoded = isOpen ? undefined : shareableOf(operations, options, { joinOrders });
      const isJoinedOpen =
        isOpen && joinOrders === true && operations?.length === 1 && hasOnly(options, SHARED_OPTIONS) && canJoin(operations as Operation[]);
      const othersReady = callOf(options)?.ready();
      if ((isJoinedOpen || encoded !== undefined) && othersReady !== undefined) await othersReady;
      if (encoded !== undefined) return sendSealed(encoded, options);
      return isJoinedOpen ? sendOpen(operations as readonly Operation[], options) : transactions.send(operations, options);
    },
  };
}

/** Undefined if the call gets a ciphertext of its own. */
function shareableOf(
  operations: Parameters<Transactions["send"]>[0],
  options: TransactionOptions,
  { joinOrders }: { readonly joinOrders: boolean | undefined },
): EncodedOperations | undefined {
  const isAsked = options.join !== undefined;
  if (!isUnsigned(options.spareSlots ?? 0, 8)) return undefined;
  if (isAsked ? !hasOnly(options, JOIN_OPTIONS) : joinOrders !== true || !hasOnly(options, SEALED_OPTIONS)) return undefined;
  const encoded = encodeOperations(operations, { isAtomic: options.atomic ?? true });
  return encoded.ok && canShareCiphertext(encoded.slots) && (isAsked || hasOrder(encoded.slots)) ? encoded : undefined;
}

type Shares = ReturnType<typeof createShares>;

function createShares(transactions: Transactions) {
  /** Each caller gets a transaction object of its own, by which `resume` finds its part. */
  const shares = new WeakMap<object, Share>();

  function transactionOf(whole: PreparedTransaction, share: Omit<Share, "whole">): PreparedTransaction {
    const transaction = { ...whole, part: share.part };
    shares.set(transaction, { ...share, whole });
    return transaction;
  }

  /** `given` is a caller's own transaction. */
  function ownResult(result: OperationResult, given: PreparedTransaction): OperationResult {
    const share = shares.get(given) as Share;
    if (result.type !== "executed") return result.type === "unfinished" ? { ...result, transaction: given } : result;
    const { operationCodes } = result.status;
    if (operationCodes.length > 0 && share.part.first + share.part.count > operationCodes.length) return BAD_PART;
    const outcome = { ok: true, status: statusOfPart(result.status, share.part), proven: result.proven } as const;
    return withProve(executedResult({ ...result, bytes: given.bytes }, outcome, share), { transaction: given, resume });
  }

  const resume: Transactions["resume"] = async (given, { part = (given as ResumeOptions | undefined)?.part, ...options } = {}) => {
    const share = shares.get(given);
    if (share !== undefined) return ownResult(await transactions.resume(share.whole, options), given as PreparedTransaction);
    if (part !== undefined && !isPart(part)) return BAD_PART;
    const result = await transactions.resume(given, options);
    if (part === undefined || result.type === "notSent") return result;
    const bytes = given instanceof Uint8Array ? given : given.bytes;
    return ownResult(result, transactionOf(result.type === "executed" ? { hash: result.hash, bytes } : result.transaction, { part }));
  };

  return { transactionOf, ownResult, resume };
}

const BAD_PART = { ...fail("badInput", "`part` must be the one that `onSigned` got with these bytes."), type: "notSent" } as const;

const isPart = (part: Part): boolean => Number.isInteger(part?.first) && Number.isInteger(part.count) && part.first >= 0 && part.count > 0;

function createOpenSender(transactions: Transactions, shares: Shares) {
  const joinerFor = (prove: boolean) =>
    createJoiner(async (operations) => {
      let whole: PreparedTransaction | undefined;
      const onFollowed = (transaction: PreparedTransaction): void => {
        whole = transaction;
      };
      const result = await transactions.send(operations, { sealed: false, atomic: false, prove, onFollowed });
      return { type: result.type, reason: result.ok ? undefined : result.reason, result, whole };
    });
  const joiners = { proven: joinerFor(true), unproven: joinerFor(false) };

  return async (operations: readonly Operation[], options: TransactionOptions): Promise<OperationResult> => {
    const joined = await joiners[options.prove === false ? "unproven" : "proven"](operations);
    if (joined?.result.type === "notSent") return joined.result.result;
    if (joined?.result.whole === undefined) return transactions.send(operations, options);
    const transaction = shares.transactionOf(joined.result.whole, { part: joined.part, codes: options.codes });
    options.onFollowed?.(transaction);
    return shares.ownResult(joined.result.result, transaction);
  };
}

function createSealedSender(transactions: Transactions, shares: Shares, { seen }: Session) {
  const join = createSealedJoiner<Member, OperationResult>((members, how) => {
    const [only] = members;
    if (only === undefined || members.length > 1 || only.hasLeft === true) return sendShared(transactions, members, how);
    only.isAlone = true;
    return transactions.sendEncoded(only.encoded, only.options);
  });

  return async (encoded: EncodedOperations, options: TransactionOptions): Promise<OperationResult> => {
    const { signal, codes, spareSlots = 0 } = options;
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
      encoded,
      options,
      early,
      slotCount: encoded.slots.length + spareSlots,
      group: options.join?.group,
      onReported(result) {
        if (options.prove !== false) return options.onReported?.(ownResult(result));
        // CL15: the caller's next read must include it.
        if (result.type === "executed") seen.noteWritten({ height: result.height, isProven: false });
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
  };
}
