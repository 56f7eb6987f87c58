/** Catch-up on the side of the machine: a response is checked against what was asked (failure 7), and nobody is blamed for what he could
 *  not know. Long chains are in long_range.test.ts. */

import t, { type Test } from "tap";
import { hashHeader } from "../../../../crypto/hashes.ts";
import { validatePage } from "../../../../engine/replica/blocks/header_flow.ts";
import type { Block, BlockHeader } from "../../../../types/blocks/block.ts";
import { type BlockHash, type Height, TimestampMs, ZERO_HASH } from "../../../../types/ids.ts";
import type { SyncResponse } from "../../../../types/sync/sync.ts";
import { Signers } from "../../../../types/votes/validator_set.ts";
import { payloadOf } from "../../../support/chain.ts";
import { type Cluster, type ClusterNode, createCluster, disagreements, finalityOf } from "../../../support/cluster.ts";
import { headerOver } from "../../../support/consensus_fixture.ts";

const COUNT = { count: 4 };

t.test("validatePage: failure 7, a page is a chain that ends with the header asked for, or nothing", async (t) => {
  const headers: BlockHeader[] = [];
  for (let view = 1; view <= 5; view++) headers.push(headerOver(headers.at(-1), view, COUNT));
  const last = hashHeader(headers[4] as BlockHeader);
  const changed = (index: number, change: Partial<BlockHeader>) =>
    headers.map((header, position) => (position === index ? { ...header, ...change } : header));
  t.same(
    validatePage(headers, last)?.map(({ header }) => Number(header.height)),
    [5, 4, 3, 2, 1],
  );
  t.same(validatePage([], last), []);
  const bad: readonly (readonly [string, readonly BlockHeader[]])[] = [
    ["another last one", headers.slice(0, 4)],
    ["a gap", headers.filter((_, index) => index !== 2)],
    ["another order", headers.toReversed()],
    ["a changed header", changed(2, { timeMs: TimestampMs.of(1) })],
    ["a changed last header", changed(4, { timeMs: TimestampMs.of(1) })],
    ["another parent", changed(1, { parentHash: ZERO_HASH })],
    ["a height twice", [headers[0] as BlockHeader, ...headers]],
  ];
  for (const [name, page] of bad) t.equal(validatePage(page, last), undefined, name);
});

type Lie = (response: SyncResponse, cluster: Cluster) => SyncResponse | undefined;

/** Validator 0 was away; whatever it asks is answered by validator 3 as `lie` has it, with the truth where it says undefined, or by others from the
 *  third time on that nothing came of it. */
function returning(seed: number, lie: Lie): { readonly cluster: Cluster; readonly away: ClusterNode; readonly lies: () => number } {
  const cluster = createCluster({ count: 4, seed, config: { syncDelayMs: 50 } });
  cluster.run({ forMs: 500 });
  cluster.crash(0);
  for (let round = 0; round < 30; round++) {
    cluster.submit(1, payloadOf(`transaction ${round}`));
    cluster.run({ forMs: 100 });
  }
  const [away, , , liar] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  let lies = 0;
  cluster.intercept = (node, effect) => {
    if (node !== away || effect.type !== "request" || lies >= 3) return false;
    const { request, requestId } = effect;
    const truth = cluster.answerOf(liar, request);
    const response = lie(truth, cluster);
    if (response === undefined) return false;
    lies++;
    cluster.after(1, () => cluster.inject(away, { type: "response", requestId, from: liar.peer, response }));
    return true;
  };
  // At first it hears claims alone, no certificates.
  cluster.filter = ({ to, kind }) => to !== 0 || lies > 0 || ["status", "request", "response"].includes(kind);
  cluster.restart(0);
  return { cluster, away, lies: () => lies };
}

const blamed = ({ effects }: ClusterNode): number => effects.filter(({ type }) => type === "penalize").length;

function catchesUp(t: Test, cluster: Cluster): void {
  const isLevel = () => new Set(cluster.nodes.map(({ replica }) => replica.status.executedHeight)).size === 1;
  t.ok(cluster.run({ forMs: 20_000, until: isLevel }), "it comes level");
  t.same(disagreements(cluster.nodes), []);
}

const LIES: readonly (readonly [string, Lie])[] = [
  [
    "headers that are no chain",
    (response) =>
      response.type === "headers" && response.headers.length > 2 ? { ...response, headers: response.headers.slice(0, -1) } : undefined,
  ],
  [
    "a CC that nobody signed",
    (response) => {
      if (response.type !== "headers" || response.certificate === undefined) return undefined;
      return { ...response, certificate: { ...response.certificate, signature: new Uint8Array(96) } };
    },
  ],
  [
    "other bodies",
    (response) => {
      if (response.type !== "blocks") return undefined;
      return {
        ...response,
        blocks: response.blocks.map((block) => ({ ...block, transactions: [...block.transactions, payloadOf("forged")] })),
      };
    },
  ],
  [
    "blocks that were not asked for",
    (response) =>
      response.type === "blocks" && response.blocks.length > 1 ? { ...response, blocks: response.blocks.toReversed() } : undefined,
  ],
  [
    "a valid QC in place of the CC",
    (response, cluster) => {
      if (response.type !== "headers" || response.certificate === undefined) return undefined;
      const ballot = { ...response.certificate.ballot, kind: "vote" } as const;
      const voters = cluster.nodes.slice(1);
      const signature = cluster.fixture.bls.aggregate(voters.map((voter) => cluster.signVote(voter, ballot).signature)) as Uint8Array;
      return { ...response, certificate: { ballot, signers: Signers.of(voters.map(({ index }) => index)), signature } };
    },
  ],
];

for (const [index, [name, lie]] of LIES.entries()) {
  t.test(`R7, failure 7: ${name}, the sender is blamed and others are asked`, async (t) => {
    const { cluster, away, lies } = returning(60 + index, lie);
    catchesUp(t, cluster);
    t.ok(lies() > 0);
    t.ok(blamed(away) > 0);
  });
}

t.test("a peer has nothing to show for its claims, it is not blamed, and others are asked", async (t) => {
  const { cluster, away, lies } = returning(70, (response) =>
    response.type === "headers" ? { type: "headers", headers: [], certificate: undefined } : undefined,
  );
  catchesUp(t, cluster);
  t.ok(lies() > 0);
  t.equal(blamed(away), 0);
});

t.test(
  "what a block's hash does not cover was spoilt on the way: who caught up with it passes it on to nobody who would blame him",
  async (t) => {
    const spoilt = (block: Block): Block => ({ ...block, signature: block.signature.map((byte) => byte ^ 1) });
    const { cluster, away, lies } = returning(71, (response) =>
      response.type === "blocks" ? { ...response, blocks: response.blocks.map(spoilt) } : undefined,
    );
    catchesUp(t, cluster);
    t.ok(lies() > 0);
    t.equal(blamed(away), 0, "nobody was to blame towards it: the hash proves what counts");
    const entry = finalityOf(away).find(({ blockHash }) => {
      const signature = away.disk.store.blockByHash(blockHash)?.signature;
      return signature?.join() !== cluster.nodes[1]?.disk.store.blockByHash(blockHash)?.signature.join();
    });
    t.ok(entry, "it stored a spoilt one");
    const hash = entry?.blockHash as BlockHash;
    t.same(
      cluster.answerOf(away, { type: "block", hash }),
      { type: "block", block: undefined },
      "a node of release 35ac78c would blame it",
    );
    const fromHeight = entry?.height as Height;
    t.match(cluster.answerOf(away, { type: "blocks", fromHeight, hashes: [hash], openingsFrom: 0 }), {
      blocks: [{ header: { height: fromHeight } }],
    });
  },
);

t.test("a block asked for by hash comes with a spoilt justification, it is used all the same and nobody is blamed", async (t) => {
  const cluster = createCluster({ count: 4, seed: 72, config: { syncDelayMs: 10_000 } });
  const [first, , , last] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  cluster.run({ forMs: 500 });
  let [spoilt, lost] = [0, 0];
  cluster.filter = ({ to, kind }) => to !== 0 || kind !== "proposal" || ++lost > 3;
  cluster.intercept = (node, effect) => {
    if (node !== first || effect.type !== "request" || effect.request.type !== "block") return false;
    const truth = cluster.answerOf(last, effect.request);
    const block = truth.type === "block" ? truth.block : undefined;
    if (block === undefined) return false;
    spoilt++;
    const response = { type: "block", block: { ...block, signature: new Uint8Array(64) } } as const;
    cluster.after(1, () => cluster.inject(first, { type: "response", requestId: effect.requestId, from: last.peer, response }));
    return true;
  };
  const hash = cluster.submit(1, payloadOf("in a lost proposal"));
  const isFinal = () => first.finalized.some(({ receipts }) => receipts.some((receipt) => receipt.hash === hash));
  t.ok(cluster.run({ forMs: 5_000, until: isFinal }));
  t.ok(spoilt > 0);
  t.equal(blamed(first), 0);
});
