/** An independent model of epoch changes, written from E1 to E4, E15, E16, E19 and E41 to E44, for validators of equal weight. Shares no
 *  code with `engine/replica/epochs/`. It runs an instance of the shipped DKG to learn whether the next set has its shares. */

import { validatorSetContext } from "../../../crypto/hashes.ts";
import type { EpochState } from "../../../engine/replica/epochs/epoch_state.ts";
import type { Custody, Keygen } from "../../../engine/sealing/keygen/interface.ts";
import { type BlockHeader, isClosing } from "../../../types/blocks/block.ts";
import { toHex } from "../../../types/bytes.ts";
import { type AccountId, Epoch, Height, TimestampMs, ValidatorIndex } from "../../../types/ids.ts";
import type { SignedReadinessProof } from "../../../types/members/member_request.ts";
import type { AdmissionVote, Member, MembersParameters } from "../../../types/members/members.ts";
import { memberBindingOf, type Validator, type ValidatorSet, type ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import { KeyModel } from "./key_model.ts";

type Validators = readonly Validator[];

/** A requested removal, addition or replacement of a validator. Requests are tried in ascending order of `turn`. */
interface ChangeRequest {
  readonly member: AccountId;
  readonly turn: readonly [rank: number, sinceMs: number];
  /** Undefined for a removal. */
  readonly seat: Validator | undefined;
  readonly isAbsence?: boolean;
  /** E16: the removal of a member that a consortium has expelled, which may leave three validators. */
  readonly isUrgent?: boolean;
}

interface SetSelection {
  readonly next: ValidatorSetContext;
  readonly timeMs: TimestampMs;
  readonly newcomers: readonly ValidatorIndex[];
  readonly answered: Set<string>;
  /** E43: the validators found to be down in all consecutive void selections before this one. */
  down: Validators;
  readyHeight: Height | undefined;
}

/** E43: which validators did their part in a void selection, and which did not. */
interface VoidSelection {
  readonly proven: Validators;
  readonly down: Validators;
}

/** The heights from the settlement of the key shares to the ready height, in which the last sealed transactions open (E3). */
const SEALED_HEIGHTS = 16;

export class EpochModel {
  present: ValidatorSetContext;
  #height = 0;
  /** E23: set from the block after the one that brought `answeredAbsence`. */
  awaitsAnswers = false;
  /** E14: the same for `lastingExpulsions`. */
  keepsExpulsions = false;
  /** E14: cleared from the block after the one that brought `recordedVotes`. */
  countsVotes = true;
  isConsortium = false;
  readonly #parameters: MembersParameters;
  readonly #keygen: Keygen | undefined;
  readonly #custody: Custody | undefined;
  /** Undefined under epoch rules 1. */
  #key: KeyModel | undefined;
  #hasSelected = false;
  #start: Pick<EpochState, "startHeight" | "startView" | "startMs" | "newcomers">;
  #cut: SetSelection | undefined;
  /** The time until which each candidate is skipped. */
  #passedOver = new Map<AccountId, TimestampMs>();
  #retryMs = TimestampMs.of(0);

  constructor(
    first: { readonly set: ValidatorSet; readonly timeMs: TimestampMs },
    parameters: MembersParameters,
    keygen: Keygen | undefined,
  ) {
    this.present = validatorSetContext(first.set);
    this.#parameters = parameters;
    this.#keygen = keygen;
    this.#custody = keygen?.custody;
    this.#start = { startHeight: Height.ZERO, startView: 0, startMs: first.timeMs, newcomers: [] };
  }

  get waiting(): Validators {
    return this.#cut?.next.set.validators ?? [];
  }

  get state(): Omit<EpochState, "custody"> {
    const cut = this.#cut;
    const down = this.present.set.validators.flatMap((seat) => (hasKey(cut?.down ?? [], seat) ? [seat.ed25519PublicKey] : [])).sort();
    const absent = [...this.#passedOver].map(([member, untilMs]) => ({ member, untilMs }));
    return {
      ...this.#start,
      set: this.present.set,
      retryMs: this.#retryMs,
      selection: cut && {
        timeMs: cut.timeMs,
        nextSet: cut.next.set,
        answered: [...cut.answered].sort(),
        down,
        readyHeight: cut.readyHeight,
      },
      absent: absent.sort((left, right) => (left.member < right.member ? -1 : 1)),
      ...(this.#key && { rules2: { fromHeight: Height.of(this.#parameters.epochRules2FromHeight ?? 0), keyHolders: this.#key.state } }),
    };
  }

  /** E41: called before the block's readiness proofs. */
  begin({ height }: BlockHeader): void {
    if (height < (this.#parameters.epochRules2FromHeight ?? Number.POSITIVE_INFINITY)) return;
    this.#key ??= new KeyModel({ isKnown: this.#keygen === undefined || !this.#hasSelected });
  }

  /** E2: takes a readiness proof and returns whether it counts. */
  answer({ answer: { epoch, nextSetHash, cutMs, key } }: SignedReadinessProof): boolean {
    const cut = this.#cut;
    if (cut?.next.hash !== nextSetHash || cut.timeMs !== cutMs || cut.next.set.epoch !== epoch) return false;
    const isAwaited = this.#silent().some(({ ed25519PublicKey }) => ed25519PublicKey === key);
    if (isAwaited) cut.answered.add(key);
    return isAwaited;
  }

  /** Called after the block's readiness proofs. `members` is the table before the block. */
  take(header: BlockHeader, members: readonly Member[]): void {
    const { height, view, timeMs } = header;
    this.#height = height;
    if (isClosing(header) && this.#cut !== undefined) {
      this.#key?.close({
        next: this.waiting,
        status: this.#keygen?.status,
        present: this.present.set.validators,
        isDealt: this.#isDealt(),
      });
      this.present = this.#cut.next;
      this.#start = { startHeight: height, startView: view, startMs: timeMs, newcomers: this.#cut.newcomers };
      this.#cut = undefined;
      return this.#custody?.takeOver(height);
    }
    const isLate = this.#cut !== undefined && timeMs - this.#cut.timeMs >= this.#parameters.answerMs;
    if (isLate && this.#cut?.readyHeight === undefined && !this.#isProven()) this.#giveUp(this.#silent(), timeMs, members);
    if (timeMs >= this.#retryMs) this.#cut ??= this.#selectAt(timeMs, members);
    const cut = this.#cut;
    if (cut?.readyHeight !== undefined) return;
    if (cut === undefined || !this.#isProven()) return this.#custody?.abandon();
    if (this.#custody === undefined) cut.readyHeight = height;
    else this.#handOver(cut, header, members);
  }

  #handOver(cut: SetSelection, { height, timeMs }: BlockHeader, members: readonly Member[]): void {
    const [status, isDealt] = [this.#keygen?.status, this.#isDealt()];
    const isFresh = this.#key?.isSpent({ next: this.waiting, present: this.present.set.validators, status }) === true;
    const outcome = this.#custody?.handOver({ ...cut, height, timeMs, patienceMs: this.#parameters.answerMs, isFresh });
    if (outcome?.type === "settled") cut.readyHeight = Height.plus(height, SEALED_HEIGHTS);
    if (outcome?.type !== "failed") return;
    const failed = [...outcome.absent];
    const tried = status?.handover;
    if (this.#key !== undefined && tried !== undefined) {
      if (isDealt) this.#key.add(this.waiting, tried);
      if (!isDealt || tried.phase === "answering") failed.push(...tried.missing, ...(isDealt ? [] : tried.barred));
    }
    this.#giveUp(this.#activeValidatorsAt(failed), timeMs, members);
  }

  /** True if the running handover reshares the current key. */
  #isDealt(): boolean {
    return this.#custody?.nextSharing !== undefined;
  }

  #activeValidatorsAt(places: readonly number[]): Validators {
    return this.waiting.filter((_, place) => places.includes(place));
  }

  #newcomers(): Validators {
    return this.#activeValidatorsAt(this.#cut?.newcomers ?? []);
  }

  #silent(): Validators {
    const asked = this.#key === undefined ? this.#newcomers() : this.waiting;
    const isOpen = this.#cut?.readyHeight === undefined;
    return asked.filter(({ ed25519PublicKey }) => isOpen && !this.#cut?.answered.has(ed25519PublicKey));
  }

  /** Whether enough validators of the next set have proved their readiness (E2, E42). */
  #isProven(): boolean {
    const silent = this.#silent();
    return !this.#newcomers().some((seat) => silent.includes(seat)) && canDoWithout(this.waiting, silent);
  }

  #giveUp(silent: Validators, nowMs: TimestampMs, members: readonly Member[]): void {
    const newcomers = this.#newcomers();
    const down = silent.filter((seat) => !newcomers.includes(seat));
    const downBefore = this.#cut?.down ?? [];
    const lacksProofs = !this.#isProven();
    const isHopeless = !canDoWithout(this.waiting, down);
    const untilMs = isHopeless ? nowMs : TimestampMs.of(nowMs + this.#parameters.absentMs);
    this.#cut = undefined;
    if (silent.length === 0) {
      this.#retryMs = untilMs;
      return;
    }
    for (const seat of newcomers) if (silent.includes(seat)) this.#passedOver.set(memberBindingOf(seat).member, untilMs);
    for (const [member, ms] of this.#passedOver) {
      if (this.#key === undefined ? ms <= nowMs : !members.some(({ id }) => id === member)) this.#passedOver.delete(member);
    }
    if (this.#key === undefined) return;
    const voided = { proven: isHopeless ? newcomers : newcomers.filter((seat) => !silent.includes(seat)), down: [...downBefore, ...down] };
    this.#cut = this.#selectAt(nowMs, members, voided);
    if (lacksProofs) this.#cut ??= this.#removalAt(nowMs, members);
  }

  /** E43: selects a set that removes slashed members. Lost turns take the place of readiness proofs. */
  #removalAt(timeMs: TimestampMs, members: readonly Member[]): SetSelection | undefined {
    const down = this.present.set.validators.filter((seat) =>
      members.some((row) => row.lostTurns > 0 && isActiveValidator([seat], row.id)),
    );
    const slashed = members.filter(({ convictedMs }) => convictedMs > 0);
    const cut = this.#selectAt(timeMs, slashed, { proven: [], down });
    const seats = cut?.next.set.validators ?? [];
    if (cut !== undefined) cut.down = [];
    for (const seat of seats) if (!hasKey(down, seat)) cut?.answered.add(seat.ed25519PublicKey);
    return slashed.some((row) => row.isSeated && isJailed(row) && !isActiveValidator(seats, row.id)) ? cut : undefined;
  }

  #selectAt(timeMs: TimestampMs, members: readonly Member[], voided?: VoidSelection): SetSelection | undefined {
    const { epoch, validators: present } = this.present.set;
    const requests = members.flatMap((member) => this.#requestOf(member, timeMs, voided) ?? []);
    requests.sort((left, right) => left.turn[0] - right.turn[0] || left.turn[1] - right.turn[1]);
    const down = voided?.down ?? [];
    const seats = grant(present, requests, { seatsMax: this.#parameters.seatsMax, down });
    const isWanted = seats !== present || (this.#key?.isKnown === false && canDoWithout(present, down));
    const isPriority = members.some((member) => member.isSeated && isJailed(member) && !isActiveValidator(seats, member.id));
    if (!isWanted || (timeMs - this.#start.startMs < this.#parameters.epochMsMin && !isPriority)) return undefined;
    const next = validatorSetContext({
      epoch: Epoch.next(epoch),
      validators: seats.map((each) => ({ ...each, seat: memberBindingOf(each) })),
    });
    const newcomers = missingFrom(seats, present).map((seat) => ValidatorIndex.of(seats.indexOf(seat)));
    this.#hasSelected = true;
    return { next, timeMs, newcomers, answered: new Set(), down, readyHeight: undefined };
  }

  #requestOf(row: Member, nowMs: number, voided: VoidSelection | undefined): ChangeRequest | undefined {
    const { id: member, leavingMs, convictedMs, absentMs } = row;
    const present = this.present.set.validators;
    /** The time of the admission vote that passed two thirds. */
    const decidedMs = (votes: readonly AdmissionVote[]): number | undefined =>
      votes
        .filter((vote) => this.countsVotes && isActiveValidator(present, vote.member) && nowMs - vote.timeMs < this.#parameters.voiceMs)
        .sort((left, right) => left.timeMs - right.timeMs)
        .find((_, before) => 3 * (before + 1) > 2 * present.length)?.timeMs;
    const wasExpelled = this.keepsExpulsions && row.isSeated && !row.isAdmitted;
    const goingMs = leavingMs || (decidedMs(row.expelling) ?? (wasExpelled ? row.requestedMs : undefined));
    const isSeated = isActiveValidator(present, member);
    const seat = { ...row.keys, weight: 1, seat: { member, store: row.store } };
    const isWelcome = isSeated || (absentMs === 0 && (row.isAdmitted || decidedMs(row.admitting) !== undefined));
    const waitedMs = this.#passedOver.get(member) ?? 0;
    const mayCome = isWelcome && goingMs === undefined && !isJailed(row) && nowMs >= waitedMs;
    const queuedMs = this.#key !== undefined && waitedMs > row.requestedMs ? waitedMs : row.requestedMs;
    const isTrusted = voided === undefined || hasKey(voided.proven, seat);
    if (mayCome && isTrusted && (!isSeated || missingFrom([seat], present).length > 0)) return { member, turn: [2, queuedMs], seat };
    if (!isSeated) return undefined;
    const isUrgent = this.isConsortium && wasExpelled;
    if (convictedMs > 0) return { member, turn: [0, convictedMs], seat: undefined, isUrgent };
    const { answerMs, absenceHeights } = this.#parameters;
    const isEarly = nowMs - absentMs < answerMs || this.#height - row.lostHeight < Math.floor((9 * absenceHeights) / 8);
    const sinceMs = goingMs ?? (this.awaitsAnswers && isEarly ? 0 : absentMs);
    return sinceMs === 0 ? undefined : { member, turn: [1, sinceMs], seat: undefined, isAbsence: goingMs === undefined, isUrgent };
  }
}

/** E15, E16: applies the requests that fit. Returns `present` itself if none does. */
function grant(
  present: Validators,
  requests: readonly ChangeRequest[],
  { seatsMax, down }: { readonly seatsMax: number; readonly down: Validators },
): Validators {
  let [seats, open] = [present, requests];
  function isGranted(...tried: readonly ChangeRequest[]): boolean {
    const next = tried.reduce(withWish, seats);
    const fits = [
      next.length >= Math.min(tried.some(({ isUrgent }) => isUrgent) ? 3 : 4, present.length) &&
        next.length <= Math.max(seatsMax, present.length),
      missingFrom(next, present).length <= faults(next) && missingFrom(present, next).length <= faults(present),
      faults(next) >= faults(present) || !tried.some(({ isAbsence }) => isAbsence),
      new Set(next.map(({ ed25519PublicKey }) => ed25519PublicKey)).size === next.length,
      canDoWithout(next, down),
    ].every(Boolean);
    if (fits) [seats, open] = [next, open.filter((request) => !tried.includes(request))];
    return fits;
  }
  for (let before: Validators | undefined; before !== seats;) {
    before = seats;
    for (const request of open) isGranted(request);
    const successor = open.find(({ member }) => !isActiveValidator(present, member));
    if (successor !== undefined) open.some((request) => request.seat === undefined && isGranted(request, successor));
  }
  return seats;
}

function withWish(seats: Validators, { member, seat }: ChangeRequest): Validators {
  const place = seats.findIndex((each) => memberBindingOf(each).member === member);
  return seats.toSpliced(place < 0 ? seats.length : place, 1, ...(seat === undefined ? [] : [seat]));
}

const faults = (seats: Validators): number => Math.floor((seats.length - 1) / 3);
const hasKey = (seats: Validators, seat: Validator): boolean => seats.some((each) => each.ed25519PublicKey === seat.ed25519PublicKey);
const canDoWithout = (seats: Validators, down: Validators): boolean => seats.filter((seat) => hasKey(down, seat)).length <= faults(seats);
const isActiveValidator = (seats: Validators, member: AccountId): boolean => seats.some((seat) => memberBindingOf(seat).member === member);
const isJailed = ({ convictedMs, requestedMs }: Member): boolean => convictedMs >= requestedMs;
const nameOf = (seat: Validator): string =>
  [toHex(seat.blsPublicKey), seat.ed25519PublicKey, toHex(seat.sealingPublicKey), memberBindingOf(seat).store].join();

/** The validators whose keys or store are not in the other set. */
function missingFrom(seats: Validators, others: Validators): Validators {
  return seats.filter(
    (seat) =>
      !others.some((other) => other === seat || (other.ed25519PublicKey === seat.ed25519PublicKey && nameOf(other) === nameOf(seat))),
  );
}
