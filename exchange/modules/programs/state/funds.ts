/** MK50: the module holds the deposits of uploads, code, programs and storage slots. A program's own money is in its own accounts. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { Context } from "./context.ts";

export const fundsOf = ({ tables }: Context): Funds => ({
  *liabilities() {
    for (const { deposit, owner } of [...rowsOf(tables.uploads), ...rowsOf(tables.codes)]) yield { amount: deposit, owner };
    for (const { deposit, deployer } of rowsOf(tables.instances)) yield { amount: deposit, owner: deployer };
    for (const { deposit, depositor } of rowsOf(tables.cells)) yield { amount: deposit, owner: depositor };
  },
});
