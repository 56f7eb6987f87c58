/** The pure safety rules and the remote signer's rules against the premises of the proof, in every state that they can reach. */

import t from "tap";
import { brokenPremises } from "../../chaos/checks/premises.ts";
import { SignedHistory } from "../../chaos/checks/signed_history.ts";
import { arePayloadsConflicting } from "../../crypto/evidence.ts";
import { AT, reachableStates, signerSteps, TIMEOUT, validatorSteps } from "./signing_states.ts";

/** The premises that a record alone decides. The others need headers or the signatures of other validators. */
const OF_RECORD = ["R1.once", "R2.once", "R4.once", "R8.timeout", "FF4.timeout", "FF9.keep"];

function faultsOf(states, { hasOwnNoFcProof = false } = {}) {
  const faults = states.flatMap(({ signed }) => {
    const history = new SignedHistory({ genesisHash: "", honest: new Set([0, 1, 2, 3]), epochs: [{ weights: [1, 1, 1, 1] }] });
    for (const payload of signed) history.addSignature(0, payload);
    if (hasOwnNoFcProof) for (const other of [1, 2, 3]) history.addSignature(other, TIMEOUT);
    const hasEvidence = signed.some((left) => signed.some((right) => arePayloadsConflicting(left, right)));
    const broken = brokenPremises(history, 0, AT).filter((id) => OF_RECORD.includes(id) || id === "FF6.proof");
    return hasEvidence ? [...broken, "evidence"] : broken;
  });
  return [...new Set(faults)].sort();
}

t.test("R1, R2, R4, R8, FF4, FF6, FF9: the safety rules, break no premise in any order of decisions", async (t) => {
  for (const [hasOwnNoFcProof, count] of [
    [false, 75],
    [true, 81],
  ]) {
    const states = reachableStates(validatorSteps({ hasOwnNoFcProof }));
    t.same([faultsOf(states, { hasOwnNoFcProof }), states.length], [[], count]);
  }
});

t.test("R9: the safety rules, sign nothing in a view whose record may be pruned", async (t) => {
  for (const { record } of reachableStates(validatorSteps({ hasOwnNoFcProof: true })))
    for (const finalView of [AT.view, AT.view + 1]) t.same(validatorSteps({ hasOwnNoFcProof: true, finalView })(record), []);
});

t.test("RS2: the signer, breaks no premise of the record in any order of requests, and leaves the no-FC proof to its node", async (t) => {
  const states = reachableStates(signerSteps);
  t.same([faultsOf(states), states.length], [["FF6.proof"], 1_083]);
});

t.test("RS2: the signer, signs whatever the safety rules allow, and makes the same record", async (t) => {
  const stepsOf = validatorSteps({ hasOwnNoFcProof: true });
  for (const { record } of reachableStates(stepsOf)) {
    const steps = stepsOf(record);
    const ofSigner = ({ payload }) =>
      signerSteps(record).find((step) => Object.keys(payload).every((key) => step.payload[key] === payload[key]));
    t.same(steps.map(ofSigner), steps);
  }
});

t.test("the search: finds the faults of weaker rules", async (t) => {
  const faultsWith = (changed) => faultsOf(reachableStates(validatorSteps({ changed })));
  t.same(faultsWith({ payloadOnGivingUp: () => TIMEOUT }), ["FF4.timeout", "evidence"]);
  t.same(faultsWith({ validateKeep: () => ({ ok: true }) }), ["FF6.proof", "FF9.keep", "evidence"]);
});
