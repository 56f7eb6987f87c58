/** Requests to peers and answers to peers. */

import t from "tap";
import type { FinalityEntry, OperationEntry, ReplicaInput } from "../../../engine/replica/interface.ts";
import { createSyncClient, type RequestEffect } from "../../../node/network/sync_client.ts";
import { createSyncServer } from "../../../node/network/sync_server.ts";
import type { PeerInfo } from "../../../p2p/interface.ts";
import type { Block } from "../../../types/blocks/block.ts";
import { type BlockHash, Epoch, Height, type TransactionHash, View } from "../../../types/ids.ts";
import { RANGE_BYTES_MAX, RANGE_HEADERS_MAX } from "../../../types/limits.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { NO_SNAPSHOTS } from "../../support/no_snapshots.ts";

const peerKey = (name: string) => name as PeerKey;
const blockHash = (height: number) => `${height}` as BlockHash;

function serverOver(chain: {
  readonly finalHeight: number;
  readonly bodyBytes?: number;
  readonly oldestHeight?: number;
  readonly reads?: number[];
  /** Sealed transactions in each block, and up to where they are open. */
  readonly sealedCount?: number;
  readonly bundleCount?: number;
  readonly executedHeight?: number;
  readonly answerBytesMax?: number;
  /** Has it a certificate of its own? Otherwise it is final by the next that has. */
  isProven(height: number): boolean;
}) {
  const heightsMax = 2 * chain.finalHeight + RANGE_HEADERS_MAX;
  const within = (height: Height) => height >= (chain.oldestHeight ?? 1) && height <= chain.finalHeight;
  return createSyncServer({
    store: {
      boundary: () => undefined,
      finalHeight: Height.of(chain.finalHeight),
      blockAt: (height) => {
        chain.reads?.push(height);
        return within(height)
          ? ({
              header: {
                height,
                bodyBytes: chain.bodyBytes ?? 10,
                transactionCount: 1,
                sealedCount: chain.sealedCount ?? 0,
                bundleCount: chain.bundleCount ?? 0,
              },
              lists: [],
            } as unknown as Block)
          : undefined;
      },
      operation: (height) => {
        const openings = Array.from({ length: (chain.sealedCount ?? 0) + (chain.bundleCount ?? 0) }, () => ({
          type: "seed",
          seed: new Uint8Array(32).fill(height),
        }));
        return height <= (chain.executedHeight ?? 0) ? ({ height, openings } as unknown as OperationEntry) : undefined;
      },
      heightOf: (hash) => (within(Height.of(Number(hash))) ? Height.of(Number(hash)) : undefined),
      blockByHash: (hash) => (hash === blockHash(1) ? ({ header: { height: 1 } } as Block) : undefined),
      finality: (height) => {
        let proven = Number(height);
        while (proven < heightsMax && !chain.isProven(proven)) proven++;
        const ballot = { kind: "commit", blockHash: blockHash(proven), height: proven };
        return within(height) ? ({ height, blockHash: blockHash(height), certificate: { ballot } } as FinalityEntry) : undefined;
      },
      snapshots: NO_SNAPSHOTS,
    },
    commonHeightsApart: 4_096,
    answerBytesMax: chain.answerBytesMax ?? RANGE_BYTES_MAX,
    replica: { answer: () => undefined, heldBlock: () => undefined, isJustified: () => true },
    currentStatus: () => ({
      epoch: Epoch.ZERO,
      view: View.ZERO,
      finalHeight: Height.ZERO,
      finalHash: blockHash(0),
      oldestHeight: Height.ZERO,
    }),
  });
}

async function blocksOf(server: ReturnType<typeof serverOver>, { from, to, openingsFrom = 0 }: Readonly<Record<string, number>>) {
  const hashes = Array.from({ length: (to ?? 0) - (from ?? 0) + 1 }, (_, index) => blockHash((from ?? 0) + index));
  const response = await server({ type: "blocks", fromHeight: Height.of(from ?? 0), hashes, openingsFrom });
  if (response.type !== "blocks") throw new Error("another type");
  return { heights: response.blocks.map(({ header }) => Number(header.height)), openings: response.openings.map(({ length }) => length) };
}

t.test("createSyncServer: large blocks or pruned heights, the response stays within its bytes and is contiguous", async (t) => {
  const server = serverOver({ finalHeight: 50, bodyBytes: RANGE_BYTES_MAX / 4, isProven: () => true });
  t.same((await blocksOf(server, { from: 1, to: 50 })).heights, [1, 2, 3]);
  t.same((await blocksOf(serverOver({ finalHeight: 50, oldestHeight: 20, isProven: () => true }), { from: 5, to: 9 })).heights, []);
});

t.test("createSyncServer: lanes and bundles, decryption results only of the blocks that are open here", async (t) => {
  const server = serverOver({ finalHeight: 9, sealedCount: 2, bundleCount: 1, executedHeight: 6, isProven: () => true });
  t.same(await blocksOf(server, { from: 5, to: 7 }), { heights: [5, 6, 7], openings: [3, 3, 0] });
});

t.test("createSyncServer: decryption results that fill several responses, come in parts, never a bare block", async (t) => {
  const bodyBytes = RANGE_BYTES_MAX - 50_000;
  const full = serverOver({ finalHeight: 3, sealedCount: 2_048, executedHeight: 2, bodyBytes, isProven: () => true });
  const first = await blocksOf(full, { from: 1, to: 3 });
  const [count = 0] = first.openings;
  t.same(first, { heights: [1], openings: [count] });
  t.ok(count > 1_000 && count < 2_048, `${count} at first`);
  t.same(await blocksOf(full, { from: 1, to: 1, openingsFrom: count }), { heights: [], openings: [2_048 - count] }, "the rest");
  t.same(await blocksOf(full, { from: 1, to: 1, openingsFrom: 2_048 }), { heights: [], openings: [] }, "there is no more");
  t.same(await blocksOf(full, { from: 3, to: 3 }), { heights: [3], openings: [0] }, "not open here");
  const small = { finalHeight: 3, sealedCount: 3, executedHeight: 3, isProven: () => true };
  const tiny = serverOver({ ...small, answerBytesMax: 1 });
  t.same(await blocksOf(tiny, { from: 1, to: 3 }), { heights: [1], openings: [1] }, "whatever the limit, one of each goes");
  t.same(await blocksOf(tiny, { from: 1, to: 1, openingsFrom: 1 }), { heights: [], openings: [1] });
  const { heights } = await blocksOf(serverOver(small), { from: 1, to: 3 });
  t.same(heights, [1, 2, 3]);
  const bare: number[] = [];
  for (let answerBytesMax = 1; answerBytesMax < 20_000; answerBytesMax += 17) {
    const { openings } = await blocksOf(serverOver({ ...small, answerBytesMax }), { from: 1, to: 3 });
    if (openings.includes(0)) bare.push(answerBytesMax);
  }
  t.same(bare, [], "limits at which a block comes without openings");
});

t.test("createSyncServer: what it does not have, empty responses of the right type", async (t) => {
  const server = serverOver({ finalHeight: 3, isProven: () => true });
  t.match(await server({ type: "block", hash: blockHash(1) }), { type: "block", block: { header: { height: 1 } } });
  t.same(await server({ type: "block", hash: blockHash(9) }), { type: "block", block: undefined });
  t.same(await server({ type: "transactions", hashes: ["a" as TransactionHash] }), { type: "transactions", transactions: [] });
  t.same(await server({ type: "timeoutCertificates", fromView: View.of(1), toView: View.of(2) }), {
    type: "timeoutCertificates",
    certificates: [],
  });
  t.match(await server({ type: "status" }), { type: "status", status: { finalHash: "0" } });
});

type Answers = Readonly<Record<string, SyncResponse | Error>>;

function client(answers: Answers, linked: readonly string[] = []) {
  const asked: string[] = [];
  const inputs: ReplicaInput[] = [];
  const syncClient = createSyncClient({
    network: {
      peers: linked.map((name) => ({ peer: peerKey(name), validator: 0 }) as unknown as PeerInfo),
      request: async (peer) => {
        asked.push(peer);
        const answer = answers[peer];
        if (answer === undefined || answer instanceof Error) throw answer ?? new Error("gone");
        return answer;
      },
    },
    submit: (input) => inputs.push(input),
    onFailure: () => undefined,
  });
  const run = async (candidates: readonly string[], request: SyncRequest = { type: "block", hash: blockHash(1) }) => {
    const effect: RequestEffect = { type: "request", requestId: 7, candidates: candidates.map(peerKey), request, deadlineMs: 1_000 };
    syncClient.perform(effect);
    for (let turn = 0; turn < 5; turn++) await new Promise<void>((resolve) => setImmediate(resolve));
  };
  return { asked, inputs, run, syncClient };
}

const full: SyncResponse = { type: "block", block: { header: { height: 1 } } as Block };
const empty: SyncResponse = { type: "block", block: undefined };

t.test("createSyncClient: the first candidate fails or has nothing, the next is asked; one answer is fed back", async (t) => {
  const { asked, inputs, run } = client({ a: new Error("deadline"), b: empty, c: full });
  await run(["a", "b", "c"]);
  t.same(asked, ["a", "b", "c"]);
  t.match(inputs, [{ type: "response", requestId: 7, from: "c", response: full, unhelpful: ["a", "b"] }]);
  t.equal(inputs.length, 1);
});

t.test("createSyncClient: nobody has it, the empty response counts; nobody answers, requestFailed", async (t) => {
  const nothing = client({ a: empty, b: new Error("gone") });
  await nothing.run(["a", "b"]);
  t.match(nothing.inputs, [{ type: "response", from: "a", unhelpful: ["b"] }]);
  const failing = client({});
  await failing.run(["a", "b", "c", "d"]);
  t.same(failing.asked, ["a", "b", "c"], "at most three attempts");
  t.same(failing.inputs, [{ type: "requestFailed", requestId: 7, unhelpful: ["a", "b", "c"] }]);
  const alone = client({});
  await alone.run([]);
  t.same(alone.inputs, [{ type: "requestFailed", requestId: 7, unhelpful: [] }], "nobody to ask");
});

t.test("createSyncClient: no candidates, any linked validator, another one first each time", async (t) => {
  const { asked, run } = client({ a: full, b: full }, ["a", "b"]);
  await run([]);
  await run([]);
  t.same(asked, ["a", "b"]);
});

t.test(
  "createSyncClient: a response that trickles on beyond its time, the next is asked beside it, and whoever is first counts",
  async (t) => {
    const asked: { readonly peer: string; readonly signal: AbortSignal; readonly end: (response: SyncResponse) => void }[] = [];
    const inputs: ReplicaInput[] = [];
    const syncClient = createSyncClient({
      network: {
        peers: [],
        request: (peer, _, { signal }) =>
          new Promise((resolve, reject) => {
            asked.push({ peer, signal, end: resolve });
            signal.addEventListener("abort", () => reject(signal.reason));
          }),
      },
      submit: (input) => inputs.push(input),
      onFailure: () => undefined,
      // A timer that comes late on a busy machine must not use up the time of the next peer.
      nowMs: () => 0,
    });
    const until = async (isTrue: () => boolean): Promise<void> => {
      for (const endMs = performance.now() + 5_000; !isTrue() && performance.now() < endMs;)
        await new Promise((resolve) => setTimeout(resolve, 5));
    };
    const candidates = ["a", "b", "c", "d"].map(peerKey);
    const request: SyncRequest = { type: "block", hash: blockHash(1) };
    syncClient.perform({ type: "request", requestId: 7, candidates, request, deadlineMs: 40 });
    await until(() => asked.length === 3);
    t.same(
      asked.map(({ peer }) => peer),
      ["a", "b", "c"],
    );
    asked[1]?.end(full);
    await until(() => inputs.length > 0);
    t.match(inputs, [{ type: "response", requestId: 7, from: "b", response: full, unhelpful: ["a"] }]);
    t.same(
      asked.map(({ signal }) => signal.aborted),
      [true, true, true],
    );
    syncClient.perform({ type: "request", requestId: 8, candidates: candidates.slice(0, 1), request, deadlineMs: 10 });
    await until(() => asked.length === 4);
    await new Promise((resolve) => setTimeout(resolve, 50));
    asked[3]?.end(full);
    await until(() => inputs.length > 1);
    t.match(inputs[1], { type: "response", requestId: 8, from: "a" }, "where nobody else is left to ask, a slow answer is waited for");
  },
);

t.test("createSyncClient: stopped, asks nobody", async (t) => {
  const { asked, run, syncClient } = client({ a: full });
  syncClient.stop();
  await run(["a"]);
  t.same(asked, []);
});
