/** What the commands of margin share: their client, and the options that name a margin account. */

import { margin } from "../../../../client/index.ts";
import { integer, NODE, SIGNER } from "../../../../command/sdk/command_input.ts";
import { commandsOf } from "../../../../command/sdk/command_table.ts";
import { MARGIN_SUBACCOUNT } from "../client/terms.ts";

export const { read, send, readerOf, signerOf } = commandsOf((client) => client.use(margin).margin);

export const subaccountNumber = integer(0, 65_535);

export const MARKET = { "<market>": "a symbol such as BTC-PERP, or a number" } as const;
export const SUBACCOUNT = {
  "--subaccount <number>": {
    about: `the margin account; default: ${MARGIN_SUBACCOUNT}, or the one that the product has to itself`,
    parse: subaccountNumber,
  },
} as const;
export const PURPOSE = "perpetuals, options, collateral, or a perpetual's symbol";
export const FOR = { "--for <product>": `choose the margin account by what it is for: ${PURPOSE}` } as const;
/** The options of a command that concerns one margin account. */
export const OWN = { ...SIGNER, ...SUBACCOUNT, ...NODE } as const;
