/** The queries: pools, the assets that serve as collateral, one account's collateral, and one lender's shares. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import { type Account, debtOf, equityOf, maintenanceOf } from "../../margin/state/service.ts";
import type { lending } from "../api.ts";
import type { Parts } from "./context.ts";
import { holdingsOf } from "./holdings.ts";
import { listingsOf } from "./listings.ts";
import { accrualOf, creditOf, debtsOf, poolOf, poolsOf, shareValueOf, utilisationPpmOf } from "./pools.ts";
import { redemptionsOf, sharesOf } from "./shares.ts";

export function createQueries(parts: Parts): Handlers<typeof lending>["queries"] {
  const { context, store } = parts;
  const synced =
    <I, O>(query: (input: I) => O) =>
    (input: I): O => {
      store.sync();
      return query(input);
    };
  return {
    pools: synced(() => ({
      accounts: context.tables.holders.count,
      pools: poolsOf(parts).map((pool) => {
        const { asset, account, record } = pool;
        const { shares, leaving, interest, sold, seized } = record;
        const { loans, ratePpm } = accrualOf(parts, pool);
        const lent = { credit: creditOf(parts, pool), utilisationPpm: utilisationPpmOf(pool, loans), ratePpm };
        const owned = { cash: account.cash, value: equityOf(account), holdings: holdingViewsOf(account) };
        return { asset, ...owned, debts: debtsOf(parts, asset), ...lent, shares, leaving, interest, sold, seized };
      }),
    })),
    collateral: synced(() => ({
      assets: listingsOf(parts).map(({ spot: { market }, record: { feed, haircutPpm, capUnits, lots, indexValue, lotValue, isLive } }) => {
        return { market, symbol: context.oracles.feed(feed)?.symbol ?? "", feed, haircutPpm, capUnits, lots, indexValue, lotValue, isLive };
      }),
    })),
    account: synced(({ owner, subaccount }) => {
      const account = store.accounts[context.markets.subaccountOf(owner, subaccount)];
      if (account === undefined || account.isFund) return undefined;
      const figures = { debt: debtOf(account), equity: equityOf(account), maintenance: maintenanceOf(account) };
      return { asset: account.pool.asset, ...figures, holdings: holdingViewsOf(account) };
    }),
    lender: synced((lender) => {
      const pool = poolOf(parts, lender.asset);
      if (pool === undefined) return undefined;
      const shares = sharesOf(parts, lender);
      const redemptions = redemptionsOf(parts, lender).map((each) => ({ ...each, value: shareValueOf(pool, each.shares) }));
      return { shares, value: shareValueOf(pool, shares), redemptions };
    }),
  };
}

const holdingViewsOf = (account: Account) =>
  holdingsOf(account).map(({ price, lots }) => ({ market: price.spot.market, lots, value: lots * price.lotValue, isLive: price.isLive }));
