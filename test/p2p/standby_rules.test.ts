/** What a validator does for its peers' standbys, with a clock that the test moves. */

import t from "tap";
import { NETWORK_LIMITS as limits } from "../../p2p/limits.ts";
import { createPeer, createPeerTable } from "../../p2p/peers/peer_table.ts";
import { createWarmSlots } from "../../p2p/standby/warm_slots.ts";

const connectionFrom = (source: string) => ({
  status: "open",
  remotePeer: source,
  remoteAddr: { getComponents: () => [{ value: source }] },
  abort() {
    this.status = "aborted";
  },
});

const candidateOf = (session: string) => ({ key: session, identity: { validator: 0, session }, isOutbound: false });

function linkedTable() {
  const state = { nowMs: 0, isAnswering: true };
  const table = createPeerTable({ self: 1, limits, isBuilder: () => false, nowMs: () => state.nowMs });
  const connection = connectionFrom("old");
  const holder = createPeer({ connection, identity: candidateOf("old").identity, linkRole: "peerValidator", limits, nowMs: 0 });
  const queuePing = () => state.isAnswering && Object.assign(holder.link, { lastSeenMs: state.nowMs, answeredMs: state.nowMs });
  holder.link = { isUp: true, lastSeenMs: 0, answeredMs: -1, queuePing };
  table.add(holder);
  function checkAt(nowMs: number, session = "new") {
    state.nowMs = nowMs;
    return table.check(candidateOf(session));
  }
  return { state, table, connection, checkAt };
}

t.test("SB3: the 2 s count from the first ping of a quiet link that got no answer", async (t) => {
  const { state, table, checkAt } = linkedTable();
  for (; state.nowMs < 6_500; state.nowMs += 250) {
    state.isAnswering = state.nowMs < 5_000;
    table.pingQuietLinks();
  }
  t.equal(table.isChallengeOpen(candidateOf("new").identity), true);
  t.strictSame([checkAt(6_999), checkAt(7_000)], ["duplicate", undefined]);
  t.equal(table.isChallengeOpen(candidateOf("new").identity), false);
});

t.test("SB3: a ping that was answered long ago shortens no challenge", async (t) => {
  const { state, table, checkAt } = linkedTable();
  state.nowMs = 1_000;
  table.pingQuietLinks();
  state.isAnswering = false;
  t.strictSame([checkAt(5_000), checkAt(6_999), checkAt(7_000)], ["duplicate", "duplicate", undefined]);
});

t.test("SB4: after 10 s of refusals the holder's connection is closed, and for 10 s only the holder may return", async (t) => {
  const { connection, checkAt } = linkedTable();
  t.same([checkAt(0), checkAt(9_999), connection.status], ["twoNodesOneKey", "twoNodesOneKey", "open"]);
  t.same([checkAt(10_000), connection.status], ["twoNodesOneKey", "aborted"]);
  t.strictSame([checkAt(19_999), checkAt(19_999, "old"), checkAt(20_000)], ["duplicate", undefined, undefined]);
  connection.status = "open";
  t.same([checkAt(60_000), connection.status], ["twoNodesOneKey", "open"], "a holder that has returned is not asked again");
});

t.test("SB4: a duplicate node that is restarted again and again costs the holder nothing", async (t) => {
  const { connection, checkAt } = linkedTable();
  for (let start = 0; start < 10; start++) checkAt(start * 5_000, `start ${start}`);
  t.equal(connection.status, "open");
});

t.test("SB2: one address cannot take all warm slots", async (t) => {
  const slots = createWarmSlots({ ...limits, inboundSocketsMax: 8 });
  t.teardown(slots.stop);
  const connections = ["a", "a", "a", "b"].map(connectionFrom);
  for (const connection of [...connections, connections[3]]) slots.keep(connection);
  t.same(
    connections.map(({ status }) => status),
    ["aborted", "open", "aborted", "open"],
  );
  t.equal(slots.count, 2);
});
