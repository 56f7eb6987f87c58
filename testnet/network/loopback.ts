/** TN52: the loopback address on which a testnet's processes listen. */

import { networkInterfaces } from "node:os";
import process from "node:process";

/** A variable reaches every process and script of a run, which an option would have to be passed through. */
export const IPV6_VARIABLE = "SEALSTONE_IPV6";

export const usesIpv6 = (): boolean => !["", "0"].includes(process.env[IPV6_VARIABLE] ?? "");

export const hasIpv6Loopback = (): boolean =>
  Object.values(networkInterfaces()).some((addresses = []) => addresses.some(({ address }) => address === "::1"));

export const loopbackHost = (): string => (usesIpv6() ? "::1" : "127.0.0.1");

export const loopbackAddressOf = (port: number | undefined): string => `/${usesIpv6() ? "ip6" : "ip4"}/${loopbackHost()}/tcp/${port}`;
