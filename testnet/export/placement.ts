/** Which validator runs on which machine, and where it is reached. */

import { isIPv4, isIPv6 } from "node:net";

export interface Ports {
  readonly port: number;
  readonly rpcPort: number;
}

export interface PlacedValidator extends Ports {
  readonly validator: number;
  /** Name or address, as the other machines reach it. */
  readonly host: string;
  /** Set if the network has several clusters. `validator` counts within its cluster. */
  readonly cluster?: number;
  /** TN45: this is the full node of that validator, or of `program`. */
  readonly isFullNode?: true;
  /** The program that has this full node, and its host, to itself. */
  readonly program?: string;
}

export const FIRST_PORTS: Ports = { port: 4_001, rpcPort: 8_080 };

/** Assigns validators round-robin. Validators that share a machine get different ports. */
export function placeValidators(hosts: readonly string[], validators: number, first = FIRST_PORTS): readonly PlacedValidator[] {
  return Array.from({ length: validators }, (_, validator) => {
    const nth = Math.floor(validator / hosts.length);
    return { validator, host: hosts[validator % hosts.length] ?? "", port: first.port + nth, rpcPort: first.rpcPort + nth };
  });
}

/** How many validators of one cluster share a machine at most. */
export const perHostOf = (hosts: readonly string[], validators: number): number => Math.ceil(validators / hosts.length);

/** Tells the files and services of one cluster from those of the others. */
export const prefixOf = (cluster: number | undefined): string => (cluster === undefined ? "" : `c${cluster}-`);

export function addressOf({ host, port }: Pick<PlacedValidator, "host" | "port">): string {
  const kind = isIPv4(host) ? "ip4" : isIPv6(host) ? "ip6" : "dns";
  return `/${kind}/${host}/tcp/${port}`;
}

/** A folder's name for a machine. */
export const folderOf = (host: string): string => host.replaceAll(":", "-");
