/** MK50: the module holds the deposit of each watched account. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { statements } from "../api.ts";

export const fundsOf = ({ tables }: ModuleContext<typeof statements>): Funds => ({
  liabilities: () => rowsOf(tables.watched).map(({ deposit, account }) => ({ amount: deposit, owner: account })),
});
