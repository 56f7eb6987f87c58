/** Reads values out of the text of a source. Nothing that was downloaded is executed. */

import type { Recipe } from "./provide.ts";

/** A recipe with one source. */
export function converted(repository: string, path: string, convert: (text: string) => Buffer | string): Recipe {
  return async (download) => convert((await download(repository, path)).toString());
}

/** From the first `start` to the next `end`. */
export function section(text: string, { start, end }: { readonly start: string; readonly end: string }): string {
  const from = text.indexOf(start);
  const to = text.indexOf(end, from + start.length);
  if (from === -1 || to === -1) throw new Error(`the source has no section that begins with ${JSON.stringify(start)}`);
  return text.slice(from + start.length, to);
}

/** The first group of each match. */
export const captures = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, first = ""]) => first);

export const linesOf = (text: string): string[] => text.trimEnd().split(/\r?\n/);

/** The rows of a CSV file by the names in its header. A comma between quotes belongs to its cell. */
export function recordsOf(text: string): Readonly<Record<string, string | undefined>>[] {
  const [names = [], ...rows] = linesOf(text).map((line) => captures(`${line},`, /("[^"]*"|[^,]*),/g));
  return rows.map((cells) => Object.fromEntries(names.map((name, at) => [name, cells[at]])));
}

export const csvOf = (rows: readonly (readonly (string | number | undefined)[])[]): string =>
  rows.map((row) => `${row.join(",")}\n`).join("");
