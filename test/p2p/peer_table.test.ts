/** Two connections of one process, where the other end may know nothing of the first any more. Links are stand-ins that answer pings, or do not. */

import type { Connection } from "@libp2p/interface";
import t from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import type { DirectLink } from "../../p2p/links/direct_link.ts";
import { createPeer, createPeerTable } from "../../p2p/peers/peer_table.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";

const IDENTITY = { validator: ValidatorIndex.of(1), builder: undefined, session: "a1" };
const COMES_BACK = { key: "one" as PeerKey, identity: IDENTITY, isOutbound: false };

/** Validator 0 has dialed validator 1. */
function linkedTable({ isAlive }: { readonly isAlive: boolean }) {
  const clock = { nowMs: 1_000 };
  const table = createPeerTable({ self: ValidatorIndex.of(0), limits: NETWORK_LIMITS, isBuilder: () => false, nowMs: () => clock.nowMs });
  const connection = { status: "open", direction: "outbound", remotePeer: { toString: () => "one" } } as unknown as Connection;
  const peer = createPeer({ connection, identity: IDENTITY, linkRole: undefined, limits: NETWORK_LIMITS, nowMs: clock.nowMs });
  const link = { answeredMs: Number.NEGATIVE_INFINITY, queuePing: () => (link.answeredMs = isAlive ? clock.nowMs : link.answeredMs) };
  peer.link = link as unknown as DirectLink;
  table.add(peer);
  return { table, clock };
}

t.test("createPeerTable: one process dials back, the connection that the lower index dialed stays while it answers", async (t) => {
  const { table, clock } = linkedTable({ isAlive: true });
  for (let attempt = 0; attempt < 6; attempt++) {
    t.equal(table.check(COMES_BACK), "duplicate");
    clock.nowMs += NETWORK_LIMITS.takeoverMs;
  }
});

t.test("createPeerTable: one process dials back, a connection that it has lost is replaced after takeoverMs", async (t) => {
  const { table, clock } = linkedTable({ isAlive: false });
  t.equal(table.check(COMES_BACK), "duplicate");
  clock.nowMs += NETWORK_LIMITS.takeoverMs - 1;
  t.equal(table.check(COMES_BACK), "duplicate");
  clock.nowMs += 1;
  t.equal(table.check(COMES_BACK), undefined);
});
