/** Compares a validator's report of one height with the model's prediction for that block. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import type { TransactionReceipt } from "../../types/application.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { ModelReceipt } from "./ledger_model_records.ts";
import { type AuditedBlock, KEYGEN_CODE, type Prediction } from "./prediction.ts";

/** One height of the final chain. */
export interface AuditedHeight {
  readonly block: AuditedBlock;
  readonly expected: Prediction;
  root: string | undefined;
  /** The first report by an honest validator. */
  reported: OperationEntry | undefined;
}

/** One validator's report of one height. */
export interface Report {
  readonly validator: number;
  readonly atUs: number;
  readonly entry: OperationEntry;
  /** The block's builder according to the report. Absent if this kind of report does not name it. */
  readonly built?: { readonly reported: BuiltBlock | undefined };
}

/** The two results of a DKG message: counted and not counted. */
const FREE_CODES: readonly number[] = [0, 1];

/** The receipts that the model expects. */
export function predictedReceipts({ block, expected }: AuditedHeight): readonly TransactionReceipt[] {
  return block.transactions.map(({ hash }, index) => ({ hash, ...(expected.receipts[index] as ModelReceipt) }));
}

/** The receipts that the model expects for the bundle. Only groups that were included have any. */
export function predictedBundle({ block, expected }: Pick<AuditedHeight, "block" | "expected">): readonly TransactionReceipt[] {
  return (block.bundle ?? []).flatMap(({ hashes }, at) =>
    (expected.groups[at] ?? []).map((receipt, index) => ({ hash: hashes[index] as TransactionHash, ...receipt })),
  );
}

/** Describes how the reported receipts of a bundle differ from the prediction. */
export function bundleDifference(
  height: Pick<AuditedHeight, "block" | "expected">,
  receipts: readonly TransactionReceipt[],
): string | undefined {
  const wanted = predictedBundle(height);
  const text = (all: readonly TransactionReceipt[]): string =>
    all.map(({ hash, code, operationCodes }) => [hash.slice(0, 12), code, ...operationCodes].join(" ")).join(", ") || "none";
  const [got, predicted] = [text(receipts), text(wanted)];
  return got === predicted ? undefined : `receipts of the bundle are ${got}; predicted ${predicted}`;
}

/** Describes how the reported builder and payment differ from the bid and the model. */
export function builtDifference(
  { block, expected }: Pick<AuditedHeight, "block" | "expected">,
  reported: BuiltBlock | undefined,
): string | undefined {
  const isShared = block.built?.share !== undefined;
  const wanted = isShared ? { ...block.built, value: expected.paid } : block.built;
  const text = (built: BuiltBlock | undefined): string =>
    built === undefined
      ? "nobody"
      : `${built.builder} for ${built.value} to ${built.proposer}${built.failed ? ", with a bundle that failed" : ""}`;
  return text(reported) === text(wanted) ? undefined : `the block was built by ${text(reported)}; it was by ${text(wanted)}`;
}

/** Describes the first receipt that differs from the prediction. */
export function difference(
  { block, expected: { receipts: expected } }: AuditedHeight,
  receipts: readonly TransactionReceipt[],
  describeCode: (code: number) => string,
): string | undefined {
  if (receipts.length !== expected.length) return `${receipts.length} receipts for ${expected.length} transactions`;
  for (const [index, receipt] of receipts.entries()) {
    const { hash } = block.transactions[index] as AuditedBlock["transactions"][number];
    const wanted = expected[index] as ModelReceipt;
    if (receipt.hash !== hash) return `receipt ${index} is of ${receipt.hash} instead of ${hash}`;
    if (wanted.code === KEYGEN_CODE && FREE_CODES.includes(receipt.code) && receipt.operationCodes.length === 0) continue;
    if (receipt.code !== wanted.code)
      return `transaction ${hash} got ${describeCode(receipt.code)}, predicted ${describeCode(wanted.code)}`;
    const [got, predicted] = [receipt.operationCodes, wanted.operationCodes];
    if (got.length === predicted.length && predicted.every((code, at) => code === got[at])) continue;
    return `operations of ${hash} got ${got.map(describeCode).join(", ")}, predicted ${predicted.map(describeCode).join(", ")}`;
  }
  return undefined;
}
