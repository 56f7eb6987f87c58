/** MK50: BUILDER_BOND_ACCOUNT holds the bonds. A free record has none. */

import { readAmount } from "../../../ledger/bank/amounts.ts";
import type { Funds } from "../../../ledger/modules/funds.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import { BUILDER, type BuilderStore } from "./builder_store.ts";

export const fundsOf = ({ table }: BuilderStore): Funds => ({
  *liabilities() {
    for (let slot = 1; slot < table.count; slot++) yield { amount: readAmount(table.words(slot), recordOffset(slot) + BUILDER.bond) };
  },
});
