/** MK50: the module holds each pool's two totals, and the fees that wait for the venue. Balances are hidden, but the totals are public. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { HiddenContext } from "./context.ts";

export const fundsOf = ({ tables }: HiddenContext): Funds => ({
  *liabilities() {
    for (const pool of rowsOf(tables.pools)) {
      for (const side of ["size", "cash"] as const) {
        const grains = BigInt(pool[`${side}Held`]) + BigInt(pool[`${side}Due`]);
        yield { asset: pool[`${side}Asset`], amount: grains * 10n ** BigInt(pool[`${side}Digits`]) };
      }
    }
  },
});
