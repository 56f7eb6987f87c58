/** The addresses and names of a run under `--kernel`. They exist only in its namespaces, which have no route out (KN1). */

import { networkInterfaces } from "node:os";

/** The only link of a node's namespace, beside loopback. */
export const NODE_LINK = "sealstone0";
export const PREFIX_BITS = 24;
/** Of the command itself, which runs the clients. */
export const HUB_ADDRESS = "10.77.0.254";
/** As many as glibc asks, each until its timeout. */
export const RESOLVERS = ["10.77.0.251", "10.77.0.252", "10.77.0.253"] as const;

/** Builders are numbered after the validators. */
export const addressOf = (node: number): string => `10.77.0.${node + 1}`;

/** RFC 2606 reserves the domain. */
export const dnsNameOf = (node: number): string => `v${node}.sealstone.test`;

/** TN8: whether this process can reach nothing but such a run. */
export const isInNodeNamespace = (): boolean => Object.keys(networkInterfaces()).sort().join() === `lo,${NODE_LINK}`;
