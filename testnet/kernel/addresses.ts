/** The addresses and names of a run under `--kernel`. They exist only in its namespaces, which have no route out (KN1). */

import { networkInterfaces } from "node:os";
import { usesIpv6 } from "../network/loopback.ts";

/** The only link of a node's namespace, beside loopback. */
export const NODE_LINK = "sealstone0";
/** TN52: a run has addresses of one family only. */
export const IS_IPV6 = usesIpv6();

const hostAddressOf = (host: number): string => (IS_IPV6 ? `fd77::${host.toString(16)}` : `10.77.0.${host}`);

/** Of the command itself, which runs the clients. */
export const HUB_ADDRESS = hostAddressOf(254);
/** As many as glibc asks, each until its timeout. */
export const RESOLVERS = [251, 252, 253].map(hostAddressOf);

/** Builders are numbered after the validators. */
export const addressOf = (node: number): string => hostAddressOf(node + 1);

/** The same address, as DNS sends it. */
export const addressBytesOf = (node: number): readonly number[] =>
  IS_IPV6 ? [0xfd, 0x77, ...new Array<number>(13).fill(0), node + 1] : [10, 77, 0, node + 1];

/** RFC 2606 reserves the domain. */
export const dnsNameOf = (node: number): string => `v${node}.sealstone.test`;

/** TN8: whether this process can reach nothing but such a run. */
export const isInNodeNamespace = (): boolean => Object.keys(networkInterfaces()).sort().join() === `lo,${NODE_LINK}`;
