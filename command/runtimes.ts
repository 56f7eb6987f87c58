/** Finds Node and Deno, and builds the command line that runs a project script on one of them. It prefers the current runtime, then the
 *  one that the project installs, then the PATH. A version that is too old counts as absent. `deno install` alone does not provide Node. */

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { COMPILE_CACHE } from "./compile_cache.ts";
import { CommandFailure } from "./failure.ts";
import { moduleFile } from "./module_file.ts";
import { OWN_RUNTIME, PROJECT_ROOT, type RuntimeName } from "./paths.ts";
import { findPrebuilt, PREBUILT_PROGRAMS, prebuildDirectory } from "./prebuild.ts";
import { neededVersionOf } from "./versions.ts";

export { COMPILE_CACHE, OWN_RUNTIME, PROJECT_ROOT, type RuntimeName };

/** mixed: every other process runs on Deno. */
export type RuntimeChoice = RuntimeName | "mixed";

export interface Runtime {
  readonly name: RuntimeName;
  readonly executable: string;
  readonly version: string;
}

export interface CommandLine {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Transactions stay in memory for half a second. Half of this semi-space makes the main thread a sixth slower under load, and more of it
 *  only costs memory. */
const SEMI_SPACE_FLAG = "--max-semi-space-size=8";
const FLAG_VARIABLES = { node: "NODE_OPTIONS", deno: "DENO_V8_FLAGS" } as const;
const VERSION_DEADLINE_MS = 20_000;

let preload: { readonly file: string; readonly env: CommandLine["env"] } | undefined;

/** From now on, each script of this project that `commandLineOf` starts imports `file` first, and has these variables. */
export function preloadInScripts(file: string, env: CommandLine["env"]): void {
  preload = { file, env };
}

/** Which runtime validator `index` runs on; mixed alternates, so that no runtime has a quorum of its own. */
export function runtimeOf(choice: RuntimeChoice, index: number): RuntimeName {
  if (choice !== "mixed") return choice;
  return index % 2 === 0 ? "node" : "deno";
}

export function findRuntime(name: RuntimeName): Runtime | undefined {
  if (name === OWN_RUNTIME) return { name, executable: process.execPath, version: process.versions[name] ?? "" };
  for (const executable of candidatesOf(name)) {
    const version = versionOf(name, executable);
    if (version !== undefined && neededVersionOf(name, version) === undefined) return { name, executable, version };
  }
  return undefined;
}

/** Arguments that make `runtime` run a script of the project, with every permission. */
export function scriptArgs(runtime: RuntimeName, script: string, args: readonly string[]): string[] {
  return runtime === "deno" ? ["run", "-A", "--no-prompt", script, ...args] : [script, ...args];
}

/** The command line that runs `script` (relative to the project) with a validator's runtime options. `checkout` selects another release's
 *  checkout. Throws CommandFailure "environment" if the runtime is missing. */
export function commandLineOf(name: RuntimeName, script: string, args: readonly string[], checkout?: string): CommandLine {
  const runtime = findRuntime(name);
  if (runtime === undefined) {
    const advice = "npm ci installs both runtimes, deno install only Deno; or add it to PATH";
    throw new CommandFailure("environment", `${name} was not found; ${advice}`);
  }
  // Another checkout always runs from its sources, even if this process does not.
  const path = checkout === undefined ? join(PROJECT_ROOT, moduleFile(script)) : join(checkout, script);
  // SP9: a flag on the command line would override the operator's.
  const flags = /max.semi.space.size/.test(process.env[FLAG_VARIABLES[name]] ?? "") ? [] : [SEMI_SPACE_FLAG];
  const isPrebuilt = checkout === undefined && PREBUILT_PROGRAMS.some((program) => program === script);
  const file = (isPrebuilt ? findPrebuilt(script, prebuildDirectory()) : undefined) ?? path;
  const first = checkout === undefined ? preload : undefined;
  const imports = first === undefined ? [] : [name === "node" ? "--import" : "--preload", first.file];
  const env = { ...first?.env, ...(name === "node" ? { NODE_COMPILE_CACHE: COMPILE_CACHE } : { DENO_NO_UPDATE_CHECK: "1" }) };
  if (name === "node") return { command: runtime.executable, args: [...flags, ...imports, file, ...args], env };
  const options = ["run", "-A", "--no-prompt", ...flags.map((flag) => `--v8-flags=${flag}`), ...imports];
  // Deno looks for no configuration above a file in node_modules, where the prebuild lies.
  if (checkout !== undefined || file !== path) options.push("--config", join(checkout ?? PROJECT_ROOT, "deno.json"));
  return { command: runtime.executable, args: [...options, file, ...args], env };
}

function candidatesOf(name: RuntimeName): string[] {
  const suffix = process.platform === "win32" ? ".exe" : "";
  const installed = name === "node" ? ["node", "bin", `node${suffix}`] : ["deno", `deno${suffix}`];
  const onPath = (process.env.PATH ?? "").split(delimiter).map((folder) => join(folder, `${name}${suffix}`));
  return [join(PROJECT_ROOT, "node_modules", ...installed), ...onPath].filter((path) => existsSync(path));
}

/** The version that `--version` gives, for example "26.9.0"; undefined when the file does not run or is the other runtime: Deno
 *  puts a `node` on the PATH of its tasks that is Deno itself. */
function versionOf(name: RuntimeName, executable: string): string | undefined {
  try {
    const text = execFileSync(executable, ["--version"], {
      encoding: "utf8",
      timeout: VERSION_DEADLINE_MS,
      stdio: ["ignore", "pipe", "ignore"],
    });
    return (name === "node" ? /^v(\d+\.\d+\.\d+)/ : /^deno (\d+\.\d+\.\d+)/).exec(text)?.[1];
  } catch {
    // The file is not a working runtime, for example a launcher that needs the other runtime. The next candidate is tried.
    return undefined;
  }
}
