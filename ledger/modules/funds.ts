/** MK50: what a module tells the kernel about the money in its account. Loads in browsers, and without the ledger. */

import type { AccountId } from "../../types/ids.ts";
import type { Holder, TableReader } from "./context.ts";

const PAGE_ROWS = 256;

/** In smallest units. It is below 0 for what the module has issued (MK29). `asset` left out is the fee asset. */
export interface Liability {
  readonly amount: bigint;
  readonly asset?: number;
  /** Who gets it if the chain is wound down. */
  readonly owner?: AccountId;
}

/** A module without it holds no money between blocks. Nothing here may write. */
export interface Funds {
  /** All that the module's account must hold, from its tables and never from a balance. Only audits (MK51) and offline tools call it, so
   *  it may read every row. Undefined: it does not say, like a model or an application without `liabilities`. */
  liabilities(): Iterable<Liability> | undefined;
  /** The account also keeps fees, in the fee asset, that no table records. */
  readonly keepsFees?: boolean;
  /** Whose the asset is, for dividends (X119). Blocks depend on it, so its work needs a limit and its order must follow from the state. */
  ownersOf?(asset: number): readonly Holder[];
}

/** Every row of a table, with the fields of its key and its value. Each row costs work, so use it on large tables only in `liabilities`
 *  and `invariants`. */
export function rowsOf<K, V>(table: TableReader<K, V>): (K & V)[] {
  const rows: (K & V)[] = [];
  let cursor: string | undefined;
  do {
    const page = table.list({ limit: PAGE_ROWS, cursor });
    for (const { key, value } of page.entries) rows.push({ ...key, ...value });
    cursor = page.cursor;
  } while (cursor !== undefined);
  return rows;
}
