/** E25 for a node that executes every block. Two runs with the same keys and genesis are two chains, each certified throughout: the second stands for what somebody
 *  has made of old keys. */

import t from "tap";
import type { HashedHeader } from "../../../../engine/replica/blocks/catch_up_state.ts";
import { createCheckpointWalk } from "../../../../engine/replica/blocks/checkpoint.ts";
import type { Checkpoint } from "../../../../engine/replica/state_sync/interface.ts";
import { replaceFirst } from "../../../../simulator/epochs/staging.ts";
import { assert } from "../../../../types/assert.ts";
import { type BlockHash, Height, ValidatorIndex } from "../../../../types/ids.ts";
import { PAGE_HEADERS_MAX } from "../../../../types/limits.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import { header } from "../../../conformance/samples.ts";
import { type Cluster, clusterAfter, createTestOracle, peerAt } from "./follower.ts";

const STORY = { name: "two-chains", about: "", seats: 4, nodes: 5, epochs: 1, play: replaceFirst } as const;
const [chain, forgery] = [clusterAfter(STORY), clusterAfter({ ...STORY, transferMs: 23 })];
const [honest, forger] = [peerAt(chain, 1), peerAt(forgery, 1)];
const storeOf = ({ nodes }: Cluster) => (nodes[1] as Cluster["nodes"][number]).disk.store;
const { finalHeight } = storeOf(chain);
const closingHeight = storeOf(chain).boundary(chain.fixture.domain.epoch)?.closing.height ?? Height.ZERO;
const DAY_MS = 86_400_000;

function checkpointAt(height: number, of = chain): Checkpoint {
  const hash = storeOf(of).finality(Height.of(height))?.blockHash;
  assert(hash !== undefined, "the height is final");
  return { height: Height.of(height), hash };
}

const checkpoint = checkpointAt(finalHeight - 1);

t.test("E25: without a checkpoint, whoever is heard first is followed", async (t) => {
  const { replica, listen } = createTestOracle(chain, { node: 4, peers: { forger } });
  listen(3);
  t.equal(replica.status.executedHash, checkpointAt(storeOf(forgery).finalHeight, forgery).hash);
  t.not(checkpointAt(closingHeight, forgery).hash, checkpointAt(closingHeight).hash, "which is another chain");
});

t.test("E25: below a checkpoint no block of another chain is executed, however it is certified and shown", async (t) => {
  const { replica, listen, take } = createTestOracle(chain, { node: 4, peers: { forger }, config: { checkpoint } });
  listen(3);
  const from = { type: "validator", validator: ValidatorIndex.of(1), peer: "forger" as PeerKey } as const;
  for (const height of [1, 2, 3]) {
    const certificate = storeOf(forgery).finality(Height.of(height))?.certificate;
    if (certificate !== undefined) take({ type: "certificate", from, certificate });
  }
  t.match(replica.status, { finalHeight: 0, executedHeight: 0, isCatchingUp: true, obstacle: "checkpointAwaited" });
});

t.test(
  "E25: beside a peer on another chain, the chain of the checkpoint is followed over its boundary, and that peer is blamed",
  async (t) => {
    for (const height of [closingHeight - 2, closingHeight, finalHeight - 1]) {
      const { replica, listen, blamed } = createTestOracle(chain, {
        node: 4,
        peers: { forger, honest },
        config: { checkpoint: checkpointAt(height) },
      });
      listen(20);
      t.match(replica.status, { executedHash: checkpointAt(finalHeight).hash, obstacle: undefined }, `at height ${height}`);
      t.same(new Set(blamed), new Set(["forger"]));
    }
  },
);

t.test("E25: a peer that shows certificates of another chain and keeps its headers back costs time alone", async (t) => {
  const serve: typeof forger.serve = (request) =>
    request.type === "headers" && request.last !== undefined
      ? { type: "headers", headers: [], certificate: undefined }
      : forger.serve(request);
  const { replica, listen, blamed } = createTestOracle(chain, {
    node: 4,
    peers: { forger: { ...forger, serve }, honest },
    config: { checkpoint },
  });
  listen(20);
  t.equal(replica.status.executedHash, checkpointAt(finalHeight).hash);
  t.notOk(blamed.includes("honest" as PeerKey));
});

t.test("E25: a mistyped checkpoint lets nothing through, and nobody is blamed", async (t) => {
  for (const mistyped of [
    { ...checkpoint, hash: "ab".repeat(32) as BlockHash },
    { ...checkpoint, height: finalHeight },
  ]) {
    const { replica, listen, blamed } = createTestOracle(chain, { node: 4, peers: { honest }, config: { checkpoint: mistyped } });
    listen(5);
    t.match(replica.status, { executedHeight: 0, obstacle: "checkpointAwaited" });
    t.same(blamed, []);
  }
});

t.test("E25: an epoch that ended more than ten days ago is left only below a checkpoint, or on purpose", async (t) => {
  const rows = [
    { days: 9, checkpoint: undefined, epoch: 1, obstacle: undefined },
    { days: 11, checkpoint: undefined, epoch: 0, obstacle: "checkpointNeeded" },
    { days: 11, checkpoint: checkpointAt(closingHeight - 1), epoch: 0, obstacle: "checkpointNeeded" },
    { days: 11, checkpoint: checkpointAt(closingHeight), epoch: 1, obstacle: undefined },
    { days: 11, checkpoint: "genesis", epoch: 1, obstacle: undefined },
  ] as const;
  for (const { days, checkpoint, epoch, obstacle } of rows) {
    const { replica, listen, blamed } = createTestOracle(chain, {
      node: 4,
      peers: { honest },
      config: { checkpoint },
      afterMs: days * DAY_MS,
    });
    listen(5);
    const { status } = replica;
    t.same([status.epoch, status.obstacle, status.isCatchingUp, blamed], [epoch, obstacle, obstacle !== undefined, []]);
  }
});

t.test("E25: createCheckpointWalk: the long way down is gone once, whether pages are full or short", async (t) => {
  const hashOf = (height: number): BlockHash => height.toString(16).padStart(64, "0") as BlockHash;
  const blockAt = (height: number): HashedHeader => ({
    blockHash: hashOf(height),
    header: { ...header, height: Height.of(height), parentHash: hashOf(height - 1) },
  });
  const top = 10 * PAGE_HEADERS_MAX;
  for (const pageLength of [PAGE_HEADERS_MAX, 100]) {
    const walk = createCheckpointWalk({ height: Height.of(top), hash: hashOf(top) });
    let served = 0;
    function verdictOf(block: HashedHeader): string {
      for (let result = walk.check([block], header.timeMs); ; result = walk.check([block], header.timeMs)) {
        if (walk.wanted === undefined) return result;
        const last = Number.parseInt(walk.wanted.last, 16);
        const length = Math.min(pageLength, last - walk.wanted.fromHeight + 1);
        served += length;
        assert(walk.follow(Array.from({ length }, (_, index) => blockAt(last - index))), "the page is the one that was wanted");
      }
    }
    t.equal(verdictOf({ ...blockAt(5_000), blockHash: hashOf(1) }), "foreign");
    const heights = Array.from({ length: 10 }, (_, page) => page * PAGE_HEADERS_MAX + 700);
    t.same(new Set(heights.map((height) => verdictOf(blockAt(height)))), new Set(["right"]));
    t.ok(served <= 2 * top, `${served} headers`);
  }
});
