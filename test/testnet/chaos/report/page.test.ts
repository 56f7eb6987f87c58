/** The page of a chaos run: the verdict in words, one file without script, and nothing of a run's text as markup. How it looks is for eyes. */

import t from "tap";
import { INVARIANTS } from "../../../../simulator/checks/checker.ts";
import { effectOf } from "../../../../testnet/chaos/report/effects.ts";
import { PROCESS_INVARIANTS, whatBroke, whatHolds } from "../../../../testnet/chaos/report/invariants.ts";
import { laneParts } from "../../../../testnet/chaos/report/lanes.ts";
import { renderChaosPage } from "../../../../testnet/chaos/report/page.ts";
import type { RecordedViolation, RunRecord } from "../../../../testnet/chaos/report/record.ts";
import { SAMPLE_RUN } from "./sample.ts";

const LATE: RecordedViolation = {
  invariant: "progress",
  kind: "liveness",
  validators: [2],
  detail: "height 50 is final, but not on all validators. validator 2: <b>waits</b>",
};

t.test("renderChaosPage: a passed run, its verdict, replay command, faults and invariants", async (t) => {
  const page = renderChaosPage([SAMPLE_RUN]);
  t.match(page, "Passed: all checked invariants hold.");
  t.match(page, "Run it again: <code>npm run chaos -- --scenario sample</code>");
  t.match(page, "V0 cannot hear V1");
  t.match(page, whatHolds("agreement"));
  t.notMatch(page, /VIOLATED|Failed|Never happened/);
  t.match(renderChaosPage([{ ...SAMPLE_RUN, missed: ["V1 is killed"] }]), /Passed[\s\S]*Never happened.*: V1 is killed\./);
});

t.test("TN12: renderChaosPage: a failed run says who failed, when, and what the validators said, without markup of theirs", async (t) => {
  const page = renderChaosPage([{ ...SAMPLE_RUN, name: "<script>x</script>", violations: [LATE] }]);
  t.match(page, "Failed: V2 did not catch up in time.");
  t.match(page, "At the end, at V2: height 50 is final, but not on all validators.");
  t.match(page, "validator 2: &lt;b&gt;waits&lt;/b&gt;");
  t.notMatch(page, /<script|(src|href)="(?!#)|url\(|@import|https?:/);
  t.match(page, "<title>FAILED: ");
});

t.test("renderChaosPage: runs that were to stall or to break, said as such, with the guilty", async (t) => {
  t.match(renderChaosPage([{ ...SAMPLE_RUN, expect: "stall" }]), "Passed: nothing became final without a quorum");
  const broken: RunRecord = { ...SAMPLE_RUN, expect: "break", guilty: "Guilty: validator 2." };
  t.match(renderChaosPage([broken]), /Passed: too many misbehave.*\n<p>Guilty: validator 2\.<\/p>/);
  t.match(renderChaosPage([broken]), "broken, and noticed");
  t.notMatch(renderChaosPage([broken]), whatHolds("agreement"));
  t.match(
    renderChaosPage([{ ...broken, violations: [{ ...LATE, invariant: "agreement" }] }]),
    /Failed: agreement had to break[\s\S]*Guilty: validator 2/,
  );
});

t.test("renderChaosPage: several runs, a list of them first; a run without a single look, a page all the same", async (t) => {
  const empty: RunRecord = { ...SAMPLE_RUN, looks: [], faults: [], healedMs: undefined, endMs: 0 };
  const first: RecordedViolation = { ...LATE, invariant: "agreement", atMs: 2_500, event: "V1 has another block" };
  const page = renderChaosPage([empty, { ...SAMPLE_RUN, violations: [first] }]);
  t.match(page, "2 scenarios, 1 failed");
  t.match(page, '<a href="#run-1">');
  t.match(page, "After 2.5 s, at V2");
  t.match(page, "The event that showed it: V1 has another block.");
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

t.test("effectOf: the pause while a fault lasts, and the next final block after it", async (t) => {
  const [cut, crash] = SAMPLE_RUN.faults;
  if (cut === undefined || crash === undefined) throw new Error("the sample has both");
  t.same(effectOf(cut, SAMPLE_RUN), { stillMs: 3_000, recovery: "covered" });
  t.same(effectOf(cut, { ...SAMPLE_RUN, faults: [cut] }), { stillMs: 3_000, recovery: 100 });
  t.same(effectOf({ ...cut, toMs: 9_000 }, { ...SAMPLE_RUN, faults: [] }).recovery, "never");
});

t.test("whatHolds, whatBroke: every invariant has words", async (t) => {
  for (const name of [...INVARIANTS, ...PROCESS_INVARIANTS]) t.ok(whatHolds(name) !== "" && !whatBroke(name).includes(name), name);
});
