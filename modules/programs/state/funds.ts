/** MK50: the module holds the deposits of uploads, code, programs and storage slots. A program's own money is in its own accounts. */

import { type Funds, rowsOf } from "../../../ledger/modules/funds.ts";
import type { Context } from "./context.ts";

export const fundsOf = ({ tables }: Context): Funds => ({
  *liabilities() {
    for (const rows of [rowsOf(tables.uploads), rowsOf(tables.codes), rowsOf(tables.instances), rowsOf(tables.cells)])
      for (const { deposit } of rows) yield { amount: deposit };
  },
});
