/** Suggests known names for a mistyped one. */

const NEAR_MAX = 3;
/** Shorter words have too many neighbours for two mistakes. */
const LETTERS_FOR_TWO = 6;
/** A prefix of this length suggests the names that start with it. */
const BEGINNING_MIN = 3;

/** A suffix for an error message, such as ` (did you mean "status"?)`. Empty if no name is close. */
export function meantHint(typed: string, names: Iterable<string>): string {
  const near = nearTo(typed, [...names]).slice(0, NEAR_MAX);
  return near.length === 0 ? "" : ` (did you mean ${near.map((name) => JSON.stringify(name)).join(" or ")}?)`;
}

function nearTo(typed: string, names: readonly string[]): readonly string[] {
  const editsMax = (name: string): number => (Math.max(typed.length, name.length) < LETTERS_FOR_TWO ? 1 : 2);
  const mistyped = names.filter((name) => editsBetween(typed, name) <= editsMax(name));
  return mistyped.length > 0 || typed.length < BEGINNING_MIN ? mistyped : names.filter((name) => name.startsWith(typed));
}

/** Counts insertions, deletions, substitutions and transpositions (the optimal string alignment distance). */
function editsBetween(left: string, right: string): number {
  let before: readonly number[] = [];
  let row: readonly number[] = Array.from({ length: right.length + 1 }, (_, column) => column);
  const at = (cells: readonly number[], column: number): number => cells[column] ?? Number.POSITIVE_INFINITY;
  for (let line = 1; line <= left.length; line++) {
    const next = [line];
    for (let column = 1; column <= right.length; column++) {
      const isSame = left[line - 1] === right[column - 1];
      const isSwapped = left[line - 1] === right[column - 2] && left[line - 2] === right[column - 1];
      next.push(
        Math.min(
          at(row, column) + 1,
          at(next, column - 1) + 1,
          at(row, column - 1) + (isSame ? 0 : 1),
          isSwapped ? at(before, column - 2) + 1 : Number.POSITIVE_INFINITY,
        ),
      );
    }
    before = row;
    row = next;
  }
  return at(row, right.length);
}
