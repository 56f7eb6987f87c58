/** E38: a chain may get its members at an agreed height. Below it, a node that knows of the switch orders, executes and stores exactly what one does that
 *  does not, so nodes are configured one after the other. */

import { type Application, type ParsedTransaction, type Refusal, TRANSACTION_KINDS } from "../../../types/application.ts";

type Chain = Pick<Application, "query">;

export const MEMBERS_NOT_YET: Refusal = {
  code: "membersNotYet",
  canRetry: false,
  advice: 'The validators of this chain cannot change yet. Ask again when it has passed "members.fromHeight" of its nodes\' configuration.',
};

/** Is this a height of a chain that gets its members later? */
export const isBeforeMembers = (chain: Chain, height: number): boolean => height < (chain.query("candidates").fromHeight ?? 0);

/** Is one of them of a kind that comes with members, at a height before those? */
export function isAnyTooEarly(chain: Chain, transactions: readonly (ParsedTransaction | undefined)[], height: number): boolean {
  return isBeforeMembers(chain, height) && transactions.some((each) => each !== undefined && !FIRST_KINDS.includes(each.bytes[0]));
}

const FIRST_KINDS: readonly unknown[] = [TRANSACTION_KINDS.open, TRANSACTION_KINDS.sealed, TRANSACTION_KINDS.keygen];
