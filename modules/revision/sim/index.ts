/** RW4 as an invariant, for runs in which a real ledger stands in for the kernel's model (DM8). In all others that model computes each
 *  deposit by itself. */

import type { ModuleSim } from "../../../chaos/module_sim.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import type { Page, TableReader } from "../../../ledger/modules/interface.ts";
import { DEPOSITS_PER_PAGE } from "../../../types/modules/revision.ts";
import { tableLayoutOf } from "../../../types/modules/table_layout.ts";
import { REVISION_MODULES } from "../api.ts";

export const sim: ModuleSim = { createTestOracle: ({ ledger }) => ({ follow: () => findDepositError(ledger) }) };

/** The tables that no declaration has, by module id. */
const FIXED_TABLES = ["pendings", "subaccounts"];

export function findDepositError(ledger: Ledger): string | undefined {
  const { active } = ledger.modules;
  const { deposits, depositors, totals } = active.find(({ api }) => REVISION_MODULES.includes(api))?.tables ?? {};
  if (deposits === undefined || depositors === undefined) return undefined;
  const rowsByTable = new Map<string, number>();
  const sum = { amount: 0n, rows: 0, records: 0 };
  for (const { key, value } of entriesOf(deposits)) {
    const api = active.find((each) => each.api.id === key.module)?.api;
    const declared = Object.values(api?.tables ?? {})[key.table as number];
    const table = declared === undefined ? (FIXED_TABLES[key.module as number] ?? "no table") : `${api?.name}.${declared.name}`;
    const amounts = Array.from({ length: DEPOSITS_PER_PAGE }, (_, row) => value[`amount${row}`] as bigint).filter((amount) => amount > 0n);
    rowsByTable.set(table, (rowsByTable.get(table) ?? 0) + amounts.length);
    sum.amount += amounts.reduce((total, amount) => total + amount, 0n);
    sum.rows += amounts.length;
    sum.records += amounts.length * (declared === undefined ? 1 : tableLayoutOf(declared).recordsPerEntry);
  }
  const sizes = ledger.query("tableSizes");
  for (const [table, paid] of rowsByTable) {
    const rows = sizes.find((each) => each.table === table)?.count ?? 0;
    if (paid > rows) return `${table} has ${rows} rows and ${paid} deposits`;
  }
  if (sum.records !== (totals?.get({})?.records ?? 0)) return `the rows with deposits have ${sum.records} records, and the total differs`;
  for (const { value } of entriesOf(depositors)) {
    sum.amount -= value.amount as bigint;
    sum.rows -= value.rows as number;
  }
  return sum.amount === 0n && sum.rows === 0 ? undefined : "the depositors' sums are not those of their rows";
}

function* entriesOf(table: TableReader): Generator<Page["entries"][number]> {
  let cursor: string | undefined;
  do {
    const page = table.list({ limit: 1_000, cursor });
    yield* page.entries;
    cursor = page.cursor;
  } while (cursor !== undefined);
}
