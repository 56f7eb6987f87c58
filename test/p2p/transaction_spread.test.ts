/** Which way a batch of transactions takes: each peer gets it once, over its link if it has one. */

import t from "tap";
import type { Gossip } from "../../p2p/gossip/gossip.ts";
import { createTransactionSpread } from "../../p2p/gossip/transaction_spread.ts";
import { createFrameQueue, type FrameQueue } from "../../p2p/links/frame_queue.ts";
import type { Peer, PeerTable } from "../../p2p/peers/peer_table.ts";
import { ValidatorIndex } from "../../types/ids.ts";

const QUEUE_BYTES_MAX = 8_000;

interface FakePeer {
  readonly validator: number | undefined;
  readonly hasLink: boolean;
  readonly isDeaf?: boolean;
}

function fixture(options: { readonly peers: readonly FakePeer[]; readonly isGoingAround?: boolean; readonly isFullNode?: boolean }) {
  const clock = { ms: 0 };
  const queues: FrameQueue[] = [];
  const gossiped: number[] = [];
  const peers = options.peers.map(({ validator, hasLink, isDeaf = false }) => {
    const queue = createFrameQueue({ bytesMax: QUEUE_BYTES_MAX, framesMax: 100 });
    queues.push(queue);
    const link = hasLink ? { queue, queueFrame: queue.push, batches: { isOpen: false, bytes: 0 } } : undefined;
    const identity = { validator: validator === undefined ? undefined : ValidatorIndex.of(validator) };
    return { identity, link, isDeaf, connection: { direction: "inbound" } } as unknown as Peer & FakePeer;
  });
  const gossip: Pick<Gossip, "subscribers" | "send" | "isCongested"> = {
    subscribers: () => peers.filter(({ isDeaf }) => !isDeaf),
    send: (to) => gossiped.push(...to.map((peer) => peers.indexOf(peer))),
    isCongested: false,
  };
  const spread = createTransactionSpread({
    peers: { all: peers, count: peers.length } as unknown as PeerTable,
    gossip,
    links: () => ({ noteBatch: () => undefined }),
    statuses: () => ({ isGoingAround: options.isGoingAround ?? false }),
    self: options.isFullNode === true ? undefined : ValidatorIndex.of(0),
    nowMs: () => clock.ms,
    limits: { queueBytesMax: QUEUE_BYTES_MAX, fullNodeTransactionBytesPerSecond: 250 },
  });
  return { spread, clock, queued: () => queues.map(({ count }) => count), gossiped };
}

const BATCH = [new Uint8Array(100)];
const LINKED: readonly FakePeer[] = [1, 2, 3].map((validator) => ({ validator, hasLink: true }));

t.test("createTransactionSpread: among linked validators each gets the batch once, and gossip stays silent", async (t) => {
  const { spread, queued, gossiped } = fixture({ peers: LINKED });
  spread.publish(BATCH);
  t.same(queued(), [1, 1, 1]);
  t.same(gossiped, []);
});

t.test("E30: createTransactionSpread: a full node that does not listen changes nothing for the validators", async (t) => {
  const { spread, queued, gossiped } = fixture({ peers: [...LINKED, { validator: undefined, hasLink: false, isDeaf: true }] });
  spread.publish(BATCH);
  t.same([queued(), gossiped], [[1, 1, 1, 0], []]);
});

const LISTENER: FakePeer = { validator: undefined, hasLink: false };

const WAYS: readonly (readonly [string, Parameters<typeof fixture>[0], readonly number[], readonly number[]])[] = [
  ["a full node listens, it alone gets gossip", { peers: [...LINKED, LISTENER] }, [1, 1, 1, 0], [3]],
  ["a builder lacks one link", { peers: [...LINKED.slice(1), { validator: 1, hasLink: false }], isFullNode: true }, [1, 1, 0], [2]],
  ["around a missing link, all get gossip", { peers: [...LINKED, LISTENER], isGoingAround: true }, [0, 0, 0, 0], [0, 1, 2, 3]],
];

for (const [name, options, byLink, byGossip] of WAYS) {
  t.test(`FN1: createTransactionSpread: ${name}`, async (t) => {
    const { spread, queued, gossiped } = fixture(options);
    spread.publish(BATCH);
    t.same([queued(), gossiped], [byLink, byGossip]);
  });
}

t.test("FN4: createTransactionSpread: builders that read nothing do not hold back a validator's batches", async (t) => {
  const builder: FakePeer = { validator: undefined, hasLink: true };
  const { spread } = fixture({ peers: [{ validator: 1, hasLink: false }, builder, builder] });
  for (let batch = 0; batch < 12; batch++) spread.publish(BATCH);
  t.equal(spread.isCongested, false);
});

t.test("createTransactionSpread: congested when most links hold an eighth of their bound", async (t) => {
  const { spread } = fixture({ peers: [...LINKED, LISTENER, LISTENER, LISTENER] });
  t.equal(spread.isCongested, false);
  for (let batch = 0; batch < 12; batch++) spread.publish(BATCH);
  t.equal(spread.isCongested, true);
});

t.test(
  "createTransactionSpread: a full node has sent what is taken from it in a second, congested until it has earned more; a validator is not",
  async (t) => {
    const { spread, clock } = fixture({ peers: LINKED, isFullNode: true });
    for (const isCongested of [false, false, false, true]) {
      t.equal(spread.isCongested, isCongested);
      spread.publish(BATCH);
    }
    clock.ms = 600;
    t.equal(spread.isCongested, true);
    clock.ms = 601;
    t.equal(spread.isCongested, false);
    const validator = fixture({ peers: LINKED }).spread;
    for (let count = 0; count < 5; count++) validator.publish(BATCH);
    t.equal(validator.isCongested, false);
  },
);
