/** Evidence is kept: an honest validator that receives two conflicting vote payloads from their signer stores evidence soon after (R12).
 *  This is required only where the replica had to keep both votes: within the views that it keeps, over a direct link, with valid
 *  signatures, and with no earlier undecodable message from that signer. One piece of evidence per offender is enough. */

import { voteSigningBytes } from "../../types/votes/signing.ts";
import type { SignedVote } from "../../types/votes/vote.ts";
import type { TraceEvent, TraceEventOf, TraceEventType } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { areEvidence } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createProcessing, PROCESSING_EVENTS, SAVES_UNTIL_DONE } from "./processing.ts";
import { createQuorum } from "./quorum.ts";
import { holderOf } from "./sets.ts";
import { reporterOf } from "./violations.ts";

const EVENTS: readonly TraceEventType[] = PROCESSING_EVENTS;

const reportViolation = reporterOf("attribution", "safety");

/** R10: votes are kept for this many views ahead, and views with a TC for as many behind. */
const VIEWS_KEPT = 16;
const VIEWS_MAX = 1_024;

interface Expected {
  readonly offender: number;
  readonly view: number;
  readonly sinceUs: number;
  /** The evidence must be on disk by this write. */
  readonly bySave: number;
}

/** What one validator has received since it started. */
interface Memory {
  /** The first vote of each kind, by signer and view. */
  readonly first: RecentMap<string, readonly SignedVote[]>;
  readonly proven: Set<number>;
  /** Signers whose votes the validator may have discarded. */
  readonly doubtful: Set<number>;
  expected: Expected[];
}

const emptyMemory = (): Memory => ({ first: new RecentMap(VIEWS_MAX), proven: new Set(), doubtful: new Set(), expected: [] });

export function createEvidenceKeptChecker(cluster: CheckedCluster): Checker {
  const { honest, weights, domain, bls, blsPublicKeys } = cluster;
  const processing = createProcessing(createQuorum(weights, cluster.membership?.seats));
  const memories = weights.map(emptyMemory);
  const isSigning = weights.map(() => true);

  function isSigned({ validator, ballot, signature }: SignedVote): boolean {
    const publicKey = blsPublicKeys[holderOf(cluster, validator)];
    return publicKey !== undefined && bls.verify(publicKey, voteSigningBytes(domain, ballot), signature);
  }

  function onDelivered({ atUs, from, to, message }: TraceEventOf<"delivered">): void {
    const memory = memories[to] as Memory;
    if (memory.proven.has(from) || memory.doubtful.has(from)) return;
    if (message.type === "bytes") memory.doubtful.add(from);
    if (message.type !== "vote" || holderOf(cluster, message.vote.validator) !== from) return;
    if (processing.isCrowded(to) || isSigning[from] !== true || isSigning[to] !== true) return void memory.doubtful.add(from);
    const { vote } = message;
    const { kind, view, epoch } = vote.ballot;
    const current = processing.view(to);
    if (epoch !== domain.epoch || current === 0 || view <= processing.finalView(to)) return;
    if (view > current + VIEWS_KEPT || view < current - VIEWS_KEPT) return;
    const name = `${from} ${view}`;
    const earlier = memory.first.get(name) ?? [];
    // FF12: a keep may be dropped unless a fast vote names its block.
    if (kind === "keep" && !earlier.some(({ ballot }) => ballot.kind === "fastVote" && ballot.blockHash === vote.ballot.blockHash)) return;
    if (!earlier.some(({ ballot }) => ballot.kind === kind)) memory.first.set(name, [...earlier, vote]);
    const contradicted = earlier.find(({ ballot }) => areEvidence(ballot, vote.ballot));
    if (contradicted === undefined) return;
    if (!isSigned(vote) || !isSigned(contradicted)) memory.doubtful.add(from);
    else memory.expected.push({ offender: from, view, sinceUs: atUs, bySave: processing.saves(to) + SAVES_UNTIL_DONE });
  }

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    const memory = memories[validator] as Memory;
    for (const evidence of durable.evidence) {
      memory.proven.add(holderOf(cluster, evidence.type === "doubleVote" ? evidence.first.validator : evidence.first.header.proposer));
    }
    if (memory.expected.length === 0) return undefined;
    const due = memory.expected.filter(({ bySave }) => bySave <= processing.saves(validator));
    memory.expected = memory.expected.filter(({ bySave }) => bySave > processing.saves(validator));
    for (const { offender, view, sinceUs } of due) {
      const isKept = view > processing.finalView(validator) && view >= processing.view(validator) - VIEWS_KEPT;
      if (memory.proven.has(offender) || memory.doubtful.has(offender) || !isKept) continue;
      const detail = `Validator ${validator} was handed two contradictory ballots of view ${view} by validator ${offender} at ${Math.round(sinceUs / 1_000)} ms, and has no proof of it on disk.`;
      return reportViolation(atUs, [validator, offender], detail);
    }
    return undefined;
  }

  return {
    invariant: "attribution",
    interests: EVENTS,
    observe(event: TraceEvent) {
      processing.observe(event);
      switch (event.type) {
        case "started":
          memories[event.validator] = emptyMemory();
          isSigning[event.validator] = event.isSigning;
          return undefined;
        case "delivered":
          if (honest.has(event.to) && !honest.has(event.from)) onDelivered(event);
          return undefined;
        case "saved":
          return honest.has(event.validator) ? onSaved(event) : undefined;
        default:
          return undefined;
      }
    },
  };
}
