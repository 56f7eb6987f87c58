/** The rows of consecutive whole heights, and their commit together with the cursor (IX2). */

import { CommandFailure } from "../../../../command/failure.ts";
import type { ReplicaSnapshot } from "../../../../engine/replica/interface.ts";
import { addDecimals } from "../decimals.ts";
import type { Cell, Database, Row } from "./database.ts";
import { readProgress } from "./schema.ts";
import { writeSnapshot } from "./snapshots.ts";
import type { HISTORY_COLUMNS, HistoryName, RowOf } from "./tables.ts";

export class Batch {
  /** The cursor that it continues. */
  readonly afterHeight: number;
  height: number;
  time = "";
  rowCount = 0;
  snapshot: ReplicaSnapshot | undefined;
  /** The last row for each key. One whose balance or size is 0 is deleted. */
  readonly balances = new Map<string, RowOf<"balances">>();
  readonly positions = new Map<string, RowOf<"positions">>();
  /** They run after the rows are written. */
  readonly updates: { readonly sql: string; readonly values: readonly Cell[] }[] = [];
  readonly #history = new Map<HistoryName, Row[]>();
  readonly #fees = new Map<string, RowOf<"fees">>();

  constructor(afterHeight: number) {
    this.afterHeight = afterHeight;
    this.height = afterHeight;
  }

  /** The following rows belong to the next height. */
  beginBlock(timeMs: number): void {
    this.height++;
    this.time = new Date(timeMs).toISOString();
  }

  /** Takes the object over. */
  append<Name extends HistoryName>(table: Name, cells: Omit<RowOf<Name>, keyof typeof HISTORY_COLUMNS>): void {
    const rows = this.#history.get(table) ?? [];
    if (rows.length === 0) this.#history.set(table, rows);
    const last = rows.at(-1);
    const row = cells as Record<string, Cell>;
    row.time = this.time;
    row.height = this.height;
    row.seq = last?.height === this.height ? (last.seq as number) + 1 : 0;
    rows.push(row);
    this.rowCount++;
  }

  addFees(cells: Pick<RowOf<"fees">, "source" | "asset" | "asset_id"> & Partial<RowOf<"fees">>): void {
    const { source, market = "", asset, asset_id, trades = 0 } = cells;
    const time = `${this.time.slice(0, 13)}:00:00.000Z`;
    const key = `${time} ${source} ${asset_id} ${asset} ${market}`;
    const before = this.#fees.get(key);
    const sum = (column: "volume" | "paid" | "to_fund" | "revenue") => addDecimals(cells[column] ?? "0", before?.[column] ?? "0");
    const sums = { volume: sum("volume"), paid: sum("paid"), to_fund: sum("to_fund"), revenue: sum("revenue") };
    this.#fees.set(key, { time, source, market, asset, asset_id, trades: trades + (before?.trades ?? 0), ...sums });
  }

  /** It may be called again after any failure, also if the commit went through and only its response was lost. */
  commit(database: Database): Promise<void> {
    return database.transaction("write", async () => {
      const { height } = await readProgress(database);
      if (height === this.height) return;
      if (height !== this.afterHeight) {
        const why = "another indexer writes to it, or it was restored. No row is lost or doubled: start one indexer again";
        throw new CommandFailure("environment", `the index is at height ${height}, not ${this.afterHeight}: ${why}`);
      }
      for (const [table, rows] of this.#history) await database.insert(table, rows);
      if (this.#fees.size > 0) await database.insert("fees", [...this.#fees.values()]);
      await replace(
        database,
        "balances",
        Object.groupBy(this.balances.values(), ({ balance }) => (balance === "0" ? "gone" : "kept")),
      );
      await replace(
        database,
        "positions",
        Object.groupBy(this.positions.values(), ({ size }) => (size === "0" ? "gone" : "kept")),
      );
      for (const { sql, values } of this.updates) await database.query(sql, values);
      if (this.snapshot !== undefined) await writeSnapshot(database, this.snapshot);
      await database.query("UPDATE progress SET height = $1, time = $2", [this.height, this.time]);
    });
  }
}

async function replace(database: Database, table: "balances" | "positions", { gone, kept }: Partial<Record<"gone" | "kept", Row[]>>) {
  if (gone !== undefined) await database.remove(table, gone);
  if (kept !== undefined) await database.insert(table, kept);
}
