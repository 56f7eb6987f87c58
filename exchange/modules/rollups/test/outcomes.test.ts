/** The checks of a testnet's disputes. */

import t from "tap";
import { outcomesOf } from "../sim/testnet/outcomes.ts";

const cast = { parties: ["sequencer", "verifier", "liar"], liar: "liar", sequencer: "sequencer" };
const [STANDS, LOST] = ["the false claim 1 was not refuted", "has lost a dispute of claim 1"];

for (const [claimant, challenger, outcome, isTimeout, refuted, errors] of [
  ["liar", "verifier", "refuted", false, 1, []],
  ["stranger", "verifier", "refuted", true, 0, []],
  ["sequencer", "stranger", "defended", true, 0, []],
  ["sequencer", "stranger", "refuted", false, 0, [`an honest claimant ${LOST} in the last step`]],
  ["liar", "verifier", "defended", true, 0, [STANDS, `an honest challenger ${LOST} by its clock`]],
  ["liar", "sequencer", "defended", true, 0, [STANDS]],
  ["liar", "sequencer", "defended", false, 0, [STANDS, `an honest challenger ${LOST} in the last step`]],
]) {
  t.test(`OR29: a claim of the ${claimant} is ${outcome} against the ${challenger}${isTimeout ? " by the clock" : ""}`, async (t) => {
    const history = { claimed: [{ claim: 1, claimant }], resolved: [{ claim: 1, challenger, outcome, isTimeout }] };
    t.same(outcomesOf({ ...cast, ...history }), {
      refuted,
      errors,
      hasLostByClock: errors.some((error) => error.endsWith("by its clock")),
    });
  });
}
