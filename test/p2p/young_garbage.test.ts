/** When young objects are collected for the sake of large responses, and that this frees their buffers on this runtime. */

import { once } from "node:events";
import { getHeapStatistics } from "node:v8";
import { runInNewContext } from "node:vm";
import { Worker } from "node:worker_threads";
import t from "tap";
import { createGarbageCount } from "../../p2p/requests/young_garbage.ts";

const MIB = 1024 * 1024;

t.test("createGarbageCount: one collection for each 8 MiB of responses, and one for a larger response", async (t) => {
  let collections = 0;
  const noteMoved = createGarbageCount(() => void collections++);
  const counts = [7, 1, 7, 0, 30, 1].map((mebibytes) => {
    noteMoved(mebibytes * MIB);
    return collections;
  });
  t.same(counts, [0, 1, 1, 1, 2, 2]);
});

t.test("createGarbageCount: buffers that nobody holds are freed, and no later context has a `gc`", async (t) => {
  const noteMoved = createGarbageCount();
  const measureRound = () => {
    for (const bytes of [8 * MIB, 8 * MIB]) noteMoved(bytes);
    const before = getHeapStatistics().external_memory;
    const held = Array.from({ length: 256 }, () => new Uint8Array(MIB / 16));
    const peak = getHeapStatistics().external_memory;
    held.length = 0;
    // Another thread frees them, and has done so when the next collection begins.
    for (const bytes of [8 * MIB, 8 * MIB]) noteMoved(bytes);
    return { grown: peak - before, left: getHeapStatistics().external_memory - before };
  };
  // A full collection that V8 runs meanwhile moves that round's buffers to the old generation, and a later one frees them.
  const rounds = Array.from({ length: 10 }, measureRound);
  t.ok(rounds.filter(({ grown, left }) => grown > 8 * MIB && left < 4 * MIB).length > 5, JSON.stringify(rounds));
  t.equal(runInNewContext("typeof gc"), "undefined");
});

t.test("EN1: createGarbageCount sets no V8 flag from a worker thread", { skip: "Deno" in globalThis }, async (t) => {
  const program = `
    const flags = [];
    require("node:v8").setFlagsFromString = (flag) => flags.push(flag);
    require("node:module").syncBuiltinESMExports();
    import(${JSON.stringify(import.meta.resolve("../../p2p/requests/young_garbage.ts"))}).then(({ createGarbageCount }) => {
      createGarbageCount()(${8 * MIB});
      require("node:worker_threads").parentPort.postMessage(flags);
    });`;
  t.strictSame(await once(new Worker(program, { eval: true }), "message"), [[]]);
});
