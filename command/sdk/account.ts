/** Accounts on the command line: the signing account, and accounts given as arguments. */

import process from "node:process";
import type { AccountStatus } from "../../client/answers.ts";
import { type Account, accountFromSeed, accountOfRecoveryKey, parseId, parseRecoveryKey, type RecoveryKey } from "../../client/keys.ts";
import { readPassphrase } from "../../node/config/passphrase.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { assert } from "../../types/assert.ts";
import { type AccountId, Height } from "../../types/ids.ts";
import { usageFailure } from "../failure.ts";
import { warn } from "./outcome.ts";

const EXPIRES_AFTER_HEIGHTS = 300;
const PASSPHRASE_ENV = "SEALSTONE_PASSPHRASE";

/** 64 hex digits in either case, with or without `0x`. */
export const parseAccount = (text: string): AccountId | undefined => parseId(text);

/** The account of a seed file or of a node's key file, or of SEALSTONE_SEED where none is named. Throws CommandFailure "usage". */
export async function readAccount(seedFile: string | undefined): Promise<Account> {
  const account = accountOfRecoveryKey(await readKey(seedFile));
  assert(account !== undefined, "a key that was read has a seed of 32 bytes");
  return account;
}

/** The key of that account, for a command that signs too often for the SDK's portable code. */
export async function readKey(seedFile: string | undefined): Promise<RecoveryKey> {
  const text = seedFile === undefined ? process.env.SEALSTONE_SEED : await readTextFile(seedFile, "seed");
  if (text === undefined)
    throw usageFailure("whose account? Name its file with --seed-file, or set SEALSTONE_SEED; on a testnet, --from 0 will do");
  const key = parseRecoveryKey(text);
  if (key !== undefined) return key;
  if (seedFile !== undefined && text.includes('"xchacha20poly1305"')) return { seed: await seedOfKeyFile(seedFile) };
  const other = seedFile === undefined ? "" : ", or be the encrypted key file that `sealstone validator keygen --out` writes";
  throw usageFailure(
    `${seedFile ?? "SEALSTONE_SEED"} must hold a seed as 64 hex digits, as \`sealstone account create --out\` writes it${other}`,
  );
}

async function seedOfKeyFile(path: string): Promise<Uint8Array> {
  if (process.env[PASSPHRASE_ENV] === undefined)
    throw usageFailure(`${path} is an encrypted key file; set ${PASSPHRASE_ENV} to its passphrase to sign with its account`);
  // Loaded only here, because it needs native addons.
  const { readKeyFile } = await import("../../node/config/key_store.ts");
  return (await readKeyFile(path, await readPassphrase(PASSPHRASE_ENV, undefined), warn)).ed25519Seed;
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
