/** Records what this node saw in the latest views: who proposed, when each vote arrived, and who timed out. That explains a slow or
 *  missing height afterwards. It observes the replica's inputs, is bounded, and is not persisted. */

import type { FinalizedBlock, ReplicaInput } from "../../engine/replica/interface.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { BlockHash, Height, Moment, ValidatorIndex, View } from "../../types/ids.ts";
import { namesBlock } from "../../types/votes/skip.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { Certificate, SignedVote, VoteKind } from "../../types/votes/vote.ts";

/** Times are milliseconds of the monotonic clock. */
export interface ViewRecord {
  readonly view: View;
  /** When the view's first message arrived, by the monotonic clock and by the wall clock. */
  readonly startMs: number;
  readonly startWallMs: number;
  proposal: { readonly atMs: number; readonly height: Height; readonly leader: ValidatorIndex } | undefined;
  readonly arrivals: Readonly<Record<VoteKind, Map<ValidatorIndex, number>>>;
  /** When complete certificates arrived from other nodes. */
  readonly certificates: Partial<Record<VoteKind, number>>;
  /** Set with the first fast vote, keep or fast QC. */
  fast?: FastRecord;
  /** Set once the view's block is final and executed here. */
  executed:
    | { readonly atMs: number; readonly transactionCount: number; readonly sealedCount: number; readonly isBuilt: boolean }
    | undefined;
}

interface FastRecord {
  /** By validator: the block of the vote in `arrivals`. */
  readonly blocks: Readonly<Record<"fastVote" | "keep", BlockHash[]>>;
  /** Certificates of fast votes from other nodes, each with more signers than the one before. Only their weight tells an FC from a QC. */
  readonly certificates: { readonly atMs: number; readonly signers: readonly number[] }[];
}

export interface ViewLog {
  note(input: ReplicaInput, moment: Moment): void;
  noteExecuted(blocks: readonly Pick<FinalizedBlock, "header" | "receipts" | "built">[], nowMs: number): void;
  /** The views that led to a height, ascending from the one after its parent's view. Undefined if forgotten or never seen. */
  viewsOf(height: Height): readonly ViewRecord[] | undefined;
  readonly latest: ViewRecord | undefined;
  /** The latest `count` observed views that are not below `from`, ascending. */
  latestFrom(from: number, count: number): readonly ViewRecord[];
  /** When this node last executed a block. */
  readonly executedAtMs: number | undefined;
  /** The number of transactions executed since startup, not counting those in bundles. */
  readonly transactionCount: number;
  /** How many of those transactions were sealed. */
  readonly sealedCount: number;
}

/** Covers some minutes under load, and hours on an idle chain. */
const VIEWS_MAX = 4_096;
/** A vote may name any view, so votes further ahead than this are ignored. */
const AHEAD_MAX = 64;
const FAST_CERTIFICATES_MAX = 4;

export function createViewLog(): ViewLog {
  const views = createBoundedMap<View, ViewRecord>(VIEWS_MAX);
  /** From the header of the executed block, or else of the latest proposal. */
  const spans = createBoundedMap<Height, { readonly parentView: View; readonly view: View }>(VIEWS_MAX);
  let executedHeight = 0;
  let latest: ViewRecord | undefined;
  /** The highest view for which a proposal was seen. */
  let led = 0;
  const executed = { transactionCount: 0, sealedCount: 0 };
  let executedAtMs: number | undefined;

  function recordOf(view: View, { nowMs, wallMs }: Moment): ViewRecord | undefined {
    const known = views.get(view);
    if (known !== undefined) return known;
    if (led > 0 && view > led + AHEAD_MAX) return undefined;
    const made: ViewRecord = {
      view,
      startMs: nowMs,
      startWallMs: wallMs,
      proposal: undefined,
      arrivals: { vote: new Map(), commit: new Map(), timeout: new Map(), fastVote: new Map(), keep: new Map() },
      certificates: {},
      executed: undefined,
    };
    views.set(view, made);
    if (latest === undefined || view > latest.view) latest = made;
    return made;
  }

  return {
    note(input, moment) {
      if (input.type === "proposal" || input.type === "signedProposal") {
        const { view, parentView, height, proposer } = input.proposal.header;
        const record = recordOf(view, moment);
        if (record === undefined || record.proposal !== undefined) return;
        record.proposal = { atMs: moment.nowMs, height, leader: proposer };
        if (height > executedHeight) spans.set(height, { parentView, view });
        led = Math.max(led, view);
      } else if (input.type === "vote" || input.type === "signedVote") {
        const record = recordOf(input.vote.ballot.view, moment);
        if (record !== undefined) noteVote(record, input.vote, moment.nowMs);
      } else if (input.type === "certificate") {
        const record = recordOf(input.certificate.ballot.view, moment);
        if (record !== undefined) noteCertificate(record, input.certificate, moment.nowMs);
      }
    },
    noteExecuted(blocks, nowMs) {
      for (const { header, receipts, built } of blocks) {
        const record = views.peek(header.view);
        const { sealedCount } = header;
        if (record !== undefined)
          record.executed = { atMs: nowMs, transactionCount: receipts.length, sealedCount, isBuilt: built !== undefined };
        spans.set(header.height, { parentView: header.parentView, view: header.view });
        executedHeight = Math.max(executedHeight, header.height);
        executedAtMs = nowMs;
        // After a long outage, every proposal is too far ahead of the last one that was seen.
        led = Math.max(led, header.view);
        executed.transactionCount += receipts.length;
        executed.sealedCount += sealedCount;
      }
    },
    viewsOf(height) {
      const span = spans.get(height);
      if (span === undefined) return undefined;
      const found: ViewRecord[] = [];
      for (let view = span.view; view > span.parentView; view = (view - 1) as View) {
        const record = views.get(view);
        if (record === undefined) break;
        found.unshift(record);
      }
      return found.length === 0 ? undefined : found;
    },
    get latest() {
      return latest;
    },
    latestFrom(from, count) {
      const found: ViewRecord[] = [];
      const highest = latest?.view ?? 0;
      for (let view = highest; view >= from && view > highest - VIEWS_MAX && found.length < count; view--) {
        const record = views.peek(view as View);
        if (record !== undefined) found.push(record);
      }
      return found.reverse();
    },
    get transactionCount() {
      return executed.transactionCount;
    },
    get sealedCount() {
      return executed.sealedCount;
    },
    get executedAtMs() {
      return executedAtMs;
    },
  };
}

function noteVote(record: ViewRecord, { ballot, validator }: SignedVote, nowMs: number): void {
  const { blockHash } = ballot;
  // FF16, FF17: a rejection or skip keeps no block.
  const kind = namesBlock(ballot) ? ballot.kind : "timeout";
  if (record.arrivals[kind].has(validator)) return;
  record.arrivals[kind].set(validator, nowMs);
  if (kind === "fastVote" || kind === "keep") fastRecordOf(record).blocks[kind][validator] = blockHash;
}

function noteCertificate(record: ViewRecord, certificate: Certificate, atMs: number): void {
  const { kind } = certificate.ballot;
  record.certificates[kind] ??= atMs;
  if (kind !== "fastVote") return;
  const { certificates } = fastRecordOf(record);
  const signers = Signers.indices(certificate.signers);
  if (signers.length > (certificates.at(-1)?.signers.length ?? 0)) certificates.push({ atMs, signers });
  if (certificates.length > FAST_CERTIFICATES_MAX) certificates.shift();
}

function fastRecordOf(record: ViewRecord): FastRecord {
  record.fast ??= { blocks: { fastVote: [], keep: [] }, certificates: [] };
  return record.fast;
}
