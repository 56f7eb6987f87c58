/** What `expectTakeover` requires while a partition cuts the standby off. Node 4 is the standby of validator 0. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { runScenario } from "../../../simulator/run.ts";

const CUT_OFF = {
  type: "partition",
  groups: [
    [0, 1, 2, 3],
    [0, 4],
  ],
};

function violationOf({ ofSigner, faults, faultsMs }) {
  const { scenario } = parseScenario({
    version: 1,
    name: "cut_off",
    seed: 1,
    validators: 4,
    topology: { type: "uniform", delayMs: [48, 50] },
    protocol: { roundTripMs: 100, heartbeatMs: "1s" },
    workload: { perSecond: 1, mix: { transfer: 1 } },
    signers: { validators: [0], expectTakeover: true, faults: ofSigner.map((fault) => ({ ...fault, validator: 0 })) },
    faults,
    phases: { faultsMs },
  });
  return runScenario(scenario, { modules: [] }).violation?.detail;
}

t.test("RS13: a vote is still owed after a short partition around the fault", async (t) => {
  const ofSigner = [{ type: "kill", at: "3s" }];
  const partition = { ...CUT_OFF, at: "2.9s", for: "200ms" };
  const standbyDown = { type: "kill", validator: 4, at: "3.2s" };
  t.match(violationOf({ ofSigner, faults: [partition, standbyDown], faultsMs: "29s" }), /validator 0 did not vote for 25 s/);
  t.equal(violationOf({ ofSigner, faults: [partition], faultsMs: "29s" }), undefined);
});

t.test("RS14: a later outage of the signer is not blamed on a refused handover", async (t) => {
  const ofSigner = [
    { type: "handover", at: "2s" },
    { type: "killSigner", at: "4s", for: "6s" },
  ];
  t.equal(violationOf({ ofSigner, faults: [{ ...CUT_OFF, at: "1s" }], faultsMs: "11s" }), undefined);
});
