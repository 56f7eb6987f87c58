/** A validator's holder and chunk store, on a disk that loses what is not synced, and retrieval from holders that fail. */

import { setImmediate as nextTurn } from "node:timers/promises";
import t from "tap";
import { FaultyDisk } from "../../../../simulator/cluster/faulty_files.ts";
import { encodeBlob } from "../crypto/coding.ts";
import { countOf, encodeRuns } from "../crypto/runs.ts";
import { FREE_BYTES_MIN, openChunkStore } from "../node/chunk_store.ts";
import { createHolder } from "../node/holder.ts";
import { node } from "../node/index.ts";
import { receiptSignerOf } from "../node/receipts.ts";
import { createRestorer } from "../node/restorer.ts";
import { gather, sample } from "../node/retrieval.ts";
import { createIdealCode } from "../sim/ideal_code.ts";
import { encodeAnnouncement } from "../wire/announcement.ts";
import { rangesOf } from "../wire/layout.ts";

t.setTimeout(60_000);

const ZERO = "0".repeat(64);
const validators = ["a", "b", "c", "d"].map((ed25519PublicKey) => ({ ed25519PublicKey, weight: 1 }));
const tree = encodeBlob(
  createIdealCode(),
  Uint8Array.from({ length: 65_536 }, (_, at) => at % 251),
  2_048,
);
const runs = rangesOf(validators).map((range) => encodeRuns([tree.slice(range)]));
const record = { name: "a", sender: ZERO, root: tree.root, size: 65_536, pieces: 2_048, epoch: 0, validators: ZERO, certifyByMs: 100 };

/** Validator "b". Its chain has announced three blobs, and `state` changes that. */
function openHolder(disk, { bytesMax = 1e9, free = 1e12 } = {}) {
  const state = { announced: 3, timeMs: 0, certified: [], expired: [] };
  const isKnown = (number) => number <= state.announced && !state.expired.includes(number);
  const chain = {
    chainId: ZERO,
    timeMs: () => state.timeMs,
    oldest: () => Math.max(0, ...state.expired) + 1,
    announced: () => state.announced,
    blobOf: (number) => (isKnown(number) ? { ...record, number, isCertified: state.certified.includes(number) } : undefined),
    setOf: () => ({ validators }),
  };
  const store = openChunkStore({ files: disk.files(), parent: "/data", name: "blobs", bytesMax, freeBytes: () => free, onFailure() {} });
  const holder = createHolder({ chain, disk: store, own: { ed25519PublicKey: "b", isActive: true, sign: (_, done) => done("signed") } });
  const accept = (number, run = runs[1]) => new Promise((resolve) => holder.accept(number, run, resolve));
  function sweep(change) {
    Object.assign(state, change);
    while (holder.sweep());
    return store.numbers();
  }
  return { chain, holder, store, accept, sweep };
}

t.test("DA2: a validator signs only for its own run of an announced blob, which then survives a power cut", async (t) => {
  const disk = new FaultyDisk();
  const { accept, sweep } = openHolder(disk);
  const wrong = [runs[0], runs[1].with(9, 0), encodeRuns([tree.slice({ start: 512, count: 511 })]), new Uint8Array(0)];
  t.same(await Promise.all(wrong.map((run) => accept(1, run))), new Array(4).fill("wrongPieces"));
  t.same(await Promise.all([accept(4), accept(1), accept(1)]), ["notAnnounced", "signed", "signed"]);
  t.same(await openHolder(disk.crash("powerLost")).store.read(1), runs[1]);
  sweep({ timeMs: 100, certified: [1] });
  t.equal(await accept(2), "tooLate");
});

t.test("DA7: nothing is signed beyond the quota, on a disk that is almost full, or after a failed sync", async (t) => {
  const small = openHolder(new FaultyDisk(), { bytesMax: 2 * runs[1].length });
  t.same(await Promise.all([1, 2, 3].map((number) => small.accept(number))), ["signed", "signed", "quotaFull"]);
  small.sweep({ expired: [1] });
  t.equal(await small.accept(3), "signed");
  t.equal(await openHolder(new FaultyDisk(), { free: FREE_BYTES_MIN }).accept(1), "quotaFull");
  const failing = openHolder(Object.assign(new FaultyDisk(), { isSyncFailing: () => true }));
  t.same([await failing.accept(1), failing.store.bytes], ["diskFailed", 0]);
});

t.test("DA7, NM8: after a restart, runs stay through the replay, and go when their blobs lapse or expire", async (t) => {
  const disk = new FaultyDisk();
  const { accept } = openHolder(disk);
  await Promise.all([1, 2, 3].map((number) => accept(number)));
  const { holder, sweep } = openHolder(disk.crash("kill"));
  t.same(sweep({ announced: 0 }), [1, 2, 3]);
  t.same(sweep({ announced: 3, certified: [1], timeMs: 99 }), [1, 2, 3]);
  t.same([sweep({ certified: [1, 3], timeMs: 100 }), holder.isNeeded], [[1, 3], true]);
  t.same([sweep({ expired: [1, 2, 3] }), holder.isNeeded], [[], false]);
});

/** `pass` returns the blobs that were fetched. `rebuilt` replaces the rebuilder's result, by blob. */
function openRestorer(options, rebuilt = {}) {
  const opened = openHolder(new FaultyDisk(), options);
  const restore = createRestorer({ ...opened, rebuilder: { rebuild: async ({ number }) => rebuilt[number] ?? tree } });
  async function pass(responses = [runs[0], runs[2]]) {
    const fetched = [];
    const holdersOf = ({ number }) => {
      fetched.push(number);
      return responses.map((response) => async () => response);
    };
    await restore({ holdersOf, rest: async () => true });
    return fetched;
  }
  return { ...opened, pass };
}

t.test("DA15: a validator restores its run of each certified blob that it lacks, once the others serve it", async (t) => {
  const { store, accept, sweep, pass } = openRestorer();
  sweep({ announced: 4, certified: [1, 2, 4] });
  await accept(2);
  t.same(await pass(), [], "their runs may still arrive");
  t.same([await pass([runs[0], "silent"]), store.numbers()], [[1, 4], [2]]);
  t.same([await pass(), await pass(), await store.read(1)], [[1, 4], [], runs[1]]);
  sweep({ expired: [1] });
  await pass();
  t.same(store.numbers(), [2, 4], "an old blob does not wait behind a newer one that arrived earlier");
});

t.test("DA15: a void blob is fetched once, and a pass ends when this node cannot store or rebuild", async (t) => {
  for (const [options, rebuilt, expected] of [
    [{}, { 1: "void" }, [[1, 2, 3], []]],
    [{}, { 2: "busy" }, [[1, 2], [2]]],
    [{ bytesMax: runs[1].length }, {}, [[1, 2], [2]]],
  ]) {
    const { sweep, pass } = openRestorer(options, rebuilt);
    sweep({ certified: [1, 2, 3] });
    await pass();
    t.same([await pass(), await pass()], expected);
  }
});

t.test("NM11: the background work ends when the node stops, also while it waits for its service", async (t) => {
  const ending = new AbortController();
  const running = node.run({ service: undefined }, ending.signal).then(() => "ended");
  t.equal(await Promise.race([running, nextTurn("running")]), "running");
  ending.abort();
  t.equal(await Promise.race([running, nextTurn("running")]), "ended");
});

t.test("DA9: holders that lie, repeat another's run or never respond are left out, and busy is no verdict", async (t) => {
  const blob = { ...record, number: 1 };
  const asks = (...responses) => responses.map((response) => () => Promise.resolve(response));
  const never = new Promise(() => undefined);
  t.equal(countOf(await gather(blob, asks(runs[0], runs[1].with(9, 0), never, runs[0], runs[3]))), 1_024);
  t.equal(await gather(blob, asks(runs[0], "silent", runs[0], new Uint8Array(0))), "unavailable");
  t.equal(await gather(blob, asks(runs[0], "busy", "silent", "silent")), "busy");
  const sampleWith = (rebuilt, ...responses) =>
    sample(blob, [2_000, 5], { holders: asks(...responses), rebuilder: { known: () => undefined, rebuild: async () => rebuilt } });
  const expected = encodeRuns([2_000, 5].map((start) => tree.slice({ start, count: 1 })));
  t.same(encodeRuns(await sampleWith("busy", runs[0], runs[3])), expected);
  t.same(encodeRuns(await sampleWith(tree, runs[0], runs[1], "silent")), expected);
  t.same([await sampleWith("busy", runs[0], runs[1]), await sampleWith(tree, runs[0], "silent")], ["busy", "unavailable"]);
});

t.test("RS1, RS9: a receipt is requested from a remote signer by its announcement, and a refusal is `busy`", async (t) => {
  const blob = {
    number: 1,
    name: "a",
    sender: "11".repeat(32),
    root: "22".repeat(32),
    size: 9,
    pieces: 4,
    epoch: 0,
    validators: "44".repeat(32),
  };
  const asked = [];
  const remoteSigner = { isActive: false, sign: async (request) => (asked.push(request) === 1 ? "signed" : undefined) };
  const own = receiptSignerOf({ ed25519PublicKey: "b", signBls: undefined, remoteSigner }, "33".repeat(32));
  const sign = () => new Promise((resolve) => own.sign(blob, resolve));
  t.same([own.isActive, await sign(), await sign()], [false, "signed", "busy"]);
  t.same(asked[0], { kind: "blob", announcement: encodeAnnouncement(blob) });
});
