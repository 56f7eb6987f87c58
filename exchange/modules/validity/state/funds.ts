/** MK50: the module holds each rollup's escrow. Balances are masked, but their sum is public. Account fees are burnt. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { Context } from "./context.ts";

export const fundsOf = ({ tables }: Context): Funds => ({
  liabilities: () => rowsOf(tables.rollups).map(({ asset, escrow }) => ({ asset, amount: escrow })),
  keepsFees: true,
});
