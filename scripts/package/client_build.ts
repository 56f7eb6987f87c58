/** `@sealstone/client` for npm: the compiled files that JSR's entries in deno.json reach, and only the packages that those import. */

import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import ts from "typescript";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { assert } from "../../types/assert.ts";
import { TARGET } from "./build.ts";

export const CLIENT_TARGET = join(PROJECT_ROOT, ".sealstone", "client");

/** CL29: the SDK signs, seals and verifies faster with these, and works without them. */
const OPTIONAL_PEERS = ["@chainsafe/blst", "libsodium-wrappers-sumo", "sodium-native"];
const SOURCE_MAP = /\/\/# sourceMappingURL=\S+\s*$/;

interface JsrManifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, string>>;
  readonly publish: Readonly<Record<"include" | "exclude", readonly string[]>>;
}

interface NpmManifest {
  readonly version: string;
  readonly license: string;
  readonly engines: object;
  readonly dependencies: Readonly<Record<string, string>>;
}

/** Needs the `dist/` of `buildPackage`. */
export function buildClient(): void {
  const jsr = readManifest<JsrManifest>("deno.json");
  const entries = Object.values(jsr.exports).flatMap((source) => Object.values(compiledOf(source)));
  const { files, packages } = importedBy(entries);
  rmSync(CLIENT_TARGET, { recursive: true, force: true });
  for (const file of files) {
    assert(isOnJsr(file.replace(/\.(d\.ts|js)$/, ".ts"), jsr), `deno.json publishes the source of ${file}, which the SDK imports`);
    const copy = join(CLIENT_TARGET, file);
    cpSync(join(TARGET, file), copy);
    // Maps and their sources would double the size, and the compiled files keep names and comments.
    writeFileSync(copy, readFileSync(copy, "utf8").replace(SOURCE_MAP, ""));
  }
  cpSync(join(PROJECT_ROOT, "LICENSE"), join(CLIENT_TARGET, "LICENSE"));
  cpSync(join(PROJECT_ROOT, "scripts", "package", "client_readme.md"), join(CLIENT_TARGET, "README.md"));
  writeFileSync(join(CLIENT_TARGET, "package.json"), `${JSON.stringify(manifestOf(jsr, packages), undefined, 2)}\n`);
}

/** Follows static, lazy and type imports. Paths are relative to `dist/`. */
function importedBy(entries: readonly string[]): Readonly<Record<"files" | "packages", readonly string[]>> {
  const files = new Set(entries.map((entry) => posix.normalize(entry)));
  const packages = new Set<string>();
  // The loop also visits what it adds.
  for (const file of files) {
    for (const specifier of specifiersIn(join(TARGET, file))) {
      if (specifier.startsWith(".")) {
        const compiled = compiledOf(posix.join(posix.dirname(file), specifier));
        files.add(file.endsWith(".d.ts") ? compiled.types : compiled.default);
      } else packages.add(specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/"));
    }
  }
  return { files: [...files], packages: [...packages].sort() };
}

/** Walks the syntax tree, because `ts.preProcessFile` misses `export * as name from`. */
function specifiersIn(path: string): readonly string[] {
  const found: (ts.Node | undefined)[] = [];
  function visit(node: ts.Node): void {
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) found.push(node.moduleSpecifier);
    if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) found.push(node.arguments[0]);
    if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) found.push(node.argument.literal);
    ts.forEachChild(node, visit);
  }
  visit(ts.createSourceFile(path, readFileSync(path, "utf8"), ts.ScriptTarget.Latest));
  return found.flatMap((node) => (node !== undefined && ts.isStringLiteral(node) ? [node.text] : []));
}

function manifestOf({ name, exports }: JsrManifest, packages: readonly string[]): object {
  const { version, license, engines, dependencies } = readManifest<NpmManifest>("package.json");
  for (const each of packages) assert(!OPTIONAL_PEERS.includes(each), `the SDK loads ${each} only with loadPackage`);
  for (const each of [...packages, ...OPTIONAL_PEERS]) assert(each in dependencies, `package.json has a version of ${each}`);
  const entries = Object.entries(exports).map(([entry, source]) => [entry, compiledOf(source)]);
  return {
    name,
    version,
    description: "The SDK of Sealstone: trades, pays and verifies results, on Node and Deno and in browsers",
    license,
    type: "module",
    engines,
    // Some files register codecs as they load.
    sideEffects: true,
    exports: { ...Object.fromEntries(entries), "./package.json": "./package.json" },
    dependencies: Object.fromEntries(packages.map((each) => [each, dependencies[each]])),
    peerDependencies: Object.fromEntries(OPTIONAL_PEERS.map((each) => [each, `^${dependencies[each]}`])),
    peerDependenciesMeta: Object.fromEntries(OPTIONAL_PEERS.map((each) => [each, { optional: true }])),
  };
}

function isOnJsr(source: string, { publish }: JsrManifest): boolean {
  const matches = (pattern: string): boolean => posix.matchesGlob(source, pattern.replace(/\/$/, "/**"));
  return publish.include.some(matches) && !publish.exclude.some(matches);
}

const compiledOf = (path: string) => ({ types: path.replace(/\.[jt]s$/, ".d.ts"), default: path.replace(/\.ts$/, ".js") });

const readManifest = <Manifest>(name: string): Manifest => JSON.parse(readFileSync(join(PROJECT_ROOT, name), "utf8")) as Manifest;
