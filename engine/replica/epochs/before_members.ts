/** E38, E45: a chain may get members at a height that its configuration or an upgrade plan names. Below it, a node orders, executes and
 *  stores exactly what a node of a chain with a fixed validator set does. FF15: likewise, evidence with a fast vote or a keep
 *  is taken only once fast finality is on, since older releases cannot parse it. */

import type { ParsedTransaction, Refusal } from "../../../types/application.ts";
import type { ApplicationView } from "../../../types/application_view.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { MEMBERS_OFF } from "../../../types/members/members.ts";
import { isFastKind } from "../../../types/votes/fast_finality.ts";

type Chain = Pick<ApplicationView, "query" | "height">;
type BlockPosition = Pick<BlockHeader, "height" | "executedHeight">;

export const MEMBERS_NOT_YET: Refusal = {
  code: "membersNotYet",
  canRetry: false,
  advice: 'The validators of this chain cannot change yet. Ask again after the height of the upgrade plan, or of "members.fromHeight".',
};

export const FAST_FINALITY_OFF: Refusal = {
  code: "fastFinalityOff",
  canRetry: false,
  advice: "The report holds a fast vote or a keep, which are evidence only once the chain has fast finality.",
};

/** True if the chain has no members at this height. */
export function isBeforeMembers(chain: Chain, height: number): boolean {
  return height < (chain.query("candidates").activation?.fromHeight ?? Number.POSITIVE_INFINITY);
}

/** True if this block may not hold the transaction. While the chain has not reached the block's executed height and knows of no plan,
 *  it cannot tell, and the result is false. */
export function isTooEarly(chain: Chain, transaction: ParsedTransaction | undefined, { height, executedHeight }: BlockPosition): boolean {
  if (transaction === undefined || !needsMembers(transaction)) return false;
  if (needsFastFinality(transaction) && executedHeight < (chain.query("fastFromHeight") ?? chain.height + 1)) return true;
  const { activation } = chain.query("candidates");
  if (activation === undefined) return executedHeight <= chain.height;
  return height < activation.fromHeight || executedHeight < activation.executedHeightMin;
}

export const isAnyTooEarly = (chain: Chain, transactions: readonly (ParsedTransaction | undefined)[], block: BlockPosition): boolean =>
  transactions.some((transaction) => isTooEarly(chain, transaction, block));

/** Why the pool does not take the transaction yet. */
export function refusalBeforeMembers(chain: Chain, transaction: ParsedTransaction): Refusal | undefined {
  if (needsFastFinality(transaction) && chain.query("fastFromHeight") === undefined) return FAST_FINALITY_OFF;
  if (!needsMembers(transaction) || !isBeforeMembers(chain, chain.height)) return undefined;
  return chain.query("candidates").activation === undefined ? MEMBERS_OFF : MEMBERS_NOT_YET;
}

/** A key generation message names its author only in a handover. */
export const needsMembers = ({ changesCandidates, readinessProof, evidence, keygen }: ParsedTransaction): boolean =>
  (changesCandidates ?? readinessProof ?? evidence ?? keygen?.author) !== undefined;

/** Every pair that FF11 adds has a vote payload of a new kind. */
function needsFastFinality({ evidence: report }: ParsedTransaction): boolean {
  const evidence = report?.content.type === "accusation" ? report.content.evidence : undefined;
  return evidence?.type === "doubleVote" && [evidence.first, evidence.second].some(({ ballot }) => isFastKind(ballot.kind));
}
