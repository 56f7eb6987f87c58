/** E30: what peers claim without proof makes the joiner ask, and neither holds blocks back nor decides whether a snapshot is loaded. */

import t from "tap";
import { createVouchers } from "../../../replica/joining/offers.ts";
import type { ChunkName } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import type { SyncRequest, SyncResponse } from "../../../types/sync.ts";
import { counting } from "../../conformance/samples.ts";
import { APART, ENDED_MS, honest, meet, offerIn, plan } from "./peers.ts";

const NOTHING: SyncResponse = { type: "snapshot", headers: [], certificate: undefined, manifest: [] };
const silent = () => undefined;
/** Offers a true snapshot, and is slow with all that follows. */
const offering = (request: SyncRequest) => (["boundaries", "snapshot", "keygen"].includes(request.type) ? honest(request) : undefined);

t.test("E30: holdsBlocks: not for a claim, however it changes, nor for a true snapshot near our own height", async (t) => {
  const { joiner, hear, pass, asked } = meet({ leadMin: 1_000 }, { a: silent, b: offering });
  for (const finalHeight of [1_000_000, 1, 1_000_000]) {
    for (const peer of ["a", "b"]) hear(peer, 2, { finalHeight, oldestHeight: 0 });
    t.equal(joiner.holdsBlocks, false);
    pass(ENDED_MS);
  }
  t.ok(asked.includes("b snapshot"));
  t.equal(joiner.progress.phase, "seeking");
});

t.test("E30: holdsBlocks: for a certified snapshot that is far ahead", async (t) => {
  const { joiner, hear } = meet({ leadMin: 40 }, { a: offering });
  hear("a", 2);
  t.equal(joiner.holdsBlocks, true);
});

t.test("E30: an archive keeps its history while blocks come, whoever claims to have pruned them", async (t) => {
  const { joiner, hear, pass, asked } = meet({ leadMin: undefined }, { a: offering });
  hear("a", 2);
  for (let step = 1; step <= 20; step++) pass(ENDED_MS, { syncAnswers: step });
  t.same([joiner.progress.phase, asked], ["following", []]);
  pass(ENDED_MS, { syncAnswers: 20 });
  t.same([joiner.progress.phase, joiner.holdsBlocks], ["loading", false], "none has come for a while");
  pass(ENDED_MS, { syncAnswers: 21, finalHeight: 1 });
  t.equal(joiner.progress.phase, "following", "they come again");
});

t.test("E30: a peer that claims to have our next block and never serves it does not keep the snapshot out", async (t) => {
  const { joiner, hear, pass } = meet({ leadMin: undefined }, { a: offering, liar: silent });
  hear("a", 2);
  hear("liar", 0, { oldestHeight: 0 });
  const phases = Array.from({ length: 6 }, () => {
    pass(ENDED_MS);
    return joiner.progress.phase;
  });
  t.same(phases, [...new Array(5).fill("following"), "loading"]);
});

t.test("E30: the only peer that still has a snapshot does not keep us from a newer one of the others", async (t) => {
  const names = [toHex<ChunkName>(counting(32, 1))];
  const newer = (request: SyncRequest): SyncResponse | undefined => {
    if (request.type === "snapshot") return offerIn(2, { mark: 3, height: 3 * APART });
    return request.type === "parts" ? { type: "parts", parts: [] } : honest(request);
  };
  const { joiner, hear, pass } = meet({ planOf: () => ({ ...plan, names }) }, { slow: offering, b: newer });
  hear("slow", 2);
  t.match(joiner.progress, { phase: "loading", height: 2 * APART });
  hear("b", 2);
  for (let step = 0; step < 2; step++) pass(ENDED_MS);
  t.match(joiner.progress, { phase: "loading", height: 3 * APART });
});

t.test("E27: a part that one peer has named and nobody has: nothing is loaded, and the others are not blamed", async (t) => {
  const naming = (request: SyncRequest): SyncResponse => {
    if (request.type === "keygen") return { type: "keygen", pieces: [] };
    return request.type === "snapshot" ? offerIn(2, { mark: 3, part: Uint8Array.of(1) }) : honest(request);
  };
  const without = (request: SyncRequest) => (request.type === "snapshot" ? NOTHING : naming(request));
  const { joiner, hear, pass, blamed } = meet({}, { liar: naming, b: without });
  for (const peer of ["liar", "b"]) hear(peer, 2);
  pass(ENDED_MS);
  t.same([joiner.progress.phase, joiner.holdsBlocks, blamed], ["seeking", false, []]);
});

t.test("E30: a peer that has lied is not asked again, and is forgotten when it has gone", async (t) => {
  const lying = (request: SyncRequest): SyncResponse => (request.type === "snapshot" ? offerIn(2, { mark: 9 }) : honest(request));
  const { hear, pass, lose, blamed } = meet({}, { a: lying });
  hear("a", 2);
  pass(ENDED_MS);
  t.same(blamed, ["a"]);
  lose("a");
  hear("a", 2);
  t.same(blamed, ["a", "a"]);
});

t.test("E27: createVouchers: each validator has one word, its last", async (t) => {
  const vouchers = createVouchers(2);
  const add = (validator: number, keygenName: string) => vouchers.add({ snapshot: { height: 16, keygenName } }, validator);
  t.same([add(0, "a"), add(0, "a"), add(0, "b"), add(1, "a"), add(2, "a")], [false, false, false, false, true]);
});
