/** What a program needs of a local testnet: its default address, its funded accounts and its faucet. */

import "./codecs.ts";

import { sha256 } from "../crypto/hashes.ts";
import { assert } from "../types/assert.ts";
import { asciiBytes } from "../types/bytes.ts";
import type { Genesis } from "../types/genesis.ts";
import { faucetRoute } from "../types/rpc/faucet.ts";
import type { ResponseOf } from "../types/rpc/route.ts";
import type { Answer } from "./http.ts";
import { type Account, accountFromSeed } from "./keys.ts";
import { createRouteCaller, type RpcOptions } from "./route_caller.ts";

/** Where `sealstone testnet up` listens unless it is given a port. */
export const DEFAULT_URL = "http://127.0.0.1:8080";

/** Every testnet funds this many accounts. */
export const TESTNET_ACCOUNTS = 64;

/** The seed of a funded testnet account. It is public. Throws RangeError unless `index` is 0 to 63. */
export function testnetSeed(index: number): Uint8Array {
  if (!Number.isInteger(index) || index < 0 || index >= TESTNET_ACCOUNTS)
    throw new RangeError(`a testnet has the accounts 0 to ${TESTNET_ACCOUNTS - 1}, not ${index}`);
  return sha256(asciiBytes(`sealstone testnet account ${index}`));
}

/** A funded account that is the same on every testnet. Account 0 operates the markets. Anyone can sign for these accounts, so never send
 *  them real funds. Throws RangeError unless `index` is 0 to 63. */
export function testnetAccount(index: number): Account {
  const account = accountFromSeed(testnetSeed(index));
  assert(account !== undefined, "a hash has the length of a seed");
  return account;
}

/** TN22: only a chain whose genesis funds a public account is a testnet on which that account may be used. So is a consortium whose
 *  first validator has the key of the first one (OG8). */
export const isFundedBy = (genesis: Pick<Genesis, "balances"> & Partial<Genesis>, account: Pick<Account, "id">): boolean =>
  genesis.balances.some((balance) => balance.account === account.id) || genesis.validators?.[0]?.ed25519PublicKey === testnetAccount(0).id;

export interface FaucetRequest {
  /** 64 hex digits. */
  readonly account: string;
  /** A decimal in whole units, such as "12.5". Defaults to 1000. */
  readonly amount?: string | undefined;
  /** A symbol or an asset number. Defaults to every asset of the genesis. */
  readonly asset?: string | number | undefined;
}

export type FaucetReceipt = ResponseOf<typeof faucetRoute>;

/** The faucet follows its transfer for this long before it responds. */
export const FAUCET_WAIT_MS = 20_000;

/** Resolves when the transfer is executed. An address without a faucet fails with the code "notFound". */
export function requestFunds(
  node: RpcOptions,
  { account, amount, asset, signal }: FaucetRequest & { readonly signal?: AbortSignal | undefined },
): Promise<Answer<FaucetReceipt>> {
  const bytes = new TextEncoder().encode(JSON.stringify({ account, amount, asset: asset?.toString() }));
  return createRouteCaller(node)(faucetRoute, {}, { body: { contentType: "application/json", bytes }, waitMs: FAUCET_WAIT_MS, signal });
}
