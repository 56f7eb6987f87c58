/** The optional peer dependencies, which only some chains and commands need: their versions, and where they are found. `sealstone install`
 *  puts each into a folder of its own, because npm ignores a request for an optional peer in the project that declares it. */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join, resolve, sep } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { moduleFile } from "./module_file.ts";
import { PROJECT_ROOT } from "./paths.ts";

export interface Peer {
  readonly name: string;
  /** What `sealstone install` installs. */
  readonly version: string;
  /** Completes "needed for". */
  readonly use: string;
  /** Results that nodes must agree on, a contract's bytecode or a solver's search depend on the version, so no other one is loaded. */
  readonly isExact?: true;
  /** The id of the module whose nodes need it. */
  readonly moduleId?: number;
  /** A package with its native code, which npm leaves out silently on a system that it does not support. */
  readonly native?: string;
}

export const O1JS = {
  name: "o1js",
  version: "3.1.0",
  use: "private transfers",
  isExact: true,
  moduleId: 22,
  native: `@o1js/native-${process.platform}-${process.arch}`,
} as const satisfies Peer;

/** A test compares them with `peerDependencies` and the modules' ids. `.ci/run` installs these versions. */
export const PEERS: readonly Peer[] = [
  O1JS,
  { name: "@typeberry/native", version: "0.5.1-4e90642", use: "the erasure code of blobs", isExact: true, moduleId: 17 },
  { name: "@sqlite.org/sqlite-wasm", version: "3.55.0-build1", use: "an application's SQL database", isExact: true },
  { name: "assemblyscript", version: "0.28.21", use: "compiling programs" },
  { name: "jspurefix", version: "5.11.4", use: "the FIX gateway" },
  { name: "fast-xml-parser", version: "5.12.2", use: "bank statements in XML" },
  { name: "pg", version: "8.23.1", use: "the index and books in PostgreSQL" },
  { name: "ccxt", version: "4.5.92", use: "sealstone/ccxt" },
  { name: "viem", version: "2.58.24", use: "signing for an EVM chain" },
  { name: "solc", version: "0.8.39", use: "compiling the custody contract", isExact: true },
  { name: "@openzeppelin/contracts", version: "5.7.0", use: "compiling the custody contract", isExact: true },
  { name: "@foundry-rs/anvil", version: "1.7.1", use: "a testnet with custody" },
  { name: "z3-solver", version: "5.5.0", use: "checking the safety proof", isExact: true },
];

export const PEERS_VARIABLE = "SEALSTONE_PEERS";

/** The peers that every node of a chain with these modules needs. */
export const peersOf = (modules: readonly { readonly id: number }[]): readonly Peer[] =>
  PEERS.filter(({ moduleId }) => modules.some(({ id }) => id === moduleId));

/** Those of `peersOf` that this process does not find. */
export const missingPeersOf = (modules: readonly { readonly id: number }[]): readonly Peer[] =>
  peersOf(modules).filter(({ name }) => findPeerFolder(name) === undefined);

/** The command for messages. */
export const installCommandOf = (peers: readonly Pick<Peer, "name">[]): string =>
  `sealstone install ${peers.map(({ name }) => name).join(" ")}`;

/** The command for a node's log. A node often runs from a checkout, which has no program named `sealstone`. */
export function installHintOf(peers: readonly Pick<Peer, "name">[]): string {
  const command = installCommandOf(peers);
  if (moduleFile(".ts") !== ".ts") return command;
  return `${command} (in this checkout: npx node ${command.replace("sealstone", "scripts/sealstone.ts")})`;
}

/** The checkout, or the project that has installed the package: the folder outside every node_modules. */
export const projectOf = (root: string = PROJECT_ROOT): string => resolve(root.split(`${sep}node_modules${sep}`)[0] || sep);

/** It lies outside node_modules, so that it outlasts `npm ci` and an upgrade of the package. */
export const peersFolder = (): string => resolve(process.env[PEERS_VARIABLE] || join(projectOf(), ".sealstone", "peers"));

/** The folder whose node_modules has this peer and its dependencies. */
export const homeOf = ({ name, version }: Peer): string => join(peersFolder(), `${name.replace("/", "+")}@${version}`);

/** Whether every process of this installation finds the pinned version, whatever its working directory and its NODE_PATH. */
export const isInstalled = (peer: Peer): boolean => foldersOf(peer.name, ownPlaces(peer)).some((folder) => isPinned(peer, folder));

/** Whether the package in `folder` is this peer in its pinned version, with its native code. */
export function isPinned({ version, native }: Peer, folder: string): boolean {
  if (versionOf(folder) !== version) return false;
  return native === undefined || foldersOf(native, placesAbove(realpathSync(folder))).some((each) => versionOf(each) === version);
}

/** The package's folder: beside this package, where `sealstone install` puts it, beside the working directory or on NODE_PATH. The pinned
 *  version is preferred. Undefined if it is not installed. */
export function findPeerFolder(name: string): string | undefined {
  const peer = PEERS.find((each) => each.name === name);
  // Deno does not look at NODE_PATH by itself.
  const listed = (process.env.NODE_PATH ?? "").split(delimiter).filter((path) => path !== "");
  const global = createRequire(import.meta.url).resolve.paths(name) ?? [];
  const folders = foldersOf(name, [...ownPlaces(peer), ...placesAbove(process.cwd()), ...listed, ...global]);
  if (peer === undefined) return folders[0];
  return folders.find((folder) => isPinned(peer, folder)) ?? (peer.isExact === true ? undefined : folders[0]);
}

/** `env` for a child process that has another working directory, and must find the same peers as this process. */
export const withPeerPlaces = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv => ({
  ...env,
  NODE_PATH: [...placesAbove(process.cwd()), env.NODE_PATH || []].flat().join(delimiter),
});

/** The file that `require(specifier)` loads from the folder of `findPeerFolder`. */
export function findPeer(specifier: string): string | undefined {
  const folder = findPeerFolder(specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/"));
  return folder && createRequire(join(folder, "package.json")).resolve(specifier);
}

/** The URL that `import` loads from a package's folder. No runtime can resolve that from outside the package's project. */
export function importUrlOf(folder: string): string {
  type Target = string | undefined | { readonly [condition: string]: Target };
  const { exports, main = "index.js" } = manifestOf(folder) as { readonly exports?: Target; readonly main?: string };
  const fileOf = (target: Target): string =>
    typeof target === "object" ? fileOf(target["."] ?? target.import ?? target.default) : (target ?? main);
  return pathToFileURL(join(folder, fileOf(exports))).href;
}

const ownPlaces = (peer: Peer | undefined): readonly string[] => [
  ...placesAbove(PROJECT_ROOT),
  ...(peer === undefined ? [] : [join(homeOf(peer), "node_modules")]),
];

/** The node_modules folders in which code in `folder` finds packages. */
function placesAbove(folder: string): readonly string[] {
  const parent = resolve(folder, "..");
  return [join(folder, "node_modules"), ...(parent === resolve(folder) ? [] : placesAbove(parent))];
}

const foldersOf = (name: string, places: readonly string[]): readonly string[] =>
  places.map((place) => resolve(place, name)).filter(hasManifest);

function hasManifest(folder: string): boolean {
  try {
    return existsSync(join(folder, "package.json"));
  } catch (error) {
    // Deno throws for a path outside --allow-read, such as the folders above the project. No package could be loaded from there.
    if (error instanceof Error && error.name === "NotCapable") return false;
    throw error;
  }
}

const manifestOf = (folder: string): unknown => JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));

function versionOf(folder: string): unknown {
  try {
    return (manifestOf(folder) as { readonly version?: unknown }).version;
  } catch {
    // A package that is absent or damaged has no version.
    return undefined;
  }
}
