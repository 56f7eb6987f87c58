/** Finds the sources that keep a file of their own in the package, at the same path below `dist/`. All paths are relative to the root. */

import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly bin: Readonly<Record<string, string>>;
  readonly exports: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
}

export interface Entries {
  /** What `exports` and `bin` name. */
  readonly published: readonly string[];
  /** What the code names by its path: the programs of threads and processes, and the files that a simulated run replaces. */
  readonly named: readonly string[];
  /** Every source that these import, for values or for types. */
  readonly reached: readonly string[];
}

const RELATIVE_IMPORT = /(?<=\b(?:from |import |import\(\s*)")\.[^"]+\.tsx?(?=")/g;
const BESIDE_ITSELF = /(?<=\bnew URL\((?:moduleFile\()?")\.[^"]+\.ts(?=")/g;
/** The arguments of a `replay` are only printed, for use in a checkout. Examples are copied as text. */
const FROM_ROOT = /(?<=")(?!(?:exchange\/)?examples\/)\w+(?:\/\w+)+\.ts(?=")(?<!\breplay(?::| =).*)/g;

export const readManifest = (root: string): Manifest => JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as Manifest;

/** The sources of the files in `exports` and `bin` that have this ending. */
export function publishedSourcesOf({ bin, exports }: Manifest, ending: ".js" | ".d.ts"): readonly string[] {
  const targets = [bin, ...Object.values(exports)].flatMap((each) => (typeof each === "string" ? each : Object.values(each)));
  return targets.filter((target) => target.endsWith(ending)).map((target) => `${target.slice("./dist/".length, -ending.length)}.ts`);
}

export function findEntries(root: string): Entries {
  const published = publishedSourcesOf(readManifest(root), ".js");
  const reached = new Set(published);
  const named = new Set<string>();
  const isSource = (path: string): boolean => existsSync(join(root, path));
  // The loop also visits what it adds.
  for (const file of reached) {
    const text = readFileSync(join(root, file), "utf8");
    const beside = (pattern: RegExp) => (text.match(pattern) ?? []).map((path) => posix.join(posix.dirname(file), path));
    // The bundler of a checkout's prebuild names sources, and never runs in the package.
    const paths = file.startsWith("scripts/package/") ? [] : [...beside(BESIDE_ITSELF), ...(text.match(FROM_ROOT) ?? [])].filter(isSource);
    for (const path of paths) named.add(path);
    for (const path of [...paths, ...beside(RELATIVE_IMPORT)]) if (!reached.has(path) && isSource(path)) reached.add(path);
  }
  return { published, named: [...named].filter((path) => !published.includes(path)), reached: [...reached] };
}
