/** Which epoch it is, who has a seat, and whether the next one is under way (E1 to E4). Takes each final block just before the application does, and knows
 *  nothing else, so all who have executed a height agree. Its digest is part of the state.
 *
 *    present set … cut: N is fixed … all newcomers have answered: R … closing block: N is the present set
 *
 *  Who does not answer in time is passed over for a while, and the cut is void. */

import { sha256, validatorSetContext } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { type BlockHeader, isClosing } from "../../types/block.ts";
import { type AccountId, Epoch, Height, TimestampMs, ValidatorIndex, type ValidatorSetHash } from "../../types/ids.ts";
import type { SignedSeatAnswer } from "../../types/member_request.ts";
import type { Member, MembersParameters } from "../../types/members.ts";
import type { ValidatorSet, ValidatorSetContext } from "../../types/validator_set.ts";
import { chooseSeats, newcomersOf, seatOf } from "./choose_set.ts";
import { epochStateCodec } from "./epoch_state.ts";

/** N, from the cut on. */
export interface Cut {
  readonly timeMs: TimestampMs;
  readonly nextSet: ValidatorSet;
  /** Keys of newcomers that have answered. */
  readonly answered: readonly string[];
  /** E3: R; undefined while answers are missing. */
  readonly readyHeight: Height | undefined;
}

export interface EpochState {
  readonly set: ValidatorSet;
  /** The closing block of the epoch before; of the first epoch, where members begin. */
  readonly startHeight: Height;
  readonly startView: number;
  readonly startMs: TimestampMs;
  /** Places in `set` that the one before did not have. */
  readonly newcomers: readonly ValidatorIndex[];
  readonly cut: Cut | undefined;
  /** Ascending by member. */
  readonly absent: readonly { readonly member: AccountId; readonly untilMs: TimestampMs }[];
}

export interface EpochBlock {
  readonly header: BlockHeader;
  readonly answers: readonly SignedSeatAnswer[];
  /** As they were before the block. */
  readonly members: readonly Member[];
}

export interface EpochMachine {
  /** Of the chain. */
  readonly firstEpoch: Epoch;
  readonly state: EpochState;
  /** Of the present set. */
  readonly validators: ValidatorSetContext;
  /** N, while it waits to take over. */
  readonly next: ValidatorSetContext | undefined;
  /** E4: what a header names that names this executed height; undefined: no set. */
  nextSetHashAt(executedHeight: Height): ValidatorSetHash | undefined;
  /** Would it count in the next block? */
  isAwaited(answer: SignedSeatAnswer): boolean;
  /** Returns for each answer whether it counted, and who has seats from here on, if that changes. */
  apply(block: EpochBlock): { readonly verdicts: readonly boolean[]; readonly seated: readonly AccountId[] | undefined };
  readonly digest: Uint8Array;
  encode(): Uint8Array;
  /** False, and nothing changed, unless the bytes are a state. */
  restore(bytes: Uint8Array): boolean;
}

/** Where the first epoch begins. */
export function createEpochMachine(options: {
  readonly genesis: ValidatorSet;
  readonly timeMs: TimestampMs;
  readonly parameters: MembersParameters;
}): EpochMachine {
  const { parameters } = options;
  let state: EpochState = {
    set: options.genesis,
    startHeight: Height.ZERO,
    startView: 0,
    startMs: options.timeMs,
    newcomers: [],
    cut: undefined,
    absent: [],
  };
  let validators = validatorSetContext(state.set);
  let next: ValidatorSetContext | undefined;
  let digest: Uint8Array | undefined;

  function enter(entered: EpochState): void {
    if (entered.set !== state.set) validators = validatorSetContext(entered.set);
    if (entered.cut?.nextSet !== state.cut?.nextSet) next = entered.cut && validatorSetContext(entered.cut.nextSet);
    state = entered;
    digest = undefined;
  }

  const awaitedKeys = (): readonly string[] => {
    const { cut, set } = state;
    if (cut === undefined || cut.readyHeight !== undefined) return [];
    const { validators: seats } = cut.nextSet;
    const newcomers = newcomersOf(seats, set.validators).map((index) => (seats[index] as (typeof seats)[number]).ed25519PublicKey);
    return newcomers.filter((key) => !cut.answered.includes(key));
  };

  function isAwaited({ answer }: SignedSeatAnswer): boolean {
    const isOfCut = answer.epoch === state.cut?.nextSet.epoch && answer.nextSetHash === next?.hash;
    return isOfCut && awaitedKeys().includes(answer.key);
  }

  function count(answers: readonly SignedSeatAnswer[], height: Height): readonly boolean[] {
    const verdicts = answers.map((answer) => {
      const { cut } = state;
      if (cut === undefined || !isAwaited(answer)) return false;
      enter({ ...state, cut: { ...cut, answered: [...cut.answered, answer.answer.key].sort() } });
      return true;
    });
    const { cut } = state;
    if (cut !== undefined && cut.readyHeight === undefined && awaitedKeys().length === 0) {
      enter({ ...state, cut: { ...cut, readyHeight: height } });
    }
    return verdicts;
  }

  /** E2: time is over. */
  function giveUp(nowMs: number): void {
    const { cut, absent } = state;
    if (cut === undefined || cut.readyHeight !== undefined || nowMs < cut.timeMs + parameters.answerMs) return;
    const silent = new Set(awaitedKeys());
    const untilMs = TimestampMs.of(nowMs + parameters.absentMs);
    const passed = cut.nextSet.validators.filter(({ ed25519PublicKey }) => silent.has(ed25519PublicKey)).map((each) => seatOf(each).member);
    const others = absent.filter((entry) => entry.untilMs > nowMs && !passed.includes(entry.member));
    const all = [...others, ...passed.map((member) => ({ member, untilMs }))];
    enter({ ...state, cut: undefined, absent: all.sort((left, right) => (left.member < right.member ? -1 : 1)) });
  }

  /** E1: is another set asked for, and is it time? */
  function cutIfDue({ timeMs, height }: BlockHeader, members: readonly Member[]): void {
    if (state.cut !== undefined || timeMs < state.startMs + parameters.epochMsMin) return;
    const { set, absent } = state;
    const absentUntil = new Map(absent.map(({ member, untilMs }) => [member, untilMs]));
    const seats = chooseSeats({ present: set.validators, members, nowMs: timeMs, absent: absentUntil, parameters });
    if (seats === undefined) return;
    const nextSet: ValidatorSet = { epoch: Epoch.next(set.epoch), validators: seats };
    const readyHeight = newcomersOf(seats, set.validators).length === 0 ? height : undefined;
    enter({ ...state, cut: { timeMs, nextSet, answered: [], readyHeight } });
  }

  /** E4: the closing block. */
  function close({ height, view, timeMs }: BlockHeader): readonly AccountId[] {
    const { cut, set } = state;
    assert(cut?.readyHeight !== undefined, "E4: an epoch closes when the next set is ready");
    const { nextSet } = cut;
    const newcomers = newcomersOf(nextSet.validators, set.validators).map(ValidatorIndex.of);
    enter({ ...state, set: nextSet, startHeight: height, startView: view, startMs: timeMs, newcomers, cut: undefined });
    return nextSet.validators.map((validator) => seatOf(validator).member);
  }

  return {
    firstEpoch: options.genesis.epoch,
    get state() {
      return state;
    },
    get validators() {
      return validators;
    },
    get next() {
      return next;
    },
    nextSetHashAt(executedHeight) {
      const readyHeight = state.cut?.readyHeight;
      return readyHeight !== undefined && executedHeight >= readyHeight ? next?.hash : undefined;
    },
    isAwaited,
    apply({ header, answers, members }) {
      const verdicts = count(answers, header.height);
      if (isClosing(header)) return { verdicts, seated: close(header) };
      giveUp(header.timeMs);
      cutIfDue(header, members);
      return { verdicts, seated: undefined };
    },
    get digest() {
      digest ??= sha256(epochStateCodec.encode(state));
      return digest;
    },
    encode: () => epochStateCodec.encode(state),
    restore(bytes) {
      const decoded = epochStateCodec.decode(bytes);
      if (!decoded.ok) return false;
      enter(decoded.value);
      return true;
    },
  };
}
