/** Who pays for the rows of a table (RW1), and the price of a row (RW2, RW3). */

import type { Costs, RowRule } from "./costs.ts";
import type { ModuleApi, TableApi } from "./declaration.ts";
import { tableLayoutOf } from "./table_layout.ts";

/** How many of the places under some bound are taken. */
export interface Fullness {
  readonly used: number;
  readonly max: number;
}

/** The parameters of `revision`, with their defaults filled in. */
export interface DepositTerms {
  /** 0: rows take no deposits. */
  readonly recordDeposit: bigint;
  readonly recordsMax: number;
}

export const RECORDS_MAX_DEFAULT = 2 ** 25;
/** The price is the same within each of so many equal parts of a bound. */
export const PRICE_STEPS = 32;
const DOUBLINGS_MAX = 16;

/** An application that was built with an older copy of this package has no `costs`. */
type Declared = Pick<ModuleApi, "tables" | "needs"> & { readonly costs?: Costs };

/** Undefined for a table with a single row. */
export function rowRuleOf({ costs }: Declared, { name, key }: TableApi): RowRule | undefined {
  return key.words === 0 ? undefined : (costs?.rows[name] ?? { deposit: true });
}

/** The table's capacity, or the module's own limit. */
export function rowsMaxOf(api: Declared, table: TableApi): number {
  const rule = rowRuleOf(api, table);
  const { entriesMax } = tableLayoutOf(table);
  return rule === undefined ? 1 : Math.min(entriesMax, (typeof rule === "object" ? rule.max : undefined) ?? entriesMax);
}

/** The number of rows against which the table's price rises. Undefined: its rows take no deposit. */
export function depositRowsMaxOf(api: Declared, table: TableApi): number | undefined {
  const rule = rowRuleOf(api, table);
  return typeof rule === "object" && "deposit" in rule ? rowsMaxOf(api, table) : undefined;
}

/** RW5: whether the module's operations can add a row with a deposit, to its own tables or through a service. `versionOf` gives
 *  the active version of a module that it needs. */
export function mayLockDeposits(api: Declared, versionOf?: (id: number) => number | undefined): boolean {
  const mayLock = (need: ModuleApi): boolean =>
    mayLockDeposits(need.earlier?.find(({ version }) => version === versionOf?.(need.id)) ?? need, versionOf);
  return Object.values(api.tables).some((table) => depositRowsMaxOf(api, table) !== undefined) || api.needs.some(mayLock);
}

/** RW2: how often a record's price has doubled. It is 0 below half of the bound, and 16 in its last 32nd. */
export function doublingsOf({ used, max }: Fullness): number {
  if (used >= max) return DOUBLINGS_MAX;
  return Math.max(0, Math.floor((PRICE_STEPS * used) / max) - (PRICE_STEPS - 1 - DOUBLINGS_MAX));
}

/** A parameter of 0 stands for its default. */
export function depositTermsOf(parameters: DepositTerms, { accountDeposit }: { readonly accountDeposit: bigint }): DepositTerms {
  return { recordDeposit: parameters.recordDeposit || accountDeposit, recordsMax: parameters.recordsMax || RECORDS_MAX_DEFAULT };
}
