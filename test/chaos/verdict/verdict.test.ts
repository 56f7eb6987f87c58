/** The verdict's outcomes, exit codes and text. */

import t from "tap";
import { describeVerdict } from "../../../chaos/verdict/describe.ts";
import { checkOperations } from "../../../chaos/verdict/operations.ts";
import { checkOf, exitCodeOfVerdicts, verdictOf } from "../../../chaos/verdict/verdict.ts";

const blocks = { name: "agreement", unit: "final blocks" };
const held = checkOf({ ...blocks, count: 1_200 });
const violated = (kind) => checkOf({ ...blocks, count: 3, violation: { kind, detail: "two blocks\nat one height" } });
const kill = { path: "faults[0]", fault: "kill V1", unit: "kills", isOptional: false };

t.test("VD1: a check that looked at nothing, or did not finish, is unchecked", async (t) => {
  t.equal(held.outcome, "held");
  t.match(checkOf({ ...blocks, count: 0 }), { outcome: "unchecked", detail: "the run had no final blocks" });
  t.match(checkOf({ ...blocks, count: 9, incomplete: "cut short" }), { outcome: "unchecked", count: 9, detail: "cut short" });
  t.equal(checkOf({ ...blocks, count: 0, violation: { kind: "safety", detail: "" } }).outcome, "violated");
});

t.test("VD2: the outcome of a run, and its exit code with and without the flag", async (t) => {
  const cases = [
    [[held], [{ ...kill, count: 1 }], "held", 0, 0],
    [[held], [{ ...kill, count: 0 }], "inconclusive", 125, 0],
    [[held], [{ ...kill, count: 0, isOptional: true }], "held", 0, 0],
    [[held, checkOf({ ...blocks, count: 0 })], [], "held", 0, 0],
    [[checkOf({ ...blocks, count: 0, isRequired: true })], [], "inconclusive", 125, 0],
    [[violated("liveness")], [{ ...kill, count: 0 }], "violated", 128, 128],
    [[violated("liveness"), violated("crash")], [], "violated", 127, 127],
    [[violated("crash"), violated("safety")], [], "violated", 129, 129],
  ];
  for (const [checks, faults, ...expected] of cases) {
    const verdict = verdictOf({ checks, faults });
    t.same([verdict.outcome, exitCodeOfVerdicts([verdict], {}), exitCodeOfVerdicts([verdict], { allowsInconclusive: true })], expected);
  }
});

t.test("VD2: the text says why a run is inconclusive", async (t) => {
  const faults = [{ ...kill, count: 0, detail: "height 900 was never reached" }];
  t.same(describeVerdict(verdictOf({ checks: [held, { ...held, name: "stateRoots" }], faults })), [
    "  faults     kill V1 (kills: 0)",
    "  held       agreement 1,200, stateRoots 1,200",
    "  not tested faults[0] (kill V1) had no effect: height 900 was never reached",
  ]);
});

t.test("VD3: a kind of operation that never succeeded", async (t) => {
  const check = (results, required = []) => checkOperations({ results }, required);
  t.same(check({ "a.idle": {}, "(plan at its height)": { dropped: 1 } }), []);
  t.match(check({ "a.pay": { ok: 1, handlerFailed: 9 }, "a.idle": {} }), [{ outcome: "held", count: 1 }]);
  t.match(check({ "a.pay": { handlerFailed: 9 } }), [{ outcome: "violated", detail: /a\.pay/ }]);
  t.match(check({ "a.pay": { tooSmall: 9 } }, ["b"]), [{ outcome: "unchecked", isRequired: false }]);
  t.match(check({ "a.pay": {}, "b.pay": { ok: 1 } }, ["a"]), [{ outcome: "unchecked", isRequired: true, detail: "no operation of a ran" }]);
  t.match(check({ "a.pay": { tooSmall: 9 } }, ["a"]), [{ outcome: "unchecked", isRequired: true }]);
});
