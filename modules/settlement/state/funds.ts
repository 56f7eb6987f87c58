/** MK50: the module holds the locked legs and deposits of offers, its debts, and what dividends have not paid yet. */

import { type Funds, rowsOf } from "../../../ledger/modules/funds.ts";
import type { Context } from "./context.ts";

export const fundsOf = ({ tables }: Context): Funds => ({
  *liabilities() {
    for (const { giveAsset, giveAmount, deposit, maker: owner } of rowsOf(tables.offers))
      yield* [
        { asset: giveAsset, amount: giveAmount, owner },
        { amount: deposit, owner },
      ];
    for (const { asset, amount, deposit, account: owner } of rowsOf(tables.owed))
      yield* [
        { asset, amount, owner },
        { amount: deposit, owner },
      ];
    for (const { payAsset, left } of rowsOf(tables.dividends)) yield { asset: payAsset, amount: left };
  },
});
