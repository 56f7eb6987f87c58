/** A rolling upgrade: whoever was away comes level with the help of nodes of release 35ac78c alone, which know ranges and single blocks.
 *  Their responses go through the codecs as they travel. */

import t, { type Test } from "tap";
import { hashHeader } from "../../../crypto/hashes.ts";
import { askOlder } from "../../../node/network/older_peers.ts";
import { createSyncClient } from "../../../node/network/sync_client.ts";
import { NetworkError } from "../../../p2p/errors.ts";
import type { PeerInfo } from "../../../p2p/interface.ts";
import { isResponseTo } from "../../../p2p/requests/requests.ts";
import type { Block, BlockHeader } from "../../../types/blocks/block.ts";
import { Height } from "../../../types/ids.ts";
import type { DecryptionResult } from "../../../types/sealing/sealing.ts";
import { CHAIN_REQUESTS, type SyncResponse, syncResponseCodec } from "../../../types/sync/sync.ts";
import { type SyncRequest, syncRequestCodec } from "../../../types/sync/sync_request.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import { payloadOf } from "../../support/chain.ts";
import { type Cluster, type ClusterNode, createCluster, disagreements } from "../../support/cluster.ts";
import { headerOver } from "../../support/consensus_fixture.ts";
import { plantChain } from "../../support/deep_chain.ts";
import { createSealedCluster } from "../../support/sealed_cluster.ts";

/** What a node of the older release makes of a request: it has no stream for those that it does not know. */
function askOld(cluster: Cluster, holder: ClusterNode, request: SyncRequest): SyncResponse {
  if (CHAIN_REQUESTS.has(request.type))
    throw new NetworkError({ code: "unsupported", detail: "protocol selection failed", cause: undefined });
  const asked = syncRequestCodec.decode(syncRequestCodec.encode(request));
  if (!asked.ok) throw new Error(asked.reason);
  const answer = syncResponseCodec.decode(syncResponseCodec.encode(cluster.answerOf(holder, asked.value)));
  if (!answer.ok || !isResponseTo(request, answer.value)) throw new Error("the answer would be refused");
  return answer.value;
}

/** Restarts `fresh` among older nodes and runs until it has executed `aim`; returns what it asked them. */
async function returnAmongOld(
  t: Test,
  { cluster, fresh, aim }: { readonly cluster: Cluster; readonly fresh: ClusterNode; readonly aim: number },
): Promise<readonly SyncRequest["type"][]> {
  const asked: SyncRequest["type"][] = [];
  const others = cluster.nodes.filter((node) => node !== fresh);
  const client = createSyncClient({
    network: {
      peers: others.map(({ peer, index }) => ({ peer, validator: index }) as unknown as PeerInfo),
      request: async (peer, request) => {
        if (!CHAIN_REQUESTS.has(request.type)) asked.push(request.type);
        return askOld(cluster, others.find((node) => node.peer === peer) as ClusterNode, request);
      },
    },
    submit: (input) => cluster.inject(fresh, input),
    onFailure: (detail) => t.fail(detail),
  });
  const { intercept } = cluster;
  cluster.intercept = (node, effect) => {
    if (node !== fresh || effect.type !== "request") return intercept?.(node, effect) ?? false;
    client.perform(effect);
    return true;
  };
  cluster.restart(fresh.index);
  for (let turn = 0; turn < 3_000 && fresh.replica.status.executedHeight < aim; turn++) {
    cluster.run({ forMs: 5 });
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  cluster.run({ forMs: 0 });
  t.ok(fresh.replica.status.executedHeight >= aim, `height ${fresh.replica.status.executedHeight} of ${aim}`);
  t.same(disagreements(cluster.nodes), []);
  t.notOk(
    fresh.effects.some(({ type }) => type === "penalize"),
    "nobody was to blame",
  );
  return asked;
}

t.test("askOlder: blocks with a certificate each, come in ranges and not one after the other", async (t) => {
  const cluster = createCluster({ count: 4, seed: 51, config: { syncDelayMs: 50 } });
  cluster.run({ forMs: 200 });
  cluster.crash(3);
  for (let round = 0; round < 60; round++) {
    cluster.submit(0, payloadOf(`transaction ${round}`));
    cluster.run({ forMs: 50 });
  }
  const [holder, , , fresh] = cluster.nodes as readonly [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  const missed = holder.replica.status.executedHeight - fresh.replica.status.executedHeight;
  t.ok(missed >= 40, `${missed} heights`);
  const asked = await returnAmongOld(t, { cluster, fresh, aim: holder.replica.status.executedHeight });
  t.ok(asked.includes("finalBlocks"));
  t.ok(asked.length < missed / 2, `${asked.length} requests for ${missed} heights`);
});

t.test("askOlder: hundreds of heights under one certificate", async (t) => {
  const heights = 600;
  const cluster = createCluster({ count: 4, seed: 52, config: { syncDelayMs: 50 }, isDown: true });
  plantChain(cluster, { holders: [0, 1, 2], heights, isFinal: true });
  const asked = await returnAmongOld(t, { cluster, fresh: cluster.nodes[3] as ClusterNode, aim: heights });
  t.ok(asked.length < heights / 10, `${asked.length} requests`);
});

t.test("askOlder: heights that are certified and not final, one after the other by hash", async (t) => {
  const heights = 40;
  const cluster = createCluster({ count: 4, seed: 53, config: { syncDelayMs: 50 }, isDown: true });
  // Finality takes the commit vote of the one that returns.
  cluster.intercept = (node, effect) => node.index === 1 && effect.type === "signVote" && effect.ballot.kind === "commit";
  plantChain(cluster, { holders: [0, 1, 2], heights, isFinal: false });
  const asked = await returnAmongOld(t, { cluster, fresh: cluster.nodes[3] as ClusterNode, aim: heights });
  t.ok(asked.includes("block"));
});

t.test("askOlder: sealed blocks come with their decryption results", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 54, config: { syncDelayMs: 50 } });
  cluster.generateKey();
  cluster.crash(3);
  for (let round = 0; round < 30; round++) {
    cluster.submitSealed(round % 3, round % 8);
    cluster.run({ forMs: 50 });
  }
  cluster.run({ forMs: 500 });
  const [holder, , , fresh] = cluster.nodes as readonly [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  await returnAmongOld(t, { cluster, fresh, aim: holder.replica.status.executedHeight });
  const openedOf = ({ finalized }: ClusterNode): number => finalized.reduce((sum, { header }) => sum + header.sealedCount, 0);
  t.equal(openedOf(fresh), openedOf(holder));
});

const headers: BlockHeader[] = [];
for (let view = 1; view <= 4; view++) headers.push(headerOver(headers.at(-1), view, { count: 4 }));
const duplicate = headerOver(headers[1], 9, { count: 4 });
const blockOf = (header: BlockHeader): Block => ({
  header,
  parentCertificate: undefined,
  timeoutCertificates: [],
  transactions: [],
  lists: [],
  signature: new Uint8Array(64),
});
const seeds: readonly DecryptionResult[] = [1, 2, 3].map((byte) => ({ type: "seed", seed: new Uint8Array(32).fill(byte) }));

/** An older node that holds headers 1 to 3 as final, each with three decryption results, and two blocks that are not. */
async function older(request: SyncRequest): Promise<SyncResponse> {
  if (request.type === "block") {
    const header = [headers[3], duplicate].find((each) => each !== undefined && hashHeader(each) === request.hash);
    return { type: "block", block: header && blockOf(header) };
  }
  if (request.type !== "finalBlocks") throw new Error("an older node does not know this");
  const found = headers.slice(0, 3).slice(request.fromHeight - 1, request.fromHeight - 1 + request.count);
  const commitCertificate = found.length === 0 ? undefined : ({} as Certificate);
  return { type: "finalBlocks", blocks: found.map(blockOf), openings: found.map(() => seeds), trailingHeaders: [], commitCertificate };
}

t.test("askOlder: each request, in older words", async (t) => {
  const ask = async (fromHeight: number, wanted: readonly (BlockHeader | undefined)[], openingsFrom = 0) => {
    const hashes = wanted.flatMap((header) => (header === undefined ? [] : [hashHeader(header)]));
    const answer = await askOlder({ type: "blocks", fromHeight: Height.of(fromHeight), hashes, openingsFrom }, older);
    if (answer.type !== "blocks") throw new Error("another type");
    return { views: answer.blocks.map(({ header }) => Number(header.view)), openings: answer.openings.map(({ length }) => length) };
  };
  t.same(await ask(1, headers.slice(0, 2)), { views: [1, 2], openings: [3, 3] }, "final blocks with their openings");
  t.same(await ask(2, [headers[1], duplicate]), { views: [2], openings: [3] }, "as far as its final blocks are the wanted ones");
  t.same(await ask(3, [duplicate]), { views: [9], openings: [0] }, "another block of a final height, by hash");
  t.same(await ask(4, [headers[3]]), { views: [4], openings: [0] }, "a block that is not final, by hash");
  t.same(await ask(2, [headers[1]], 1), { views: [], openings: [2] }, "the rest of the openings");
  t.same(await ask(4, [headers[3]], 1), { views: [], openings: [] }, "which a block by hash never has");
  t.same(await ask(5, [headerOver(headers[3], 5, { count: 4 })]), { views: [], openings: [] }, "what it lacks");

  const pageOf = async (fromHeight: number, last: BlockHeader | undefined) => {
    const request = { type: "headers", fromHeight: Height.of(fromHeight), last: last && hashHeader(last) } as const;
    const answer = await askOlder(request, older);
    if (answer.type !== "headers") throw new Error("another type");
    return { views: answer.headers.map(({ view }) => Number(view)), isProven: answer.certificate !== undefined };
  };
  t.same(await pageOf(2, undefined), { views: [2, 3], isProven: true }, "a range and its proof");
  t.same(await pageOf(4, headers[3]), { views: [4], isProven: false }, "one header that is not final");
  t.same(await pageOf(4, undefined), { views: [], isProven: false });
});
