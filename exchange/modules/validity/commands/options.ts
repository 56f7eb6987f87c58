/** The options that the commands of `sealstone private` share. */

import type { Command } from "commander";
import { integerOf } from "../../../../command/options.ts";
import { clientOf } from "../../../../command/sdk/client.ts";
import { type SendOptions, withSigner } from "../../../../command/sdk/sending.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import { ROLLUP_NUMBER_MAX } from "../api.ts";
import { type PrivateClient, privateTransfers } from "../client/index.ts";

export interface Options extends SendOptions {
  readonly rollup?: string;
}

export const ASSET = ["[asset]", "a symbol such as USD; needed if there are rollups of several"] as const;

/** Adds a signed command that concerns one rollup. */
export const addSigned = (parent: Command, name: string, about: string): Command =>
  withSigner(parent.command(name).description(about)).option("--rollup <number>", "needed if several carry the asset");

export const signerOf = async (options: SendOptions): Promise<PrivateClient> =>
  clientOf(options, await readSigner(options)).use(privateTransfers).private;

export const choiceOf = (asset: string | undefined, { rollup }: Options) => ({
  asset,
  rollup: integerOf(rollup, { name: "--rollup", min: 1, max: ROLLUP_NUMBER_MAX, fallback: 0 }) || undefined,
});
