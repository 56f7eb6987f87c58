/** `sealstone shards show`: the shards with their load and markets, or one subaccount's money on them. */

import type { Command } from "commander";
import { integerOf } from "../../../../command/options.ts";
import { formatTable, type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, orFail, printable, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { HUB } from "../../../../types/markets/root_limits.ts";
import { type ShardsView, shards } from "../../../client/shards/index.ts";

type Options = TrustChoice & JsonChoice & { readonly subaccount?: string };

export const subaccountOf = (text: string | undefined, name: string): number => integerOf(text, { name, min: 0, max: 65_535, fallback: 0 });

export function addShow(command: Command): void {
  withTrustOptions(command.command("show"))
    .description("list the shards with their load and markets, or an account's money on each")
    .argument("[account]", "an id, or the number of a testnet's account")
    .option("--subaccount <number>", "with an account (default: 0)")
    .action((account: string | undefined, options: Options) =>
      orFail(account === undefined ? showShards(options) : showFunds(account, options)),
    );
}

async function showShards(options: Options): Promise<void> {
  const { history: _, ...view } = await clientOf(options).use(shards).shards.status();
  const gasText = (gas: number): string => `${Math.round(gas)}`;
  const rows = view.shards.flatMap(({ recent, forecast }, shard) => {
    const markets = view.markets.filter((each) => each.shard === shard);
    const orders = markets.reduce((sum, each) => sum + each.orders, 0);
    return [
      [shard === HUB ? "0 (hub)" : `${shard}`, "", `${orders}`, gasText(recent), gasText(forecast)],
      ...markets.map((each) => [
        "",
        printable(`${each.symbol}${each.isMovable ? "" : " (stays)"}`),
        `${each.orders}`,
        gasText(each.recent),
        gasText(each.forecast),
      ]),
    ];
  });
  const table = formatTable([["shard", "market", "orders", "gas/s", "forecast"], ...rows], { right: [2, 3, 4] });
  const target = view.gasTarget === null ? [] : [`Prices rise when a shard uses more than ${view.gasTarget} gas/s.`];
  printResult(view, { json: options.json, text: [table, ...target, ...scheduleOf(view)].join("\n"), pipe: "text" });
}

function scheduleOf({ move, markets, timeMs, nextMs }: Omit<ShardsView, "history">): readonly string[] {
  const inText = (atMs: number): string => `in ${Math.max(0, Math.ceil((atMs - timeMs) / 1_000))} s`;
  if (move === null) return nextMs > timeMs ? [`The next move may be announced ${inText(nextMs)}.`] : [];
  const symbol = markets.find(({ market }) => market === move.market)?.symbol ?? `Market ${move.market}`;
  return [printable(`${symbol} moves from shard ${move.from} to ${move.to} ${inText(move.atMs)}.`)];
}

async function showFunds(name: string, options: Options): Promise<void> {
  const subaccount = subaccountOf(options.subaccount, "--subaccount");
  const account = await resolveAccount(name, { name: "the account", node: options.node });
  const holdings = await clientOf(options).use(shards).shards.balances({ account, subaccount });
  const rows = holdings.map(({ shard, symbol, free, reserved }) => [`${shard}`, printable(symbol), free, reserved]);
  const table = formatTable([["shard", "asset", "free", "reserved"], ...rows], { right: [2, 3] });
  printResult({ holdings }, { json: options.json, text: rows.length === 0 ? "The subaccount holds nothing." : table, pipe: "text" });
}
