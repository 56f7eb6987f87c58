/** The replicated DKG state and its canonical encoding for snapshots. It contains the deals, so that a validator that was offline or used
 *  state sync can still find its share. It holds no secret, and not the key, which is derived from the deals. Bounded: at most one deal
 *  per dealer, all of one round. */

import { compareBytes } from "../../../types/bytes.ts";
import { type Codec, defineCodec, ssz } from "../../../types/codec.ts";
import { Height, TimestampMs, ValidatorIndex } from "../../../types/ids.ts";
import { VALIDATORS_MAX } from "../../../types/limits.ts";
import { dealToSsz, KEY_DEAL_BYTES_MAX, keyDealType } from "../../../types/sealing/keygen.ts";
import { type KeyDeal, SEALING_SIZES } from "../../../types/sealing/sealing.ts";
import type { KeygenPhase } from "./interface.ts";
import type { KeygenSession } from "./session.ts";

export interface DealEntry {
  readonly dealer: ValidatorIndex;
  readonly deal: KeyDeal;
  /** The shares of the validators in `silent`, in that order, once the dealer has revealed them. */
  readonly revealed: readonly Uint8Array[];
}

export interface KeygenState {
  readonly phase: KeygenPhase;
  readonly round: number;
  /** The round in which `deals` were dealt. It is an earlier round during and after the recheck of an old key (KG8). */
  readonly dealtRound: number;
  /** The block time at which the phase's window started: that of the first deal while dealing, 0 when live, and otherwise that of the
   *  block that began the phase. */
  readonly windowFromMs: TimestampMs;
  /** This round's deals in chain order, including those of dealers barred since. Once live, exactly the deals that make up the key. */
  readonly deals: readonly DealEntry[];
  /** Dealers that cheated in any round; ascending. Their deals do not count any more. */
  readonly barred: readonly ValidatorIndex[];
  /** Validators whose ack or complaint of this round came; ascending. */
  readonly answered: readonly ValidatorIndex[];
  /** Validators that did not answer in time, ascending: the counting dealers reveal their shares. */
  readonly silent: readonly ValidatorIndex[];
  /** 0 before the key is live. */
  readonly activationHeight: Height;
  /** See `LiveSealingKey.isWhole`. */
  readonly isWhole: boolean;
}

export const INITIAL_STATE: KeygenState = {
  phase: "dealing",
  round: 0,
  dealtRound: 0,
  windowFromMs: TimestampMs.of(0),
  deals: [],
  barred: [],
  answered: [],
  silent: [],
  activationHeight: Height.ZERO,
  isWhole: false,
};

/** Deals of this round that may still count, in chain order. */
export function uncaughtDeals({ deals, barred }: KeygenState): readonly DealEntry[] {
  return deals.filter(({ dealer }) => !barred.includes(dealer));
}

/** Deals that may still count, and whose dealers have not yet revealed the shares of the validators that did not answer. */
export function unrevealedDeals(state: KeygenState): readonly DealEntry[] {
  return uncaughtDeals(state).filter(({ revealed }) => revealed.length < state.silent.length);
}

/** Adds an index, keeping ascending order. */
export function withIndex(indices: readonly ValidatorIndex[], index: ValidatorIndex): readonly ValidatorIndex[] {
  return indices.includes(index) ? indices : [...indices, index].sort((left, right) => left - right);
}

export function encodeState(session: KeygenSession, state: KeygenState): Uint8Array {
  return codecFor(state).encode({ session: session.id, state });
}

/** Returns undefined if the bytes are not a state of this session. */
export function decodeState(session: KeygenSession, bytes: Uint8Array): KeygenState | undefined {
  const state = decodeTrustedState(session, bytes);
  return state !== undefined && areDealsGood(session, state) ? state : undefined;
}

/** KG11: like `decodeState`, but takes the deals and reveals as checked. */
export function decodeTrustedState(session: KeygenSession, bytes: Uint8Array): KeygenState | undefined {
  const codec = bytes[0] === firstCodec.version ? firstCodec : stateCodec;
  const decoded = codec.decode(bytes);
  if (!decoded.ok || compareBytes(decoded.value.session, session.id) !== 0) return undefined;
  const { state } = decoded.value;
  if (codecFor(state) !== codec) return undefined;
  return areIndicesWithin(session, state) && isPhaseConsistent(session, state) ? state : undefined;
}

interface SessionState {
  readonly session: Uint8Array;
  readonly state: KeygenState;
}

const PHASES: readonly KeygenPhase[] = ["dealing", "answering", "live", "revealing"];

const indicesType = ssz.numbers(ssz.uint16, VALIDATORS_MAX);
const [dealerType, fixedTypes] = [ssz.uint16, { session: ssz.bytes(32), phase: ssz.uint8, round: ssz.uint16 }] as const;
const commonTypes = { ...fixedTypes, windowFromMs: ssz.uint64, activationHeight: ssz.uint64, barred: indicesType, answered: indicesType };
const dealEntryTypes = { dealer: dealerType, deal: keyDealType };
const STATE_BYTES_MAX = 128 + VALIDATORS_MAX * (2 * 2 + 4 + 2 + 4 + KEY_DEAL_BYTES_MAX);
const REVEALED_BYTES_MAX = VALIDATORS_MAX * (4 + 4 + VALIDATORS_MAX * SEALING_SIZES.scalar);

const commonToSsz = ({ session, state }: SessionState) => ({
  session,
  phase: PHASES.indexOf(state.phase),
  round: state.round,
  windowFromMs: state.windowFromMs,
  activationHeight: state.activationHeight,
  barred: [...state.barred],
  answered: [...state.answered],
});

/** Encodes the states reachable under rules 1, in the format that the first release stores and reads. */
const firstCodec: Codec<SessionState> = defineCodec({
  name: "KeygenState",
  version: 1,
  type: ssz.container({ ...commonTypes, deals: ssz.list(ssz.container(dealEntryTypes, "DealEntry"), VALIDATORS_MAX) }, "KeygenState"),
  bytesMax: STATE_BYTES_MAX,
  toSsz: (given: SessionState) => ({
    ...commonToSsz(given),
    deals: given.state.deals.map(({ dealer, deal }) => ({ dealer, deal: dealToSsz(deal) })),
  }),
  fromSsz: (value) => {
    const deals = value.deals.map((entry) => ({ ...entry, revealed: [] }));
    return stateFromSsz({ ...value, deals, dealtRound: value.round, silent: [], isWhole: 0 });
  },
});

const stateType = ssz.container(
  {
    ...commonTypes,
    deals: ssz.list(
      ssz.container({ ...dealEntryTypes, revealed: ssz.list(ssz.bytes(SEALING_SIZES.scalar), VALIDATORS_MAX) }, "RevealedDealEntry"),
      VALIDATORS_MAX,
    ),
    dealtRound: ssz.uint16,
    silent: indicesType,
    isWhole: ssz.uint8,
  },
  "KeygenState2",
);

const stateCodec: Codec<SessionState> = defineCodec({
  name: "KeygenState",
  version: 2,
  type: stateType,
  bytesMax: STATE_BYTES_MAX + REVEALED_BYTES_MAX,
  toSsz: (given: SessionState) => ({
    ...commonToSsz(given),
    deals: given.state.deals.map(({ dealer, deal, revealed }) => ({ dealer, deal: dealToSsz(deal), revealed: [...revealed] })),
    dealtRound: given.state.dealtRound,
    silent: [...given.state.silent],
    isWhole: Number(given.state.isWhole),
  }),
  fromSsz: stateFromSsz,
});

function stateFromSsz({ session, ...value }: ReturnType<typeof stateType.defaultValue>): SessionState | undefined {
  const phase = PHASES[value.phase];
  if (phase === undefined || value.isWhole > 1) return undefined;
  if (![value.barred, value.answered, value.silent].every(isAscending)) return undefined;
  const state: KeygenState = {
    phase,
    round: value.round,
    dealtRound: value.dealtRound,
    windowFromMs: TimestampMs.of(value.windowFromMs),
    activationHeight: Height.of(value.activationHeight),
    barred: value.barred.map(ValidatorIndex.of),
    answered: value.answered.map(ValidatorIndex.of),
    silent: value.silent.map(ValidatorIndex.of),
    isWhole: value.isWhole === 1,
    deals: value.deals.map(({ dealer, deal, revealed }) => ({ dealer: ValidatorIndex.of(dealer), deal, revealed })),
  };
  return { session, state };
}

/** Picks the codec, so that each state has exactly one encoding. */
function codecFor({ phase, round, dealtRound, isWhole }: KeygenState): Codec<SessionState> {
  return phase !== "revealing" && round === dealtRound && !isWhole ? firstCodec : stateCodec;
}

function isAscending(values: readonly number[]): boolean {
  return values.every((value, at) => value > (values[at - 1] ?? -1));
}

function areIndicesWithin({ dealerKeys, validatorKeys }: KeygenSession, { deals, barred, answered, silent }: KeygenState): boolean {
  const dealers = deals.map(({ dealer }) => dealer);
  if (new Set(dealers).size !== dealers.length) return false;
  return (
    [...dealers, ...barred].every((index) => index < dealerKeys.length) &&
    [...answered, ...silent].every((index) => index < validatorKeys.length)
  );
}

/** Accepts only reachable states. Each lost round bars a dealer, and one extra round rechecks an old key. A window runs only while
 *  something waits for it. Validators that did not answer are in `silent`, and their shares of a live key are public. */
function isPhaseConsistent(session: KeygenSession, state: KeygenState): boolean {
  const { phase, round, dealtRound, windowFromMs, deals, barred, answered, silent, activationHeight, isWhole } = state;
  if (round > barred.length + 1 || dealtRound > round || round > dealtRound + 1) return false;
  const isIdle = answered.length === 0 && uncaughtDeals(state).length === deals.length;
  const [isRevealing, isLive] = [phase === "revealing", phase === "live"];
  if (isLive !== activationHeight > 0 || (isWhole && !isLive) || (silent.length > 0 && !isRevealing && !isWhole)) return false;
  switch (phase) {
    case "dealing":
      return isIdle && round === dealtRound && (deals.length > 0 || windowFromMs === 0);
    case "answering":
      return deals.length >= session.dealsNeeded;
    case "revealing":
      return (
        silent.length > 0 &&
        silent.length + answered.length === session.validatorKeys.length &&
        !silent.some((index) => answered.includes(index))
      );
    case "live": {
      const isComplete = isWhole
        ? deals.length >= session.revealsNeeded && deals.length <= session.dealsNeeded
        : deals.length === session.dealsNeeded;
      return isIdle && windowFromMs === 0 && isComplete && unrevealedDeals(state).length === 0;
    }
  }
}

function areDealsGood(session: KeygenSession, { dealtRound, deals, silent }: KeygenState): boolean {
  return deals.every(
    ({ dealer, deal, revealed }) =>
      session.isDealGood({ round: dealtRound, validator: dealer }, deal) &&
      (revealed.length === 0 || session.isRevealGood(deal, silent, revealed)),
  );
}
