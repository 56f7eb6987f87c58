/** The checks of whole simulated runs: which are listed, what they count, and when a stall or a missing validator decides the verdict. */

import t from "tap";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { verdictOf } from "../../../chaos/verdict/verdict.ts";
import { runScenario } from "../../../simulator/run.ts";

function run(text, options = {}) {
  const read = readScenario(`version: 1\nworkload: { perSecond: 5 }\n${text}`, { format: "yaml" });
  if (!read.ok) throw new Error(JSON.stringify(read.mistakes));
  const result = runScenario(read.scenario, { modules: [], awaitsSuspended: true, ...options });
  return {
    ...verdictOf(result),
    finalHeight: result.finalHeight,
    named: Object.fromEntries(result.checks.map((check) => [check.name, check])),
  };
}

t.test("VD4: a calm run lists what it looked at, and no check that does not apply", async (t) => {
  const { outcome, named, finalHeight } = run("phases: { faultsMs: 1s }");
  t.equal(outcome, "held");
  t.match(named.agreement, { outcome: "held", count: finalHeight, unit: "final blocks" });
  t.match(named.participation, { outcome: "held", count: 4 });
  for (const name of ["secrecy", "bids", "determinism", "application", "attribution", "noProgressWhenCut", "expectedStall", "speed"])
    t.equal(named[name], undefined, name);
});

t.test("VD5: a run waits for the turn of a suspended leader, and a seed reports it as unchecked", async (t) => {
  const text = "phases: { faultsMs: 4s }\nprotocol: { heartbeatMs: 50 }\nfaults: [{ type: kill, validator: 1 }]";
  t.match(run(text).named.participation, { outcome: "held", count: 4 });
  t.match(run(text, { awaitsSuspended: false }).named.participation, { outcome: "unchecked", count: 3, isRequired: false });
});

t.test("VD5: a validator under a fault that lasts forever is named, and not waited for", async (t) => {
  const { outcome, named } = run("phases: { faultsMs: 1s }\nfaults: [{ type: partition, groups: [[0, 2, 3], [1]], for: forever }]");
  t.equal(outcome, "held");
  t.match(named.participation, { outcome: "unchecked", count: 3, detail: /^validator 1 did not vote/ });
});

t.test("EF1: a repeated kill that finds its validator down makes the run inconclusive", async (t) => {
  const kills = "{ type: kill, validator: 1, at: 100ms, for: 100ms, every: 400ms, times: 3 }, { type: kill, validator: 1, at: 300ms }";
  const { outcome, faults } = run(`phases: { faultsMs: 1.2s }\nfaults: [${kills}]`);
  t.match({ outcome, faults }, { outcome: "inconclusive", faults: [{ count: 1, detail: "2 of 3 times, its validator was not running" }] });
});

t.test("VD6: a stall that is observed, one that never comes, and a fault too short to show one", async (t) => {
  const stall = (faults) => run(`expect: stall\nphases: { faultsMs: 4s }\nfaults: [${faults}]`);
  t.match(stall("{ type: partition, groups: [[0, 1], [2, 3]] }"), { outcome: "held", named: { expectedStall: { count: 4_000 } } });
  const goesOn = stall("{ type: partition, groups: [[0, 1, 2], [3]] }, { type: pause, validator: 3, at: 100ms, for: 200ms }");
  t.match(goesOn.named.expectedStall, { outcome: "violated", detail: /expects a stall.* validators 0, 1, 2 connected/ });
  const minority = stall("{ type: partition, groups: [[0, 1, 2], [3]] }");
  t.match(minority.named.expectedStall, {
    outcome: "violated",
    kind: "liveness",
    detail: /validators 0, 1, 2 connected, which are a quorum/,
  });
  t.not(minority.named.noProgressWhenCut.outcome, "violated");
  const short = stall("{ type: partition, groups: [[0, 1], [2, 3]], at: 1s, for: 1s }");
  t.match(short, { outcome: "inconclusive", named: { expectedStall: { outcome: "unchecked" } } });
});
