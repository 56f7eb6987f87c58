/** R3: who is sent a new certificate, and when. A validator that gets the votes of all honest validators makes the certificate itself. So
 *  it is enough that each of them broadcasts either its vote or the certificate, and that those who have sent neither are sent the
 *  certificate. A few copies leave at once all the same, because votes get lost or are withheld. */

import { ValidatorIndex, View } from "../types/ids.ts";
import { provesFinality } from "../types/votes/fast_finality.ts";
import type { Certificate, VotePayload } from "../types/votes/vote.ts";
import { armTimer, bestParentOf, emit, leaderUnder, type Machine } from "./machine.ts";

/** So many validators, and the next leader, get a certificate at once. In a set of up to seven that is everybody. */
export const FORWARD_FAN_OUT = 6;

/** Call with a new certificate, before it moves the view. */
export function forwardCertificate(machine: Machine, certificate: Certificate): void {
  const { self, options, pacemaker, nowMs } = machine;
  if (self === undefined) return;
  const { length: count } = options.validators.set.validators;
  const payload = count - 1 > FORWARD_FAN_OUT ? sufficientPayloadOf(machine, certificate) : undefined;
  if (payload === undefined || !machine.records.hasSigned(payload)) return emit(machine, { type: "broadcastCertificate", certificate });
  const except = new Set(options.validators.set.validators.map((_, index) => ValidatorIndex.of(index)));
  const nextLeader = leaderUnder(machine, bestParentOf(machine).facts, View.next(payload.view));
  for (const validator of [self, nextLeader, ...fanOutOf({ self, count, view: payload.view })]) except.delete(validator);
  emit(machine, { type: "broadcastCertificate", certificate, except });
  const silent = new Set(except);
  for (const { vote } of machine.votes.slotsFor(payload)) silent.delete(vote.validator);
  machine.owed.push({ certificate, payload, silent, dueMs: nowMs + pacemaker.turn.usualMs / 2 });
}

/** A validator has sent us its own vote, or a certificate, over its link. It needs no copy of that certificate. */
export function noteShown(machine: Machine, sender: ValidatorIndex, shown: VotePayload | Certificate): void {
  if (machine.owed.length === 0) return;
  const payload = "ballot" in shown ? sufficientPayloadOf(machine, shown) : shown;
  for (const owed of machine.owed) if (payload !== undefined && isSamePayload(owed.payload, payload)) owed.silent.delete(sender);
}

/** Sends each certificate whose wait is over to the validators that are still silent. */
export function sendOwedCertificates(machine: Machine): void {
  if (machine.owed.length === 0) return;
  const { owed, nowMs } = machine;
  machine.owed = owed.filter(({ silent, dueMs }) => silent.size > 0 && dueMs > nowMs);
  for (const { certificate, silent, dueMs } of owed) {
    if (dueMs <= nowMs) for (const to of silent) emit(machine, { type: "sendCertificate", to, certificate });
    else if (silent.size > 0) armTimer(machine, "propose", dueMs);
  }
}

const isSamePayload = (left: VotePayload, right: VotePayload): boolean =>
  left.kind === right.kind && left.view === right.view && left.blockHash === right.blockHash;

/** The votes from which a peer can make this certificate, or one that proves as much. The honest alone may be too few for an FC, but make
 *  its CC. Undefined for a TC or KC: failed views are rare, and LT4 measures their copies. */
function sufficientPayloadOf({ options }: Machine, certificate: Certificate): VotePayload | undefined {
  const { ballot } = certificate;
  if (ballot.kind === "timeout" || ballot.kind === "keep") return undefined;
  return ballot.kind === "fastVote" && provesFinality(certificate, options.validators) ? { ...ballot, kind: "commit" } : ballot;
}

/** All validators use the same distances, so each also receives that many copies. They are spread over the set and move with the view, so
 *  that no validator depends on the same few peers. */
function fanOutOf({ self, count, view }: { readonly self: ValidatorIndex; readonly count: number; readonly view: View }): ValidatorIndex[] {
  const others = count - 1;
  return Array.from({ length: FORWARD_FAN_OUT }, (_, copy) => {
    const distance = 1 + ((view + Math.floor((copy * others) / FORWARD_FAN_OUT)) % others);
    return ValidatorIndex.of((self + distance) % count);
  });
}
