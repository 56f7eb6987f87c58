/** Builds `dist/`: the bundled code and declarations, and the files that the code reads at run time, each at the path of its source. */

import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { BUILT, BUILT_SITE, buildPage, buildSite } from "../../node/dashboard/files.ts";
import { findEntries, publishedSourcesOf, readManifest } from "./entries.ts";
import { LICENCES_FILE, licencesOf } from "./licences.ts";

export const TARGET = join(PROJECT_ROOT, "dist");
const ASSETS = [".as", ".rs", ".sol", ".toml", ".yaml", ".css", ".js", ".html", ".schema.json", "list.jsonl"];
/** The package has the built dashboard, and nothing of the other folders. */
const WITHOUT_ASSETS = ["dashboard", "panel", "test", "bench", "mutants", "node_modules"];

/** Whether this is `npm ci` in a checkout, which runs from its sources. npm prepares a package in another directory than the one it was
 *  called in. */
export function isOwnCheckout(): boolean {
  const calledIn = process.env.INIT_CWD;
  return calledIn !== undefined && resolve(calledIn) === resolve(PROJECT_ROOT);
}

/** For an install from a git URL, npm runs `npm install` in a temporary clone with this variable set, and packs the clone afterwards. */
export const isTemporaryClone = (): boolean => process.env._PACOTE_NO_PREPARE_ !== undefined;

export async function buildPackage(target = TARGET): Promise<void> {
  // They import development packages, which a checkout may lack when it is installed.
  const { bundleCode, UNBUNDLED_PACKAGES } = await import("./code.ts");
  const { bundleDeclarations, declarationsOf } = await import("./declarations.ts");
  rmSync(target, { recursive: true, force: true });
  const manifest = readManifest(PROJECT_ROOT);
  const { name, version, dependencies } = manifest;
  const { published, named, reached } = findEntries(PROJECT_ROOT);
  const packages = Object.keys(dependencies).filter((each) => !UNBUNDLED_PACKAGES.includes(each));
  const { modules } = await bundleCode({ root: PROJECT_ROOT, target, entries: [...published, ...named], packages });
  const typed = publishedSourcesOf(manifest, ".d.ts");
  // With the version in the name, two releases can be installed in one project.
  writeFiles(target, bundleDeclarations(declarationsOf(PROJECT_ROOT, typed), typed, `${name}@${version}`));
  writeFileSync(join(target, LICENCES_FILE), licencesOf(modules));
  writeFileSync(join(target, "package.json"), `${JSON.stringify({ name, version, type: "module" }, undefined, 2)}\n`);
  for (const file of assetsBeside(reached)) cpSync(join(PROJECT_ROOT, file), join(target, file));
  await buildPage(join(target, relative(PROJECT_ROOT, BUILT)));
  await buildSite(join(target, relative(PROJECT_ROOT, BUILT_SITE)));
}

export function writeFiles(folder: string, files: Iterable<readonly [path: string, text: string]>): void {
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** The files that code reads at run time, in the top folders of these sources. */
function assetsBeside(sources: readonly string[]): readonly string[] {
  const folders = new Set(sources.map((source) => source.slice(0, source.indexOf("/"))));
  return [...folders]
    .flatMap((folder) => readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: "utf8" }).map((file) => join(folder, file)))
    .filter((file) => ASSETS.some((ending) => file.endsWith(ending)) && !file.split(sep).some((each) => WITHOUT_ASSETS.includes(each)));
}
