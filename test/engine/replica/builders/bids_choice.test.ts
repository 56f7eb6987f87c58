/** Which bids a leader looks at, and which it builds with: whatever voters would refuse, or what is not here, is left aside before it costs anything. */

import t from "tap";
import { bodyRootOf, hashHeader, sha256 } from "../../../../crypto/hashes.ts";
import { AUCTION_LIMITS, createAuction } from "../../../../engine/builder/auction.ts";
import { acceptBid, chooseBid } from "../../../../engine/replica/builders/bid_flow.ts";
import type { Builders } from "../../../../engine/replica/builders/builders.ts";
import type { Context } from "../../../../engine/replica/context.ts";
import type { ReplicaEffect } from "../../../../engine/replica/interface.ts";
import type { ParsedTransaction } from "../../../../types/application.ts";
import { createQuery } from "../../../../types/application.ts";
import { NO_BID } from "../../../../types/blocks/bid.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { type BlockHash, Epoch, Height, type TransactionHash, type ValidatorSetHash, View } from "../../../../types/ids.ts";
import { TAIL_TRANSACTIONS_MAX } from "../../../../types/limits.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../../../types/members/members.ts";
import { FIRST_RULES } from "../../../../types/protocol_rules.ts";
import type { KeyId } from "../../../../types/sealing/sealing.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import type { SigningDomain } from "../../../../types/votes/signing.ts";
import { type BuiltCluster, createBuiltCluster, registrationOf } from "../../../support/built_cluster.ts";
import { CHAIN_ID } from "../../../support/chain.ts";
import type { ClusterNode } from "../../../support/cluster.ts";
import { operationOf, userOf } from "../../../support/sealed_cluster.ts";
import { type BidShape, named, offered } from "../../builder/builder_fixture.ts";

type SignProposal = Extract<ReplicaEffect, { type: "signProposal" }>;

const nameOf = (text: string): TransactionHash => toHex<TransactionHash>(sha256(asciiBytes(text)));

/** Idle, with a key and a builder: nothing is proposed for a while unless there is work. */
function idleCluster(seed: number): BuiltCluster {
  const consensus = { deltaMsMin: 50, deltaMsMax: 2_000, heartbeatMs: 10_000, proposeDelayMs: 0, resendMs: 300, commonHeightsApart: 4_096 };
  const cluster = createBuiltCluster({ count: 4, seed, delayMs: [2, 2], config: { consensus } });
  cluster.generateKey();
  cluster.registerBuilder();
  cluster.run({ forMs: 2_000 });
  return cluster;
}

function parsed({ replica }: ClusterNode, bytes: Uint8Array): ParsedTransaction {
  const result = replica.parse(bytes);
  if (!result.ok) throw new Error("a transfer parses");
  return result.transaction;
}

/** The proposals of all, as they are signed. */
function watchProposals(cluster: BuiltCluster): SignProposal[] {
  const seen: SignProposal[] = [];
  cluster.intercept = (_, effect) => {
    if (effect.type === "signProposal") seen.push(effect);
    return false;
  };
  return seen;
}

const nodeAt = (cluster: BuiltCluster, index: number): ClusterNode => cluster.nodes[index] as ClusterNode;

/** Bids for the next block with an unencrypted part of this transaction, and hands the leader what makes it propose; says whether the bid
 *  was taken. */
function isTaken(cluster: BuiltCluster, given: { readonly tail: ParsedTransaction; readonly trigger: Uint8Array }): boolean {
  const { opportunity, material } = cluster.opportunityAt(nodeAt(cluster, 0));
  const leader = nodeAt(cluster, opportunity.leader);
  cluster.push(leader, cluster.bid({ opportunity, material, value: 5n, tail: [given.tail] }));
  const seen = watchProposals(cluster);
  cluster.hand(leader.index, given.trigger);
  cluster.run({ forMs: 200 });
  const proposal = seen.find(({ header }) => header.view === opportunity.view);
  if (proposal === undefined) throw new Error("the leader proposes");
  return proposal.header.bidHash !== NO_BID;
}

t.test("B9: an unencrypted part that waits at the leader is built with; one that is final already is not", async (t) => {
  const cluster = idleCluster(80);
  const waiting = cluster.transfer(1);
  const tail = parsed(nodeAt(cluster, 0), waiting);
  t.ok(isTaken(cluster, { tail, trigger: waiting }));
  const isFinal = (): boolean =>
    cluster.nodes.every(({ finalized }) => finalized.some(({ receipts }) => receipts.some(({ hash }) => hash === tail.hash)));
  t.ok(cluster.run({ forMs: 5_000, until: isFinal }));
  t.notOk(isTaken(cluster, { tail, trigger: cluster.transfer(2) }));
});

/** A certified block with `bytes` on which the next leader builds, while nothing becomes final. */
function certify(cluster: BuiltCluster, bytes: Uint8Array) {
  cluster.filter = ({ kind }) => kind !== "commit";
  const before = nodeAt(cluster, 0).replica.status.view;
  const seen = watchProposals(cluster);
  for (const node of cluster.nodes) cluster.hand(node.index, bytes);
  const isOver = (): boolean => cluster.nodes.every(({ replica }) => replica.status.view > before);
  if (!cluster.run({ forMs: 2_000, until: isOver })) throw new Error("the block is certified");
  const header = seen.find((each) => each.header.view === before)?.header;
  if (header === undefined) throw new Error("the leader proposes");
  const { view, leader } = nodeAt(cluster, 0).replica.status;
  return { opportunity: { height: Height.next(header.height), parentHash: hashHeader(header), view, leader }, seen };
}

t.test("B9: an unencrypted part that a certified ancestor carries is not built with, another one is", async (t) => {
  for (const isCarried of [true, false]) {
    const cluster = idleCluster(81);
    const [first, second] = [cluster.transfer(1), cluster.transfer(2)];
    const { opportunity, seen } = certify(cluster, first);
    const leader = nodeAt(cluster, opportunity.leader);
    const { material } = cluster.opportunityAt(leader);
    cluster.push(leader, cluster.bid({ opportunity, material, value: 5n, tail: [parsed(leader, isCarried ? first : second)] }));
    cluster.hand(leader.index, second);
    cluster.run({ forMs: 30 });
    const proposal = seen.find(({ header }) => header.view === opportunity.view);
    t.equal(proposal?.header.height, opportunity.height);
    t.equal(proposal?.header.bidHash !== NO_BID, !isCarried);
  }
});

t.test("B9: an unencrypted part that expires below the block is not built with, one that expires with it is", async (t) => {
  for (const isLate of [true, false]) {
    const cluster = idleCluster(82);
    const { opportunity, seen } = certify(cluster, cluster.transfer(1));
    const leader = nodeAt(cluster, opportunity.leader);
    const { material } = cluster.opportunityAt(leader);
    const expiryHeight = Height.of(isLate ? opportunity.height - 1 : opportunity.height);
    const bytes = cluster.sign(2, { nonce: 77, expiryHeight, operations: [operationOf({})] });
    cluster.push(leader, cluster.bid({ opportunity, material, value: 5n, tail: [parsed(leader, bytes)] }));
    cluster.hand(leader.index, bytes);
    cluster.hand(leader.index, cluster.transfer(3));
    cluster.run({ forMs: 30 });
    const proposal = seen.find(({ header }) => header.view === opportunity.view);
    t.equal(proposal?.header.height, opportunity.height);
    t.equal(proposal?.header.bidHash !== NO_BID, !isLate);
  }
});

t.test("acceptBid: only who leads one of the next three views looks at a bid, and only for the next three heights", async (t) => {
  const cluster = idleCluster(83);
  const { opportunity, material } = cluster.opportunityAt(nodeAt(cluster, 0));
  const isLookedAt = (node: ClusterNode, heightsAhead: number): boolean => {
    const height = Height.plus(opportunity.height, heightsAhead);
    const before = node.effects.length;
    // Signed by somebody else: whoever looks at it blames the sender.
    cluster.push(node, cluster.bid({ opportunity, material, value: 1n, tail: [], signer: 3, change: { height } }));
    cluster.run({ forMs: 5 });
    return node.effects.slice(before).some((effect) => effect.type === "penalize" && effect.reason === "invalidBid");
  };
  const leaderAt = (ahead: number): ClusterNode => nodeAt(cluster, (opportunity.leader + ahead) % 4);
  t.same(
    [0, 1, 2, 3].map((ahead) => isLookedAt(leaderAt(ahead), 0)),
    [true, true, true, false],
  );
  t.same(
    [-1, 0, 1, 2, 3, 15].map((ahead) => isLookedAt(leaderAt(0), ahead)),
    [false, true, true, true, false, false],
  );
});

/** Users 6 and 7 as builders, too. */
function registerTwo(cluster: BuiltCluster): void {
  for (const user of [6, 7]) {
    cluster.submit(0, cluster.sign(user, { nonce: 9, operations: [registrationOf(userOf(user))] }));
  }
  const isKnown = ({ application }: ClusterNode): boolean =>
    [6, 7].every((user) => application.query("bidder", userOf(user)) !== undefined);
  if (!cluster.run({ forMs: 5_000, until: () => cluster.nodes.every(isKnown) })) throw new Error("the two are registered");
}

t.test(
  "B9: bids of others with unencrypted parts that nobody holds, or on parents that nobody knows, keep an honest one out of nothing",
  async (t) => {
    const cluster = idleCluster(84);
    registerTwo(cluster);
    const trigger = cluster.transfer(1);
    const { opportunity, material } = cluster.opportunityAt(nodeAt(cluster, 0));
    const leader = nodeAt(cluster, opportunity.leader);
    for (const user of [6, 7]) {
      const tailHashes = Array.from({ length: TAIL_TRANSACTIONS_MAX }, (_, index) => nameOf(`${user} ${index}`));
      const change = { builder: userOf(user), tailRoot: bodyRootOf(tailHashes), tailCount: tailHashes.length, tailBytes: 100, gas: 100 };
      const { bid } = cluster.bid({ opportunity, material, value: 9n, tail: [], signer: user, change });
      cluster.push(leader, { bid, tailHashes });
      for (let ahead = 0; ahead < 16; ahead++) {
        const elsewhere = {
          builder: userOf(user),
          height: Height.plus(opportunity.height, ahead),
          parentHash: "ab".repeat(32) as BlockHash,
        };
        cluster.push(leader, cluster.bid({ opportunity, material, value: 99n, tail: [], signer: user, change: elsewhere }));
      }
    }
    t.ok(isTaken(cluster, { tail: parsed(leader, trigger), trigger }));
  },
);

/** A leader whose pool knows every name but some, with these unencrypted parts offered, and what it looks up. */
function lookUpsFor(
  tails: readonly { readonly value: number; readonly hashes: readonly TransactionHash[] }[],
  isUnknown: (hash: TransactionHash) => boolean,
  more: { readonly transaction?: Partial<ParsedTransaction>; readonly epochs?: Context["epochs"] } = {},
) {
  const auction = createAuction();
  for (const [index, { value, hashes }] of tails.entries()) {
    const { bid } = offered({ builder: `builder ${index}`, value });
    const terms = { tailRoot: bodyRootOf(hashes), tailCount: hashes.length, tailBytes: hashes.length, gas: hashes.length };
    auction.offer({ bid: { ...bid, ...terms }, tailHashes: hashes });
  }
  let lookUps = 0;
  const get = (hash: TransactionHash): ParsedTransaction | undefined => {
    lookUps++;
    if (isUnknown(hash)) return undefined;
    return { hash, bytes: new Uint8Array(1), sender: "", nonce: 0, expiryHeight: Height.of(9), operationCount: 1, ...more.transaction };
  };
  const builder = { bond: 1_000n, feeRecipient: userOf(0), endpoint: undefined, isActiveAt: () => true };
  const history = { at: () => ({ isKnown: true, builder }), promised: () => 0n };
  const context = {
    builders: { auction, replaced: createAuction(), history } as unknown as Builders,
    config: { takesBids: true },
    epochs: more.epochs,
    pool: { get },
    batches: { find: () => undefined },
    urgent: { select: () => [] },
    application: {
      takesBids: true,
      query: createQuery(() => ({ candidates: () => ({ activation: { fromHeight: 0, executedHeightMin: 0 } }) })),
    },
    blocks: {
      work: { carriedBy: () => new Set() },
      execution: { final: { height: Height.ZERO, blockHash: "00".repeat(32) } },
      recentlyFinal: new Set(),
      bodies: { find: () => undefined },
    },
  } as unknown as Context;
  const { parentHash } = offered().bid;
  const block = {
    rules: FIRST_RULES,
    height: Height.of(1),
    view: View.of(1),
    parentHash,
    executedHeight: Height.ZERO,
    keyId: "" as KeyId,
    isPaid: () => true,
  };
  return { value: chooseBid(context, block).bid?.value, lookUps };
}

t.test(
  "B9, bounded: so many transactions of unencrypted parts are looked for in all; what ends a look early costs the others nothing",
  async (t) => {
    const full = (name: string, count = TAIL_TRANSACTIONS_MAX): TransactionHash[] =>
      Array.from({ length: count }, (_, index) => nameOf(`${name} ${index}`));
    const unknown = nameOf("unknown");
    const isUnknown = (hash: TransactionHash): boolean => hash === unknown;
    const almost = (name: string): TransactionHash[] => [...full(name, TAIL_TRANSACTIONS_MAX - 1), unknown];
    const honest = { value: 1, hashes: [nameOf("honest")] };
    const one = lookUpsFor(
      [
        { value: 9, hashes: almost("a") },
        { value: 1, hashes: full("b") },
      ],
      isUnknown,
    );
    t.same(one, { value: 1n, lookUps: 2 * TAIL_TRANSACTIONS_MAX }, "the largest tail after another that lacks its last");
    const three = ["a", "b", "c"].map((name, index) => ({ value: 9 - index, hashes: almost(name) }));
    t.same(
      lookUpsFor([...three, honest], isUnknown),
      { value: undefined, lookUps: 2 * TAIL_TRANSACTIONS_MAX },
      "then the leader builds itself",
    );
    const early = Array.from({ length: 60 }, (_, index) => ({ value: 9, hashes: [unknown, ...full(`${index}`, 20)] }));
    t.same(lookUpsFor([...early, honest], isUnknown), { value: 1n, lookUps: 61 });
    const repeated = ["a", "b", "c"].map((name) => ({
      value: 9,
      hashes: Array.from({ length: TAIL_TRANSACTIONS_MAX }, () => nameOf(name)),
    }));
    t.same(lookUpsFor([...repeated, honest], isUnknown), { value: 1n, lookUps: 4 });
  },
);

t.test(
  "E2, E13: no bid is taken that would spoil the block by requests of members, or that leaves out the response of a newcomer",
  async (t) => {
    const tailOf = (count: number) => [{ value: 1, hashes: Array.from({ length: count }, (_, index) => nameOf(`${index}`)) }];
    const requests = { transaction: { changesCandidates: true } as const };
    t.equal(lookUpsFor(tailOf(MEMBER_BLOCK_TRANSACTIONS_MAX), () => false, requests).value, 1n);
    t.equal(lookUpsFor(tailOf(MEMBER_BLOCK_TRANSACTIONS_MAX + 1), () => false, requests).value, undefined);
    const answer = { hash: nameOf("1"), readinessProof: {} } as ParsedTransaction;
    const epochs = { answers: new Map([[answer.hash, answer]]), machine: { isAwaited: () => true } } as unknown as Context["epochs"];
    t.equal(lookUpsFor(tailOf(2), () => false, { epochs }).value, 1n);
    t.equal(lookUpsFor(tailOf(1), () => false, { epochs }).value, undefined);
  },
);

const DOMAIN: SigningDomain = {
  chainId: CHAIN_ID,
  epoch: Epoch.ZERO,
  validatorSetHash: named<ValidatorSetHash>("set"),
};

/** A leader whose highest certified block "tip" is at height 5 while 2 is final. */
function leaderAtFive() {
  const auction = createAuction();
  const tip = named<BlockHash>("tip");
  const penalties: unknown[] = [];
  const builder = { bond: 1_000n, feeRecipient: userOf(0), endpoint: undefined, isActiveAt: () => true };
  const context = {
    builders: { auction, replaced: createAuction(), domain: DOMAIN, verifyEd25519: () => true } as unknown as Builders,
    epochContext: { self: 0 },
    config: { takesBids: true },
    application: { takesBids: true, query: createQuery(() => ({ bidder: () => builder })) },
    consensus: { view: View.of(7), leaderOf: () => 0 },
    blocks: {
      execution: { final: { height: Height.of(2), blockHash: named<BlockHash>("final") } },
      certifiedTip: { view: View.of(6), blockHash: tip },
      bodies: { get: (hash: BlockHash) => (hash === tip ? { proposal: { header: { height: Height.of(5) } } } : undefined) },
    },
    outbox: { effects: penalties },
  } as unknown as Context;
  const give = (shape: BidShape): void => {
    const { bid } = offered(shape);
    acceptBid(context, { type: "relay", peer: "builder" as PeerKey }, { bid: { ...bid, tailRoot: bodyRootOf([]) }, tailHashes: [] });
  };
  return { auction, give, penalties };
}

t.test("acceptBid: heights count from the highest certified block, not from the final one", async (t) => {
  const { auction, give, penalties } = leaderAtFive();
  const isKept = (height: number): boolean => {
    const before = auction.count;
    give({ height, parent: `below ${height}` });
    return auction.count > before;
  };
  t.same([3, 5, 6, 7, 8, 9].map(isKept), [false, false, true, true, true, false]);
  t.same(penalties, []);
});

t.test("acceptBid: a crowd of bids on parents that nobody knows gives way to one on the certified block", async (t) => {
  const { auction, give } = leaderAtFive();
  for (let index = 0; index < 40; index++) {
    for (const parent of ["nowhere", "elsewhere"]) give({ builder: `crowd ${index}`, height: 6, parent, value: 900 });
  }
  t.equal(auction.count, AUCTION_LIMITS.bidsMax);
  give({ height: 6, parent: "tip", value: 1 });
  const request = { height: Height.of(6), parentHash: named<BlockHash>("tip"), view: View.of(7) };
  t.equal(auction.best({ ...request, isUsable: () => true })?.bid.value, 1n);
});
