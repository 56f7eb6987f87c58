/** `sealstone private deposit`, `pay`, `balance`, `withdraw` and `exit` (ZK11).
 *  ZK28: an exit asks for a commitment first. */

import type { Command } from "commander";
import { ClientError } from "../../../../client/modules/errors.ts";
import { durationOf, formatDuration } from "../../../../command/duration.ts";
import { CommandFailure } from "../../../../command/failure.ts";
import { printResult } from "../../../../command/result.ts";
import { orFail, printable, sent } from "../../../../command/sdk/client.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import type { PrivatePayment } from "../client/payments.ts";
import { REFUSALS } from "../wire/operator.ts";
import { ASSET, addSigned, choiceOf, type Options, signerOf } from "./options.ts";

interface OperatorOptions extends Options {
  readonly operatorUrl?: string;
}

interface PaymentOptions extends OperatorOptions {
  readonly wait: string;
}

const AMOUNT = ["<amount>", "a decimal such as 12.5"] as const;
const OPERATOR_URL = ["--operator-url <url>", "default: the address that the operator has put on the chain"] as const;
const WAIT = ["--wait <time>", "for the batch that settles it; with 0 it ends once the operator has taken it", "2m"] as const;
const OPERATORS_MOVE = ["operatorUnreachable", "busy", "staleChallenge"];
const OWN_MOVE = [
  ...Object.keys(REFUSALS).filter((reason) => !OPERATORS_MOVE.includes(reason)),
  "rollupRetired",
  "sheetVoid",
  "withdrawalKept",
];

export function addWallet(parent: Command): void {
  addSigned(parent, "deposit", "move money in, publicly; the first deposit opens your account, and may be 0")
    .argument(...AMOUNT)
    .argument(...ASSET)
    .option(...OPERATOR_URL)
    .action(deposit);
  addSigned(parent, "pay", "pay another account of the rollup; only the operator sees amount and payee")
    .argument("<to>", "64 hex digits, or its id in the rollup as id:12; on a testnet also an index")
    .argument(...AMOUNT)
    .argument(...ASSET)
    .option(...OPERATOR_URL)
    .option(...WAIT)
    .action(pay);
  addSigned(parent, "balance", "show your private balance, proven and without the operator")
    .argument(...ASSET)
    .action(balance);
  addSigned(parent, "withdraw", "move money out through the operator, publicly")
    .argument(...AMOUNT)
    .argument(...ASSET)
    .option(...OPERATOR_URL)
    .option(...WAIT)
    .action(withdraw);
  addSigned(parent, "exit", "leave without the operator: once to start the delay, and again after it; this shows your last balance")
    .argument(...ASSET)
    .option("--wait", "wait out the delay, and take the money")
    .action(exit);
}

async function deposit(amount: string, asset: string | undefined, options: OperatorOptions): Promise<void> {
  const request = { ...choiceOf(asset, options), amount, operatorUrl: options.operatorUrl };
  const { receipt, height: _, ...own } = await sent((await signerOf(options)).deposit(request));
  const text = `deposited ${amount} ${own.symbol}; account id:${own.id} of rollup ${own.rollup} has ${own.amount} ${own.symbol}`;
  printReceipt(receipt, text, options, { ...own, deposited: amount });
  if (!own.isRegistered) warn("the operator was not reached; before others can pay you, run: sealstone private deposit 0");
}

async function pay(payee: string, amount: string, asset: string | undefined, options: PaymentOptions): Promise<void> {
  const [id, request] = [/^id:(\d{1,5})$/i.exec(payee)?.[1], paymentOf(amount, asset, options)];
  const to = id === undefined ? await resolveAccount(payee, { name: "the payee", node: options.node }) : Number(id);
  await report((await signerOf(options)).pay({ ...request, to }), { ...request, ...options, what: "payment" });
}

async function withdraw(amount: string, asset: string | undefined, options: PaymentOptions): Promise<void> {
  const request = paymentOf(amount, asset, options);
  await report((await signerOf(options)).withdraw(request), { ...request, ...options, what: "withdrawal" });
}

function paymentOf(amount: string, asset: string | undefined, options: PaymentOptions) {
  const waitMs = durationOf(options.wait, { name: "--wait", plainUnit: "s", minMs: 0, maxMs: 3_600_000 });
  return { ...choiceOf(asset, options), amount, waitMs, operatorUrl: options.operatorUrl };
}

async function report(
  paying: Promise<PrivatePayment>,
  about: { what: string; amount: string; waitMs: number; json?: boolean | undefined },
): Promise<void> {
  const { rollup, expiresAtMs } = await orFail(
    paying.catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      if (error.type === "unfinished") throw new CommandFailure("liveness", printable(error.message));
      if (OPERATORS_MOVE.includes(error.reason)) throw new CommandFailure("environment", error.message);
      throw OWN_MOVE.includes(error.reason) ? new CommandFailure("usage", error.message) : error;
    }),
  );
  const isSettled = about.waitMs > 0;
  const text = isSettled
    ? `The ${about.what} is settled.`
    : `The operator has taken the ${about.what}. It counts once it is settled, which can be until ${new Date(expiresAtMs).toISOString()}.`;
  printResult({ rollup, isSettled, expiresAtMs, amount: about.amount }, { json: about.json, text, pipe: "text" });
}

async function balance(asset: string | undefined, options: Options): Promise<void> {
  const own = await orFail((await signerOf(options)).balance(choiceOf(asset, options)));
  const text = `${own.amount} ${own.symbol} in account id:${own.id} of rollup ${own.rollup}${own.isExiting ? ", which is leaving" : ""}`;
  printResult(own, { json: options.json, text, pipe: "text" });
}

async function exit(asset: string | undefined, options: Options & { readonly wait?: true }): Promise<void> {
  const [wallet, choice] = [await signerOf(options), choiceOf(asset, options)];
  let result = await sent(wallet.exit(choice));
  // The warning comes before the wait, while the owner can still stop.
  if (result.stage === "waiting" && result.showsKey)
    warn("taking the money will publish your view key, and so all your past balances, since the account is one of version 1");
  if (result.stage === "waiting" && options.wait === true) result = await sent(wallet.exit({ ...choice, wait: true }));
  if (result.stage === "exited") {
    const { receipt, ...fields } = result;
    return printReceipt(receipt, `left rollup ${result.rollup} with ${result.amount} ${result.symbol}`, options, fields);
  }
  const left = formatDuration(1_000 * Math.ceil(result.remainingMs / 1_000));
  printResult(result, { json: options.json, text: `The exit is requested. Run this again in ${left} to take the money.`, pipe: "text" });
}
