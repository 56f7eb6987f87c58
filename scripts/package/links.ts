/** The links of the package's Markdown files. npm packs those files as they are, so the package also has the sources that they link to,
 *  which its source maps need anyway. It has no tests. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, posix, sep } from "node:path";

const CODE = /^ *(`{3,})[\s\S]*?^ *\1 *$|`[^`\n]*`/gm;
const RELATIVE_LINK = /\]\((?![a-z][a-z0-9+.-]*:|#)([^)\s#]+)[^)]*\)/gi;

/** Whether npm packs this file of a checkout, by the `files` of its package.json. Later patterns win. */
export function isShipped(path: string, files: readonly string[]): boolean {
  const last = files.findLast((pattern) => posix.matchesGlob(path, pattern.replace(/^!/, "")));
  return ["README.md", "LICENSE", "package.json"].includes(path) || (last !== undefined && !last.startsWith("!"));
}

/** A message for each link of a Markdown file, and each source of a source map, that the installed package in `root` lacks. */
export function deadLinksOf(root: string): readonly string[] {
  const paths = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((path) => !path.split(sep).includes("node_modules"));
  return paths.flatMap((path) =>
    targetsOf(join(root, path))
      .filter((target) => !existsSync(join(root, dirname(path), target)) || join(dirname(path), target).startsWith(".."))
      .map((target) => `${path} refers to ${target}, which the package lacks`),
  );
}

function targetsOf(file: string): readonly string[] {
  if (file.endsWith(".js.map") && !file.includes(`${sep}built${sep}`))
    return (JSON.parse(readFileSync(file, "utf8")) as { readonly sources: readonly string[] }).sources;
  if (!file.endsWith(".md")) return [];
  return Array.from(readFileSync(file, "utf8").replace(CODE, "").matchAll(RELATIVE_LINK), ([, target = ""]) => decodeURIComponent(target));
}
