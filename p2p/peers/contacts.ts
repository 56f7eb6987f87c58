/** First contacts: a node that is connected with nobody of its own choice dials these addresses one after the other and takes whoever answers. Where validators
 *  change, a newcomer may know none of today's, and anybody who follows the chain can tell it who they are (E25). */

import { multiaddr } from "@multiformats/multiaddr";
import type { Peer, PeerTable } from "./peer_table.ts";
import type { Sessions } from "./sessions.ts";

export interface Contacts {
  tick(nowMs: number): void;
}

/** A validator, or whom we have dialed ourselves. Others may be of no use. */
export const isChosen = ({ identity, connection }: Pick<Peer, "identity" | "connection">): boolean =>
  identity.validator !== undefined || connection.direction === "outbound";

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
  /** Since the last dial, or since we are alone. */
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
