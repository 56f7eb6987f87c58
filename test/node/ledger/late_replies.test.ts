/** What clients and modules see when replies come late, or as copies from another thread. */

import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { hashEach, hashTransaction } from "../../../crypto/hashes.ts";
import { createFollowers } from "../../../node/events/followers.ts";
import { createBackgroundWork, workWithoutRests } from "../../../node/history/background.ts";
import { createRemoteStore } from "../../../node/history/thread/remote_store.ts";
import { createStoreReads } from "../../../node/history/thread/store_reads.ts";
import { createPrechecker } from "../../../node/ingress/prechecker.ts";
import { coreOfStub } from "../../../node/ledger/core_stub.ts";
import { FeePlans } from "../../../node/ledger/fee_plans.ts";
import { blockOn } from "../../../node/threads/blocked_time.ts";
import { QueueFullError } from "../../../node/threads/calls.ts";
import { errorFromData, errorToData } from "../../../node/threads/errors.ts";
import { NetworkError } from "../../../p2p/errors.ts";
import { bench, bytesOf, hashOf, parse, settle } from "../ingress/ingress_bench.ts";

t.test("FE6: of requests whose prechecks come together, only that of another sender overtakes a long one", async (t) => {
  const prechecked = Promise.withResolvers();
  const { ingress, hashes } = bench({
    precheck: () => prechecked.promise,
    parse: (bytes) => ({ ...parse(bytes), transaction: { ...parse(bytes).transaction, sender: bytes[0] === 159 ? "other" : "maker" } }),
    limits: { admissionsMax: 200, verifiedMax: 200, repeatedBytesMax: 100_000 },
  });
  const orders = Array.from({ length: 150 }, (_, index) => index + 1);
  for (const request of [orders, [159], [151]]) void ingress.fromClient(bytesOf(...request));
  prechecked.resolve();
  for (let turn = 0; turn < 5; turn++) await settle();
  t.same(hashes().flat(), [...orders.slice(0, 64), 159, ...orders.slice(64), 151].map(hashOf));
});

t.test("FE6, W16: a request stays behind all parts of its sender's long one, whose hashes are not computed again", async (t) => {
  const hashedHere = [];
  const { ingress, hashes } = bench({
    parse(bytes, hash) {
      if (hash === undefined) hashedHere.push(bytes);
      return { ok: true, transaction: { bytes, hash: hash ?? hashTransaction(bytes), sender: bytes.length === 1 ? "other" : "maker" } };
    },
    limits: { admissionsMax: 3_000, verifiedMax: 3_000, repeatedBytesMax: 100_000 },
  });
  const orders = Array.from({ length: 2_100 }, (_, index) => Uint8Array.of(index, index >> 8));
  const ofOrders = hashEach(orders).slice();
  const cancel = new Uint8Array(3);
  const other = new Uint8Array(1);
  void ingress.fromClient(orders, "192.0.2.1 1");
  void ingress.fromClient([cancel], "192.0.2.1 2");
  void ingress.fromClient([other], "192.0.2.2 1");
  for (let turn = 0; turn < 40; turn++) await settle();
  t.same(hashes().flat(), [...ofOrders.slice(0, 64), hashTransaction(other), ...ofOrders.slice(64), hashTransaction(cancel)]);
  t.same(hashedHere, [other, cancel]);
});

t.test("M10, FE6: beyond the bound of prechecks, requests wait in their order and all get theirs", async (t) => {
  const open = [];
  const prechecked = new Set();
  const hasRoomFor = () => open.length < 2;
  const precheck = createPrechecker({ hasRoomFor, fetch: ([name], _, done) => (hasRoomFor() ? open.push({ name, done }) : done()) });
  const resumed = [];
  for (const name of "abcde") void Promise.resolve(precheck([name])).then(() => resumed.push(prechecked.has(name) && name));
  for (let next = open.shift(); next !== undefined; next = open.shift()) {
    prechecked.add(next.name);
    next.done();
    await settle();
  }
  t.same(resumed, [..."abcde"]);
});

t.test("FE15: a fee may be low in good faith while a plan waits, and for 128 blocks from its last", async (t) => {
  let height = 0;
  const plans = new FeePlans(() => height >= 10 && height < 20);
  const heights = [];
  for (; height < 200; height++) {
    plans.onExecuted();
    if (plans.canFeesChange) heights.push(height);
  }
  t.same([heights[0], heights.at(-1), heights.length], [10, 146, 137]);
});

t.test("HK4: an index that has waited 100 ms for the store still gets its 10 ms of work", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  t.capture(Atomics, "wait", () => (nowMs += 100));
  const timers = t.capture(globalThis, "setTimeout", () => ({ unref: () => undefined }));
  workWithoutRests();
  createBackgroundWork({ proceed: () => (nowMs === 0 ? blockOn() : ++nowMs) > 0 }).noteMore();
  timers.args()[0][0]();
  t.equal(nowMs, 110);
});

t.test("HK4: a block that is stored between two reads shows together with its finality", async (t) => {
  const ifStored = (value) => (height) => (height <= store.finalHeight ? value : undefined);
  const store = { finalHeight: 1, finality: ifStored({ blockHash: "b" }), operation: ifStored({ receipts: [], bundleReceipts: [] }) };
  const reads = createStoreReads(store);
  const remote = createRemoteStore((name, height) => reads[name](height));
  const shownAt = (height) => [remote.operation(height), remote.finality(height)].filter(Boolean).length;
  t.equal(remote.finalHeight, 1);
  store.finalHeight = 2;
  t.same([1, 2].map(shownAt), [2, 0]);
  remote.noteChange();
  t.same([1, 2].map(shownAt), [2, 2]);
});

t.test("NM7: a module on the ledger's thread can tell a busy peer from a silent one", async (t) => {
  async function codeOf(thrown) {
    const core = coreOfStub({ replica: {}, exchanges: { ask: () => Promise.reject(thrown) } }, {});
    return core.exchanges.ask().catch((error) => error instanceof NetworkError && error.code);
  }
  for (const code of ["busy", "refused"]) t.equal(await codeOf(errorFromData(errorToData(new NetworkError({ code, detail: "" })))), code);
  t.equal(await codeOf(new QueueFullError()), "busy");
  t.equal(await codeOf(new TypeError()), false);
});

t.test("TH9: a stream that waits 5 ms for each height gets four in a step, and rests as long as it has waited", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  t.capture(Atomics, "wait", () => (nowMs += 5));
  const timers = t.capture(globalThis, "setTimeout", setTimeout);
  const eventsAt = (height) => blockOn() && [{ height, json: "" }];
  const written = [];
  const followers = createFollowers({ source: { eventsAt }, followersMax: 1, heights: () => ({ executedHeight: 8, oldestHeight: 1 }) });
  const following = followers.add({
    from: 1,
    address: "",
    filter: { types: ["block"], filters: [] },
    format: { encode: (events) => events.map(({ height }) => height).join() },
    connection: {
      isReady: true,
      write(heights) {
        written.push(heights);
        following.wake();
      },
    },
  });
  while (!written.at(-1)?.endsWith("8")) await pause(5);
  following.leave();
  t.same(written, ["1,2,3,4", "5,6,7,8"]);
  t.equal(Math.max(...timers.args().map(([{ name }, afterMs]) => (name === "step" ? afterMs : 0))), 20);
});
