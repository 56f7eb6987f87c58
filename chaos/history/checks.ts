/** CF13 Checks a history against the consistency model, from what the clients were told alone. The register only counts up, so its values
 *  give the order of the writes, and one pass decides linearizability without a search. */

import { type Check, checkOf, type Observation } from "../verdict/verdict.ts";
import type { Call, Completion, HistoryEvent } from "./history.ts";

/** `invoked` and `completed` are indices of the history. */
type Operation = Call & Completion & { readonly client: number; readonly invoked: number; readonly completed: number };

/** `healIndex` is the index of the first call after the heal. Only such calls can show all that the faults have undone. */
export function checkHistory(events: readonly HistoryEvent[], healIndex: number): readonly Check[] {
  const operations = operationsOf(events);
  const count = operations.filter(({ f, type }) => f === "cas" && type === "ok").length;
  const detail = findUnwritten(operations) ?? findReordered(operations, events.length);
  const answered = operations.filter(
    ({ invoked, type, error }) => invoked >= healIndex && (type === "ok" || error === "higher" || error === "lower"),
  );
  const noWrite = answered.some(({ f }) => f === "cas") ? undefined : "no write after the heal had a result";
  const noRead = answered.some(({ f }) => f === "read") ? undefined : "no read after the heal had a result";
  return [
    requiredCheck({ name: "linearizableWrites", unit: "successful writes", incomplete: noWrite, count, detail }),
    requiredCheck({ name: "readYourWrites", unit: "reads after an own write", incomplete: noRead, ...checkReadsAfter("cas", operations) }),
    requiredCheck({ name: "monotonicReads", unit: "reads after an own read", incomplete: noRead, ...checkReadsAfter("read", operations) }),
  ];
}

const requiredCheck = ({ detail, ...counted }: Observation & { readonly detail: string | undefined }): Check =>
  checkOf({ ...counted, isRequired: true, violation: detail === undefined ? undefined : { kind: "safety", detail } });

/** In the order of completion. A call that is still open is indefinite. */
function operationsOf(events: readonly HistoryEvent[]): readonly Operation[] {
  const open = new Map<number, Operation>();
  const operations: Operation[] = [];
  for (const [index, event] of events.entries()) {
    if (event.type === "invoke") open.set(event.client, { ...event, type: "info", invoked: index, completed: events.length });
    else {
      operations.push({ ...event, invoked: (open.get(event.client) as Operation).invoked, completed: index });
      open.delete(event.client);
    }
  }
  return [...operations, ...open.values()];
}

/** The register had at least this value when the operation completed. */
function leastAfter(operation: Operation): number {
  if (operation.f === "read") return operation.value ?? 0;
  return operation.type === "ok" || operation.error === "higher" ? operation.from + 1 : 0;
}

/** The register had at most this value when the operation was invoked. A read may be stale, and so sets no limit. */
function mostBefore(operation: Operation): number {
  if (operation.f === "cas" && operation.type === "ok") return operation.from;
  return operation.f === "cas" && operation.error === "lower" ? operation.from - 1 : Number.POSITIVE_INFINITY;
}

/** Each value up to one that was seen has exactly one write, which began before that. */
function findUnwritten(operations: readonly Operation[]): string | undefined {
  const writes = Map.groupBy(operations, (each) => (each.f === "cas" && each.type !== "fail" ? each.from + 1 : undefined));
  let written = 0;
  for (const operation of operations) {
    if (leastAfter(operation) < 0) return `${describe(operation)}, but the register began at 0.`;
    while (written < leastAfter(operation)) {
      const candidates = writes.get(++written) ?? [];
      const [winner, second] = candidates.filter(({ type }) => type === "ok");
      if (winner !== undefined && second !== undefined) return `${describe(winner)}. ${describe(second)} too.`;
      if (!(winner === undefined ? candidates : [winner]).some(({ invoked }) => invoked < operation.completed))
        return `${describe(operation)}, but no write of ${written} can have taken effect by then.`;
    }
  }
  return undefined;
}

/** No write finds less than what any client was told before it began. */
function findReordered(operations: readonly Operation[], length: number): string | undefined {
  const byIndex = new Map(operations.flatMap((each) => [each.invoked, each.completed].map((index) => [index, each] as const)));
  let highest: Operation | undefined;
  for (let index = 0; index < length; index++) {
    const operation = byIndex.get(index) as Operation;
    const least = highest === undefined ? 0 : leastAfter(highest);
    if (index === operation.completed && leastAfter(operation) > least) highest = operation;
    if (index === operation.invoked && mostBefore(operation) < least)
      return `${highest === undefined ? "The register began at 0" : describe(highest)}. ${describe(operation)} after that.`;
  }
  return undefined;
}

/** A client's read has at least the value and the block of each of its earlier calls of this kind. */
function checkReadsAfter(kind: Call["f"], operations: readonly Operation[]) {
  const seen = new Map<number, { readonly value: number; readonly height: number }>();
  let count = 0;
  for (const operation of operations) {
    const { client, f, height } = operation;
    if (height === undefined) continue;
    const [before, value] = [seen.get(client), leastAfter(operation)];
    if (f === "read" && before !== undefined) {
      count++;
      if (value < before.value || height < before.height) {
        const earlier = `Its ${kind === "cas" ? "writes" : "reads"} had reached ${before.value} and height ${before.height}`;
        return { count, detail: `${describe(operation)} at height ${height}. ${earlier}.` };
      }
    }
    if (f === kind) seen.set(client, { value: Math.max(value, before?.value ?? 0), height: Math.max(height, before?.height ?? 0) });
  }
  return { count, detail: undefined };
}

function describe(operation: Operation): string {
  const who = `Client ${operation.client} (history index ${operation.completed})`;
  if (operation.f === "read") return `${who} read ${operation.value}`;
  const { type, from, error } = operation;
  return type === "ok" ? `${who} raised the register from ${from}` : `${who} found the register ${error} than ${from}`;
}
