/** Creates the keys of a new network, and writes one deployment target's files. `network init` and `testnet export` differ only in their
 *  genesis. TN13: nothing is written before everything is valid, and no file is replaced. */

import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import { dirname, join, resolve } from "node:path";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../command/failure.ts";
import { peersOf } from "../../command/peers.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import { genesisToJson, type ValidatorJson } from "../../node/config/genesis_file.ts";
import { keyFileText, newKeys } from "../../node/config/key_store.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { isPrivateChain } from "../../node/network/closed.ts";
import { publicPartOf } from "../../node/operator/new_genesis.ts";
import { LOST_AND_FOUND } from "../../storage/copying.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ChainId } from "../../types/ids.ts";
import type { SignaturesChoice } from "../options/signatures_option.ts";
import { composeFiles } from "./compose.ts";
import { buildCommandOf } from "./image.ts";
import { kubernetesFiles, serviceName } from "./kubernetes.ts";
import type { Target } from "./options.ts";
import { areBlocksData, type Engine, type ExportedFile, jsonText, type NetworkProgram, type PlacedService } from "./parts.ts";
import { type PlacedValidator, perHostOf, placeValidators } from "./placement.ts";
import { plainFiles } from "./plain.ts";
import { placeProgramNodes, placePrograms } from "./programs.ts";
import { systemdFiles } from "./systemd.ts";

export const ENGINES: Readonly<Record<Target["engine"], Engine>> = {
  plain: plainFiles,
  compose: composeFiles,
  k8s: kubernetesFiles,
  systemd: systemdFiles,
};
/** Too many to guess, so the key files need no expensive scrypt. */
const PASSPHRASE_BYTES = 24;

export interface NewNetwork {
  /** Called for each cluster. */
  readonly genesisOf: (validators: readonly ValidatorJson[]) => Promise<Genesis>;
  /** Marks the genesis, so that no node admits a stranger, not even one that is added later (CN1). */
  readonly isPrivate?: boolean | undefined;
  /** The secrets of accounts, which belong to no host. */
  readonly accountFiles: readonly Omit<ExportedFile, "isSecret">[];
  /** Each becomes a service, with the folder of its name among `accountFiles`. */
  readonly programsOf?: (chainId: ChainId) => readonly NetworkProgram[];
  /** The hosts of the programs that run apart from the validators, by their names. */
  readonly ownHosts?: ReadonlyMap<string, string>;
  /** The names of the optional peer dependencies that those programs need. */
  readonly peers?: readonly string[];
  /** The web pages that may use the nodes. */
  readonly origins?: readonly string[] | undefined;
  readonly roundTripMs?: number | undefined;
  /** Each runs between cluster 0 and the cluster `peer`. */
  readonly services?: readonly (Omit<PlacedService, "nodes"> & { readonly peer: number })[];
}

export interface Deployment {
  /** Absolute. */
  readonly directory: string;
  /** Of the first cluster. */
  readonly genesis: Genesis;
  /** By cluster. */
  readonly geneses: readonly Genesis[];
  readonly validators: readonly PlacedValidator[];
  /** Empty unless the validators are closed. */
  readonly fullNodes: readonly PlacedValidator[];
  /** Those of `ownHosts`. */
  readonly programNodes: readonly PlacedValidator[];
  /** The hosts' files, relative to the directory. */
  readonly files: readonly string[];
  /** The names of the optional peer dependencies that its nodes and programs need. */
  readonly peers: readonly string[];
}

/** Throws CommandFailure. */
export async function writeDeployment(target: Target & SignaturesChoice, network: NewNetwork): Promise<Deployment> {
  const { genesisOf, accountFiles, services = [] } = network;
  const directory = resolve(target.directory);
  requireEmpty(directory);
  const validators = placementOf(target);
  const fullNodes = target.isClosed === true ? fullNodePlacementOf(target) : [];
  const programNodes = placeProgramNodes(network.ownHosts ?? new Map(), target);
  const { suite: bls } = await loadBlsBackend();
  const secrets = [...validators, ...fullNodes, ...programNodes].map(() => ({
    keys: newKeys(bls),
    passphrase: randomBytes(PASSPHRASE_BYTES).toString("hex"),
  }));
  const publicParts = await Promise.all(secrets.slice(0, validators.length).map(({ keys }) => publicPartOf(keys, 1)));
  const geneses = await Promise.all(
    Array.from({ length: target.clusters ?? 1 }, async (_, cluster) => ({
      ...(await genesisOf(publicParts.filter((_, at) => (validators[at]?.cluster ?? 0) === cluster))),
      ...(network.isPrivate === true && { private: true }),
    })),
  );
  const firstOf = (cluster: number) => validators[cluster * target.validators] as PlacedValidator;
  const ofNodes = peersOf(geneses.flatMap(({ plan }) => plan?.modules ?? [])).map(({ name }) => name);
  const peers = [...new Set([...ofNodes, ...(network.peers ?? [])])];
  const programs = network.programsOf?.(chainIdOf(geneses[0] as Genesis)) ?? [];
  const files = ENGINES[target.engine]({
    validators,
    fullNodes,
    programNodes,
    isPrivate: geneses.some(isPrivateChain),
    keepsAllBlocks: geneses.some(areBlocksData),
    geneses: geneses.map((genesis) => jsonText(genesisToJson(genesis))),
    services: services.map(({ peer, ...service }) => ({ ...service, nodes: [firstOf(0), firstOf(peer)] })),
    // Without a supervisor, a program runs from its folder in the network's directory.
    programs: placePrograms(programs, { files: target.engine === "plain" ? [] : accountFiles, validators, programNodes }),
    peers,
    keys: await Promise.all(secrets.map(({ keys, passphrase }) => keyFileText(keys, passphrase, { cost: KEY_FILE_COST_MIN }))),
    passphrases: secrets.map(({ passphrase }) => passphrase),
    source: target.source,
    usesIpv6: target.usesIpv6 || programNodes.some(({ host }) => isIPv6(host)),
    signatures: target.signatures,
    origins: network.origins,
    roundTripMs: network.roundTripMs,
  });
  writeFiles(directory, [...accountFiles.map((file): ExportedFile => ({ ...file, isSecret: true })), ...files], 0o700);
  return {
    directory,
    genesis: geneses[0] as Genesis,
    geneses,
    validators,
    fullNodes,
    programNodes,
    files: files.map(({ path }) => path),
    peers,
  };
}

/** In Kubernetes a validator is reached by the name of its service. Elsewhere every cluster uses all hosts, with the next ports. */
function placementOf({ engine, hosts, validators, firstPorts, clusters }: Target): readonly PlacedValidator[] {
  return Array.from({ length: clusters ?? 1 }).flatMap((_, cluster) => {
    const own = clusters === undefined ? {} : { cluster };
    const names = engine === "k8s" ? Array.from({ length: validators }, (_, validator) => serviceName({ validator, ...own })) : hosts;
    const step = engine === "k8s" ? 0 : cluster * perHostOf(hosts, validators);
    const first = { port: firstPorts.port + step, rpcPort: firstPorts.rpcPort + step };
    return placeValidators(names, validators, first).map((placed) => ({ ...placed, ...own }));
  });
}

/** TN45: placed like the validators, with the ports after theirs. */
function fullNodePlacementOf(target: Target): readonly PlacedValidator[] {
  const { engine, hosts, fullHosts = hosts, validators, firstPorts, clusters = 1 } = target;
  const step = engine === "k8s" ? 0 : clusters * perHostOf(hosts, validators);
  const placed = placementOf({
    ...target,
    hosts: fullHosts,
    firstPorts: { port: firstPorts.port + step, rpcPort: firstPorts.rpcPort + step },
  });
  return placed.map((own) => ({ ...own, isFullNode: true, ...(engine === "k8s" && { host: serviceName({ ...own, isFullNode: true }) }) }));
}

/** Throws CommandFailure. */
export function requireEmpty(directory: string): void {
  try {
    if (readdirSync(directory).every((name) => name === LOST_AND_FOUND)) return;
  } catch (cause) {
    if (systemCodeOf(cause) === "ENOENT") return;
    throw new CommandFailure(systemCodeOf(cause) === "ENOTDIR" ? "usage" : "environment", `${directory}: ${messageOf(cause)}`, { cause });
  }
  throw usageFailure(`${directory} is not empty, and keys are never overwritten; name a new directory`);
}

/** `mode` is that of a new directory. Throws CommandFailure "environment". */
export function writeFiles(directory: string, files: readonly ExportedFile[], mode: number): void {
  try {
    mkdirSync(directory, { recursive: true, mode });
    for (const file of files) write(directory, file);
  } catch (cause) {
    throw new CommandFailure("environment", `${directory} cannot be written: ${messageOf(cause)}`, { cause });
  }
}

function write(directory: string, { path, text, isSecret }: ExportedFile): void {
  const file = join(directory, path);
  const mode = isSecret === true ? 0o600 : 0o644;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { mode, flag: "wx", flush: true });
  // The umask may have narrowed the mode, and a service reads its configuration as another user.
  chmodSync(file, mode);
}

/** How to start the validators of an engine that supervises them. `shown` is the directory as the user names it. */
export function startHint(engine: Exclude<Target["engine"], "plain">, shown: string, peers: readonly string[] = []): string {
  const image = `In a checkout of Sealstone, run "${buildCommandOf(peers)}"`;
  const install = peers.length === 0 ? "" : ` and "npx node scripts/sealstone.ts install ${peers.join(" ")}"`;
  return {
    compose: `${image} and load the image on each host. Copy each host's folder there, and run "chown -R 1000 . && docker compose up -d" in it.`,
    k8s: `${image} and push the image to your cluster. Then run "kubectl apply -f ${shown}".`,
    systemd: `Each host needs a checkout of Sealstone after "npm ci"${install}. Copy each host's folder to /etc/sealstone there, and run "systemctl enable --now /etc/sealstone/*.service".`,
  }[engine];
}
