/** The two pages on which readers begin: the README stays short, and the manual's index leads to every page. */

import { posix } from "node:path";

const INDEX = "docs/index.md";
const README_WORDS_MAX = 800;

/** `pages` has the text of README.md and of each page, by its path. Words are counted as by `wc -w`. Dead links are left to tidy. */
export function checkFirstPages(pages: ReadonlyMap<string, string>): string[] {
  const links = (pages.get(INDEX) ?? "").matchAll(/\]\(([^)#\s]+)/g);
  const linked = new Set([INDEX, "README.md", ...Array.from(links, ([, target = ""]) => posix.join("docs", target))]);
  const words = pages.get("README.md")?.match(/\S+/g)?.length ?? 0;
  return [
    ...[...pages.keys()].filter((path) => !linked.has(path)).map((path) => `${INDEX} does not link ${path}`),
    ...(words > README_WORDS_MAX ? [`README.md has ${words} words, and may have ${README_WORDS_MAX}: move details into the manual`] : []),
  ];
}
