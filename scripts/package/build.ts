/** Sources to package: compiled, with the files that modules read at run time beside them. */

import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import process from "node:process";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { buildPage, buildSite } from "../../node/dashboard/files.ts";
import { assert } from "../../types/assert.ts";
import { adapted, missingImportsOf, scriptsIn } from "./adapt.ts";
import { makePackagePrebuild } from "./prebuild.ts";

export const TARGET = join(PROJECT_ROOT, "dist");
const ASSETS = [".as", ".rs", ".sol", ".toml", ".yaml", ".css", ".js", ".html", ".schema.json", "list.jsonl"];

/** Whether this is `npm ci` in a checkout, which runs from its sources. npm prepares a package in another directory than the one it was
 *  called in. */
export function isOwnCheckout(): boolean {
  const calledIn = process.env.INIT_CWD;
  return calledIn !== undefined && resolve(calledIn) === resolve(PROJECT_ROOT);
}

/** For an install from a git URL, npm runs `npm install` in a temporary clone with this variable set, and packs the clone afterwards. */
export const isTemporaryClone = (): boolean => process.env._PACOTE_NO_PREPARE_ !== undefined;

export async function buildPackage(): Promise<void> {
  rmSync(TARGET, { recursive: true, force: true });
  // It imports development packages, which a checkout may lack when it is installed.
  (await import("./compile.ts")).compile(join(PROJECT_ROOT, "tsconfig.package.json"));
  for (const folder of readdirSync(TARGET)) copyAssets(folder);
  // `sealstone init` copies the sources of the examples.
  for (const folder of ["examples", join("exchange", "examples")])
    cpSync(join(PROJECT_ROOT, folder), join(TARGET, folder), { recursive: true, filter: (path) => !path.endsWith(".md") });
  const scripts = scriptsIn(TARGET);
  for (const file of scripts) {
    const compiled = readFileSync(file, "utf8");
    const text = adapted(compiled);
    if (text !== compiled) writeFileSync(file, text);
  }
  const missing = missingImportsOf(scripts);
  assert(missing.length === 0, `every lazy import is in the package, but not ${missing.join(", ")}`);
  await makePackagePrebuild(TARGET);
  await buildPage(join(TARGET, "client", "dashboard", "built"));
  await buildSite(join(TARGET, "client", "dashboard", "built_site"));
  const { name, version } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")) as Record<"name" | "version", string>;
  writeFileSync(join(TARGET, "package.json"), `${JSON.stringify({ name, version, type: "module" }, undefined, 2)}\n`);
}

function copyAssets(folder: string): void {
  for (const file of readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: "utf8" })) {
    // The package has the built dashboard, and none of its sources.
    const isDashboard = file.split(sep).some((name) => name === "dashboard" || name === "panel");
    if (ASSETS.some((ending) => file.endsWith(ending)) && !isDashboard)
      cpSync(join(PROJECT_ROOT, folder, file), join(TARGET, folder, file));
  }
}
