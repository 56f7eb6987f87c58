/** MK50: the module holds both parties' shares of each channel, and its deposit. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { Context } from "./context.ts";

export const fundsOf = ({ tables }: Context): Funds => ({
  *liabilities() {
    for (const record of rowsOf(tables.records)) {
      yield { asset: record.asset0, amount: record.client0, owner: record.client };
      yield { asset: record.asset0, amount: record.provider0, owner: record.provider };
      yield { asset: record.asset1, amount: record.client1, owner: record.client };
      yield { asset: record.asset1, amount: record.provider1, owner: record.provider };
      yield { amount: record.deposit, owner: record.client };
    }
  },
});
