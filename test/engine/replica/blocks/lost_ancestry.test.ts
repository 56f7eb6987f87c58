/** Ancestors that a validator still waits for when finality takes another way, or passes them: they do not come any more, and the next ones are needed. */

import t from "tap";
import { genesisBlockHash, hashHeader } from "../../../../crypto/hashes.ts";
import type { ReplicaEffect } from "../../../../engine/replica/interface.ts";
import type { Block, BlockHeader } from "../../../../types/blocks/block.ts";
import type { BlockHash, ValidatorIndex } from "../../../../types/ids.ts";
import { LATEST_RULES } from "../../../../types/protocol_rules.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import type { SyncResponse } from "../../../../types/sync/sync.ts";
import { Signers } from "../../../../types/votes/validator_set.ts";
import type { Certificate } from "../../../../types/votes/vote.ts";
import { type Cluster, type ClusterNode, createCluster } from "../../../support/cluster.ts";
import { directly, headerOver, payloadOf } from "../../../support/consensus_fixture.ts";

type Request = Extract<ReplicaEffect, { type: "request" }>;

/** More than are fetched one by one. */
const FAR = 40;

/** Empty blocks of consecutive views. */
function chain(cluster: Cluster, from: { readonly parent?: BlockHeader; readonly view: number }, count: number): readonly Block[] {
  const { stateRoot: executedRoot } = (cluster.nodes[0] as ClusterNode).replica.status;
  const blocks: Block[] = [];
  for (let view = from.view; view < from.view + count; view++) {
    const parent = blocks.at(-1)?.header ?? from.parent;
    const parentHash = parent === undefined ? genesisBlockHash(cluster.fixture.chainId) : hashHeader(parent);
    const header = headerOver(parent, view, { count: 4, change: { parentHash, executedRoot, rules: LATEST_RULES } });
    const unsigned = { header, parentCertificate: undefined, timeoutCertificates: [], transactionHashes: [], lists: [] };
    const { signature } = cluster.signProposal(cluster.nodes[header.proposer] as ClusterNode, unsigned);
    blocks.push({ header, parentCertificate: undefined, timeoutCertificates: [], transactions: [], lists: [], signature });
  }
  return blocks;
}

function certificateOf(cluster: Cluster, kind: "vote" | "commit", { header }: Block): Certificate {
  const ballot = payloadOf(kind, header);
  const signers = [1, 2, 3] as ValidatorIndex[];
  const votes = signers.map((signer) => cluster.signVote(cluster.nodes[signer] as ClusterNode, ballot).signature);
  return { ballot, signers: Signers.of(signers), signature: cluster.fixture.bls.aggregate(votes) as Uint8Array };
}

function answerWith(cluster: Cluster, node: ClusterNode, responseTo: (request: Request) => SyncResponse | undefined): void {
  cluster.intercept = (_, effect) => {
    const response = effect.type === "request" ? responseTo(effect) : undefined;
    if (effect.type !== "request" || response === undefined) return false;
    const { requestId } = effect;
    cluster.after(1, () => cluster.inject(node, { type: "response", requestId, from: "peer1" as PeerKey, response }));
    return true;
  };
}

t.test("R7: finality takes another way than the ancestors that we wait for, those of the chain that goes on are fetched", async (t) => {
  const cluster = createCluster({ count: 4, seed: 80, config: { syncDelayMs: 50 }, isDown: true });
  const [node] = cluster.nodes as [ClusterNode];
  cluster.restart(node.index);
  const lost = chain(cluster, { view: 1 }, FAR);
  const final = chain(cluster, { view: FAR + 1 }, 1);
  const next = chain(cluster, { parent: (final[0] as Block).header, view: FAR + 2 }, FAR);
  const byHash = new Map([...lost, ...final, ...next].map((block) => [hashHeader(block.header), block]));
  const lostHashes = new Set(lost.map(({ header }) => hashHeader(header)));
  const askedInVain: BlockHash[] = [];

  /** Headers of all, blocks of those alone that are not abandoned. */
  function responseTo({ request }: Request): SyncResponse | undefined {
    if (request.type === "block") return { type: "block", block: byHash.get(request.hash) };
    if (request.type === "headers") {
      const headers: BlockHeader[] = [];
      for (let block = byHash.get(request.last as BlockHash); block !== undefined; block = byHash.get(block.header.parentHash)) {
        if (block.header.height >= request.fromHeight) headers.unshift(block.header);
      }
      return { type: "headers", headers, certificate: undefined };
    }
    if (request.type !== "blocks") return undefined;
    askedInVain.push(...request.hashes.filter((hash) => lostHashes.has(hash)));
    const blocks = request.hashes.flatMap((hash) => (lostHashes.has(hash) ? [] : [byHash.get(hash) as Block]));
    return { type: "blocks", blocks, openings: blocks.map(() => []) };
  }
  answerWith(cluster, node, responseTo);
  const show = (kind: "vote" | "commit", block: Block) =>
    cluster.inject(node, { type: "certificate", from: directly(1), certificate: certificateOf(cluster, kind, block) });

  show("vote", lost.at(-1) as Block);
  t.ok(cluster.run({ forMs: 5_000, until: () => askedInVain.length > 0 }), "it knows their headers and waits for them");
  show("commit", final[0] as Block);
  t.ok(cluster.run({ forMs: 5_000, until: () => node.replica.status.executedHeight === 1 }));
  cluster.run({ forMs: 1_000 });
  askedInVain.length = 0;
  const tip = next.at(-1) as Block;
  show("vote", tip);
  t.ok(cluster.run({ forMs: 10_000, until: () => node.replica.heldBlock(hashHeader(tip.header)) !== undefined }), "it holds the next ones");
  t.same(askedInVain, [], "and asks for the lost ones no more");
});

t.test("R7: consensus makes final what the headers below a CC still lacked, catching up goes on", async (t) => {
  const cluster = createCluster({ count: 4, seed: 81, config: { syncDelayMs: 50 }, isDown: true });
  const [node] = cluster.nodes as [ClusterNode];
  cluster.restart(node.index);
  const blocks = chain(cluster, { view: 1 }, 2 * FAR);
  const hashes = blocks.map(({ header }) => hashHeader(header));
  const blockOf = (hash: BlockHash): Block | undefined => blocks[hashes.indexOf(hash)];
  let emptyPages = 0;

  /** No page has the first header, and its block comes late. */
  function responseTo({ request }: Request): SyncResponse | undefined {
    if (request.type === "block") return { type: "block", block: emptyPages > 0 && request.hash === hashes[0] ? blocks[0] : undefined };
    if (request.type === "blocks")
      return { type: "blocks", blocks: request.hashes.flatMap((hash) => blockOf(hash) ?? []), openings: request.hashes.map(() => []) };
    if (request.type !== "headers") return undefined;
    const page = blocks.slice(Math.max(1, request.fromHeight - 1), hashes.indexOf(request.last as BlockHash) + 1);
    if (page.length === 0) emptyPages++;
    return { type: "headers", headers: page.map(({ header }) => header), certificate: undefined };
  }
  answerWith(cluster, node, responseTo);
  const show = (block: Block) =>
    cluster.inject(node, { type: "certificate", from: directly(1), certificate: certificateOf(cluster, "commit", block) });

  show(blocks[0] as Block);
  show(blocks.at(-1) as Block);
  t.ok(cluster.run({ forMs: 5_000, until: () => emptyPages > 0 }), "it lacks one header");
  t.ok(cluster.run({ forMs: 5_000, until: () => node.replica.status.executedHeight > 0 }), "that block comes by its hash");
  cluster.run({ forMs: 5_000, until: () => node.replica.status.executedHeight === blocks.length });
  t.equal(node.replica.status.executedHeight, blocks.length);
});
