/** What the commands of margin share: their options, their client, and how they print a receipt. */

import type { Command } from "commander";
import { type MarginClient, margin, type Receipt } from "../../../client/index.ts";
import { clientOf, type TrustChoice } from "../../../node/cli/client.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { readSigner, resolveAccount, type SignerChoice } from "../../../node/cli/testnet_account.ts";
import { print, withSigner } from "../../../node/cli/trading.ts";
import { integerOf } from "../../../node/command/options.ts";
import type { JsonChoice } from "../../../node/command/result.ts";
import { MARGIN_SUBACCOUNT } from "../client/terms.ts";

export interface Options extends SignerChoice, TrustChoice, JsonChoice {
  readonly subaccount?: string;
}

export const MARKET = ["<market>", "a symbol such as BTC-PERP, or a number"] as const;
export const ACCOUNT = ["[account]", "64 hex digits, or on a testnet an index; default: yours"] as const;

export const withAccount = (command: Command): Command =>
  withSigner(command).option("--subaccount <number>", `the margin account; default: ${MARGIN_SUBACCOUNT}, since 0 is for spot orders`);

/** Adds a command that concerns one margin account. */
export const addOwn = (parent: Command, name: string, about: string): Command =>
  withAccount(parent.command(name).description(about)).addOption(nodeOption());

export const subaccountIn = (text: string | undefined, name: string, fallback = MARGIN_SUBACCOUNT): number =>
  integerOf(text, { name, min: 0, max: 65_535, fallback });

export const readerOf = (options: Options): MarginClient => clientOf(options).use(margin).margin;
export const signerOf = async (options: Options): Promise<MarginClient> => clientOf(options, await readSigner(options)).use(margin).margin;

/** The options that every sending call gets. */
export const own = (options: Options) => ({ subaccount: subaccountIn(options.subaccount, "--subaccount"), prove: false });

/** A client, and the margin account that it is to read: the named one, or else the signer's. */
export async function accountToRead(account: string | undefined, options: Options) {
  const subaccount = subaccountIn(options.subaccount, "--subaccount");
  if (account === undefined) return { client: await signerOf(options), id: { subaccount } };
  const owner = await resolveAccount(account, { name: "the account", node: options.node });
  return { client: readerOf(options), id: { owner, subaccount } };
}

export function report(options: Options, { hash, height }: Receipt, text: string, fields: object = {}): void {
  print(options, { ...fields, hash, height }, `Block ${height}: ${text}`);
}
