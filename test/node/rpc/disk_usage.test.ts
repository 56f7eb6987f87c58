/** What the data directory holds, and how seldom it is looked at. */

import { setImmediate as nextTurn } from "node:timers/promises";
import t from "tap";
import { type DiskUsage, readDiskUsage, watchDiskUsage } from "../../../node/rpc/readers/disk_usage.ts";

const usageOf = (freeBytes: number): DiskUsage => ({ bytes: new Map(), freeBytes, sizeBytes: 9 });

t.test("readDiskUsage: adds up files by kind, with the parts of snapshots", async (t) => {
  const directory = t.testdir({
    "blocks-1.log": "123",
    "blocks-2.log": "45",
    "index.sqlite": "1",
    "index-90.sqlite-wal": "234",
    identity: "12",
    "7.txt": "3",
    "orders-7.sqlite": "123456",
    snapshots: { "1.manifest": "12", chunks: { "ab.part": "34567" } },
  });
  const { bytes, freeBytes, sizeBytes } = await readDiskUsage(directory, ["orders"]);
  t.same(Object.fromEntries([...bytes].filter(([, count]) => count > 0)), { blocks: 5, snapshots: 7, index: 4, orders: 6, other: 3 });
  t.ok(freeBytes > 0 && freeBytes < sizeBytes);
});

t.test("watchDiskUsage: one look serves all for ten seconds, and a long one for a hundred times its length", async (t) => {
  const clock = { nowMs: 0, lookMs: 0, looks: 0 };
  const look = async () => {
    await nextTurn();
    clock.nowMs += clock.lookMs;
    return usageOf(++clock.looks);
  };
  const disk = watchDiskUsage(look, () => clock.nowMs);
  t.match(await Promise.all([disk(), disk()]), [{ freeBytes: 1 }, { freeBytes: 1 }]);
  clock.lookMs = 500;
  for (const [afterMs, looks] of [
    [9_999, 1],
    [1, 2],
    [49_999, 2],
    [1, 3],
  ] as const) {
    clock.nowMs += afterMs;
    t.match(await disk(), { freeBytes: looks }, `${afterMs} ms later`);
  }
});

t.test("watchDiskUsage: a disk that fails or hangs holds up no scrape, and gets no second question", async (t) => {
  const looks = [() => Promise.reject(new Error("EIO")), async () => usageOf(1), () => new Promise<never>(() => undefined)];
  let nowMs = 0;
  const look = () => looks.shift()?.() ?? Promise.resolve(usageOf(2));
  const disk = watchDiskUsage(look, () => nowMs);
  for (const expected of [undefined, 1, 1, 1]) {
    t.equal((await disk())?.freeBytes, expected);
    nowMs += 10_000;
  }
});
