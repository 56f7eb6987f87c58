/** Counts from a run's trace events how often it reaches each point of coverage_points.ts. It checks nothing, and keeps only a few numbers
 *  per validator and view. */

import { unreachable } from "../../types/assert.ts";
import { INLINE_TIMEOUT_CERTIFICATES_MAX } from "../../types/limits.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import { createBuilderCoverage } from "./coverage_builders.ts";
import { createFastCoverage } from "./coverage_fast.ts";
import { COVERAGE_POINTS, type CoveragePoint, FAST_DESCRIPTIONS } from "./coverage_points.ts";
import { createSealingCoverage } from "./coverage_sealing.ts";
import { type Count, createValidatorCoverage, type ValidatorCoverage } from "./coverage_validator.ts";
import { isOfBuilders, type TraceEvent, type TraceEventOf } from "./events.ts";
import { RecentMap } from "./recent_map.ts";
import { isVote } from "./vote_kinds.ts";

export { COVERAGE_POINTS, type CoveragePoint } from "./coverage_points.ts";

export interface Coverage {
  observe(event: TraceEvent): void;
  /** Every point, in the order of COVERAGE_POINTS. */
  counts(): ReadonlyMap<CoveragePoint, number>;
}

/** What the validators together did in one view. */
interface ViewSeen {
  hasQc: boolean;
  hasTc: boolean;
  hasCc: boolean;
  hasTimeout: boolean;
  hasCommit: boolean;
  hasCommitResent: boolean;
  isMixedCounted: boolean;
}

const VIEWS_KEPT = 2_048;

/** Nodes from `validatorCount` on are builders. */
export function createCoverage(validatorCount: number): Coverage {
  const totals = new Map<CoveragePoint, number>(COVERAGE_POINTS.map(({ point }) => [point, 0]));
  const count: Count = (point) => totals.set(point, (totals.get(point) ?? 0) + 1);
  const validators = new Map<number, ValidatorCoverage>();
  const views = new RecentMap<number, ViewSeen>(VIEWS_KEPT);
  const down = new Set<number>();
  const lastOnLink = new Map<number, number>();
  const cluster: ClusterSeen = { count, views, down, lastOnLink, size: 1 };
  const validatorOf = (index: number): ValidatorCoverage => {
    const known = validators.get(index);
    if (known !== undefined) return known;
    const created = createValidatorCoverage(index, count);
    validators.set(index, created);
    return created;
  };
  const observeBuilders = createBuilderCoverage(count, validatorCount);
  const observeSealing = createSealingCoverage(count);
  const observeFast = createFastCoverage(count);
  return {
    observe(event) {
      observeBuilders(event);
      if (isOfBuilders(event, validatorCount)) return;
      observeSealing(event);
      observeFast(event);
      switch (event.type) {
        case "sent":
          return onSent(cluster, event);
        case "phase":
        case "submitted":
        case "answered":
          return;
        case "fault":
          if (event.fault.action.type === "pause" && event.edge === "end") validatorOf(event.fault.action.validator).resumed();
          return;
        case "delivered":
          onDelivered(cluster, event);
          return validatorOf(event.to).delivered(event);
        default:
          onClusterEvent(cluster, event);
          return validatorOf(event.validator).observe(event);
      }
    },
    counts: () => new Map(totals),
  };
}

/** Adds up runs. */
export function mergeCoverage(
  left: ReadonlyMap<CoveragePoint, number>,
  right: ReadonlyMap<CoveragePoint, number>,
): ReadonlyMap<CoveragePoint, number> {
  return new Map(COVERAGE_POINTS.map(({ point }) => [point, (left.get(point) ?? 0) + (right.get(point) ?? 0)]));
}

/** The points that were never reached. Those of fast finality count only if it was on in some run. */
export function unreachedIn(counts: ReadonlyMap<CoveragePoint, number>): typeof COVERAGE_POINTS {
  const isFast = (counts.get("fastVoteSigned") ?? 0) > 0;
  return COVERAGE_POINTS.filter(({ point }) => (counts.get(point) ?? 0) === 0 && (isFast || !(point in FAST_DESCRIPTIONS)));
}

/** The points that were never reached, for people: one line each; empty when there are none. */
export function describeUnreached(counts: ReadonlyMap<CoveragePoint, number>): string {
  return unreachedIn(counts)
    .map(({ point, description }) => `never reached: ${point} (${description})\n`)
    .join("");
}

interface ClusterSeen {
  readonly count: Count;
  readonly views: RecentMap<number, ViewSeen>;
  readonly down: Set<number>;
  /** The latest view of which a proposal arrived, by link. */
  readonly lastOnLink: Map<number, number>;
  /** The validator count as seen in messages; the first broadcast reveals all of them. */
  size: number;
}

function onSent(cluster: ClusterSeen, event: TraceEventOf<"sent">): void {
  if (event.to >= cluster.size) cluster.size = event.to + 1;
  if (event.from >= cluster.size) cluster.size = event.from + 1;
  if (event.delaysUs.length === 1) return;
  cluster.count(event.delaysUs.length === 0 ? "messageLost" : "messageDuplicated");
}

function onDelivered(cluster: ClusterSeen, { from, to, kind, view, nth, message }: TraceEventOf<"delivered">): void {
  if (kind === "response" && message.type === "response") return onResponse(cluster.count, message.response);
  if (kind !== "proposal" || nth !== 0) return;
  // A leader first sends its proposals in view order, so an older view that arrives later was overtaken.
  const link = from * 64 + to;
  const last = cluster.lastOnLink.get(link) ?? 0;
  if (view < last) cluster.count("messageOvertaken");
  else cluster.lastOnLink.set(link, view);
}

function onResponse(count: Count, response: SyncResponse): void {
  switch (response.type) {
    case "status":
      return;
    case "headers":
      if (response.headers.length > 0) count(response.certificate === undefined ? "headersByHash" : "headersWithProof");
      return;
    case "blocks":
      if (response.blocks.length > 0) count("blocksByHash");
      return;
    case "snapshot":
    case "parts":
    case "keygen":
      return;
    case "block":
      if (response.block !== undefined) count("blockByHash");
      return;
    case "boundaries":
      return;
    case "timeoutCertificates":
      if (response.certificates.length > 0) count("timeoutCertificatesByRange");
      return;
    case "transactions":
      if (response.transactions.length > 0) count("bodyByHash");
      return;
    default:
      return unreachable(response);
  }
}

type OfOneValidator = Parameters<ValidatorCoverage["observe"]>[0];

function onClusterEvent(cluster: ClusterSeen, event: OfOneValidator): void {
  switch (event.type) {
    case "started":
      return void cluster.down.delete(event.validator);
    case "stopped":
      return void cluster.down.add(event.validator);
    case "certificate":
      return onCertificate(cluster, event);
    case "signedVote":
      return onVote(cluster, event);
    case "signedProposal": {
      const { view, parentView } = event.proposal.header;
      if (view - parentView - 1 > INLINE_TIMEOUT_CERTIFICATES_MAX) cluster.count("proposalSkippedMoreThan16Views");
      return;
    }
    case "enteredView":
      if (event.by !== "start" && event.leader !== event.view % cluster.size) cluster.count("leaderPaused");
      return;
    case "finalized":
      if (cluster.down.size > 0) cluster.count("finalWhileOneIsDown");
      return;
    case "evidence":
      return cluster.count(evidencePoint(event.evidence));
    default:
      return;
  }
}

function seenIn(cluster: ClusterSeen, view: number): ViewSeen {
  const known = cluster.views.get(view);
  if (known !== undefined) return known;
  const seen: ViewSeen = {
    hasQc: false,
    hasTc: false,
    hasCc: false,
    hasTimeout: false,
    hasCommit: false,
    hasCommitResent: false,
    isMixedCounted: false,
  };
  cluster.views.set(view, seen);
  return seen;
}

function onCertificate(cluster: ClusterSeen, { certificate }: TraceEventOf<"certificate">): void {
  const { kind, view } = certificate.ballot;
  const seen = seenIn(cluster, view);
  const hadBoth = seen.hasQc && seen.hasTc;
  if (isVote(kind)) seen.hasQc = true;
  if (kind === "timeout") seen.hasTc = true;
  if (!hadBoth && seen.hasQc && seen.hasTc) cluster.count("qcAndTcOfOneView");
  if (kind !== "commit" || seen.hasCc) return;
  seen.hasCc = true;
  if (seen.hasCommitResent) cluster.count("ccOnlyByResend");
}

function onVote(cluster: ClusterSeen, { vote, isResend }: TraceEventOf<"signedVote">): void {
  const { kind, view } = vote.ballot;
  const seen = seenIn(cluster, view);
  if (kind === "timeout") seen.hasTimeout = true;
  if (kind === "commit") seen.hasCommit = true;
  if (kind === "commit" && isResend && !seen.hasCc) seen.hasCommitResent = true;
  if (!seen.hasTimeout || !seen.hasCommit || seen.isMixedCounted) return;
  seen.isMixedCounted = true;
  cluster.count("commitAndTimeoutInOneView");
}

function evidencePoint(evidence: Evidence): CoveragePoint {
  if (evidence.type === "doubleProposal") return "doubleProposalEvidence";
  const kinds = [evidence.first.ballot.kind, evidence.second.ballot.kind];
  if (kinds.includes("keep")) return "commitAndKeepEvidence";
  if (!kinds.includes("timeout")) return "doubleVoteEvidence";
  return kinds.includes("commit") ? "commitAndTimeoutEvidence" : "fastVoteAndTimeoutEvidence";
}
