/** Checks every state of a view for a fork, a stall, and evidence against an honest validator. */

import { findFork, type Outcome } from "./chain.ts";
import { type Setup, type State, scheduleOf, seenWithByzantine, seenWithoutByzantine, statesOf, stepsOf } from "./explore.ts";
import { isEvidence, type Rules } from "./rules.ts";
import { COMMIT_VOTES, describeVotePayloads, hasAny, type Proposal, type Seen } from "./state.ts";

export type Fault = "fork" | "stall" | "evidence";

export interface Verdict {
  readonly states: number;
  /** For each fault that was found, a shortest schedule to it, as in "0: Vote(A); 0: Timeout". */
  readonly faults: Partial<Record<Fault, string>>;
  /** The state of the fork or stall. */
  readonly last?: { readonly setup: Setup; readonly state: State };
}

export interface Network {
  readonly weights: readonly number[];
  readonly byzantine: readonly number[];
  readonly hasFastBlocks: boolean;
  /** How many blocks a Byzantine leader proposes. */
  readonly blocks: 2 | 3;
}

/** The views that a network can have. Validators that disagree on the parent can disagree on the leader, so an honest leader's block may
 *  conflict with a second one, which is never fast. */
export function setupsOf({ weights, byzantine, hasFastBlocks, blocks }: Network): Setup[] {
  const honest: Proposal[] = [hasFastBlocks, false].map((mayBeFast) => ({ byzantineProposer: undefined, mayBeFast }));
  const leaders = new Map(byzantine.map((validator) => [weights[validator], validator])).values();
  const twice = [...leaders].map((byzantineProposer) =>
    Array.from({ length: blocks }, () => ({ byzantineProposer, mayBeFast: hasFastBlocks })),
  );
  return [...twice, honest].map((proposals) => ({ weights, byzantine, proposals }));
}

/** The setups are views of one network. Stops at a fork or stall, since wrong rules can have very many states. */
export function checkViews(setups: readonly Setup[], rules: Rules): Verdict {
  const outcomes = new Map<string, Outcome>();
  const faults: Partial<Record<Fault, string>> = {};
  let states = 0;
  for (const setup of setups) {
    for (const state of statesOf(setup, rules)) {
      states++;
      const seen = seenWithByzantine(setup, rules, state);
      const last = state.reachedBy?.step.validator;
      if (last !== undefined && isEvidence(state.signed[last] ?? 0, seen)) faults.evidence ??= describeSchedule(state);
      if (isStalled(setup, rules, state)) return { states, last: { setup, state }, faults: { ...faults, stall: describeSchedule(state) } };
      const outcome = outcomeOf(rules, seen);
      const key = `${outcome.certified}/${outcome.final}/${outcome.maySkip}`;
      if (outcomes.has(key)) continue;
      const chains = findFork([...outcomes.set(key, outcome).values()])?.map((chain) => chain.trim());
      if (chains !== undefined)
        return {
          states,
          last: { setup, state },
          faults: { ...faults, fork: `${describeSchedule(state)} (final: ${chains.join(" and ")})` },
        };
    }
  }
  return { states, faults };
}

export function outcomeOf(rules: Rules, seen: Seen): Outcome {
  const blocks = seen.proposals.map((_, block) => block);
  return {
    certified: blocks.filter((block) => rules.isCertified(block, seen)),
    final: blocks.filter((block) => rules.isFinal(block, seen)),
    maySkip: rules.maySkipView(seen),
  };
}

/** No honest validator has a certificate, and honest messages allow no step. */
function isStalled(setup: Setup, rules: Rules, state: State): boolean {
  // R3: who signed a commit vote holds a QC, and forwards it.
  if (state.signed.some((own) => hasAny(own, COMMIT_VOTES))) return false;
  if (state.signed.some((own, validator) => !setup.byzantine.includes(validator) && rules.mayGiveUp(own))) return false;
  const seen = seenWithoutByzantine(setup, rules, state);
  const { certified, maySkip } = outcomeOf(rules, seen);
  return certified.length === 0 && !maySkip && stepsOf(setup, rules, seen).length === 0;
}

function describeSchedule(state: State): string {
  return scheduleOf(state)
    .map(({ validator, adds }) => `${validator}: ${describeVotePayloads(adds) || "gives up"}`)
    .join("; ");
}
