/** TN46: leads the connections of full nodes and twins through the relay, so that they have the delays of their regions. */

import { loopbackAddressOf } from "../network/loopback.ts";
import { listedBy } from "../options/closed_option.ts";
import type { Route } from "../proxy/connections.ts";

/** A node by the name of its folder. The k-th of each kind runs in the region of validator k, and a twin has its validator's number. */
export interface NodeName {
  readonly kind: "v" | "b" | "f" | "t";
  readonly position: number;
}

/** Returns the address at which `from` reaches `to`, which itself listens on `address`. */
export type Reach = (pair: { readonly from: NodeName; readonly to: NodeName }, address: string) => Promise<string>;

const KINDS = ["v", "b", "f", "t"] as const;

/** Without a route, nodes connect directly. */
export function reachOf(route: Route | undefined): Reach {
  return async ({ from, to }, address) => {
    if (route === undefined) return address;
    const beside = { from: from.position, to: to.position };
    return loopbackAddressOf(await route({ from: numberOf(from), to: numberOf(to) }, Number(address.split("/")[4]), beside));
  };
}

/** The addresses at which `from` reaches the full nodes that it lists (TN45). `addresses` has those of all of them. */
export function listedFullNodes(from: NodeName, addresses: readonly string[], reach: Reach): Promise<string[]> {
  const listed = listedBy(from.position, [...addresses.entries()]).filter(([position]) => from.kind !== "f" || position !== from.position);
  return Promise.all(listed.map(([position, address]) => reach({ from, to: { kind: "f", position } }, address)));
}

/** Negative, because no fault names these connections. */
const numberOf = ({ kind, position }: NodeName): number => -1 - KINDS.indexOf(kind) - KINDS.length * position;
