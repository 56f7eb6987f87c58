/** E38: a chain may enable members at an agreed height. Below it, a node configured for the switch orders, executes and stores exactly
 *  what an unconfigured one does, so nodes can be reconfigured one by one. */

import { type Application, type ParsedTransaction, type Refusal, TRANSACTION_KINDS } from "../../../types/application.ts";

type Chain = Pick<Application, "query">;

export const MEMBERS_NOT_YET: Refusal = {
  code: "membersNotYet",
  canRetry: false,
  advice: 'The validators of this chain cannot change yet. Ask again when it has passed "members.fromHeight" of its nodes\' configuration.',
};

/** True below the height at which this chain enables members. */
export const isBeforeMembers = (chain: Chain, height: number): boolean => height < (chain.query("candidates").fromHeight ?? 0);

/** True if any transaction needs members and they are not enabled at this height. */
export function isAnyTooEarly(chain: Chain, transactions: readonly (ParsedTransaction | undefined)[], height: number): boolean {
  return isBeforeMembers(chain, height) && transactions.some((each) => each !== undefined && !FIRST_KINDS.includes(each.bytes[0]));
}

const FIRST_KINDS: readonly unknown[] = [TRANSACTION_KINDS.open, TRANSACTION_KINDS.sealed, TRANSACTION_KINDS.keygen];
