/** The text of a testnet's `accounts.json`. */

import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { toHex } from "../../types/bytes.ts";
import type { FundedAccount } from "../load/transactions.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT } from "./parameters.ts";

export function accountsJson(issuer: FundedAccount, accounts: readonly FundedAccount[]): string {
  const row = ({ account, seed }: FundedAccount) => ({ account, seed: toHex(seed) });
  const funded = { asset: FEE_ASSET, amount: PREFUNDED_AMOUNT.toString(), accounts: accounts.map(row) };
  return `${JSON.stringify({ issuer: row(issuer), ...funded }, undefined, 2)}\n`;
}

/** A consortium has only the nodes' own accounts. */
export function membersJson(keys: readonly { readonly ed25519Seed: Uint8Array }[]): string {
  const accounts = keys.map(({ ed25519Seed: seed }) => ({ account: toHex(ed25519PublicKeyOf(seed)), seed: toHex(seed) }));
  return `${JSON.stringify({ accounts }, undefined, 2)}\n`;
}
