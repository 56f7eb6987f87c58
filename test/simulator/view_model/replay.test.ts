/** The model's schedules for ordinary blocks, on real consensus cores. */

import t from "tap";
import { scheduleOf, seenWithByzantine, statesOf, stepsOf } from "../../../simulator/view_model/explore.ts";
import { RULES } from "../../../simulator/view_model/rules.ts";
import { commitVote, describeVotePayloads, GAVE_UP, hasAny, TIMEOUT, vote } from "../../../simulator/view_model/state.ts";
import { TimestampMs } from "../../../types/ids.ts";
import { createFixture, headerOver, payloadOf, timeoutOf } from "../../support/consensus_fixture.ts";
import { createDriver, of } from "../../support/core_driver.ts";

const LEADER = 1;
const HONEST = [0, 2, 3];
const fixture = createFixture([1, 1, 1, 1]);
const first = headerOver(undefined, 1, { count: 4 });
const HEADERS = [first, { ...first, timeMs: TimestampMs.plus(first.timeMs, 7) }];
const SETUP = {
  weights: [1, 1, 1, 1],
  byzantine: [LEADER],
  proposals: HEADERS.map(() => ({ byzantineProposer: LEADER, mayBeFast: false })),
};

/** What a core has signed in the first view, in the model's terms. */
function signedBy(driver): number {
  let signed = 0;
  for (const { ballot } of of(driver.effects, "castVote").filter(({ ballot }) => ballot.view === 1)) {
    const block = HEADERS.findIndex((header) => payloadOf("vote", header).blockHash === ballot.blockHash);
    signed |= { vote: vote(block), commit: commitVote(block), timeout: GAVE_UP | TIMEOUT }[ballot.kind];
  }
  return signed;
}

/** Gives a core every reason to sign `adds`. A QC has the leader's vote and those that the cores have really signed; without a quorum
 *  the core must refuse it. */
function prompt(cores, { validator, adds }): void {
  const driver = cores[validator];
  if (hasAny(adds, TIMEOUT)) driver.vote(LEADER, timeoutOf(1));
  for (const [block, header] of HEADERS.entries()) {
    if (adds === vote(block)) driver.propose(header);
    if (adds !== commitVote(block)) continue;
    const signers = [LEADER, ...HONEST.filter((each) => hasAny(signedBy(cores[each]), vote(block)))];
    if (of(driver.certify(payloadOf("vote", header), signers.sort()), "broadcastCertificate").length > 0) driver.propose(header);
  }
}

/** Returns the first difference between the cores and the model. From each state, every step is tried: the allowed and the others. */
function findDifference(rules) {
  let replays = 0;
  for (const state of statesOf(SETUP, rules)) {
    const allowed = stepsOf(SETUP, rules, seenWithByzantine(SETUP, rules, state));
    for (const validator of HONEST) {
      for (const adds of [vote(0), vote(1), commitVote(0), commitVote(1), GAVE_UP | TIMEOUT]) {
        const cores = Object.fromEntries(HONEST.map((self) => [self, createDriver({ fixture, self })]));
        for (const step of [...scheduleOf(state), { validator, adds }]) prompt(cores, step);
        replays++;
        const isAllowed = allowed.some((step) => step.validator === validator && step.adds === adds);
        const [expected, signed] = [state.signed[validator] | (isAllowed ? adds : 0), signedBy(cores[validator])];
        if (signed !== expected) return { difference: `core: ${describeVotePayloads(signed)}; model: ${describeVotePayloads(expected)}` };
      }
    }
  }
  return { replays };
}

t.test("R2, R4, R5: in every state of a view, the cores sign what the model allows and nothing else", async (t) => {
  t.same(findDifference(RULES), { replays: 15 * [...statesOf(SETUP, RULES)].length });
});

t.test("a model that allows more, or less, differs from the cores", async (t) => {
  t.same(findDifference({ ...RULES, mayGiveUp: (own) => !hasAny(own, GAVE_UP) }), {
    difference: "core: Vote(A), CommitVote(A); model: Vote(A), CommitVote(A), Timeout",
  });
  t.same(findDifference({ ...RULES, mayGiveUp: (own) => own === 0 }), { difference: "core: Vote(A), Timeout; model: Vote(A)" });
});
