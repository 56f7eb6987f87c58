/** The tests of a source folder, and the table of `npm run coverage`. Pure. */

import { dirname } from "node:path";

const MEASURES = ["lines", "functions", "branches"] as const;

export type FileCoverage = Readonly<Record<(typeof MEASURES)[number], { readonly total: number; readonly covered: number }>>;

/** Tests mirror the source tree, and a module keeps its tests in its own folder. */
export function testsOfFolder(folder: string, files: readonly string[]): string[] {
  return files.filter(
    (file) =>
      file.startsWith(`${folder}/`.replace(/^(exchange\/)?/, "$1test/")) || (file.startsWith(`${folder}/`) && file.includes("/test/")),
  );
}

/** A row for the files that lie directly in each folder, and one for all. Shares are rounded down, so that 100 % means all. */
export function describeFolders(files: ReadonlyMap<string, FileCoverage>): string[] {
  const folders = Map.groupBy(files, ([path]) => dirname(path));
  const rows = [...folders.keys()].sort().map((name) => ({ name, parts: folders.get(name) ?? [] }));
  const lineOf = (name: string, cells: readonly string[]): string => name.padEnd(36) + cells.map((cell) => cell.padStart(20)).join("");
  const lines = [...rows, { name: "all", parts: [...files] }].map(({ name, parts }) => {
    const cells = MEASURES.map((measure) => {
      const sumOf = (field: "total" | "covered"): number => parts.reduce((sum, [, counts]) => sum + counts[measure][field], 0);
      const [covered, total] = [sumOf("covered"), sumOf("total")];
      return total === 0 ? "none" : `${(Math.floor((1_000 * covered) / total) / 10).toFixed(1)} % of ${total}`;
    });
    return lineOf(name, cells);
  });
  return [lineOf("folder", MEASURES), ...lines];
}
