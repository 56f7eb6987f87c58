/** The links of the package's Markdown files, which npm packs as they are. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, posix, sep } from "node:path";
import { isInManual } from "../../command/mirror.ts";

const CODE = /^ *(`{3,})[\s\S]*?^ *\1 *$|`[^`\n]*`/gm;
const RELATIVE_LINK = /\]\((?![a-z][a-z0-9+.-]*:|#)([^)\s#]+)[^)]*\)/gi;

/** Whether npm packs this file of a checkout, by the `files` of its package.json. Later patterns win. */
export function isShipped(path: string, files: readonly string[]): boolean {
  const last = files.findLast((pattern) => posix.matchesGlob(path, pattern.replace(/^!/, "")));
  return ["README.md", "LICENSE", "package.json"].includes(path) || (last !== undefined && !last.startsWith("!"));
}

/** The package has all that the manuals link to. Of what a specification or a folder's README links to, it has only the documents. */
export const isPromisedLink = ({ from, to }: Readonly<Record<"from" | "to", string>>): boolean =>
  isInManual(from) || !from.includes("/") || to.endsWith(".md");

/** A message for each promised link that leads nowhere in the installed package in `root`. */
export function deadLinksOf(root: string): readonly string[] {
  const paths = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((path) => !path.split(sep).includes("node_modules"));
  return paths.flatMap((path) =>
    targetsOf(join(root, path))
      .filter((target) => isPromisedLink({ from: path, to: target }))
      .filter((target) => !existsSync(join(root, dirname(path), target)) || join(dirname(path), target).startsWith(".."))
      .map((target) => `${path} refers to ${target}, which the package lacks`),
  );
}

function targetsOf(file: string): readonly string[] {
  if (!file.endsWith(".md")) return [];
  return Array.from(readFileSync(file, "utf8").replace(CODE, "").matchAll(RELATIVE_LINK), ([, target = ""]) => decodeURIComponent(target));
}
