/** Checks that the markets' money is conserved: the subaccounts' holdings equal the vault's balance. All are proven against one
 *  certified state, so no validator is trusted. */

import { verifyAccount } from "../../../../../client/account_proof.ts";
import { isNotFound } from "../../../../../client/http.ts";
import { Unreadable } from "../../../../../testnet/modules/checks.ts";
import type { TrustOf } from "../../../../../testnet/network/chain_trust.ts";
import { MARKETS_ACCOUNT } from "../../../../../types/markets/parameters.ts";
import type { SubaccountId } from "../../../../../types/markets/terms.ts";
import { verifyHoldings } from "../../../../client/market_proof.ts";
import type { ExchangeRpc } from "../../../../client/market_rpc.ts";

const ATTEMPTS = 60;
const PAUSE_MS = 250;

export interface MarketBooks {
  readonly subaccounts: readonly SubaccountId[];
  /** A scaled base unit of each must be its smallest unit. */
  readonly assets: readonly number[];
  readonly trustOf: TrustOf;
}

export interface AssetSums {
  readonly asset: number;
  /** By the subaccounts. */
  readonly held: bigint;
  readonly vault: bigint;
}

/** A node that hides a subaccount can only lower `held`. Throws Unreadable if the proofs cannot be had for one state. */
export async function proveSums(rpc: Pick<ExchangeRpc, "subaccount" | "account">, books: MarketBooks): Promise<readonly AssetSums[]> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const sums = await readSums(rpc, books);
    if (sums !== undefined) return sums;
    // The chain advanced during the reads, and all proofs must be of one state.
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
  throw new Unreadable("the holdings could not be proven against one state");
}

/** Throws Unreadable if subaccounts that the run does not know may hold what is missing. */
export function findImbalance(sums: readonly AssetSums[], { knowsAll }: { readonly knowsAll: boolean }): string | undefined {
  const wrong = sums.find(({ held, vault }) => held > vault) ?? sums.find(({ held, vault }) => held < vault);
  if (wrong === undefined) return undefined;
  const error = `the run's subaccounts hold ${wrong.held} of asset ${wrong.asset}, and the vault has ${wrong.vault}`;
  if (wrong.held > wrong.vault || knowsAll) return error;
  throw new Unreadable(`${error}; subaccounts of an earlier run may hold the rest`);
}

async function readSums(
  rpc: Pick<ExchangeRpc, "subaccount" | "account">,
  { subaccounts, assets, trustOf }: MarketBooks,
): Promise<readonly AssetSums[] | undefined> {
  const [shown, vaults] = await Promise.all([
    Promise.all(subaccounts.map((id) => rpc.subaccount(id))),
    Promise.all(assets.map((asset) => rpc.account({ account: MARKETS_ACCOUNT, asset }))),
  ]);
  const [first] = vaults;
  const known = await trustOf(first?.ok === true ? first.value.certified : undefined);
  if (!known.ok) return undefined;
  const { trust } = known;
  const heights = new Set<number>();
  const held = new Map<number, bigint>();
  for (const [index, answer] of shown.entries()) {
    if (isNotFound(answer)) continue;
    const id = subaccounts[index] as SubaccountId;
    const proven = verifyHoldings({ ...id, certified: answer.ok ? answer.value.certified : undefined }, trust);
    if (!proven.ok) return undefined;
    heights.add(proven.header.executedHeight);
    for (const { asset, free, reserved } of proven.value) held.set(asset, (held.get(asset) ?? 0n) + BigInt(free) + BigInt(reserved));
  }
  const sums: AssetSums[] = [];
  for (const [index, answer] of vaults.entries()) {
    const asset = assets[index] as number;
    const proven = verifyAccount({ account: MARKETS_ACCOUNT, asset, certified: answer.ok ? answer.value.certified : undefined }, trust);
    if (!proven.ok || proven.available === undefined) return undefined;
    heights.add(proven.header.executedHeight);
    sums.push({ asset, held: held.get(asset) ?? 0n, vault: proven.available });
  }
  return heights.size === 1 ? sums : undefined;
}
