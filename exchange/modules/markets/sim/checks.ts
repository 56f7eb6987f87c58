/** Invariants of the markets, checked in the model after every block.
 *  MC1 Subaccounts hold exactly what was deposited and not withdrawn, and the vault covers it. MC2 Reserves equal what open orders need.
 *  MC3 No book is crossed outside an auction, and no balance is negative. */

import type { LedgerModel } from "../../../../chaos/workload/ledger_model.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import type { MarketsModel } from "./model.ts";
import { assetPaid } from "./model_funds.ts";
import { greatest, isInAuction } from "./model_prices.ts";

/** Describes the first violated invariant. */
export function findMarketsError(ledger: Pick<LedgerModel, "account">, markets: MarketsModel): string | undefined {
  return findSumsError(ledger, markets) ?? findReservesError(markets) ?? findBooksError(markets);
}

/** MC1. The vault may hold more, because anybody can transfer to it without a deposit. */
function findSumsError(ledger: Pick<LedgerModel, "account">, { assets, holdings }: MarketsModel): string | undefined {
  for (const { asset, digits, held } of assets.all()) {
    const own = holdings.all().filter((holding) => holding.asset === asset);
    const sum = own.reduce((total, { free, reserved }) => total + free + reserved, 0n);
    if (sum !== held) return `MC1: subaccounts hold ${sum} grains of asset ${asset}, and ${held} were deposited`;
    const vault = ledger.account(MARKETS_ACCOUNT, asset);
    const lies = vault === undefined ? 0n : vault.creditsPosted - vault.debitsPosted;
    const owed = held * 10n ** BigInt(digits);
    if (lies < owed) return `MC1: ${lies} of asset ${asset} lie in the vault, and subaccounts hold ${owed}`;
  }
  return undefined;
}

/** MC2, and balances of MC3. */
function findReservesError(model: MarketsModel): string | undefined {
  const { orders, holdings, money } = model;
  const needed = new Map<string, bigint>();
  for (const order of orders.all()) {
    const market = model.marketOf(order);
    const name = `${order.subaccount}/${assetPaid(order.side, market)}`;
    needed.set(name, (needed.get(name) ?? 0n) + money.reserveOf(order, market));
  }
  for (const { subaccount, asset, free, reserved } of holdings.all()) {
    const name = `${subaccount}/${asset}`;
    if (free < 0n) return `MC3: ${name} has ${free}`;
    if (reserved !== (needed.get(name) ?? 0n)) return `MC2: ${name} reserves ${reserved} for orders that need ${needed.get(name) ?? 0n}`;
  }
  return undefined;
}

/** No book may be crossed unless its market is in auction (MC3). */
function findBooksError({ markets, orders }: MarketsModel): string | undefined {
  for (const { market } of markets.all().filter((each) => !isInAuction(each))) {
    const own = orders.all().filter((order) => order.market === market);
    const bid = own.reduce((best, { side, price }) => (side === "buy" ? greatest(best, price) : best), 0n);
    if (own.some(({ side, price }) => side === "sell" && price <= bid)) return `MC3: the book of market ${market} is crossed`;
  }
  return undefined;
}
