/** MK50: BUILDER_BOND_ACCOUNT holds the bonds. A free record has none. */

import { readAmount } from "../../../ledger/bank/amounts.ts";
import type { Funds } from "../../../ledger/modules/funds.ts";
import { idText } from "../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import type { AccountId } from "../../../types/ids.ts";
import { BUILDER, type BuilderStore } from "./builder_store.ts";

export const fundsOf = ({ table }: BuilderStore): Funds => ({
  *liabilities() {
    for (let slot = 1; slot < table.count; slot++) {
      const words = table.words(slot);
      const at = recordOffset(slot);
      yield { amount: readAmount(words, at + BUILDER.bond), owner: idText<AccountId>(words, at + BUILDER.account) };
    }
  },
});
