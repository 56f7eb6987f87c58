/** The metrics of storage and ledger. Labels come from fixed lists: kinds of file, tables, result codes. */

import type { NodeCore } from "../core.ts";
import type { MetricKinds } from "./metric_kinds.ts";

export function addStorageMetrics({ gauge, counter, histogram }: MetricKinds, { usage }: NodeCore): void {
  const { meters } = usage;
  histogram("store_save", "Duration of each write that votes and results wait for, including fsyncs.", meters.saves);
  histogram("store_sync", "Duration of each fsync of a log.", meters.syncs);
  counter("store_written_bytes", "Bytes written to logs and snapshots, not counting indexes.", meters.writtenBytes);
  const byKind = async () => [...((await usage.disk())?.bytes ?? [])].map(([kind, bytes]) => [{ kind }, bytes] as const);
  gauge("store_bytes", "Size of the data directory, by kind of file.", byKind, ["kind"]);
  gauge("disk_free_bytes", "Free space on the disk of the data directory.", async () => (await usage.disk())?.freeBytes);
  gauge("disk_size_bytes", "Size of the disk of the data directory.", async () => (await usage.disk())?.sizeBytes);
  gauge("snapshots", "Snapshots that this node has.", () => usage.snapshotHeights().length);
  gauge(
    "snapshot_height",
    "Height of the newest snapshot, or 0; a start replays the blocks above it.",
    () => usage.snapshotHeights().at(-1) ?? 0,
  );
}

export function addLedgerMetrics({ gauge, counter, histogram }: MetricKinds, core: NodeCore): void {
  const { meters, tableSizes } = core.usage;
  if (tableSizes === undefined) return;
  histogram("ledger_execution", "Execution time of each block, including its state root.", meters.executions);
  for (const what of ["transactions", "operations"] as const) {
    const read = () => meters.results(what).map(([code, count]) => [{ result: core.describeCode(code) }, count] as const);
    counter(`ledger_${what}`, `Executed ${what} by the name of their result code.`, read, ["result"]);
  }
  const byTable = (field: "count" | "countMax") => () => tableSizes().map((size) => [{ table: size.table }, size[field]] as const);
  gauge("ledger_records", "Records in each table of the state.", byTable("count"), ["table"]);
  gauge("ledger_records_max", "Capacity of each table; operations that would exceed it fail.", byTable("countMax"), ["table"]);
  const deposits = () =>
    tableSizes().flatMap(({ table, deposit }) => (deposit === undefined ? [] : [[{ table }, Number(deposit)] as const]));
  gauge("ledger_row_deposit", "What the next row of a table locks, in smallest units of the fee asset.", deposits, ["table"]);
}
