/** E15, E16: which members have seats in the next epoch. Pure, and a function of what is final alone, so all validators choose the same.
 *
 *  Who wants to go or has to, goes; then other keys and new members come, each by the time of its request, over and over until none fits. A set fits if so few
 *  are new that it works without all of them, if so few have gone that the old one did, and if it does not shrink below four. */

import type { AccountId } from "../../types/ids.ts";
import type { Member, MembersParameters, Voice } from "../../types/members.ts";
import type { Seat, Validator } from "../../types/validator_set.ts";

/** E16. */
export const SEATS_MIN = 4;

export interface Choice {
  readonly present: readonly Validator[];
  /** Before the block that asks. */
  readonly members: readonly Member[];
  readonly nowMs: number;
  /** E2: members that did not answer, and until when they are passed over. */
  readonly absent: ReadonlyMap<AccountId, number>;
  readonly parameters: MembersParameters;
}

/** Of n seats so many may be lost. */
export const faultsOf = (count: number): number => Math.floor((count - 1) / 3);

/** Whose seat it is: in the set of genesis, that of the account of its key. */
export const seatOf = ({ seat, ed25519PublicKey }: Validator): Seat =>
  seat ?? { member: ed25519PublicKey as string as AccountId, store: "0".repeat(32) as Seat["store"] };

/** E15: seats of `next` whose key or store `present` lacks, as places in `next`. */
export function newcomersOf(next: readonly Validator[], present: readonly Validator[]): readonly number[] {
  const known = new Set(present.map(nameOf));
  return next.flatMap((validator, index) => (known.has(nameOf(validator)) ? [] : [index]));
}

/** Undefined: the present set stays. */
export function chooseSeats(choice: Choice): readonly Validator[] | undefined {
  const { present } = choice;
  let seats = present;
  let waiting = changesOf(choice);
  for (let isMoving = true; isMoving; ) {
    isMoving = false;
    const left: Change[] = [];
    for (const change of waiting) {
      const next = change.apply(seats);
      const isTaken = isFit(next, choice);
      if (isTaken) seats = next;
      else left.push(change);
      isMoving ||= isTaken;
    }
    waiting = left;
  }
  return seats === present ? undefined : seats.map((validator) => ({ ...validator, seat: seatOf(validator) }));
}

interface Change {
  readonly atMs: number;
  readonly member: AccountId;
  readonly apply: (seats: readonly Validator[]) => readonly Validator[];
}

function changesOf(choice: Choice): readonly Change[] {
  const { present, members, nowMs, absent, parameters } = choice;
  const byMember = new Map(present.map((validator) => [seatOf(validator).member, validator]));
  const quorum = (voices: readonly Voice[]): number | undefined => {
    const counted = voices.filter(({ member, timeMs }) => byMember.has(member) && timeMs + parameters.voiceMs > nowMs);
    // E14: more than two thirds, as of the last voice that was needed.
    const needed = Math.floor((2 * present.length) / 3) + 1;
    return counted.length < needed
      ? undefined
      : (counted.map(({ timeMs }) => timeMs).sort((left, right) => left - right)[needed - 1] as number);
  };
  const going: Change[] = [];
  const coming: Change[] = [];
  for (const member of members) {
    const { id, leavingMs, requestedMs } = member;
    const seated = byMember.get(id);
    const expelledMs = quorum(member.expelling);
    const isAbsent = (absent.get(id) ?? 0) > nowMs;
    const seat = seatFor(member);
    if (seated !== undefined && (leavingMs > 0 || expelledMs !== undefined)) {
      const atMs = leavingMs > 0 ? leavingMs : (expelledMs as number);
      going.push({ atMs, member: id, apply: (seats) => seats.filter((validator) => seatOf(validator).member !== id) });
    } else if (seated !== undefined && !isAbsent && nameOf(seat) !== nameOf(seated)) {
      const replace = (validator: Validator): Validator => (seatOf(validator).member === id ? seat : validator);
      coming.push({ atMs: requestedMs, member: id, apply: (seats) => seats.map(replace) });
    } else if (seated === undefined && leavingMs === 0 && !isAbsent && quorum(member.admitting) !== undefined) {
      coming.push({ atMs: requestedMs, member: id, apply: (seats) => [...seats, seat] });
    }
  }
  const byTime = (left: Change, right: Change): number => left.atMs - right.atMs || (left.member < right.member ? -1 : 1);
  return [...going.sort(byTime), ...coming.sort(byTime)];
}

function isFit(next: readonly Validator[], { present, parameters }: Choice): boolean {
  const countMin = Math.min(SEATS_MIN, present.length);
  if (next.length < countMin || next.length > Math.max(parameters.seatsMax, present.length)) return false;
  const keys = new Set(next.map(({ ed25519PublicKey }) => ed25519PublicKey));
  if (keys.size !== next.length) return false;
  return newcomersOf(next, present).length <= faultsOf(next.length) && newcomersOf(present, next).length <= faultsOf(present.length);
}

const seatFor = ({ id, keys, store }: Member): Validator => ({ ...keys, weight: 1, seat: { member: id, store } });

/** Keys and store together. */
function nameOf(validator: Validator): string {
  const { blsPublicKey, ed25519PublicKey, sealingPublicKey } = validator;
  return `${blsPublicKey.join()} ${ed25519PublicKey} ${sealingPublicKey.join()} ${seatOf(validator).store}`;
}
