/** Whom a validator asks that is behind. Claims are free: who claims most must not be the only one who is asked. */

import t from "tap";
import { createSyncPeers, STATUSES_MAX, type SyncPeers } from "../../../../engine/replica/blocks/sync_peers.ts";
import { Epoch, Height, View, ZERO_HASH } from "../../../../types/ids.ts";
import type { PeerKey } from "../../../../types/sender.ts";

const PAUSE_MS = 100;
const peer = (name: number): PeerKey => `peer ${name}` as PeerKey;
const claim = (finalHeight: number, oldestHeight = 1) => ({
  epoch: Epoch.ZERO,
  view: View.ZERO,
  finalHeight: Height.of(finalHeight),
  finalHash: ZERO_HASH,
  oldestHeight: Height.of(oldestHeight),
});

function peersWith(claims: readonly number[]): SyncPeers {
  const peers = createSyncPeers({ pauseMs: PAUSE_MS });
  for (const [index, height] of claims.entries()) peers.noteStatus(peer(index), claim(height));
  return peers;
}

t.test("createSyncPeers: each who claims the height comes first in turn, and nobody who has pruned it", async (t) => {
  const peers = peersWith([10, 20, 30]);
  peers.noteStatus(peer(3), claim(40, 25));
  t.equal(peers.claimedHeight(0), 40);
  const firsts = [1, 2, 3, 4].map(() => peers.candidates(Height.of(5), 0)[0]);
  t.same(firsts, [peer(0), peer(1), peer(2), peer(0)]);
  t.equal(peers.candidates(Height.of(15), 0).length, 2, "who is not there yet is not asked");
  peers.forget(peer(3));
  t.equal(peers.claimedHeight(0), 30);
});

t.test("createSyncPeers: who comes again has its turn after those who waited", async (t) => {
  const peers = peersWith([10, 10, 10]);
  for (const first of [0, 1, 2]) t.equal(peers.candidates(Height.of(5), 0)[0], peer(first));
  peers.forget(peer(2));
  peers.noteStatus(peer(2), claim(10));
  t.same(peers.candidates(Height.of(5), 0), [peer(0), peer(1), peer(2)]);
});

t.test("createSyncPeers: more than a third claims more than we have, or fewer, who may all lie", async (t) => {
  t.equal(peersWith([2 ** 40, 2 ** 40, 2 ** 40, 100, 100, 100, 100, 100, 100]).isPassed(Height.of(100)), false);
  t.equal(peersWith([101, 100, 102]).isPassed(Height.of(100)), true);
  t.equal(peersWith([101]).isPassed(Height.of(100)), true);
  t.equal(peersWith([]).isPassed(Height.of(100)), false);
});

t.test("R7: createSyncPeers: a third claims a huge height and never answers, the others are asked first from then on", async (t) => {
  const peers = peersWith([2 ** 40, 2 ** 40, 2 ** 40, 100, 100, 100, 100, 100, 100]);
  const liars = new Set([peer(0), peer(1), peer(2)]);
  let nowMs = 0;
  for (const asked of peers.candidates(Height.of(50), nowMs).slice(0, 3)) if (liars.has(asked)) peers.noteFailure(asked, nowMs);
  for (let round = 0; round < 20; round++) {
    const [first] = peers.candidates(Height.of(50), nowMs);
    t.notOk(liars.has(first as PeerKey), `round ${round}`);
    nowMs += PAUSE_MS;
    // Their statuses go on claiming.
    for (const liar of liars) peers.noteStatus(liar, claim(2 ** 40));
  }
  t.equal(peers.candidates(Height.of(50), nowMs).length, 9, "and they are still asked when nobody else helps");
});

t.test("createSyncPeers: the only one who claims a height does not answer, anybody is asked before it has its turn again", async (t) => {
  const peers = peersWith([10, 10, 2 ** 40]);
  t.same(peers.candidates(Height.of(11), 0), [peer(2)]);
  peers.noteFailure(peer(2), 0);
  t.same(peers.candidates(Height.of(11), 2 * PAUSE_MS - 1), []);
  t.same(peers.candidates(Height.of(11), 2 * PAUSE_MS), [peer(2)]);
});

t.test("createSyncPeers: who fails is not believed for a while, longer each time, until it answers", async (t) => {
  const peers = peersWith([100, 2 ** 40]);
  const heights = (nowMs: number) => Number(peers.claimedHeight(nowMs));
  peers.noteFailure(peer(1), 0);
  t.same([heights(2 * PAUSE_MS - 1), heights(2 * PAUSE_MS)], [100, 2 ** 40]);
  peers.noteFailure(peer(1), 0);
  t.same([heights(4 * PAUSE_MS - 1), heights(4 * PAUSE_MS)], [100, 2 ** 40]);
  for (let index = 0; index < 100; index++) peers.noteFailure(peer(1), 0);
  t.same([heights(60_000 - 1), heights(60_000)], [100, 2 ** 40], "never for more than a minute");
  peers.noteResponse(peer(1));
  t.equal(heights(0), 2 ** 40);
});

t.test("createSyncPeers: statuses are bounded, the oldest is forgotten", async (t) => {
  const peers = peersWith(Array.from({ length: STATUSES_MAX + 10 }, () => 1));
  const asked = peers.candidates(Height.of(1), 0);
  t.equal(asked.length, STATUSES_MAX);
  t.notOk(asked.includes(peer(0)));
});
