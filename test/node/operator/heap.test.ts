/** SP9: which heap flags a node gets, and that the operator's own stay in force. */

import process from "node:process";
import { cachedDataVersionTag } from "node:v8";
import t from "tap";
import { commandLineOf, OWN_RUNTIME } from "../../../command/runtimes.ts";
import { bulkFlagsFor, growthFlagFor, heapFlagFor, tuneHeap } from "../../../node/operator/heap.ts";

const FLAG = "--external-memory-accounted-in-global-limit";
const PLAIN = { runtime: "node", v8Version: "14.6.202", givenFlags: [], memoryBytesMax: 0 };

t.test("SP9: the flag is set unless V8 has it already, memory is short, or the operator has chosen", async (t) => {
  const cases = [
    [{}, FLAG],
    [{ v8Version: "13.6.233" }, FLAG],
    [{ givenFlags: ["--max-semi-space-size=8", "--initial-old-space-size=256"] }, FLAG],
    [{ memoryBytesMax: 2 ** 30 }, FLAG],
    [{ memoryBytesMax: 2 ** 64 }, FLAG],
    [{ memoryBytesMax: 2 ** 29 }, undefined],
    [{ v8Version: "15.0.245" }, undefined],
    [{ runtime: "deno" }, undefined],
    [{ givenFlags: ["--no-external-memory-accounted-in-global-limit"] }, undefined],
    [{ givenFlags: ["--noexternal_memory_accounted_in_global_limit"] }, undefined],
  ];
  for (const [change, flag] of cases) t.equal(heapFlagFor({ ...PLAIN, ...change }), flag, JSON.stringify(change));
});

t.test("SP9: with threads a heap grows by half, unless the operator has chosen", async (t) => {
  t.equal(growthFlagFor(1, PLAIN), "--heap-growing-percent=50");
  t.equal(growthFlagFor(0, PLAIN), undefined);
  t.equal(growthFlagFor(3, { ...PLAIN, runtime: "deno" }), undefined);
  t.equal(growthFlagFor(3, { ...PLAIN, givenFlags: ["--heap_growing_percent=200"] }), undefined);
});

t.test("SP9: for raw bytes a heap and its buffers may triple, or double with threads, unless the operator has chosen", async (t) => {
  t.same(bulkFlagsFor(0, PLAIN), ["--heap-growing-percent=200", "--external-memory-max-growing-factor=3"]);
  t.same(bulkFlagsFor(3, PLAIN), ["--heap-growing-percent=100", "--external-memory-max-growing-factor=2"]);
  for (const change of [{ runtime: "deno" }, { memoryBytesMax: 2 ** 29 }, { givenFlags: ["--heap-growing-percent=20"] }])
    t.same(bulkFlagsFor(0, { ...PLAIN, ...change }), [], JSON.stringify(change));
});

t.test("SP9: this V8 knows the flag: its hash of flags changes exactly when one is set", async (t) => {
  const before = cachedDataVersionTag();
  const flag = tuneHeap();
  t.equal(cachedDataVersionTag() !== before, flag !== undefined);
});

t.test("SP9: a size of the young generation in the environment is not overridden", async (t) => {
  const variable = OWN_RUNTIME === "node" ? "NODE_OPTIONS" : "DENO_V8_FLAGS";
  const before = process.env[variable];
  t.teardown(() => {
    if (before === undefined) delete process.env[variable];
    else process.env[variable] = before;
  });
  const argsWith = (flags) => {
    process.env[variable] = flags;
    return commandLineOf(OWN_RUNTIME, "scripts/validator.ts", []).args.join(" ");
  };
  t.match(argsWith("--max-old-space-size=900"), /semi-space-size=8/);
  t.notMatch(argsWith("--max-semi-space-size=32"), /semi-space/);
});
