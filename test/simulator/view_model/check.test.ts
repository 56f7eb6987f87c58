/** The rules have no fault in any state of a view, and each planted bug has one. */

import t from "tap";
import { checkViews, setupsOf } from "../../../simulator/view_model/check.ts";
import { RULES } from "../../../simulator/view_model/rules.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import { BUGS, byzantineSetsOf, equal, FAST_FORKS, viewsOf } from "./bugs.ts";

t.test("thresholdsOf: the quorum is that of consensus, and a fast certificate needs more only from 7 validators on", async (t) => {
  for (let total = 1; total <= 100; total++) {
    const { quorum } = RULES.thresholdsOf(equal(total));
    t.ok(isQuorum(quorum, total) && !isQuorum(quorum - 1, total), `${total}`);
  }
  t.same(
    [3, 4, 5, 6, 7, 9, 10, 21].map((count) => RULES.thresholdsOf(equal(count)).fast),
    [3, 3, 4, 5, 6, 7, 9, 19],
  );
});

for (const weights of [...[1, 2, 3, 4, 5, 6, 7].map(equal), [2, 1, 1, 1], [2, 2, 2, 1], [3, 2, 2, 2], [3, 3, 2, 2], [2, 2, 1, 1, 1]]) {
  t.test(`R8: weights ${weights} have no fork, stall or honest evidence, with and without fast blocks`, async (t) => {
    for (const byzantine of byzantineSetsOf(weights)) {
      for (const hasFastBlocks of [false, true]) {
        const blocks = weights.length - byzantine.length <= 3 && new Set(weights).size === 1 ? 3 : 2;
        const { states, faults } = checkViews(setupsOf({ weights, byzantine, hasFastBlocks, blocks }), RULES);
        t.same(faults, {}, `${states} states, Byzantine: ${byzantine}`);
      }
    }
  });
}

for (const [fault, name, setups, bug] of BUGS) {
  t.test(`checkViews: finds a ${fault} if ${name}`, async (t) => {
    const { faults } = checkViews(setups, { ...RULES, ...bug });
    t.ok(faults[fault], faults[fault]);
  });
}

t.test("R12: a timeout after a fast vote convicts, and the schedules say how", async (t) => {
  t.same(checkViews(viewsOf(4), { ...RULES, ...FAST_FORKS["a timeout after a fast vote"] }).faults, {
    evidence: "0: FastVote(A); 0: Timeout",
    fork: "0: Timeout; 1: FastVote(A); 1: Timeout; 2: FastVote(A) (final: 2A and 3A)",
  });
});
