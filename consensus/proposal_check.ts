/** Is a header one that could ever be voted for (R2)? Cheap checks without a signature, first without context, then against
 *  the parent. Certificates, body and root are judged elsewhere.
 *  R14: time grows by 1 ms at least; how far it may run ahead of our clock is asked only when we vote.
 *  R15: the rules of the protocol are never taken back; whether a block may raise them is asked only when we vote. */

import { NO_BID } from "../types/blocks/bid.ts";
import { type BlockHeader, isTail } from "../types/blocks/block.ts";
import type { Epoch, TimestampMs, ValidatorIndex } from "../types/ids.ts";
import { Height, View, ZERO_HASH } from "../types/ids.ts";
import { BLOCK_BODY_BYTES_MAX, BLOCK_TIME_DRIFT_MS_MAX, BLOCK_TRANSACTIONS_MAX, EXECUTION_LAG_MAX } from "../types/limits.ts";
import { FIRST_RULES, type ProtocolRules, SWITCHED_RULES } from "../types/protocol_rules.ts";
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

/** What a header says by itself. */
export function faultOfHeader(header: BlockHeader, rules: { readonly epoch: Epoch; readonly count: number }): HeaderFault | undefined {
  if (header.epoch !== rules.epoch) return "wrongEpoch";
  if (header.proposer >= rules.count) return "unknownProposer";
  if (header.parentView >= header.view || header.view === View.ZERO) return "viewOrder";
  if (header.executedHeight >= header.height) return "executionOrder";
  const isLagging = header.height - header.executedHeight > EXECUTION_LAG_MAX;
  // B5: a built block pays its proposer when it is executed, so it counts as one with content.
  if (isLagging && (header.transactionCount > 0 || header.bidHash !== NO_BID)) return "executionLag";
  if (header.transactionCount > BLOCK_TRANSACTIONS_MAX || header.bodyBytes > BLOCK_BODY_BYTES_MAX) return "bodyBounds";
  const hasContent = header.transactionCount > 0 || header.bidHash !== NO_BID || (header.listsRoot as string) !== ZERO_HASH;
  if (isTail(header) && hasContent) return "tailContent";
  return undefined;
}

/** What a header says of its parent. E26 belongs to rules 2: nodes of the first release pass over common heights. */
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
  if (header.rules > FIRST_RULES && header.executedHeight > nameableAbove(parent.executedHeight, commonHeightsApart))
    return "commonHeightSkipped";
  return isEndUnder(header, parent) ? undefined : "wrongEnd";
}

/** E5: above a closing block stand tail blocks alone, which say the same as it, and they stand nowhere else. */
function isEndUnder(header: BlockHeader, parent: ParentFacts): boolean {
  if (parent.end === undefined) return !isTail(header);
  const closingHash = parent.end.closingHash === ZERO_HASH ? parent.blockHash : parent.end.closingHash;
  const isSameEnd = header.end?.closingHash === closingHash && header.end.nextSetHash === parent.end.nextSetHash;
  return isSameEnd && header.executedHeight === parent.executedHeight;
}

/** R15: what a block of ours at this height follows. */
export function rulesOfChild(
  { height, rules }: Pick<ParentFacts, "height" | "rules">,
  newRulesFromHeight: Height | undefined,
): ProtocolRules {
  return newRulesFromHeight !== undefined && Height.next(height) >= newRulesFromHeight && rules < SWITCHED_RULES ? SWITCHED_RULES : rules;
}

/** R14: for how long the block's time is further ahead of our clock than validators may differ; 0: it is not. Who builds on a block that is
 *  ahead has no choice but 1 ms more: where a quorum's clocks were ahead, the chain goes on as soon as they are right again. Genesis is
 *  dated by people, and its time is when the chain begins. */
export function earlyByMs(header: BlockHeader, parent: Pick<ParentFacts, "height" | "timeMs">, wallMs: TimestampMs): number {
  const isLeastTime = parent.height !== Height.ZERO && header.timeMs === parent.timeMs + 1;
  return isLeastTime ? 0 : aheadByMs(header.timeMs, wallMs);
}

/** R14: for how long a time is further ahead of our clock than validators may differ. */
export function aheadByMs(timeMs: TimestampMs, wallMs: TimestampMs): number {
  return Math.max(0, timeMs - BLOCK_TIME_DRIFT_MS_MAX - wallMs);
}

/** The first proposal of each (view, proposer) whose signature was verified: duplicates are dropped by it, and a second one
 *  with another hash is evidence (R12). Bounded by validators and by the views that are kept (R10). */
export interface SeenProposals<T> {
  get(view: View, proposer: ValidatorIndex): T | undefined;
  /** Of one proposer, ascending by view. */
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
