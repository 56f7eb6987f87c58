/** Vote payloads on their way to a certificate. R10: one slot per (validator, view, kind); FF12: for keeps, one per block.
 *  R11: votes wait unverified under their authenticated sender and are verified
 *  once, as an aggregate, at quorum; when that fails, bisection finds the bad ones, which are dropped and blamed, and the
 *  aggregate is made anew from the rest. R3: a quorum is counted by weight. Never decides which views are kept. */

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
  /** Of several keeps, any one. */
  slot(kind: VoteKind, view: View, validator: ValidatorIndex): Slot | undefined;
  /** What fills the slot that this vote would take. */
  slotOf(vote: SignedVote): Slot | undefined;
  slotsFor(ballot: VotePayload): readonly Slot[];
  slotsIn(view: View): readonly Slot[];
  /** One for each block that has had a vote of this kind. */
  ballots(kind: VoteKind, view: View): readonly VotePayload[];
  /** What is held of one validator, the newest `countMax` of each kind. */
  of(validator: ValidatorIndex, countMax: number): readonly SignedVote[];
  /** Fills an empty slot. */
  put(slot: Slot): void;
  /** Empties a slot whose signature proved wrong. */
  drop(slot: Slot): void;
  hasQuorum(ballot: VotePayload): boolean;
  /** True if no signature for this vote payload is still to be checked. */
  isVerified(ballot: VotePayload): boolean;
  /** R3: makes the certificate of a vote payload that has a quorum. */
  certify(ballot: VotePayload): Certified;
  verify(vote: SignedVote): boolean;
  /** Prunes whole views. The caller decides which votes may fill their slots again. */
  forgetWhere(isOver: (view: View) => boolean): void;
  prune(finalView: View): void;
  /** Number of filled slots. */
  readonly count: number;
}

/** The votes for one block. */
interface Tally {
  readonly ballot: VotePayload;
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
  const tallyOf = (ballot: VotePayload): Tally | undefined => talliesIn(ballot.view).find((tally) => isSameInView(tally.ballot, ballot));
  const slotsFor = (ballot: VotePayload): readonly Slot[] => [...(tallyOf(ballot)?.slots.values() ?? [])];

  function openTally(ballot: VotePayload): Tally {
    const tally = { ballot, slots: new Map(), weight: 0 };
    views.set(ballot.view, [...talliesIn(ballot.view), tally]);
    return tally;
  }

  function drop(slot: Slot): void {
    const { ballot, validator } = slot.vote;
    const tally = tallyOf(ballot);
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

  /** Finds wrong signatures by halving; a half that holds as an aggregate is left alone. */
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

  function certify(ballot: VotePayload): Certified {
    const message = voteSigningBytes(domain, ballot);
    const bad: Slot[] = [];
    while (hasQuorum(ballot)) {
      const slots = slotsFor(ballot);
      const signatures = slots.map(({ vote }) => vote.signature);
      const publicKeys = slots.map(({ vote }) => publicKeyOf(vote.validator));
      const isTrusted = slots.every(({ isVerified }) => isVerified);
      const signature = isTrusted ? bls.aggregate(signatures) : bls.certify(publicKeys, message, signatures);
      if (signature !== undefined) {
        const signers = Signers.of(slots.map(({ vote }) => vote.validator));
        return { certificate: { ballot, signers, signature }, bad };
      }
      const middle = slots.length >> 1;
      const found = [...findBad(slots.slice(0, middle), message), ...findBad(slots.slice(middle), message)];
      assert(found.length > 0, "an aggregate fails only by a signature in one of its halves");
      for (const slot of found) drop(slot);
      bad.push(...found);
    }
    return { certificate: undefined, bad };
  }

  function hasQuorum(ballot: VotePayload): boolean {
    return isQuorum(tallyOf(ballot)?.weight ?? 0, validators.totalWeight);
  }

  const collector: Writable<VoteCollector> = {
    count: 0,
    slot(kind, view, validator) {
      const tally = talliesIn(view).find(({ ballot, slots }) => ballot.kind === kind && slots.has(validator));
      return tally?.slots.get(validator);
    },
    slotOf: ({ ballot, validator }) =>
      ballot.kind === "keep" ? tallyOf(ballot)?.slots.get(validator) : collector.slot(ballot.kind, ballot.view, validator),
    slotsFor,
    slotsIn: (view) => talliesIn(view).flatMap(({ slots }) => [...slots.values()]),
    ballots: (kind, view) => talliesIn(view).flatMap(({ ballot }) => (ballot.kind === kind ? ballot : [])),
    of(validator, countMax) {
      const newestFirst = [...views.keys()].sort((left, right) => right - left);
      return VOTE_KINDS.flatMap((kind) => {
        const held = newestFirst.flatMap((view) => collector.slot(kind, view, validator)?.vote ?? []);
        return held.slice(0, countMax);
      });
    },
    put(slot) {
      const { ballot, validator } = slot.vote;
      assert(collector.slotOf(slot.vote) === undefined, "R10: a slot is filled once");
      collector.count++;
      const tally = tallyOf(ballot) ?? openTally(ballot);
      tally.slots.set(validator, slot);
      tally.weight += weightOf(validator);
    },
    drop,
    hasQuorum,
    isVerified: (ballot) => slotsFor(ballot).every((slot) => slot.isVerified),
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
