/** Cheap header checks without signatures (R2): first alone, then against the parent. Certificates, body and root are validated
 *  elsewhere. R14: time grows by at least 1 ms; its distance from our clock is checked only when we vote. R15: the protocol version never
 *  decreases; whether a block may raise it is checked only when we vote. */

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

/** Checks that need only the header. */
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

/** Checks against the parent. E26 applies only under rules 2: nodes of the first release may skip snapshot heights. */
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

/** E5: only tail blocks may follow a closing block, they repeat its epoch end, and they appear nowhere else. */
function isEndUnder(header: BlockHeader, parent: ParentFacts): boolean {
  if (parent.end === undefined) return !isTail(header);
  const closingHash = parent.end.closingHash === ZERO_HASH ? parent.blockHash : parent.end.closingHash;
  const isSameEnd = header.end?.closingHash === closingHash && header.end.nextSetHash === parent.end.nextSetHash;
  return isSameEnd && header.executedHeight === parent.executedHeight;
}

/** R15: the protocol rules for a block that we propose at this height. */
export function rulesOfChild(
  { height, rules }: Pick<ParentFacts, "height" | "rules">,
  newRulesFromHeight: Height | undefined,
): ProtocolRules {
  return newRulesFromHeight !== undefined && Height.next(height) >= newRulesFromHeight && rules < SWITCHED_RULES ? SWITCHED_RULES : rules;
}

/** R14: by how much a block's time exceeds our clock plus the allowed drift; 0 if it does not. A child that is just 1 ms after its parent
 *  is exempt, because its proposer had no choice: the chain then continues as soon as a quorum's clocks are correct again. The genesis
 *  time is set by operators and marks the start of the chain. */
export function earlyByMs(header: BlockHeader, parent: Pick<ParentFacts, "height" | "timeMs">, wallMs: TimestampMs): number {
  const isLeastTime = parent.height !== Height.ZERO && header.timeMs === parent.timeMs + 1;
  return isLeastTime ? 0 : aheadByMs(header.timeMs, wallMs);
}

/** R14: by how much a time exceeds our clock plus the allowed drift. */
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
