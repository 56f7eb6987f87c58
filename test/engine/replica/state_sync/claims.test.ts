/** E30: what peers claim without proof makes the joiner ask, and neither holds blocks back nor decides whether a snapshot is loaded. */

import t from "tap";
import { createVouchers } from "../../../../engine/replica/state_sync/offers.ts";
import { createSource, freeSources } from "../../../../engine/replica/state_sync/sources.ts";
import type { ChunkName } from "../../../../types/application.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { SyncResponse } from "../../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../../types/sync/sync_request.ts";
import { counting } from "../../../conformance/samples.ts";
import { APART, AT_GENESIS, ENDED_MS, honest, meet, offerIn, plan } from "./peers.ts";

const NOTHING: SyncResponse = { type: "snapshot", headers: [], certificate: undefined, manifest: [] };
const silent = () => undefined;
/** Offers a true snapshot, and is slow with all that follows. */
const offering = (request: SyncRequest) => (["boundaries", "snapshot", "keygen"].includes(request.type) ? honest(request) : undefined);

t.test("E30: holdsBlocks: not for a claim, however it changes, nor for a true snapshot near our own height", async (t) => {
  const { joiner, observe, pass, asked } = meet({ leadMin: 1_000 }, { a: silent, b: offering });
  for (const finalHeight of [1_000_000, 1, 1_000_000]) {
    for (const peer of ["a", "b"]) observe(peer, 2, { finalHeight, oldestHeight: 0 });
    t.equal(joiner.holdsBlocks, false);
    pass(ENDED_MS);
  }
  t.ok(asked.includes("b snapshot"));
  t.equal(joiner.progress.phase, "seeking");
});

t.test("E30: holdsBlocks: for a certified snapshot that is far ahead", async (t) => {
  const { joiner, observe } = meet({ leadMin: 40 }, { a: offering });
  observe("a", 2);
  t.equal(joiner.holdsBlocks, true);
});

t.test("E30: peers that have pruned and have no snapshot yet are asked until they have one", async (t) => {
  let hasSnapshot = false;
  const answer = (request: SyncRequest) => (request.type === "snapshot" && !hasSnapshot ? NOTHING : offering(request));
  const { joiner, observe, pass } = meet(
    { own: { ...AT_GENESIS, finalHeight: 1 }, leadMin: undefined, validatorOf: () => 0 },
    { a: answer },
  );
  observe("a", 2);
  for (let step = 0; step < 100; step++) pass(ENDED_MS);
  t.equal(joiner.progress.phase, "seeking");
  hasSnapshot = true;
  pass(ENDED_MS);
  t.equal(joiner.progress.phase, "loading");
});

/** In steps of two seconds, with deadlines of one: when a node at height 1 begins to load, if at all. `ownAt`: what its catching up has brought by then. */
function stepOfLoading(options, peers: Record<string, "pruned" | "holding">, ownAt = (_step: number) => ({})): number | undefined {
  const own = { ...AT_GENESIS, finalHeight: 1 };
  const validatorOf = (peer: string) => (peer === "validator" ? 0 : undefined);
  const answers = Object.fromEntries(Object.keys(peers).map((peer) => [peer, offering]));
  const { joiner, observe, pass } = meet({ own, validatorOf, ...options }, answers);
  for (const [peer, claim] of Object.entries(peers)) observe(peer, 2, claim === "holding" ? { oldestHeight: 0 } : {});
  for (let step = 1; step <= 20; step++) {
    pass(ENDED_MS, ownAt(step));
    if (joiner.progress.phase === "loading") return joiner.holdsBlocks ? -step : step;
  }
  return undefined;
}

const [PREFERRING, PRUNING] = [{ leadMin: undefined }, { leadMin: 1_000 }];
const blocksCome = (step: number) => ({ finalHeight: 1 + step });
const headersCome = (step: number) => ({ checkpointPages: step });

for (const [what, options, peers, ownAt, expected] of [
  ["the validators have pruned, and nobody has the block: soon", PREFERRING, { validator: "pruned" }, headersCome, 1],
  ["only a full node says so: after the long wait", PREFERRING, { full: "pruned" }, undefined, 6],
  ["only a full node says so, and blocks come: never", PRUNING, { full: "pruned" }, blocksCome, undefined],
  [
    "a peer claims to have the block and never serves it: after the long wait",
    PREFERRING,
    { validator: "pruned", full: "holding" },
    undefined,
    6,
  ],
  [
    "a node that prefers blocks gets those of that peer: never",
    PREFERRING,
    { validator: "pruned", full: "holding" },
    blocksCome,
    undefined,
  ],
  ["it is on its way down from its checkpoint: never", PREFERRING, { validator: "pruned", full: "holding" }, headersCome, undefined],
  [
    "that peer lets blocks trickle to a node that prunes: after the long wait",
    PRUNING,
    { validator: "pruned", full: "holding" },
    blocksCome,
    6,
  ],
]) {
  t.test(`E30: a snapshot in place of pruned blocks, which it never holds back; ${what}`, async (t) => {
    t.equal(stepOfLoading(options, peers, ownAt), expected);
  });
}

t.test("E30: a node that prefers blocks gives a snapshot up when blocks come after all", async (t) => {
  const { joiner, observe, pass } = meet({ ...PREFERRING, own: { ...AT_GENESIS, finalHeight: 1 } }, { a: offering });
  observe("a", 2);
  for (let step = 0; step < 6; step++) pass(ENDED_MS);
  t.equal(joiner.progress.phase, "loading");
  pass(ENDED_MS, { finalHeight: 2 });
  t.equal(joiner.progress.phase, "following");
});

t.test("E30: an archive never gives up its blocks for a snapshot, and loads one only while it is empty", async (t) => {
  function progressAt(finalHeight: number) {
    const options = { own: { ...AT_GENESIS, finalHeight }, isArchive: true, validatorOf: () => 0 };
    const { joiner, observe, pass } = meet(options, { a: offering });
    observe("a", 2);
    for (let step = 0; step < 20; step++) pass(ENDED_MS);
    return joiner.progress;
  }
  t.same(progressAt(1), { phase: "refusing", obstacle: "archive" });
  t.equal(progressAt(0).phase, "loading");
});

t.test("E30: freeSources: equals take turns, so a peer that answers little does not get every request", async (t) => {
  const sources = ["a", "b", "c"].map((peer) => createSource(peer, { finalHeight: 9 }));
  const asked = [0, 1, 2, 3].map((turn) => {
    const [first] = freeSources(sources, [], { kind: "other", finalHeight: 0, nowMs: 0 });
    first.turns.other = turn;
    return first.peer;
  });
  t.same(asked, ["a", "b", "c", "a"]);
});

t.test("E30: the only peer that still has a snapshot does not keep us from a newer one of the others", async (t) => {
  const names = [toHex<ChunkName>(counting(32, 1))];
  const newer = (request: SyncRequest): SyncResponse | undefined => {
    if (request.type === "snapshot") return offerIn(2, { mark: 3, height: 3 * APART });
    return request.type === "parts" ? { type: "parts", parts: [] } : honest(request);
  };
  const { joiner, observe, pass } = meet({ planOf: () => ({ ...plan, names }) }, { slow: offering, b: newer });
  observe("slow", 2);
  t.match(joiner.progress, { phase: "loading", height: 2 * APART });
  observe("b", 2);
  for (let step = 0; step < 2; step++) pass(ENDED_MS);
  t.match(joiner.progress, { phase: "loading", height: 3 * APART });
});

t.test("E27: a part that one peer has named and nobody has: nothing is loaded, and no other peer is asked for it", async (t) => {
  const naming = (request: SyncRequest): SyncResponse => {
    if (request.type === "keygen") return { type: "keygen", pieces: [] };
    return request.type === "snapshot" ? offerIn(2, { mark: 3, part: Uint8Array.of(1) }) : honest(request);
  };
  const without = (request: SyncRequest) => (request.type === "snapshot" ? NOTHING : naming(request));
  const { joiner, observe, pass, asked } = meet({}, { liar: naming, b: without });
  for (const peer of ["liar", "b"]) observe(peer, 2);
  pass(ENDED_MS);
  t.same([joiner.progress.phase, joiner.holdsBlocks], ["seeking", false]);
  t.same([...new Set(asked.filter((each) => each.endsWith("keygen")))], ["liar keygen"]);
});

t.test("E30: a peer that has lied is not asked again, and is forgotten when it has gone", async (t) => {
  const lying = (request: SyncRequest): SyncResponse => (request.type === "snapshot" ? offerIn(2, { mark: 9 }) : honest(request));
  const { observe, pass, lose, blamed } = meet({}, { a: lying });
  observe("a", 2);
  pass(ENDED_MS);
  t.same(blamed, ["a"]);
  lose("a");
  observe("a", 2);
  t.same(blamed, ["a", "a"]);
});

t.test("E27: createVouchers: each validator has one word, its last", async (t) => {
  const vouchers = createVouchers(2);
  const add = (validator: number, keygenName: string) => vouchers.add({ snapshot: { height: 16, keygenName } }, validator);
  t.same([add(0, "a"), add(0, "a"), add(0, "b"), add(1, "a"), add(2, "a")], [false, false, false, false, true]);
});
