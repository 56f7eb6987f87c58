/** MK50: the module holds the locked legs and deposits of offers, its debts, and what dividends have not paid yet. */

import { type Funds, rowsOf } from "../../../ledger/modules/funds.ts";
import type { Context } from "./context.ts";

export const fundsOf = ({ tables }: Context): Funds => ({
  *liabilities() {
    for (const { giveAsset, giveAmount, deposit } of rowsOf(tables.offers))
      yield* [{ asset: giveAsset, amount: giveAmount }, { amount: deposit }];
    for (const { asset, amount, deposit } of rowsOf(tables.owed)) yield* [{ asset, amount }, { amount: deposit }];
    for (const { payAsset, left } of rowsOf(tables.dividends)) yield { asset: payAsset, amount: left };
  },
});
