/** DM10 What the search has reached: pairs of an operation and its result, `sometimes`, and the ways in which a row changes. */

import type { FollowedBlock } from "./monitor.ts";
import type { Row, Rows } from "./state.ts";

/** A counter is new at each value up to this one, so that the search climbs towards a small limit. */
const SMALL_MAX = 4;

export class Coverage {
  readonly #reached = new Set<string>();

  /** Call the result for each block of one chain. It returns whether the block has reached something new. */
  startChain(): (block: FollowedBlock) => boolean {
    let before: Rows = {};
    /** By table and key, what has changed the row last. */
    const causes = new Map<string, string>();
    return ({ operations, reached, after }) => {
      const points = [...operations.map(({ operation, result }) => `${operation} ${result}`), ...reached];
      const succeeded = operations.filter(({ result }) => result === "ok");
      const cause = succeeded.at(-1)?.operation ?? "(hook)";
      for (const [table, rows] of Object.entries(after.rows)) {
        for (const [id, change] of changesOf(before[table] ?? [], rows)) {
          const row = `${table} ${id}`;
          // The changes of several operations cannot be told apart, and their combinations would all count as new.
          if (succeeded.length <= 1) points.push(`${cause} ${table} ${change}`, `${cause} ${table} after ${causes.get(row)}`);
          causes.set(row, cause);
        }
      }
      before = after.rows;
      const { size } = this.#reached;
      for (const point of points) this.#reached.add(point);
      return this.#reached.size > size;
    };
  }
}

/** The id of each row that was added, changed or deleted, with the kind of change. */
function* changesOf(before: readonly Row[], after: readonly Row[]): Generator<readonly [id: string, change: string]> {
  const left = new Map(before.map((row) => [row.id, row]));
  for (const row of after) {
    const old = left.get(row.id);
    left.delete(row.id);
    if (old === undefined) yield [row.id, "added"];
    if (old === undefined || old === row) continue;
    const changed = Object.entries(row.value).filter(([name, value]) => String(value) !== String(old.value[name]));
    yield [row.id, changed.map(([name, value]) => `${name} ${describeChange(old.value[name], value)}`).join()];
  }
  for (const id of left.keys()) yield [id, "deleted"];
}

function describeChange(old: unknown, value: unknown): string {
  if (typeof value === "boolean") return String(value);
  if (typeof value === "number" && value === (old as number) + 1 && value <= SMALL_MAX) return String(value);
  if (typeof value !== "number" && typeof value !== "bigint") return "";
  return value > (old as number) ? "up" : "down";
}
