/** MK50: on the source chain the module holds the escrow, what is leaving, and claims. On the peer it has issued the vouchers in
 *  circulation. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { BridgesContext } from "./context.ts";

export const fundsOf = ({ tables }: BridgesContext): Funds => ({
  liabilities: () =>
    rowsOf(tables.routes).map(({ asset, isHome, held, leaving, claimed }) => ({
      asset,
      amount: isHome ? held + leaving + claimed : -held,
    })),
});
