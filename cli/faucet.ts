/** `sealstone account faucet`: funds an account on a testnet. */

import process from "node:process";
import type { Command } from "commander";
import { requestFunds } from "../client/testnet.ts";
import { CommandFailure, usageFailure } from "../command/failure.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import { readAccount } from "../command/sdk/account.ts";
import { answered, baseUrlOf, type NodeChoice, nameOf, nodeOption, REQUEST_DEADLINE_MS } from "../command/sdk/node_option.ts";
import { resolveAccount } from "../command/sdk/testnet_account.ts";
import { FAUCET_AMOUNT } from "../types/rpc/faucet.ts";

interface FaucetOptions extends NodeChoice, JsonChoice {
  readonly to?: string;
  readonly seedFile?: string;
}

export function addFaucet(parent: Command): void {
  parent
    .command("faucet")
    .description("send test funds to an account on a testnet, and open the account if needed")
    .argument("[account]", "who gets them, as 64 hex digits; leave it out with --to, --seed-file or SEALSTONE_SEED")
    .argument("[amount]", `a decimal in whole units, at most ${FAUCET_AMOUNT.max} (${FAUCET_AMOUNT.default})`)
    .argument("[asset]", "a symbol or a number (every asset of the testnet)")
    .option("--to <account>", "the account, as for pay")
    .option("--seed-file <file>", "your own account, as `sealstone account create` makes it (otherwise SEALSTONE_SEED)")
    .addOption(nodeOption())
    .action(async (_account: unknown, _amount: unknown, _asset: unknown, options: FaucetOptions, { args }: Command) => {
      const receipt = await fund(args, options);
      const amounts = receipt.sent.map(({ amount, symbol }) => `${amount} ${symbol}`).join(", ");
      printResult(receipt, { json: options.json, pipe: "text", text: `Sent ${amounts} to ${receipt.account} at height ${receipt.height}` });
    });
}

/** A first word that is no amount names the account. */
async function fund(words: readonly string[], options: FaucetOptions) {
  const { node, to, seedFile } = options;
  const hasAccount = words[0] !== undefined && !/^-?[\d.,]{1,40}$/.test(words[0]);
  const [named = to, amount, asset, ...more] = hasAccount ? words : [undefined, ...words];
  if (more.length > 0 || [hasAccount, to !== undefined, seedFile !== undefined].filter(Boolean).length > 1)
    throw usageFailure("name the account once, then the amount and the asset: faucet ACCOUNT 12.5 ETH");
  if (named === undefined && seedFile === undefined && process.env.SEALSTONE_SEED === undefined)
    throw usageFailure("which account? Give its 64 hex digits, or its --seed-file");
  const account = named === undefined ? (await readAccount(seedFile)).id : await resolveAccount(named, { name: "the payee", node });
  const answer = await requestFunds({ baseUrl: baseUrlOf(node), deadlineMs: REQUEST_DEADLINE_MS }, { account, amount, asset });
  const failure = answer.ok ? undefined : answer.failure;
  if (failure?.type === "unreachable")
    throw new CommandFailure("environment", `nothing answers at ${nameOf(node)}; start a testnet with "sealstone testnet up"`);
  if (failure?.type === "refused" && failure.code === "notExecuted") throw new CommandFailure("liveness", failure.message);
  if (failure?.type === "refused" && [404, 405].includes(failure.httpStatus))
    throw usageFailure(`${nameOf(node)} has no faucet; a testnet with accounts has one at the address that "sealstone testnet up" prints`);
  return answered(answer, options);
}
