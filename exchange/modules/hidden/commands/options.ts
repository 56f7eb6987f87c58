/** What the commands of hidden accounts share: their options, their client, and their exit codes. */

import type { Command } from "commander";
import { ClientError, type HiddenClient, type HiddenLimit, hidden } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import type { JsonChoice } from "../../../../command/result.ts";
import { clientOf, printable, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { readSigner, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { withSigner } from "../../../command/sdk/trading.ts";
import { hidden as api } from "../api.ts";

export interface Options extends SignerChoice, TrustChoice, JsonChoice {
  readonly rate?: string | undefined;
  readonly advanceMax?: string | undefined;
}

export const POOL = ["<pool>", "its number, or its market, such as ETH/USD"] as const;
export const RATE = ["--rate <percent>", "your public margin rate: 10%, 20% or 50% (default: as it is, or 20%)"] as const;

export const addSigned = (parent: Command, name: string, about: string): Command =>
  withTrustOptions(withSigner(parent.command(name).description(about)));

export const walletOf = async (options: Options): Promise<HiddenClient> => clientOf(options, await readSigner(options)).use(hidden).hidden;

/** As `sent`. What the wallet refuses before it signs is the user's to change, and no sign of a lying node. */
export function explained<T>(call: Promise<T>): Promise<T> {
  return sent(
    call.catch((error: unknown) => {
      const isRefused = error instanceof ClientError && error.type === "notSent" && Object.hasOwn(api.errors, error.reason);
      throw isRefused ? usageFailure(printable(error.message)) : error;
    }),
  );
}

/** Reads words such as: buy 2 3000 sell 1 3003. */
export function limitsOf(words: readonly string[]): HiddenLimit[] {
  const limits: HiddenLimit[] = [];
  for (let start = 0; start < words.length; start += 3) {
    const [word = "", size, price] = words.slice(start);
    const side = word.toLowerCase();
    if ((side !== "buy" && side !== "sell") || size === undefined || price === undefined)
      throw usageFailure(
        `write buy or sell, a size and a price, as in "buy 2 3000", not ${JSON.stringify(words.slice(start, start + 3).join(" "))}`,
      );
    limits.push({ side, size, price });
  }
  return limits;
}
