/** Which node works. RS12 one holder. RS13 a holder that cannot vote is replaced. RS14 handover. The lease decides nothing
 *  about safety, so it may rest on clocks and on what nodes say, and none of it is stored. */

import type { Epoch } from "../../types/ids.ts";
import type { HandoverOutcome, NodeReport } from "../../types/signer/messages.ts";

/** RS13: the time for a new holder's links to come up. */
const LEASE_GRACE_MS = 5_000;
/** RS13: each replacement doubles that time, up to 80 s, until a holder has been without a fault for `STEADY_MS`. */
const GRACE_DOUBLINGS_MAX = 4;
const STEADY_MS = 60_000;
/** RS13: how long a holder may lack a quorum. Trying a standby without one can cost this time, so a fault must last as long first. */
const NO_QUORUM_MS = 10_000;
/** RS13, RS14: a standby within so many blocks is in step. The two reports are up to 250 ms apart. */
const IN_STEP_BLOCKS = 64;
const HANDOVER_MS = 5_000;

/** A node with its present connection. */
export interface LinkedNode {
  readonly index: number;
  readonly connection: number;
  /** RS21: it is of release 0.5.0 or earlier. Its `hasQuorum` counts only while it holds the lease, since it omits warm connections. */
  readonly isOlder: boolean;
  /** Undefined until it reports, and again after it has lost the lease. */
  latest: { readonly report: NodeReport; readonly atMs: number } | undefined;
}

export interface Holder {
  readonly node: LinkedNode;
  readonly lease: number;
  readonly sinceMs: number;
  /** When it last could not vote, or else got the lease. */
  faultMs: number;
  /** When its present fault began. */
  faultSinceMs: number | undefined;
  behindSinceMs: number | undefined;
  noQuorumSinceMs: number | undefined;
  /** It reported a quorum when it got the lease, or has since. */
  hasHadQuorum: boolean;
}

export interface Lease {
  readonly leaseMs: number;
  /** By position in the configuration. */
  readonly nodes: (LinkedNode | undefined)[];
  holder: Holder | undefined;
  lastNumber: number;
  /** RS13: the holders in a row that were replaced because they could not vote. */
  replacements: number;
  /** `connection` is that of the command that waits. */
  handover: { readonly connection: number; readonly to: number; readonly untilMs: number } | undefined;
}

export function noteReport({ holder }: Lease, node: LinkedNode, latest: NonNullable<LinkedNode["latest"]>): void {
  if (holder?.node === node) {
    if (latest.report.finalHeight !== node.latest?.report.finalHeight) holder.behindSinceMs = undefined;
    holder.noQuorumSinceMs = latest.report.hasQuorum ? undefined : (holder.noQuorumSinceMs ?? latest.atMs);
    holder.hasHadQuorum ||= latest.report.hasQuorum;
  }
  node.latest = latest;
}

/** The former holder has to report again before it gets a new lease. So a standby comes first, and a node whose votes are refused
 *  does not get one lease after the other without a pause. */
export function endLease(lease: Lease): void {
  if (lease.holder !== undefined) lease.holder.node.latest = undefined;
  lease.holder = undefined;
}

/** RS12, RS13: true if the holder is silent, or cannot vote while a standby may take over. The caller must then end the lease. */
export function isLeaseOver(lease: Lease, holder: Holder, nowMs: number): boolean {
  const own = reportOf(lease, holder.node, nowMs);
  if (own === undefined) return true;
  const isBehind = standbysOf(lease, nowMs).some((standby) => standby.report.finalHeight > own.finalHeight);
  holder.behindSinceMs = isBehind ? (holder.behindSinceMs ?? nowMs) : undefined;
  const isCutOff = nowMs - (holder.behindSinceMs ?? nowMs) >= lease.leaseMs || nowMs - (holder.noQuorumSinceMs ?? nowMs) >= NO_QUORUM_MS;
  const hasFault = isCutOff || !own.canWork;
  holder.faultSinceMs = hasFault ? (holder.faultSinceMs ?? nowMs) : undefined;
  if (hasFault) holder.faultMs = nowMs;
  if (nowMs - holder.faultMs >= STEADY_MS) lease.replacements = 0;
  const successor = hasFault ? nextHolder(lease, nowMs) : undefined;
  if (successor === undefined) return false;
  // The back-off is for faults that both nodes may share, and this one is the holder's own.
  const isWorseLinked = !holder.hasHadQuorum && successor.report.hasQuorum;
  const graceMs = LEASE_GRACE_MS * 2 ** Math.min(lease.replacements, isWorseLinked ? 1 : GRACE_DOUBLINGS_MAX);
  // A later holder may only be catching up with what it has missed during the takeover.
  const isUnfitFromStart = !own.canWork && holder.lease === 1;
  const isReplaced = nowMs - holder.sinceMs >= graceMs || isUnfitFromStart;
  if (isReplaced) lease.replacements += 1;
  return isReplaced;
}

/** RS12: makes the best node the holder. One that is in a later epoch than `epoch` has to show the proofs first. */
export function grantLease(lease: Lease, { epoch, nowMs }: { readonly epoch: Epoch; readonly nowMs: number }): Holder | undefined {
  const chosen = nextHolder(lease, nowMs);
  if (chosen === undefined || chosen.report.epoch > epoch) return undefined;
  lease.lastNumber += 1;
  lease.holder = {
    node: chosen.node,
    lease: lease.lastNumber,
    sinceMs: nowMs,
    faultMs: nowMs,
    faultSinceMs: undefined,
    behindSinceMs: undefined,
    noQuorumSinceMs: undefined,
    hasHadQuorum: chosen.report.hasQuorum,
  };
  return lease.holder;
}

/** RS14: returns the holder, who is then asked to release, or why there is no handover. */
export function beginHandover(
  lease: Lease,
  { node, connection, nowMs }: { readonly node: number; readonly connection: number; readonly nowMs: number },
): Holder | HandoverOutcome {
  const { holder } = lease;
  if (holder?.node.index !== node) return "notHolder";
  if (!lease.nodes.some((other) => other !== holder.node && reportOf(lease, other, nowMs) !== undefined)) return "noStandby";
  const standby = nextHolder(lease, nowMs);
  if (standby === undefined) return "standbyBehind";
  lease.handover = { connection, to: standby.node.index, untilMs: nowMs + HANDOVER_MS };
  return holder;
}

interface Candidate {
  readonly node: LinkedNode;
  readonly report: NodeReport;
}

/** Undefined unless the node has reported within `leaseMs`. */
function reportOf({ leaseMs }: Lease, node: LinkedNode | undefined, nowMs: number): NodeReport | undefined {
  return node?.latest !== undefined && nowMs - node.latest.atMs < leaseMs ? node.latest.report : undefined;
}

/** RS12, RS13, RS14: the node that may get the lease now. Any that can work may get a free lease, but a holder gives way only to one
 *  that is in step, and not linked worse than itself. */
function nextHolder(lease: Lease, nowMs: number): Candidate | undefined {
  const { holder } = lease;
  const standbys = standbysOf(lease, nowMs);
  const own = holder?.node.latest?.report;
  if (own === undefined) return standbys[0];
  // A standby without warm connections may reach its quorum only as the holder.
  const isFaultLasting = nowMs - (holder?.faultSinceMs ?? nowMs) >= NO_QUORUM_MS;
  const needsQuorum = own.hasQuorum && !isFaultLasting;
  return standbys.find((standby) => isInStep(standby, own.finalHeight) && (mayHaveQuorum(standby) || !needsQuorum));
}

const isInStep = ({ report }: Candidate, height: number): boolean => report.finalHeight + IN_STEP_BLOCKS >= height;

const mayHaveQuorum = ({ node, report }: Candidate): boolean => report.hasQuorum || node.isOlder;

/** The nodes without the lease that can work, the best first. The sort is stable, so the first in the configuration wins a tie. */
function standbysOf(lease: Lease, nowMs: number): Candidate[] {
  const standbys = lease.nodes.flatMap((node) => {
    const report = reportOf(lease, node, nowMs);
    if (node === undefined || report === undefined || node === lease.holder?.node) return [];
    return report.canWork || lease.nodes.length === 1 ? [{ node, report }] : [];
  });
  const isAskedFor = ({ node }: Candidate): boolean => node.index === lease.handover?.to;
  const highest = Math.max(...standbys.map(({ report }) => report.finalHeight));
  return standbys.sort(
    (left, right) =>
      Number(isInStep(right, highest)) - Number(isInStep(left, highest)) ||
      Number(mayHaveQuorum(right)) - Number(mayHaveQuorum(left)) ||
      Number(isAskedFor(right)) - Number(isAskedFor(left)) ||
      right.report.finalHeight - left.report.finalHeight,
  );
}
