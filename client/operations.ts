/** Constructors for operations, which zero the fields that a kind does not use, and a check that operations can be encoded. Only the
 *  ledger decides whether an operation succeeds. */

import "./codecs.ts";

import { type AccountId, parseHash } from "../types/ids.ts";
import { OPERATION_FLAG_LINKED, OPERATION_KINDS, type Operation } from "../types/transactions/transaction.ts";
import { parseId } from "./keys.ts";

export type OperationFlaw = "noOperations" | "tooManyOperations" | "operationOutOfRange";

const NOBODY = "0".repeat(64) as AccountId;
export const UNUSED: Omit<Operation, "kind"> = { flags: 0, index: 0, asset: 0, account: NOBODY, amount: 0n, reference: 0 };

/** An invalid id is kept, and `findOperationsError` reports it. */
const idOf = (text: string): AccountId => parseId(text) ?? (text as AccountId);

/** Identifies a pending transfer by its payer, the nonce of its transaction and its index in that transaction. */
export interface PendingName {
  readonly payer: string;
  readonly nonce: number;
  readonly index: number;
}

/** The operation that opens an account in an asset. The sender pays the deposit. */
export function openAccount(given: { readonly account: string; readonly asset: number }): Operation {
  return { ...UNUSED, kind: OPERATION_KINDS.openAccount, account: idOf(given.account), asset: given.asset };
}

/** The operation that registers an asset, with the sender as its issuer. */
export function registerAsset(given: { readonly asset: number; readonly decimals: number }): Operation {
  return { ...UNUSED, kind: OPERATION_KINDS.registerAsset, asset: given.asset, amount: BigInt(given.decimals) };
}

/** The operation that transfers an amount, in smallest units, to an open account. Only a chain with the module `statements` takes a
 *  `reference`, from 1 to 2^53 - 1. */
export function transfer(given: {
  readonly to: string;
  readonly asset: number;
  readonly amount: bigint;
  readonly reference?: number | undefined;
}): Operation {
  const { to, asset, amount, reference = 0 } = given;
  return { ...UNUSED, kind: OPERATION_KINDS.transfer, account: idOf(to), asset, amount, reference };
}

/** The operation that reserves funds for a payee, who alone can release them before they expire. It needs revision 4. `timeToLiveMs` is
 *  in block time. With 0 the transfer stays pending until it is posted or voided. */
export function reserve(given: Parameters<typeof pend>[0]): Operation {
  return { ...pend(given), kind: OPERATION_KINDS.reserve };
}

/** As `reserve`, but the payer can release the funds too, by posting a part. So it promises the payee nothing. */
export function pend(given: {
  readonly to: string;
  readonly asset: number;
  readonly amount: bigint;
  readonly timeToLiveMs: number;
}): Operation {
  const { to, asset, amount, timeToLiveMs } = given;
  return { ...UNUSED, kind: OPERATION_KINDS.pend, account: idOf(to), asset, amount, reference: timeToLiveMs };
}

/** The operation that completes a pending transfer, with at most its reserved amount. */
export function post(given: PendingName & { readonly amount: bigint }): Operation {
  const { payer, nonce, index, amount } = given;
  return { ...UNUSED, kind: OPERATION_KINDS.post, account: idOf(payer), reference: nonce, index, amount };
}

/** The operation that cancels a pending transfer and releases its funds. */
export function voidPending({ payer, nonce, index }: PendingName): Operation {
  return { ...UNUSED, kind: OPERATION_KINDS.void, account: idOf(payer), reference: nonce, index };
}

/** Closes the sender's account in this asset. The balance goes to `to`, and the deposit back to the depositor. In the fee asset it must
 *  be the last operation of its transaction. Needs rules 2. */
export function closeAccount(given: { readonly asset: number; readonly to: string }): Operation {
  return { ...UNUSED, kind: OPERATION_KINDS.closeAccount, asset: given.asset, account: idOf(given.to) };
}

/** Closes the sender's own asset, once nobody else has an account in it. Needs rules 2. */
export function closeAsset(given: { readonly asset: number }): Operation {
  return { ...UNUSED, kind: OPERATION_KINDS.closeAsset, asset: given.asset };
}

/** Registers the sender as a builder, or updates its registration. `bond` is added to the existing bond. `endpoint` is where searchers
 *  reach it. */
export function builderRegister(given: {
  readonly feeRecipient: string;
  readonly bond: bigint;
  readonly endpoint?: { readonly ipv4: readonly [number, number, number, number]; readonly port: number } | undefined;
}): Operation {
  const { feeRecipient, bond, endpoint } = given;
  const address = (endpoint?.ipv4 ?? []).reduce((word, byte) => word * 256 + byte, 0);
  const fields = { account: idOf(feeRecipient), amount: bond, asset: address, index: endpoint?.port ?? 0 };
  return { ...UNUSED, kind: OPERATION_KINDS.builderRegister, ...fields };
}

/** Stops the sender from building. Its bond can be withdrawn later. */
export function builderUnbond(): Operation {
  return { ...UNUSED, kind: OPERATION_KINDS.builderUnbond };
}

/** Returns the whole bond to the sender. */
export function builderWithdraw(): Operation {
  return { ...UNUSED, kind: OPERATION_KINDS.builderWithdraw };
}

/** Links operations so that all succeed or none does. Unlinked operations of a transaction succeed or fail separately. */
export function linked(operations: readonly Operation[]): readonly Operation[] {
  const last = operations.length - 1;
  return operations.map((operation, index) => (index === last ? operation : { ...operation, flags: OPERATION_FLAG_LINKED }));
}

/** Returns why a list of operations cannot be encoded, or undefined. */
export function findOperationsError(operations: readonly Operation[], countMax: number): OperationFlaw | undefined {
  if (operations.length === 0) return "noOperations";
  if (operations.length > countMax) return "tooManyOperations";
  return operations.every(isInRange) ? undefined : "operationOutOfRange";
}

export function isUnsigned(value: number, bits: 8 | 16 | 32 | 53): boolean {
  return Number.isSafeInteger(value) && value >= 0 && value < 2 ** bits;
}

function isInRange({ kind, flags, index, asset, account, amount, reference }: Operation): boolean {
  const areNumbers = isUnsigned(kind, 8) && isUnsigned(flags, 8) && isUnsigned(index, 16) && isUnsigned(asset, 32);
  const isAmount = typeof amount === "bigint" && amount >= 0n && amount < 2n ** 128n;
  return areNumbers && isUnsigned(reference, 53) && parseHash(account) !== undefined && isAmount;
}
