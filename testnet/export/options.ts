/** The options that say where a network runs, and the command line of `sealstone testnet export`. Every error says what is allowed. */

import { isIPv6 } from "node:net";
import { isAbsolute } from "node:path";
import { usageFailure } from "../../command/failure.ts";
import { FINALITY_OPTION, type FinalityChoice, finalityChoiceOf } from "../../command/finality_option.ts";
import { isHost, isLoopback } from "../../command/hosts.ts";
import { choiceOf, integerOf, JSON_OPTION, type OptionValues, readOptionsAndWords } from "../../command/options.ts";
import { REVISION_OPTION, type RevisionChoice, revisionChoiceOf } from "../../command/revision_option.ts";
import { applicationChoiceOf } from "../../node/modules/application_option.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import { CLUSTERS_OPTION, type ClustersChoice, clustersOf } from "../clusters/options.ts";
import { examplesSection, optionsSection, paragraph } from "../help/layout.ts";
import type { ApplicationName } from "../network/network_files.ts";
import { CLOSED_OPTION, type ClosedChoice, closedOf } from "../options/closed_option.ts";
import { SIGNATURES_OPTION, type SignaturesChoice, signaturesOf } from "../options/signatures_option.ts";
import { FIRST_PORTS, type Ports, perHostOf } from "./placement.ts";

export const ENGINE_NAMES = ["compose", "k8s", "systemd"] as const;
export type EngineName = (typeof ENGINE_NAMES)[number];

/** Where and how a network runs. */
export interface Target<Name = EngineName | "plain"> extends ClustersChoice, ClosedChoice {
  readonly engine: Name;
  readonly directory: string;
  /** Names or addresses; empty for Kubernetes, which chooses machines itself. */
  readonly hosts: readonly string[];
  /** Where the full nodes of closed validators run. Left out: on `hosts`. */
  readonly fullHosts?: readonly string[];
  readonly validators: number;
  readonly firstPorts: Ports;
  readonly source: string;
  readonly usesIpv6: boolean;
}

export interface ExportOptions extends Target<EngineName>, SignaturesChoice, FinalityChoice, RevisionChoice {
  readonly application: ApplicationName;
  readonly json: boolean;
}

export type ParsedExportOptions = { readonly type: "help" } | { readonly type: "export"; readonly options: ExportOptions };

export const VALIDATORS_DEFAULT = 4;
const SOURCE_DEFAULT = "/opt/sealstone";
const PORT_MAX = 65_535;

export const TARGET_OPTIONS = {
  hosts: { type: "string", value: "A,B,C,D", about: "the names or IP addresses at which the hosts reach each other; not for k8s" },
  validators: {
    type: "string",
    value: "N",
    about: "the number of validators, assigned to the hosts in turn (default: one for each host, or 4)",
  },
  port: { type: "string", value: "N", about: `the peer port of a host's first validator (default: ${FIRST_PORTS.port})` },
  "rpc-port": { type: "string", value: "N", about: `the RPC port of a host's first validator (default: ${FIRST_PORTS.rpcPort})` },
  source: { type: "string", value: "DIR", about: `for systemd: the checkout of Sealstone on the hosts (default: ${SOURCE_DEFAULT})` },
  ipv6: { type: "boolean", about: "containers reach each other over IPv6; an IPv6 address in --hosts implies it" },
  ...CLOSED_OPTION,
  "full-hosts": { type: "string", value: "A,B", about: "with --closed: the hosts of the full nodes, whose addresses are public" },
} as const;

const OPTIONS = {
  ...TARGET_OPTIONS,
  ...CLUSTERS_OPTION,
  application: { type: "string", value: "ledger|null", about: "the ledger, or an application that only orders bytes (default: ledger)" },
  ...SIGNATURES_OPTION,
  ...FINALITY_OPTION,
  ...REVISION_OPTION,
  json: JSON_OPTION,
  help: { type: "boolean", short: "h", about: "show this help" },
} as const;

export const EXPORT_USAGE = [
  "Usage: sealstone testnet export compose|k8s|systemd DIR [options]",
  paragraph(
    "Write a testnet for several hosts into the new directory DIR: keys, genesis, funded accounts, and files for Docker Compose, Kubernetes or systemd. For a chain of your own, use `sealstone network init`.",
  ),
  optionsSection(OPTIONS),
  examplesSection(["export compose venue --hosts 203.0.113.1,203.0.113.2", "export k8s venue --validators 7"]),
].join("\n\n");

export const APPLICATION_NOT_COPIED =
  'the files for systemd and containers do not include your application; make the genesis with "sealstone network init --application FILE" or "sealstone genesis --application FILE", and give each validator the same option';

/** Throws CommandFailure "usage". */
export function parseExportOptions(args: readonly string[]): ParsedExportOptions {
  const { values, words } = readOptionsAndWords(args, OPTIONS);
  if (values.help === true) return { type: "help" };
  const [name, directory, ...more] = words;
  if (name === undefined || directory === undefined || more.length > 0) {
    throw usageFailure("export takes an engine and a new directory: export compose venue --hosts 203.0.113.1,203.0.113.2");
  }
  const target = targetOf(choiceOf(name, { name: "the engine", allowed: ENGINE_NAMES, fallback: "compose" }), directory, values);
  const { application, applicationFile } = applicationChoiceOf(values.application ?? "ledger");
  if (applicationFile !== undefined) throw usageFailure(APPLICATION_NOT_COPIED);
  return {
    type: "export",
    options: {
      ...target,
      ...signaturesOf(values),
      ...finalityChoiceOf(values),
      ...revisionChoiceOf(values),
      application,
      json: values.json === true,
    },
  };
}

/** Throws CommandFailure "usage". */
export function targetOf<Name extends Target["engine"]>(
  engine: Name,
  directory: string,
  values: OptionValues<typeof TARGET_OPTIONS & typeof CLUSTERS_OPTION>,
): Target<Name> {
  const hosts = hostsOf(values.hosts, engine);
  if (values.source !== undefined && engine !== "systemd") throw usageFailure("--source goes with systemd only");
  const { source = SOURCE_DEFAULT } = values;
  if (!isAbsolute(source) || /\s/.test(source))
    throw usageFailure(`--source takes a whole path without spaces, such as ${SOURCE_DEFAULT}, not ${JSON.stringify(source)}`);
  if (/[%"'\\]/.test(source))
    throw usageFailure(`--source: systemd gives %, quotes and backslashes a meaning, so ${source} cannot be used`);
  const fallback = engine === "k8s" ? VALIDATORS_DEFAULT : hosts.length;
  const validators = integerOf(values.validators, { name: "--validators", min: 1, max: VALIDATORS_MAX, fallback });
  const choice = clustersOf(values);
  const fullHosts = fullHostsOf(values, { engine, hosts, validators });
  const fullPerHost = values.closed === true ? perHostOf(fullHosts ?? hosts, validators) : 0;
  const perHost = engine === "k8s" ? 1 : (choice.clusters ?? 1) * (perHostOf(hosts, validators) + fullPerHost);
  const range = { min: 1, max: PORT_MAX + 1 - perHost };
  const port = integerOf(values.port, { ...range, name: "--port", fallback: FIRST_PORTS.port });
  const rpcPort = integerOf(values["rpc-port"], { ...range, name: "--rpc-port", fallback: FIRST_PORTS.rpcPort });
  if (Math.abs(port - rpcPort) < perHost)
    throw usageFailure(
      `--port and --rpc-port must be at least ${perHost} apart, one for each ${fullPerHost > 0 ? "node" : "validator"} of a host`,
    );
  const usesIpv6 = values.ipv6 === true || [...hosts, ...(fullHosts ?? [])].some((host) => isIPv6(host));
  const layout = { ...choice, ...closedOf(values), ...(fullHosts && { fullHosts }) };
  return { engine, directory, hosts, validators, firstPorts: { port, rpcPort }, source, usesIpv6, ...layout };
}

function fullHostsOf(
  { closed, "full-hosts": text }: OptionValues<typeof TARGET_OPTIONS>,
  { engine, hosts: validatorHosts, validators }: Pick<Target, "engine" | "hosts" | "validators">,
): readonly string[] | undefined {
  if (text === undefined && closed === true && !validatorHosts.every(isLoopback))
    throw usageFailure(
      "--closed needs --full-hosts, since a full node reveals its host's address; name other hosts, or repeat --hosts to accept that",
    );
  if (text === undefined) return undefined;
  if (closed !== true) throw usageFailure("--full-hosts needs --closed, which adds the full nodes");
  const hosts = hostsOf(text, engine, "--full-hosts");
  if (hosts.length > validators) throw usageFailure(`--full-hosts names ${hosts.length} hosts for ${validators} full nodes`);
  return hosts;
}

function hostsOf(text: string | undefined, engine: Target["engine"], option = "--hosts"): readonly string[] {
  if (engine === "k8s") {
    if (text !== undefined) throw usageFailure(`${option} does not go with k8s, which places validators itself`);
    return [];
  }
  if (text === undefined) throw usageFailure(`--hosts is needed for ${engine}, as in --hosts 203.0.113.1,203.0.113.2`);
  const hosts = text.split(",").map((host) => host.trim());
  if (hosts.length > VALIDATORS_MAX)
    throw usageFailure(`${option} names ${hosts.length} hosts, and a chain has at most ${VALIDATORS_MAX} validators`);
  const wrong = hosts.find((host) => !isHost(host));
  if (wrong !== undefined) throw usageFailure(`${option}: ${JSON.stringify(wrong)} is neither a name nor an address; ports go into --port`);
  const twice = hosts.find((host, index) => hosts.findIndex((other) => other.toLowerCase() === host.toLowerCase()) !== index);
  if (twice !== undefined) throw usageFailure(`${option} names ${twice} twice; --validators gives a host several validators`);
  return hosts;
}
