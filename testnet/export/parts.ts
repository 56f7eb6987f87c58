/** The input of every deployment target: one network, and each validator's configuration for the target's paths. TN13: the files for one
 *  machine contain no key of another. */

import { type ConfigFile, HISTORY_GB_DEFAULT } from "../../node/config/config.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ModuleService } from "../modules/module_testnet.ts";
import { listedBy } from "../options/closed_option.ts";
import type { SignaturesChoice } from "../options/signatures_option.ts";
import { addressOf, folderOf, type PlacedValidator, prefixOf } from "./placement.ts";

export interface NetworkParts extends SignaturesChoice {
  readonly validators: readonly PlacedValidator[];
  /** The one node that gets files, where separate operators run the others. */
  readonly only?: PlacedValidator | undefined;
  /** Closes that node. The multiaddrs of its full nodes, which get no files. */
  readonly ownNodes?: readonly string[] | undefined;
  /** TN45: if there are any, the validators are closed. */
  readonly fullNodes?: readonly PlacedValidator[] | undefined;
  /** No node admits a stranger, since the chain's data is not public. */
  readonly isPrivate?: boolean | undefined;
  /** The blocks hold data that no snapshot has, so every node is an archive. */
  readonly keepsAllBlocks?: boolean | undefined;
  /** The full nodes of programs that run on hosts of their own. */
  readonly programNodes?: readonly PlacedValidator[] | undefined;
  /** The files' texts, by cluster. */
  readonly geneses: readonly string[];
  /** Key files' texts and their passphrases, in the order of `nodesOf`. */
  readonly keys: readonly string[];
  readonly passphrases: readonly string[];
  /** The path of this project on the machines. */
  readonly source: string;
  /** Whether machines reach each other over IPv6, which containers must enable. The peer port listens on IPv6 in any case. */
  readonly usesIpv6: boolean;
  readonly services?: readonly PlacedService[] | undefined;
  readonly programs?: readonly PlacedProgram[] | undefined;
  /** The names of the optional peer dependencies that the validators and programs need. */
  readonly peers?: readonly string[] | undefined;
  /** The web pages that may use the nodes. */
  readonly origins?: readonly string[] | undefined;
  readonly roundTripMs?: number | undefined;
}

/** A command of `sealstone` that runs beside a validator, such as a price reporter or a witness. It keeps only a checkpoint. */
export interface NetworkProgram {
  /** Also that of its folder. */
  readonly name: string;
  /** It shares the host and the full node of that program. */
  readonly beside?: string | undefined;
  /** IX8: it executes every block, so its node must skip none. */
  readonly replaysChain?: boolean | undefined;
  /** Where it serves Prometheus metrics, if it does. */
  readonly metricsPort?: number | undefined;
  /** `folder` holds its files where it runs, `url` is its validator's RPC, and `listenHost` is the address for its metrics. */
  argumentsOf(place: { readonly folder: string; readonly url: string; readonly listenHost: string }): readonly string[];
}

/** Returns the new text of a file that its operator may have edited. */
export type MergeFile = (file: Readonly<Record<"name" | "present" | "wanted", string>>) => string;

export interface PlacedProgram extends NetworkProgram {
  /** Texts by their names. All are secret, since a source's address or header may hold an API key. */
  readonly files: Readonly<Record<string, string>>;
  /** The node whose RPC it uses, on the same machine. */
  readonly node: PlacedValidator;
}

/** TN36: a command of `sealstone` that runs between two clusters, such as a relayer. It keeps only a checkpoint. */
export interface PlacedService {
  readonly name: string;
  /** The seed of its account, in hex. */
  readonly seed: string;
  /** The validators whose RPC it uses, one of each cluster. It runs on their machine, since the RPC is not published beyond that. */
  readonly nodes: readonly [PlacedValidator, PlacedValidator];
  readonly argumentsOf: ModuleService["argumentsOf"];
}

export interface ExportedFile {
  /** Relative to the exported directory. */
  readonly path: string;
  readonly text: string;
  /** Only the file's owner may read it. */
  readonly isSecret?: true;
}

/** Generates the files of one deployment target. */
export type Engine = (parts: NetworkParts) => readonly ExportedFile[];

export interface NodeSettings {
  readonly genesis: string;
  readonly keyFile: string;
  readonly dataDirectory: string;
  /** Default: all addresses of the machine. */
  readonly listen?: readonly string[];
  /** Where the RPC listens. */
  readonly rpcHost: string;
  /** Left out: the size of the disk is unknown, and the default applies. */
  readonly historyGb?: number;
  /** Where this node reaches another. Default: at its host. */
  readonly reach?: (other: PlacedValidator) => string;
}

export function configurationOf(own: PlacedValidator, parts: NetworkParts, settings: NodeSettings): string {
  const { rpcHost, listen, historyGb = HISTORY_GB_DEFAULT, reach = addressOf, ...paths } = settings;
  const config: ConfigFile = {
    ...paths,
    // A host name may have only an IPv6 address. On a machine without IPv6, the node warns and continues with the first address (LI1).
    listen: [...(listen ?? [`/ip4/0.0.0.0/tcp/${own.port}`, `/ip6/::/tcp/${own.port}`])],
    ...connectionsOf(own, parts, reach),
    rpc: { host: rpcHost, port: own.rpcPort, origins: parts.origins && [...parts.origins] },
    history: isArchive(own, parts) ? "all" : historyGb,
    preferBlockSync: parts.programs?.some(({ node, replaysChain }) => node === own && replaysChain) || undefined,
    roundTripMs: parts.roundTripMs,
    signatures: own.isFullNode ? undefined : parts.signatures,
  };
  return jsonText(config);
}

/** TN45: a full node knows no closed validator's address. */
function connectionsOf(own: PlacedValidator, parts: NetworkParts, reach: (other: PlacedValidator) => string): Partial<ConfigFile> {
  const others = (nodes: readonly PlacedValidator[] = []) => nodes.filter((other) => other !== own && other.cluster === own.cluster);
  const announce = [addressOf(own)];
  const fullNodes = listedBy(own.validator % parts.validators.length, others(parts.fullNodes)).map(reach);
  // A closed node could not tell another full node from a stranger. The validators dial this one.
  if (own.isFullNode && isClosed(parts) && parts.isPrivate === true) return { observer: true, closed: {} };
  if (own.isFullNode && isClosed(parts)) return { observer: true, announce, peers: fullNodes.map((address) => ({ addresses: [address] })) };
  const peers = others(parts.validators).map((other) => ({ validator: other.validator, addresses: [reach(other)] }));
  if (own.isFullNode) return { observer: true, announce, peers };
  if (parts.ownNodes !== undefined) return { peers, closed: { ownNodes: [...parts.ownNodes] } };
  if (isClosed(parts)) return { peers, closed: { ownNodes: fullNodes } };
  return parts.isPrivate === true ? { peers, closed: {} } : { announce, peers };
}

/** E33: each cluster keeps a copy of every block. Behind closed validators that is a full node, which clients can reach. */
export function isArchive(own: PlacedValidator, { keepsAllBlocks, fullNodes = [], validators }: NetworkParts): boolean {
  return keepsAllBlocks === true || own === [...fullNodes, ...validators].find(({ cluster }) => cluster === own.cluster);
}

/** Those of namespaces and rollups. */
const LOG_MODULE_IDS = [14, 21];

/** A raw log and a namespace have their entries only in blocks, and so has a rollup its batches. */
export const areBlocksData = ({ application, plan }: Genesis): boolean =>
  application === "null" || (plan?.modules ?? []).some(({ id }) => LOG_MODULE_IDS.includes(id));

export const isClosed = ({ fullNodes = [] }: NetworkParts): boolean => fullNodes.length > 0;

/** The nodes that get files. */
export const nodesOf = ({ only, validators, fullNodes = [], programNodes = [] }: NetworkParts): readonly PlacedValidator[] =>
  only === undefined ? [...validators, ...fullNodes, ...programNodes] : [only];

/** A folder for each host, with the genesis and a subfolder for each of its validators. `configOf` gives the text of a configuration. */
export function hostFiles(parts: NetworkParts, configOf: (placed: PlacedValidator) => string): readonly ExportedFile[] {
  const clusters = new Map(nodesOf(parts).map((placed) => [`${folderOf(placed.host)}/${genesisFileOf(placed)}`, placed.cluster ?? 0]));
  const shared = [...clusters].map(([path, cluster]) => ({ path, text: parts.geneses[cluster] ?? "" }));
  const own = nodesOf(parts).flatMap((placed): readonly ExportedFile[] => {
    const folder = `${folderOf(placed.host)}/${nameOfValidator(placed)}`;
    const { keys, passphrase } = secretsOf(placed, parts);
    return [
      { path: `${folder}/config.json`, text: configOf(placed) },
      { path: `${folder}/keys.json`, text: keys, isSecret: true },
      { path: `${folder}/passphrase`, text: `${passphrase}\n`, isSecret: true },
    ];
  });
  const seeds = (parts.services ?? []).map(({ name, seed, nodes: [{ host }] }): ExportedFile => {
    return { path: `${folderOf(host)}/${name}/seed`, text: `${seed}\n`, isSecret: true };
  });
  const programs = (parts.programs ?? []).flatMap(({ name, files, node }) =>
    Object.entries(files).map(([file, text]): ExportedFile => ({ path: `${folderOf(node.host)}/${name}/${file}`, text, isSecret: true })),
  );
  return [...shared, ...own, ...seeds, ...programs];
}

export function secretsOf(placed: PlacedValidator, parts: NetworkParts) {
  const { keys, passphrases } = parts;
  const index = nodesOf(parts).indexOf(placed);
  return { keys: keys[index] ?? "", passphrase: passphrases[index] ?? "" };
}

export const hostsOf = (parts: NetworkParts): readonly string[] => [...new Set(nodesOf(parts).map(({ host }) => host))];

export const jsonText = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

export const nameOfValidator = ({
  validator,
  cluster,
  isFullNode,
}: Pick<PlacedValidator, "validator" | "cluster" | "isFullNode">): string => `${prefixOf(cluster)}${isFullNode ? "f" : "v"}${validator}`;

export const genesisFileOf = ({ cluster }: PlacedValidator): string => `${prefixOf(cluster)}genesis.json`;
