/** The networks that the tests of the model use, and the bugs that they plant in its rules. */

import { setupsOf } from "../../../simulator/view_model/check.ts";
import { fastVotedBy, RULES } from "../../../simulator/view_model/rules.ts";
import {
  COMMIT_VOTES,
  FAST_VOTES,
  fastVote,
  GAVE_UP,
  hasAny,
  KEEPS,
  keep,
  TIMEOUT,
  VOTES,
  vote,
  weightOf,
} from "../../../simulator/view_model/state.ts";

export const equal = (count: number) => Array.from({ length: count }, () => 1);

/** The sets of validators that may be Byzantine and cannot grow; one of those with the same weights. */
export function byzantineSetsOf(weights: number[]): number[][] {
  const sum = (set) => set.reduce((all, validator) => all + weights[validator], 0);
  const { faulty } = RULES.thresholdsOf(weights);
  const sets = Array.from({ length: 2 ** weights.length }, (_, bits) => [...weights.keys()].filter((each) => (bits >> each) & 1));
  const full = sets.filter(
    (set) => sum(set) <= faulty && weights.every((weight, each) => set.includes(each) || sum(set) + weight > faulty),
  );
  return [...new Map(full.map((set) => [String(set.map((validator) => weights[validator]).sort()), set])).values()];
}

export const viewsOf = (count: number, hasFastBlocks = true) =>
  setupsOf({ weights: equal(count), byzantine: byzantineSetsOf(equal(count))[0], hasFastBlocks, blocks: 2 });

const changed = (change) => ({ thresholdsOf: (weights) => ({ ...RULES.thresholdsOf(weights), ...change }) });
const against = (block) => TIMEOUT | (FAST_VOTES & ~fastVote(block));

const ORDINARY_FORKS = {
  "a timeout after a commit vote": { mayGiveUp: (own) => !hasAny(own, GAVE_UP) },
  "a commit vote after a timeout": { mayCommit: (own, block) => RULES.mayCommit(own & ~GAVE_UP, block) },
  "a second vote": { mayVote: (own) => !hasAny(own, GAVE_UP) },
  "a commit vote without a QC": { hasQuorumOfVotes: () => true },
  "a quorum is one less": changed({ quorum: 2 }),
};

export const FAST_FORKS = {
  "a timeout after a fast vote": { payloadOnGivingUp: () => TIMEOUT },
  "beaten at f + p": { isBeaten: (block, seen) => RULES.weightAgainst(block, seen) >= seen.thresholds.faulty + seen.thresholds.slack },
  "the proposer counts twice": { weightAgainst: (block, seen) => weightOf(seen, against(block)) + (seen.weights[seen.equivocator] ?? 0) },
  "a keep counts against": { weightAgainst: (block, seen) => weightOf(seen, against(block) | KEEPS, seen.equivocator) },
  "a keep counts as a vote": { fastWeight: (block, seen) => weightOf(seen, fastVote(block) | keep(block)) },
  "another block is kept before ours is beaten": { mayKeep: (own) => hasAny(own, GAVE_UP) },
  "a keep before giving up": { mayKeep: (own, block, seen) => RULES.mayKeep(own | GAVE_UP, block, seen) },
  "a vote after giving up": { mayVote: (own) => !hasAny(own, VOTES | FAST_VOTES | COMMIT_VOTES) },
  "a commit vote after giving up": ORDINARY_FORKS["a commit vote after a timeout"],
  "the kinds of vote are added up": { fastWeight: (block, seen) => weightOf(seen, fastVote(block) | vote(block)) },
  "a KC skips its view": {
    maySkipView: (seen) => RULES.maySkipView(seen) || [0, 1].some((block) => weightOf(seen, keep(block)) >= seen.thresholds.quorum),
  },
};

const STALLS = {
  "only the own block is kept": { mayKeep: (own, block, seen) => fastVotedBy(own, seen) === block && RULES.mayKeep(own, block, seen) },
  "nothing is ever beaten": { isBeaten: () => false },
  "no keep of a beaten block": { mayKeep: (own, block, seen) => !RULES.isBeaten(block, seen) && RULES.mayKeep(own, block, seen) },
  "two headers do not count": { weightAgainst: (block, seen) => weightOf(seen, against(block)) },
};

const FAST_BY_HONEST = { byzantineProposer: undefined, mayBeFast: true };
const [FOUR] = viewsOf(4);

export const BUGS = [
  ...Object.entries(ORDINARY_FORKS).map(([name, bug]) => ["fork", name, viewsOf(4, false), bug]),
  ...Object.entries(FAST_FORKS).map(([name, bug]) => ["fork", name, viewsOf(4), bug]),
  ["fork", "F is one less", viewsOf(7), changed({ fast: 5 })],
  ...Object.entries(STALLS).map(([name, bug]) => ["stall", name, viewsOf(4), bug]),
  ["stall", "two leaders have fast blocks", [{ ...FOUR, proposals: [FAST_BY_HONEST, FAST_BY_HONEST] }], {}],
  ["stall", "one validator cannot judge", [{ ...FOUR, cannotJudge: [0] }], {}],
  ["stall", "p is one more", viewsOf(7), changed({ slack: 2, fast: 5 })],
];
