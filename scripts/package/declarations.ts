/** The declarations that the entries reach. Each install from a git URL makes them, so Oxc takes the files whose exported types are
 *  written out. TypeScript, which is many times slower, gets only the others. Nothing is type-checked. */

import { join, posix, relative } from "node:path";
import { isolatedDeclarationSync } from "rolldown/experimental";
import ts from "typescript";
import { assert } from "../../types/assert.ts";

/** By source, relative to the root. */
export type Declarations = ReadonlyMap<string, string>;

const RELATIVE_IMPORT = /(?<=\b(?:from |import |import\()")\.[^"\n]+\.[jt]s(?=")/g;

/** `entries` are sources, relative to `root`, whose tsconfig.json applies. */
export function declarationsOf(root: string, entries: readonly string[]): Declarations {
  const file = join(root, "tsconfig.json");
  const config: unknown = { ...ts.readConfigFile(file, (path) => ts.sys.readFile(path)).config, include: [], files: entries };
  const parsed = ts.parseJsonConfigFileContent(config, ts.sys, root, undefined, file);
  const options = { ...parsed.options, noEmit: false, noCheck: true, incremental: false, declaration: true, emitDeclarationOnly: true };
  const written = new Map<string, string>();
  const host = ts.createCompilerHost(options);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  // TypeScript reads the declaration where Oxc can make one, which is far shorter than its source, and imports less.
  host.readFile = (path) => {
    const text = ts.sys.readFile(path);
    if (text === undefined || !/(?<!\.d)\.ts$/.test(path)) return text;
    const { code, errors } = isolatedDeclarationSync(path, text, { sourcemap: false });
    if (errors.length === 0) written.set(relative(root, path), code);
    return errors.length === 0 ? code : text;
  };
  const program = ts.createProgram(parsed.fileNames, options, host);

  function inferred(path: string): string {
    const source = program.getSourceFile(join(root, path));
    assert(source !== undefined, `${path} can be read`);
    let declaration = "";
    const { diagnostics } = program.emit(source, (_, text) => {
      declaration = text;
    });
    const errors = [...program.getSyntacticDiagnostics(source), ...diagnostics];
    if (errors.length > 0) throw new Error(ts.formatDiagnostics(errors, host));
    return declaration;
  }

  return reachedFrom(entries, (path) => written.get(path) ?? inferred(path));
}

export function reachedFrom(entries: readonly string[], declarationOf: (source: string) => string): Declarations {
  const reached = new Map(entries.map((entry) => [entry, declarationOf(entry)]));
  // The loop also visits what it adds.
  for (const [source, text] of reached)
    for (const each of (text.match(RELATIVE_IMPORT) ?? []).map((specifier) => resolved(source, specifier)))
      if (!reached.has(each)) reached.set(each, declarationOf(each));
  return reached;
}

/** Joins the declarations into few files, by their paths in the package: one for each entry, and one for each set of entries that share
 *  some. Each source becomes an ambient module whose name begins with `prefix`, so its types exist once for all entries. */
export function bundleDeclarations(all: Declarations, entries: readonly string[], prefix: string): ReadonlyMap<string, string> {
  const reached = entries.map((entry) => reachedFrom([entry], (source) => all.get(source) ?? ""));
  const nameOf = (source: string): string => `${prefix}/${source.replace(/\.ts$/, "")}`;
  const groups = [...Map.groupBy(all.keys(), (source) => reached.map((each) => each.has(source)).join()).values()];
  const files = groups.map((sources) => ({ sources, path: `declarations/${sources[0]?.replaceAll("/", "_").replace(/ts$/, "d.ts")}` }));
  const moduleOf = (source: string): string => {
    const body = (all.get(source) ?? "")
      .replace(RELATIVE_IMPORT, (specifier) => nameOf(resolved(source, specifier)))
      .replace(/^(export )?declare /gm, "$1");
    return `declare module "${nameOf(source)}" {\n${body}}\n`;
  };
  const entryOf = (entry: string, at: number): string => {
    const needed = files.filter(({ sources: [first = ""] }) => reached[at]?.has(first));
    const references = needed.map(({ path }) => `/// <reference path="${posix.relative(posix.dirname(entry), path)}" />\n`);
    return `${references.join("")}export * from "${nameOf(entry)}";\n`;
  };
  return new Map([
    ...files.map(({ path, sources }) => [path, sources.map(moduleOf).join("")] as const),
    ...entries.map((entry, at) => [entry.replace(/ts$/, "d.ts"), entryOf(entry, at)] as const),
  ]);
}

const resolved = (source: string, specifier: string): string => posix.join(posix.dirname(source), specifier).replace(/\.js$/, ".ts");
