/** `sealstone shards transfer` and `move`: money (SH4) and markets (SH5) go to another shard. Decimal orders fetch their money
 *  by themselves (SH24), so a transfer is for quotes, and to save that time. */

import type { Command } from "commander";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { clientOf, orFail, printable, sent } from "../../../../command/sdk/client.ts";
import { printReceipt, type SendOptions, withSigner } from "../../../../command/sdk/sending.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import { HUB, SHARDS_MAX } from "../../../../types/markets/root_limits.ts";
import { shards } from "../../../client/shards/index.ts";
import { subaccountOf } from "./show.ts";

type TransferOptions = SendOptions & Partial<Readonly<Record<"source" | "to" | "subaccount" | "toSubaccount", string>>>;

const shardOf = (text: string | undefined, name: string): number => integerOf(text, { name, min: 0, max: SHARDS_MAX - 1, fallback: HUB });
const signingClientOf = async (options: SendOptions) => clientOf(options, await readSigner(options)).use(shards).shards;

export function addTransfer(command: Command): void {
  withSigner(command.command("transfer"))
    .description("move free money of your subaccount from one shard to another")
    .argument("<amount>", "a decimal in whole units, such as 500")
    .argument("<asset>", "a symbol such as USD, or a number")
    .requiredOption("--to <shard>", "the shard that gets it")
    .option("--source <shard>", "the shard that has it (default: 0, the hub)")
    .option("--subaccount <number>", "the subaccount that pays (default: 0)")
    .option("--to-subaccount <number>", "another of your subaccounts that gets it")
    .action(async (amount: string, asset: string, options: TransferOptions) => {
      const route = { from: shardOf(options.source, "--source"), to: shardOf(options.to, "--to") };
      const subaccount = subaccountOf(options.subaccount, "--subaccount");
      const toSubaccount = options.toSubaccount === undefined ? undefined : subaccountOf(options.toSubaccount, "--to-subaccount");
      const receipt = await sent((await signingClientOf(options)).transfer({ amount, asset, ...route, subaccount, toSubaccount }));
      printReceipt(receipt, `transferred ${amount} ${asset} from shard ${route.from} to ${route.to}`, options, {
        ...route,
        amount: `${amount} ${asset}`,
      });
    });
}

export function addMove(command: Command): void {
  withSigner(command.command("move"))
    .description("for the venue and the planner: move a market to another shard, with its orders")
    .argument("<market>", "a symbol such as ETH/USD, or a number")
    .requiredOption("--to <shard>", "the target; 0 is the hub")
    .option("--no-wait", "end when the move is announced")
    .action(move);
}

async function move(market: string, options: SendOptions & { readonly to: string; readonly wait: boolean }): Promise<void> {
  const to = shardOf(options.to, "--to");
  const { symbol, receipt, outcome } = await sent((await signingClientOf(options)).move({ market, to }));
  if (!options.wait) return printReceipt(receipt, printable(`${symbol} will move to shard ${to}`), options, { symbol, to });
  const ended = await orFail(outcome());
  if (!ended.isMoved)
    throw usageFailure(printable(`the move of ${symbol} was dropped in block ${ended.height} (${ended.reason}); it trades as before`));
  const { height, from, orders } = ended;
  const lost = ended.ended === 0 ? "" : `; ${ended.ended} could not rest there, and their money is free on shard ${to}`;
  const text = `${symbol} moved from shard ${from} to ${to} with ${orders} order${orders === 1 ? "" : "s"}${lost}`;
  printReceipt({ ...receipt, height }, printable(text), options, { symbol, from, to, orders, ended: ended.ended });
}
