/** Collects votes and aggregates a quorum, by weight, into a certificate. Each validator has one slot per view and kind, and for keep votes
 *  one per block (R3, R10, FF12). Votes wait unverified under their authenticated sender, and are verified once, as an aggregate. If that
 *  fails, bisection finds the wrong signatures, and the rest is aggregated again (R11). */

import { assert } from "../types/assert.ts";
import type { ValidatorIndex, View } from "../types/ids.ts";
import type { Sender } from "../types/sender.ts";
import { voteSigningBytes } from "../types/votes/signing.ts";
import { isQuorum, Signers } from "../types/votes/validator_set.ts";
import { type Certificate, type SignedVote, VOTE_KINDS, type VoteKind, type VotePayload } from "../types/votes/vote.ts";
import type { Writable } from "../types/writable.ts";
import type { CertificateContext } from "./certificate_check.ts";

/** A vote in its slot, with its sender. */
export interface Slot {
  readonly vote: SignedVote;
  from: Sender;
  /** Whether this one signature was verified by itself (or is our own). */
  isVerified: boolean;
}

export interface Certified {
  /** Undefined when bad signatures left less than a quorum. */
  readonly certificate: Certificate | undefined;
  /** Slots that were emptied because their signature is wrong. */
  readonly bad: readonly Slot[];
}

export interface VoteCollector {
  /** The validator's vote of this kind and view. Of several keep votes, it returns any one. */
  slot(kind: VoteKind, view: View, validator: ValidatorIndex): Slot | undefined;
  /** The vote that already occupies this vote's slot, if any. */
  slotOf(vote: SignedVote): Slot | undefined;
  slotsFor(payload: VotePayload): readonly Slot[];
  slotsIn(view: View): readonly Slot[];
  /** One payload for each block that has had a vote of this kind. */
  payloads(kind: VoteKind, view: View): readonly VotePayload[];
  /** The votes of one validator: the newest `countMax` of each kind. */
  of(validator: ValidatorIndex, countMax: number): readonly SignedVote[];
  /** Fills an empty slot. */
  put(slot: Slot): void;
  /** Empties a slot whose signature proved wrong. */
  drop(slot: Slot): void;
  hasQuorum(payload: VotePayload): boolean;
  /** True if no signature for this vote payload is still to be checked. */
  isVerified(payload: VotePayload): boolean;
  /** Makes the certificate of a vote payload that has a quorum (R3). */
  certify(payload: VotePayload): Certified;
  verify(vote: SignedVote): boolean;
  /** Prunes whole views. The caller decides which votes may fill their slots again. */
  forgetWhere(isOver: (view: View) => boolean): void;
  prune(finalView: View): void;
  /** Number of filled slots. */
  readonly count: number;
}

/** The votes for one block. */
interface Tally {
  readonly payload: VotePayload;
  readonly slots: Map<ValidatorIndex, Slot>;
  weight: number;
}

export function createVoteCollector(context: CertificateContext): VoteCollector {
  const { domain, validators, bls } = context;
  /** One tally for each kind, unless validators vote for different blocks. */
  const views = new Map<View, Tally[]>();

  const weightOf = (validator: ValidatorIndex): number => validators.set.validators[validator]?.weight ?? 0;
  const publicKeyOf = (validator: ValidatorIndex): Uint8Array => {
    const known = validators.set.validators[validator];
    assert(known !== undefined, "a vote in a slot is by a member of the set");
    return known.blsPublicKey;
  };
  const talliesIn = (view: View): readonly Tally[] => views.get(view) ?? [];
  const tallyOf = (payload: VotePayload): Tally | undefined =>
    talliesIn(payload.view).find((tally) => isSameInView(tally.payload, payload));
  const slotsFor = (payload: VotePayload): readonly Slot[] => [...(tallyOf(payload)?.slots.values() ?? [])];

  function openTally(payload: VotePayload): Tally {
    const tally = { payload, slots: new Map(), weight: 0 };
    views.set(payload.view, [...talliesIn(payload.view), tally]);
    return tally;
  }

  function drop(slot: Slot): void {
    const { ballot: payload, validator } = slot.vote;
    const tally = tallyOf(payload);
    if (tally?.slots.get(validator) !== slot) return;
    tally.slots.delete(validator);
    collector.count--;
    tally.weight -= weightOf(validator);
  }

  function forget(view: View): void {
    for (const { slots } of talliesIn(view)) collector.count -= slots.size;
    views.delete(view);
  }

  function verify(vote: SignedVote): boolean {
    return bls.verify(publicKeyOf(vote.validator), voteSigningBytes(domain, vote.ballot), vote.signature);
  }

  function isAggregateRight(slots: readonly Slot[], message: Uint8Array): boolean {
    const signatures = slots.map(({ vote }) => vote.signature);
    const publicKeys = slots.map(({ vote }) => publicKeyOf(vote.validator));
    return bls.certify(publicKeys, message, signatures) !== undefined;
  }

  /** Finds wrong signatures by bisection. A half whose aggregate verifies is not searched. */
  function findBad(slots: readonly Slot[], message: Uint8Array): readonly Slot[] {
    const [first] = slots;
    if (first === undefined) return [];
    if (slots.length === 1) {
      first.isVerified ||= verify(first.vote);
      return first.isVerified ? [] : [first];
    }
    if (isAggregateRight(slots, message)) return [];
    const middle = slots.length >> 1;
    return [...findBad(slots.slice(0, middle), message), ...findBad(slots.slice(middle), message)];
  }

  function certify(payload: VotePayload): Certified {
    const message = voteSigningBytes(domain, payload);
    const bad: Slot[] = [];
    while (hasQuorum(payload)) {
      const slots = slotsFor(payload);
      const signatures = slots.map(({ vote }) => vote.signature);
      const publicKeys = slots.map(({ vote }) => publicKeyOf(vote.validator));
      // `bls.certify` aggregates and verifies. Signatures that were each verified need only be aggregated.
      const isTrusted = slots.every(({ isVerified }) => isVerified);
      const signature = isTrusted ? bls.aggregate(signatures) : bls.certify(publicKeys, message, signatures);
      if (signature !== undefined) {
        const signers = Signers.of(slots.map(({ vote }) => vote.validator));
        return { certificate: { ballot: payload, signers, signature }, bad };
      }
      const middle = slots.length >> 1;
      const found = [...findBad(slots.slice(0, middle), message), ...findBad(slots.slice(middle), message)];
      assert(found.length > 0, "an aggregate fails only by a signature in one of its halves");
      for (const slot of found) drop(slot);
      bad.push(...found);
    }
    return { certificate: undefined, bad };
  }

  function hasQuorum(payload: VotePayload): boolean {
    return isQuorum(tallyOf(payload)?.weight ?? 0, validators.totalWeight);
  }

  const collector: Writable<VoteCollector> = {
    count: 0,
    slot(kind, view, validator) {
      const tally = talliesIn(view).find(({ payload, slots }) => payload.kind === kind && slots.has(validator));
      return tally?.slots.get(validator);
    },
    slotOf: ({ ballot: payload, validator }) =>
      payload.kind === "keep" ? tallyOf(payload)?.slots.get(validator) : collector.slot(payload.kind, payload.view, validator),
    slotsFor,
    slotsIn: (view) => talliesIn(view).flatMap(({ slots }) => [...slots.values()]),
    payloads: (kind, view) => talliesIn(view).flatMap(({ payload }) => (payload.kind === kind ? payload : [])),
    of(validator, countMax) {
      const newestFirst = [...views.keys()].sort((left, right) => right - left);
      return VOTE_KINDS.flatMap((kind) => {
        const held = newestFirst.flatMap((view) => collector.slot(kind, view, validator)?.vote ?? []);
        return held.slice(0, countMax);
      });
    },
    put(slot) {
      const { ballot: payload, validator } = slot.vote;
      assert(collector.slotOf(slot.vote) === undefined, "R10: a slot is filled once");
      collector.count++;
      const tally = tallyOf(payload) ?? openTally(payload);
      tally.slots.set(validator, slot);
      tally.weight += weightOf(validator);
    },
    drop,
    hasQuorum,
    isVerified: (payload) => slotsFor(payload).every((slot) => slot.isVerified),
    certify,
    verify,
    forgetWhere(isOver) {
      for (const view of views.keys()) if (isOver(view)) forget(view);
    },
    prune(finalView) {
      for (const view of views.keys()) if (view < finalView) forget(view);
    },
  };
  return collector;
}

function isSameInView(left: VotePayload, right: VotePayload): boolean {
  return left.kind === right.kind && left.height === right.height && left.blockHash === right.blockHash;
}
