/** OL6: `prove()` of a receipt. */

import type { PreparedTransaction } from "../open.ts";
import { receiptOrThrow } from "./errors.ts";
import type { OperationResult, ProvableReceipt, WaitOptions } from "./interface.ts";

type Executed = Extract<OperationResult, { readonly type: "executed" }>;
export type Unprovable<Result = Executed> = Result extends unknown ? Omit<Result, "prove"> : never;

interface Proving {
  readonly transaction: PreparedTransaction;
  readonly resume: (transaction: PreparedTransaction, options?: WaitOptions) => Promise<OperationResult>;
}

/** The method is not enumerable, so that a receipt can still be cloned and compared. */
export function withProve(given: Unprovable, { transaction, resume }: Proving): Executed {
  const result = given as Executed;
  const context = {
    subject: "The transaction",
    resume: (each: PreparedTransaction, options?: WaitOptions) => resume(each, { ...options, prove: true }),
  };
  const value: ProvableReceipt["prove"] = async (options) =>
    receiptOrThrow(result.proven === "none" ? await context.resume(transaction, options) : result, context);
  return Object.defineProperty(result, "prove", { value });
}
