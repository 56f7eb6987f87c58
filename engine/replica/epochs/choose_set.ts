/** Selects the next epoch's validators (E15, E16). Pure, and a function of final state alone, so all validators select the same set.
 *
 *  Members that want or have to leave are removed first. Then key rotations and new members are applied in order of request, repeatedly,
 *  until no change fits. A set fits if it works without all its new validators, the old set works without all that left, and it does not
 *  shrink below four. Only an expulsion from a consortium may leave three. */

import type { AccountId } from "../../../types/ids.ts";
import { type AdmissionVote, isBarred, type Member, type MembersParameters } from "../../../types/members/members.ts";
import { isQuorum, memberBindingOf, type Validator } from "../../../types/votes/validator_set.ts";

export { memberBindingOf };

/** E16: the smallest validator set. */
export const ACTIVE_VALIDATORS_MIN = 4;

export interface Choice {
  readonly present: readonly Validator[];
  /** The members before the current block. */
  readonly members: readonly Member[];
  readonly nowMs: number;
  /** E2: members that sent no readiness proof, and until when they are skipped. */
  readonly absent: ReadonlyMap<AccountId, number>;
  readonly parameters: MembersParameters;
  /** E43: a member that was passed over queues again behind all who have asked before its wait ended. */
  readonly isRequeuing?: boolean;
  /** E43: the readiness observed in a selection that has just failed. */
  readonly observed?: Readiness | undefined;
  /** E44: the epoch has to end even if no validator changes. */
  readonly isEndDue?: boolean;
  /** E23: an absent member gets time to report back before it is removed. `height` is the current block's. */
  readonly answerWait?: { readonly height: number } | undefined;
  /** E14: an expulsion that the table has recorded holds after its votes have expired. */
  readonly isExpulsionLasting?: boolean | undefined;
  /** E14: the table has recorded every decision, so no votes are counted here. */
  readonly areVotesRecorded?: boolean | undefined;
  /** E16: an expelled validator leaves a set of four without a successor. */
  readonly canExpelToThree?: boolean | undefined;
  /** E43: only removes slashed members. */
  readonly isSlashedOnly?: boolean;
}

/** Validators of a void selection, by their Ed25519 keys. */
export interface Readiness {
  /** Newcomers that completed every step. */
  readonly ready: ReadonlySet<string>;
  /** Current validators that did not. */
  readonly silent: ReadonlySet<string>;
}

/** How many failures a set of this size tolerates. */
export const faultsOf = (count: number): number => Math.floor((count - 1) / 3);

/** Do those that count have more than two thirds of the weight? */
export function haveQuorum(validators: readonly Validator[], counts: (validator: Validator) => boolean): boolean {
  const total = (some: readonly Validator[]): number => some.reduce((sum, { weight }) => sum + weight, 0);
  return isQuorum(total(validators.filter(counts)), total(validators));
}

/** E15: the indices in `next` of validators whose key or store is not in `present`. */
export function newcomersOf(next: readonly Validator[], present: readonly Validator[]): readonly number[] {
  const known = new Set(present.map(nameOf));
  return next.flatMap((validator, index) => (known.has(nameOf(validator)) ? [] : [index]));
}

/** Undefined: the present set stays. */
export function chooseValidators(choice: Choice): readonly Validator[] | undefined {
  const worth = new Map(choice.members.map(({ id, weight }) => [id, weight]));
  const chosen = chooseByWorth(choice, worth);
  if (chosen !== undefined || choice.observed === undefined) return chosen;
  // E43: new weights apply to every set, and may be what leaves each of them without a quorum.
  for (const validator of choice.present) worth.set(memberBindingOf(validator).member, validator.weight);
  return chooseByWorth(choice, worth);
}

function chooseByWorth(choice: Choice, worth: ReadonlyMap<AccountId, number>): readonly Validator[] | undefined {
  const { present } = choice;
  let chosen = present;
  const waiting = new Set(changesOf(choice).filter(({ rank }) => choice.isSlashedOnly !== true || rank === 0));
  function take(...changes: readonly Change[]): boolean {
    const next = changes.reduce((before, change) => change.apply(before), chosen);
    const isWeaker = changes.some(({ type }) => type === "absence") && faultsOf(next.length) < faultsOf(present.length);
    if (isWeaker || !isFit(next, changes, choice) || !isFitByWeight(weighed(next, worth), present)) return false;
    if (!hasQuorumWithoutSilent(weighed(next, worth), choice)) return false;
    chosen = next;
    for (const change of changes) waiting.delete(change);
    return true;
  }
  for (let count = Number.POSITIVE_INFINITY; waiting.size < count;) {
    count = waiting.size;
    for (const change of waiting) take(change);
    // A set that may neither grow nor shrink takes the successor in the same step.
    const successor = [...waiting].find(({ type }) => type === "joining");
    if (successor !== undefined)
      [...waiting].some((change) => (change.type === "going" || change.type === "absence") && take(change, successor));
  }
  const next = weighed(chosen, worth);
  const isSame = chosen === present && next.every(({ weight }, index) => weight === present[index]?.weight);
  return (isSame && choice.isEndDue !== true) || !hasQuorumWithoutSilent(next, choice) ? undefined : next;
}

/** E1: removes slashed members without waiting for the minimum epoch length. Undefined if none can be removed now. */
export function chooseValidatorsEarly(choice: Choice): readonly Validator[] | undefined {
  const convicted = choice.members.filter((member) => member.isSeated && isBarred(member));
  const chosen = convicted.length === 0 ? undefined : chooseValidators(choice);
  return convicted.some(({ id }) => chosen?.every((validator) => memberBindingOf(validator).member !== id)) ? chosen : undefined;
}

interface Change {
  readonly type: "going" | "absence" | "rotation" | "joining";
  /** Lower ranks are tried first: slashed members, other departures, then arrivals. */
  readonly rank: number;
  readonly atMs: number;
  readonly member: AccountId;
  readonly isExpulsion?: boolean;
  readonly apply: (chosen: readonly Validator[]) => readonly Validator[];
}

function changesOf(choice: Choice): readonly Change[] {
  const { present, members, nowMs, absent, parameters, isRequeuing, observed, answerWait, isExpulsionLasting, areVotesRecorded } = choice;
  const byMember = new Map(present.map((validator) => [memberBindingOf(validator).member, validator]));
  const quorum = (votes: readonly AdmissionVote[]): number | undefined => {
    if (areVotesRecorded === true) return undefined;
    const counted = votes.filter(({ member, timeMs }) => byMember.has(member) && timeMs + parameters.voiceMs > nowMs);
    // E14: the time of the admission vote that completed more than two thirds.
    return counted.map(({ timeMs }) => timeMs).sort((left, right) => left - right)[Math.floor((2 * present.length) / 3)];
  };
  function changeOf(member: Member): Omit<Change, "member"> | undefined {
    const { id, leavingMs, requestedMs, convictedMs, absentMs, weight } = member;
    const active = byMember.get(id);
    const seat = validatorFor(member);
    const expelledMs = quorum(member.expelling);
    const wasExpelled = isExpulsionLasting === true && member.isSeated && !member.isAdmitted;
    const isGoing = leavingMs > 0 || expelledMs !== undefined || wasExpelled || weight === 0;
    const untilMs = absent.get(id) ?? 0;
    const mayCome = !isGoing && !isBarred(member) && untilMs <= nowMs && observed?.ready.has(seat.ed25519PublicKey) !== false;
    const coming = { rank: 2, atMs: isRequeuing === true ? Math.max(requestedMs, untilMs) : requestedMs };
    if (active === undefined) {
      const isAdmitted = parameters.bondMin !== undefined || member.isAdmitted || quorum(member.admitting) !== undefined;
      return mayCome && isAdmitted && absentMs === 0 ? { type: "joining", ...coming, apply: (chosen) => [...chosen, seat] } : undefined;
    }
    if (mayCome && nameOf(seat) !== nameOf(active)) {
      return { type: "rotation", ...coming, apply: (chosen) => chosen.map((validator) => (validator === active ? seat : validator)) };
    }
    const apply: Change["apply"] = (chosen) => chosen.filter((validator) => validator !== active);
    if (convictedMs > 0) return { type: "going", rank: 0, atMs: convictedMs, isExpulsion: wasExpelled, apply };
    const goingMs = leavingMs > 0 ? leavingMs : (expelledMs ?? requestedMs);
    if (isGoing) return { type: "going", rank: 1, atMs: goingMs, isExpulsion: wasExpelled, apply };
    if (answerWait !== undefined && mayStillAnswer(member, parameters, { ...answerWait, nowMs })) return undefined;
    return absentMs > 0 ? { type: "absence", rank: 1, atMs: absentMs, apply } : undefined;
  }
  const changes = members.flatMap((member) => {
    const change = changeOf(member);
    return change === undefined ? [] : [{ ...change, member: member.id }];
  });
  return changes.sort((left, right) => left.rank - right.rank || left.atMs - right.atMs || (left.member < right.member ? -1 : 1));
}

/** E14: weights by bond, capped so that nobody has a third. A validator that only waits for a successor has weight 1. */
function weighed(chosen: readonly Validator[], worth: ReadonlyMap<AccountId, number>): readonly Validator[] {
  const weights = chosen.map((validator) => Math.max(1, worth.get(memberBindingOf(validator).member) ?? 0));
  const totalUnder = (most: number): number => weights.reduce((sum, weight) => sum + Math.min(weight, most), 0);
  let cap = Math.max(...weights);
  while (cap > 1 && 3 * cap >= totalUnder(cap)) cap--;
  return chosen.map((validator, index) => ({
    ...validator,
    weight: Math.min(weights[index] as number, cap),
    seat: memberBindingOf(validator),
  }));
}

/** Each set can do without the weight that the other one lacks. */
function isFitByWeight(next: readonly Validator[], present: readonly Validator[]): boolean {
  const weightOf = (chosen: readonly (Validator | undefined)[]): number => chosen.reduce((sum, seat) => sum + (seat?.weight ?? 0), 0);
  const canSpare = (set: readonly Validator[], other: readonly Validator[]): boolean =>
    weightOf(newcomersOf(set, other).map((index) => set[index])) <= faultsOf(weightOf(set));
  return canSpare(next, present) && canSpare(present, next);
}

/** E43: checks that the next set has a quorum without the validators that were silent. */
function hasQuorumWithoutSilent(next: readonly Validator[], { observed }: Choice): boolean {
  return observed === undefined || haveQuorum(next, ({ ed25519PublicKey }) => !observed.silent.has(ed25519PublicKey));
}

function isFit(next: readonly Validator[], changes: readonly Change[], { present, parameters, canExpelToThree }: Choice): boolean {
  const mayLeaveThree = canExpelToThree === true && changes.some(({ isExpulsion }) => isExpulsion === true);
  const countMin = Math.min(mayLeaveThree ? ACTIVE_VALIDATORS_MIN - 1 : ACTIVE_VALIDATORS_MIN, present.length);
  if (next.length < countMin || next.length > Math.max(parameters.seatsMax, present.length)) return false;
  const keys = new Set(next.map(({ ed25519PublicKey }) => ed25519PublicKey));
  return keys.size === next.length;
}

const validatorFor = ({ id, keys, store }: Member): Validator => ({ ...keys, weight: 1, seat: { member: id, store } });

/** Identifies a validator by its keys and store. */
function nameOf(validator: Validator): string {
  const { blsPublicKey, ed25519PublicKey, sealingPublicKey } = validator;
  return `${blsPublicKey.join()} ${ed25519PublicKey} ${sealingPublicKey.join()} ${memberBindingOf(validator).store}`;
}

/** E23: time alone would not do, since it also passes during a halt, when no report can be ordered. */
function mayStillAnswer(
  { absentMs, lostHeight }: Member,
  { answerMs, absenceHeights }: MembersParameters,
  { height, nowMs }: { readonly height: number; readonly nowMs: number },
): boolean {
  const answerHeights = Math.floor(absenceHeights / 8);
  return nowMs < absentMs + answerMs || height < lostHeight + absenceHeights + answerHeights;
}
