/** Describes operations for people. Each has two wordings: a noun phrase that claims nothing, and a sentence in the past tense. Only
 *  `linesOf` chooses between them, and it takes the sentence only for the result code 0. */

import type { Units } from "../units.ts";
import { shortHash, type Wording } from "../words.ts";
import { isCause, reasonOf } from "./reasons.ts";
import type { Details, Operation } from "./responses.ts";

/** One line of an account's history. */
export interface Line {
  readonly isFailure: boolean;
  readonly text: string;
  readonly detail: string;
}

const LINES_MAX = 3;
const TERMS_CHARACTERS_MAX = 400;
/** These only prepare the operations that follow them. */
const PREPARING = ["openAccount", "subaccountOpen"];

/** From the point of view of the sender. */
export function wordingOf(operation: Operation, units: Units): Wording {
  const { kind, asset, amount, account, terms } = operation;
  const [money, symbol] = [units.amountText(asset, amount), units.symbolOf(asset)];
  const worded = (request: string, done: string, role?: string): Wording => ({
    request,
    done,
    party: role === undefined ? undefined : { role, account },
  });
  switch (kind) {
    case "transfer":
      return worded(`Payment of ${money}`, `Paid ${money}`, "to");
    case "openAccount":
      return worded(`Opening of an account in ${symbol}`, `Opened an account in ${symbol}`, "for");
    case "closeAccount":
      return worded(`Closing of the account in ${symbol}`, `Closed the account in ${symbol}`, "with its balance going to");
    case "registerAsset":
      return worded(`Registration of ${symbol} with ${amount} decimals`, `Registered ${symbol} with ${amount} decimals`);
    case "closeAsset":
      return worded(`Closing of ${symbol}`, `Closed ${symbol}`);
    case "reserve":
    case "pend":
      return worded(`Pending transfer of ${money}`, `Reserved ${money} in a pending transfer`, "to");
    // The operation does not name the asset, so the amount has no decimals.
    case "post":
      return worded(`Posting of ${amount} base units of a pending transfer`, `Posted ${amount} base units of a pending transfer`, "from");
    case "void":
      return worded("Voiding of a pending transfer", "Voided a pending transfer", "from");
    case "builderRegister": {
      const bond = units.amountText(units.feeAsset, amount);
      return worded(`Builder registration with a bond of ${bond}`, `Registered as a builder, bonding ${bond}`, "with fees going to");
    }
    case "gas":
      return worded("Additional gas", "Paid for additional gas");
    case "builderUnbond":
      return worded("Unbonding of the builder", "Started unbonding as a builder");
    case "builderWithdraw":
      return worded("Withdrawal of the builder's bond", "Withdrew the builder's bond");
    default: {
      const call = `${/^\d+$/.test(kind) ? `Operation ${kind}` : kind} ${terms ?? ""}`.trimEnd();
      return units.wordings.map((word) => word(operation)).find(Boolean) ?? worded(call, call);
    }
  }
}

/** From the point of view of an account that the operation names, and that did not send it. */
function receivedWordingOf(operation: Operation, units: Units, sender: string): Wording {
  const { request } = wordingOf(operation, units);
  const [money, symbol] = [units.amountText(operation.asset, operation.amount), units.symbolOf(operation.asset)];
  const from = { role: "from", account: sender };
  switch (operation.kind) {
    case "transfer":
      return { request, done: `Received ${money}`, party: from };
    case "reserve":
    case "pend":
      return { request, done: `Pending: ${money}, not received until it is posted`, party: from };
    case "closeAccount":
      return { request, done: `Received the balance of a closed account in ${symbol}`, party: from };
    case "openAccount":
      return { request, done: `Account opened in ${symbol}`, party: { role: "by", account: sender } };
    default:
      return { request, done: request, party: { role: "sent by", account: sender } };
  }
}

/** What a transaction meant for an account, in up to three lines. A failure that concerns the account is always among them. */
export function linesOf(transaction: Details, account: string, units: Units): { readonly lines: readonly Line[]; readonly more: number } {
  const { operations = [], sender = account, code, codeName, hash } = transaction;
  const lineOf = (operation: Operation): Line => {
    const { request, done, party } = sender === account ? wordingOf(operation, units) : receivedWordingOf(operation, units, sender);
    const other = party === undefined ? "" : `${party.role} ${shortHash(party.account)}`;
    if (operation.code === 0) return { isFailure: false, text: shortened(done), detail: other };
    const reason = operation.code === undefined ? reasonOf(code, codeName) : reasonOf(operation.code, operation.codeName);
    return { isFailure: true, text: `Failed: ${reason}`, detail: `${shortened(request)} ${other}`.trimEnd() };
  };
  const hasCause = operations.some(isCause);
  const told = operations.filter((operation) => isCause(operation) || operation.code === 0 || !hasCause);
  const main = told.filter((operation) => isCause(operation) || !PREPARING.includes(operation.kind));
  const all = (main.length > 0 ? main : told).map(lineOf);
  // The node shows only the first operations of a long transaction, and none of one that it cannot decrypt.
  const isUntold = code !== 0 && (sender === account || all.length === 0) && !all.some(({ isFailure }) => isFailure);
  if (isUntold) all.push({ isFailure: true, text: `Failed: ${reasonOf(code, codeName)}`, detail: "" });
  if (all.length === 0) all.push({ isFailure: false, text: `Transaction ${shortHash(hash)}`, detail: "" });
  const failure = all.findIndex(({ isFailure }) => isFailure);
  const lines = all.filter((_, index) => index < LINES_MAX - 1 || index === Math.max(failure, LINES_MAX - 1));
  return { lines, more: all.length - lines.length };
}

const shortened = (text: string): string =>
  text.length > TERMS_CHARACTERS_MAX ? `${text.slice(0, TERMS_CHARACTERS_MAX).toWellFormed()}…` : text;
