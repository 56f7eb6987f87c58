/** VF9: the files of one operator's host. They have its node and programs, and no key that these do not need. */

import { isIPv6 } from "node:net";
import { join, resolve } from "node:path";
import { roundTripMsOf } from "../../../cli/network_timing.ts";
import { usageFailure } from "../../../command/failure.ts";
import { isLoopback } from "../../../command/hosts.ts";
import { integerOf } from "../../../command/options.ts";
import { peersOf } from "../../../command/peers.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { genesisToJson } from "../../../node/config/genesis_file.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { ENGINES } from "../../../testnet/export/deployment.ts";
import { MANIFESTS } from "../../../testnet/export/kubernetes.ts";
import { APPLICATION_NOT_COPIED, type EngineName, type Target, targetOf } from "../../../testnet/export/options.ts";
import { areBlocksData, type ExportedFile, jsonText, nameOfValidator, type PlacedProgram } from "../../../testnet/export/parts.ts";
import { addressOf, folderOf, type PlacedValidator } from "../../../testnet/export/placement.ts";
import { ACCOUNT_NAMES_FILE, accountNamesText, GAS_PAYERS_FILE } from "../../venue_file/account_names.ts";
import type { Operator } from "../../venue_file/operator_file.ts";
import { VENUE_FILE } from "../../venue_file/program_settings.ts";
import type { Venue, VenueProgram } from "../../venue_file/venue.ts";
import { networkProgramOf, newFolderOf } from "../network_venue.ts";
import { type Founding, type FoundingOptions, programsOf, requireDialable } from "./founding.ts";
import { NODE_KEY_FILE, passphraseIn, secretIn, seedFileIn } from "./key_folder.ts";
import { SERVICES_FILE, type Services } from "./run.ts";

export interface DeploymentOptions extends Pick<FoundingOptions, "venue" | "application"> {
  readonly keys: string;
  readonly deploy?: EngineName;
  readonly rpcPort?: string;
  readonly source?: string;
  readonly ipv6?: boolean;
  readonly roundTrip?: string;
  readonly metrics?: boolean;
  readonly closed?: string;
}

export interface OwnDeployment {
  /** Such as "v0". Null for a holder of keys that runs nothing. */
  readonly node: string | null;
  readonly files: readonly ExportedFile[];
  /** The programs' secrets that the operator has not given. */
  readonly emptyFiles: readonly string[];
  readonly optionalPackages: readonly string[];
}

/** Writes nothing. Throws CommandFailure. */
export async function deploymentOf(
  { venue, operators, genesis }: Founding,
  own: Operator,
  options: DeploymentOptions,
): Promise<OwnDeployment> {
  const genesisFile = { path: "genesis.json", text: jsonText(genesisToJson(genesis)) };
  const gasPayers = operators.flatMap(({ roles }) => roles.filter(({ account }) => account === undefined));
  const common: readonly ExportedFile[] = [
    genesisFile,
    { path: ACCOUNT_NAMES_FILE, text: accountNamesText(venue) },
    { path: GAS_PAYERS_FILE, text: jsonText(Object.fromEntries(gasPayers.map(({ name, evmAddress }) => [name, evmAddress]))) },
    // Others can change the shared one after the check. A source's header may hold an API key.
    { path: VENUE_FILE, text: venue.text, isSecret: true },
  ];
  const ownNodes = options.closed === undefined ? undefined : ownNodesOf(options.closed, own);
  if (own.node === undefined) return { node: null, files: common, emptyFiles: [], optionalPackages: [] };
  const { engine, firstPorts, source, usesIpv6 } = readTarget(own.node, options);
  const { rpcPort } = firstPorts;
  const validators = operators.flatMap(({ node, validator }) =>
    node && validator ? { ...node, rpcPort, validator: validator.operator - 1 } : [],
  );
  const fullNode: PlacedValidator = { ...own.node, rpcPort, validator: 0, isFullNode: true };
  const node = validators[operators.indexOf(own)] ?? fullNode;
  const held = programsOf(venue).filter(({ account }) => own.roles.some(({ name }) => name === account));
  const programs: PlacedProgram[] = [];
  for (const program of held) {
    const { metricsPort: _, ...withoutMetrics } = program;
    const command = networkProgramOf(options.metrics === false ? withoutMetrics : program, chainIdOf(genesis));
    programs.push({ ...command, node, files: await filesOf(program, venue, options) });
  }
  const peers = [
    ...new Set([...peersOf(genesis.plan?.modules ?? []).map(({ name }) => name), ...held.flatMap((each) => each.peers ?? [])]),
  ];
  const exported = ENGINES[engine]({
    validators,
    only: node,
    ownNodes,
    keepsAllBlocks: areBlocksData(genesis),
    geneses: [genesisFile.text],
    keys: [await readTextFile(join(options.keys, NODE_KEY_FILE), "key file")],
    passphrases: (await passphraseIn(options.keys)).slice(0, 1),
    programs,
    peers,
    source,
    usesIpv6: usesIpv6 || validators.some(({ host }) => isIPv6(host)),
    origins: venue.site.url === undefined ? undefined : [venue.site.url],
    roundTripMs: roundTripMsOf(options.roundTrip),
  });
  const placeOf = (path: string): string => (engine === "k8s" ? `${MANIFESTS}/${path}` : path.slice(`${folderOf(node.host)}/`.length));
  const files = [
    ...common,
    ...exported.map((file) => ({ ...file, path: placeOf(file.path) })).filter(({ path }) => path !== genesisFile.path),
    ...(engine === "plain" ? [{ path: SERVICES_FILE, text: jsonText(servicesOf(node, programs, options)) }] : []),
  ];
  return { node: nameOfValidator(node), files, emptyFiles: programs.flatMap(emptyFilesOf), optionalPackages: peers };
}

const emptyFilesOf = ({ name, files }: PlacedProgram): readonly string[] =>
  Object.entries(files).flatMap(([file, text]) => (text === "" ? `${name}/${file}` : []));

function ownNodesOf(list: string, { validator }: Operator): readonly string[] {
  if (validator === undefined) throw usageFailure("--closed is for a validator, and you run none");
  const addresses = list.split(",").map((each) => {
    const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(each.trim().toLowerCase()) ?? [];
    if (host === undefined) throw usageFailure("--closed takes the host and peer port of each full node, such as full.example:4001");
    requireDialable(host, "--closed");
    return addressOf({ host, port: integerOf(port, { name: "a port of --closed", min: 1, max: 65_535, fallback: 0 }) });
  });
  return [...new Set(addresses)];
}

function readTarget({ host, port }: NonNullable<Operator["node"]>, options: DeploymentOptions): Target {
  const { deploy, rpcPort } = options;
  if (deploy !== undefined && options.application !== undefined) throw usageFailure(APPLICATION_NOT_COPIED);
  if ((deploy === "compose" || deploy === "k8s") && isLoopback(host))
    throw usageFailure(`containers cannot reach each other at ${host}; give "sealstone network keys" another --host`);
  return targetOf(deploy ?? "plain", ".", {
    ...options,
    closed: false,
    port: `${port}`,
    ...(deploy !== "k8s" && { hosts: host }),
    ...(rpcPort !== undefined && { "rpc-port": rpcPort }),
  });
}

async function filesOf(program: VenueProgram, { text }: Venue, { keys, venue: file }: DeploymentOptions): Promise<PlacedProgram["files"]> {
  const { account: role, isKeyless, secrets = [] } = program;
  const files = await newFolderOf(program, { file, text });
  for (const name of secrets) files[name] = await secretIn(keys, { role, name });
  if (isKeyless !== true) files["account.seed"] = await readTextFile(seedFileIn(keys, role), "seed");
  return files;
}

function servicesOf(node: PlacedValidator, programs: readonly PlacedProgram[], { application }: DeploymentOptions): Services {
  const host = isLoopback(node.host) ? node.host : "127.0.0.1";
  const url = `http://${isIPv6(host) ? `[${host}]` : host}:${node.rpcPort}`;
  const folder = nameOfValidator(node);
  const more = application === undefined ? [] : ["--application", resolve(application)];
  return {
    node: {
      name: folder,
      arguments: ["validator", "--config", `${folder}/config.json`, "--passphrase-file", `${folder}/passphrase`, ...more],
    },
    programs: programs.map(({ name, replaysChain, argumentsOf }) => ({
      name,
      arguments: [...argumentsOf({ folder: name, url, listenHost: "127.0.0.1" }), ...(replaysChain ? more : [])],
    })),
  };
}
