/** Visits every state of one view, breadth first, so that each comes with a shortest schedule. */

import type { Rules } from "./rules.ts";
import {
  type Block,
  CANNOT_EVALUATE,
  commitVote,
  fastVote,
  GAVE_UP,
  hasAny,
  keep,
  type Proposal,
  type Seen,
  type Signed,
  TIMEOUT,
  vote,
  weightOf,
} from "./state.ts";

export interface Setup {
  readonly weights: readonly number[];
  readonly byzantine: readonly number[];
  readonly proposals: readonly Proposal[];
  /** Honest validators that take no block for valid. */
  readonly cannotJudge?: readonly number[] | undefined;
}

export interface Step {
  readonly validator: number;
  /** The bits that the step adds to the validator's. */
  readonly adds: Signed;
}

export interface State {
  /** By validator; nothing for the Byzantine ones. */
  readonly signed: readonly Signed[];
  readonly reachedBy: { readonly from: State; readonly step: Step } | undefined;
}

/** Throws away no state but those that differ only in the order of honest validators of equal weight. */
export function* statesOf(setup: Setup, rules: Rules): Generator<State> {
  const honest = setup.weights.map((_, validator) => validator).filter((validator) => !setup.byzantine.includes(validator));
  const classes = [...Map.groupBy(honest, (validator) => setup.weights[validator]).values()];
  const keyOf = (signed: readonly Signed[]): string =>
    classes.map((each) => String.fromCharCode(...each.map((validator) => signed[validator] ?? 0).sort((a, b) => a - b))).join("");
  const start = setup.weights.map((_, validator) => (setup.cannotJudge?.includes(validator) === true ? CANNOT_EVALUATE : 0));
  const states = new Map<string, State>([[keyOf(start), { signed: start, reachedBy: undefined }]]);
  // A map's iterator also visits the entries that are added meanwhile.
  for (const from of states.values()) {
    yield from;
    for (const step of stepsOf(setup, rules, seenWithByzantine(setup, rules, from))) {
      const signed = from.signed.with(step.validator, (from.signed[step.validator] ?? 0) | step.adds);
      const key = keyOf(signed);
      if (!states.has(key)) states.set(key, { signed, reachedBy: { from, step } });
    }
  }
}

/** The worst case for safety: the Byzantine validators have signed everything, and all of it has arrived. No rule is enabled by the
 *  absence of a message, so this allows every step that any order of delivery does. */
export function seenWithByzantine({ weights, byzantine, proposals }: Setup, rules: Rules, { signed }: State): Seen {
  const all = proposals.reduce((bits, _, block) => bits | vote(block) | fastVote(block) | commitVote(block) | keep(block), TIMEOUT);
  return {
    weights,
    proposals,
    thresholds: rules.thresholdsOf(weights),
    signed: signed.map((own, validator) => (byzantine.includes(validator) ? all : own)),
    equivocator: equivocatorOf(proposals),
  };
}

/** The worst case for liveness: the Byzantine validators are silent from now on. Only blocks with an honest fast vote are fetched. */
export function seenWithoutByzantine({ weights, proposals }: Setup, rules: Rules, { signed }: State): Seen {
  const fetched = proposals.filter((_, block) => signed.some((own) => hasAny(own, fastVote(block))));
  return { weights, proposals, thresholds: rules.thresholdsOf(weights), signed, equivocator: equivocatorOf(fetched) };
}

function equivocatorOf(proposals: readonly Proposal[]): number | undefined {
  const proposers = proposals.flatMap(({ byzantineProposer }) => byzantineProposer ?? []);
  return proposers.find((proposer, index) => proposers.indexOf(proposer) !== index);
}

/** Everything that an honest validator may sign next. */
export function stepsOf({ byzantine }: Setup, rules: Rules, seen: Seen): Step[] {
  const steps: Step[] = [];
  for (const [validator, own] of seen.signed.entries()) {
    if (byzantine.includes(validator)) continue;
    const allow = (adds: Signed): void => {
      if ((own & adds) !== adds) steps.push({ validator, adds });
    };
    if (rules.mayGiveUp(own)) allow(GAVE_UP | rules.payloadOnGivingUp(own, seen));
    if (hasAny(own, CANNOT_EVALUATE)) continue;
    for (const [block, { mayBeFast }] of seen.proposals.entries()) {
      if (rules.mayVote(own)) allow(vote(block));
      if (rules.mayVote(own) && mayBeFast) allow(fastVote(block));
      if (rules.mayCommit(own, block) && rules.callsForCommitVotes(block, seen)) allow(commitVote(block));
      if (mayBeFast && hasFastVote(block, seen) && rules.mayKeep(own, block, seen)) allow(keep(block));
    }
  }
  return steps;
}

const hasFastVote = (block: Block, seen: Seen): boolean => weightOf(seen, fastVote(block)) > 0;

export function scheduleOf({ reachedBy }: State): Step[] {
  return reachedBy === undefined ? [] : [...scheduleOf(reachedBy.from), reachedBy.step];
}
