/** CL69: gives each call of a joined transaction the result of its own slots, also when it resumes or proves the transaction. */

import { type Part, statusOfPart } from "../joining.ts";
import type { PreparedTransaction } from "../open.ts";
import { fail } from "./failures.ts";
import type { OperationResult, ResumeOptions } from "./interface.ts";
import { withProve } from "./later_proof.ts";
import { executedResult, type Naming } from "./results.ts";

interface Share extends Naming {
  readonly part: Part;
  readonly whole: PreparedTransaction;
}

type Resume = (transaction: PreparedTransaction | Uint8Array, options?: ResumeOptions) => Promise<OperationResult>;

export type Shares = ReturnType<typeof createShares>;

const BAD_PART = { ...fail("badInput", "`part` must be the one that `onSigned` got with these bytes."), type: "notSent" } as const;

export function createShares(resumeWhole: Resume) {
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
    const { part } = share;
    const { operationCodes } = result.status;
    if (operationCodes.length > 0 && part.first + part.count > operationCodes.length) return BAD_PART;
    const outcome = { ok: true, status: statusOfPart(result.status, part), proven: result.proven } as const;
    const own = executedResult({ hash: result.hash, nonce: result.nonce, bytes: given.bytes }, outcome, share);
    return withProve(Object.assign(own, { part }), { transaction: given, resume });
  }

  /** What `follow` returns for the whole transaction, as the result of the call that `given` belongs to. */
  async function resultOf(given: PreparedTransaction, follow: (whole: PreparedTransaction) => Promise<OperationResult>) {
    const share = shares.get(given);
    return share === undefined ? follow(given) : ownResult(await follow(share.whole), given);
  }

  const resume: Resume = async (given, { part = (given as ResumeOptions | undefined)?.part, ...options } = {}) => {
    if (shares.has(given)) return resultOf(given as PreparedTransaction, (whole) => resumeWhole(whole, options));
    if (part !== undefined && !isPart(part)) return BAD_PART;
    const result = await resumeWhole(given, options);
    if (part === undefined || result.type === "notSent") return result;
    const bytes = given instanceof Uint8Array ? given : given.bytes;
    return ownResult(result, transactionOf(result.type === "executed" ? { hash: result.hash, bytes } : result.transaction, { part }));
  };

  return { transactionOf, ownResult, resultOf, resume };
}

const isPart = (part: Part): boolean => Number.isInteger(part?.first) && Number.isInteger(part.count) && part.first >= 0 && part.count > 0;
