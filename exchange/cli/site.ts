/** `sealstone site`: writes the static site through which a venue's customers trade (LG6). */

import type { Command } from "commander";
import { manualPath } from "../../command/paths.ts";
import { withTrustOptions } from "../../command/sdk/client.ts";
import { runSite } from "./site/run.ts";

export function addSite(program: Command): void {
  const command = program
    .command("site")
    .description(
      "Write the static site on which customers log in with a wallet or a passkey, deposit and trade. It takes the chain's terms from " +
        `--node, so name a node that you run. Run it again each day. See ${manualPath("exchange/docs/venue/site.md")}.`,
    )
    .argument("<directory>", "a new or empty one, or one that this command has written")
    .option("--venue <file>", "take the options below from the section `site` of this venue file")
    .option("--url <address>", "where the site is served; accounts are derived from it, so it can never change")
    .option("--nodes <addresses>", "the public nodes that the site uses, with commas between them (default: --node)")
    .option("--name <text>", "the name that customers see (default: the chain's)")
    .option("--colour <hex>", "the colour of links and buttons, such as 0b7a75")
    .option("--dark-colour <hex>", "the same in the dark scheme (default: --colour)")
    .option("--serve", "then serve it on this machine until Ctrl-C; --url then defaults to port 8000 of localhost");
  withTrustOptions(command).action(runSite);
}
