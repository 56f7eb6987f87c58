/** MK50: the module holds the collateral, except what is on sale in the markets (X111). Lenders' money is margin's. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { Parts } from "./context.ts";
import { amountOf, holdersOf, holdingsOf } from "./holdings.ts";

export function fundsOf(parts: Parts): Funds {
  const { tables, markets } = parts.context;

  function liabilityOf(market: number, lots: number) {
    const { base = 0, lot = 0 } = markets.market(market) ?? {};
    return { asset: base, amount: BigInt(lots) * BigInt(lot) * 10n ** BigInt(markets.asset(base)?.grainDigits ?? 0) };
  }

  return {
    *liabilities() {
      for (const { market, lots } of rowsOf(tables.holdings)) yield liabilityOf(market, lots);
      for (const { market, seller } of rowsOf(tables.listings)) yield liabilityOf(market, -markets.openSaleSize(seller, market));
    },
    ownersOf(asset) {
      parts.store.sync();
      return holdersOf(parts).flatMap((account) =>
        holdingsOf(account)
          .filter(({ price }) => price.spot.base === asset)
          .map(({ price, lots }) => ({ account: parts.store.keyOf(account).owner, amount: amountOf(parts, price, lots).amount })),
      );
    },
  };
}
