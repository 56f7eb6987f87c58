/** A block whose decryption results do not fit one answer: whoever was away gets them in parts, all from one peer, and executes the block
 *  when it has them all (failure 7, SL5). Answers are made small here; at real size it takes a full block of failed ones and 32
 *  validators. */

import t, { type Test } from "tap";
import type { BlockHash } from "../../../../types/ids.ts";
import type { DecryptionResult } from "../../../../types/sealing/sealing.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import type { SyncResponse } from "../../../../types/sync/sync.ts";
import { type ClusterNode, disagreements } from "../../../support/cluster.ts";
import { createSealedCluster, type SealedCluster } from "../../../support/sealed_cluster.ts";

const SEALED = 9;
/** A block and a decryption result, then one that failed or some seeds. */
const RESPONSE_BYTES = 600;
const AWAY = 3;

type BlocksResponse = Extract<SyncResponse, { readonly type: "blocks" }>;

interface Part {
  readonly from: PeerKey;
  readonly blockHash: BlockHash;
  readonly openingsFrom: number;
  readonly count: number;
}

/** Validator 3 was away while a block of nine sealed transactions, some hopeless, became final and was forgotten by those who opened it. `change` sees the
 *  responses that go on with decryption results: what it returns comes instead; nothing, if that is undefined. */
function returning(
  seed: number,
  change: (truth: BlocksResponse, from: ClusterNode) => BlocksResponse | undefined,
  delayMsOf = (_: ClusterNode) => 2,
) {
  const cluster = createSealedCluster({
    count: 4,
    seed,
    answerBytesMax: RESPONSE_BYTES,
    config: { syncDelayMs: 50, requestDeadlineMs: 200 },
  });
  cluster.generateKey();
  cluster.run({ forMs: 200 });
  cluster.crash(AWAY);
  const hashes = Array.from({ length: SEALED }, (_, user) => cluster.submitSealed(0, user % 8, { isHopeless: user % 2 === 0 }));
  cluster.run({ forMs: 3_000 });
  for (let round = 0; round < 30; round++) {
    cluster.submitSealed(round % 3, round % 8);
    cluster.run({ forMs: 100 });
  }
  const parts: Part[] = [];
  const away = cluster.nodes[AWAY] as ClusterNode;
  cluster.intercept = (node, effect) => {
    if (node !== away || effect.type !== "request" || effect.request.type !== "blocks") return false;
    const { requestId, request, candidates, deadlineMs } = effect;
    const server = cluster.nodes.find(({ peer }) => peer === (candidates[0] ?? cluster.nodes[0]?.peer)) as ClusterNode;
    const truth = cluster.answerOf(server, request) as BlocksResponse;
    const response = request.openingsFrom === 0 ? truth : change(truth, server);
    const [blockHash] = request.hashes as readonly [BlockHash];
    parts.push({ from: server.peer, blockHash, openingsFrom: request.openingsFrom, count: response?.openings[0]?.length ?? 0 });
    const { peer: from } = server;
    if (response === undefined)
      cluster.after(deadlineMs, () => cluster.inject(away, { type: "requestFailed", requestId, unhelpful: [from] }));
    else
      cluster.after(request.openingsFrom === 0 ? 2 : delayMsOf(server), () =>
        cluster.inject(away, { type: "response", requestId, from, response }),
      );
    return true;
  };
  cluster.restart(AWAY);
  return { cluster, away, hashes, parts };
}

function catchesUp(t: Test, { cluster, away, hashes }: { cluster: SealedCluster; away: ClusterNode; hashes: readonly string[] }): void {
  const [first] = cluster.nodes as readonly [ClusterNode];
  const aim = first.replica.status.executedHeight;
  t.ok(cluster.run({ forMs: 30_000, until: () => away.replica.status.executedHeight >= aim }), "it comes level");
  t.same(disagreements(cluster.nodes), [], "equal roots");
  const receiptsOf = ({ finalized }: ClusterNode) =>
    finalized.flatMap(({ receipts }) => receipts.filter(({ hash }) => hashes.includes(hash)).map(({ hash, code }) => ({ hash, code })));
  t.same(receiptsOf(away), receiptsOf(first));
  t.equal(receiptsOf(away).length, SEALED);
  t.equal(receiptsOf(away).filter(({ code }) => code !== 0).length, Math.ceil(SEALED / 2), "the hopeless ones failed");
}

const blamed = ({ effects }: ClusterNode) =>
  effects.flatMap((effect) => (effect.type === "penalize" && effect.sender.type !== "self" ? [effect.sender.peer] : []));

t.test("SL5: decryption results that fill several responses, each part goes on where the last ended, at the same peer", async (t) => {
  const returned = returning(81, (truth) => truth);
  catchesUp(t, returned);
  t.same(blamed(returned.away), []);
  const byBlock = Map.groupBy(returned.parts, ({ blockHash }) => blockHash);
  const longest = [...byBlock.values()].reduce((most, parts) => (parts.length > most.length ? parts : most));
  t.ok(longest.length >= 3, `${longest.length} parts`);
  let next = 0;
  for (const { openingsFrom, count, from } of longest) {
    t.equal(openingsFrom, next);
    t.equal(from, longest[0]?.from);
    next += count;
  }
});

const flipped = (opening: DecryptionResult): DecryptionResult =>
  opening.type === "seed"
    ? { type: "seed", seed: opening.seed.map((byte) => byte ^ 1) }
    : { type: "failed", shares: opening.shares.slice(1) };

const FAULTS: readonly {
  readonly name: string;
  readonly isBlamed: boolean;
  readonly change: (truth: BlocksResponse) => BlocksResponse | undefined;
}[] = [
  { name: "a part is lost", isBlamed: false, change: () => undefined },
  { name: "the rest is not there any more", isBlamed: false, change: () => ({ type: "blocks", blocks: [], openings: [] }) },
  {
    name: "a part is false",
    isBlamed: true,
    change: ({ openings, ...truth }) => ({ ...truth, openings: openings.map((part) => part.map(flipped)) }),
  },
  {
    name: "a part is more than there can be",
    isBlamed: true,
    change: ({ openings, ...truth }) => ({ ...truth, openings: openings.map((part) => Array.from({ length: 20 }, () => part).flat()) }),
  },
];

for (const [index, { name, isBlamed, change }] of FAULTS.entries()) {
  t.test(`SL5, failure 7: decryption results come in parts and ${name}, the block is begun anew with another peer`, async (t) => {
    let faults = 0;
    let culprit: ClusterNode | undefined;
    const returned = returning(90 + index, (truth, from) => {
      culprit ??= from;
      if (from !== culprit) return truth;
      faults++;
      return change(truth);
    });
    catchesUp(t, returned);
    t.ok(faults > 0);
    t.same([...new Set(blamed(returned.away))], isBlamed ? [culprit?.peer] : []);
    t.ok(
      returned.parts.some(({ from, openingsFrom }) => openingsFrom > 0 && from !== culprit?.peer),
      "another one gave the rest",
    );
  });
}

const oneOf = ({ openings, ...truth }: BlocksResponse): BlocksResponse => ({
  ...truth,
  openings: openings.map((part) => part.slice(0, 1)),
});

t.test("SL5: a peer that sends decryption results one by one, each just in time, is given up for another", async (t) => {
  let slow: ClusterNode | undefined;
  const change = (truth: BlocksResponse, from: ClusterNode) => {
    slow ??= from;
    return from === slow ? oneOf(truth) : truth;
  };
  const returned = returning(96, change, (from) => (from === slow ? 190 : 2));
  catchesUp(t, returned);
  const first = returned.parts.find(({ openingsFrom }) => openingsFrom > 0);
  const last = returned.parts.findLast(({ blockHash }) => blockHash === first?.blockHash);
  t.equal(first?.from, slow?.peer);
  t.not(last?.from, slow?.peer);
  t.same(blamed(returned.away), []);
});

t.test("SL5: where all peers are that slow, each gets more time than the one before", async (t) => {
  catchesUp(
    t,
    returning(97, oneOf, () => 190),
  );
});

t.test("SL5: decryption results that break off before the last block of a response, its sender is blamed", async (t) => {
  const { cluster, away, ...returned } = returning(98, (truth) => truth);
  const { intercept } = cluster;
  let liar: ClusterNode | undefined;
  cluster.intercept = (node, effect) => {
    if (liar !== undefined || node !== away || effect.type !== "request" || effect.request.type !== "blocks")
      return intercept(node, effect);
    const { requestId, request } = effect;
    const [server] = cluster.nodes;
    const first = cluster.answerOf(server, request);
    const last = first.blocks.at(-1);
    const next = { ...request, fromHeight: request.fromHeight + first.blocks.length, hashes: request.hashes.slice(first.blocks.length) };
    if (last === undefined || first.openings.at(-1).length >= last.header.sealedCount || next.hashes.length === 0)
      return intercept(node, effect);
    liar = server;
    const second = cluster.answerOf(server, next);
    const response = { type: "blocks", blocks: [...first.blocks, ...second.blocks], openings: [...first.openings, ...second.openings] };
    cluster.after(2, () => cluster.inject(away, { type: "response", requestId, from: server.peer, response }));
    return true;
  };
  catchesUp(t, { cluster, away, ...returned });
  t.same(blamed(away), [cluster.nodes[0].peer]);
});
