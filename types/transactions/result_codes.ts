/** The kernel's result codes of transactions and operations. They are part of receipts and never change their meaning. The numbers that are
 *  missing here belong to modules with a legacy placement (L28), and to long operations (MK4).
 *
 *  L5: when several conditions fail, the code with the lowest number is returned. Operation codes stay below 100, transaction codes are
 *  above, and 0 is success for both. */

import type { Refusal } from "../application.ts";
import { assert } from "../assert.ts";
import type { ModuleApi } from "../modules/declaration.ts";
import { MODULE_CODES } from "../modules/result_codes.ts";
import { type CodeDescription, describe, refusalFrom } from "./code_description.ts";

export type { CodeDescription };

export const OPERATION_CODES = {
  ok: 0,
  linkedOperationFailed: 1,
  linkedChainOpen: 2,
  unknownKind: 3,
  reservedFlag: 4,
  reservedField: 5,
  amountZero: 6,
  accountZero: 7,
  tooManyDecimals: 8,
  assetNotFound: 9,
  assetExists: 10,
  sameAccount: 11,
  payerNotFound: 12,
  payeeNotFound: 13,
  accountExists: 14,
  timeToLiveTooLong: 15,
  insufficientFunds: 16,
  debitsOverflow: 17,
  creditsOverflow: 18,
  pendingNotFound: 19,
  notPayerOrPayee: 20,
  onlyPayeeVoids: 21,
  pendingPosted: 22,
  pendingVoided: 23,
  pendingExpired: 24,
  exceedsPending: 25,
  assetTableFull: 26,
  accountTableFull: 27,
  pendingTableFull: 28,
  /** Shared by every module that takes bonds. */
  bondTooLow: 31,
  closesTooEarly: 37,
  issuerAccount: 38,
  accountPending: 39,
  notIssuer: 40,
  assetHeld: 41,
} as const;
export type OperationCodeName = keyof typeof OPERATION_CODES;

export const TRANSACTION_CODES = {
  ok: 0,
  wrongChain: 101,
  expired: 102,
  feeTooLow: 103,
  unknownSender: 104,
  nonceTooOld: 105,
  nonceReplayed: 106,
  nonceTooFar: 107,
  insufficientForFee: 108,
  feeOverflow: 109,
  operationsFailed: 110,
  badSeed: 111,
  badBody: 112,
  contentMalformed: 113,
  gasLimitExceeded: 114,
  returned: 115,
  senderClosed: 116,
  blockFull: 118,
} as const;
export type TransactionCodeName = keyof typeof TRANSACTION_CODES;

export const TRANSACTION_CODE_DESCRIPTIONS: Readonly<Record<TransactionCodeName, CodeDescription>> = {
  ok: describe("The fee is paid and every operation succeeded.", "Nothing to do."),
  wrongChain: describe("Signed for another chain.", "Sign with this chain's id."),
  expired: describe("The expiry height has passed.", "Sign again with a later expiry height."),
  feeTooLow: describe("The fee offered is below this chain's fee for so many operations.", "Sign again with a higher feeMax or fee."),
  unknownSender: describe(
    "The sender has no account in the fee asset.",
    "Have the account opened and funded, then send the same bytes.",
    true,
  ),
  nonceTooOld: describe("The nonce lies below the sender's window.", "Sign again with a nonce above the highest one used."),
  nonceReplayed: describe("The nonce was used before.", "If the earlier transaction was another one, sign again with an unused nonce."),
  nonceTooFar: describe("The nonce lies too far above the highest one used.", "Send the same bytes when earlier nonces are final.", true),
  insufficientForFee: describe(
    "The sender cannot pay the fee; once it is in a block, its nonce is used all the same.",
    "Fund the account; sign again, with a new nonce if this one is used.",
  ),
  feeOverflow: describe("Paying the fee would take a balance beyond 2^128; the nonce is used.", "Pay from another account."),
  operationsFailed: describe(
    "The fee is paid; at least one operation failed.",
    "See the operations' codes; sign again what is still wanted.",
  ),
  badSeed: describe("The fee is paid; no seed opens the sealed part.", "It was sealed wrongly: seal again with an unchanged client."),
  badBody: describe(
    "The fee is paid; the body does not open under its seed.",
    "It was sealed wrongly: seal again with an unchanged client.",
  ),
  contentMalformed: describe("The fee is paid; the content is no list of operations.", "Seal again with the encoding of this version."),
  gasLimitExceeded: describe(
    "The content has more operations than its gas limit, or more gas than its fee or its lane covers. A sealed one has paid its fee.",
    "Seal again with a gas limit of at least the number of operations and a fee for their gas, or send it open.",
  ),
  returned: describe(
    "The fee is paid; the validators had lost the key and could not open it. Nothing of it was done, and nobody has read it.",
    "Ask for the new sealing key, seal again, and sign with a new nonce.",
  ),
  senderClosed: describe(
    "The fee is paid; an earlier transaction of the sealed lane closed the sender's account.",
    "Have the account opened again, and seal again.",
  ),
  blockFull: describe(
    "Its block had no work left. Nothing ran, and the nonce is used. Only a sealed transaction pays its fee.",
    "Sign again with a new nonce.",
  ),
};

export const OPERATION_CODE_DESCRIPTIONS: Readonly<Record<OperationCodeName, CodeDescription>> = {
  ok: describe("Done.", "Nothing to do."),
  linkedOperationFailed: describe("Another operation of the same linked chain failed.", "See that operation's code."),
  linkedChainOpen: describe(
    "The last operation of the transaction is linked to a next one.",
    "Clear the linked flag of the last operation.",
  ),
  unknownKind: describe("The kind is not one of this version.", "Use a kind that this chain knows."),
  reservedFlag: describe("A flag is set that has no meaning.", "Clear all flags but the linked flag."),
  reservedField: describe("A field that the kind does not use is not zero.", "Set unused fields to zero."),
  amountZero: describe("The amount is zero.", "Give an amount; to release a pending transfer, void it."),
  accountZero: describe("The account id is all zero, which is reserved.", "Name a real account."),
  tooManyDecimals: describe("An asset has at most 38 decimals.", "Choose fewer decimals."),
  assetNotFound: describe("No such asset.", "Register the asset first."),
  assetExists: describe("The asset number is taken.", "Choose another number."),
  sameAccount: describe("Payer and payee are the same account.", "Name another payee."),
  payerNotFound: describe("The sender has no account in this asset.", "Open the sender's account in this asset first."),
  payeeNotFound: describe(
    "The payee has no account in this asset, or is a program that must be paid by a call.",
    "Open the payee's account in this asset first. The id of a key that signs for another account cannot be opened.",
  ),
  accountExists: describe("The account is open already.", "Nothing to do."),
  timeToLiveTooLong: describe(
    "The time of expiry is beyond 2^53 ms, or with rent more than 180 days ahead.",
    "Use a shorter time to live, or 0 for the longest.",
  ),
  insufficientFunds: describe(
    "The payer's available balance is below the amount, or below the deposit of a new row. An issuer has none until its dividend's record.",
    "Fund the payer, or pay less. Pending transfers reserve money too, and GET /v1/deposits has the deposits.",
  ),
  debitsOverflow: describe("The payer's debits would reach 2^128.", "Use a smaller amount or another account."),
  creditsOverflow: describe("The payee's credits would reach 2^128.", "Use a smaller amount or another account."),
  pendingNotFound: describe("No such pending transfer, or it was resolved long ago.", "Check payer, nonce and operation index."),
  notPayerOrPayee: describe("The sender is neither payer nor payee of the pending transfer.", "Let one of the two sign."),
  onlyPayeeVoids: describe("Only the payee may void a pending transfer, or post a part of a reservation.", "Ask the payee, or wait."),
  pendingPosted: describe("The pending transfer was posted already.", "Nothing to do."),
  pendingVoided: describe("The pending transfer was voided.", "Pend again if it is still wanted."),
  pendingExpired: describe("The pending transfer expired.", "Pend again if it is still wanted."),
  exceedsPending: describe("The amount is above what is pending.", "Post at most the pending amount."),
  assetTableFull: describe("The chain holds no more assets.", "Use an existing asset."),
  accountTableFull: describe("The chain holds no more accounts.", "Use existing accounts."),
  pendingTableFull: describe("The chain holds no more pending transfers.", "Try again when some are resolved."),
  bondTooLow: describe("The bond would be below this chain's least bond.", "Add at least what is missing."),
  closesTooEarly: describe(
    "The account that pays the sender's fees is closed by the last operation of a transaction.",
    "Put the closing last.",
  ),
  issuerAccount: describe("It is the account from which the asset is issued.", "Close the asset."),
  accountPending: describe("Transfers to or from the account are pending.", "Wait until they are posted, voided or expired."),
  notIssuer: describe("The sender does not issue the asset.", "Let its issuer close it."),
  assetHeld: describe("Others have accounts in the asset.", "Wait until they are closed."),
};

/** Returns a function that names the kernel's codes and those of the modules. It reports an unknown number as such. */
export function createCodeNames(modules: readonly Pick<ModuleApi, "legacy">[]): (code: number) => string {
  const names = new Map<number, string>();
  for (const codes of [OPERATION_CODES, MODULE_CODES, TRANSACTION_CODES, ...modules.map(({ legacy }) => legacy?.codes ?? {})]) {
    for (const [name, code] of Object.entries(codes)) {
      assert((names.get(code) ?? name) === name, "L5: a result code has one meaning");
      names.set(code, name);
    }
  }
  return (code) => names.get(code) ?? `unknown code ${code}`;
}

/** Names the kernel's own codes. */
export const describeCode = createCodeNames([]);

/** A transaction code as a refusal at admission. */
export function refusalOf(name: TransactionCodeName): Refusal {
  return REFUSALS[name];
}

const REFUSALS = Object.fromEntries(
  Object.entries(TRANSACTION_CODE_DESCRIPTIONS).map(([name, description]) => [name, refusalFrom(name, description)]),
) as Readonly<Record<TransactionCodeName, Refusal>>;
