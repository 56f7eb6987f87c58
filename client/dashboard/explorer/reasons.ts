/** Says in a few words why a transaction or an operation failed. */

import { spelledOut } from "../words.ts";

/** The result codes whose names do not read well by themselves. */
export const REASONS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    linkedOperationFailed: "a linked operation failed",
    linkedChainOpen: "the last operation is linked to nothing",
    unknownKind: "unknown operation",
    reservedFlag: "a reserved flag is set",
    reservedField: "an unused field is not zero",
    amountZero: "amount is zero",
    accountZero: "account id is zero",
    assetExists: "asset already exists",
    sameAccount: "payer and payee are the same",
    payerNotFound: "payer has no account",
    payeeNotFound: "payee has no account",
    accountExists: "account is already open",
    pendingNotFound: "pending transfer not found",
    notPayerOrPayee: "sender is neither payer nor payee",
    onlyPayeeVoids: "only the payee may release it",
    pendingPosted: "transfer was already posted",
    pendingVoided: "transfer was already voided",
    pendingExpired: "pending transfer has expired",
    exceedsPending: "amount exceeds what is pending",
    closesTooEarly: "closing the fee account must be the last operation",
    issuerAccount: "the issuer's account cannot be closed",
    accountPending: "account has pending transfers",
    notIssuer: "sender is not the issuer",
    assetHeld: "others still hold the asset",
    unknownSender: "sender has no account",
    nonceReplayed: "nonce was already used",
    nonceTooFar: "nonce too far ahead",
    insufficientForFee: "sender cannot pay the fee",
    operationsFailed: "an operation failed",
    badSeed: "it could not be decrypted",
    badBody: "it could not be decrypted",
    returned: "the validators had lost the decryption key",
    senderClosed: "sender's account was closed",
    blockFull: "the block had no work left",
    malformedRun: "malformed operation",
    vetoed: "a module rejected it",
    workExceeded: "work limit exceeded",
    handlerFailed: "the module threw an error",
    buildersOff: "this chain has no builders",
    builderUnbonding: "builder is already unbonding",
    notSeated: "sender is not an active validator",
    quoteCrossed: "bid is not below ask",
    sizeZero: "size is zero",
    endPassed: "expiry has passed",
    sameAsset: "base and quote are the same asset",
    notVenue: "only the venue may do this",
    assetAdmitted: "asset is already listed",
    assetNotAdmitted: "asset is not listed",
    assetWithoutUnit: "asset is not a quote asset",
    subaccountExists: "subaccount is already open",
    notServing: "key is not an agent of this subaccount",
    noRight: "agent lacks the permission",
    marketClosed: "market accepts only cancels",
    takersRefused: "market accepts only post-only orders",
    orderNotFound: "order is not open",
    orderExists: "order id is in use",
    openSizeDiffers: "open size has changed",
    orderTooSmall: "order is below the minimum value",
    accountNotOpen: "sender has no account in this asset",
    fundsTooLow: "insufficient funds",
    freeTooLow: "insufficient free balance",
    noRoom: "the chain's table is full",
  }),
);

/** Proofs cover codes and not their names, so a node that calls a failure "ok" is not believed. */
export function reasonOf(code: number, name: string | undefined): string {
  if (name === undefined || name === "ok") return `code ${code}`;
  return REASONS.get(name) ?? spelledOut(name);
}

/** A transaction's result with those of its operations, as in a block's receipts. */
interface Receipt {
  readonly code: number;
  readonly codeName: string | undefined;
  readonly operations?: readonly { readonly code: number | undefined; readonly codeName: string | undefined }[] | undefined;
}

const LINKED_OPERATION_FAILED = 1;

/** Whether an operation failed by itself, and not only because it was linked to one that did. */
export const isCause = ({ code }: { readonly code: number | undefined }): boolean => code !== undefined && code > LINKED_OPERATION_FAILED;

/** "Succeeded", or the first cause of the failure. Operations that are not linked succeed or fail separately. */
export function resultText({ code, codeName, operations = [] }: Receipt): string {
  if (code === 0) return "Succeeded";
  const cause = operations.find(isCause);
  const reason = cause?.code === undefined ? reasonOf(code, codeName) : reasonOf(cause.code, cause.codeName);
  return `${operations.some((each) => each.code === 0) ? "Partly failed" : "Failed"}: ${reason}`;
}
