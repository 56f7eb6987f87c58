/** systemd: a folder for each machine, with a unit for each of its validators. Keys reach the service as credentials: root alone can read the files,
 *  and the service runs as a user that exists only while it does. */

import { normalize } from "node:path/posix";
import { configurationOf, type Engine, genesisFileOf, hostFiles, nameOfValidator, type PlacedService } from "./parts.ts";
import { folderOf } from "./placement.ts";

/** The path on the machine. */
const SETTINGS = "/etc/sealstone";
/** ProtectHome hides the first three from the service, and the private /tmp of DynamicUser the others. */
const HIDDEN_DIRECTORY = /^\/(home|root|run\/user|tmp|var\/tmp)(\/|$)/;

export const systemdFiles: Engine = (parts) => {
  const units = parts.validators.map((placed) => {
    const name = nameOfValidator(placed);
    return { path: `${folderOf(placed.host)}/${unitOf(name)}`, text: validatorUnit(name, parts.source) };
  });
  const services = (parts.services ?? []).map((service) => {
    return { path: `${folderOf(service.nodes[0].host)}/${unitOf(service.name)}`, text: serviceUnit(service, parts.source) };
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
  return [...units, ...services, ...files];
};

const unitOf = (name: string): string => `sealstone-${name}.service`;

/** A source in a hidden directory is bind-mounted back by itself. ProtectHome=yes forbids mounts below it, whereas tmpfs hides as much
 *  and allows them. */
const protectionOf = (source: string): string =>
  HIDDEN_DIRECTORY.test(normalize(source)) ? `ProtectHome=tmpfs\nBindReadOnlyPaths="${source}"` : "ProtectHome=yes";

/** Exit code 1 needs the operator, 129 must never restart automatically, and 2 restarts without limit. */
function validatorUnit(name: string, source: string): string {
  const lines = `ExecStart=${source}/node_modules/.bin/node --max-semi-space-size=8 scripts/validator.ts --config ${SETTINGS}/${name}/config.json --passphrase-file \${CREDENTIALS_DIRECTORY}/passphrase
LoadCredential=keys.json:${SETTINGS}/${name}/keys.json
LoadCredential=passphrase:${SETTINGS}/${name}/passphrase
Restart=on-failure
RestartSec=5
RestartPreventExitStatus=1 129
TimeoutStopSec=30
DynamicUser=yes
StateDirectory=sealstone/${name}
StateDirectoryMode=0700
LimitNOFILE=65536`;
  return unitText({ description: `validator ${name}`, lines, source });
}

/** It keeps no data, so a restart is always safe. */
function serviceUnit({ name, nodes, argumentsOf }: PlacedService, source: string): string {
  const urls = nodes.map(({ rpcPort }) => `http://127.0.0.1:${rpcPort}`);
  const words = argumentsOf({ nodes: urls, seedFile: `/run/credentials/${unitOf(name)}/seed` });
  const lines = `ExecStart=${source}/node_modules/.bin/node scripts/sealstone.ts ${words.join(" ")}
LoadCredential=seed:${SETTINGS}/${name}/seed
Restart=always
RestartSec=5
DynamicUser=yes`;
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
