/** CU71: what each account has of an asset, wherever it lies. Money only passes from a module's account to its owners, so the sum is
 *  always the asset's supply. What has no known owner stays under the module's account. Custody's own tables are not counted. */

import type { Holder } from "../../../../../ledger/modules/interface.ts";
import { assert } from "../../../../../types/assert.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { MARKETS_ACCOUNT } from "../../../../../types/markets/parameters.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import type { MarketsReader } from "../../../../types/markets/markets.ts";
import { lending } from "../../../lending/api.ts";
import { margin } from "../../../margin/api.ts";
import { options } from "../../../options/api.ts";
import { Amounts, sumOf } from "./amounts.ts";
import { queryIn, type ReadLedger, rowsIn } from "./tables.ts";

/** `scale` is the smallest units in a scaled base unit. */
interface ScaledAsset {
  readonly asset: number;
  readonly scale: bigint;
}

export const MARGIN_ACCOUNT = moduleAccountOf(margin.id);

/** In smallest units. Positions count as closed at their marks. */
export function holdingsOf(ledger: ReadLedger, asset: number): Map<AccountId, bigint> {
  const { balances, inModules } = ledger.query("owners", asset);
  const holdings = new Amounts(balances.map(({ account, amount }) => [account, amount]));
  const markets = ledger.service("markets") as MarketsReader | undefined;
  const scale = 10n ** BigInt(markets?.assets().find((each) => each.asset === asset)?.grainDigits ?? 0);
  // Modules have subaccounts too, so the markets come first.
  if (markets !== undefined) holdings.distribute(MARKETS_ACCOUNT, spotOwnersOf(markets, { asset, scale }));
  for (const [account, owners] of inModules) holdings.distribute(account, owners);
  distributeMargin(ledger, holdings, { asset, scale });
  return holdings;
}

function spotOwnersOf(markets: MarketsReader, { asset, scale }: ScaledAsset): readonly Holder[] {
  const owners: Holder[] = [];
  for (let slot = 1; ; slot++) {
    const id = markets.subaccountAt(slot);
    if (id === undefined) return owners;
    const subaccount = markets.subaccount(id);
    // A free slot may still have the id of a subaccount that was opened again elsewhere.
    if (subaccount?.slot !== slot) continue;
    for (const { asset: held, free, reserved } of markets.sharding?.holdingsOf(id) ?? subaccount.holdings)
      if (held === asset) owners.push({ account: id.owner, amount: BigInt(free + reserved) * scale });
  }
}

/** The insurance funds and the venue's fees get what is left, so they are the first to pay for accounts below 0. */
function distributeMargin(ledger: ReadLedger, holdings: Amounts, { asset, scale }: ScaledAsset): void {
  const pool = rowsIn(ledger, lending, "reserves").find((each) => each.asset === asset);
  const vaults = new Map(rowsIn(ledger, options, "vaultTerms").map((vault) => [vault.slot, vault]));
  const shareholders = Map.groupBy(rowsIn(ledger, options, "shares"), ({ vault }) => vault);
  const equities = new Amounts();
  const loans = new Amounts();
  for (const { owner, subaccount, slot, asset: held } of rowsIn(ledger, margin, "accounts")) {
    if (held !== asset || owner === MARGIN_ACCOUNT || slot === pool?.slot) continue;
    const health = queryIn(ledger, margin, "health", { owner, subaccount });
    assert(health !== undefined, "a listed margin account has a health");
    const collateral = queryIn(ledger, lending, "account", { owner, subaccount })?.holdings ?? [];
    const equity = BigInt(collateral.reduce((rest, { value }) => rest - value, health.equity)) * scale;
    const vault = vaults.get(slot);
    if (vault !== undefined) {
      for (const each of shareholders.get(vault.vault) ?? [])
        equities.add(each.owner, (equity * BigInt(each.shares)) / BigInt(vault.shares));
    } else if (equity < 0n && collateral.length > 0) loans.add(owner, -equity);
    else equities.add(owner, equity);
  }
  // Collateral cannot be sold any more. A borrower repays from its other money, and the lenders lose the rest.
  const lenders = lendersOf(ledger, { asset, scale });
  let lost = 0n;
  for (const [owner, loan] of loans) {
    let left = loan - lenders.take(owner, loan);
    left -= equities.take(owner, left);
    const repaid = holdings.take(owner, left);
    holdings.add(MARGIN_ACCOUNT, repaid);
    lost += left - repaid;
  }
  const lent = sumOf(lenders.holders);
  for (const [owner, amount] of lenders) equities.add(owner, (amount * (lent - lost)) / lent);
  holdings.distribute(MARGIN_ACCOUNT, equities.holders);
}

/** Each lender's part of the pool's cash, lent or not. */
function lendersOf(ledger: ReadLedger, { asset, scale }: ScaledAsset): Amounts {
  const pool = queryIn(ledger, lending, "pools", {})?.pools.find((each) => each.asset === asset);
  const lenders = new Amounts();
  for (const each of [...rowsIn(ledger, lending, "shares"), ...rowsIn(ledger, lending, "redemptions")])
    if (each.asset === pool?.asset) lenders.add(each.owner, (BigInt(pool.cash) * scale * each.shares) / pool.shares);
  return lenders;
}
