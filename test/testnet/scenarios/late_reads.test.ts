/** CF19 Scripts and final checks on nodes that respond late, and on runs that a slow machine has cut short. */

import t from "tap";
import { ClientError } from "../../../client/modules/errors.ts";
import { resultOfFailure } from "../../../testnet/scenarios/across.ts";
import { createWitness } from "../../../testnet/scenarios/process_scenarios/standby/witness.ts";
import { until } from "../../../testnet/scenarios/process_scenarios/until.ts";
import { createTraceChecker } from "../../../testnet/trace/trace_checker.ts";
import { fixtureOf, SCENARIO } from "../../chaos/checks/history.ts";

const failedRead = (reason: string) => new ClientError(reason, { type: "read", reason, advice: "" });

t.test("CF19: until: repeats a late read until its deadline, and no other failure", async (t) => {
  let reads = 0;
  await t.resolves(until("it is so", async () => ++reads > 1 || Promise.reject(failedRead("unanswered"))));
  await t.rejects(
    until("it is so", () => Promise.reject(failedRead("unanswered")), 1),
    { code: "liveness" },
  );
  await t.rejects(
    until("it is so", () => Promise.reject(failedRead("otherChain"))),
    { reason: "otherChain" },
  );
});

t.test("CF19: resultOfFailure: a late read is unchecked and required, and any other failure is a crash", async (t) => {
  t.match(resultOfFailure(failedRead("behind")), { findings: { length: 0 }, checks: [{ outcome: "unchecked", isRequired: true }] });
  for (const error of [failedRead("otherChain"), new TypeError("a bug")]) t.match(resultOfFailure(error).findings, [{ kind: "crash" }]);
});

t.test("TN44: requireNoEvidence: an incomplete trace is no violation, and evidence is one", async (t) => {
  const witness = createWitness({ own: [], others: [] });
  t.match(witness.requireNoEvidence(), /incomplete/);
  const vote = { kind: "vote", epoch: 0, view: 1, height: 1, blockHash: "aa".repeat(32) };
  witness.noteVote(vote);
  t.equal(witness.requireNoEvidence(), undefined);
  witness.noteVote({ ...vote, blockHash: "bb".repeat(32) });
  t.throws(witness.requireNoEvidence, { check: "signedOnce" });
});

t.test("CF5, CF6: a missing state sync violates progress, unless its outage or the run was cut short", async (t) => {
  function finished(excused: readonly number[], unjudged: readonly string[] = []) {
    const scenario = { ...SCENARIO, expectStateSync: [1, 2] };
    const checker = createTraceChecker({ cluster: fixtureOf().cluster, scenario, genesisTimeMs: 0, auditor: () => [] });
    for (const validator of excused) checker.excuseStateSync(validator);
    checker.finish(0, unjudged);
    return checker;
  }
  t.same(
    finished([1]).violations.map(({ validators }) => validators),
    [[2]],
  );
  const progress = finished([1, 2])
    .checks(undefined)
    .find(({ name }) => name === "progress");
  t.match(progress, { outcome: "unchecked", isRequired: true, detail: /outage of validator 1, 2/ });
  t.same(finished([], ["progress"]).violations, []);
});
