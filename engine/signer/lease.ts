/** Which node works. RS12 one holder. RS13 a holder that reports a fault is replaced. RS14 handover. The lease decides nothing
 *  about safety, so it may rest on clocks and on what nodes say, and none of it is stored. */

import type { Epoch } from "../../types/ids.ts";
import type { HandoverOutcome, NodeReport } from "../../types/signer/messages.ts";

/** A fault that both nodes share may end first for the standby, and a dial is repeated only every 5 s. So after a fault that has moved
 *  the lease, or has found no standby, no fault moves it for this time (RS13). */
const FAULT_PAUSE_MS = 10_000;
/** RS13, RS14: a standby within so many blocks is in step. The two reports are up to 250 ms apart. */
const IN_STEP_BLOCKS = 64;
const HANDOVER_MS = 5_000;

/** A node with its present connection. */
export interface LinkedNode {
  readonly index: number;
  readonly connection: number;
  /** Undefined until it reports, and again after it has lost the lease. */
  latest: { readonly report: NodeReport; readonly atMs: number } | undefined;
}

export interface Holder {
  readonly node: LinkedNode;
  readonly lease: number;
}

export interface Lease {
  readonly leaseMs: number;
  /** By position in the configuration. */
  readonly nodes: (LinkedNode | undefined)[];
  holder: Holder | undefined;
  lastNumber: number;
  /** RS13: no reported fault moves the lease before this time. */
  pausedUntilMs: number;
  /** `connection` is that of the command that waits. */
  handover: { readonly connection: number; readonly to: number; readonly untilMs: number } | undefined;
}

/** The former holder has to report again before it gets a new lease. So a standby comes first, and a node whose votes are refused
 *  does not get one lease after the other without a pause. */
export function endLease(lease: Lease): void {
  if (lease.holder !== undefined) lease.holder.node.latest = undefined;
  lease.holder = undefined;
}

/** RS12, RS13: true if the holder is silent, or reports a fault while a standby may take over. The caller must then end the lease. */
export function isLeaseOver(lease: Lease, holder: Holder, nowMs: number): boolean {
  const own = reportOf(lease, holder.node, nowMs);
  if (own === undefined) return true;
  if (own.canWork) return false;
  const hasSuccessor = nextHolder(lease, nowMs) !== undefined;
  if (hasSuccessor && nowMs < lease.pausedUntilMs) return false;
  lease.pausedUntilMs = nowMs + FAULT_PAUSE_MS;
  return hasSuccessor;
}

/** RS12: makes the best node the holder. One that is in a later epoch than `epoch` has to show the proofs first. */
export function grantLease(lease: Lease, { epoch, nowMs }: { readonly epoch: Epoch; readonly nowMs: number }): Holder | undefined {
  const chosen = nextHolder(lease, nowMs);
  if (chosen === undefined || chosen.report.epoch > epoch) return undefined;
  lease.lastNumber += 1;
  lease.holder = { node: chosen.node, lease: lease.lastNumber };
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
  const standbys = standbysOf(lease, nowMs);
  const own = lease.holder?.node.latest?.report;
  if (own === undefined) return standbys[0];
  return standbys.find((standby) => isInStep(standby, own.finalHeight) && (standby.report.hasQuorum || !own.hasQuorum));
}

const isInStep = ({ report }: Candidate, height: number): boolean => report.finalHeight + IN_STEP_BLOCKS >= height;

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
      Number(right.report.hasQuorum) - Number(left.report.hasQuorum) ||
      Number(isAskedFor(right)) - Number(isAskedFor(left)) ||
      right.report.finalHeight - left.report.finalHeight,
  );
}
