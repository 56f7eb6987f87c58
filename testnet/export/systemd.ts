/** systemd: a folder for each machine, with a unit for each of its validators. Keys reach the service as credentials: root alone can read the files,
 *  and the service runs as a user that exists only while it does. */

import { isIP } from "node:net";
import { normalize } from "node:path/posix";
import {
  configurationOf,
  type Engine,
  genesisFileOf,
  hostFiles,
  hostsOf,
  isClosed,
  type NetworkParts,
  nameOfValidator,
  nodesOf,
  type PlacedProgram,
  type PlacedService,
} from "./parts.ts";
import { folderOf, type PlacedValidator } from "./placement.ts";
import { restartRuleOf } from "./restart_rule.ts";

/** The path on the machine. */
const SETTINGS = "/etc/sealstone";
/** ProtectHome hides the first three from the service, and the private /tmp of DynamicUser the others. */
const HIDDEN_DIRECTORY = /^\/(home|root|run\/user|tmp|var\/tmp)(\/|$)/;

export const systemdFiles: Engine = (parts) => {
  const units = nodesOf(parts).map((placed) => {
    const name = nameOfValidator(placed);
    return { path: `${folderOf(placed.host)}/${unitOf(name)}`, text: validatorUnit(placed, parts) };
  });
  const services = (parts.services ?? []).map((service) => {
    return { path: `${folderOf(service.nodes[0].host)}/${unitOf(service.name)}`, text: serviceUnit(service, parts.source) };
  });
  const programs = (parts.programs ?? []).map((program) => {
    return { path: `${folderOf(program.node.host)}/${unitOf(program.name)}`, text: programUnit(program, parts.source) };
  });
  const files = hostFiles(parts, (placed) => {
    const name = nameOfValidator(placed);
    return configurationOf(placed, parts, {
      genesis: `${SETTINGS}/${genesisFileOf(placed)}`,
      keyFile: `/run/credentials/${unitOf(name)}/keys.json`,
      dataDirectory: `/var/lib/sealstone/${name}`,
      rpcHost: "127.0.0.1",
    });
  });
  return [...units, ...services, ...programs, ...files];
};

export const unitOf = (name: string): string => `sealstone-${name}.service`;

/** A program's unit with a credential for each of these files, since it can read no others. All else stays. */
export function withCredentials(unit: string, { name, files }: Pick<PlacedProgram, "name" | "files">): string {
  const lacking = Object.keys(files).filter((file) => !unit.includes(`=${file}:`));
  return unit.replace(/^(?=LoadCredential)/m, () => lacking.map((file) => `${credentialOf(name, file)}\n`).join(""));
}

/** A source in a hidden directory is bind-mounted back by itself. ProtectHome=yes forbids mounts below it, whereas tmpfs hides as much
 *  and allows them. */
const protectionOf = (source: string): string =>
  HIDDEN_DIRECTORY.test(normalize(source)) ? `ProtectHome=tmpfs\nBindReadOnlyPaths="${source}"` : "ProtectHome=yes";

/** The sandbox cannot write to the checkout, so "+" installs as root. That is left out for a checkout in a user's directory, whose code root
 *  must not run. With "-", a validator also starts while the registry is down, and says itself what it lacks. */
function installationOf({ source, peers = [] }: NetworkParts): string {
  if (peers.length === 0 || HIDDEN_DIRECTORY.test(normalize(source))) return "";
  return `ExecStartPre=-+${source}/node_modules/.bin/node ${source}/scripts/sealstone.ts install ${peers.join(" ")}\nTimeoutStartSec=15min\n`;
}

/** TN45: a closed validator exchanges packets with the network's hosts alone. systemd takes no host names here. */
function firewallOf({ isFullNode }: PlacedValidator, parts: NetworkParts): string {
  if (isFullNode || !isClosed(parts)) return "";
  const hosts = hostsOf({ ...parts, programNodes: [] });
  if (hosts.some((host) => isIP(host) === 0))
    return "\n# To filter packets, set IPAddressDeny=any, and IPAddressAllow to localhost and the hosts' addresses.";
  return `\n# Add the addresses of builders and of new validators.\nIPAddressDeny=any\nIPAddressAllow=localhost ${hosts.join(" ")}`;
}

/** Exit code 1 needs the operator, 129 must never restart automatically, and 2 restarts without limit. */
function validatorUnit(placed: PlacedValidator, parts: NetworkParts): string {
  const name = nameOfValidator(placed);
  const { source } = parts;
  const lines = `${installationOf(parts)}ExecStart=${source}/node_modules/.bin/node --max-semi-space-size=8 scripts/validator.ts --config ${SETTINGS}/${name}/config.json --passphrase-file \${CREDENTIALS_DIRECTORY}/passphrase
LoadCredential=keys.json:${SETTINGS}/${name}/keys.json
LoadCredential=passphrase:${SETTINGS}/${name}/passphrase
Restart=on-failure
RestartSec=5
RestartPreventExitStatus=1 129
TimeoutStopSec=30
DynamicUser=yes
StateDirectory=sealstone/${name}
StateDirectoryMode=0700
LimitNOFILE=65536${firewallOf(placed, parts)}`;
  const description = `${placed.isFullNode ? "full node" : "validator"} ${name}`;
  return restartRuleOf(placed, `systemctl restart ${unitOf(name)}`) + unitText({ description, lines, source });
}

const urlOf = ({ rpcPort }: PlacedValidator): string => `http://127.0.0.1:${rpcPort}`;

function serviceUnit({ name, nodes, argumentsOf }: PlacedService, source: string): string {
  const words = argumentsOf({ nodes: nodes.map(urlOf), seedFile: `/run/credentials/${unitOf(name)}/seed` });
  return commandUnit({ name, source, words, settings: [credentialOf(name, "seed")] });
}

function programUnit({ name, files, node, argumentsOf }: PlacedProgram, source: string): string {
  const words = argumentsOf({ folder: `/run/credentials/${unitOf(name)}`, url: urlOf(node), listenHost: "127.0.0.1" });
  const credentials = Object.keys(files).map((file) => credentialOf(name, file));
  return commandUnit({ name, source, words, settings: [...credentials, `EnvironmentFile=-${SETTINGS}/${name}/environment`] });
}

const credentialOf = (name: string, file: string): string => `LoadCredential=${file}:${SETTINGS}/${name}/${file}`;

/** Runs a command of `sealstone` that keeps only a checkpoint (CL41), so a restart is always safe. */
function commandUnit(given: Readonly<Record<"name" | "source", string> & Record<"words" | "settings", readonly string[]>>): string {
  const { name, source, words, settings } = given;
  const lines = `ExecStart=${source}/node_modules/.bin/node scripts/sealstone.ts ${words.join(" ")}
${settings.join("\n")}
Restart=always
RestartSec=5
DynamicUser=yes
StateDirectory=sealstone/${name}
Environment=XDG_STATE_HOME=%S/sealstone/${name}`;
  return unitText({ description: name, lines, source });
}

function unitText({ description, lines, source }: Readonly<Record<"description" | "lines" | "source", string>>): string {
  return `[Unit]
Description=Sealstone ${description}
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
WorkingDirectory=${source}
${lines}
${protectionOf(source)}
PrivateDevices=yes
NoNewPrivileges=yes
CapabilityBoundingSet=
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK

[Install]
WantedBy=multi-user.target
`;
}
