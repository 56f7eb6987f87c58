/** ZK11: a transfer batch with what follows from its secrets, and an account's chain of transfer batches. Wallets and operators share
 *  this. */

import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import { type AccountScope, transferBatchSigningBytes } from "../wire/batch.ts";
import { numberOfBytes } from "../wire/elements.ts";
import { placesFor } from "../wire/groups.ts";
import type { TransferBatch } from "../wire/operator.ts";
import { AMOUNT_LIMIT, BALANCE_LIMIT, type Circuit, SHAPES } from "../wire/shapes.ts";
import { linkOf, type Transfer, totalOf, transferBatchHashOf } from "./accounts.ts";

export interface TransferBatchScope extends AccountScope, Circuit {}

export interface HashedSheet extends TransferBatch {
  readonly salt: bigint;
  readonly hash: string;
  readonly link: string;
}

export function hashedTransferBatchOf(scope: TransferBatchScope, sheet: TransferBatch): HashedSheet {
  const salt = numberOfBytes(sha256(concatBytes(sheet.payments.map(fromHex))).subarray(1));
  const hash = transferBatchHashOf(SHAPES[scope.shape], { salt, transfers: sheet.transfers });
  return { ...sheet, salt, hash, link: linkOf(scope, { ...sheet, hash }) };
}

/** Whether one batch can hold the transfers of this account, with all their payees and, from version 2 on, their groups (ZK20). */
export const fitsBatch = (circuit: Circuit, payer: number, transfers: readonly Transfer[]): boolean =>
  transfers.length <= SHAPES[circuit.shape].transfers && placesFor(circuit, payer, transfers).size <= SHAPES[circuit.shape].places;

/** A transfer batch that is not within the widths can have the hash of another, so check this before trusting its transfers. */
export const isWellFormed = ({ shape }: TransferBatchScope, { transfers, withdrawal }: TransferBatch): boolean =>
  transfers.length <= SHAPES[shape].transfers &&
  transfers.every(({ payee, amount }) => payee > 0 && amount < AMOUNT_LIMIT) &&
  withdrawal < BALANCE_LIMIT;

export const isSignedBy = (owner: string, scope: TransferBatchScope, sheet: HashedSheet): boolean =>
  verifyEd25519(fromHex(owner), transferBatchSigningBytes(scope, sheet), sheet.signature);

/** Those of the transfer batches that lead to the chain's `lastSheet`, and those that continue it. Both are in order. */
export function splitTransferBatches(
  sheets: readonly HashedSheet[],
  lastSheet: string,
): Record<"settled" | "pending", readonly HashedSheet[]> {
  const before = (link: string): readonly HashedSheet[] => {
    const sheet = sheets.find((each) => each.link === link);
    return sheet === undefined ? [] : [...before(sheet.previous), sheet];
  };
  const after = (link: string): readonly HashedSheet[] => {
    const sheet = sheets.find((each) => each.previous === link);
    return sheet === undefined ? [] : [sheet, ...after(sheet.link)];
  };
  return { settled: before(lastSheet), pending: after(lastSheet) };
}

export const spendingOf = (sheets: readonly Pick<TransferBatch, "transfers" | "withdrawal">[]): bigint =>
  sheets.reduce((sum, { transfers, withdrawal }) => sum + totalOf(transfers) + withdrawal, 0n);
