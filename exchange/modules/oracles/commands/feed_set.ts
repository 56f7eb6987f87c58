/** `sealstone feed set`: the venue announces a new feed, or other reporters or another jump limit for one (X88). */

import type { Command } from "commander";
import { integerOf } from "../../../../command/options.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { fromOption, readSigner, resolveAccount, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { oracles } from "../client/index.ts";
import { FEED_DECIMALS_MAX, REPORTERS_MAX, REPORTERS_MIN } from "../wire/feeds.ts";

type Options = TrustChoice &
  SignerChoice &
  JsonChoice &
  Readonly<Partial<Record<"decimals" | "jumpLimit", string>>> & { readonly reporters: string };

export function addFeedSet(parent: Command): void {
  withTrustOptions(parent.command("set"))
    .description("for the venue: open a feed, or set its reporters or jump limit, or announce that")
    .argument("<feed>", "a symbol such as BTC/USD")
    .option("--decimals <digits>", `of its prices, from 0 to ${FEED_DECIMALS_MAX}; a new feed needs it`)
    .requiredOption("--reporters <accounts>", `all ${REPORTERS_MIN} to ${REPORTERS_MAX} accounts, with commas between them`)
    .option("--jump-limit <percent>", "a larger move waits two seconds for confirmation; default: the present one, or 5%")
    .option("--seed-file <file>", "a key of the venue, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption())
    .action(setFeed);
}

async function setFeed(symbol: string, options: Options): Promise<void> {
  const { node, jumpLimit, json } = options;
  const range = { name: "--decimals", min: 0, max: FEED_DECIMALS_MAX, fallback: 0 };
  const decimals = options.decimals === undefined ? undefined : integerOf(options.decimals, range);
  const named = options.reporters.split(",").map((text) => resolveAccount(text.trim(), { name: "--reporters", node }));
  const reporters = await Promise.all(named);
  const client = clientOf(options, await readSigner(options)).use(oracles).oracles;
  const { receipt, ...governed } = await sent(client.setFeed({ symbol, decimals, reporters, jumpLimit }, { prove: false }));
  const announcement = governed.announcement?.announcement;
  const feed = `the feed ${symbol.toUpperCase()}`;
  const what = announcement === undefined ? `set ${feed}` : `announced ${feed} as number ${announcement}; see: sealstone venue show`;
  const text = `Block ${receipt.height}: ${what}`;
  printResult({ announcement: announcement ?? null, hash: receipt.hash, height: receipt.height }, { json, text, pipe: "text" });
}
