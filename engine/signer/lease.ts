/** Which node works. RS12 one holder. RS13 a holder that cannot vote is replaced. RS14 handover. The lease decides nothing
 *  about safety, so it may rest on clocks and on what nodes say, and none of it is stored. */

import type { Epoch } from "../../types/ids.ts";
import type { HandoverOutcome, NodeReport } from "../../types/signer/messages.ts";

/** RS13: the time for a new holder's links to come up. */
const LEASE_GRACE_MS = 5_000;
/** RS13: each replacement doubles that time, up to 80 s, until a holder has been without a fault for `STEADY_MS`. */
const GRACE_DOUBLINGS_MAX = 4;
const STEADY_MS = 60_000;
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
  behindSinceMs: number | undefined;
  noQuorumSinceMs: number | undefined;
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
  }
  node.latest = latest;
}

/** The former holder has to report again before it gets a new lease. So a standby comes first, and a node whose votes are refused
 *  does not get one lease after the other without a pause. */
export function endLease(lease: Lease): void {
  if (lease.holder !== undefined) lease.holder.node.latest = undefined;
  lease.holder = undefined;
}

/** RS12, RS13: true if the holder is silent, or cannot vote while a standby can work. The caller must then end the lease. */
export function isLeaseOver(lease: Lease, holder: Holder, nowMs: number): boolean {
  const own = reportOf(lease, holder.node, nowMs);
  if (own === undefined) return true;
  const standby = bestNode(lease, { nowMs, except: holder.node });
  const isBehind = standby !== undefined && standby.report.finalHeight > own.finalHeight;
  holder.behindSinceMs = isBehind ? (holder.behindSinceMs ?? nowMs) : undefined;
  const isCutOff = nowMs - (holder.behindSinceMs ?? nowMs) >= lease.leaseMs || nowMs - (holder.noQuorumSinceMs ?? nowMs) >= NO_QUORUM_MS;
  if (isCutOff || !own.canWork) holder.faultMs = nowMs;
  if (nowMs - holder.faultMs >= STEADY_MS) lease.replacements = 0;
  const graceMs = LEASE_GRACE_MS * 2 ** Math.min(lease.replacements, GRACE_DOUBLINGS_MAX);
  // A later holder may only be catching up with what it has missed during the takeover.
  const isUnfitFromStart = !own.canWork && holder.lease === 1;
  if (standby === undefined || (nowMs - holder.sinceMs < graceMs && !isUnfitFromStart)) return false;
  const isReplaced = (isCutOff || !own.canWork) && isInStep(standby.report, own.finalHeight);
  if (isReplaced) lease.replacements += 1;
  return isReplaced;
}

/** RS12: makes the best node the holder. One that is in a later epoch than `epoch` has to show the proofs first. */
export function grantLease(lease: Lease, { epoch, nowMs }: { readonly epoch: Epoch; readonly nowMs: number }): Holder | undefined {
  const chosen = workingNodes(lease, nowMs).find(({ node }) => node.index === lease.handover?.to) ?? bestNode(lease, { nowMs });
  if (chosen === undefined || chosen.report.epoch > epoch) return undefined;
  lease.lastNumber += 1;
  lease.holder = {
    node: chosen.node,
    lease: lease.lastNumber,
    sinceMs: nowMs,
    faultMs: nowMs,
    behindSinceMs: undefined,
    noQuorumSinceMs: undefined,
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
  // If the holder reaches no quorum either, a handover loses nothing.
  const needsQuorum = holder.node.latest?.report.hasQuorum !== false;
  const standby = bestNode(lease, { nowMs, except: holder.node, needsQuorum });
  const ownHeight = holder.node.latest?.report.finalHeight ?? 0;
  if (standby === undefined || !isInStep(standby.report, ownHeight)) return "standbyBehind";
  lease.handover = { connection, to: standby.node.index, untilMs: nowMs + HANDOVER_MS };
  return holder;
}

const isInStep = (standby: NodeReport, holderHeight: number): boolean => standby.finalHeight + IN_STEP_BLOCKS >= holderHeight;

interface Candidate {
  readonly node: LinkedNode;
  readonly report: NodeReport;
}

/** Undefined unless the node has reported within `leaseMs`. */
function reportOf({ leaseMs }: Lease, node: LinkedNode | undefined, nowMs: number): NodeReport | undefined {
  return node?.latest !== undefined && nowMs - node.latest.atMs < leaseMs ? node.latest.report : undefined;
}

function workingNodes(lease: Lease, nowMs: number): Candidate[] {
  return lease.nodes.flatMap((node) => {
    const report = reportOf(lease, node, nowMs);
    return node !== undefined && report !== undefined && (report.canWork || lease.nodes.length === 1) ? [{ node, report }] : [];
  });
}

/** The sort is stable, so the first in the configuration wins a tie. */
function bestNode(
  lease: Lease,
  { nowMs, except, needsQuorum = false }: { readonly nowMs: number; readonly except?: LinkedNode; readonly needsQuorum?: boolean },
): Candidate | undefined {
  const others = workingNodes(lease, nowMs).filter(
    ({ node, report }) => node !== except && (report.hasQuorum || node.isOlder || !needsQuorum),
  );
  return others.sort((left, right) => right.report.finalHeight - left.report.finalHeight)[0];
}
