/** The client of the options commands, and the arguments that they share. */

import { options } from "../../../../client/index.ts";
import { commandsOf } from "../../../../command/sdk/command_table.ts";

export const { read, send, signerOf } = commandsOf((client) => client.use(options).options);

export const SERIES = { "<series>": "a symbol such as BTC-25DEC26-60000-C, or a market's number" } as const;
export const UNDERLYING = "such as BTC, or the symbol or number of a perpetual";
