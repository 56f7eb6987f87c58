/** A user's account: an Ed25519 key pair, identified by its first public key. The seed stays in memory and is never exposed. */

import { ed25519PublicKeyOf, hedgedSignerOf } from "../crypto/ed25519_noble.ts";
import { hedgeOf } from "../crypto/sealing/hedge.ts";
import { fromHex, toHex } from "../types/bytes.ts";
import { type AccountId, parseHash } from "../types/ids.ts";
import { signerOfSeed } from "./runtime_ed25519.ts";

export interface Account {
  readonly id: AccountId;
  /** The key that signs, if the account has changed it. */
  readonly signingKey?: AccountId | undefined;
  /** As in `Signer`. */
  readonly earlierKeys?: readonly Account[] | undefined;
  /** Ed25519 over `message`, 64 bytes. */
  sign(message: Uint8Array): Uint8Array;
  /** A pseudorandom function under a secret of the account, with 64 bytes of output. With it, an encrypted transaction stays secret even
   *  if the random number generator is predictable. */
  readonly hedge?: ((input: Uint8Array) => Uint8Array) | undefined;
}

const SEED_BYTES = 32;

/** Keyed by the function, so that a copy of an account with a `sign` of the caller's own is never bypassed. */
const hedgedForms = new WeakMap<object, Account["sign"]>();

/** CL20: the account with signatures that differ each time. Undefined unless its `sign` is that of `accountFromSeed`. */
export function withRandomSignatures<Given extends { readonly sign: object }>(account: Given): Given | undefined {
  const sign = hedgedForms.get(account.sign);
  return sign && { ...account, sign };
}

/** The account of a 32-byte seed (RFC 8032 private key); undefined for another length. */
export function accountFromSeed(seed: Uint8Array): Account | undefined {
  if (seed.length !== SEED_BYTES) return undefined;
  const own = new Uint8Array(seed);
  const sign = signerOfSeed(own);
  hedgedForms.set(
    sign,
    hedgedSignerOf(own, (length) => crypto.getRandomValues(new Uint8Array(length))),
  );
  return { id: toHex<AccountId>(ed25519PublicKeyOf(own)), sign, hedge: hedgeOf(own) };
}

/** A seed, and the account for which it signs. Without `account`, the seed's public key is the id. */
export interface RecoveryKey {
  readonly seed: Uint8Array;
  readonly account?: AccountId | undefined;
  /** The seeds that the account has had before, which still read its private accounts. They count only with a changed key. */
  readonly earlierSeeds?: readonly Uint8Array[] | undefined;
}

/** The text that `createClient` and `--seed-file` take: the seed in hex, and for an account that has changed its key `SEED:ACCOUNT`.
 *  Earlier seeds follow, each behind a colon. */
export const formatRecoveryKey = ({ seed, account, earlierSeeds = [] }: RecoveryKey): string =>
  account === undefined || account === accountFromSeed(seed)?.id
    ? toHex(seed)
    : [toHex(seed), account, ...earlierSeeds.map((each) => toHex(each))].join(":");

/** AK7: undefined for any other text. */
export function parseRecoveryKey(text: string): RecoveryKey | undefined {
  const parts = text.split(":").map((part) => parseId(part));
  if (parts.includes(undefined)) return undefined;
  const [seed, account, ...earlier] = parts as [string, ...AccountId[]];
  return { seed: fromHex(seed), account, ...(earlier.length > 0 && { earlierSeeds: earlier.map(fromHex) }) };
}

export function accountOfRecoveryKey(key: RecoveryKey | undefined): Account | undefined {
  const own = key && accountFromSeed(key.seed);
  if (own === undefined || key?.account === undefined) return own;
  return { ...own, id: key.account, signingKey: own.id, earlierKeys: key.earlierSeeds?.flatMap((seed) => accountFromSeed(seed) ?? []) };
}

/** A seed for a new account. Whoever has it can spend; store it encrypted. */
export function generateSeed(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(SEED_BYTES));
}

/** Reads an account id, chain id or hash: 64 hex digits in either case, with or without `0x`. Undefined for anything else. */
export function parseId<Id extends string = AccountId>(text: string): Id | undefined {
  return typeof text === "string" ? parseHash<Id>(text.trim().toLowerCase().replace(/^0x/, "")) : undefined;
}
