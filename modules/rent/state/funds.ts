/** MK50: COLD_ACCOUNT holds the amounts of all unspent leaves. */

import { type Funds, rowsOf } from "../../../ledger/modules/funds.ts";
import { isSpent, LEAF } from "../../../types/rent/leaf.ts";
import type { RentContext } from "./segments.ts";

export const fundsOf = ({ tables, kernel }: RentContext): Funds => ({
  *liabilities() {
    for (const { segment, count, spent } of rowsOf(tables.segments)) {
      const leaves = kernel.archive.read(segment, count);
      for (let index = 0; index < count; index++) {
        const leaf = isSpent(spent, index) ? undefined : LEAF.decode(leaves, index * LEAF.bytes);
        if (leaf !== undefined) yield { asset: leaf.asset, amount: leaf.amount, owner: leaf.account };
      }
    }
  },
});
