/** `sealstone feed remove`: the venue removes a feed that nothing uses (X334). */

import type { Command } from "commander";
import type { JsonChoice } from "../../../../command/result.ts";
import { clientOf, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import { oracles } from "../client/index.ts";

export function addFeedRemove(parent: Command): void {
  withTrustOptions(parent.command("remove"))
    .description("for the venue: remove a feed that nothing uses, or announce that")
    .argument("<feed>", "a symbol such as BTC/USD")
    .option("--seed-file <file>", "a key of the venue; default: SEALSTONE_SEED")
    .addOption(fromOption())
    .action(removeFeed);
}

async function removeFeed(symbol: string, options: TrustChoice & SignerChoice & JsonChoice): Promise<void> {
  const client = clientOf(options, await readSigner(options)).use(oracles).oracles;
  const governed = await sent(client.removeFeed(symbol, { prove: false }));
  reportGoverned(options, governed, ["removed", "the removal of"], `the feed ${symbol.toUpperCase()}`);
}
