/** What commands that send a transaction have in common: the options of node and key, and the printed receipt. */

import type { Command } from "commander";
import type { Receipt } from "../../client/modules/interface.ts";
import { type JsonChoice, printResult } from "../result.ts";
import { type TrustChoice, withTrustOptions } from "./client.ts";
import { fromOption, type SignerChoice } from "./testnet_account.ts";

export type SendOptions = TrustChoice & SignerChoice & JsonChoice;

export const withSigner = (command: Command): Command =>
  withTrustOptions(command)
    .option("--seed-file <file>", "your key, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption());

export function printReceipt({ hash, height }: Receipt, what: string, { json }: JsonChoice, fields: object = {}): void {
  printResult({ ...fields, hash, height }, { json, text: `Block ${height}: ${what}`, pipe: "text" });
}
