/** SIM16: a long run forgets, and loses nothing that a node needs. The window is 128 heights here, so that a few thousand show it. */

import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import t from "tap";
import { on, scenario } from "../../chaos/scenario/build.ts";
import { runScenario } from "../../simulator/run.ts";

t.setTimeout(600_000);

const options = { modules: [], windowHeights: 128 };

t.test("SIM16: once the window is full, a height leaves under 2 kB behind", async (t) => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const used = new Map<number, number>();
  function measure({ type, validator, blocks }): void {
    for (const { header } of type === "finalized" && validator === 0 ? blocks : []) {
      // After a long time without a collection, the heap keeps up to 2.6 MB more, whatever the run holds.
      if (header.height % 256 !== 0) continue;
      collect();
      // Another thread frees the buffers that a collection has found dead. The next collection waits for it.
      collect();
      const { heapUsed, arrayBuffers } = process.memoryUsage();
      used.set(header.height, heapUsed + arrayBuffers);
    }
  }
  const { violation } = runScenario(scenario("long", { phases: { faultsMs: 510_000 } }).build(), { ...options, observers: [measure] });
  const bytesPerHeight = (used.get(4_096) - used.get(2_048)) / 2_048;
  t.equal(violation, undefined);
  t.ok(bytesPerHeight < 2_000, `${bytesPerHeight} bytes`);
});

t.test("SIM16: a validator catches up after a long outage, and restarts from a disk that has forgotten", async (t) => {
  const long = scenario("outages", {
    phases: { faultsMs: 60_000 },
    protocol: { heartbeatMs: 10, proposeDelayMs: 0 },
    workload: { perSecond: 2 },
  })
    .lateStart(3, { forMs: 40_000 })
    .crash(1, { when: on.time(55_000), forMs: 500, unsynced: "lost" });
  const oldest = [];
  const script = (cluster) => (event) => event.type === "started" && oldest.push(cluster.nodes[event.validator].disk.store.oldestHeight);
  const { violation, finalHeight } = runScenario(long.build(), { ...options, script });
  t.equal(violation, undefined);
  t.ok(oldest.at(-1) > 1, `${finalHeight} heights, and the last start found them from ${oldest.at(-1)} on`);
});
