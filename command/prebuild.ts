/** Finds the prebuild of a checkout: its programs and their packages bundled into a few files, from which Node starts faster and with
 *  less memory than from 1,300 modules. It is a cache, named by a hash of all its inputs, so after any change there is none and the
 *  sources run. This file never creates one. */

import { createHash } from "node:crypto";
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { IS_PACKAGE, moduleFile } from "./module_file.ts";
import { CACHE, OWN_RUNTIME, PROJECT_ROOT } from "./paths.ts";

export const PREBUILT_PROGRAMS = [
  "scripts/programs/validator.ts",
  "scripts/programs/validator_node.ts",
  "scripts/programs/builder.ts",
  "scripts/programs/testnet.ts",
  "scripts/programs/sealstone.ts",
  "scripts/programs/launcher.ts",
  "scripts/programs/planting_launcher.ts",
  "scripts/programs/host.ts",
  "scripts/programs/node_thread.ts",
  "node/ingress/signature_worker.ts",
] as const;

export type PrebuiltProgram = (typeof PREBUILT_PROGRAMS)[number];

/** It has a build of its own. In the common one it would link hundreds of chunks, which took a third of its start. */
export const NODE_PROGRAM: PrebuiltProgram = "scripts/programs/validator_node.ts";
/** A node of a testnet shares that build. */
export const LAUNCHER_PROGRAM: PrebuiltProgram = "scripts/programs/launcher.ts";
/** The program of a node's threads has one too. */
export const THREAD_PROGRAM: PrebuiltProgram = "scripts/programs/node_thread.ts";

/** These folders hold all project code that a prebuilt program imports. */
export const PREBUILT_FOLDERS: readonly string[] = [
  "types",
  "crypto",
  "consensus",
  "engine",
  "ledger",
  "storage",
  "p2p",
  "node",
  "client",
  "chaos",
  "simulator",
  "testnet",
  "modules",
  "command",
  "replicate",
  "sqlite",
  "exchange",
  "cli",
  "scripts",
];

/** A running validator and its bundler import less than half of the sources. */
const NODE_FOLDERS = [
  ...PREBUILT_FOLDERS.filter(
    (folder) => !["client", "chaos", "simulator", "testnet", "replicate", "sqlite", "exchange", "cli", "scripts"].includes(folder),
  ),
  "exchange/modules",
  "exchange/types",
  "exchange/venue_file",
  "scripts/programs",
  "scripts/package",
];

export const PREBUILDS = join(CACHE, "prebuilds");

/** npm writes it with each installation. */
const INSTALLED = join("node_modules", ".package-lock.json");
/** A name is two hashes: of the sources of a running validator, and of all others. */
const HASH_DIGITS = 16;
const PINNED_VARIABLE = "SEALSTONE_PREBUILD";

/** The directory for the prebuild of the current sources, whether or not it exists. Undefined if the sources must run: on Deno, in a
 *  checkout without an npm installation, and with SEALSTONE_SOURCES set. */
export function prebuildDirectory(): string | undefined {
  if (!isPrebuildWanted()) return undefined;
  const pinned = pinnedDirectory();
  if (pinned !== undefined) return pinned;
  if (current === undefined) {
    current = { name: prebuildNameOf(PROJECT_ROOT) };
    queueMicrotask(() => {
      current = undefined;
    });
  }
  return current.name === undefined ? undefined : join(PREBUILDS, current.name);
}

/** A prebuild in which `validator_node.ts` and its workers are current. Its other programs may be stale. */
function nodePrebuildDirectory(): string | undefined {
  return isPrebuildWanted() ? (pinnedDirectory() ?? findNodePrebuild(PROJECT_ROOT, PREBUILDS)) : undefined;
}

/** Takes the newest that fits, since the oldest are removed first. */
export function findNodePrebuild(root: string, prebuilds: string): string | undefined {
  try {
    const names = readdirSync(prebuilds).filter((name) => name.length === 2 * HASH_DIGITS);
    const hash = hashOfSources(root, sourcesIn(root, NODE_FOLDERS).filter(isNodeSource));
    const fitting = names.filter((name) => name.startsWith(hash)).map((name) => join(prebuilds, name));
    return fitting.sort((left, right) => statSync(right).mtimeMs - statSync(left).mtimeMs)[0];
  } catch {
    return undefined;
  }
}

/** The package is bundled already. */
const isPrebuildWanted = (): boolean => !IS_PACKAGE && OWN_RUNTIME === "node" && (process.env.SEALSTONE_SOURCES ?? "") === "";

function pinnedDirectory(): string | undefined {
  const pinned = process.env[PINNED_VARIABLE] ?? "";
  return dirname(pinned) === PREBUILDS && existsSync(pinned) ? pinned : undefined;
}

/** Makes this process and all that it starts use the present prebuild, even if a source changes meanwhile. Hashing the sources is a tenth
 *  of a short command's time, and the slowest tests start dozens each. */
export function pinPrebuild(): void {
  process.env[PINNED_VARIABLE] = prebuildDirectory() ?? "";
}

/** Makes the processes that this one starts use the prebuild from which it runs, if it does. That saves hashing the sources again. */
export function pinOwnPrebuild(): void {
  const directory = resolve(ownDirectory());
  if (dirname(directory) === PREBUILDS) process.env[PINNED_VARIABLE] = directory;
}

/** The bundler rewrites a module's own URL to that of its source, but leaves this call alone. */
const ownDirectory = (): string => fileURLToPath(import.meta.resolve("./"));

/** Processes that start together hash the sources only once. */
let current: { readonly name: string | undefined } | undefined;

/** Hashes the sources below `root`, the installed packages, and the path of `root` itself, because a prebuild reads files by absolute
 *  path. Undefined if some of these cannot be read, as in an image that has only what a validator needs. */
export function prebuildNameOf(root: string): string | undefined {
  try {
    const sources = sourcesIn(root, PREBUILT_FOLDERS);
    const others = sources.filter((file) => !isNodeSource(file));
    return hashOfSources(root, sources.filter(isNodeSource)) + hashOfSources(root, others);
  } catch {
    return undefined;
  }
}

/** For a path below one of the PREBUILT_FOLDERS. */
export const isPrebuildSource = (file: string): boolean => file.endsWith(".ts") && !/(^|[\\/])test[\\/]/.test(file);

const NODE_SOURCE = new RegExp(`^(?!(exchange/)?modules/\\w+/(sim|commands|panel|client|bench)\\b)(${NODE_FOLDERS.join("|")})/`);

export const isNodeSource = (source: string): boolean => NODE_SOURCE.test(source);

function sourcesIn(root: string, folders: readonly string[]): readonly string[] {
  const filesOf = (folder: string) =>
    readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((file) => `${folder}/${file}`);
  return folders.flatMap(filesOf).filter(isPrebuildSource).sort();
}

function hashOfSources(root: string, sources: readonly string[]): string {
  const hash = createHash("sha256").update(root);
  // A buffer for each file would cost every start a full garbage collection.
  const buffer = Buffer.allocUnsafe(1 << 18);
  for (const file of [INSTALLED, "package-lock.json", "package.json", "tsconfig.json", ...sources]) {
    const descriptor = openSync(`${root}/${file}`, "r");
    let length = 0;
    try {
      for (let count = readSync(descriptor, buffer); count > 0; count = readSync(descriptor, buffer)) {
        hash.update(buffer.subarray(0, count));
        length += count;
      }
    } finally {
      closeSync(descriptor);
    }
    hash.update(`\0${file}\0${length}\0`);
  }
  return hash.digest("hex").slice(0, HASH_DIGITS);
}

/** The name of a program's file in a prebuild, without the extension. */
export const entryNameOf = (program: string): string => program.replace(/\.ts$/, "").replaceAll("/", "_");

/** Undefined if the prebuild, or this program in it, does not exist. */
export function findPrebuilt(program: string, directory: string | undefined): string | undefined {
  const file = directory === undefined ? undefined : join(directory, `${entryNameOf(program)}.mjs`);
  return file !== undefined && existsSync(file) ? file : undefined;
}

/** A worker thread's file in the prebuild from which this process runs. Undefined if it runs from the sources. */
export function prebuiltWorker(program: PrebuiltProgram): URL | undefined {
  const file = findPrebuilt(program, ownDirectory());
  return file === undefined ? undefined : pathToFileURL(file);
}

/** The file of a running node, for the thread of an embedded one. */
export const nodeProgramFile = (): URL =>
  pathToFileURL(findPrebuilt(NODE_PROGRAM, nodePrebuildDirectory()) ?? join(PROJECT_ROOT, moduleFile(NODE_PROGRAM)));

/** Runs a program from the prebuild, or else by `fromSources`. */
export async function runProgram(
  program: PrebuiltProgram,
  fromSources: () => Promise<unknown>,
  directory = program === NODE_PROGRAM ? nodePrebuildDirectory() : prebuildDirectory(),
): Promise<void> {
  const file = findPrebuilt(program, directory);
  await (file === undefined ? fromSources() : import(pathToFileURL(file).href));
}
