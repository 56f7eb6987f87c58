/** Cheap header checks without signatures: first of the header alone, then against its parent. Certificates, body and state root are
 *  validated elsewhere (R2). A block's time must increase and its protocol version must not decrease. A time ahead of our clock or an early
 *  upgrade only withholds our vote, and does not make the block invalid (R14, R15). */

import { NO_BID } from "../types/blocks/bid.ts";
import { type BlockHeader, isTail } from "../types/blocks/block.ts";
import type { Epoch, TimestampMs, ValidatorIndex } from "../types/ids.ts";
import { Height, View, ZERO_HASH } from "../types/ids.ts";
import { BLOCK_BODY_BYTES_MAX, BLOCK_TIME_DRIFT_MS_MAX, BLOCK_TRANSACTIONS_MAX, EXECUTION_LAG_MAX } from "../types/limits.ts";
import { type ProtocolRules, SWITCHED_RULES, stopsAtCommonHeights } from "../types/protocol_rules.ts";
import { nameableAbove } from "../types/sync/common_heights.ts";
import type { ParentFacts } from "./block_tree.ts";
import type { ConsensusConfig } from "./interface.ts";

export type HeaderFault =
  | "wrongEpoch"
  | "unknownProposer"
  | "viewOrder"
  | "executionOrder"
  | "executionLag"
  | "bodyBounds"
  | "tailContent"
  | "wrongHeight"
  | "wrongParentView"
  | "timeNotAfterParent"
  | "executionBelowParent"
  | "commonHeightSkipped"
  | "rulesBelowParent"
  | "wrongEnd";

/** Checks that need only the header. */
export function faultOfHeader(header: BlockHeader, rules: { readonly epoch: Epoch; readonly count: number }): HeaderFault | undefined {
  if (header.epoch !== rules.epoch) return "wrongEpoch";
  if (header.proposer >= rules.count) return "unknownProposer";
  if (header.parentView >= header.view || header.view === View.ZERO) return "viewOrder";
  if (header.executedHeight >= header.height) return "executionOrder";
  const isLagging = header.height - header.executedHeight > EXECUTION_LAG_MAX;
  // Far ahead of execution a block must be empty. A bid, an external builder's offer to fill the block, pays the proposer when it is
  // executed, so it counts as content (B5).
  if (isLagging && (header.transactionCount > 0 || header.bidHash !== NO_BID)) return "executionLag";
  if (header.transactionCount > BLOCK_TRANSACTIONS_MAX || header.bodyBytes > BLOCK_BODY_BYTES_MAX) return "bodyBounds";
  const hasContent = header.transactionCount > 0 || header.bidHash !== NO_BID || (header.listsRoot as string) !== ZERO_HASH;
  if (isTail(header) && hasContent) return "tailContent";
  return undefined;
}

/** Checks the header against its parent. All nodes take snapshots at the multiples of `commonHeightsApart`, and some header must name each
 *  such height as executed, so that its state root is certified. The first protocol version did not demand that (E26). */
export function faultUnderParent(
  header: BlockHeader,
  parent: ParentFacts,
  { commonHeightsApart }: Pick<ConsensusConfig, "commonHeightsApart">,
): HeaderFault | undefined {
  if (header.height !== parent.height + 1) return "wrongHeight";
  if (header.parentView !== parent.view) return "wrongParentView";
  if (header.timeMs <= parent.timeMs) return "timeNotAfterParent";
  if (header.executedHeight < parent.executedHeight) return "executionBelowParent";
  if (header.rules < parent.rules) return "rulesBelowParent";
  if (stopsAtCommonHeights(header.rules) && header.executedHeight > nameableAbove(parent.executedHeight, commonHeightsApart))
    return "commonHeightSkipped";
  return isEpochEndValid(header, parent) ? undefined : "wrongEnd";
}

/** An epoch's last block (the closing block) may be followed only by empty tail blocks, which help to finalize it. They repeat its epoch
 *  end, and appear nowhere else (E5). */
function isEpochEndValid(header: BlockHeader, parent: ParentFacts): boolean {
  if (parent.end === undefined) return !isTail(header);
  const closingHash = parent.end.closingHash === ZERO_HASH ? parent.blockHash : parent.end.closingHash;
  const isSameEnd = header.end?.closingHash === closingHash && header.end.nextSetHash === parent.end.nextSetHash;
  return isSameEnd && header.executedHeight === parent.executedHeight;
}

/** The protocol rules for a block that we propose at this height (R15). */
export function rulesOfChild(
  { height, rules }: Pick<ParentFacts, "height" | "rules">,
  newRulesFromHeight: Height | undefined,
): ProtocolRules {
  return newRulesFromHeight !== undefined && Height.next(height) >= newRulesFromHeight && rules < SWITCHED_RULES ? SWITCHED_RULES : rules;
}

/** By how much a block's time exceeds our clock plus the allowed drift; 0 if it does not. A child that is just 1 ms after its parent is
 *  exempt, because its proposer had no choice: the chain then continues as soon as a quorum's clocks are correct again. The genesis time is
 *  set by operators and marks the start of the chain (R14). */
export function earlyByMs(header: BlockHeader, parent: Pick<ParentFacts, "height" | "timeMs">, wallMs: TimestampMs): number {
  const isLeastTime = parent.height !== Height.ZERO && header.timeMs === parent.timeMs + 1;
  return isLeastTime ? 0 : aheadByMs(header.timeMs, wallMs);
}

/** By how much a time exceeds our clock plus the allowed drift (R14). */
export function aheadByMs(timeMs: TimestampMs, wallMs: TimestampMs): number {
  return Math.max(0, timeMs - BLOCK_TIME_DRIFT_MS_MAX - wallMs);
}

/** The first verified proposal of each view and proposer. It identifies duplicates, and together with a different second proposal it is
 *  evidence of equivocation (R10, R12). */
export interface SeenProposals<T> {
  get(view: View, proposer: ValidatorIndex): T | undefined;
  /** The proposals of one proposer, ascending by view. */
  of(proposer: ValidatorIndex): readonly T[];
  put(view: View, proposer: ValidatorIndex, seen: T): void;
  /** Forgets views below `view`. */
  prune(view: View): void;
}

export function createSeenProposals<T>(): SeenProposals<T> {
  const views = new Map<View, Map<ValidatorIndex, T>>();
  return {
    get: (view, proposer) => views.get(view)?.get(proposer),
    of(proposer) {
      const ascending = [...views].sort(([left], [right]) => left - right);
      return ascending.flatMap(([, proposers]) => proposers.get(proposer) ?? []);
    },
    put(view, proposer, seen) {
      const proposers = views.get(view) ?? new Map<ValidatorIndex, T>();
      proposers.set(proposer, seen);
      views.set(view, proposers);
    },
    prune(view) {
      for (const old of views.keys()) if (old < view) views.delete(old);
    },
  };
}
