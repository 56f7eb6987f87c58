/** ZK5, ZK6, ZK15: tags, masked balances, commitments and the hashes of transfer batches, as the circuit computes them. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { assert } from "../../../../types/assert.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type AccountScope, type LinkedTerms, transferBatchSigningBytes } from "../wire/batch.ts";
import { elementOfHex, hexOfElement, numberOfBytes, reduce } from "../wire/elements.ts";
import type { Shape } from "../wire/shapes.ts";
import { hashTransferBatch, maskWith, PURPOSES, plainArithmetic, type TransferOf } from "./circuit.ts";
import { poseidon, poseidonPair } from "./poseidon.ts";

/** `payee` is an account's id in the rollup. */
export interface Transfer {
  readonly payee: number;
  readonly amount: bigint;
}

/** What only a transfer batch's payer and the operator know. */
export interface TransferBatchSecrets {
  readonly salt: bigint;
  readonly transfers: readonly Transfer[];
}

export const EMPTY_TRANSFER_BATCH: TransferBatchSecrets = { salt: 0n, transfers: [] };

const field = plainArithmetic(() => assert(false, "hashing requires nothing"));

export const tagOf = (key: bigint): string => hexOfElement(poseidon(PURPOSES.tag, [key]));

/** 248 bits, so that it is an element of the field. */
export const viewKeyOf = (signature: Uint8Array): bigint => numberOfBytes(sha256(signature).subarray(1));

export const maskBalance = (balance: bigint, mask: { readonly key: bigint; readonly salt: bigint }): string =>
  hexOfElement(reduce(balance + maskWith(field, mask)));

export const unmaskBalance = (key: bigint, { value, salt }: { readonly value: string; readonly salt: bigint }): bigint =>
  reduce(elementOfHex(value) - maskWith(field, { key, salt }));

/** ZK15: what an exit shows with the balance. It tells nothing of the key, or of another salt's mask. */
export const blindingOf = ({ key, salt }: { readonly key: bigint; readonly salt: bigint }): bigint =>
  poseidonPair(PURPOSES.mask, [key, salt])[1];

export const commitmentOf = ({ balance, blinding }: { readonly balance: bigint; readonly blinding: bigint }): string =>
  hexOfElement(poseidon(PURPOSES.commitment, [reduce(balance), blinding]));

/** Filled up with transfers of nothing to id 0. */
export const paddedTransfers = (shape: Shape, transfers: readonly Transfer[]): readonly TransferOf<bigint>[] =>
  Array.from({ length: shape.transfers }, (_, at) => ({ payee: BigInt(transfers[at]?.payee ?? 0), amount: transfers[at]?.amount ?? 0n }));

export const transferBatchHashOf = (shape: Shape, { salt, transfers }: TransferBatchSecrets): string =>
  hexOfElement(hashTransferBatch(field, salt, paddedTransfers(shape, transfers)));

/** What the next transfer batch names as `previous`. It covers the link before, so no link can come twice. */
export const linkOf = (scope: AccountScope, terms: LinkedTerms): string => toHex(sha256(transferBatchSigningBytes(scope, terms)));

export const totalOf = (transfers: readonly Transfer[]): bigint => transfers.reduce((sum, { amount }) => sum + amount, 0n);
