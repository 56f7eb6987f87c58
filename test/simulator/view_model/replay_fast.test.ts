/** The model's schedules for fast blocks, on real consensus cores. */

import t from "tap";
import { createStream } from "../../../chaos/trace/streams.ts";
import { checkViews, outcomeOf, setupsOf } from "../../../simulator/view_model/check.ts";
import { seenWithByzantine, statesOf, stepsOf } from "../../../simulator/view_model/explore.ts";
import { RULES } from "../../../simulator/view_model/rules.ts";
import {
  CANNOT_EVALUATE,
  COMMIT_VOTES,
  commitVote,
  describeVotePayloads,
  fastVote,
  GAVE_UP,
  hasAny,
  keep,
  vote,
} from "../../../simulator/view_model/state.ts";
import { thresholdsOf } from "../../../types/votes/fast_finality.ts";
import { createFixture } from "../../support/consensus_fixture.ts";
import { BUGS, equal, viewsOf } from "./bugs.ts";
import { Core, createView, observedOutcome } from "./cores.ts";

const PROMPTS = [GAVE_UP, ...[0, 1].flatMap((block) => [vote, fastVote, commitVote, keep].map((payload) => payload(block)))];

const pathTo = (state) => [...(state.reachedBy === undefined ? [] : pathTo(state.reachedBy.from)), state];
const describe = ({ signed }) => signed.map((own, validator) => `${validator}: ${describeVotePayloads(own)}`).join("; ");
const stepsFrom = ({ setup }, rules, state) => stepsOf(setup, rules, seenWithByzantine(setup, rules, state));

/** A new core that has been through its steps of the state's schedule. */
function coreIn(view, state, validator) {
  const core = new Core(view, validator);
  for (const { reachedBy } of pathTo(state))
    if (reachedBy?.step.validator === validator) core.prompt(reachedBy.step.adds, reachedBy.from.signed);
  return core;
}

/** Tries every step from the state, the allowed and the others, and compares the certificates. Returns the first difference. */
function findDifference(view, rules, state) {
  const allowed = stepsFrom(view, rules, state);
  // Validators of equal weight that have signed the same are interchangeable.
  for (const validator of new Map(view.honest.map((each) => [`${view.weights[each]} ${state.signed[each]}`, each])).values()) {
    for (const prompt of PROMPTS) {
      const core = coreIn(view, state, validator);
      core.prompt(prompt, state.signed);
      const step = allowed.find(({ validator: by, adds }) => by === validator && (hasAny(adds, GAVE_UP) ? GAVE_UP : adds) === prompt);
      const expected = state.signed[validator] | (step?.adds ?? 0);
      // The fast votes that prompt a keep may be a QC. The prompts of commit votes compare what follows from one.
      const ignored = core.unnamed | (hasAny(prompt, keep(0) | keep(1)) ? COMMIT_VOTES : 0);
      if ((core.signed & ~ignored) !== (expected & ~ignored))
        return `after ${describe(state)}, core ${validator}: ${describeVotePayloads(core.signed)}; model: ${describeVotePayloads(expected)}`;
    }
  }
  const outcomes = [observedOutcome(view, state.signed), outcomeOf(rules, seenWithByzantine(view.setup, rules, state))];
  const [observed, expected] = outcomes.map((outcome) => JSON.stringify(outcome));
  return observed === expected ? undefined : `after ${describe(state)}, cores: ${observed}; model: ${expected}`;
}

/** The honest cores reach their deadline and exchange their vote payloads, while the Byzantine validators are silent. */
function findStall(view, state) {
  const cores = new Map(view.honest.map((validator) => [validator, coreIn(view, state, validator)]));
  const countVotePayloads = () => [...cores.values()].flatMap(({ ballots }) => ballots).length;
  for (const core of cores.values()) core.giveUp();
  for (let count = 0; count < countVotePayloads();) {
    count = countVotePayloads();
    for (const [from, { ballots }] of cores) for (const payload of ballots) for (const core of cores.values()) core.show(from, payload);
  }
  return cores.values().some(({ leftBy }) => leftBy !== undefined) ? undefined : `after ${describe(state)}, the view does not end`;
}

const faultsIn = (view, states) =>
  states.flatMap((state) => findDifference(view, RULES, state) ?? findStall(view, state) ?? []).slice(0, 3);

/** Random steps until none is left. Most follow the step before, or certificates would be rare. */
function walk(view, stream) {
  let state = { signed: view.weights.map(() => 0) };
  for (let steps = stepsFrom(view, RULES, state); steps.length > 0; steps = stepsFrom(view, RULES, state)) {
    const alike = steps.filter(({ adds }) => adds === state.reachedBy?.step.adds);
    const step = stream.pick(alike.length > 0 && stream.chance(0.6) ? alike : steps);
    state = { signed: state.signed.with(step.validator, state.signed[step.validator] | step.adds), reachedBy: { from: state, step } };
  }
  return state;
}

t.test("thresholdsOf: the model and consensus agree, for equal and for drawn weights", async (t) => {
  const stream = createStream(1, "weights");
  const drawn = Array.from({ length: 200 }, () => equal(stream.between(1, 8)).map(() => stream.between(1, 9)));
  const sets = [...Array.from({ length: 32 }, (_, index) => equal(index + 1)), ...drawn];
  t.same(
    sets.map((weights) => thresholdsOf(createFixture(weights).validators)),
    sets.map(RULES.thresholdsOf),
  );
});

t.test("FF2 to FF6, FF8: in every state of four validators, the cores sign and finalize as the model does, and end the view", async (t) => {
  const [setup] = viewsOf(4);
  const states = [...statesOf(setup, RULES)];
  t.same(faultsIn(createView(setup), states), [], `${states.length} states`);
});

for (const [weights, byzantine] of [
  [equal(7), [5, 6]],
  [[2, 2, 1, 1, 1], [0]],
  [
    [2, 2, 1, 1, 1],
    [3, 4],
  ],
]) {
  t.test(`FF3, FF9: the same in drawn schedules where F > Q, with weights ${weights} and Byzantine ${byzantine}`, async (t) => {
    const view = createView(setupsOf({ weights, byzantine, hasFastBlocks: true, blocks: 2 })[0]);
    const stream = createStream(1, "schedules");
    const ends = Array.from({ length: 20 }, () => walk(view, stream));
    t.same(faultsIn(view, [...new Map(ends.flatMap(pathTo).map((state) => [String(state.signed), state])).values()]), []);
    const reaches = (holds) => ends.some((state) => [0, 1].some((block) => holds(block, seenWithByzantine(view.setup, RULES, state))));
    const signs = (bits, { signed }) => view.honest.some((validator) => (signed[validator] & bits) === bits);
    t.ok(
      reaches((block, seen) => RULES.fastWeight(block, seen) === seen.thresholds.fast),
      "an FC",
    );
    t.ok(
      reaches((block, seen) => RULES.fastWeight(block, seen) === seen.thresholds.quorum),
      "a QC below F",
    );
    t.ok(
      reaches((block, seen) => signs(fastVote(block) | commitVote(block), seen)),
      "a commit vote for a fast block",
    );
    t.ok(
      reaches((block, seen) => signs(fastVote(block) | keep(1 - block), seen)),
      "a keep against a beaten block",
    );
  });
}

for (const [fault, name, setups, bug] of BUGS) {
  t.test(`on the shortest schedule to a ${fault} if ${name}, the cores follow the rules`, async (t) => {
    const rules = { ...RULES, ...bug };
    const { setup, state } = checkViews(setups, rules).last;
    const view = createView(viewsOf(setup.weights.length)[0]);
    const path = pathTo(state);
    // Two bugs break an assumption and no rule. Here it holds: the blocks have one proposer (FF1), and all validate them (FF13).
    for (const each of path) each.signed = each.signed.map((own) => own & ~CANNOT_EVALUATE);
    const isForbidden = ({ reachedBy }) =>
      reachedBy !== undefined &&
      !stepsFrom(view, RULES, reachedBy.from).some(
        ({ validator, adds }) => validator === reachedBy.step.validator && adds === reachedBy.step.adds,
      );
    const reached = path.some(isForbidden) ? path.slice(0, path.findIndex(isForbidden)) : path;
    t.same(faultsIn(view, reached), []);
    if (fault === "fork")
      t.ok(
        reached.some((each) => findDifference(view, rules, each) !== undefined),
        "and they differ from the bug",
      );
    else t.equal(reached.at(-1), state, "and they end the view from the stalled state");
  });
}
