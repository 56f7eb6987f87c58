/** What happened in the latest views, as this node saw it: who proposed, whose votes came when, who gave up. So a slow or missing height can be explained
 *  afterwards. Watches what goes into the machine; bounded, and lost when the node ends. */

import type { FinalizedBlock, ReplicaInput } from "../../engine/replica/interface.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { Height, Moment, ValidatorIndex, View } from "../../types/ids.ts";
import type { VoteKind } from "../../types/votes/vote.ts";

/** Times are milliseconds of the monotonic clock. */
export interface ViewRecord {
  readonly view: View;
  /** When the first message of the view came, and the time of day then. */
  readonly startMs: number;
  readonly startWallMs: number;
  proposal: { readonly atMs: number; readonly height: Height; readonly leader: ValidatorIndex } | undefined;
  readonly arrivals: Readonly<Record<VoteKind, Map<ValidatorIndex, number>>>;
  /** Certificates that came ready from others. */
  readonly certificates: Partial<Record<VoteKind, number>>;
  /** Its block is final and was executed here; undefined: not yet, or never. */
  executed:
    | { readonly atMs: number; readonly transactionCount: number; readonly sealedCount: number; readonly isBuilt: boolean }
    | undefined;
}

export interface ViewLog {
  note(input: ReplicaInput, moment: Moment): void;
  noteExecuted(blocks: readonly Pick<FinalizedBlock, "header" | "receipts" | "built">[], nowMs: number): void;
  /** Ascending, from the one after the block below on; undefined: forgotten, or never seen. */
  viewsOf(height: Height): readonly ViewRecord[] | undefined;
  readonly latest: ViewRecord | undefined;
  /** The latest `count` views that were seen, as far as they are not below `from`; ascending. */
  latestFrom(from: number, count: number): readonly ViewRecord[];
  /** When a block was executed here last. */
  readonly executedAtMs: number | undefined;
  /** In all blocks that were executed since the start, without those of bundles. */
  readonly transactionCount: number;
  /** Of those, in sealed lanes. */
  readonly sealedCount: number;
}

/** Some minutes under load, hours on an idle chain. */
const VIEWS_MAX = 4_096;
/** Votes may name any view; those far ahead are no news. */
const AHEAD_MAX = 64;

export function createViewLog(): ViewLog {
  const views = createBoundedMap<View, ViewRecord>(VIEWS_MAX);
  const viewAt = createBoundedMap<Height, View>(VIEWS_MAX);
  let latest: ViewRecord | undefined;
  /** The newest view that a proposal was seen of. */
  let led = 0;
  const executed = { transactionCount: 0, sealedCount: 0 };
  let executedAtMs: number | undefined;

  function recordOf(view: View, { nowMs, wallMs }: Moment): ViewRecord | undefined {
    const known = views.get(view);
    if (known !== undefined) return known;
    if (led > 0 && view > led + AHEAD_MAX) return undefined;
    const made: ViewRecord = {
      ...{ view, startMs: nowMs, startWallMs: wallMs, proposal: undefined },
      arrivals: { vote: new Map(), commit: new Map(), timeout: new Map() },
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
        const { view, height, proposer } = input.proposal.header;
        const record = recordOf(view, moment);
        if (record === undefined || record.proposal !== undefined) return;
        record.proposal = { atMs: moment.nowMs, height, leader: proposer };
        viewAt.set(height, view);
        led = Math.max(led, view);
      } else if (input.type === "vote" || input.type === "signedVote") {
        const { ballot, validator } = input.vote;
        const arrivals = recordOf(ballot.view, moment)?.arrivals[ballot.kind];
        if (arrivals !== undefined && !arrivals.has(validator)) arrivals.set(validator, moment.nowMs);
      } else if (input.type === "certificate") {
        const { kind, view } = input.certificate.ballot;
        const certificates = recordOf(view, moment)?.certificates;
        if (certificates !== undefined) certificates[kind] ??= moment.nowMs;
      }
    },
    noteExecuted(blocks, nowMs) {
      for (const { header, receipts, built } of blocks) {
        const record = views.peek(header.view);
        const { sealedCount } = header;
        if (record !== undefined)
          record.executed = { atMs: nowMs, transactionCount: receipts.length, sealedCount, isBuilt: built !== undefined };
        executedAtMs = nowMs;
        executed.transactionCount += receipts.length;
        executed.sealedCount += sealedCount;
      }
    },
    viewsOf(height) {
      const last = viewAt.get(height);
      if (last === undefined) return undefined;
      const found: ViewRecord[] = [];
      for (let view = last; ; view = (view - 1) as View) {
        const record = views.get(view);
        if (record === undefined || (record.proposal !== undefined && record.proposal.height < height)) break;
        found.unshift(record);
      }
      return found;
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
