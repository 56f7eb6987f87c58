/** Disk and ledger counters since startup, for metrics only. They cost a few additions for each write and each receipt. */

import type { Files, OpenFile } from "../../storage/files/files.ts";
import type { ExecutionResult, Receipts } from "../../types/application.ts";
import { type Outcome, outcomesOf } from "../../types/transactions/receipt_column.ts";
import type { ExecutionListener } from "../modules/service.ts";
import { createHistogram, type HistogramSnapshot } from "../rpc/readers/histogram.ts";

export interface MeterReadings {
  /** The duration of each write that a driver turn waits for, including its fsyncs. */
  saves(): HistogramSnapshot;
  /** The duration of each fsync of a log. */
  syncs(): HistogramSnapshot;
  /** Bytes written to logs and snapshots. SQLite's writes are not counted. */
  writtenBytes(): number;
  executions(): HistogramSnapshot;
  /** How many ended with each code; only codes that occurred, and success. */
  results(of: "transactions" | "operations"): readonly (readonly [code: number, count: number])[];
}

export interface Meters extends MeterReadings {
  /** Wraps the file system so that it is measured. */
  around(files: Files): Files;
  timeSave(save: () => Promise<void>): Promise<void>;
  readonly execution: ExecutionListener;
}

/** Result codes of the ledger are bytes. */
const CODES = 256;

export function createMeters(elapsedMs: () => number): Meters {
  const [saves, syncs, executions] = [createHistogram(), createHistogram(), createHistogram()];
  const counts = { transactions: new Float64Array(CODES), operations: new Float64Array(CODES) };
  let writtenBytes = 0;
  let blockBeganMs = 0;

  const measured = (file: OpenFile): OpenFile => ({
    path: file.path,
    get size() {
      return file.size;
    },
    append(parts) {
      file.append(parts);
      for (const part of parts) writtenBytes += part.length;
    },
    writeAt(bytes, position) {
      file.writeAt(bytes, position);
      writtenBytes += bytes.length;
    },
    sync() {
      const beganMs = elapsedMs();
      file.sync();
      syncs.record(elapsedMs() - beganMs);
    },
    read: (position, length) => file.read(position, length),
    truncate: (length) => file.truncate(length),
    close: () => file.close(),
  });

  function count(receipts: Receipts): void {
    const { transactions, operations } = counts;
    const outcomes = outcomesOf(receipts);
    // SP7: a run of equal outcomes is counted at once.
    for (let start = 0, end = 0; start < outcomes.length; start = end) {
      const outcome = outcomes[start] as Outcome;
      while (outcomes[end] === outcome) end++;
      transactions[outcome.code] = (transactions[outcome.code] ?? 0) + end - start;
      for (const each of outcome.operationCodes) operations[each] = (operations[each] ?? 0) + end - start;
    }
  }

  function onExecuted({ receipts, bundle = [] }: ExecutionResult): void {
    executions.record(elapsedMs() - blockBeganMs);
    count(receipts);
    for (const group of bundle) if (group.isIncluded) count(group.receipts);
  }

  return {
    saves: saves.snapshot,
    syncs: syncs.snapshot,
    executions: executions.snapshot,
    writtenBytes: () => writtenBytes,
    results: (of) => [...counts[of].entries()].filter(([code, times]) => code === 0 || times > 0),
    around: (files) => ({
      ...files,
      open: (path) => measured(files.open(path)),
      create: (path) => measured(files.create(path)),
      async replace(path, parts) {
        await files.replace(path, parts);
        for (const { length } of parts) writtenBytes += length;
      },
    }),
    async timeSave(save) {
      const beganMs = elapsedMs();
      await save();
      saves.record(elapsedMs() - beganMs);
    },
    execution: {
      beforeBlock() {
        blockBeganMs = elapsedMs();
      },
      onExecuted: (_block, result) => onExecuted(result),
      beforeSnapshot: () => undefined,
    },
  };
}
