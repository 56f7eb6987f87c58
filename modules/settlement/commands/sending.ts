/** What the commands of settlement that send a transaction have in common. */

import type { Command } from "commander";
import type { Receipt } from "../../../client/modules/interface.ts";
import { clientOf, type TrustChoice, withTrustOptions } from "../../../node/cli/client.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../node/cli/testnet_account.ts";
import { type JsonChoice, printResult } from "../../../node/command/result.ts";
import { type SettlementClient, settlement } from "../client/index.ts";

export type SendOptions = TrustChoice & SignerChoice & JsonChoice;

export const withSigner = (command: Command): Command =>
  withTrustOptions(command)
    .option("--seed-file <file>", "your key, as `sealstone keys` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption());

export const signingClientOf = async (options: SendOptions): Promise<SettlementClient> =>
  clientOf(options, await readSigner(options)).use(settlement).settlement;

export function printReceipt({ hash, height }: Receipt, what: string, { json }: JsonChoice, fields: object = {}): void {
  printResult({ ...fields, hash, height }, { json, text: `Block ${height}: ${what}`, pipe: "text" });
}

export const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");
