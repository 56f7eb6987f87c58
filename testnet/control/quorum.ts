/** TN60: decides which validators of a testnet have a quorum. `testnet status`, the dashboard's headline and its console all show this
 *  one result. Pure. */

import { isQuorumOf } from "../../chaos/checks/quorum.ts";
import type { ValidatorState } from "../../chaos/report/validator_state.ts";

export interface QuorumView {
  /** By validator. */
  readonly states: readonly ValidatorState[];
  /** By validator. A node outside the current validator set has weight 0. */
  readonly weights: readonly number[];
  /** Those that run, and say that they sign nothing, as after a wipe. */
  readonly notSigning: readonly number[];
  /** Whether the faults let messages pass from `from` to `to`. */
  readonly isOpen: (from: number, to: number) => boolean;
}

/** Validators whose links carry messages both ways between them, directly or through each other. */
export interface Group {
  readonly validators: readonly number[];
  readonly hasQuorum: boolean;
}

export interface Quorums {
  /** Each validator is in one, also if it is down. The largest comes first. */
  readonly groups: readonly Group[];
  /** The running validators that reach a quorum and are reached by it, directly or through other running ones. */
  readonly linked: readonly number[];
  /** Why no group has a quorum, or undefined if one has. */
  readonly why: string | undefined;
}

/** A group has a quorum if one of its validators gets the votes of a quorum directly, and can answer all of those voters. */
export function quorumsOf(view: QuorumView): Quorums {
  const { states, weights, notSigning, isOpen } = view;
  const all = [...states.keys()];
  const running = all.filter((validator) => states[validator] === "up" || states[validator] === "byzantine");
  const signers = running.filter((validator) => weights[validator] !== 0 && !notSigning.includes(validator));
  const votersOf = new Map<number, readonly number[]>();
  const runningGroups = groupsAmong(running, isOpen);
  for (const group of runningGroups) {
    const own = group.filter((validator) => signers.includes(validator));
    for (const to of own)
      votersOf.set(
        to,
        own.filter((from) => from === to || isOpen(from, to)),
      );
  }
  const hasQuorum = (group: readonly number[]): boolean => group.some((to) => isQuorumOf(votersOf.get(to) ?? [], weights));
  const groups = groupsAmong(all, isOpen)
    .map((validators) => ({ validators, hasQuorum: hasQuorum(validators) }))
    .sort((left, right) => right.validators.length - left.validators.length);
  const linked = runningGroups.filter(hasQuorum).flat();
  return { groups, linked, why: linked.length > 0 ? undefined : whyNone(view, signers, [...votersOf.values()]) };
}

/** The strongly connected components, each in ascending order. */
function groupsAmong(validators: readonly number[], isOpen: QuorumView["isOpen"]): readonly (readonly number[])[] {
  const groups: number[][] = [];
  for (const first of validators) {
    if (groups.some((group) => group.includes(first))) continue;
    const reaching = reachingOf(first, validators, isOpen);
    const reached = reachingOf(first, validators, (from, to) => isOpen(to, from));
    groups.push(validators.filter((validator) => reaching.has(validator) && reached.has(validator)));
  }
  return groups;
}

/** Those of `validators` whose messages can get to `to`, directly or through each other. */
export function reachingOf(to: number, validators: readonly number[], isOpen: QuorumView["isOpen"]): ReadonlySet<number> {
  const reaching = new Set([to]);
  // The loop also visits what it adds.
  for (const receiver of reaching) for (const from of validators) if (isOpen(from, receiver)) reaching.add(from);
  return reaching;
}

function whyNone({ states, weights }: QuorumView, signers: readonly number[], voters: readonly (readonly number[])[]): string {
  const absent = states.flatMap((state, validator) => {
    if (weights[validator] === 0 || signers.includes(validator)) return [];
    return `v${validator} ${state === "up" || state === "byzantine" ? "does not sign" : STATE_WORDS[state]}`;
  });
  const causes = absent.length === 0 ? "" : ` (${absent.join(", ")})`;
  const needed = quorumWords(weights);
  if (!isQuorumOf(signers, weights))
    return `${needed}, and ${signers.length === 0 ? "none" : `only ${signers.join(", ")}`} can vote${causes}`;
  const sets = [...new Set(voters.map((each) => `{${each.join(", ")}}`))];
  const most = Math.max(...voters.map(({ length }) => length));
  return `${needed}, but the faults leave nobody connected to more than ${most}: ${sets.join(" ")}${causes}`;
}

const STATE_WORDS = {
  paused: "is paused",
  stopped: "is stopped",
  killed: "is killed",
  ended: "has ended",
  refused: "refuses its store",
  starting: "is starting",
  absent: "has not started",
} as const satisfies Record<Exclude<ValidatorState, "up" | "byzantine">, string>;

function quorumWords(weights: readonly number[]): string {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const quorum = Math.floor((2 * total) / 3) + 1;
  if (weights.every((weight) => weight <= 1)) return `a quorum is ${quorum} of ${total} validators`;
  return `a quorum weighs ${quorum} of ${total} (validators weigh ${weights.join(", ")})`;
}
