/** What the auditor gives a predictor, and what it gets back. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { TransactionPayload } from "../../types/transactions/transaction.ts";
import { type ModuleFinding, reportedOf } from "../modules/model_kernel.ts";
import type { LedgerModel } from "./ledger_model.ts";
import type { ModelReceipt, ModelSealed } from "./ledger_model_records.ts";

/** One transaction of a final block. `payload` is undefined for the null application, whose bytes mean nothing. */
export interface AuditedTransaction {
  readonly hash: TransactionHash;
  readonly bytes: Uint8Array;
  readonly payload: TransactionPayload | undefined;
  /** Set for a sealed transaction. */
  readonly sealed?: ModelSealed | undefined;
  readonly isKeygen?: boolean;
}

/** The model's code for a DKG message on a chain with a fixed validator set. It is not a ledger code. */
export const KEYGEN_CODE = -1;
export const KEYGEN_RECEIPT: ModelReceipt = { code: KEYGEN_CODE, operationCodes: [] };

export interface AuditedBlock {
  readonly header: BlockHeader;
  readonly blockHash: string;
  readonly transactions: readonly AuditedTransaction[];
  /** Undefined if the proposer built the block. */
  readonly built?: BuiltBlock | undefined;
  /** The groups of its bundle. */
  readonly bundle?: readonly AuditedGroup[] | undefined;
}

/** A group of a bundle. `payloads` is undefined if one transaction is not a valid, unexpired open one, so that the group cannot run. */
export interface AuditedGroup {
  readonly hashes: readonly TransactionHash[];
  readonly payloads: readonly TransactionPayload[] | undefined;
}

/** The predicted receipts of a block's transactions and of its bundle's groups. A group that is rolled back is undefined. */
export interface Prediction {
  readonly receipts: readonly ModelReceipt[];
  readonly groups: readonly (readonly ModelReceipt[] | undefined)[];
  /** What a built block pays its proposer, or 0. */
  readonly paid: bigint;
  /** Describes a module's invariant that is violated after this block. */
  readonly error: string | undefined;
  /** DM6, DM12: the first violation of an application, where no model has it as its finding. */
  readonly applicationError?: string | undefined;
}

export interface Predictor {
  readonly height: number;
  /** Executes the next block. `turns` gives the execution order of its sealed lane, if that differs from block order. */
  execute(block: AuditedBlock, turns: readonly string[] | undefined): Prediction;
  /** The root after the last block. Its cost grows with the changes since the last call. */
  root(): string;
  /** The code with which the next block would refuse the whole transaction, or 0. FE6: one that a validator has accepted may have had
   *  priority there, and then needed only the floors. */
  validate(
    given: TransactionPayload | Pick<ModelSealed, "envelope"> | undefined,
    bytes: Uint8Array,
    how?: { readonly wasAccepted: boolean },
  ): number;
  /** Undefined for the null application, and where a ledger replays the blocks (DM8). */
  readonly model: LedgerModel | undefined;
}

/** What is wrong with an application's own code, after the block of this prediction. */
export function findingOf({ model }: Predictor, { applicationError: detail }: Prediction): ModuleFinding | undefined {
  if (detail !== undefined) return { invariant: "application", detail };
  const finding = model?.kernel.finding;
  return finding && reportedOf(finding);
}
