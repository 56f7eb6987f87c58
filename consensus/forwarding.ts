/** Decides which validators are sent a new certificate, and when. Votes are broadcast, so most validators build the certificate themselves,
 *  and sending it to all would cost n² messages. A few validators get it at once, because votes may be lost or withheld. After half the
 *  usual view delay, it also goes to each validator that has sent us neither its vote nor the certificate (R3).
 *
 *  A QC aggregates prepare or fast votes, a CC commit votes, a TC timeouts, and a KC keep votes. An FC is a QC with the fast votes of
 *  nearly all validators, which finalizes its block. */

import { ValidatorIndex, View } from "../types/ids.ts";
import { provesFinality } from "../types/votes/fast_finality.ts";
import type { Certificate, VotePayload } from "../types/votes/vote.ts";
import { armTimer, bestParentOf, emit, leaderUnder, type Machine } from "./machine.ts";

/** This many validators, and the next leader, get a certificate at once. In a set of up to seven, that is everybody. */
export const FORWARD_FAN_OUT = 6;

/** Sends the immediate copies of a new certificate, and schedules the delayed ones. Call it before the certificate advances the view,
 *  because the delay and the next leader are computed from the state of the current view. */
export function forwardCertificate(machine: Machine, certificate: Certificate): void {
  const { self, options, pacemaker, nowMs } = machine;
  if (self === undefined) return;
  const { length: count } = options.validators.set.validators;
  const payload = count - 1 > FORWARD_FAN_OUT ? sufficientPayloadOf(machine, certificate) : undefined;
  // Delayed copies rely on peers reaching a quorum from broadcast votes. Without our own vote they may not, so all get a copy now.
  if (payload === undefined || !machine.records.hasSigned(payload)) return emit(machine, { type: "broadcastCertificate", certificate });
  const except = new Set(options.validators.set.validators.map((_, index) => ValidatorIndex.of(index)));
  const nextLeader = leaderUnder(machine, bestParentOf(machine).facts, View.next(payload.view));
  for (const validator of [self, nextLeader, ...fanOutOf({ self, count, view: payload.view })]) except.delete(validator);
  emit(machine, { type: "broadcastCertificate", certificate, except });
  const silent = new Set(except);
  for (const { vote } of machine.votes.slotsFor(payload)) silent.delete(vote.validator);
  // `usualMs` is the time that a view normally takes, so votes that are merely under way arrive within half of it.
  machine.owed.push({ certificate, payload, silent, dueMs: nowMs + pacemaker.turn.usualMs / 2 });
}

/** A validator has sent us its own vote, or a certificate, over its link. It needs no copy of that certificate. */
export function noteSentByPeer(machine: Machine, sender: ValidatorIndex, shown: VotePayload | Certificate): void {
  if (machine.owed.length === 0) return;
  const payload = "ballot" in shown ? sufficientPayloadOf(machine, shown) : shown;
  for (const owed of machine.owed) if (payload !== undefined && isSamePayload(owed.payload, payload)) owed.silent.delete(sender);
}

/** Sends each certificate whose wait is over to the validators that are still silent. The "propose" timer only wakes the core, and serves
 *  all short waits. */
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

/** The payload whose votes let a peer build this certificate or an equivalent one. For an FC that is the commit vote, since the honest
 *  validators alone may be too few for an FC.
 *
 *  Undefined for a TC or KC, which goes to everybody at once. Failed views are rare, and peers time the copy from that view's leader to
 *  learn its round trip, so that they can give a distant leader longer timeouts (LT4). */
function sufficientPayloadOf({ options }: Machine, certificate: Certificate): VotePayload | undefined {
  const payload = certificate.ballot;
  if (payload.kind === "timeout" || payload.kind === "keep") return undefined;
  return payload.kind === "fastVote" && provesFinality(certificate, options.validators) ? { ...payload, kind: "commit" } : payload;
}

/** Picks the receivers of the immediate copies. All validators use the same index offsets, so each also receives FORWARD_FAN_OUT copies.
 *  The offsets are spread over the set and shift with the view, so that no validator depends on the same few peers. */
function fanOutOf({ self, count, view }: { readonly self: ValidatorIndex; readonly count: number; readonly view: View }): ValidatorIndex[] {
  const others = count - 1;
  return Array.from({ length: FORWARD_FAN_OUT }, (_, copy) => {
    const distance = 1 + ((view + Math.floor((copy * others) / FORWARD_FAN_OUT)) % others);
    return ValidatorIndex.of((self + distance) % count);
  });
}
