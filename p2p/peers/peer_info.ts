/** What a node reports about a peer to its operator and its clients. */

import { Signers } from "../../types/votes/validator_set.ts";
import type { PeerInfo } from "../interface.ts";
import { isPeerClosed } from "../transport/private_addresses.ts";
import type { Peer } from "./peer_table.ts";

export function peerInfoOf(peer: Peer, measured: Pick<PeerInfo, "score" | "clockAheadMs">): PeerInfo {
  const { key, identity, link, connection, status, links } = peer;
  return {
    peer: key,
    validator: identity.validator,
    builder: identity.builder,
    isLinked: link?.isUp === true,
    addresses: isPeerClosed(connection) ? [] : [connection.remoteAddr.toString()],
    roundTripMs: link?.roundTripMs,
    ...measured,
    queuedBytes: link === undefined ? 0 : link.queue.bytes + link.batches.bytes,
    status,
    links: links && Signers.indices(links),
  };
}
