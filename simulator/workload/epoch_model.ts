/** The change of epochs again, from E1 to E4, E15, E16 and E19, for seats of equal weight. Shares no code with `replica/epochs/`. Whether the next set has its
 *  shares it asks a key generation of its own, which is the shipped one. */

import { validatorSetContext } from "../../crypto/hashes.ts";
import type { EpochState } from "../../replica/epochs/epoch_machine.ts";
import type { Custody } from "../../sealing/keygen/interface.ts";
import { type BlockHeader, isClosing } from "../../types/block.ts";
import { toHex } from "../../types/bytes.ts";
import { type AccountId, Epoch, Height, TimestampMs, ValidatorIndex } from "../../types/ids.ts";
import type { SignedSeatAnswer } from "../../types/member_request.ts";
import type { Member, MembersParameters, Voice } from "../../types/members.ts";
import { seatOf, type Validator, type ValidatorSet, type ValidatorSetContext } from "../../types/validator_set.ts";

type Seats = readonly Validator[];

/** One seat less, one more, or one for another. Tried in ascending order of `turn`. */
interface Wish {
  readonly member: AccountId;
  readonly turn: readonly [rank: number, sinceMs: number];
  /** Undefined: it goes. */
  readonly seat: Validator | undefined;
  readonly isAbsence?: boolean;
}

interface Cut {
  readonly next: ValidatorSetContext;
  readonly timeMs: TimestampMs;
  readonly newcomers: readonly ValidatorIndex[];
  readonly answered: Set<string>;
  readyHeight: Height | undefined;
}

/** E3. */
const SEALED_HEIGHTS = 16;

export class EpochModel {
  present: ValidatorSetContext;
  readonly #parameters: MembersParameters;
  readonly #custody: Custody | undefined;
  #start: Pick<EpochState, "startHeight" | "startView" | "startMs" | "newcomers">;
  #cut: Cut | undefined;
  /** Until when. */
  #passedOver = new Map<AccountId, TimestampMs>();
  #retryMs = TimestampMs.of(0);

  constructor(
    first: { readonly set: ValidatorSet; readonly timeMs: TimestampMs },
    parameters: MembersParameters,
    custody: Custody | undefined,
  ) {
    this.present = validatorSetContext(first.set);
    this.#parameters = parameters;
    this.#custody = custody;
    this.#start = { startHeight: Height.ZERO, startView: 0, startMs: first.timeMs, newcomers: [] };
  }

  get waiting(): Seats {
    return this.#cut?.next.set.validators ?? [];
  }

  get state(): Omit<EpochState, "custody"> {
    const cut = this.#cut;
    const absent = [...this.#passedOver].map(([member, untilMs]) => ({ member, untilMs }));
    return {
      ...{ ...this.#start, set: this.present.set, retryMs: this.#retryMs },
      cut: cut && { timeMs: cut.timeMs, nextSet: cut.next.set, answered: [...cut.answered].sort(), readyHeight: cut.readyHeight },
      absent: absent.sort((left, right) => (left.member < right.member ? -1 : 1)),
    };
  }

  /** E2: does it count? */
  answer({ answer: { epoch, nextSetHash, cutMs, key } }: SignedSeatAnswer): boolean {
    const cut = this.#cut;
    if (cut?.next.hash !== nextSetHash || cut.timeMs !== cutMs || cut.next.set.epoch !== epoch) return false;
    const isAwaited = this.#silent().some(({ ed25519PublicKey }) => ed25519PublicKey === key);
    if (isAwaited) cut.answered.add(key);
    return isAwaited;
  }

  /** After the block's answers. `members`: before the block. */
  take(header: BlockHeader, members: readonly Member[]): void {
    const { height, view, timeMs } = header;
    if (isClosing(header) && this.#cut !== undefined) {
      this.present = this.#cut.next;
      this.#start = { startHeight: height, startView: view, startMs: timeMs, newcomers: this.#cut.newcomers };
      this.#cut = undefined;
      return this.#custody?.takeOver(height);
    }
    const isLate = this.#cut !== undefined && timeMs - this.#cut.timeMs >= this.#parameters.answerMs;
    if (isLate && this.#silent().length > 0) this.#giveUp(this.#silent(), timeMs);
    if (timeMs >= this.#retryMs) this.#cut ??= this.#cutAt(timeMs, members);
    const cut = this.#cut;
    if (cut === undefined || this.#silent().length > 0) return this.#custody?.abandon();
    if (cut.readyHeight !== undefined) return;
    const outcome = this.#custody?.handOver({ ...cut, height, timeMs, patienceMs: this.#parameters.answerMs });
    if (outcome === undefined) cut.readyHeight = height;
    else if (outcome.type === "settled") cut.readyHeight = Height.plus(height, SEALED_HEIGHTS);
    else if (outcome.type === "failed") this.#giveUp(this.#seatsAt(outcome.absent), timeMs);
  }

  #seatsAt(places: readonly number[]): Seats {
    return this.waiting.filter((_, place) => places.includes(place));
  }

  #silent(): Seats {
    return this.#seatsAt(this.#cut?.newcomers ?? []).filter(({ ed25519PublicKey }) => !this.#cut?.answered.has(ed25519PublicKey));
  }

  #giveUp(silent: Seats, nowMs: number): void {
    const untilMs = TimestampMs.of(nowMs + this.#parameters.absentMs);
    this.#cut = undefined;
    if (silent.length === 0) this.#retryMs = untilMs;
    else this.#passedOver = new Map([...this.#passedOver].filter(([, ms]) => ms > nowMs));
    for (const seat of silent) this.#passedOver.set(seatOf(seat).member, untilMs);
  }

  #cutAt(timeMs: TimestampMs, members: readonly Member[]): Cut | undefined {
    const { epoch, validators: present } = this.present.set;
    const wishes = members.flatMap((member) => this.#wishOf(member, timeMs) ?? []);
    wishes.sort((left, right) => left.turn[0] - right.turn[0] || left.turn[1] - right.turn[1]);
    const seats = grant(present, wishes, this.#parameters.seatsMax);
    const isUrgent = members.some((member) => member.isSeated && isJailed(member) && !hasSeat(seats, member.id));
    if (seats === present || (timeMs - this.#start.startMs < this.#parameters.epochMsMin && !isUrgent)) return undefined;
    const next = validatorSetContext({ epoch: Epoch.next(epoch), validators: seats.map((each) => ({ ...each, seat: seatOf(each) })) });
    const newcomers = strangersIn(seats, present).map((seat) => ValidatorIndex.of(seats.indexOf(seat)));
    return { next, timeMs, newcomers, answered: new Set(), readyHeight: undefined };
  }

  #wishOf(row: Member, nowMs: number): Wish | undefined {
    const { id: member, leavingMs, convictedMs, absentMs } = row;
    const present = this.present.set.validators;
    /** When the voice came that made more than two thirds. */
    const decidedMs = (voices: readonly Voice[]): number | undefined =>
      voices
        .filter((voice) => hasSeat(present, voice.member) && nowMs - voice.timeMs < this.#parameters.voiceMs)
        .sort((left, right) => left.timeMs - right.timeMs)
        .find((_, before) => 3 * (before + 1) > 2 * present.length)?.timeMs;
    const goingMs = leavingMs || decidedMs(row.expelling);
    const isSeated = hasSeat(present, member);
    const seat = { ...row.keys, weight: 1, seat: { member, store: row.store } };
    const isWelcome = isSeated || (absentMs === 0 && (row.isAdmitted || decidedMs(row.admitting) !== undefined));
    const mayCome = isWelcome && goingMs === undefined && !isJailed(row) && nowMs >= (this.#passedOver.get(member) ?? 0);
    if (mayCome && (!isSeated || strangersIn([seat], present).length > 0)) return { member, turn: [2, row.requestedMs], seat };
    if (!isSeated) return undefined;
    if (convictedMs > 0) return { member, turn: [0, convictedMs], seat: undefined };
    const sinceMs = goingMs ?? absentMs;
    return sinceMs === 0 ? undefined : { member, turn: [1, sinceMs], seat: undefined, isAbsence: goingMs === undefined };
  }
}

/** E15, E16. `present` itself: nothing fits. */
function grant(present: Seats, wishes: readonly Wish[], seatsMax: number): Seats {
  let [seats, open] = [present, wishes];
  function isGranted(...tried: readonly Wish[]): boolean {
    const next = tried.reduce(withWish, seats);
    const fits = [
      next.length >= Math.min(4, present.length) && next.length <= Math.max(seatsMax, present.length),
      strangersIn(next, present).length <= faults(next) && strangersIn(present, next).length <= faults(present),
      faults(next) >= faults(present) || !tried.some(({ isAbsence }) => isAbsence),
      new Set(next.map(({ ed25519PublicKey }) => ed25519PublicKey)).size === next.length,
    ].every(Boolean);
    if (fits) [seats, open] = [next, open.filter((wish) => !tried.includes(wish))];
    return fits;
  }
  for (let before: Seats | undefined; before !== seats; ) {
    before = seats;
    for (const wish of open) isGranted(wish);
    const successor = open.find(({ member }) => !hasSeat(present, member));
    if (successor !== undefined) open.some((wish) => wish.seat === undefined && isGranted(wish, successor));
  }
  return seats;
}

function withWish(seats: Seats, { member, seat }: Wish): Seats {
  const place = seats.findIndex((each) => seatOf(each).member === member);
  return seats.toSpliced(place < 0 ? seats.length : place, 1, ...(seat === undefined ? [] : [seat]));
}

const faults = (seats: Seats): number => Math.floor((seats.length - 1) / 3);
const hasSeat = (seats: Seats, member: AccountId): boolean => seats.some((seat) => seatOf(seat).member === member);
const isJailed = ({ convictedMs, requestedMs }: Member): boolean => convictedMs >= requestedMs;
const nameOf = (seat: Validator): string =>
  [toHex(seat.blsPublicKey), seat.ed25519PublicKey, toHex(seat.sealingPublicKey), seatOf(seat).store].join();

/** Seats whose keys or store the other set lacks. */
function strangersIn(seats: Seats, others: Seats): Seats {
  return seats.filter(
    (seat) =>
      !others.some((other) => other === seat || (other.ed25519PublicKey === seat.ed25519PublicKey && nameOf(other) === nameOf(seat))),
  );
}
