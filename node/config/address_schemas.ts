/** The addresses in a node's configuration: multiaddrs of nodes, and the host and port of a signer. */

import { isIPv4, isIPv6 } from "node:net";
import * as z from "zod";

const MULTIADDR = /^\/(ip4|ip6|dns|dns4|dns6)\/[^/\s]+\/tcp\/\d{1,5}(\/(ws|wss|tls\/ws))?(\/p2p\/[1-9A-HJ-NP-Za-km-z]+)?$/;

export const multiaddr = z.string({ error: 'must be a multiaddr such as "/ip4/127.0.0.1/tcp/0"' }).regex(MULTIADDR, {
  error: 'must be a multiaddr such as "/ip4/127.0.0.1/tcp/0", "/dns4/host.example/tcp/4001" or one of these with "/ws"',
});

/** Describes what is invalid in an address that has the form of a multiaddr. */
export function addressMistakeOf(address: string): string | undefined {
  if (!MULTIADDR.test(address)) return undefined;
  const [, kind, host = "", , port] = address.split("/");
  if (Number(port) > 65_535) return `has port ${port}, and ports end at 65535`;
  if (kind === "ip4" && !isIPv4(host)) return `has no IPv4 address: ${JSON.stringify(host)}; a host name follows "/dns4/"`;
  if (kind === "ip6" && (!isIPv6(host) || host.includes("%")))
    return `has no IPv6 address: ${JSON.stringify(host)}; write it without brackets or zone`;
  return undefined;
}

export const ownAddress = multiaddr.refine((address) => addressMistakeOf(address) === undefined, {
  error: ({ input }) => addressMistakeOf(String(input)),
});

/** The node serves no TLS: no certificate can be configured, and its connections are encrypted anyway. */
export const TLS_ADDRESS = /\/(wss|tls\/ws)(\/|$)/;
export const TLS_HINT =
  'cannot be listened on: this node serves no TLS itself. Listen on an address with "/ws", put a TLS proxy in front of it, and give peers the proxy\'s "/wss" address';

export const addresses = (min: number, address = multiaddr) =>
  z
    .array(address, { error: "must be a list of multiaddrs" })
    .min(min, { error: `must list at least ${min} address` })
    .max(16, { error: "must list at most 16 addresses" });

const HOST_PORT_ERROR = { error: 'must be a host and a port, such as "10.0.0.5:4100" or "[::1]:4100"' };

export const hostPort = z.string(HOST_PORT_ERROR).refine((text) => {
  const [, name, ipv6 = "", port] = /^(?:([\w.-]+)|\[(.+)\]):(\d{1,5})$/.exec(text) ?? [];
  return Number(port) >= 1 && Number(port) <= 65_535 && (name !== undefined || isIPv6(ipv6));
}, HOST_PORT_ERROR);
