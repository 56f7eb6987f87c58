/** Compiles the package's sources to JavaScript, source maps and declarations. Each install from a git URL does this, so Oxc takes the
 *  files that it can compile one by one. TypeScript, which is many times slower, gets only the others. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { transformSync } from "rolldown/utils";
import ts from "typescript";
import { assert } from "../../types/assert.ts";

const RELATIVE_IMPORT = /(?<=\b(?:from |import |import\(\s*)")\.[^"]+\.tsx?(?=")/g;

/** Writes the files that `tsc -p configFile` would. Checks no types. */
export function compile(configFile: string): void {
  const config: unknown = ts.readConfigFile(configFile, (file) => ts.sys.readFile(file)).config;
  const { fileNames, options } = ts.parseJsonConfigFileContent(config, ts.sys, dirname(configFile), undefined, configFile);
  const { rootDir, outDir } = options;
  assert(rootDir !== undefined && outDir !== undefined, "the configuration names both folders");
  const files = new Set(fileNames);
  const declarations = new Map<string, string>();
  // The loop also visits what it adds.
  for (const file of files) {
    if (file.endsWith(".d.ts")) continue;
    const source = readFileSync(file, "utf8");
    const imported = (source.match(RELATIVE_IMPORT) ?? []).map((specifier) => join(dirname(file), specifier));
    for (const each of imported) if (!files.has(each) && existsSync(each)) files.add(each);
    const declaration = compileAlone({ file, source, stem: join(outDir, relative(rootDir, file)).replace(/\.tsx?$/, "") });
    if (declaration !== undefined) declarations.set(file, declaration);
  }
  const others = [...files].filter((file) => !declarations.has(file));
  compileTogether(others, declarations, options);
}

/** Returns the declaration. Writes nothing if an exported type has to be inferred, or the code needs a helper, as `using` does. */
function compileAlone({ file, source, stem }: Readonly<Record<"file" | "source" | "stem", string>>): string | undefined {
  const { code, map, declaration, errors, helpersUsed } = transformSync(file, source, {
    target: "es2024",
    sourceType: "module",
    sourcemap: true,
    tsconfig: false,
    typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: "rewrite", declaration: {} },
  });
  if (errors.length > 0 || Object.keys(helpersUsed).length > 0 || declaration === undefined) return undefined;
  mkdirSync(dirname(stem), { recursive: true });
  writeFileSync(`${stem}.js`, `${code}//# sourceMappingURL=${basename(stem)}.js.map\n`);
  writeFileSync(`${stem}.js.map`, JSON.stringify({ ...map, sources: [relative(dirname(stem), file)], sourcesContent: undefined }));
  writeFileSync(`${stem}.d.ts`, declaration);
  return declaration;
}

/** TypeScript reads the declaration of each file that is compiled already, which is far shorter than its source. */
function compileTogether(files: readonly string[], declarations: ReadonlyMap<string, string>, options: ts.CompilerOptions): void {
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => declarations.get(file) ?? ts.sys.readFile(file);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  const program = ts.createProgram(files, options, host);
  const errors = files.flatMap((file) => {
    const source = program.getSourceFile(file);
    assert(source !== undefined, `${file} can be read`);
    return [...program.getSyntacticDiagnostics(source), ...program.emit(source).diagnostics];
  });
  if (errors.length > 0) throw new Error(ts.formatDiagnostics(errors, host));
}
