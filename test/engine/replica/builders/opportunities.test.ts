/** What a builder learns from a proposal that its replica has not stepped. The observer, node 4, gets no proposals or certificates. */

import t from "tap";
import { hashHeader } from "../../../../crypto/hashes.ts";
import { supersedes } from "../../../../engine/builder/opportunity.ts";
import { UNPROCESSED_BLOCKS_MAX } from "../../../../engine/replica/builders/opportunities.ts";
import { assert } from "../../../../types/assert.ts";
import type { BlockHeader, Proposal } from "../../../../types/blocks/block.ts";
import type { Opportunity } from "../../../../types/blocks/building.ts";
import { type BlockHash, Epoch, Height, type TransactionHash, ValidatorIndex, View } from "../../../../types/ids.ts";
import { BOND, BUILDER, createBuiltCluster } from "../../../support/built_cluster.ts";
import type { ClusterNode } from "../../../support/cluster.ts";
import { userOf } from "../../../support/sealed_cluster.ts";

const consensus = { deltaMsMin: 50, deltaMsMax: 2_000, heartbeatMs: 10_000, proposeDelayMs: 0, resendMs: 300, commonHeightsApart: 4_096 };
const cluster = createBuiltCluster({ count: 4, observers: 1, seed: 120, delayMs: [2, 2], config: { consensus } });
cluster.generateKey();
cluster.registerBuilder();
cluster.run({ forMs: 2_000 });
const nodeAt = (index: number): ClusterNode => cluster.nodes[index] as ClusterNode;
const { replica } = nodeAt(4);
cluster.filter = ({ to, kind }) => to !== 4 || kind === "transactions";

const proposals: Proposal[] = [];
cluster.intercept = (node, effect) => {
  if (effect.type === "signProposal") {
    const { header, transactionHashes, lists, bid, justification } = effect;
    proposals.push(cluster.signProposal(node, { header, transactionHashes, lists, bid, ...justification }));
  }
  return false;
};
/** One transaction for each block. The builder builds the first block, and the last transaction is in none. */
const hashes = Array.from({ length: UNPROCESSED_BLOCKS_MAX + 1 }, (_, index) => {
  const bytes = cluster.transfer(1);
  if (index === 0) {
    const { opportunity, material } = cluster.opportunityAt(nodeAt(0));
    const parsed = replica.parse(bytes);
    assert(parsed.ok, "a transfer parses");
    cluster.push(nodeAt(opportunity.leader), cluster.bid({ opportunity, material, value: 5n, tail: [parsed.transaction] }));
  }
  const hash = cluster.submit(0, bytes);
  cluster.run({ forMs: 40 });
  return hash;
});
const [first] = proposals;
assert(first !== undefined && proposals.length === hashes.length, "each transaction has a block");

t.test("T6: opportunityAfter follows a bounded chain of proposals, and materialFor leaves out what they carry and promise", async (t) => {
  let current: Opportunity | undefined;
  for (const [index, proposal] of proposals.slice(0, UNPROCESSED_BLOCKS_MAX).entries()) {
    current = replica.opportunityAfter(proposal, current);
    const next = proposals[index + 1]?.header;
    t.match(current, { height: next?.height, parentHash: next?.parentHash, view: next?.view, leader: next?.proposer });
    t.equal(replica.opportunityAfter(proposal, current), undefined, "a copy is no news");
    const material = current && replica.materialFor(userOf(BUILDER), current);
    t.strictSame(
      [material?.transactions.map(({ hash }) => hash), material?.spendable, material?.ancestorBids],
      [hashes.slice(index + 1), BOND - 5n, [first.header.bidHash]],
    );
  }
  t.equal(replica.opportunityAfter(proposals.at(-1) as Proposal, current), undefined, "too far ahead of the replica");
  t.equal(replica.opportunityAfter(proposals[1] as Proposal, undefined), undefined, "an unknown parent");
});

t.test("T6: opportunityAfter ignores what the view's leader has not signed for the next block", async (t) => {
  const { header } = first;
  const other = ValidatorIndex.of((header.proposer + 1) % 4);
  const signed = (change: Partial<BlockHeader>): Proposal =>
    cluster.signProposal(nodeAt(change.proposer ?? header.proposer), { ...first, header: { ...header, ...change } });
  const cases: Readonly<Record<string, Proposal>> = {
    "a forged signature": cluster.signProposal(nodeAt(other), first),
    "another proposer": signed({ proposer: other }),
    "the leader's next turn": signed({ view: View.plus(header.view, 4) }),
    "the highest view": signed({ view: View.of(Number.MAX_SAFE_INTEGER) }),
    "another height": signed({ height: Height.next(header.height) }),
    "another epoch": signed({ epoch: Epoch.next(header.epoch) }),
    "other transactions": { ...first, transactionHashes: [hashes[1] as TransactionHash] },
    "no bid": { ...first, bid: undefined },
  };
  t.ok(replica.opportunityAfter(signed({}), undefined));
  for (const [name, proposal] of Object.entries(cases)) t.equal(replica.opportunityAfter(proposal, undefined), undefined, name);
});

t.test("T6: materialFor counts a proposal once after the replica has processed it", async (t) => {
  const opportunity = replica.opportunityAfter(first, undefined);
  assert(opportunity !== undefined, "the first proposal is an opportunity");
  const before = replica.materialFor(userOf(BUILDER), opportunity);
  cluster.inject(nodeAt(4), { type: "proposal", from: cluster.senderOf(nodeAt(first.header.proposer)), proposal: first });
  t.ok(cluster.run({ forMs: 20, until: () => replica.heldBlock(hashHeader(first.header)) !== undefined }));
  t.strictSame(replica.materialFor(userOf(BUILDER), opportunity), before);
});

t.test("T6: supersedes: the replica's late notices do not turn a builder back", async (t) => {
  const at = (view: number, parent = "a", leader = 0): Opportunity => ({
    height: Height.of(5),
    parentHash: parent as BlockHash,
    view: View.of(view),
    leader: ValidatorIndex.of(leader),
  });
  const early = { ...at(7), unprocessed: [] };
  t.same(
    [at(6, "b"), at(7), at(7, "b"), at(7, "a", 1), at(8)].map((next) => supersedes(next, early)),
    [false, false, true, true, true],
  );
  t.same([supersedes(at(6), at(7)), supersedes(at(6), undefined)], [true, true]);
});
