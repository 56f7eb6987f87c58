/** Bootstrap contacts. A node that has no peer of its own choosing dials these addresses in turn and accepts whoever responds. If the
 *  validator set changes, a new node may know none of the current validators, and any node that follows the chain can tell it who they
 *  are (E25). */

import { multiaddr } from "@multiformats/multiaddr";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { Peer, PeerTable } from "./peer_table.ts";
import type { Sessions } from "./sessions.ts";

export interface Contacts {
  tick(nowMs: number): void;
}

/** A validator, or a peer that we dialed. Other peers may be useless. */
export const isChosen = ({ identity, connection }: Pick<Peer, "identity" | "connection">): boolean =>
  identity.validator !== undefined || connection.direction === "outbound";

/** The peers whose congestion holds back our transactions. A validator's own nodes are listeners like any other (FN4). */
export const dependedOn = (peers: Iterable<Peer>, self: ValidatorIndex | undefined): readonly Peer[] =>
  [...peers].filter((peer) => (self === undefined ? isChosen(peer) : peer.identity.validator !== undefined));

/** The dialer has this long to reach a validator, and each address before the next one is tried. */
const PAUSE_MS = 1_000;

export function createContacts(options: {
  readonly addresses: readonly string[];
  readonly peers: Pick<PeerTable, "all">;
  readonly sessions: Pick<Sessions, "dial">;
}): Contacts {
  const { addresses } = options;
  let next = 0;
  let isDialing = false;
  /** The time of the last dial, or since which we have had no chosen peer. */
  let waitingSinceMs: number | undefined;

  return {
    tick(nowMs) {
      if (isDialing || addresses.length === 0) return;
      if ([...options.peers.all].some(isChosen)) {
        waitingSinceMs = undefined;
        return;
      }
      waitingSinceMs ??= nowMs;
      if (nowMs - waitingSinceMs < PAUSE_MS) return;
      isDialing = true;
      const address = addresses[next++ % addresses.length] as string;
      void options.sessions.dial(multiaddr(address), undefined).then(() => {
        isDialing = false;
        waitingSinceMs = undefined;
      });
    },
  };
}
