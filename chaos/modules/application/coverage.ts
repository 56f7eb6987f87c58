/** DM10 The points that a block of the search reaches, by kind:
 *  - branch: an operation with its result and path, a `sometimes`, and an outcome at a site of the source (DM15).
 *  - nearness: an outcome of a comparison, with its distance from another.
 *  - change: how an operation changes a row, how often, and after which other.
 *  - shape: an operation with the row that it leaves, without the row's exact values.
 *  - history: which operations have changed a row, or have succeeded on the chain. */

import type { ModuleApi, Values } from "../../../types/modules/declaration.ts";
import type { PointKind } from "./corpus.ts";
import type { FollowedBlock } from "./monitor.ts";
import type { Row, Rows } from "./state.ts";
import { TRACE } from "./trace.ts";

export type AddPoint = (kind: PointKind, name: string | number, distance?: number) => void;

/** The last one that changed a row, and all of them. */
interface Causes {
  readonly last: string;
  readonly all: readonly string[];
}

/** An operation is new each time that it changes the same row, up to so many, so that the search climbs towards a small limit. */
const REPEATS_MAX = 4;
/** Longer histories are too many to be worth keeping. */
const HISTORY_MAX = 10;
/** The shape of a row compares so many fields of each type. */
const ORDERED_FIELDS_MAX = 6;

/** Call the result after each block of one chain. It returns whether a row has changed. */
export function followPoints(api: ModuleApi, add: AddPoint): (block: FollowedBlock) => boolean {
  let before: Rows = {};
  let history: readonly string[] = [];
  /** By table and key. */
  const causes = new Map<string, Causes>();
  return ({ operations, reached, after }) => {
    for (const name of reached) add("branch", name);
    for (const [outcome, distance] of TRACE.distances) {
      add("branch", outcome);
      if (distance > 0) add("nearness", outcome, distance);
    }
    const paths = operations.map(({ operation, result }, at) => `${operation} ${result} ${TRACE.operations[at]?.path}`);
    for (const path of paths) add("branch", path);
    const succeeded = operations.filter(({ result }) => result === "ok");
    const [{ operation = "(hook)", input = {}, sender = "" } = {}] = succeeded;
    const cause = paths[operations.indexOf(succeeded[0] as (typeof operations)[number])] ?? `(hook) ${TRACE.hooks}`;
    let hasChanged = false;
    for (const [table, rows] of Object.entries(after.rows)) {
      for (const [{ id, value }, change] of changesOf(before[table] ?? [], rows)) {
        hasChanged = true;
        const known = causes.get(`${table} ${id}`);
        const times = 1 + (known?.all.filter((each) => each === operation).length ?? 0);
        const all = times > REPEATS_MAX ? (known?.all ?? []) : [...(known?.all ?? []), operation].sort();
        causes.set(`${table} ${id}`, { last: cause, all });
        // The changes of several operations cannot be told apart, and their combinations would all count as new.
        if (succeeded.length > 1) continue;
        const ways = [change, `${Math.min(times, REPEATS_MAX)} times`, orderOf(input, value)];
        for (const way of ways) add("change", `${operation} ${table} ${way}`);
        add("change", `${cause} ${table} after ${known?.last}`);
        add("shape", `${operation} ${table} ${shapeOf(value, { fields: api.tables[table]?.value.fields, sender, timeMs: after.timeMs })}`);
        if (all.length <= HISTORY_MAX) add("history", `${table} ${all}`);
      }
    }
    if (succeeded.length > 0 && history.length <= HISTORY_MAX) {
      history = [...history, ...succeeded.map((each) => each.operation)].sort();
      const distinct = new Set(history);
      // Repetitions are cheap to reach, so only a few count.
      if (history.length - distinct.size <= REPEATS_MAX - 1) add("history", `${history}`);
    }
    before = after.rows;
    return hasChanged;
  };
}

/** Each row that was added, changed or deleted, with the kind of change. */
function* changesOf(before: readonly Row[], after: readonly Row[]): Generator<readonly [Row, change: string]> {
  if (before.length === after.length && after.every((row, at) => row === before[at])) return;
  const left = new Map(before.map((row) => [row.id, row]));
  for (const row of after) {
    const old = left.get(row.id);
    left.delete(row.id);
    if (old === undefined) yield [row, "added"];
    if (old === undefined || old === row) continue;
    const changed = Object.entries(row.value).filter(([name, value]) => String(value) !== String(old.value[name]));
    yield [row, changed.map(([name, value]) => `${name} ${describeChange(old.value[name], value)}`).join()];
  }
  for (const row of left.values()) yield [row, "deleted"];
}

/** Which amounts of an input exceed which of the row. Handlers compare them, and a missing comparison shows in nothing else. */
function orderOf(input: Values, row: Values): string {
  const amountsOf = (values: Values) => Object.entries(values).filter((entry): entry is [string, bigint] => typeof entry[1] === "bigint");
  return amountsOf(input)
    .flatMap(([name, amount]) => amountsOf(row).flatMap(([other, held]) => (amount > held ? `${name} > ${other}` : [])))
    .join();
}

function describeChange(old: unknown, value: unknown): string {
  if (typeof value === "boolean") return String(value);
  if (typeof value !== "number" && typeof value !== "bigint") return "";
  return value > (old as number) ? "up" : "down";
}

interface ShapeContext {
  readonly fields: ModuleApi["tables"][string]["value"]["fields"] | undefined;
  readonly sender: string;
  readonly timeMs: number;
}

/** Its flags and enums, which numbers are 0 or lie in the future, which amounts are equal, and which accounts are the sender. */
function shapeOf(row: Values, { fields, sender, timeMs }: ShapeContext): string {
  const amounts = Object.values(row)
    .filter((value) => typeof value === "bigint")
    .slice(0, ORDERED_FIELDS_MAX);
  const parts = Object.entries(row).map(([name, value]) => {
    if (typeof value === "bigint") return value === 0n ? "-" : amounts.indexOf(value);
    if (typeof value === "number") return value === 0 ? "-" : value > timeMs ? "future" : "+";
    return typeof value === "boolean" || fields?.[name]?.kind.type === "enum" ? value : value === sender;
  });
  return parts.join();
}
