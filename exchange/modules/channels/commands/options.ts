/** What the commands of channels share: their options, the store, and exit codes. */

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { type AmountView, ClientError } from "../../../../client/index.ts";
import { CommandFailure, type FailureCode, messageOf, usageFailure } from "../../../../command/failure.ts";
import type { JsonChoice } from "../../../../command/result.ts";
import { printable, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { fromOption, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { CHANNEL_ADVICE } from "../client/errors.ts";
import { type FileChannelStore, openChannelStore } from "../node/file_store.ts";

export type Choice = TrustChoice & JsonChoice & SignerChoice & { readonly store: string };

export const withSigner = (command: Command): Command =>
  withTrustOptions(command)
    .option("--seed-file <file>", "your key, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption());

export const withStore = (command: Command): Command =>
  withSigner(command).option("--store <file>", "keeps session keys and signed states; do not lose it", "channels.sqlite");

export const repeated = (value: string, earlier: readonly string[] = []): readonly string[] => [...earlier, value];

export const amountsText = (amounts: readonly AmountView[]): string => amounts.map(({ text }) => text).join(", ");

/** Runs `act` with the store open, and turns its errors into exit codes. */
export async function usingStore(
  { store: file }: Choice,
  { creates }: { readonly creates: boolean },
  act: (store: FileChannelStore) => Promise<void>,
): Promise<void> {
  if (!creates && !existsSync(file)) throw usageFailure(`there is no store ${JSON.stringify(file)}; name the channel's with --store`);
  let store: FileChannelStore;
  try {
    store = openChannelStore(file);
  } catch (error) {
    throw usageFailure(`${JSON.stringify(file)} cannot be used as a store of channels: ${messageOf(error)}`);
  }
  await explained(act(store)).finally(() => store.close());
}

const EXITS: Readonly<Record<string, FailureCode>> = {
  providerFailed: "environment",
  storeDamaged: "environment",
  notJoined: "liveness",
  chainUnseen: "liveness",
  unconfirmed: "liveness",
};

export const explained = (acting: Promise<void>): Promise<void> =>
  sent(
    acting.catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.receipt !== undefined || !Object.hasOwn(CHANNEL_ADVICE, error.reason)) throw error;
      throw new CommandFailure(EXITS[error.reason] ?? "usage", printable(`${error.reason}: ${error.message}`));
    }),
  );
