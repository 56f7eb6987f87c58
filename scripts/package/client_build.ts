/** `@sealstone/client` for npm: JSR's entries in deno.json, bundled. Of other people's packages it contains only the SSZ library. */

import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, posix, relative } from "node:path";
import ts from "typescript";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { assert } from "../../types/assert.ts";
import { writeFiles } from "./build.ts";
import { bundleCode, isOwn, packageOf } from "./code.ts";
import { declarationsOf } from "./declarations.ts";
import { LICENCES_FILE, licencesOf } from "./licences.ts";

export const CLIENT_TARGET = join(PROJECT_ROOT, ".sealstone", "client");

/** CL29: the SDK signs, seals and verifies faster with these, and works without them. */
const OPTIONAL_PEERS = ["@chainsafe/blst", "libsodium-wrappers-sumo", "sodium-native"];
/** In chunks it runs in a browser only as `bundleCode` changes it. */
const BUNDLED = ["@chainsafe/ssz", "@chainsafe/as-sha256"];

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

export async function buildClient(): Promise<void> {
  const jsr = readManifest<JsrManifest>("deno.json");
  const entries = Object.values(jsr.exports).map((source) => posix.normalize(source));
  rmSync(CLIENT_TARGET, { recursive: true, force: true });
  const { modules, externals } = await bundleCode({ root: PROJECT_ROOT, target: CLIENT_TARGET, entries, packages: BUNDLED });
  writeFileSync(join(CLIENT_TARGET, LICENCES_FILE), licencesOf(modules));
  const declarations = declarationsOf(PROJECT_ROOT, entries);
  const sources = modules.filter((path) => path.startsWith(PROJECT_ROOT) && isOwn(path)).map((path) => relative(PROJECT_ROOT, path));
  for (const source of [...sources, ...declarations.keys()])
    assert(isOnJsr(source, jsr), `deno.json publishes ${source}, which the SDK imports`);
  writeFiles(
    CLIENT_TARGET,
    [...declarations].map(([source, text]) => [compiledOf(source).types, text]),
  );
  const ofTypes = [...declarations.values()].flatMap((text) => ts.preProcessFile(text).importedFiles.map(({ fileName }) => fileName));
  const packages = new Set([...externals, ...ofTypes].filter((specifier) => !specifier.startsWith(".")).map(packageOf));
  cpSync(join(PROJECT_ROOT, "LICENSE"), join(CLIENT_TARGET, "LICENSE"));
  cpSync(join(PROJECT_ROOT, "scripts", "package", "client_readme.md"), join(CLIENT_TARGET, "README.md"));
  writeFileSync(join(CLIENT_TARGET, "package.json"), `${JSON.stringify(manifestOf(jsr, [...packages].sort()), undefined, 2)}\n`);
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
