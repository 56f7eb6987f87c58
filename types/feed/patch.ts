/** The difference between two JSON texts (PF2). It works on the text, so one form serves books, trades and accounts. */

/** The new text in pieces: a string stands for itself, and a pair for that range of the old text. */
export type Patch = readonly (string | readonly [start: number, end: number])[];

/** A piece is about one field. */
const PIECE_END = /(?<=[,[])/;
/** A shorter range takes more room than its text. */
const RANGE_LENGTH_MIN = 16;

/** Takes linear time. */
export function patchBetween({ before, after }: { readonly before: string; readonly after: string }): Patch {
  const starts = new Map<string, number>();
  let offset = 0;
  for (const piece of before.split(PIECE_END)) {
    if (!starts.has(piece)) starts.set(piece, offset);
    offset += piece.length;
  }
  const patch: Patch[number][] = [];
  let start = 0;
  let end = 0;
  function addText(text: string): void {
    const last = patch.at(-1);
    if (typeof last === "string") patch[patch.length - 1] = last + text;
    else if (text !== "") patch.push(text);
  }
  function endRange(): void {
    if (end - start < RANGE_LENGTH_MIN) addText(before.slice(start, end));
    else patch.push([start, end]);
  }
  for (const piece of after.split(PIECE_END)) {
    if (before.startsWith(piece, end)) {
      end += piece.length;
      continue;
    }
    endRange();
    const found = starts.get(piece);
    if (found === undefined) addText(piece);
    // A new piece most often replaces one field, so the old text goes on after that field.
    start = found ?? end + before.slice(end, end + 2 * piece.length).indexOf(",") + 1;
    end = found === undefined ? start : start + piece.length;
  }
  endRange();
  return patch;
}

/** Undefined if the patch is malformed, or the result longer than `lengthMax`. */
export function applyPatch(before: string, patch: readonly unknown[], lengthMax: number): string | undefined {
  const pieces: string[] = [];
  let length = 0;
  for (const part of patch) {
    const piece = isRangeIn(before, part) ? before.slice(...part) : part;
    if (typeof piece !== "string") return undefined;
    length += piece.length;
    if (length > lengthMax) return undefined;
    pieces.push(piece);
  }
  return pieces.join("");
}

const isRangeIn = (text: string, part: unknown): part is [number, number] =>
  Array.isArray(part) && part.length === 2 && part.every(Number.isInteger) && part[0] >= 0 && part[0] < part[1] && part[1] <= text.length;
