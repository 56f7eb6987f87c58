/** DM10 The points that a block of the search reaches: pairs of an operation and its result, `sometimes`, and the ways in which a row changes. */

import type { Values } from "../../../types/modules/declaration.ts";
import type { FollowedBlock } from "./monitor.ts";
import type { Row, Rows } from "./state.ts";

/** An operation is new each time that it changes the same row, up to so many, so that the search climbs towards a small limit. */
const REPEATS_MAX = 4;

/** Call the result for each block of one chain. */
export function followPoints(): (block: FollowedBlock) => readonly string[] {
  let before: Rows = {};
  /** By table and key, what has changed the row last. */
  const causes = new Map<string, string>();
  /** By operation, table and key. */
  const repeats = new Map<string, number>();
  return ({ operations, reached, after }) => {
    const points = [...operations.map(({ operation, result }) => `${operation} ${result}`), ...reached];
    const succeeded = operations.filter(({ result }) => result === "ok");
    const cause = succeeded.at(-1)?.operation ?? "(hook)";
    for (const [table, rows] of Object.entries(after.rows)) {
      for (const [{ id, value }, change] of changesOf(before[table] ?? [], rows)) {
        const row = `${table} ${id}`;
        const times = Math.min(REPEATS_MAX, (repeats.get(`${cause} ${row}`) ?? 0) + 1);
        // The changes of several operations cannot be told apart, and their combinations would all count as new.
        const ways = [change, `after ${causes.get(row)}`, `${times} times`, orderOf(succeeded[0]?.input ?? {}, value)];
        if (succeeded.length <= 1) points.push(...ways.map((way) => `${cause} ${table} ${way}`));
        causes.set(row, cause);
        repeats.set(`${cause} ${row}`, times);
      }
    }
    before = after.rows;
    return points;
  };
}

/** Each row that was added, changed or deleted, with the kind of change. */
function* changesOf(before: readonly Row[], after: readonly Row[]): Generator<readonly [Row, change: string]> {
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
