/** `sealstone install`: installs the optional peer dependencies that a chain or a command needs (docs/operate/install.md). */

import { existsSync } from "node:fs";
import { isIPv6 } from "node:net";
import type { Command } from "commander";
import { CommandFailure, EXIT_CODES, usageFailure } from "../command/failure.ts";
import { installCommandOf, isInstalled, PEERS, type Peer, peersFolder, peersOf } from "../command/peers.ts";
import { formatTable, type JsonChoice, printResult } from "../command/result.ts";
import type { Ending } from "../command/sdk/commands.ts";
import { warn } from "../command/sdk/outcome.ts";
import { chainIdOf } from "../crypto/hashes.ts";
import { LISTED_MODULES } from "../modules/list.ts";
import { readConfig } from "../node/config/config.ts";
import { readGenesis } from "../node/config/genesis_file.ts";
import { readJson } from "../node/config/json_text.ts";
import { readTextFile } from "../node/config/text_file.ts";
import { FILE_BYTES_MAX } from "../types/file_limits.ts";
import { isRecord } from "../types/modules/declaration_check.ts";
import { meantHint } from "../types/near.ts";
import { installPeer } from "./install_peer.ts";
import { fetchModules } from "./module.ts";
import { readPlanFile } from "./upgrade_files.ts";

interface InstallOptions extends JsonChoice {
  readonly node?: string;
  readonly check?: true;
}

type Modules = readonly { readonly id: number }[];

export function addInstall(program: Command, ending: Ending): void {
  program
    .command("install")
    .description(
      "Install the optional packages that a chain or a command needs, in their pinned versions and without install scripts. Without arguments, list them.",
    )
    .argument("[what...]", "names of packages or modules, a genesis, a node's configuration, or a plan or its signature")
    .option("--node <url>", "also what this node's active modules and its pending plan need")
    .option("--check", "install nothing, and end with exit code 2 if a package is missing")
    .action(async (words: readonly string[], options: InstallOptions) => {
      ending.exitCode = await install(words, options);
    });
}

async function install(words: readonly string[], { node, check, json }: InstallOptions): Promise<number> {
  const isListing = words.length === 0 && node === undefined;
  if (isListing && check === true) throw usageFailure("--check needs to know what for: name packages, modules, a file, or --node");
  const named = node === undefined ? [] : [...peersOf(await modulesOfNode({ node }))];
  for (const word of words) named.push(...(await peersNamedBy(word)));
  const wanted = PEERS.filter((peer) => isListing || named.includes(peer));
  const missing = wanted.filter((peer) => !isInstalled(peer));
  const installs = !isListing && check !== true;
  for (const peer of installs ? missing : []) {
    warn(`Installing ${peer.name}@${peer.version} into ${peersFolder()}`);
    await installPeer(peer);
  }
  const packages = wanted.map((peer) => {
    const state = missing.includes(peer) ? (installs ? "installed" : "missing") : "present";
    return { name: peer.name, version: peer.version, state, module: moduleNameOf(peer) ?? null, use: peer.use };
  });
  const rows = packages.map(({ name, version, state, module, use }) => [name, version, state, module ?? "-", use]);
  const table = formatTable([["Package", "Version", "State", "Module", "Needed for"], ...rows]);
  const text = wanted.length === 0 ? "Nodes need no optional package for that. `sealstone install` lists those of commands." : table;
  printResult({ folder: peersFolder(), packages }, { json, text, pipe: "text" });
  if (check !== true || missing.length === 0) return EXIT_CODES.ok;
  warn(`Install what is missing with: ${installCommandOf(missing)}`);
  return EXIT_CODES.environment;
}

const moduleNameOf = ({ moduleId }: Peer): string | undefined => LISTED_MODULES.find(({ api }) => api.id === moduleId)?.api.name;

const modulesNamed = (name: unknown): Modules => LISTED_MODULES.flatMap(({ api }) => (api.name === name ? [api] : []));

async function peersNamedBy(word: string): Promise<readonly Peer[]> {
  const peer = PEERS.find(({ name, version }) => word === name || word === `${name}@${version}`);
  if (peer !== undefined) return [peer];
  if (modulesNamed(word).length > 0) return peersOf(modulesNamed(word));
  if (existsSync(word)) return peersOf(await modulesOfFile(word));
  const names = [...PEERS.map(({ name }) => name), ...LISTED_MODULES.map(({ api }) => api.name)];
  const pinned = PEERS.map(({ name, version }) => `${name}@${version}`).join(", ");
  throw usageFailure(`${JSON.stringify(word)} is no file, module or optional package${meantHint(word, names)}; the packages are ${pinned}`);
}

async function modulesOfFile(path: string): Promise<Modules> {
  const json = readJson(await readTextFile(path, "file", FILE_BYTES_MAX));
  if (!json.ok) throw usageFailure(`${path} is not JSON: ${json.message}`);
  const file = isRecord(json.value) ? json.value : {};
  if ("signature" in file) return (await readPlanFile(path, [])).plan.modules;
  if ("genesis" in file) return modulesOfConfiguration(path);
  if ("validators" in file) return (await readGenesis(path, warn)).plan?.modules ?? [];
  if (!Array.isArray(file.modules)) throw usageFailure(`${path} is neither a genesis, a node's configuration, a plan nor its signature`);
  // Only the names are read, so the draft of a plan will do.
  return file.modules.flatMap((module: unknown, at) => {
    const name = isRecord(module) ? module.name : undefined;
    if (typeof name !== "string") throw usageFailure(`${path}: modules[${at}] has no name`);
    if (modulesNamed(name).length === 0)
      warn(`${path}: ${JSON.stringify(name)} is no module of this release; nothing is installed for it.`);
    return modulesNamed(name);
  });
}

/** The genesis does not know the plans that came after it, so the node is asked too. */
async function modulesOfConfiguration(path: string): Promise<Modules> {
  const config = await readConfig(path, warn);
  const genesis = await readGenesis(config.genesis, warn);
  const { host, port } = config.rpc;
  const own = { "0.0.0.0": "127.0.0.1", "::": "::1" }[host] ?? host;
  const node = `http://${isIPv6(own) ? `[${own}]` : own}:${port}`;
  const later = await modulesOfNode({ node, chain: chainIdOf(genesis) }).catch((error: unknown) => {
    if (!(error instanceof CommandFailure)) throw error;
    warn(`This chain does not answer at ${node}, so only its genesis counts. For later plans, name a running node with --node.`);
    return [];
  });
  return [...(genesis.plan?.modules ?? []), ...later];
}

async function modulesOfNode(choice: { readonly node: string; readonly chain?: string }): Promise<Modules> {
  const { modules, plan } = await fetchModules(choice);
  return [...modules, ...(plan?.modules ?? [])];
}
