/** The command line of `npm run testnet -- export`. Every error message says what is allowed. */

import { isIPv4, isIPv6 } from "node:net";
import { isAbsolute } from "node:path";
import { CommandFailure } from "../../node/command/failure.ts";
import { choiceOf, helpOf, integerOf, readOptionsAndWords } from "../../node/command/options.ts";
import { applicationChoiceOf } from "../../node/modules/application_option.ts";
import type { ApplicationName } from "../network_files.ts";
import { TESTNET_VALIDATORS_MAX } from "../options.ts";

export const ENGINE_NAMES = ["compose", "k8s", "systemd"] as const;
export type EngineName = (typeof ENGINE_NAMES)[number];

export interface ExportOptions {
  readonly engine: EngineName;
  readonly directory: string;
  /** Names or addresses; empty for Kubernetes, which finds machines itself. */
  readonly hosts: readonly string[];
  readonly validators: number;
  readonly application: ApplicationName;
  readonly source: string;
  readonly usesIpv6: boolean;
  readonly json: boolean;
}

export type ParsedExportOptions = { readonly type: "help" } | { readonly type: "export"; readonly options: ExportOptions };

const OPTIONS = {
  hosts: {
    type: "string",
    value: "A,B,C,D",
    about: "the machines, by the names or addresses under which they reach each other; not for k8s",
  },
  validators: { type: "string", value: "N", about: "dealt out over the machines in turn (one for each machine; k8s: 4)" },
  application: { type: "string", value: "ledger|null", about: "what executes (ledger)" },
  source: { type: "string", value: "DIR", about: "where the machines have this project, for systemd (/opt/sealstone)" },
  ipv6: { type: "boolean", about: "containers reach each other over IPv6; an IPv6 address in --hosts implies it" },
  json: { type: "boolean", about: "one JSON object that lists the files" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

export const EXPORT_USAGE = helpOf(OPTIONS, {
  usage: "npm run testnet -- export compose|k8s|systemd DIR [options]",
  about:
    "Writes a network for several machines into the new directory DIR: genesis, keys, configurations, and files for Docker Compose, Kubernetes or systemd. testnet/MACHINES.md says what to do with them.",
  examples: [
    "npm run testnet -- export compose venue --hosts 203.0.113.1,203.0.113.2",
    "npm run testnet -- export k8s venue --validators 7",
  ],
});

const VALIDATORS_DEFAULT = 4;
const SOURCE_DEFAULT = "/opt/sealstone";
const HOST_NAME = /^(?=.{1,253}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/i;

/** Throws CommandFailure "usage". */
export function parseExportOptions(args: readonly string[]): ParsedExportOptions {
  const { values, words } = readOptionsAndWords(args, OPTIONS);
  if (values.help === true) return { type: "help" };
  const [name, directory, ...more] = words;
  if (name === undefined || directory === undefined || more.length > 0) {
    throw usage("export takes an engine and a new directory: export compose venue --hosts 203.0.113.1,203.0.113.2");
  }
  const engine = choiceOf(name, { name: "the engine", allowed: ENGINE_NAMES, fallback: "compose" });
  const hosts = hostsOf(values.hosts, engine);
  if (values.source !== undefined && engine !== "systemd") throw usage("--source goes with systemd: containers bring the project along");
  const { source = SOURCE_DEFAULT } = values;
  if (!isAbsolute(source) || /\s/.test(source))
    throw usage(`--source takes a whole path without spaces, such as ${SOURCE_DEFAULT}, not ${JSON.stringify(source)}`);
  if (/[%"'\\]/.test(source)) throw usage(`--source: systemd gives %, quotes and backslashes a meaning, so ${source} cannot be used`);
  const fallback = engine === "k8s" ? VALIDATORS_DEFAULT : hosts.length;
  const validators = integerOf(values.validators, { name: "--validators", min: 1, max: TESTNET_VALIDATORS_MAX, fallback });
  const { application, applicationFile } = applicationChoiceOf(values.application ?? "ledger");
  if (applicationFile !== undefined) {
    const advice =
      'make the genesis with "sealstone genesis --application FILE", and give each validator the same option (docs/build/applications.md)';
    throw usage(`export does not copy an application and its imports to other machines; ${advice}`);
  }
  const usesIpv6 = values.ipv6 === true || hosts.some((host) => isIPv6(host));
  return { type: "export", options: { engine, directory, hosts, validators, application, source, usesIpv6, json: values.json === true } };
}

function hostsOf(text: string | undefined, engine: EngineName): readonly string[] {
  if (engine === "k8s") {
    if (text !== undefined) throw usage("--hosts does not go with k8s, which places validators itself");
    return [];
  }
  if (text === undefined) throw usage(`--hosts is needed for ${engine}: the machines, as in --hosts 203.0.113.1,203.0.113.2`);
  const hosts = text.split(",");
  const wrong = hosts.find((host) => !isIPv4(host) && !isIPv6(host) && !HOST_NAME.test(host));
  if (wrong !== undefined) throw usage(`--hosts: ${JSON.stringify(wrong)} is neither a name nor an address`);
  const twice = hosts.find((host, index) => hosts.indexOf(host) !== index);
  if (twice !== undefined) throw usage(`--hosts names ${twice} twice; --validators gives a machine several`);
  return hosts;
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
