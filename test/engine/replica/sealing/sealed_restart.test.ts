/** Lanes rest on what recent blocks listed and ordered: whoever restarts, or falls behind, must come to the same lanes as all others. */

import t from "tap";
import { createLanes, LANE_MEMORY_BLOCKS, type LaneBlock } from "../../../../engine/replica/sealing/lanes.ts";
import { type BlockHeader, PLAIN_BLOCK } from "../../../../types/blocks/block.ts";
import { type BlockHash, Epoch, Height, type TransactionHash, ValidatorIndex, View } from "../../../../types/ids.ts";
import { LISTED_BLOCKS_MAX, SEALED_EXPIRY_HEIGHTS_MAX } from "../../../../types/limits.ts";
import { LATEST_RULES } from "../../../../types/protocol_rules.ts";
import { changesOf } from "../../../../types/revisions.ts";
import type { ListEntry } from "../../../../types/sealing/envelope.ts";
import type { InclusionList } from "../../../../types/sealing/inclusion_list.ts";
import { disagreements } from "../../../support/cluster.ts";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

for (const seed of [3, 4, 14]) {
  t.test(`SL2: validators restart in turn with blocks under way, lanes stay the same everywhere (seed ${seed})`, async (t) => {
    const cluster = createSealedCluster({ count: 4, seed, delayMs: [1, 15] });
    cluster.generateKey();
    for (let index = 0; index < 80; index++) {
      cluster.submitSealed(index % 4, index % 8);
      cluster.run({ forMs: 10 });
      if (index % 10 !== 5) continue;
      const restarted = (index * 7 + seed) % 4;
      cluster.crash(restarted);
      cluster.restart(restarted);
    }
    cluster.run({ forMs: 5_000 });
    t.notOk(cluster.nodes.some(({ replica }) => replica.status.hasDiverged));
    t.same(
      cluster.nodes.map(({ replica }) => replica.status.sealing?.waiting),
      [0, 0, 0, 0],
      "everything is ordered",
    );
    const blamed = cluster.nodes.flatMap(({ effects }) => effects.filter((effect) => effect.type === "penalize"));
    t.same(
      blamed.filter(({ reason }) => reason === "invalidBlock"),
      [],
      "nobody is blamed for its block",
    );
    t.same(disagreements(cluster.nodes), []);
  });
}

t.test("SL2: all start again at once, the first leader gets its lists with the links, and no view is lost", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1 });
  cluster.generateKey();
  cluster.run({ forMs: 3_000 });
  for (const { index } of cluster.nodes) cluster.crash(index);
  // What they send before there are links is lost.
  cluster.filter = () => false;
  for (const { index } of cluster.nodes) cluster.restart(index);
  cluster.run({ forMs: 1 });
  cluster.filter = undefined;
  const [before] = cluster.nodes.map(({ replica }) => replica.status);
  const isFinal = (): boolean => cluster.nodes.every(({ replica }) => replica.status.executedHeight > (before?.executedHeight ?? 0));
  t.ok(cluster.run({ forMs: 10_000, until: isFinal }));
  t.equal(cluster.nodes[0]?.replica.status.view, (before?.view ?? 0) + 1);
});

const hashOf = (height: number): BlockHash => height.toString(16).padStart(64, "0") as BlockHash;
const ID = "ab".repeat(32) as TransactionHash;
const ENTRY: ListEntry = { id: ID, expiryHeight: Height.of(4_000), feeClass: 5, sizeClass: 0 };
/** Ranks before it at equal age. */
const RIVAL: ListEntry = { ...ENTRY, id: "00".repeat(32) as TransactionHash };
const LIST = { epoch: Epoch.ZERO, view: View.ZERO, sequence: 1, validator: ValidatorIndex.of(0), signature: new Uint8Array(64) };
const listOf = (entries: readonly ListEntry[]): InclusionList => ({ ...LIST, entries });

/** A block that lists `entries`, and orders them or not. */
function blockAt(height: number, entries: readonly ListEntry[], isOrdered: boolean): LaneBlock {
  const header = { ...PLAIN_BLOCK, height: Height.of(height), parentHash: hashOf(height - 1) } as BlockHeader;
  return { blockHash: hashOf(height), header, ids: isOrdered ? entries.map(({ id }) => id) : [], lists: [listOf(entries)] };
}

t.test("LN6: an id that is listed on after it was ordered has the same age after a restart", async (t) => {
  const orderedAt = 40;
  // From this parent on the ordering is forgotten, so a list that claims a later expiry makes the id a candidate again.
  const forgottenAt = orderedAt + SEALED_EXPIRY_HEIGHTS_MAX;
  const compared = [orderedAt, ...[-1, 0, 1, 2, LISTED_BLOCKS_MAX - 1, LISTED_BLOCKS_MAX, 100].map((later) => forgottenAt + later)];
  const chain: LaneBlock[] = [];
  const live = createLanes({ threshold: 2, executed: [], head: hashOf(0) });
  for (let height = 1; height <= Math.max(...compared); height++) {
    const [entry, conflicting] = [ENTRY, RIVAL].map((each) => ({ ...each, expiryHeight: Height.of(height + 10) }));
    const block = blockAt(height, height < orderedAt ? [] : [entry], height === orderedAt);
    chain.push(block);
    live.note(block);
    live.execute(block.blockHash);
    if (!compared.includes(height)) continue;
    const restarted = createLanes({ threshold: 2, executed: chain.slice(-LANE_MEMORY_BLOCKS), head: block.blockHash });
    // Rules 1 break ties by id.
    const child = { height: Height.of(height + 1), rules: 1, lists: [listOf([entry, conflicting])] };
    const wanted = height < forgottenAt ? [conflicting] : height === forgottenAt ? [conflicting, entry] : [entry, conflicting];
    for (const lanes of [live, restarted]) t.same(lanes.laneOver(block.blockHash, child).lane, wanted, `over ${height}`);
    // Behind 512 entries of a higher fee class it is left over, which shows its age.
    const higherFee = Array.from({ length: 512 }, (_, index) => ({ ...entry, id: hashOf(10_000 + index), feeClass: 6 }));
    const crowded = { ...child, lists: [listOf([...higherFee, entry])], changes: changesOf(1) };
    const since = height < forgottenAt ? undefined : Math.max(forgottenAt + 1, height + 2 - LISTED_BLOCKS_MAX);
    for (const lanes of [live, restarted]) t.equal(lanes.laneOver(block.blockHash, crowded).leftovers.get(ID), since);
  }
  t.ok(chain.length > LANE_MEMORY_BLOCKS);
  t.equal(live.count, LISTED_BLOCKS_MAX);
});

t.test("GW7: with priced work a lane has 512 transactions, and the others stay listed", async (t) => {
  const lanes = createLanes({ threshold: 2, executed: [], head: hashOf(0) });
  const entries = Array.from({ length: 600 }, (_, index) => ({ ...ENTRY, id: hashOf(1_000 + index), expiryHeight: Height.of(9) }));
  const child = { height: Height.of(1), rules: LATEST_RULES, lists: [listOf(entries)] };
  const [old, priced] = [0, 1].map((revision) => lanes.laneOver(hashOf(0), { ...child, changes: changesOf(revision) }));
  t.same([old.lane.length, priced.lane, priced.leftovers.size], [600, old.lane.slice(0, 512), 88]);
});

t.test("GW20: a larger ciphertext takes up to 8 of the lane's entries from revision 5, and up to 17 from revision 6", async (t) => {
  function lengthsOf(sizeClass) {
    const lanes = createLanes({ threshold: 2, executed: [], head: hashOf(0) });
    const entries = Array.from({ length: 600 }, (_, at) => ({ ...ENTRY, sizeClass, id: hashOf(1_000 + at), expiryHeight: Height.of(9) }));
    const child = { height: Height.of(1), rules: LATEST_RULES, lists: [listOf(entries)] };
    return [4, 5, 6].map((revision) => lanes.laneOver(hashOf(0), { ...child, changes: changesOf(revision) }).lane.length).join(" ");
  }
  t.same([0, 1, 2, 3, 4].map(lengthsOf), ["512 512 512", "512 256 256", "512 128 128", "512 64 64", "512 64 64"]);
  t.same([6, 7, 8].map(lengthsOf), ["249 64 64", "126 64 56", "63 63 30"]);
});

t.test("a block whose parent is not known yet, as after a restart, counts once the parent is known", async (t) => {
  const [first, second, third] = [blockAt(1, [], false), blockAt(2, [ENTRY], true), blockAt(3, [], false)];
  const lanes = createLanes({ threshold: 2, executed: [], head: hashOf(0) });
  lanes.note(third);
  lanes.note(second);
  t.equal(lanes.count, 0);
  lanes.note(first);
  t.equal(lanes.count, 3);
  t.ok(lanes.isOrdered(third.blockHash, ID));
});
