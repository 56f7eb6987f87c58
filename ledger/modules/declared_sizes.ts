/** How full the tables of a declared module are, and what their next rows lock (RW2). */

import { depositRowsMaxOf, rowsMaxOf } from "../../types/modules/rows.ts";
import { depositTableOf, type RowDeposits } from "../bank/row_deposits.ts";
import { type TableSize, withDeposit } from "../tables/table_sizes.ts";
import type { StoredModule } from "./module_tree.ts";

export function declaredSizesOf(deposits: RowDeposits, { api, stores }: StoredModule): readonly TableSize[] {
  return stores.map((store) => {
    // A table with a single row is never too full.
    const countMax = store.api.key.words === 0 ? store.layout.entriesMax : rowsMaxOf(api, store.api);
    const takesDeposits = depositRowsMaxOf(api, store.api) !== undefined;
    const deposit = takesDeposits ? deposits.priceOf(depositTableOf(api, store), { used: store.count, max: countMax }) : 0n;
    return withDeposit({ table: `${api.name}.${store.api.name}`, count: store.count, countMax }, deposit);
  });
}
