/** Accounts on the command line: the signing account, and accounts given as arguments. */

import process from "node:process";
import { type Account, type AccountStatus, accountFromSeed } from "../../client/index.ts";
import { assert } from "../../types/assert.ts";
import { fromHex } from "../../types/bytes.ts";
import { type AccountId, Height, parseHash } from "../../types/ids.ts";
import { usageFailure } from "../command/failure.ts";
import { readTextFile } from "../config/text_file.ts";

const EXPIRES_AFTER_HEIGHTS = 300;

/** 64 hex digits in either case, with or without `0x`. */
export const parseAccount = (text: string): AccountId | undefined => parseHash<AccountId>(text.toLowerCase().replace(/^0x/, ""));

/** The account of a seed file, or of SEALSTONE_SEED where none is named. Throws CommandFailure "usage". */
export async function readAccount(seedFile: string | undefined): Promise<Account> {
  const text = seedFile === undefined ? process.env.SEALSTONE_SEED : await readTextFile(seedFile, "seed");
  if (text === undefined)
    throw usageFailure("whose account? Name its file with --seed-file, or set SEALSTONE_SEED; on a testnet, --from 0 will do");
  const digits = parseAccount(text.trim());
  if (digits === undefined) throw usageFailure(`${seedFile ?? "SEALSTONE_SEED"} must hold a seed as 64 hex digits`);
  return accountOfKeys({ ed25519Seed: fromHex(digits) });
}

export function accountOfKeys({ ed25519Seed }: { readonly ed25519Seed: Uint8Array }): Account {
  const account = accountFromSeed(ed25519Seed);
  assert(account !== undefined, "a seed has 32 bytes");
  return account;
}

/** Returns a nonce above all that the account has used, and the expiry height for a command's transaction. */
export function nextEnvelope({ nonces }: Pick<AccountStatus, "nonces">, finalHeight: Height) {
  const { base, used } = nonces ?? { base: 0, used: [] };
  return { nonce: (used.at(-1) ?? base - 1) + 1, expiryHeight: Height.plus(finalHeight, EXPIRES_AFTER_HEIGHTS) };
}
