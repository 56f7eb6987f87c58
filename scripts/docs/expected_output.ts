/** Compares the output that a page shows with what a command printed. */

import { stripVTControlCharacters } from "node:util";

/** A number with separators and sign, or a hex string. */
const NUMBER = /(?:0x)?[0-9a-f]{8,}|-?\d+(?:[.,]\d+)*/g;

/** Returns the first line of `expected` that `printed` lacks, or undefined if it has all of them in order. */
export function findMissingLine(expected: string, printed: string, { numbersVary }: { readonly numbersVary: boolean }): string | undefined {
  const normalize = (line: string): string => (numbersVary ? line.replace(NUMBER, "0") : line).trim().replace(/\s+/g, " ");
  const lines = stripVTControlCharacters(printed)
    .split(/[\r\n]/)
    .map(normalize);
  let next = 0;
  for (const line of expected.split("\n")) {
    if (/^\s*(…|\.\.\.)?\s*$/.test(line)) continue;
    const parts = line.split(/…|\.\.\./).map(normalize);
    // A hex string that the page shortens, such as "3f9a…", may look like a word.
    const literal = numbersVary ? parts.map((part, at) => (at < parts.length - 1 ? part.replace(/\b[0-9a-f]+$/, "") : part)) : parts;
    const pattern = new RegExp(`^${literal.map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join(".*")}$`);
    next = lines.findIndex((each, at) => at >= next && pattern.test(each)) + 1;
    if (next === 0) return line;
  }
  return undefined;
}
