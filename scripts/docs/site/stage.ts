/** Turns the manual, which is plain Markdown for a Git host, into the sources of a site. The Markdown files that it links to outside the
 *  two manuals become pages too, and examples become listings. A link to other source code becomes plain text. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { isInManual } from "../../../command/mirror.ts";

export interface Staged {
  /** The content of each file, by its path in the site. */
  readonly files: ReadonlyMap<string, string | Uint8Array>;
  /** The files of the project that they were made from. */
  readonly sources: readonly string[];
  readonly deadLinks: readonly string[];
}

/** Code is matched too, so that nothing inside it is taken for a link or a comment. */
const PART = /^ *(`{3,})[\s\S]*?^ *\1 *$|^ *<!--[\s\S]*?-->\n?|`[^`]*`|(!?)\[((?:`[^`]*`|[^\]`])*)\]\(([^)\s]+)\)/gm;
const IMAGE = /\.(png|jpe?g|gif|webp|svg)$/;
const STAGED = /\.(md|ya?ml)$|^(exchange\/)?(docs|examples)\//;
/** The search covers the manual and these, and leaves out listings and the READMEs of folders. */
const SEARCHED = /^(exchange\/)?docs\/.*\.md$|(^|\/)[A-Z]+(?<!README)\.md$/;

/** Where a file of the project lies in the site. */
export function sitePathOf(path: string): string {
  const placed = isInManual(path) ? path.replace("docs/", "") : `source/${path.replace(/(^|\/)\./g, "$1_")}`;
  return path.endsWith(".md") || IMAGE.test(path) ? placed : `${placed.replaceAll(".", "_")}.md`;
}

/** Stages `pages` and the pages that they link to, directly or not. Paths are relative to `root`. */
export function stage(root: string, pages: readonly string[]): Staged {
  const queue = new Set(pages);
  const files = new Map<string, string | Uint8Array>();
  const deadLinks: string[] = [];

  function link(from: string, { mark, label, target }: Readonly<Record<"mark" | "label" | "target", string>>): string {
    const [path = "", anchor] = decodeURI(target).split("#");
    if (path === "" || /^[a-z][a-z0-9+.-]*:/i.test(path)) return `${mark}[${label}](${target})`;
    const linked = posix.join(posix.dirname(from), path);
    const found = linked.startsWith("..") ? undefined : statSync(join(root, linked), { throwIfNoEntry: false });
    if (found === undefined) deadLinks.push(`${from} links to ${target}, which does not exist`);
    const file = found?.isDirectory() ? posix.join(linked, "README.md") : linked;
    if (found === undefined || !STAGED.test(file) || !existsSync(join(root, file))) return label;
    queue.add(file);
    const relative = posix.relative(posix.dirname(sitePathOf(from)), sitePathOf(file));
    return `${mark}[${label}](./${encodeURI(relative)}${anchor !== undefined && file.endsWith(".md") ? `#${anchor}` : ""})`;
  }

  function pageOf(path: string, text: string): string {
    const frontMatter = SEARCHED.test(path) ? "" : "---\nsearch: false\n---\n\n";
    if (!path.endsWith(".md")) return `${frontMatter}# ${path}\n\n~~~~~~${languageOf(path)}\n${text.trimEnd()}\n~~~~~~\n`;
    const body = text.replace(PART, (part, _fence, mark: string, label: string, target: string | undefined) => {
      if (target !== undefined) return link(path, { mark, label, target });
      return part.trimStart().startsWith("<!--") ? "" : part;
    });
    return frontMatter + body;
  }

  for (const path of queue) {
    const bytes = readFileSync(join(root, path));
    files.set(sitePathOf(path), IMAGE.test(path) ? bytes : pageOf(path, bytes.toString().replaceAll("\r\n", "\n")));
  }
  return { files, sources: [...queue], deadLinks };
}

const languageOf = (path: string): string => /\.(tsx?|js|json|ya?ml|sh)$/.exec(path)?.[1] ?? "text";
