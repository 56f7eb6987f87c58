/** Which epoch it is, who has a seat, and whether the next one is under way (E1 to E4). Takes each final block just before the application does, and knows
 *  nothing else, so all who have executed a height agree. Its digest is part of the state.
 *
 *    present set … cut: N is fixed … all newcomers have answered: R … closing block: N is the present set
 *
 *  Who does not answer in time is passed over for a while, and the cut is void. With sealing, N gets its shares of the key after the answers (E17, E18), and R comes
 *  when all that the present shares have to open is executed (E3). */

import { sha256, validatorSetContext } from "../../crypto/hashes.ts";
import type { Custody } from "../../sealing/keygen/interface.ts";
import { assert } from "../../types/assert.ts";
import { type BlockHeader, isClosing } from "../../types/block.ts";
import { type AccountId, Epoch, Height, TimestampMs, ValidatorIndex, type ValidatorSetHash } from "../../types/ids.ts";
import { UNOPENED_BLOCKS_MAX } from "../../types/limits.ts";
import type { SignedSeatAnswer } from "../../types/member_request.ts";
import type { Member, MembersParameters } from "../../types/members.ts";
import type { ValidatorSet, ValidatorSetContext } from "../../types/validator_set.ts";
import { chooseSeats, chooseSeatsEarly, newcomersOf, seatOf } from "./choose_set.ts";
import { epochStateCodec } from "./epoch_state.ts";

/** N, from the cut on. */
export interface Cut {
  readonly timeMs: TimestampMs;
  readonly nextSet: ValidatorSet;
  /** Keys of newcomers that have answered. */
  readonly answered: readonly string[];
  /** E3: R; undefined while answers or shares are missing. */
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
  /** E19: after a handover that failed there is no cut before this time. */
  readonly retryMs: TimestampMs;
  /** Where the sealing key stands, encoded; empty without sealing. */
  readonly custody: Uint8Array;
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
  /** Of a chain with sealed transactions. Its key generation takes each block before this machine does. */
  readonly custody?: Custody | undefined;
}): EpochMachine {
  const { parameters, custody } = options;
  let state = firstStateOf(options);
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
    return isOfCut && answer.cutMs === state.cut?.timeMs && awaitedKeys().includes(answer.key);
  }

  function count(answers: readonly SignedSeatAnswer[]): readonly boolean[] {
    return answers.map((answer) => {
      const { cut } = state;
      if (cut === undefined || !isAwaited(answer)) return false;
      enter({ ...state, cut: { ...cut, answered: [...cut.answered, answer.answer.key].sort() } });
      return true;
    });
  }

  /** E3: once all newcomers have answered. */
  function getReady({ height, timeMs }: BlockHeader): void {
    const { cut, set } = state;
    if (cut === undefined || next === undefined || awaitedKeys().length > 0) return custody?.abandon();
    if (cut.readyHeight !== undefined) return;
    if (custody === undefined) return enter({ ...state, cut: { ...cut, readyHeight: height } });
    const { validators: seats } = cut.nextSet;
    const newcomers = newcomersOf(seats, set.validators).map(ValidatorIndex.of);
    const outcome = custody.handOver({ next, newcomers, height, timeMs, patienceMs: parameters.answerMs });
    if (outcome.type === "settled") enter({ ...state, cut: { ...cut, readyHeight: Height.plus(height, UNOPENED_BLOCKS_MAX) } });
    if (outcome.type !== "failed") return;
    const silent = outcome.absent.flatMap((index) => seats[index]?.ed25519PublicKey ?? []);
    if (silent.length > 0) passOver(cut, new Set(silent), timeMs);
    else enter({ ...state, cut: undefined, retryMs: TimestampMs.of(timeMs + parameters.absentMs) });
  }

  /** E27: the digest covers the sealing key. */
  function noteCustody(): void {
    if (custody !== undefined && custody.encoded !== state.custody) enter({ ...state, custody: custody.encoded });
  }

  /** E2: time is over. */
  function giveUp(nowMs: number): void {
    const { cut } = state;
    if (cut === undefined || cut.readyHeight !== undefined || nowMs < cut.timeMs + parameters.answerMs) return;
    const silent = new Set(awaitedKeys());
    if (silent.size > 0) passOver(cut, silent, nowMs);
  }

  /** The cut is void for the newcomers that have these keys. */
  function passOver(cut: Cut, silent: ReadonlySet<string>, nowMs: number): void {
    const { absent } = state;
    const untilMs = TimestampMs.of(nowMs + parameters.absentMs);
    const passed = cut.nextSet.validators.filter(({ ed25519PublicKey }) => silent.has(ed25519PublicKey)).map((each) => seatOf(each).member);
    const others = absent.filter((entry) => entry.untilMs > nowMs && !passed.includes(entry.member));
    const all = [...others, ...passed.map((member) => ({ member, untilMs }))];
    enter({ ...state, cut: undefined, absent: all.sort((left, right) => (left.member < right.member ? -1 : 1)) });
  }

  /** E1: is another set asked for, and is it time? */
  function cutIfDue({ timeMs }: BlockHeader, members: readonly Member[]): void {
    if (state.cut !== undefined || timeMs < state.retryMs) return;
    const choose = timeMs < state.startMs + parameters.epochMsMin ? chooseSeatsEarly : chooseSeats;
    const { set, absent } = state;
    const absentUntil = new Map(absent.map(({ member, untilMs }) => [member, untilMs]));
    const seats = choose({ present: set.validators, members, nowMs: timeMs, absent: absentUntil, parameters });
    if (seats === undefined) return;
    const nextSet: ValidatorSet = { epoch: Epoch.next(set.epoch), validators: seats };
    enter({ ...state, cut: { timeMs, nextSet, answered: [], readyHeight: undefined } });
  }

  /** E4: the closing block. */
  function close({ height, view, timeMs }: BlockHeader): readonly AccountId[] {
    const { cut, set } = state;
    assert(cut?.readyHeight !== undefined, "E4: an epoch closes when the next set is ready");
    const { nextSet } = cut;
    const newcomers = newcomersOf(nextSet.validators, set.validators).map(ValidatorIndex.of);
    enter({ ...state, set: nextSet, startHeight: height, startView: view, startMs: timeMs, newcomers, cut: undefined });
    custody?.takeOver(height);
    noteCustody();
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
      const verdicts = count(answers);
      if (isClosing(header)) return { verdicts, seated: close(header) };
      giveUp(header.timeMs);
      cutIfDue(header, members);
      getReady(header);
      noteCustody();
      return { verdicts, seated: undefined };
    },
    get digest() {
      digest ??= sha256(epochStateCodec.encode(state));
      return digest;
    },
    encode: () => epochStateCodec.encode(state),
    restore(bytes) {
      const decoded = epochStateCodec.decode(bytes);
      if (!decoded.ok || custody?.restore(decoded.value.custody) === false) return false;
      enter(decoded.value);
      return true;
    },
  };
}

function firstStateOf({ genesis, timeMs, custody }: Parameters<typeof createEpochMachine>[0]): EpochState {
  return {
    set: genesis,
    startHeight: Height.ZERO,
    startView: 0,
    startMs: timeMs,
    newcomers: [],
    cut: undefined,
    absent: [],
    retryMs: TimestampMs.of(0),
    custody: custody?.encoded ?? new Uint8Array(0),
  };
}
