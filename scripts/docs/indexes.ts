/** Each manual's index leads to every page of that manual. */

import { posix } from "node:path";
import { MANUAL_FOLDERS } from "../../command/mirror.ts";

/** `pages` has the text of each page, by its path. Dead links are left to tidy. */
export function checkIndexes(pages: ReadonlyMap<string, string>): string[] {
  return MANUAL_FOLDERS.flatMap((folder) => {
    const index = `${folder}/index.md`;
    const links = (pages.get(index) ?? "").matchAll(/\]\(([^)#\s]+)/g);
    const linked = new Set([index, ...Array.from(links, ([, target = ""]) => posix.join(folder, target))]);
    const missing = [...pages.keys()].filter((path) => path.startsWith(`${folder}/`) && !linked.has(path));
    return missing.map((path) => `${index} does not link ${path}`);
  });
}
