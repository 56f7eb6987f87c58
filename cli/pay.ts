/** `sealstone pay`: sends one payment and waits until it is executed. Exit code 1 means that it failed. 128 means that it was not executed,
 *  and the message says until when it still may be. */

import type { Command } from "commander";
import type { Receipt } from "../client/index.ts";
import { EXIT_CODES, usageFailure } from "../command/failure.ts";
import { integerOf } from "../command/options.ts";
import { formatTable, type JsonChoice, printResult } from "../command/result.ts";
import { amountFieldsOf } from "../command/sdk/amount_fields.ts";
import { clientOf, executed, orFail, printable, type TrustChoice, withTrustOptions } from "../command/sdk/client.ts";
import type { Ending } from "../command/sdk/commands.ts";
import { warn } from "../command/sdk/outcome.ts";
import { fromOption, readSigner, resolveAccount, type SignerChoice } from "../command/sdk/testnet_account.ts";
import type { AccountId } from "../types/ids.ts";

/** What `--bridge` needs of the module that has bridges. */
export interface BridgePayments {
  readonly withOptions: (command: Command) => Command;
  /** Returns the exit code. */
  readonly pay: (
    payment: { readonly to: AccountId; readonly amount: string | bigint; readonly asset: string | undefined },
    options: PayOptions & { readonly bridge: string },
  ) => Promise<number>;
}

interface PayOptions extends TrustChoice, SignerChoice, JsonChoice {
  readonly bridge?: string;
  readonly valid?: string;
  readonly wait?: string;
  readonly to: string;
  readonly amount?: string;
  readonly asset?: string;
  readonly reference?: string;
  readonly open?: true;
  readonly sealed?: true;
  readonly prove?: true;
}

export function addPay(program: Command, ending: Ending, bridges: BridgePayments): void {
  const command = program
    .command("pay")
    .description("pay an account, and wait until the payment is executed; in its JSON, `paid` is what a builder paid for the block")
    .argument("[amount]", "a decimal in whole units, such as 12.50")
    .argument("[asset]", "a symbol such as USD, or an asset's number; default: the chain's fee asset")
    .requiredOption("--to <account>", "the payee: 64 hex digits, or on a testnet the index of a funded account")
    .option("--amount <units>", "in place of the argument: a whole number of the asset's smallest units")
    .option("--asset <asset>", "in place of the argument: a symbol or a number")
    .option(
      "--seed-file <file>",
      "the payer: a file of `sealstone account create`, or a key file with SEALSTONE_PASSPHRASE; default: SEALSTONE_SEED",
    )
    .addOption(fromOption())
    .option("--reference <number>", "your number for the payment, below 2^53; needs a chain with the module statements")
    .option("--open", "open the payee's account in this asset if it has none; you pay the deposit")
    .option("--sealed", "encrypt the payment, so that nobody can read it before its position is final")
    .option("--prove", "wait a few more blocks, until the validators have certified the result")
    .option("--bridge <name>", "pay an account of the chain at the other end of this bridge, and wait for the proven result");
  withTrustOptions(bridges.withOptions(command)).action(
    async (amount: string | undefined, asset: string | undefined, options: PayOptions) => {
      ending.exitCode = await pay({ amount, asset }, options, bridges);
    },
  );
}

async function pay(
  words: { readonly amount: string | undefined; readonly asset: string | undefined },
  options: PayOptions,
  bridges: BridgePayments,
): Promise<number> {
  const amount = amountOf(words.amount, options);
  if (words.asset !== undefined && options.asset !== undefined)
    throw usageFailure("name the asset once: after the amount, or with --asset");
  const asset = words.asset ?? options.asset;
  const reference = integerOf(options.reference, { name: "--reference", min: 1, max: Number.MAX_SAFE_INTEGER, fallback: 0 }) || undefined;
  const to = await resolveAccount(options.to, { name: "--to", node: options.node });
  if (options.bridge !== undefined && reference !== undefined) throw usageFailure("a payment over a bridge carries no --reference");
  if (options.bridge !== undefined) return bridges.pay({ to, amount, asset }, { ...options, bridge: options.bridge });
  if ((options.valid ?? options.wait) !== undefined) throw usageFailure("--valid and --wait are for a payment with --bridge");
  const client = clientOf(options, await readSigner(options));
  const what =
    typeof amount === "string"
      ? `${amount} ${(await orFail(client.asset(asset))).symbol}`
      : `${amount} smallest units of ${asset === undefined ? "the fee asset" : asset.replace(/^\d+$/, "asset $&")}`;
  // Scripts rely on these defaults, and on the fee, which padding would raise.
  const { open = false, sealed = false, prove = false } = options;
  const { receipt, error } = await executed(client.pay({ to, amount, asset, reference, open, sealed, prove, padded: false }), {
    rejected: "liveness",
  });
  const text = `${error === undefined ? "Paid" : "Failed to pay"} ${what} to ${to}\n${describeReceipt(receipt)}`;
  const payment = { to, ...(await amountFieldsOf(client, amount, asset)), reference: reference ?? null };
  printResult({ ...receipt.status, hash: receipt.hash, proven: receipt.proven, ...payment }, { json: options.json, text });
  if (error === undefined) return EXIT_CODES.ok;
  warn(printable(error.message));
  return EXIT_CODES.usage;
}

/** `--amount` always counts smallest units, and the argument always whole ones, so that 2 and 2.0 never differ. */
function amountOf(decimal: string | undefined, { amount }: PayOptions): string | bigint {
  if (decimal !== undefined && amount !== undefined) throw usageFailure("give the amount once: as an argument, or with --amount");
  if (decimal !== undefined) {
    if (/^\d*\.?\d+$/.test(decimal)) return decimal;
    throw usageFailure(`the amount must be a decimal such as 12.50, with the asset as a separate word, not ${JSON.stringify(decimal)}`);
  }
  const example = "for whole units write: sealstone pay 12.50 USD --to ACCOUNT";
  if (amount === undefined) throw usageFailure(`no amount, and required option '--amount <units>' not specified; ${example}`);
  if (/^[1-9]\d{0,38}$/.test(amount)) return BigInt(amount);
  throw usageFailure(`--amount must be a whole number above 0, in the asset's smallest unit, not ${JSON.stringify(amount)}; ${example}`);
}

const PROOFS = { result: "result proven", inclusion: "inclusion proven; the result is the node's word", none: "as the node reports" };

function describeReceipt({ hash, height, proven, status }: Receipt): string {
  return formatTable([
    ["Transaction", hash],
    ["Block", `${height} (${status.lane === "sealed" ? "sealed, " : ""}${PROOFS[proven]})`],
  ]);
}
