/** The safety records, which say what we signed in each view. Every change is persisted before the signature that it covers. A record only
 *  grows, and is pruned only when its view is final. Records of other epochs are ignored (R9, R13). */

import { assert } from "../types/assert.ts";
import { type BlockHash, type Epoch, type View, ZERO_HASH } from "../types/ids.ts";
import { emptySafetyRecord, type SafetyRecord } from "../types/votes/safety_record.ts";
import type { VotePayload } from "../types/votes/vote.ts";
import { voteOf } from "./safety_rules.ts";

export interface Records {
  /** The record of a view above the last final one; empty when nothing happened there. */
  get(view: View): SafetyRecord;
  /** Adds to the record of `view` and returns it whole, to be persisted. Asserts that nothing is taken back. */
  add(view: View, gain: RecordGain): SafetyRecord;
  /** True if the records show that we signed this payload. Only meaningful above the last final view. */
  hasSigned(payload: VotePayload): boolean;
  /** All records, ascending by view. */
  all(): readonly SafetyRecord[];
  prune(finalView: View): void;
}

export type RecordGain = Partial<Omit<SafetyRecord, "epoch" | "view">>;

/** Starts from what storage held: any number of records per view, in any order; those of one view are merged. */
export function createRecords(options: {
  readonly epoch: Epoch;
  readonly finalView: View;
  readonly recovered: readonly SafetyRecord[];
}): Records {
  const { epoch } = options;
  const byView = new Map<View, SafetyRecord>();
  for (const record of options.recovered) {
    if (record.epoch !== epoch || record.view <= options.finalView) continue;
    const known = byView.get(record.view);
    byView.set(record.view, known === undefined ? record : merge(known, record));
  }

  function get(view: View): SafetyRecord {
    return byView.get(view) ?? emptySafetyRecord(epoch, view);
  }

  return {
    get,
    add(view, gain) {
      const record = merge(get(view), { ...emptySafetyRecord(epoch, view), ...gain });
      byView.set(view, record);
      return record;
    },
    hasSigned(payload) {
      const record = get(payload.view);
      switch (payload.kind) {
        case "vote":
        case "fastVote":
          return voteOf(record).kind === payload.kind && record.votedHash === payload.blockHash && record.votedHeight === payload.height;
        case "commit":
          return record.committedHash === payload.blockHash && record.committedHeight === payload.height;
        case "timeout":
          // After a fast vote, giving up is signed as a keep vote and never as a timeout.
          return record.hasTimedOut && !record.isVoteFast;
        case "keep":
          // `hasTimedOut` means that we gave the view up. Any keep vote may follow that, and no two of them conflict, so they are not
          // recorded one by one (FF10).
          return record.hasTimedOut;
      }
    },
    all: () => [...byView.values()].sort((left, right) => left.view - right.view),
    prune(finalView) {
      for (const view of byView.keys()) if (view <= finalView) byView.delete(view);
    },
  };
}

/** Fields go from absent to present and never change afterwards; a contradiction is a corrupt store or our own bug. */
function merge(left: SafetyRecord, right: SafetyRecord): SafetyRecord {
  const votedHash = mergeHash(left.votedHash, right.votedHash, "R9: a record never changes: one vote per view");
  const committedHash = mergeHash(left.committedHash, right.committedHash, "R9: a record never changes: one commit vote per view");
  const merged: SafetyRecord = {
    epoch: left.epoch,
    view: left.view,
    proposedHash: mergeHash(left.proposedHash, right.proposedHash, "R9: a record never changes: one proposal per view"),
    votedHash,
    votedHeight: left.votedHash === ZERO_HASH ? right.votedHeight : left.votedHeight,
    ...((left.isVoteFast ?? right.isVoteFast) && { isVoteFast: true }),
    committedHash,
    committedHeight: left.committedHash === ZERO_HASH ? right.committedHeight : left.committedHeight,
    hasTimedOut: left.hasTimedOut || right.hasTimedOut,
    admittedBy: left.admittedBy ?? right.admittedBy,
  };
  const isExclusive = !merged.hasTimedOut || merged.committedHash === ZERO_HASH;
  assert(isExclusive, "R8: no commit vote and timeout in one record");
  return merged;
}

function mergeHash(left: BlockHash, right: BlockHash, rule: string): BlockHash {
  assert(left === ZERO_HASH || right === ZERO_HASH || left === right, rule);
  return left === ZERO_HASH ? right : left;
}
