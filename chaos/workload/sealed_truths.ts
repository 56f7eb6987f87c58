/** Records what only the clients know about their sealed transactions: the content, or the defect. The auditor compares the validators'
 *  reports with it, and takes nothing else from the workload. */

import type { TransactionHash } from "../../types/ids.ts";
import type { ReadEnvelope } from "./envelope_bytes.ts";
import type { ModelSealed } from "./ledger_model_records.ts";

export type SealedTruth =
  | {
      readonly type: "content";
      readonly content: ModelSealed["content"];
      /** The seed that opens it, or undefined if none does. */
      readonly seed: Uint8Array | undefined;
    }
  /** Every validator must refuse it with one of these codes. */
  | { readonly type: "refused"; readonly codes: readonly string[] };

export interface SealedTruths {
  tell(hash: TransactionHash, truth: SealedTruth): void;
  of(hash: TransactionHash, envelope?: ReadEnvelope): SealedTruth | undefined;
  forget(hash: TransactionHash): void;
}

export function createSealedTruths(): SealedTruths {
  const truths = new Map<TransactionHash, SealedTruth>();
  return {
    // The first record stays, because a copy of the same bytes is the same transaction.
    tell: (hash, truth) => void (truths.has(hash) || truths.set(hash, truth)),
    of: (hash) => truths.get(hash),
    forget: (hash) => void truths.delete(hash),
  };
}
