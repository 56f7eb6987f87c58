/** E38, E45: a chain may get members at a height that its configuration or an upgrade plan names. Below it, a node orders, executes and
 *  stores exactly what a node of a chain with a fixed validator set does. */

import type { Application, ParsedTransaction, Refusal } from "../../../types/application.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { MEMBERS_OFF } from "../../../types/members/members.ts";

type Chain = Pick<Application, "query" | "height">;
type BlockPosition = Pick<BlockHeader, "height" | "executedHeight">;

export const MEMBERS_NOT_YET: Refusal = {
  code: "membersNotYet",
  canRetry: false,
  advice: 'The validators of this chain cannot change yet. Ask again after the height of the upgrade plan, or of "members.fromHeight".',
};

/** True if the chain has no members at this height. */
export function isBeforeMembers(chain: Chain, height: number): boolean {
  return height < (chain.query("candidates").activation?.fromHeight ?? Number.POSITIVE_INFINITY);
}

/** True if this block may not hold the transaction. While the chain has not reached the block's executed height and knows of no members,
 *  it cannot tell, and the result is false. */
export function isTooEarly(chain: Chain, transaction: ParsedTransaction | undefined, { height, executedHeight }: BlockPosition): boolean {
  if (transaction === undefined || !needsMembers(transaction)) return false;
  const { activation } = chain.query("candidates");
  if (activation === undefined) return executedHeight <= chain.height;
  return height < activation.fromHeight || executedHeight < activation.executedHeightMin;
}

export const isAnyTooEarly = (chain: Chain, transactions: readonly (ParsedTransaction | undefined)[], block: BlockPosition): boolean =>
  transactions.some((transaction) => isTooEarly(chain, transaction, block));

/** Why the pool does not take the transaction yet. */
export function refusalBeforeMembers(chain: Chain, transaction: ParsedTransaction): Refusal | undefined {
  if (!needsMembers(transaction) || !isBeforeMembers(chain, chain.height)) return undefined;
  return chain.query("candidates").activation === undefined ? MEMBERS_OFF : MEMBERS_NOT_YET;
}

/** A key generation message names its author only in a handover. */
const needsMembers = ({ changesCandidates, readinessProof, evidence, keygen }: ParsedTransaction): boolean =>
  (changesCandidates ?? readinessProof ?? evidence ?? keygen?.author) !== undefined;
