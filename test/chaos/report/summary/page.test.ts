/** The page of a chaos run: the verdict in words, one file without script, and nothing of a run's text as markup. How it looks is for eyes. */

import t from "tap";
import { INVARIANTS } from "../../../../chaos/checks/checker.ts";
import { longestStallOf } from "../../../../chaos/report/summary/effects.ts";
import { createFaultLog } from "../../../../chaos/report/summary/faults.ts";
import { whatBroke, whatHolds } from "../../../../chaos/report/summary/invariants.ts";
import { laneParts } from "../../../../chaos/report/summary/lanes.ts";
import { renderChaosPage } from "../../../../chaos/report/summary/page.ts";
import type { RecordedViolation, RunRecord } from "../../../../chaos/report/summary/record.ts";
import { checkOf } from "../../../../chaos/verdict/verdict.ts";
import { noRecovery } from "../../../../testnet/scenarios/process_run.ts";
import { failedWith, SAMPLE_RUN, verdictWith } from "./sample.ts";

const LATE: RecordedViolation = {
  invariant: "progress",
  kind: "liveness",
  validators: [2],
  detail: "height 50 is final, but not on all validators. validator 2: <b>waits</b>",
};

t.test("renderChaosPage: a passed run, its verdict, replay command, faults and invariants", async (t) => {
  const page = renderChaosPage([SAMPLE_RUN]);
  t.match(page, "Passed: all checked invariants hold.");
  t.match(page, "Replay: <code>npm run chaos -- --scenario sample</code>");
  t.match(page, "V0 cannot hear V1");
  t.match(page, whatHolds("agreement"));
  t.match(page, '<td class="good">held</td><td>final blocks: 50</td>');
  t.notMatch(page, /violated|Failed|Inconclusive/);
});

t.test("VD2: renderChaosPage: a fault without effect and an unchecked check are never shown as passed", async (t) => {
  const faults = [{ path: "faults[0]", fault: "V1 is <killed>", count: 0, unit: "kills", isOptional: false, detail: "it never began" }];
  const checks = [checkOf({ name: "secrecy", count: 0, unit: "sealed transactions" })];
  const page = renderChaosPage([{ ...SAMPLE_RUN, verdict: verdictWith({ checks, faults }) }]);
  t.match(page, /<title>INCONCLUSIVE: [\s\S]*Inconclusive: .*\n<p>faults\[0\] \(V1 is &lt;killed&gt;\) had no effect: it never began/);
  t.match(page, /secrecy<\/th><td class="open">unchecked.*the run had no sealed transactions/);
  t.notMatch(page, /Passed|>held</);
});

t.test("renderChaosPage: the tables say which times of a fault were planned, and which measured", async (t) => {
  const faults = [{ path: "faults[0]", fault: "V2 is killed from 1 s to 5 s", count: 1, unit: "kills", isOptional: false }];
  const sections = renderChaosPage([{ ...SAMPLE_RUN, verdict: verdictWith({ faults }) }]).split("<h2>");
  const under = (title: string) => sections.find((section) => section.startsWith(`${title}</h2>`));
  t.match(under("Effects"), /Fault, with its planned times.*V2 is killed from 1 s to 5 s/s);
  t.match(under("Faults"), /Measured start and end.*V0 cannot hear V1/s);
});

t.test("TN12: renderChaosPage: a failed run says who failed, when, and what the validators said, without markup of theirs", async (t) => {
  const page = renderChaosPage([{ ...failedWith([LATE]), name: "<script>x</script>" }]);
  t.match(page, "Failed: V2 did not catch up in time.");
  t.match(page, "At the end, at V2: height 50 is final, but not on all validators.");
  t.match(page, "validator 2: &lt;b&gt;waits&lt;/b&gt;");
  t.notMatch(page, /<script|(src|href)="(?!#)|url\(|@import|https?:/);
  t.match(page, "<title>FAILED: ");
});

t.test("renderChaosPage: runs that were to stall or to break, said as such, with the guilty", async (t) => {
  t.match(renderChaosPage([{ ...SAMPLE_RUN, expect: "stall" }]), "Passed: nothing became final without a quorum");
  const broken: RunRecord = {
    ...SAMPLE_RUN,
    expect: "break",
    guilty: "Guilty: validator 2.",
    verdict: verdictWith({ checks: [checkOf({ name: "expectedBreak", count: 1, unit: "conflicts" })] }),
  };
  t.match(renderChaosPage([broken]), /Passed: too many validators are Byzantine.*\n<p>Guilty: validator 2\.<\/p>/);
  t.match(renderChaosPage([broken]), "Two different blocks were final at one height.");
  t.notMatch(renderChaosPage([broken]), whatHolds("agreement"));
  t.match(
    renderChaosPage([failedWith([{ ...LATE, invariant: "agreement" }], broken)]),
    /Failed: the scenario expects a safety violation[\s\S]*Guilty: validator 2/,
  );
});

t.test("renderChaosPage: several runs, a list of them first; a run without a single look, a page all the same", async (t) => {
  const empty: RunRecord = { ...SAMPLE_RUN, looks: [], faults: [], healedMs: undefined, endMs: 0 };
  const first: RecordedViolation = { ...LATE, invariant: "agreement", atMs: 2_500, event: "V1 has another block" };
  const page = renderChaosPage([empty, failedWith([first])]);
  t.match(page, "2 scenarios, 1 failed");
  t.match(page, '<a href="#run-1">');
  t.match(page, "After 2.5 s, at V2");
  t.match(page, "First violating event: V1 has another block.");
  t.match(page, "first violation</text>");
});

t.test("laneParts: who has all, who is behind, who is down, and when nothing becomes final", async (t) => {
  const [first, , last] = laneParts(SAMPLE_RUN);
  t.same(
    first?.map(({ state, fromMs }) => [state, fromMs]),
    [
      ["level", 0],
      ["still", 3_600],
      ["level", 5_100],
    ],
  );
  t.same(
    last?.map(({ state, fromMs, toMs }) => [state, fromMs, toMs]),
    [
      ["down", 0, 6_000],
      ["behind", 6_000, 8_000],
    ],
  );
});

t.test("longestStallOf: the longest time without a final block while a fault lasts", async (t) => {
  t.equal(longestStallOf({ fromMs: 2_000, toMs: 5_000 }, SAMPLE_RUN.looks), 3_000);
  t.equal(longestStallOf({ fromMs: 0, toMs: 1_000 }, SAMPLE_RUN.looks), 100);
});

t.test("createFaultLog: each fault's recovery time, of which the longest is the run's and is on the page", async (t) => {
  const log = createFaultLog();
  const begin = (key: string, atMs: number): void => log.begin(key, { label: key, text: key, validators: [] }, atMs);
  log.observe(5, 0);
  begin("overlapped", 10);
  begin("recovered", 20);
  log.end("overlapped", 30);
  log.end("recovered", 1_000);
  log.observe(5, 1_100);
  log.observe(6, 1_180);
  begin("followed at once", 2_000);
  log.end("followed at once", 2_100);
  begin("fatal", 2_200);
  log.end("fatal", 2_300);
  const recorded = log.finish(3_000);
  t.same(
    recorded.faults.map(({ recovery }) => recovery),
    ["covered", 180, "covered", "never"],
  );
  t.equal(recorded.recoveryMs, 180);
  t.match(renderChaosPage([{ ...SAMPLE_RUN, ...recorded }]), /longest recovery 180 ms[\s\S]*>180 ms<\/td>/);
  begin("unended", 2_400);
  t.equal(log.finish(3_000).faults.at(-1)?.recovery, "active");
});

t.test("renderChaosPage: a run that recovers too late has no null, and its violation is marked on the timeline", async (t) => {
  const page = renderChaosPage([failedWith([noRecovery(100, null)])]);
  t.match(page, "No block became final within 100ms (phases.settleMsMax) after the faults ended.</div>");
  t.notMatch(page, /null|undefined|NaN|Infinity/);
  t.match(page, "first violation</text>");
  t.notMatch(renderChaosPage([SAMPLE_RUN]), "first violation");
  t.match(noRecovery(100, "the leader is silent").detail, /Reason: the leader is silent$/);
});

t.test("renderChaosPage: beside a Byzantine validator's equivocation, the invariant speaks of honest validators", async (t) => {
  const page = renderChaosPage([
    {
      ...SAMPLE_RUN,
      guilty: "Equivocation: validator 3.",
      verdict: verdictWith({ checks: [checkOf({ name: "signedOnce", count: 9, unit: "signatures" })] }),
    },
  ]);
  t.match(page, /Equivocation: validator 3[\s\S]*held.*No honest validator ever double-signs/);
});

t.test("whatHolds, whatBroke: every invariant has words", async (t) => {
  for (const name of [...INVARIANTS, "allJudged", "expectedBreak", "operationsSucceed"])
    t.ok(whatHolds(name) !== "" && !whatBroke(name).includes(name), name);
});
