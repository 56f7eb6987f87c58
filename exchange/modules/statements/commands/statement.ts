/** `sealstone statement watch`, `unwatch` and `show` (BR14, BR18). */

import type { Command } from "commander";
import { integerOf } from "../../../../command/options.ts";
import { formatTable, type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, orFail, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { fromOption, readSigner, resolveAccount, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { MOVEMENTS_MAX } from "../api.ts";
import { statements } from "../client/index.ts";

type Options = TrustChoice & JsonChoice & { readonly asset?: string };

export const ASSET_OPTION = ["--asset <asset>", "a symbol or a number; default: the fee asset"] as const;
const SHOWN = 50;
const PURPOSES = {
  watch: ["have the chain record each movement of your account, for a deposit", "is watched"],
  unwatch: ["end that and get the deposit back; earlier movements can then no longer be proven", "is no longer watched"],
} as const;

export function addStatement(statement: Command): void {
  for (const name of ["watch", "unwatch"] as const)
    withTrustOptions(statement.command(name))
      .description(PURPOSES[name][0])
      .option(...ASSET_OPTION)
      .option("--seed-file <file>", "your key, as `sealstone account create` makes it; default: SEALSTONE_SEED")
      .addOption(fromOption())
      .action(async (options: Options & SignerChoice) => {
        const client = clientOf(options, await readSigner(options)).use(statements);
        const { asset, symbol } = await orFail(client.asset(options.asset));
        const { hash, height } = await sent(client.statements[name](asset));
        const text = `Block ${height}: the account ${client.account} in ${symbol} ${PURPOSES[name][1]}`;
        printResult({ account: client.account, asset, hash, height }, { json: options.json, text, pipe: "text" });
      });
  withTrustOptions(statement.command("show"))
    .description("prove the movements of a watched account")
    .argument("<account>", "64 hex digits; on a testnet also an index")
    .option(...ASSET_OPTION)
    .option("--count <count>", `show the newest so many (default: ${SHOWN})`)
    .action((account: string, options: Options & { readonly count?: string }) => orFail(show(account, options)));
}

async function show(given: string, options: Options & { readonly count?: string }): Promise<void> {
  const count = integerOf(options.count, { name: "--count", min: 1, max: MOVEMENTS_MAX, fallback: SHOWN });
  const account = await resolveAccount(given, { name: "the account", node: options.node });
  const statement = await clientOf(options).use(statements).statements.read({ account, asset: options.asset });
  const { symbol, decimals = 0, height, fromMs, cutOffMs } = statement;
  const entries = statement.entries.slice(-count).map(({ event: _, ...entry }) => entry);
  const rows = entries.map((each) =>
    [each.sequence, timeText(each.timeMs), formatUnits(each.units, decimals), each.kind, each.reference ?? "-", each.counterparty].map(
      String,
    ),
  );
  const closing = formatUnits(statement.closing, decimals);
  const text = [
    ...(rows.length === 0
      ? []
      : [formatTable([["number", "time", "amount", "kind", "reference", "counterparty"], ...rows], { right: [0, 2] })]),
    `Movements proven from ${timeText(fromMs)} to block ${height}: ${statement.entries.length}. The posted balance is ${closing} ${symbol}.`,
  ].join("\n");
  const result = { account, symbol, height, fromMs, cutOffMs, closing, count: statement.entries.length, entries };
  printResult(result, { json: options.json, text, pipe: "text" });
}

const timeText = (ms: number): string => new Date(ms).toISOString();
