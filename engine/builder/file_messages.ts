/** What passes between a builder and its user's file, which runs on another thread. All of it is plain data, and transactions are named by
 *  their hashes. Whatever comes from the file has the type `unknown`. */

import type { BundleId, TransactionHash } from "../../types/ids.ts";
import type { BlockTerms } from "./definition.ts";

export interface ListedTransaction {
  readonly hash: TransactionHash;
  readonly sender: string;
  readonly nonce: number;
  readonly bytes: Uint8Array;
}

export interface BuildRequest {
  readonly terms: BlockTerms;
  readonly transactions: readonly ListedTransaction[];
  readonly bundles: readonly { readonly id: BundleId; readonly tip: bigint; readonly transactions: readonly ListedTransaction[] }[];
}

export interface NamedBlock {
  readonly groups: readonly (readonly TransactionHash[])[];
  readonly transactions: readonly TransactionHash[];
}

export interface FileCall {
  readonly name: "pack" | "simulate" | "sign" | "market" | "book" | "subaccount";
  readonly input: unknown;
}

/** The file's call throws `error`. */
export type CallResult = { readonly value: unknown } | { readonly error: string };

export interface FileFailure {
  readonly kind: "threw" | "invalidBlock" | "timedOut" | "crashed";
  readonly message: string;
}

/** `loading`: the file is being loaded again, which is no failure. */
export type RunResult =
  | { readonly type: "returned"; readonly offer: unknown }
  | { readonly type: "failed"; readonly failure: FileFailure }
  | { readonly type: "loading" };

/** A user's file, as the driver has loaded it. */
export interface BuilderFile {
  readonly name: string;
  /** A call of `build` is stopped after this time. */
  readonly timeoutMs: number;
  /** Calls its `build`, and returns when that has ended or was stopped. */
  run(request: BuildRequest, respond: (call: FileCall) => CallResult): RunResult;
}
