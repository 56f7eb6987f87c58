/** What `sealstone network init` reports, and the next steps. */

import { join } from "node:path";
import { quoted } from "../chaos/modules/choice_options.ts";
import { isLoopback } from "../command/hosts.ts";
import { manualPath } from "../command/paths.ts";
import { formatTable } from "../command/result.ts";
import { startHint } from "../testnet/export/deployment.ts";
import type { EngineName } from "../testnet/export/options.ts";
import { nameOfValidator } from "../testnet/export/parts.ts";
import { folderOf, type PlacedValidator } from "../testnet/export/placement.ts";
import { validatorFor } from "../testnet/export/programs.ts";
import type { AccountId, ChainId } from "../types/ids.ts";
import { describeTiming } from "./network_timing.ts";

export interface NewAccount {
  readonly id: AccountId;
  /** Relative to the network's directory, as are `files`. */
  readonly seedFile: string;
}

export interface NetworkSummary {
  readonly name: string;
  readonly chainId: ChainId;
  readonly directory: string;
  readonly application: string;
  readonly sealing: boolean;
  readonly roundTripMs: number;
  readonly validators: readonly PlacedValidator[];
  /** Only with `--closed`, or with programs on hosts of their own. */
  readonly fullNodes?: readonly PlacedValidator[];
  /** Null if the template has its own. */
  readonly account: NewAccount | null;
  readonly issuer: NewAccount | null;
  readonly files: readonly string[];
  /** What `sealstone install` has to install for its nodes. */
  readonly optionalPackages: readonly string[];
  /** Only with `--venue`. */
  readonly venue?: VenueSummary;
}

export interface VenueSummary {
  readonly modules: readonly string[];
  /** `seedFile` is null for an account whose id the file gives. */
  readonly accounts: readonly { readonly name: string; readonly id: AccountId; readonly seedFile: string | null }[];
  /** The arguments of `sealstone` in the network's directory, before `--seed-file` and `--node`. */
  readonly programs: readonly {
    readonly account: string;
    readonly arguments: readonly string[];
    readonly isKeyless?: true;
    readonly beside?: string;
  }[];
  /** What its modules ask of the operators, in sentences. */
  readonly steps: readonly string[];
}

/** The command line as the user gave it. */
interface Given {
  readonly directory: string;
  readonly deploy?: EngineName;
  readonly application?: string;
}

export function describeNetwork(network: NetworkSummary, given: Given): string {
  const { name, chainId, validators, account, issuer, venue } = network;
  const accountRow = (title: string, each: NewAccount | null): string[][] =>
    each === null ? [] : [[title, `${each.id} (${join(given.directory, each.seedFile)})`]];
  const facts = formatTable([
    ["Chain id", chainId],
    ...accountRow("Funded account", account),
    ...accountRow("Issuer", issuer),
    ...(venue === undefined ? [] : [["Modules", venue.modules.join(", ")]]),
  ]);
  const keyRows = (venue?.accounts ?? []).map(({ name: owner, id, seedFile }) => [
    owner,
    seedFile === null ? `held by the owner of ${id}` : join(given.directory, seedFile),
  ]);
  const tableOf = (title: string, nodes: readonly PlacedValidator[]): string =>
    formatTable([
      [title, "Host", "Peer port", "RPC port"],
      ...nodes.map(({ validator, host, port, rpcPort }) => [`${validator}`, host, `${port}`, `${rpcPort}`]),
    ]);
  const steps = [
    ...installSteps(network, given),
    ...startSteps(network, given),
    ...programSteps(network, given),
    ...(venue?.steps ?? []),
    ...useSteps(network, given),
  ];
  return [
    `Wrote the chain ${JSON.stringify(name)} to ${given.directory}.`,
    facts,
    tableOf("Validator", validators),
    ...(network.fullNodes === undefined ? [] : [tableOf("Full node", network.fullNodes)]),
    ...(venue === undefined ? [] : [formatTable([["Account", "Key"], ...keyRows])]),
    describeTiming(network.roundTripMs),
    "Next:",
    ...steps.map((step, index) => `${index + 1}. ${step}`),
  ].join("\n\n");
}

const isLocal = ({ validators }: NetworkSummary): boolean => validators.every(({ host }) => isLoopback(host));
const withCommands = (step: string, commands: readonly string[]): string =>
  [step, ...commands.map((line) => `   npx sealstone ${line}`)].join("\n");

function installSteps({ optionalPackages }: NetworkSummary, { deploy }: Given): readonly string[] {
  if (deploy !== undefined || optionalPackages.length === 0) return [];
  return [withCommands("Install what its modules need, on each host:", [`install ${optionalPackages.join(" ")}`])];
}

function startSteps(network: NetworkSummary, { directory, deploy, application }: Given): readonly string[] {
  // Given a folder, kubectl would take the venue's list of accounts for a manifest.
  const applied = deploy === "k8s" && network.venue !== undefined ? `${directory}/*.yaml` : directory;
  if (deploy !== undefined) return [startHint(deploy, quoted(applied), network.optionalPackages)];
  const { validators, fullNodes = [] } = network;
  const each = fullNodes.length === 0 ? "each validator" : "each validator and full node";
  const commands = [...validators, ...fullNodes].map((placed) => {
    const path = (file: string): string =>
      quoted(join(isLocal(network) ? directory : "", folderOf(placed.host), nameOfValidator(placed), file));
    const more = application === undefined ? "" : ` --application ${quoted(application)}`;
    return `validator --config ${path("config.json")} --passphrase-file ${path("passphrase")}${more}`;
  });
  const needed = `Blocks become final once ${Math.floor((2 * validators.length) / 3) + 1} of ${validators.length} run.`;
  if (isLocal(network)) return [withCommands(`Start ${each} in a terminal of its own. ${needed}`, commands)];
  return [
    `Copy each host's folder from ${directory} to that host only, since it holds secret keys. Open the peer ports between the hosts.`,
    withCommands(`Start ${each} on its host. ${needed}`, commands),
  ];
}

/** The option that names a node's RPC, on its own host. */
function nodeOption(network: NetworkSummary, node: PlacedValidator | undefined): string {
  const { host = "", rpcPort } = node ?? {};
  return `--node http://${isLocal(network) ? (host.includes(":") ? `[${host}]` : host) : "127.0.0.1"}:${rpcPort}`;
}

/** The files of `--deploy` run these programs themselves. */
function programSteps(network: NetworkSummary, { directory, deploy }: Given): readonly string[] {
  const { venue, validators } = network;
  if (venue === undefined || venue.programs.length === 0 || deploy !== undefined) return [];
  const commands = venue.programs.map(({ account, arguments: words, isKeyless, beside }) => {
    const seedFile = venue.accounts.find(({ name }) => name === account)?.seedFile ?? `${account}/ITS_OWNERS_KEY`;
    const placed = (word: string): string => quoted(isLocal(network) && word.startsWith(`${account}/`) ? join(directory, word) : word);
    const all = isKeyless ? words : [...words, "--seed-file", seedFile];
    const own = network.fullNodes?.find(({ program }) => program === (beside ?? account));
    const node = nodeOption(network, own ?? validators[validatorFor(account, validators.length)]);
    return [...all.map(placed), node, ...(own === undefined ? [] : [`# on ${own.host}`])].join(" ");
  });
  const where = isLocal(network) ? "each in a terminal of its own" : "each beside another validator, with a copy of its folder";
  return [withCommands(`Start these too, ${where}:`, commands)];
}

function useSteps(network: NetworkSummary, { directory }: Given): readonly string[] {
  const { validators, account, sealing } = network;
  const { host = "" } = validators[0] ?? {};
  const node = nodeOption(network, validators[0]);
  const where = isLocal(network) ? "" : ` on ${host}, whose RPC is reachable only from there`;
  const check = withCommands(`Check the chain${where}:`, [`why ${node}`]);
  if (network.application === "null") return [check];
  const offline = network.venue?.accounts.some(({ name }) => name === "issuer") ? " Keep the issuer's key offline." : "";
  if (network.venue !== undefined)
    return [
      check,
      `Give each key in ${join(directory, "accounts")} to its owner.${offline}\n   "Launch a venue" in the manual has what to check before customers come:\n   ${manualPath("exchange/docs/venue/launch.md")}.`,
    ];
  const seedFile = account === null ? "FILE" : isLocal(network) ? quoted(join(directory, account.seedFile)) : account.seedFile;
  const pay = `pay 5 --to ACCOUNT --open${sealing ? " --sealed" : ""} --seed-file ${seedFile} ${node}`;
  const copy = account === null || isLocal(network) ? "" : ` from there, with a copy of ${account.seedFile}`;
  return [check, withCommands(`Create an account, and pay it${copy}:`, ["account create --out bob.seed", pay])];
}
