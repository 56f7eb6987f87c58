/** E25, E27: whom a newcomer believes where the validators have changed. */

import t from "tap";
import { extendBoundariesHash, NO_BOUNDARIES } from "../../../../crypto/boundary.ts";
import { hashHeader, sha256, validatorSetContext } from "../../../../crypto/hashes.ts";
import { isAdoptable } from "../../../../engine/replica/state_sync/interface.ts";
import { PORTION_PARTS } from "../../../../engine/replica/state_sync/loading.ts";
import { REQUESTS_PER_PEER } from "../../../../engine/replica/state_sync/sources.ts";
import { createStateSync, type StateSyncOptions, UNKEPT_BYTES_MAX } from "../../../../engine/replica/state_sync/state_sync.ts";
import type { ChunkName } from "../../../../types/application.ts";
import type { BlockHeader } from "../../../../types/blocks/block.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type BlockHash, Epoch, Height, TimestampMs, ValidatorIndex, View, ZERO_HASH } from "../../../../types/ids.ts";
import { STATE_SYNC_BLOCKS } from "../../../../types/limits.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import { CHUNK_BYTES } from "../../../../types/sync/chunks.ts";
import type { SyncResponse } from "../../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../../types/sync/sync_request.ts";
import { boundaries } from "../../../conformance/epoch_samples.ts";
import { CHAIN_ID, counting, header } from "../../../conformance/samples.ts";
import {
  APART,
  AT_GENESIS,
  bls,
  certify,
  DAY_MS,
  ENDED_MS,
  ENDS,
  endOf,
  FIRST,
  honest,
  meet,
  offerIn,
  PART,
  partIn,
  planIn,
  setOf,
} from "./peers.ts";

const boundariesHash = ENDS.reduce(extendBoundariesHash, NO_BOUNDARIES);

t.test("E25: createStateSync: the ends of epochs come first, and then a snapshot under a certificate of the newest set", async (t) => {
  const { joiner, observe, pass, blamed, asked } = meet({}, { a: honest });
  pass(ENDED_MS);
  observe("a", 2);
  t.same(asked.slice(0, 2), ["a boundaries", "a snapshot"]);
  t.match(joiner.progress, { phase: "loading", height: 2 * APART });
  t.same(blamed, []);
});

t.test("E25: createStateSync: validators that changed long ago are believed only below a checkpoint", async (t) => {
  const hash = hashHeader(ENDS[1].closing);
  const phaseWith = (checkpoint: StateSyncOptions["checkpoint"], afterMs: number): string => {
    const { joiner, observe, pass } = meet({ checkpoint }, { a: honest });
    pass(TimestampMs.of(ENDED_MS + afterMs));
    observe("a", 2);
    return joiner.progress.phase;
  };
  t.equal(phaseWith(undefined, 9 * DAY_MS), "loading");
  t.equal(phaseWith(undefined, 11 * DAY_MS), "refusing");
  t.equal(phaseWith("genesis", 11 * DAY_MS), "loading");
  t.equal(phaseWith({ height: Height.of(20), hash }, 11 * DAY_MS), "loading", "the last of them is the checkpoint itself");
  t.equal(phaseWith({ height: Height.of(19), hash }, 11 * DAY_MS), "refusing");
});

t.test("E25: createStateSync: an epoch that has ended twice: nothing is loaded, and nobody is blamed", async (t) => {
  const other = [endOf(0, { mark: 1, next: 5, height: 11 }), endOf(1, { mark: 5, next: 6 })];
  const onOther = (request: SyncRequest): SyncResponse => {
    if (request.type === "boundaries") return { type: "boundaries", proofs: other.slice(request.fromEpoch) };
    return request.type === "snapshot" ? offerIn(2, { mark: 6 }) : honest(request);
  };
  const nothing = (request: SyncRequest): SyncResponse =>
    request.type === "snapshot" ? { type: "snapshot", headers: [], certificate: undefined, manifest: [] } : honest(request);
  const { joiner, observe, pass, blamed } = meet({}, { a: nothing, b: onOther });
  pass(ENDED_MS);
  observe("a", 2);
  observe("b", 2);
  const blocks = [ENDS[0], other[0]].map((end) => end && hashHeader(end.closing));
  t.same(joiner.progress, { phase: "refusing", obstacle: { epoch: 0, blocks } });
  t.same(blamed, []);
});

t.test("E25, E27: createStateSync: who lies about epochs is not asked again", async (t) => {
  const lies: Readonly<Record<string, (request: SyncRequest) => SyncResponse>> = {
    "an end that the set before did not sign": (request) =>
      request.type === "boundaries" ? { type: "boundaries", proofs: [endOf(0, { mark: 9, next: 2 })] } : honest(request),
    "an end whose parts do not belong together": (request) =>
      request.type === "boundaries" ? { type: "boundaries", proofs: boundaries } : honest(request),
    "an end of the last epoch that can be counted": (request) => {
      const end = endOf(0, { mark: 1, next: 2 });
      const closing = { ...end.closing, epoch: Epoch.of(Number.MAX_SAFE_INTEGER) };
      return request.type === "boundaries" ? { type: "boundaries", proofs: [{ ...end, closing }] } : honest(request);
    },
    "a snapshot that another set has signed": (request) => (request.type === "snapshot" ? offerIn(2, { mark: 2 }) : honest(request)),
    "a part that the state does not name": (request) => {
      const part = partIn(setOf(2, 3), 9);
      if (request.type === "snapshot") return offerIn(2, { mark: 3, part });
      return request.type === "keygen" && request.name === toHex(sha256(part)) ? { type: "keygen", pieces: [part] } : honest(request);
    },
  };
  for (const [what, lie] of Object.entries(lies)) {
    const { observe, pass, blamed, asked } = meet({ checkpoint: "genesis" }, { a: lie });
    pass(ENDED_MS);
    observe("a", 2);
    pass(ENDED_MS);
    t.same(blamed, ["a"], `${what}: ${asked.join(", ")}`);
  }
});

/** A peer with 640 blocks of this size below its snapshot, and 64 pages. It refuses blocks, as one does of whom a full node has asked too much. */
function meetRefusing(bodyBytes: number) {
  const chain: BlockHeader[] = [];
  for (let height = 1; height <= 641; height++) {
    const parent = chain.at(-1);
    const place = { epoch: Epoch.ZERO, height: Height.of(height), view: View.of(height), executedHeight: Height.of(height - 1) };
    chain.push({
      ...header,
      ...place,
      bodyBytes,
      parentView: View.of(height - 1),
      parentHash: parent === undefined ? header.parentHash : hashHeader(parent),
    });
  }
  const naming = chain.pop() as BlockHeader;
  const names = Array.from({ length: 64 }, (_, page) => toHex<ChunkName>(counting(32, page)));
  const blockCounts: number[] = [];
  const answer = (request: SyncRequest): SyncResponse => {
    if (request.type === "snapshot")
      return { type: "snapshot", headers: [naming], certificate: certify(naming, 1), manifest: [sha256(FIRST.part)] };
    if (request.type === "keygen") return { type: "keygen", pieces: [FIRST.part] };
    if (request.type === "headers") return { type: "headers", headers: chain, certificate: undefined };
    if (request.type === "parts") return { type: "parts", parts: request.names.map(() => PART) };
    if (request.type !== "blocks") return honest(request);
    blockCounts.push(request.hashes.length);
    return { type: "blocks", blocks: [], openings: [] };
  };
  const met = meet({ planOf: () => ({ ...FIRST.plan, names }) }, { a: answer });
  met.observe("a", 0);
  return { ...met, blockCounts };
}

t.test(
  "E29, E30: createStateSync: a peer that gives no blocks at the moment is asked for pages meanwhile, and for blocks after a pause",
  async (t) => {
    const { joiner, pass, blockCounts } = meetRefusing(0);
    t.match(joiner.progress, { partsLoaded: 64 + 1, parts: 64 + 1 + 640 });
    t.equal(blockCounts.length, 1);
    pass(ENDED_MS);
    t.equal(blockCounts.length, 2);
  },
);

t.test("E30: createStateSync: small blocks are asked for by the hundreds, large ones by 2 MiB", async (t) => {
  t.same(
    [0, 2 ** 15, 2 ** 23].map((bodyBytes) => meetRefusing(bodyBytes).blockCounts),
    [[256], [64], [1]],
  );
});

t.test(
  "E25: createStateSync: a checkpoint that our own chain has passed, no headers down to it are wanted, which peers may have pruned",
  async (t) => {
    const lowestAskedAt = (finalHeight: number): number | undefined => {
      const naming = { ...header, epoch: Epoch.ZERO, height: Height.of(2_001), executedHeight: Height.of(2_000) };
      let lowest: number | undefined;
      const answer = (request: SyncRequest): SyncResponse => {
        if (request.type === "headers") lowest = request.fromHeight;
        if (request.type === "keygen") return { type: "keygen", pieces: [FIRST.part] };
        if (request.type !== "snapshot") return honest(request);
        return { type: "snapshot", headers: [naming], certificate: certify(naming, 1), manifest: [sha256(FIRST.part)] };
      };
      const checkpoint = { height: Height.of(20), hash: hashHeader(header) };
      meet({ checkpoint, planOf: () => FIRST.plan, own: { ...AT_GENESIS, finalHeight: Height.of(finalHeight) } }, { a: answer }).observe(
        "a",
        0,
      );
      return lowest;
    };
    t.same([19, 20].map(lowestAskedAt), [20, 2_000 - STATE_SYNC_BLOCKS + 1]);
  },
);

t.test(
  "E30: createStateSync: whoever has offered the snapshot, before it was chosen or after, is asked for its parts at once",
  async (t) => {
    const names = Array.from({ length: 200 }, (_, page) => toHex<ChunkName>(sha256(Uint8Array.of(page))));
    const peers = ["a", "b", "c"] as PeerKey[];
    const joiner = createStateSync({
      chainId: CHAIN_ID,
      bls,
      planOf: () => ({ names, isChunk: () => true }),
      vouchersWanted: 2,
      validatorOf: (peer) => ValidatorIndex.of(peers.indexOf(peer)),
      leadMin: 8,
      commonHeightsApart: APART,
      requestDeadlineMs: 1_000,
      own: AT_GENESIS,
      checkpoint: undefined,
      firstRequestId: 0,
    });
    const place = { epoch: Epoch.ZERO, view: View.of(90), finalHeight: Height.of(90) };
    const status = { ...place, finalHash: ZERO_HASH as BlockHash, oldestHeight: Height.of(60) };
    for (const peer of peers) joiner.step({ type: "peerStatus", peer, status }, 0);
    for (const [requestId, from] of peers.entries())
      joiner.step({ type: "response", requestId, from, response: offerIn(0, { mark: 1 }) }, 0);
    const asked = joiner
      .step({ type: "found", names: new Set() }, 0)
      .flatMap((effect) => (effect.type === "request" && effect.request.type === "parts" ? effect.candidates : []));
    t.same(asked, [...peers, ...peers]);
  },
);

t.test("E30: createStateSync: pages come while headers are awaited, and no faster than the disk takes them", async (t) => {
  const names = Array.from({ length: 1_024 }, (_, page) => toHex<ChunkName>(sha256(Uint8Array.of(page, page >> 8))));
  const page = new Uint8Array(CHUNK_BYTES);
  const answer = (request: SyncRequest): SyncResponse | undefined => {
    if (request.type === "parts") return { type: "parts", parts: request.names.map(() => page) };
    if (request.type === "keygen") return { type: "keygen", pieces: [FIRST.part] };
    return request.type === "snapshot" ? offerIn(0, { mark: 1, part: FIRST.part }) : undefined;
  };
  const { joiner, observe, pass, keepAll } = meet({ planOf: () => ({ ...FIRST.plan, names }) }, { a: answer });
  const loadedBytes = (): number => (joiner.progress.phase === "loading" ? (joiner.progress.partsLoaded - 1) * CHUNK_BYTES : 0);
  observe("a", 0);
  pass(ENDED_MS);
  const underWayBytes = REQUESTS_PER_PEER * PORTION_PARTS * CHUNK_BYTES;
  t.ok(loadedBytes() >= UNKEPT_BYTES_MAX && loadedBytes() <= UNKEPT_BYTES_MAX + underWayBytes, `${loadedBytes()} bytes wait`);
  pass(ENDED_MS);
  keepAll();
  t.equal(loadedBytes(), names.length * CHUNK_BYTES);
});

t.test("E25: createStateSync: an old end counts before the first tick, too", async (t) => {
  const { joiner, observe } = meet({ own: { ...AT_GENESIS, timeMs: ENDED_MS + 11 * DAY_MS } }, { a: honest });
  observe("a", 2);
  t.same(joiner.progress, { phase: "refusing", obstacle: "checkpointNeeded" });
});

t.test("E25: createStateSync: ends that our own chain has passed ask for no checkpoint, and are not asked for again", async (t) => {
  const { joiner, observe, pass, asked } = meet({}, { a: honest });
  pass(ENDED_MS + 11 * DAY_MS);
  observe("a", 2);
  t.equal(joiner.progress.phase, "refusing");
  asked.length = 0;
  pass(ENDED_MS + 11 * DAY_MS, { finalHeight: Height.of(21), validators: validatorSetContext(setOf(2, 3)), boundariesHash });
  t.same([joiner.progress.phase, asked.slice(0, 2)], ["loading", ["a snapshot", "a keygen"]]);
});

for (const [where, next] of [
  ["to another set", 6],
  ["by a detour to the true set", 3],
]) {
  t.test(`E25: createStateSync: retired keys that lead ${where} are refused, and do not keep the true snapshot out`, async (t) => {
    const forged = [endOf(0, { mark: 1, next: 5, height: 5 }), endOf(1, { mark: 5, next, height: 7 })];
    const forger = (request: SyncRequest): SyncResponse =>
      request.type === "boundaries" ? { type: "boundaries", proofs: forged.slice(request.fromEpoch) } : honest(request);
    const checkpoint = { height: Height.of(25), hash: hashHeader(header), epoch: 2, boundariesHash };
    const { joiner, observe, blamed } = meet({ checkpoint }, { a: honest, b: forger });
    observe("b", 2);
    t.same(joiner.progress, { phase: "refusing", obstacle: "otherChain" });
    observe("a", 2);
    t.same([joiner.progress.phase, blamed], ["loading", ["b"]]);
  });
}

t.test("E27: createStateSync: a state that names another set than the boundary proofs do is not loaded", async (t) => {
  const part = partIn(setOf(2, 6));
  const answer = (request: SyncRequest): SyncResponse => {
    if (request.type === "keygen") return { type: "keygen", pieces: [part] };
    return request.type === "snapshot" ? offerIn(2, { mark: 3, part }) : honest(request);
  };
  const { joiner, observe, blamed } = meet({ planOf: () => planIn(setOf(2, 6)) }, { a: answer });
  observe("a", 2);
  t.same([joiner.progress.phase, blamed], ["seeking", ["a"]]);
});

t.test("E25: isAdoptable: not once blocks have overtaken the snapshot, or have ended the epoch that it was checked from", async (t) => {
  const history = { snapshot: { height: 32 }, fromEpoch: 0 };
  const later = validatorSetContext(setOf(1, 2));
  const owns = [AT_GENESIS, { ...AT_GENESIS, finalHeight: 32 }, { finalHeight: 11, validators: later }];
  t.same(
    owns.map((own) => isAdoptable(history, own)),
    [true, false, false],
  );
});
