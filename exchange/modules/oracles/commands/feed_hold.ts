/** `sealstone feed hold`: the guardian keeps a far jump from becoming the index (X282). */

import type { Command } from "commander";
import { durationOf, formatDuration } from "../../../../command/duration.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { oracles } from "../client/index.ts";
import { HOLD_SECONDS_MAX } from "../wire/feeds.ts";

export function addFeedHold(parent: Command): void {
  withTrustOptions(parent.command("hold"))
    .description("for the guardian: let no far jump become a feed's index for a time")
    .argument("<feed>", "a symbol such as BTC/USD")
    .argument("<time>", "at most 3d; 0 ends a hold")
    .option("--seed-file <file>", "the guardian's key; default: SEALSTONE_SEED")
    .addOption(fromOption())
    .action(hold);
}

async function hold(symbol: string, time: string, options: TrustChoice & SignerChoice & JsonChoice): Promise<void> {
  const holdMs = durationOf(time, { name: "the time", plainUnit: "s", minMs: 0, maxMs: 1_000 * HOLD_SECONDS_MAX });
  const client = clientOf(options, await readSigner(options)).use(oracles).oracles;
  const { hash, height } = await sent(client.hold({ symbol, seconds: holdMs / 1_000 }, { prove: false }));
  const feed = symbol.toUpperCase();
  const what = holdMs === 0 ? `ended the hold on ${feed}` : `held ${feed} for ${formatDuration(holdMs)}`;
  printResult({ hash, height }, { json: options.json, text: `Block ${height}: ${what}`, pipe: "text" });
}
