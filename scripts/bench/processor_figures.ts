/** SP16: the figures of one window of the closed loop. Times are the mean over the validators. */

import { medianOf } from "./harness.ts";
import { type Figure, figure } from "./report.ts";
import type { ThreadKind, ThreadUsage } from "./thread_times.ts";

export interface MeasuredWindow {
  readonly ms: number;
  readonly transactions: number;
  readonly views: number;
  readonly latenciesMs: readonly number[];
  /** Batches that were sent again, and batches that had to be signed inside the window. Both should be 0. */
  readonly retried: number;
  readonly signedLate: number;
  /** The load has a set rate, so most of the time goes to views and not to transactions. */
  readonly isPaced: boolean;
  /** Of all validators together. Undefined on a runtime that does not report them. */
  readonly collections: number | undefined;
  readonly validatorCount: number;
  /** Undefined on a system without /proc. */
  readonly threads: { readonly validators: readonly ThreadUsage[]; readonly generator: ThreadUsage } | undefined;
}

const KINDS: readonly (readonly [ThreadKind, string])[] = [
  ["main", "main thread"],
  ["workers", "workers"],
  ["v8", "V8's threads"],
];

export function processorFiguresOf(window: MeasuredWindow): Figure[] {
  const { ms, transactions, views, collections, retried, signedLate } = window;
  return [
    figure("final, on shared cores", (1_000 * transactions) / ms, "tx/s"),
    figure("views", (1_000 * views) / ms, "1/s"),
    figure("from submission to final, p50", medianOf(window.latenciesMs), "ms"),
    ...threadFiguresOf(window),
    collections === undefined
      ? figure("full collections: not shown by this runtime", null, "")
      : figure("full collections, one validator", (60_000 * collections) / window.validatorCount / ms, "1/min"),
    ...(retried === 0 ? [] : [figure("refused and sent again", retried, "batches")]),
    ...(signedLate === 0 ? [] : [figure("signed while the clock ran", signedLate, "batches")]),
  ];
}

function threadFiguresOf({ threads, transactions, views, isPaced }: MeasuredWindow): Figure[] {
  if (threads === undefined) return [figure("no processor time: this system has no /proc/PID/task/*/schedstat", null, "")];
  const { validators, generator } = threads;
  const meanUs = (read: (usage: ThreadUsage) => number): number =>
    validators.reduce((sum, usage) => sum + read(usage), 0) / validators.length;
  const totalUs = ({ main, workers, v8 }: ThreadUsage): number => main + workers + v8;
  const costsOf = (what: string, divisor: number, unit: string): Figure[] => [
    figure(`${what}, one validator`, meanUs(totalUs) / divisor, unit),
    ...KINDS.map(([kind, name]) => figure(`${what}, ${name}`, meanUs((usage) => usage[kind]) / divisor, unit)),
    figure(`${what}, generator`, totalUs(generator) / divisor, unit),
  ];
  const ofView = costsOf("a view", 1_000 * views, "ms");
  if (isPaced) return ofView;
  const busiestUs = Math.max(...validators.map(({ busiest }) => busiest));
  return [
    ...costsOf("a transaction", transactions, "us"),
    ...ofView,
    figure("computed, not measured: a core per thread", (1e6 * transactions) / busiestUs, "tx/s"),
  ];
}
