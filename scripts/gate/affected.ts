/** Which test files, pages and planted bugs a change can affect, by folder and by static imports. Pure. */

import { basename, dirname } from "node:path";
import { isOfExchange, MODULE_FOLDERS } from "../../command/mirror.ts";
import { modulesOfPage } from "../docs/maturity.ts";
import { type Importers, withImporters } from "./importers.ts";

/** How near a change is to the nearest of these files or folders. Lower is nearer, and infinity means that it cannot affect them. */
export type Ranking = (paths: readonly string[]) => number;

/** A page imports nothing: it runs commands. These are the folders that each section of the manuals is about. */
const SECTION_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  ".": ["cli", "testnet"],
  docs: ["cli", "testnet"],
  "docs/build": ["client", "exchange/client", "examples", "exchange/examples", "replicate"],
  "docs/chaos": ["chaos", "simulator", "testnet", "cli/chaos"],
  "docs/operate": ["cli", "node", "p2p", "storage"],
  "docs/reference": ["cli", "client", "chaos", "testnet"],
  "exchange/docs/build": ["client", "exchange/client", "exchange/integrations", "examples", "exchange/examples"],
  "exchange/docs/chaos": ["chaos", "simulator", "testnet", "cli/chaos"],
  "exchange/docs/venue": ["cli", "exchange/cli", "exchange/venue_file"],
};

/** The tests of these folders run chaos scenarios through the command, in a child process. */
const CHAOS_COMMAND_FOLDERS = ["cli/chaos/", "testnet/scenarios/", "testnet/kernel/"];

/** By the start of a changed path: the folders whose tests reach it without a static import, as a lazy import, a data file or a command. */
const INDIRECT_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  "modules/": ["simulator/combined/", "released/", "exchange/released/"],
  "exchange/modules/": ["exchange/modules/", "exchange/released/"],
  "chaos/scenario/": ["chaos/scenario/", ...CHAOS_COMMAND_FOLDERS],
  "chaos/faults/": CHAOS_COMMAND_FOLDERS,
  "chaos/checks/": ["chaos/verdict/", ...CHAOS_COMMAND_FOLDERS],
  "cli/chaos/": CHAOS_COMMAND_FOLDERS,
  "scripts/chaos.ts": CHAOS_COMMAND_FOLDERS,
  "testnet/scenarios/": CHAOS_COMMAND_FOLDERS,
};

/** A change of the exchange affects only the exchange's tasks, and pages. Some tests of the cluster import the exchange for a realistic
 *  chain, but they are not about it. */
export function rankingOf(changed: readonly string[], importers: Importers): Ranking {
  return byPart(changed, importers, changed);
}

/** For a run with a budget. There a change of the cluster does not bring the exchange's tasks forward either, since the cluster's go first. */
export function urgencyOf(changed: readonly string[], importers: Importers): Ranking {
  return byPart(changed, importers, changed.filter(isOfExchange));
}

function byPart(changed: readonly string[], importers: Importers, forExchange: readonly string[]): Ranking {
  const ofCluster = changed.filter((path) => !isOfExchange(path));
  const [page, cluster, exchange] = [changed, ofCluster, forExchange].map((paths) => ranksOf(paths, importers));
  const rank = (path: string): number => {
    const ranks = path.endsWith(".md") ? page : isOfExchange(path) ? exchange : cluster;
    return Math.min(...keysOf(path).map((key) => ranks?.get(key) ?? Number.POSITIVE_INFINITY));
  };
  return (paths) => Math.min(...paths.map(rank));
}

/** Ranks a changed file first, then one about a changed folder, each in the order of `changed`, then one that imports a changed file. */
function ranksOf(changed: readonly string[], importers: Importers): ReadonlyMap<string, number> {
  const sources = changed.filter((path) => !path.endsWith(".md"));
  const keys = [
    ...changed,
    ...sources.map((path) => `${subjectOf(path)}/`),
    ...Object.entries(INDIRECT_FOLDERS).flatMap(([start, folders]) => (sources.some((path) => path.startsWith(start)) ? folders : [])),
    ...withImporters(changed, importers),
    ...Object.entries(SECTION_FOLDERS)
      .filter(([, folders]) => folders.some((folder) => sources.some((path) => path.startsWith(`${folder}/`))))
      .map(([section]) => `${section}/*.md`),
  ];
  return new Map([...new Set(keys)].map((key, rank) => [key, rank]));
}

function keysOf(path: string): string[] {
  if (path.endsWith("/")) return [path];
  if (!path.endsWith(".md")) return [path, `${subjectOf(path)}/`];
  const modules = modulesOfPage(basename(path, ".md")).map((name) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`));
  return [path, ...modules.flatMap((name) => MODULE_FOLDERS.map((folder) => `${folder}/${name}/`)), `${dirname(path)}/*.md`];
}

/** The source folder that a path is about. Tests mirror the source tree, and a module is one folder. */
function subjectOf(path: string): string {
  return /^(exchange\/)?modules\/[^/]+(?=\/)/.exec(path)?.[0] ?? dirname(path.replace(/^(exchange\/)?test\//, "$1"));
}
