/** CO2 Compares the rows that strangers have added with the tables' `rows` (RW1), and gives each table its price to fill. */

import { type CostedModule, type CostFigures, type TableCost, tableCostsOf } from "../../ledger/tables/table_costs.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { depositTermsOf } from "../../types/modules/rows.ts";

export const FILL_DOLLARS_MIN = 10_000;

/** Those of `network init`, whose fee asset has six decimals. */
export const DEFAULT_FIGURES: CostFigures = {
  ...DEFAULT_PARAMETERS,
  ...depositTermsOf({ recordDeposit: 0n, recordsMax: 0 }, DEFAULT_PARAMETERS),
  unitsPerDollar: 1_000_000,
};

/** By the names of `tableCostsOf`. */
export type Counts = ReadonlyMap<string, number>;

/** What strangers have got with one operation, and paid for it. */
export interface Growth {
  /** Such as "margin.deposit from 272 senders". */
  readonly cause: string;
  /** By the operation and the hooks after it, in the tables where that is more than the chain's own workload could explain. */
  readonly rows: Counts;
  /** The tables among these that grew only outside the operation. */
  readonly byHooks?: readonly string[];
  /** With those of the strangers' accounts and set-up. */
  readonly allRows: Counts;
  /** The records for which the operation has locked deposits (RW4). */
  readonly recordsLocked: number;
  /** At the defaults of `network init`. */
  readonly feeDollars: number;
  readonly depositDollars: number;
  /** What else has left the strangers' accounts, into subaccounts too. It is 0 if that is one smallest unit for each row or operation. */
  readonly heldDollars: number;
}

export interface TableVerdict extends TableCost {
  /** The growth that gave its rows for the least money. */
  readonly grownBy: string | undefined;
  readonly contradiction: string | undefined;
}

/** A table may have half of the rows that its parent would give it. Many have a row less than a power of two. */
const FOLLOWER_SLACK = 2;

export class TableValidator {
  readonly #hasDeposits: boolean;
  readonly #verdicts: Map<string, TableVerdict>;
  /** `tableSizes` names the tables of the kernel and of legacy modules without their owner. */
  readonly #fullNames = new Map<string, string>();

  /** Tables that are closed at the defaults, and whose stake an operator sets when it opens them, as with builders. */
  readonly #ownStakes: readonly string[];

  constructor(modules: readonly CostedModule[], { hasDeposits }: { readonly hasDeposits: boolean }) {
    this.#hasDeposits = hasDeposits;
    const verdicts = tableCostsOf(modules, DEFAULT_FIGURES).map((cost): TableVerdict => {
      const verdict = { ...cost, grownBy: undefined, contradiction: undefined };
      if (!takesDeposits(cost)) return verdict;
      return hasDeposits ? withinKeys(verdict, modules) : { ...verdict, fillDollars: undefined };
    });
    this.#verdicts = new Map(verdicts.map((verdict) => [verdict.table, verdict]));
    const bonded = tableCostsOf(modules, { ...DEFAULT_FIGURES, builderBondMin: 1n });
    this.#ownStakes = bonded.flatMap(({ table, rule }) =>
      rule !== "operator" && this.#verdicts.get(table)?.rule === "operator" ? [table] : [],
    );
    const fixed = ["ledger", ...modules.flatMap(({ api, legacy }) => (legacy === undefined ? [] : [api.name]))];
    for (const { table } of verdicts.toReversed()) {
      const [module = "", name = ""] = table.split(".");
      if (fixed.includes(module)) this.#fullNames.set(name, table);
    }
  }

  get verdicts(): readonly TableVerdict[] {
    return [...this.#verdicts.values()];
  }

  fullNameOf(table: string): string {
    return this.#fullNames.get(table) ?? table;
  }

  judge(growth: Growth): void {
    for (const [table, rows] of growth.rows) {
      const verdict = this.#verdicts.get(table);
      if (verdict?.rule === undefined) continue;
      const contradiction = this.#contradictionOf(verdict, growth);
      const dollars = (verdict.rowsMax * (growth.feeDollars + growth.depositDollars + growth.heldDollars)) / rows;
      const isMeasured = contradiction !== undefined || (takesDeposits(verdict) && !this.#hasDeposits);
      if (!isMeasured) this.#verdicts.set(table, { ...verdict, grownBy: verdict.grownBy ?? growth.cause });
      else if (dollars < (verdict.fillDollars ?? Infinity) || (contradiction !== undefined && verdict.contradiction === undefined))
        this.#verdicts.set(table, { ...verdict, grownBy: growth.cause, contradiction, fillDollars: dollars });
    }
  }

  #contradictionOf({ table, rule, rowsMax }: TableVerdict, growth: Growth): string | undefined {
    const rows = growth.rows.get(table) ?? 0;
    const added = `${growth.cause} added ${rows} rows`;
    if (typeof rule !== "object")
      return this.#ownStakes.includes(table) && growth.heldDollars > 0 ? undefined : `it is declared "operator", but ${added}`;
    if ("deposit" in rule) {
      const recordsOf = ([name, count]: readonly [string, number]): number => {
        const each = this.#verdicts.get(name);
        const isOthers = growth.byHooks?.includes(name) === true && !growth.byHooks.includes(table);
        return each !== undefined && takesDeposits(each) && !isOthers ? count * each.recordsPerRow : 0;
      };
      const due = [...growth.rows].reduce((sum, each) => sum + recordsOf(each), 0);
      return this.#hasDeposits && growth.recordsLocked < due ? `it takes deposits, but ${added} without locking one for each` : undefined;
    }
    if ("stake" in rule) {
      const isPaid = growth.heldDollars > 0 || growth.depositDollars >= (rows * rule.stake) / FOLLOWER_SLACK;
      return isPaid ? undefined : `it declares a stake of ${rule.stake} USD, but ${added} for next to nothing`;
    }
    const parents = Math.max(1, growth.allRows.get(rule.follows) ?? 0);
    const fillsFirst = rows / rowsMax > (FOLLOWER_SLACK * parents) / (this.#verdicts.get(rule.follows)?.rowsMax ?? 1);
    return fillsFirst
      ? `it follows ${rule.follows}, but would fill first: ${added}, and ${growth.allRows.get(rule.follows) ?? 0} there`
      : undefined;
  }
}

/** With three significant digits. */
export const dollarsText = (dollars: number): string => dollars.toLocaleString("en", { maximumSignificantDigits: 3 });

export const takesDeposits = ({ rule }: TableCost): boolean => typeof rule === "object" && "deposit" in rule;

/** A short key ends a table before its price begins to rise. */
function withinKeys(verdict: TableVerdict, modules: readonly CostedModule[]): TableVerdict {
  const [module, name = ""] = verdict.table.split(".");
  const keys = 256 ** (modules.findLast(({ api }) => api.name === module)?.api.tables[name]?.key.bytes ?? Infinity);
  if (keys > verdict.rowsMax / 2) return verdict;
  const fillDollars = (keys * verdict.recordsPerRow * Number(DEFAULT_FIGURES.recordDeposit)) / DEFAULT_FIGURES.unitsPerDollar;
  return { ...verdict, fillDollars, contradiction: `its key has only ${keys} values, so it is full before its deposit rises` };
}
