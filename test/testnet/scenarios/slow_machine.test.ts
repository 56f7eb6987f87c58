/** What only a slow machine does to the checks of real processes, and what a run says and keeps while it goes on. */

import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { copyWithin } from "../../../chaos/kept/copy_within.ts";
import { memoryOf } from "../../../chaos/report/summary/memory.ts";
import { networkFilesOf } from "../../../testnet/network/kept_files.ts";
import { createAnnouncer } from "../../../testnet/scenarios/announcer.ts";
import { checkUntested } from "../../../testnet/scenarios/clients.ts";
import { createPartitionCheck } from "../../../testnet/scenarios/partition_check.ts";
import { createProcessRecorder } from "../../../testnet/scenarios/process_recorder.ts";
import { withTrace } from "../../../testnet/trace/recorder.ts";
import { listTraceFiles, markViolation, retireTraceFile } from "../../../testnet/trace/trace_files.ts";
import { compareUpTo } from "../../../testnet/verdict/compare_heights.ts";

const MIB = 1_048_576;

t.test("CF19: blocks that were stored before the quorum was lost may be executed at any time, and no others", async (t) => {
  const check = createPartitionCheck(1_000);
  const observe = (finalHeight: number, nowMs: number, storedHeight: number) =>
    check.observe({ canDecide: false, finalHeight, validators: [{ state: "up", finalHeight }] }, nowMs, storedHeight);
  observe(5, 0, 20);
  observe(20, 9_000, 21);
  t.same(check.findings, []);
  observe(21, 9_100, 22);
  t.match(check.findings, [{ invariant: "noProgressWhenCut" }]);
});

t.test("TN6: a validator that catches up has as long as it makes progress", async (t) => {
  function compare(step: number) {
    let [nowMs, next] = [0, 1];
    const takeBlocks = async () => ([nowMs, next] = [nowMs + 50_000, next + step]);
    const sample = async () => ({ statuses: new Map(), silent: new Map() });
    const monitor = { takeBlocks, sample, agreement: { divergences: [], nextHeightOf: () => next } };
    return compareUpTo({ nowMs: () => nowMs }, { serving: () => [{ validator: 0 }] }, monitor, 3);
  }
  await t.resolves(compare(1));
  await t.rejects(compare(0), { message: /not on all validators/ });
});

t.test("CF19: what clients had no time to try is unchecked", async (t) => {
  t.same(checkUntested({ untested: [] }), []);
  t.match(checkUntested({ untested: ["eviction"] }), [{ outcome: "unchecked", isRequired: true, detail: /before the eviction/ }]);
});

t.test("CF19: a signature is in the trace before it is sent", async (t) => {
  const directory = join(t.testdir(), "v0", "facts");
  const parts = withTrace({ openStore: async () => ({ recovered: {} }) }, { directory, validator: 0, watches: [] }, async () => true);
  await parts.openStore({});
  const signer = { signVote: (ballot) => ({ ballot }), signProposal: ({ header }) => ({ header }) };
  const machine = parts.wrapMachine({ signer, replica: { status: {} }, identity: {} });
  const lastWhenSent = [];
  const perform = parts.wrapPerform((effect) => {
    machine.signer[effect.type](effect.ballot ?? effect);
    lastWhenSent.push(JSON.parse(readFileSync(join(directory, "1.1"), "utf8").trim().split("\n").at(-1)));
  });
  perform({ type: "signVote", ballot: { view: 7 }, isResend: true });
  perform({ type: "signProposal", header: { view: 8 } });
  t.match(lastWhenSent, [
    { type: "signedVote", vote: { ballot: { view: 7 } }, isResend: true },
    { type: "signedProposal", proposal: { header: { view: 8 } } },
  ]);
});

t.test("CF18: a violation is printed with the time at which it happened", async (t) => {
  let nowMs = 1_000;
  const shown = [];
  const announcer = createAnnouncer({ say: (text) => shown.push(text), event: (event) => shown.push(event) }, () => nowMs);
  nowMs = 5_000;
  announcer.start();
  nowMs = 90_000;
  announcer.onFinding({ invariant: "outcomes", kind: "safety", validators: [3], detail: "Wrong.", timeMs: 66_500 });
  t.match(shown, ["61.5 s: VIOLATION of outcomes (safety): Wrong.", { type: "violation", invariant: "outcomes", atMs: 61_500 }]);
});

t.test("DB6, DB8: the trace around a violation outlasts a long run, and is kept first, with the accused validator's store", async (t) => {
  const folder = t.testdir();
  const facts = join(folder, "network", "v3", "facts");
  mkdirSync(facts, { recursive: true });
  for (let number = 1; number <= 12; number++) {
    writeFileSync(join(facts, `1.${number}`), new Uint8Array(5 * MIB));
    if (number > 1) retireTraceFile(facts, listTraceFiles(facts)[0]);
    if (number === 3) markViolation(facts, "read");
  }
  const numbersIn = (path: string) =>
    readdirSync(path)
      .flatMap((name) => /^1\.(\d+)/.exec(name)?.slice(1).map(Number) ?? [])
      .sort((a, b) => a - b);
  t.same(numbersIn(facts), [2, 3, 4, 8, 9, 10, 11, 12]);
  for (const node of ["v0", "v3"]) {
    mkdirSync(join(folder, "network", node, "data"), { recursive: true });
    appendFileSync(join(folder, "network", node, "data", "blocks"), new Uint8Array(4 * MIB));
  }
  const { sources, leftOut } = networkFilesOf([{ path: join(folder, "network"), name: "network" }], [3]);
  copyWithin(sources, join(folder, "kept"), 20 * MIB);
  t.same(numbersIn(join(folder, "kept/network/v3/facts")), [2, 3, 4]);
  t.same(
    ["v0", "v3"].map((node) => existsSync(join(folder, "kept/network", node, "data"))),
    [false, true],
  );
  t.match(leftOut, [/far from the violations/]);
});

t.test("CF17: the samples of a day stay few, and keep each restart and peak", async (t) => {
  let nowMs = 0;
  const recorder = createProcessRecorder({ faults: [], validators: 1, nowMs: () => nowMs, timeMs: () => 0 });
  recorder.onEvent({ type: "started" });
  recorder.onEvent({ type: "healed" });
  for (let at = 0; at < 60_000; at++, nowMs += 1_440) {
    const row = { state: at === 999 ? "killed" : "up", memoryBytes: MIB * (at === 77 ? 900 : at < 999 ? 50 : 100) };
    recorder.onLook({ finalHeight: at, finalityMs: at === 555 ? 9_000 : 10, validators: [row] });
  }
  const { looks, recoveryMs } = recorder.finish();
  t.ok(looks.length <= 8_192, `${looks.length} samples`);
  t.same(memoryOf(looks), [{ validator: 0, firstMib: 100, lastMib: 100, mostMib: 900 }]);
  t.ok(looks.some(({ finalityMs }) => finalityMs === 9_000) && looks.some(({ validators }) => validators[0].state === "killed"));
  t.equal(recoveryMs, undefined, "without a fault nothing recovers");
});
