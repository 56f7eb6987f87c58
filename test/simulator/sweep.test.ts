/** Adding up runs that are given as data, and the progress bar. */

import t from "tap";
import { createTally } from "../../chaos/modules/tally.ts";
import { createProgress, describeBar } from "../../cli/simulate/progress.ts";
import { createOutput } from "../../command/output.ts";
import { exitCodeOfSweeps, Sweep, summaryOf } from "../../simulator/sweep.ts";

const held = { name: "expectedStall", outcome: "held", count: 1, unit: "stalls" };
const unchecked = { ...held, outcome: "unchecked", count: 0, isRequired: true, detail: "no fault lasted long enough" };
const fired = { path: "faults[0]", fault: "loss", unit: "messages lost", count: 3, isOptional: false };
const idle = { ...fired, count: 0, detail: "no message matched it" };

function sweepOf(file, ...runs) {
  const sweep = new Sweep({ file, isSingle: runs.length === 1, keepsCases: true });
  const rest = { traceHash: "0", events: 1, simulatedMs: 1, coverage: new Map(), operations: { results: {}, thrown: [] } };
  for (const [seed, [check, fault]] of runs.entries()) sweep.add({ name: file, seed }, { ...rest, checks: [check], faults: [fault] });
  return sweep;
}

t.test("VD2: the seeds of a scenario are conclusive if each fault and check was tested in one of them", async (t) => {
  const tested = sweepOf("a", [held, idle], [unchecked, fired], [unchecked, fired]);
  t.strictSame(tested.verdict, { outcome: "held", checks: [held], faults: [{ ...fired, count: 6 }] });
  t.equal(tested.cases.length, 3);
  for (const run of [
    [held, idle],
    [unchecked, fired],
  ]) {
    const untested = sweepOf("a", run, run);
    t.equal(exitCodeOfSweeps([untested], {}), 125);
    t.strictSame(untested.counts, { passed: 0, failed: 0, inconclusive: 2 });
    t.match(untested.cases.at(-1), { name: "a, all seeds", verdict: { outcome: "inconclusive" } });
  }
});

t.test("VD2: one scenario does not test the fault or the check of another", async (t) => {
  for (const run of [
    [held, idle],
    [unchecked, fired],
  ]) {
    const sweeps = [sweepOf("a", run), sweepOf("b", [held, fired])];
    t.equal(exitCodeOfSweeps(sweeps, {}), 125);
    t.match(summaryOf(sweeps, 1), { seeds: 2, passed: 1, verdict: { outcome: "inconclusive" } });
  }
});

t.test("DB4: drawn seeds are inconclusive if one of them has left determinism unchecked", async (t) => {
  const replayed = [{ ...held, name: "determinism" }, fired];
  const failed = [{ ...unchecked, name: "determinism" }, fired];
  const exitCodeOf = (...runs) => exitCodeOfSweeps([sweepOf(undefined, ...runs)], {});
  t.same([exitCodeOf(failed), exitCodeOf(replayed, failed), exitCodeOf(replayed, [unchecked, idle])], [125, 125, 0]);
});

t.test("Tally.add: the tallies of two runs give what one tally of both has", async (t) => {
  const [whole, sum] = [createTally(), createTally()];
  for (const result of ["ok", "occupied"]) {
    const part = createTally();
    for (const tally of [whole, part]) {
      tally.expectOperation("a.idle");
      for (const each of ["ok", result]) tally.addResult("a.rent", each);
      tally.addThrow("a.rent", new Error(`two lines\nof ${result}`));
    }
    sum.add(part.summary());
  }
  t.strictSame(sum.summary(), whole.summary());
  t.match(sum.summary().thrown, [{ count: 2 }]);
});

t.test("describeBar: by runs or by time", async (t) => {
  const progress = { sweeps: [{ runs: 240, failures: [1] }], name: "seed 240", done: 250, threads: 2 };
  t.equal(describeBar({ count: 1_000 }, progress, 10_000), "[######------------------] 250 of 1000 runs, 1 failed, 2 cores, 30s left");
  t.equal(describeBar({ lastsMs: 20_000 }, progress, 10_000), "[############------------] 250 runs, 1 failed, 2 cores, 10s left");
});

t.test("createProgress: a terminal gets a bar, and a pipe only lines", async (t) => {
  for (const [isTTY, expected] of [
    [true, /^\[#+-+\] 1 of 2 runs[^\n]*$/],
    [false, /^1 runs, 0 failed, now at seed 1\n$/],
  ]) {
    let text = "";
    let nowMs = 0;
    const stream = { isTTY, write: (more) => (text += more) };
    const surroundings = { json: false, stdout: stream, stderr: stream, nowMs: () => nowMs };
    const show = createProgress({ count: 2, ...surroundings }, createOutput(surroundings));
    nowMs = 6_000;
    show({ sweeps: [{ runs: 1, failures: [] }], name: "seed 1", done: 1, threads: 1 });
    t.match(text, expected);
  }
});

t.test("EF1: over several seeds, each strategy of a list still needs an effect of its own", async (t) => {
  const acting = { ...fired, path: "byzantine[0]", fault: "V3 plays silentLeader" };
  const unused = { ...idle, path: "byzantine[0]", fault: "V3 plays keptFork" };
  const { verdict } = sweepOf("a", [held, acting], [held, unused], [held, acting]);
  t.strictSame([verdict.outcome, verdict.faults], ["inconclusive", [{ ...acting, count: 6 }, unused]]);
});
