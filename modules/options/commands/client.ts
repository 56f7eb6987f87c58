/** The clients of the options commands. */

import { type OptionsClient, options } from "../../../client/index.ts";
import { clientOf } from "../../../node/cli/client.ts";
import { readSigner, resolveAccount } from "../../../node/cli/testnet_account.ts";
import type { Options } from "../../margin/commands/options.ts";

export const SERIES = ["<series>", "a symbol such as BTC-25DEC26-60000-C, or a market's number"] as const;
export const UNDERLYING = "such as BTC, or the symbol or number of a perpetual";

export const readerOf = (given: Options): OptionsClient => clientOf(given).use(options).options;
export const signerOf = async (given: Options): Promise<OptionsClient> => clientOf(given, await readSigner(given)).use(options).options;

/** A client, and the owner that it is to read: the named one, or undefined for the signer. */
export async function ownerToRead(account: string | undefined, given: Options) {
  if (account === undefined) return { client: await signerOf(given), owner: undefined };
  return { client: readerOf(given), owner: await resolveAccount(account, { name: "the account", node: given.node }) };
}
