/** `expectLease`: each cause of RS12 to RS14 moves the lease to a ready standby within its time, and nothing else moves it. A fault that
 *  the holder reports does not move it to a standby with a fault, nor during the pause of RS13. The times are the manual's. */

import type { Scenario } from "../scenario/manifest.ts";
import { nodesOfValidator, validatorOfNode } from "../scenario/signer_plan.ts";
import type { TraceEventOf } from "../trace/events.ts";
import type { NodeFault, NodeHealth } from "../trace/signer_events.ts";
import type { Checker, Violation } from "./checker.ts";
import { milliseconds, reporterOf } from "./violations.ts";

export type LeaseCause = Exclude<NodeFault, "unconnected"> | "handover";

interface Rule {
  /** It must not move the lease sooner. */
  readonly minMs: number;
  readonly maxMs: number;
  /** The holder reports it, so the lease ends only if a standby takes it. */
  readonly isReported?: true;
  /** The standby must reach a quorum, and not just some validator. */
  readonly needsQuorum?: true;
}

export const LEASE_CAUSES: Readonly<Record<LeaseCause, Rule>> = {
  handover: { minMs: 0, maxMs: 2_000, needsQuorum: true },
  gone: { minMs: 0, maxMs: 1_000 },
  frozen: { minMs: 800, maxMs: 2_000 },
  noSigner: { minMs: 0, maxMs: 2_000 },
  hungWrite: { minMs: 1_400, maxMs: 2_000, isReported: true, needsQuorum: true },
  hungWorker: { minMs: 1_400, maxMs: 2_000, isReported: true, needsQuorum: true },
  hungLedger: { minMs: 9_900, maxMs: 11_000, isReported: true, needsQuorum: true },
  diverged: { minMs: 0, maxMs: 1_000, isReported: true, needsQuorum: true },
  noLink: { minMs: 1_400, maxMs: 2_000, isReported: true },
  noFirstLink: { minMs: 19_500, maxMs: 21_000, isReported: true },
};

const PAUSE_US = 10_000_000;
/** A change reaches the signer within two reports. */
const REPORTS_US = 750_000;
const NEVER = Number.NEGATIVE_INFINITY;

const reportViolation = reporterOf("progress", "liveness");

interface Node {
  readonly node: number;
  faults: NodeHealth["faults"];
  /** When its faults last changed. */
  changedUs: number;
  /** When it was last unable to report. */
  silentUs: number;
  /** Since when it has followed without a fault, and since when it has also reached a quorum. */
  wellSinceUs: number | undefined;
  readySinceUs: number | undefined;
}

interface Tenure {
  readonly holder: Node;
  readonly standby: Node;
  readonly sinceUs: number;
  /** Something has happened that ends a lease whatever the standby does. */
  mayEnd: boolean;
  /** The last time at which the holder may have reported a fault. */
  reportedUs: number;
  /** The time of a handover that has to succeed. */
  handoverUs: number | undefined;
}

export function createLeaseChecker(scenario: Scenario): Checker {
  const leases = new Map(scenario.signers?.validators.map((validator) => [validator, new CheckedLease(scenario, validator)]));
  const advance = (atUs: number): Violation | undefined => [...leases.values()].flatMap((lease) => lease.advance(atUs) ?? [])[0];
  return {
    invariant: "progress",
    interests: ["signer", "stopped", "halted"],
    observesBuilders: true,
    observe(event) {
      const late = advance(event.atUs);
      if (event.type === "signer") return late ?? leases.get(event.validator)?.observe(event);
      if (event.type === "stopped" || event.type === "halted")
        leases.get(validatorOfNode(scenario, event.validator) ?? -1)?.noteStop(event.validator);
      return late;
    },
    finish: advance,
  };
}

class CheckedLease {
  readonly #validator: number;
  readonly #nodes: readonly Node[];
  #tenure: Tenure | undefined;
  /** The pause of RS13 ends between these times. */
  #pauseMinUs = NEVER;
  #pauseMaxUs = NEVER;

  constructor(scenario: Scenario, validator: number) {
    const unknown = { faults: {}, changedUs: 0, silentUs: 0, wellSinceUs: undefined, readySinceUs: undefined };
    this.#validator = validator;
    this.#nodes = nodesOfValidator(scenario, validator).map((node) => ({ node, ...unknown }));
  }

  /** Accounts for the time up to `atUs`, in which nothing has changed. Returns a move that is overdue. */
  advance(atUs: number): Violation | undefined {
    for (const node of this.#nodes)
      if ((node.faults.gone ?? node.faults.frozen ?? node.faults.noSigner) !== undefined) node.silentUs = atUs;
    const tenure = this.#tenure;
    if (tenure === undefined) return undefined;
    const { holder, standby } = tenure;
    if (hasReportedFault(holder, tenure, atUs) && hasReportedFault(standby, tenure, atUs)) this.#pauseMinUs = atUs + PAUSE_US - REPORTS_US;
    for (const [cause, sinceUs] of causesOf({ ...holder.faults, handover: tenure.handoverUs })) {
      const { minMs, maxMs, isReported, needsQuorum } = LEASE_CAUSES[cause];
      if (atUs < sinceUs + minMs * 1_000) continue;
      const knownReadyUs = ((needsQuorum ? standby.readySinceUs : standby.wellSinceUs) ?? atUs) + REPORTS_US;
      if (isReported) tenure.reportedUs = atUs;
      else tenure.mayEnd = true;
      if (isReported && sinceUs + minMs * 1_000 <= knownReadyUs) this.#extendPause(Math.min(atUs, knownReadyUs));
      const knownUs = Math.max(knownReadyUs, Math.max(holder.changedUs, isReported ? holder.silentUs : NEVER, tenure.sinceUs) + REPORTS_US);
      const dueUs = Math.max(sinceUs + maxMs * 1_000, knownUs, isReported ? this.#pauseMaxUs : NEVER);
      if (atUs <= dueUs) continue;
      const what = `Node ${holder.node} kept the lease beyond ${milliseconds(dueUs)}, despite ${cause} since ${milliseconds(sinceUs)}`;
      return reportViolation(atUs, [this.#validator], `${what}, and although node ${standby.node} was ready.`);
    }
    return undefined;
  }

  noteStop(node: number): void {
    if (this.#tenure?.holder.node === node) this.#tenure.mayEnd = true;
  }

  observe({ node: index, what, atUs }: TraceEventOf<"signer">): Violation | undefined {
    const node = this.#nodes.find((each) => each.node === index) as Node;
    if (what.type === "granted") return this.#onGrant(node, atUs);
    if (what.type === "health") this.#onHealth(node, what, atUs);
    if (what.type === "fault" && what.fault === "handover") this.#onHandover(node, atUs);
    if (what.type === "died") {
      this.#tenure = undefined;
      this.#pauseMinUs = NEVER;
    }
    return undefined;
  }

  #onHealth(node: Node, { faults, isFollowing, hasQuorum }: NodeHealth, atUs: number): void {
    const isWell = isFollowing && Object.keys(faults).length === 0;
    if (JSON.stringify(faults) !== JSON.stringify(node.faults)) node.changedUs = atUs;
    node.faults = faults;
    node.wellSinceUs = isWell ? (node.wellSinceUs ?? atUs) : undefined;
    node.readySinceUs = isWell && hasQuorum ? (node.readySinceUs ?? atUs) : undefined;
    const tenure = this.#tenure;
    if (tenure === undefined) return;
    if (!isWell) tenure.handoverUs = undefined;
    if (node === tenure.standby && node.readySinceUs === undefined && atUs - tenure.reportedUs <= REPORTS_US) this.#extendPause(atUs);
  }

  #onHandover(node: Node, atUs: number): void {
    const tenure = this.#tenure;
    if (tenure?.holder !== node || hasReportedFault(tenure.standby, tenure, atUs)) return;
    tenure.mayEnd = true;
    const isReady = (tenure.standby.readySinceUs ?? atUs) + REPORTS_US < atUs;
    if (isReady && node.wellSinceUs !== undefined) tenure.handoverUs ??= atUs;
  }

  #onGrant(holder: Node, atUs: number): Violation | undefined {
    const before = this.#tenure;
    const standby = this.#nodes.find((node) => node !== holder) as Node;
    this.#tenure = { holder, standby, sinceUs: atUs, mayEnd: false, reportedUs: NEVER, handoverUs: undefined };
    if (before === undefined) return undefined;
    const hasReported = atUs - before.reportedUs <= REPORTS_US;
    if (hasReported) this.#extendPause(atUs);
    if (before.mayEnd) return undefined;
    const moved = (why: string): Violation =>
      reportViolation(atUs, [this.#validator], `The lease went from node ${before.holder.node} to node ${holder.node} ${why}.`);
    if (!hasReported) return moved("without a listed cause");
    if (hasReportedFault(holder, before, atUs)) return moved(`although that has ${Object.keys(holder.faults).join(" and ")}`);
    if (atUs < this.#pauseMinUs) return moved("within 10 s of another such move, or of a fault of both nodes");
    this.#pauseMinUs = atUs + PAUSE_US - REPORTS_US;
    return undefined;
  }

  #extendPause(fromUs: number): void {
    this.#pauseMaxUs = Math.max(this.#pauseMaxUs, fromUs + PAUSE_US + REPORTS_US);
  }
}

function causesOf(times: Readonly<Partial<Record<LeaseCause, number | undefined>>>): readonly (readonly [LeaseCause, number])[] {
  return (Object.keys(LEASE_CAUSES) as LeaseCause[]).flatMap((cause) =>
    times[cause] === undefined ? [] : [[cause, times[cause]] as const],
  );
}

/** True if the node's last report must have shown a fault. */
function hasReportedFault({ faults, changedUs, silentUs, node }: Node, tenure: Tenure, atUs: number): boolean {
  if (atUs < Math.max(changedUs, silentUs, tenure.sinceUs) + REPORTS_US) return false;
  if (faults.unconnected !== undefined && node !== tenure.holder.node) return true;
  return causesOf(faults).some(([cause, sinceUs]) => LEASE_CAUSES[cause].isReported && atUs >= sinceUs + LEASE_CAUSES[cause].maxMs * 1_000);
}
