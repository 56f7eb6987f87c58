/** The capacity of each table, its memory when full, and what a stranger needs to fill it (RW1 to RW3). */

import type { ChainParameters } from "../../types/genesis.ts";
import type { RowRule } from "../../types/modules/costs.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { type DepositTerms, doublingsOf, PRICE_STEPS, rowRuleOf, rowsMaxOf } from "../../types/modules/rows.ts";
import { tableLayoutOf } from "../../types/modules/table_layout.ts";
import { LEDGER_LIMITS } from "../limits.ts";

/** A record of 128 bytes with its share of tree and index, as measured for pending transfers. */
const RECORD_MEMORY_BYTES = 209;

/** `depositTermsOf` fills in the defaults of `revision`. */
export interface CostFigures extends DepositTerms, Pick<ChainParameters, "accountDeposit" | "assetDeposit" | "builderBondMin"> {
  /** Smallest units of the fee asset. */
  readonly unitsPerDollar: number;
}

/** A table that no declaration has: the kernel's, or that of a module with a legacy placement. Each row is one record. */
export interface FixedTable {
  readonly name: string;
  readonly rowsMax: number;
  readonly rule: RowRule;
}

export interface TableCost {
  /** Such as "ledger.accounts" or "margin.positions". */
  readonly table: string;
  /** Undefined for a table with a single row. `follows` has the full name. */
  readonly rule: RowRule | undefined;
  readonly rowsMax: number;
  readonly recordsPerRow: number;
  /** Without the objects that a module keeps beside its tables. */
  readonly memoryBytes: number;
  /** What filling this table alone locks or spends, without fees and inner bounds. A table that follows another has that one's figure.
   *  Undefined: no stranger adds rows, or the table that it follows is not among `modules`. */
  readonly fillDollars: number | undefined;
}

/** A `ModuleState` is one. */
export interface CostedModule {
  readonly api: ModuleApi;
  readonly legacy?: { tablesOf?(figures: CostFigures): readonly FixedTable[] } | undefined;
}

type Described = Omit<TableCost, "memoryBytes" | "fillDollars">;

/** The kernel's tables, and then those of each module. */
export function tableCostsOf(modules: readonly CostedModule[], figures: CostFigures): readonly TableCost[] {
  const tables = [
    ...kernelTablesOf(figures).map((table) => describe("ledger", { ...table, recordsPerRow: 1 })),
    ...modules.flatMap(({ api, legacy }) => [
      ...(legacy?.tablesOf?.(figures) ?? []).map((table) => describe(api.name, { ...table, recordsPerRow: 1 })),
      ...Object.values(api.tables).map((table) => {
        const { recordsPerEntry: recordsPerRow } = tableLayoutOf(table);
        return describe(api.name, { name: table.name, rule: rowRuleOf(api, table), rowsMax: rowsMaxOf(api, table), recordsPerRow });
      }),
    ]),
  ];
  function dollarsOf(table: Described | undefined, followers: readonly Described[]): number | undefined {
    const rule = table?.rule;
    if (table === undefined || typeof rule !== "object" || followers.includes(table)) return undefined;
    if ("stake" in rule) return rule.stake * table.rowsMax;
    if ("deposit" in rule) return Number(depositsToFill(table, figures)) / figures.unitsPerDollar;
    const parent = tables.find((each) => each.table === rule.follows);
    return dollarsOf(parent, [...followers, table]);
  }
  return tables.map((table) => {
    const takesDeposits = typeof table.rule === "object" && "deposit" in table.rule;
    const rowsMax = takesDeposits ? rowsWithin(table, figures) : table.rowsMax;
    return { ...table, rowsMax, memoryBytes: rowsMax * table.recordsPerRow * RECORD_MEMORY_BYTES, fillDollars: dollarsOf(table, []) };
  });
}

/** A flat deposit for each row. */
export const stakeOf = (units: bigint, { unitsPerDollar }: CostFigures): RowRule => ({ stake: Number(units) / unitsPerDollar });

/** The kernel's own tables, with their limits and with what a row costs (L23). */
function kernelTablesOf(figures: CostFigures): readonly FixedTable[] {
  const { accountsMax, sendersMax, assetsMax, pendingsMax } = LEDGER_LIMITS;
  return [
    { name: "accounts", rowsMax: accountsMax, rule: stakeOf(figures.accountDeposit, figures) },
    { name: "senders", rowsMax: sendersMax, rule: stakeOf(figures.accountDeposit, figures) },
    { name: "pendings", rowsMax: pendingsMax, rule: { deposit: true } },
    { name: "assets", rowsMax: assetsMax, rule: stakeOf(figures.assetDeposit, figures) },
  ];
}

function describe(module: string, { name, rule, rowsMax, recordsPerRow }: Omit<Described, "table"> & { readonly name: string }): Described {
  const isLocal = typeof rule === "object" && "follows" in rule && !rule.follows.includes(".");
  return { table: `${module}.${name}`, rule: isLocal ? { ...rule, follows: `${module}.${rule.follows}` } : rule, rowsMax, recordsPerRow };
}

/** The most rows that both the table and the chain's limit on records allow (RW3). */
const rowsWithin = ({ rowsMax, recordsPerRow }: Described, { recordsMax }: DepositTerms): number =>
  Math.min(rowsMax, Math.floor(recordsMax / recordsPerRow));

/** Sums over the ranges of rows in which neither bound changes the price. */
function depositsToFill(table: Described, terms: DepositTerms): bigint {
  const { rowsMax, recordsPerRow } = table;
  const end = rowsWithin(table, terms);
  const steps = Array.from({ length: PRICE_STEPS }, (_, step) => step / PRICE_STEPS);
  const starts = steps.flatMap((share) => [Math.ceil(share * rowsMax), Math.ceil((share * terms.recordsMax) / recordsPerRow)]);
  const sorted = starts.filter((start) => start < end).sort((left, right) => left - right);
  return sorted.reduce((sum, used, index) => {
    const doublings = Math.max(doublingsOf({ used, max: rowsMax }), doublingsOf({ used: used * recordsPerRow, max: terms.recordsMax }));
    return sum + BigInt(((sorted[index + 1] ?? end) - used) * recordsPerRow * 2 ** doublings) * terms.recordDeposit;
  }, 0n);
}
