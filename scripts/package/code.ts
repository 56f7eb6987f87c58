/** Bundles the package's JavaScript with Rolldown. All entries, programs and threads are one build, so each module exists once, and a
 *  class or a registry is the same wherever it is imported. Nothing is minified, and a comment names the source of each part. */

import { mkdirSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, posix, relative } from "node:path";
import { type ModuleInfo, type OutputChunk, type Plugin, type PluginContext, rolldown } from "rolldown";
import { assert } from "../../types/assert.ts";
import { adapted } from "./adapt.ts";
import { NATIVE_PACKAGES } from "./bundles.ts";
import { chunksOf } from "./chunks.ts";
import { facadesOf, specifierOf, withoutFacades } from "./facades.ts";
import type { GraphModule } from "./roots.ts";

export interface CodeBuild {
  readonly root: string;
  readonly target: string;
  /** Sources, relative to `root`. Each gets the same path below `target`. */
  readonly entries: readonly string[];
  /** The packages that are bundled, with their own dependencies. All others are imported from the installation. */
  readonly packages: readonly string[];
}

/** A chunk with code of this folder lies in that folder, and is loaded only by code that imports from there. */
export const EXCHANGE = "exchange/";
/** Besides the native ones, two are loaded by name or are mostly WebAssembly, one has another build for browsers, and one hides
 *  its imports from bundlers. */
export const UNBUNDLED_PACKAGES = [...NATIVE_PACKAGES, "libsodium-wrappers-sumo", "bls-eth-wasm", "lru-cache", "jsonc-parser"];

/** Begins the specifier of an entry until the importing chunk has its path. */
const ENTRY = "entry:";
const MARKED_ENTRY = /"entry:([^"]+\.js)"/g;
const POSITION = /import\.meta\.(url|dirname|filename)\b/g;
const MARKED_POSITION = /__positionOf\("(\w+)", "([^"]+)"\)/g;
/** A program exports nothing, or waits at its top level. */
const EXPORT = /^export /m;
const TOP_LEVEL_AWAIT = /^(?!\s|export (async )?function|.*\basync\b|\/).*\bawait\b/m;
/** The runtime has loaded these modules of its own before any program. */
const ALWAYS_LOADED = /^(node:)?(buffer|events|fs|module|os|path|process|timers|url|util)(\/|$)/;

export interface BundledCode {
  /** Absolute paths. */
  readonly modules: readonly string[];
  /** The packages and built-in modules that it imports. */
  readonly externals: readonly string[];
}

export async function bundleCode({ root, target, entries, packages }: CodeBuild): Promise<BundledCode> {
  const names = new Map<string, string>();
  await using bundle = await rolldown({
    cwd: root,
    input: Object.fromEntries(entries.map((entry) => [stemOf(entry), join(root, entry)])),
    platform: "node",
    tsconfig: false,
    transform: { target: "es2024", typescript: { onlyRemoveTypeImports: true } },
    external: (specifier, importer = "") => isExternal({ specifier, importer }, packages),
    preserveEntrySignatures: "allow-extension",
    plugins: [keepEntries(root, entries), markPositions(root), PORTABLE_SSZ, planChunks(root, names)],
    checks: { pluginTimings: false, ineffectiveDynamicImport: false, eval: false },
    onLog: (level, log, report) => report(level === "warn" ? "error" : level, log),
  });
  const { output } = await bundle.generate({
    format: "esm",
    chunkFileNames: "[name].chunk.js",
    codeSplitting: { includeDependenciesRecursively: false, groups: [{ name: (id) => names.get(id) ?? null }] },
    minify: false,
    minifyInternalExports: false,
    // A node keeps its source in memory, at two bytes a character if one comment is not ASCII.
    comments: { annotation: true, jsdoc: false, legal: false },
    // Its helper would make every chunk import `node:module`, also those that browsers load.
    polyfillRequire: false,
  });
  const all = output.filter((each) => each.type === "chunk");
  requireNoCircle(all);
  const facades = facadesOf(all);
  const chunks = all.filter(({ fileName }) => !facades.has(fileName));
  for (const chunk of chunks) {
    mkdirSync(dirname(join(target, chunk.fileName)), { recursive: true });
    writeFileSync(join(target, chunk.fileName), finished(chunk, withoutFacades(chunk, facades)));
  }
  const imported = new Set(chunks.flatMap(({ imports, dynamicImports }) => [...imports, ...dynamicImports]));
  for (const { fileName } of all) for (const name of [fileName, ENTRY + fileName]) imported.delete(name);
  return { modules: chunks.flatMap(({ moduleIds }) => moduleIds), externals: [...imported] };
}

const stemOf = (source: string): string => source.replace(/\.\w+$/, "");
export const isOwn = (id: string): boolean => /\.tsx?$/.test(id) && !id.includes("/node_modules/");

export const packageOf = (specifier: string): string => specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/");

function isExternal({ specifier, importer }: Readonly<Record<"specifier" | "importer", string>>, packages: readonly string[]): boolean {
  // The compiler adds imports of its own helpers, as for `using`.
  return isOwn(importer) && !/^([./\0]|@oxc-project\/runtime)/.test(specifier) && !packages.includes(packageOf(specifier));
}

/** An entry is imported by its path, like a package. So its code stays in its own file, which a simulated run can replace. */
function keepEntries(root: string, entries: readonly string[]): Plugin {
  const ids = new Map(entries.map((entry) => [join(root, entry), `${ENTRY}${stemOf(entry)}.js`]));
  return {
    name: "entries",
    resolveId: {
      filter: { id: /^\..*\.ts$/ },
      handler(specifier, importer = "") {
        const id = ids.get(join(dirname(importer), specifier));
        return id === undefined ? null : { id, external: true };
      },
    },
  };
}

/** Threads and data files are found relative to a source, so `import.meta` must stay that of the source's path below `dist/`. */
function markPositions(root: string): Plugin {
  return {
    name: "positions",
    transform: {
      filter: { id: { include: /\.tsx?$/, exclude: /\/node_modules\// }, code: "import.meta." },
      handler: (code, id) => code.replace(POSITION, `__positionOf("$1", "${stemOf(relative(root, id))}.js")`),
    },
  };
}

/** Browsers load the SSZ library too. Its types want Node's Buffer, for Merkle roots that we never compute, and chunks run in another order
 *  than the sources, so client/lent_buffer.ts can come too late. Its hasher imports `node:crypto` where the global would do. */
const PORTABLE_SSZ: Plugin = {
  name: "portable-ssz",
  transform: {
    filter: { id: /@chainsafe\/ssz\/lib\/type\/|@noble\/hashes\/esm\/cryptoNode\.js$/ },
    handler: (code, id) =>
      id.endsWith("cryptoNode.js")
        ? "export const crypto = globalThis.crypto;"
        : code.replaceAll("Buffer = Buffer.from(", "Buffer = globalThis.Buffer?.from("),
  },
};

/** Fills `names` with the name of each module's chunk. */
function planChunks(root: string, names: Map<string, string>): Plugin {
  return {
    name: "chunks",
    buildEnd(error) {
      if (error !== undefined) return;
      const modules = graphOf(this, root);
      const bytesOf = new Map(modules.map(({ id, bytes }) => [id, bytes]));
      for (const ids of chunksOf(modules)) {
        const paths = ids.toSorted((left, right) => (bytesOf.get(right) ?? 0) - (bytesOf.get(left) ?? 0)).map((id) => relative(root, id));
        // A stack trace shows this name, so it is that of the largest source.
        const largest = paths.find((path) => path.startsWith(EXCHANGE)) ?? paths.find((path) => isOwn(`/${path}`)) ?? paths[0] ?? "";
        const name = stemOf(largest.replace(/^(\.\.\/)+/, "").replaceAll("node_modules", "packages"));
        for (const id of ids) names.set(id, name);
      }
    },
  };
}

function graphOf(context: PluginContext, root: string): readonly GraphModule[] {
  const infos = [...context.getModuleIds()].sort().flatMap((id) => context.getModuleInfo(id) ?? []);
  const bundled = infos.filter(({ code }) => code !== null);
  const ids = new Set(bundled.map(({ id }) => id));
  const sourceOf = (id: string): string => (id.startsWith(ENTRY) ? join(root, `${stemOf(id.slice(ENTRY.length))}.ts`) : id);
  const ofNode = new Set(bundled.filter(needsNode).map(({ id }) => id));
  const edges = bundled.flatMap(({ id, importedIds, dynamicallyImportedIds }) =>
    [...importedIds, ...dynamicallyImportedIds].map((each) => ({ from: id, to: sourceOf(each) })),
  );
  const edgesTo = Map.groupBy(edges, ({ to }) => to);
  // A user's bundler for browsers follows lazy imports too. The loop also visits what it adds.
  for (const id of ofNode) for (const { from } of edgesTo.get(id) ?? []) ofNode.add(from);
  return bundled.map(({ id, code, isEntry, importedIds, dynamicallyImportedIds, dynamicImporters }) => ({
    id,
    bytes: code?.length ?? 0,
    imports: importedIds.map(sourceOf).filter((each) => ids.has(each)),
    lazyImports: dynamicallyImportedIds.map(sourceOf).filter((each) => ids.has(each)),
    isAlone: isEntry || (isOwn(id) && ((dynamicImporters.length > 0 && !EXPORT.test(code ?? "")) || TOP_LEVEL_AWAIT.test(code ?? ""))),
    traits: [
      ...importedIds.filter((each) => !ids.has(sourceOf(each)) && !ALWAYS_LOADED.test(each)),
      ...(ofNode.has(id) ? ["node:"] : []),
      ...(relative(root, id).startsWith(EXCHANGE) ? [EXCHANGE] : []),
    ],
  }));
}

const needsNode = ({ code, importedIds, dynamicallyImportedIds }: ModuleInfo): boolean =>
  /__positionOf\("(dir|file)name"/.test(code ?? "") ||
  [...importedIds, ...dynamicallyImportedIds].some((each) => isBuiltin(each) || NATIVE_PACKAGES.includes(each));

/** In a circle of chunks, one would run before a module that it imports. */
function requireNoCircle(chunks: readonly OutputChunk[]): void {
  const importsOf = new Map(chunks.map(({ fileName, imports }) => [fileName, imports]));
  const done = new Set<string>();
  function visit(file: string, way: readonly string[]): void {
    assert(!way.includes(file), `no chunks import each other, as ${way.slice(way.indexOf(file)).join(", ")} do`);
    if (done.has(file)) return;
    for (const each of importsOf.get(file) ?? []) visit(each.replace(ENTRY, ""), [...way, file]);
    done.add(file);
  }
  for (const { fileName } of chunks) visit(fileName, []);
}

function finished({ fileName, moduleIds }: OutputChunk, code: string): string {
  const linked = code.replace(MARKED_ENTRY, (_, to: string) => `"${specifierOf({ from: fileName, to })}"`);
  const placed = linked.replace(MARKED_POSITION, (_, kind: string, source: string) => {
    if (source === fileName) return `import.meta.${kind}`;
    const path = posix.relative(posix.dirname(fileName), kind === "dirname" ? posix.dirname(source) : source);
    return kind === "url" ? `new URL("./${path}", import.meta.url).href` : `__joinPath(import.meta.dirname, "${path}")`;
  });
  assert(!/(?<![.\w])require\(["']\./.test(code), `${fileName} requires no file by a relative path; leave its package unbundled`);
  const isCommonJs = moduleIds.some((id) => !isOwn(id)) && /(?<![.\w])require\(/.test(code);
  return [
    ...(isCommonJs
      ? ['import { createRequire as __createRequire } from "node:module"; const require = __createRequire(import.meta.url);']
      : []),
    ...(placed.includes("__joinPath(") ? ['import { join as __joinPath } from "node:path";'] : []),
    adapted(placed),
  ].join("\n");
}
