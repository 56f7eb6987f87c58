/** MK50: the module holds the locked legs and deposits of offers, its debts, and what dividends have not paid yet. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { Context } from "./context.ts";
import { unpaidOf } from "./unpaid.ts";

export const fundsOf = (context: Context): Funds => ({
  *liabilities() {
    const { tables } = context;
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
    for (const dividend of rowsOf(tables.dividends)) yield* unpaidOf(context, dividend);
  },
});
