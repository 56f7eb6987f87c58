/** CN3: a closed node tells nobody its addresses, and its peers do not show the address that they see. It asks for that with its agent
 *  name in libp2p's identify, which earlier releases ignore. */

import type { Connection, Libp2p } from "@libp2p/interface";
import type { Multiaddr } from "@multiformats/multiaddr";

export const AGENTS = { open: "sealstone", closed: "sealstone-closed" } as const;

/** For the connections whose peer has identified itself. */
const isClosedAt = new WeakMap<Connection, boolean>();

export function watchAgents(host: Pick<Libp2p, "addEventListener">): void {
  host.addEventListener("peer:identify", ({ detail }) => isClosedAt.set(detail.connection, detail.agentVersion === AGENTS.closed));
}

/** A peer that has dialed us counts as closed until it has identified itself. */
export const isPeerClosed = (connection: Connection): boolean => isClosedAt.get(connection) ?? connection.direction === "inbound";

export interface AddressFilter {
  /** libp2p's `announceFilter`. Identify and peer exchange send what it returns. */
  readonly announce: (addresses: Multiaddr[]) => Multiaddr[];
  /** The addresses before the filter, for the node's own log. */
  ownOf(host: Pick<Libp2p, "getMultiaddrs">): readonly string[];
}

export function createAddressFilter({ isClosed }: { readonly isClosed: boolean }): AddressFilter {
  let own: readonly Multiaddr[] = [];
  return {
    announce(addresses) {
      own = addresses;
      return isClosed ? [] : addresses;
    },
    ownOf(host) {
      // libp2p has no other public way to the unfiltered list than to run the filter.
      host.getMultiaddrs();
      return own.map(String);
    },
  };
}
