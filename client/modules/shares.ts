/** CL69: gives each call of a joined transaction the result of its own slots, also when it resumes or proves the transaction. */

import { OPERATION_CODES } from "../../types/transactions/result_codes.ts";
import { exposureOf } from "../exposure.ts";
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
const NAME_THE_PART = "Give `resume` the call's `part`, or `join: false` if the transaction was the call's own. Or else read the state.";

export function createShares({ resume: resumeWhole, hasSent }: { readonly resume: Resume; hasSent(transaction: object): boolean }) {
  /** Each caller gets a transaction object of its own, by which `resume` finds its part. */
  const shares = new WeakMap<object, Share>();
  /** What was resumed with `join: false`, so that a retry is too. */
  const unshared = new WeakSet<object>();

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

  const resume: Resume = async (given, { part = (given as ResumeOptions | undefined)?.part, join, ...options } = {}) => {
    if (shares.has(given)) return resultOf(given as PreparedTransaction, (whole) => resumeWhole(whole, options));
    if (part !== undefined && !isPart(part)) return BAD_PART;
    const result = await resumeWhole(given, options);
    if (result.type === "notSent") return result;
    const bytes = given instanceof Uint8Array ? given : given.bytes;
    const transaction = result.type === "executed" ? { hash: result.hash, bytes } : result.transaction;
    if (part !== undefined) return ownResult(result, transactionOf(transaction, { part }));
    if (join === false || unshared.has(given) || hasSent(given)) {
      unshared.add(transaction);
      return result;
    }
    if (result.type !== "executed") return result;
    if (result.ok || !result.status.operationCodes.includes(OPERATION_CODES.ok)) return withProve({ ...result }, { transaction, resume });
    // Bytes do not show whether calls were joined, and a caller that takes a neighbour's failure for its own pays again.
    const advice = `Its operations ended as ${result.results.join(", ")}, and may be those of several calls. ${NAME_THE_PART}`;
    return {
      ok: false,
      type: "unfinished",
      reason: "resultLost",
      advice,
      transaction,
      mayHappenUntil: result.height,
      ...exposureOf(transaction),
    };
  };

  return { transactionOf, ownResult, resultOf, resume };
}

const isPart = (part: Part): boolean => Number.isInteger(part?.first) && Number.isInteger(part.count) && part.first >= 0 && part.count > 0;
