/** `sealstone feed decimals`: the venue changes the decimals of a feed that is in use (X276). */

import type { Command } from "commander";
import { integerOf } from "../../../../command/options.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { governedText } from "../../venue/commands/governed.ts";
import { oracles } from "../client/index.ts";
import { FEED_DECIMALS_MAX } from "../wire/feeds.ts";

export function addFeedDecimals(parent: Command): void {
  withTrustOptions(parent.command("decimals"))
    .description("for the venue: change the decimals of a feed, or announce that")
    .argument("<feed>", "a symbol such as BTC/USD")
    .argument("<digits>", `from 0 to ${FEED_DECIMALS_MAX}`)
    .option("--seed-file <file>", "a key of the venue; default: SEALSTONE_SEED")
    .addOption(fromOption())
    .action(setDecimals);
}

async function setDecimals(symbol: string, digits: string, options: TrustChoice & SignerChoice & JsonChoice): Promise<void> {
  const decimals = integerOf(digits, { name: "the digits", min: 0, max: FEED_DECIMALS_MAX, fallback: 0 });
  const client = clientOf(options, await readSigner(options)).use(oracles).oracles;
  const governed = await sent(client.setDecimals({ symbol, decimals }, { prove: false }));
  const { hash, height } = governed.receipt;
  const text = `Block ${height}: ${governedText(governed, ["changed", "a change of"], `the decimals of ${symbol.toUpperCase()} to ${decimals}`)}`;
  printResult({ announcement: governed.announcement?.announcement ?? null, hash, height }, { json: options.json, text, pipe: "text" });
}
