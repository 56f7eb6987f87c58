/** A user's account: an Ed25519 key pair, identified by its public key. The seed stays in memory and is never exposed. */

import { ed25519PublicKeyOf } from "../crypto/ed25519_noble.ts";
import { toHex } from "../types/bytes.ts";
import { type AccountId, parseHash } from "../types/ids.ts";
import { signerOfSeed } from "./runtime_ed25519.ts";

export interface Account {
  readonly id: AccountId;
  /** Ed25519 over `message`, 64 bytes. */
  sign(message: Uint8Array): Uint8Array;
}

const SEED_BYTES = 32;

/** The account of a 32-byte seed (RFC 8032 private key); undefined for another length. */
export function accountFromSeed(seed: Uint8Array): Account | undefined {
  if (seed.length !== SEED_BYTES) return undefined;
  const own = new Uint8Array(seed);
  return { id: toHex<AccountId>(ed25519PublicKeyOf(own)), sign: signerOfSeed(own) };
}

/** A seed for a new account. Whoever has it can spend; store it encrypted. */
export function generateSeed(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(SEED_BYTES));
}

/** Reads an account id, chain id or hash: 64 hex digits in either case, with or without `0x`. Undefined for anything else. */
export function parseId<Id extends string = AccountId>(text: string): Id | undefined {
  return typeof text === "string" ? parseHash<Id>(text.trim().toLowerCase().replace(/^0x/, "")) : undefined;
}
