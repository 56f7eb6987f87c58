/** Docker Compose: a folder for each machine, with a service for each of its validators. */

import { isIPv4 } from "node:net";
import { stringify } from "yaml";
import { HOST_NAMES_VARIABLE } from "../../node/rpc/http/host_check.ts";
import { imageCommentOf, imageOf } from "./image.ts";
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
import { addressOf, folderOf, type PlacedValidator } from "./placement.ts";
import { restartRuleOf } from "./restart_rule.ts";

/** The path inside the container. */
const SETTINGS = "/etc/sealstone";
const STORE = "/var/lib/sealstone";

/** Docker's default driver never rotates, so a log would fill the store's disk. A function, since YAML writes a shared object as an alias. */
const loggingOf = () => ({ driver: "local", options: { "max-size": "20m", "max-file": "5" } });

export const composeFiles: Engine = (parts) => {
  const projects = hostsOf(parts).map((host) => {
    const own = nodesOf(parts).filter((placed) => placed.host === host);
    return {
      path: `${folderOf(host)}/compose.yaml`,
      text: imageCommentOf(parts.peers) + own.map(restartCommentOf).join("") + stringify(composeOf(own, parts), { lineWidth: 0 }),
    };
  });
  const paths = { genesis: "../genesis.json", keyFile: "keys.json", dataDirectory: STORE, rpcHost: "0.0.0.0" };
  // A closed validator's port may be unpublished, so the containers of one host use the names of their services.
  const reachOf = (own: PlacedValidator) => (other: PlacedValidator) =>
    addressOf(isClosed(parts) && other.host === own.host ? { ...other, host: nameOfValidator(other) } : other);
  return [...projects, ...hostFiles(parts, (placed) => configurationOf(placed, parts, { ...paths, reach: reachOf(placed) }))];
};

const restartCommentOf = (placed: PlacedValidator): string =>
  restartRuleOf(placed, `docker compose up -d --force-recreate ${nameOfValidator(placed)}`);

/** RFC 1918. */
const PRIVATE_IPV4 = /^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\./;

/** TN45: a closed validator's peer port is published only for validators on other hosts, and only on its host's private address if it
 *  has one. A public address may belong to a NAT, and could not be bound. */
function peerPortsOf({ host, port, isFullNode }: PlacedValidator, parts: NetworkParts): readonly string[] {
  if (isFullNode || !isClosed(parts)) return [`${port}:${port}`];
  if (parts.validators.every((other) => other.host === host)) return [];
  return [`${isIPv4(host) && PRIVATE_IPV4.test(host) ? `${host}:` : ""}${port}:${port}`];
}

function composeOf(own: readonly PlacedValidator[], parts: NetworkParts): unknown {
  const { usesIpv6, services = [], programs = [], peers } = parts;
  const image = imageOf(peers);
  const beside = programs.filter(({ node }) => own.includes(node)).map((program) => [program.name, programOf(program, image)]);
  const commands = services.filter(({ nodes }) => own.includes(nodes[0])).map((service) => [service.name, commandOf(service, image)]);
  const all = [...own.map((placed) => [nameOfValidator(placed), serviceOf(placed, parts)]), ...commands, ...beside];
  return {
    name: "sealstone",
    services: Object.fromEntries(all),
    volumes: Object.fromEntries(all.map(([name]) => [name, {}])),
    // Without it a container cannot dial an IPv6 address.
    ...(usesIpv6 ? { networks: { default: { enable_ipv6: true } } } : {}),
  };
}

const urlOf = (placed: PlacedValidator): string => `http://${nameOfValidator(placed)}:${placed.rpcPort}`;

/** Z12: inside its container, a server cannot see that its port is published on the host's loopback. */
const hostNamesOf = (service: string) => ({ [HOST_NAMES_VARIABLE]: service });

function commandOf({ name, nodes, argumentsOf }: PlacedService, image: string): object {
  return containerOf({ name, image, command: argumentsOf({ nodes: nodes.map(urlOf), seedFile: `${SETTINGS}/${name}/seed` }) });
}

function programOf({ name, node, metricsPort, argumentsOf }: PlacedProgram, image: string): object {
  const command = argumentsOf({ folder: `${SETTINGS}/${name}`, url: urlOf(node), listenHost: "0.0.0.0" });
  const container = containerOf({ name, image, command });
  const environment = { ...container.environment, ...hostNamesOf(name) };
  return {
    ...container,
    ...(metricsPort !== undefined && { ports: [`127.0.0.1:${metricsPort}:${metricsPort}`], environment }),
    env_file: [{ path: `./${name}/environment`, required: false }],
  };
}

/** Runs a command of `sealstone`, which sees the folder `name` alone. Its volume keeps its checkpoint (CL41). */
function containerOf({ name, image, command }: { readonly name: string; readonly image: string; readonly command: readonly string[] }) {
  return {
    image,
    entrypoint: ["node", "scripts/sealstone.ts"],
    command,
    environment: { XDG_STATE_HOME: STORE },
    volumes: [`./${name}:${SETTINGS}/${name}:ro`, `${name}:${STORE}`],
    restart: "unless-stopped",
    logging: loggingOf(),
  };
}

function serviceOf(placed: PlacedValidator, parts: NetworkParts): unknown {
  const { rpcPort } = placed;
  const name = nameOfValidator(placed);
  const settings = `${SETTINGS}/${name}`;
  const look = `fetch("http://127.0.0.1:${rpcPort}${placed.isFullNode ? "/v1/status" : "/voting"}").then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))`;
  return {
    image: imageOf(parts.peers),
    command: ["--config", `${settings}/config.json`, "--passphrase-file", `${settings}/passphrase`],
    ports: [...peerPortsOf(placed, parts), `127.0.0.1:${rpcPort}:${rpcPort}`],
    environment: hostNamesOf(name),
    volumes: [`./${genesisFileOf(placed)}:${SETTINGS}/genesis.json:ro`, `./${name}:${settings}:ro`, `${name}:${STORE}`],
    restart: "unless-stopped",
    logging: loggingOf(),
    stop_grace_period: "30s",
    healthcheck: { test: ["CMD", "node", "-e", look], interval: "10s", timeout: "5s", start_period: "60s" },
  };
}
