/** The development chain of `testnet up` and `startTestnet`, and the symbols of a testnet's assets.
 *
 *  TN20 Its genesis depends only on the testnet's name and options, so every start has the same accounts and the same chain id. The name
 *  takes part so that two testnets that run side by side never share a validator key. */

import { createHash } from "node:crypto";
import { TESTNET_ACCOUNTS, testnetSeed } from "../../client/testnet.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { withSymbols } from "../../node/config/template_symbols.ts";
import { symbols } from "../../types/assets/symbols.ts";
import { toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { FIRST_NONCE, type FundedAccount } from "../load/transactions.ts";
import { FEE_ASSET } from "./parameters.ts";

/** Assets after the fee asset that the chain has even without markets. */
export const DEV_EXTRA_ASSETS = 2;

/** By asset, from the fee asset on. There is one for each market that `markets:count` can open. */
const SYMBOLS = "USD ETH BTC SOL AVAX LINK DOT ATOM ADA XRP LTC UNI ARB OP NEAR APT SUI".split(" ");

export const testnetSymbolOf = (asset: number): string | undefined => SYMBOLS[asset - FEE_ASSET];

/** The accounts that users sign with. The testnet's own workload never uses them, except that account 0 opens the markets.
 *  TN22: commands recognise a development chain by their balances in its genesis. */
export function createDevAccounts(): readonly FundedAccount[] {
  return Array.from({ length: TESTNET_ACCOUNTS }, (_, index) => {
    const seed = testnetSeed(index);
    return { seed, account: toHex<AccountId>(ed25519PublicKeyOf(seed)), firstNonce: FIRST_NONCE };
  });
}

/** Returns a function that gives the same sequence of 32-byte seeds for the same name. They are no secret. */
export function createDevSeeds(name: string): () => Uint8Array {
  let count = 0;
  return () => new Uint8Array(createHash("sha256").update(`sealstone testnet ${name} seed ${count++}`).digest());
}

/** Adds the symbols module to a genesis plan, unless `--module` has put it there. `registrar` may name further assets. */
export function withTestnetSymbols(
  plan: UpgradePlan | undefined,
  { assets, registrar }: Pick<Genesis, "assets"> & { readonly registrar: AccountId },
): UpgradePlan {
  if (plan?.modules.some(({ id }) => id === symbols.id) === true) return plan;
  const named = assets.slice(0, SYMBOLS.length).map(({ asset }) => ({ asset, symbol: testnetSymbolOf(asset) ?? "" }));
  return withSymbols(plan, { registrar, assets: named });
}
