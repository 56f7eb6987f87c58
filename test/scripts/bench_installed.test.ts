/** The loads of the benchmarks that use an installed package, with scripted calls, and peers that are missing or broken. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { runWindow, succeeded } from "../../scripts/bench/installed/load.ts";
import { measurePeer } from "../../scripts/bench/installed/peers.ts";
import { readsOf } from "../../scripts/bench/installed/store.ts";
import { processorMsOf } from "../../scripts/bench/installed/workspace.ts";

const context = { seconds: 0, warmUpMsMax: 0, say: () => undefined, signal: new AbortController().signal };

t.test("SP30: runWindow: calls outlast the window, each loop completes one", async (t) => {
  const ended: number[] = [];
  await runWindow({ underWay: 3, call: (loop) => pause(5).then(() => ended.push(loop)) }, context);
  t.same(ended.toSorted(), [0, 1, 2]);
});

t.test("SP30: runWindow: one call fails, all loops end and there is no figure", async (t) => {
  const call = (loop: number) => succeeded(pause(1, { ok: loop !== 1, reason: "taken" }));
  await t.rejects(runWindow({ underWay: 3, call }, { ...context, seconds: 3_600 }), /the call failed: taken/);
});

t.test("SP31: readsOf: a store has lost the first write, the read fails", async (t) => {
  const client = { name: "HTTP", write: async () => undefined, read: async () => null };
  await t.rejects(runWindow(readsOf(client), context), /has not returned the first write/);
});

t.test("processorMsOf: the shell prints its own times first, those of its children count", async (t) => {
  t.equal(await processorMsOf("true", async () => ["output", "0m0.001s 0m0.002s", "1m2.030s 0m0,400s"]), 62_430);
});

t.test("SP31: measurePeer: a missing program is skipped, and a broken one fails", async (t) => {
  const peerOf = (program: string) => ({ name: "peer", version: [program, "version"] as const, about: "", start: t.fail as never });
  const [missing] = await measurePeer(peerOf("sealstone-no-such-peer"), context);
  t.match(missing, { about: /is not on PATH/, failure: undefined });
  const program = join(t.testdir(), "broken");
  writeFileSync(program, "#!/bin/sh\nexit 3\n", { mode: 0o755 });
  const [broken] = await measurePeer(peerOf(program), context);
  t.match(broken, { about: /does not run/, failure: /exit code 3/ });
});
