/** What a request about seats would come to, where the chain takes it and its owner would not want that. Read from `GET /v1/members`. */

import type { membersJson } from "../../node/rpc/members.ts";
import { SEATS_MIN } from "../../replica/epochs/choose_set.ts";
import type { AccountId } from "../../types/ids.ts";
import type { MemberOperation } from "../../types/member_request.ts";
import { BUILDER_BOND_ACCOUNT, FEE_ACCOUNT, MEMBER_BOND_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../types/transaction.ts";
import { isQuorum } from "../../types/validator_set.ts";

type Members = Pick<ReturnType<typeof membersJson>, "seats" | "members" | "own">;

/** Whose seat would go by this request of member `own`. */
export function whoGoes(operation: MemberOperation, own: AccountId, { members }: Members): AccountId | undefined {
  if (operation.type === "approve") return operation.isExpulsion ? operation.member : undefined;
  const isAllUnbonded = operation.type === "unbond" && members.some(({ member, bond }) => member === own && bond === `${operation.amount}`);
  return operation.type === "leave" || isAllUnbonded ? own : undefined;
}

const KEYLESS_ACCOUNTS = [FEE_ACCOUNT, BUILDER_BOND_ACCOUNT, MEMBER_BOND_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT];

/** The chain does not ask the new owner, and a wrong one takes seat and bond along for good. `isOpen`: it has an account in the fee asset. */
export function whyNoOwner(heir: AccountId, { isOpen }: { readonly isOpen: boolean }): string | undefined {
  if (KEYLESS_ACCOUNTS.includes(heir)) return `${heir} is an account of the chain itself, and nobody has its key`;
  return isOpen
    ? undefined
    : `${heir} has no account in the fee asset; compare it digit by digit, and if it is right, pay it something first`;
}

/** E15 counts seats, and does not know who is up. Undefined: those who stay and take their turns are a quorum of the smaller set, or it does not shrink. */
export function whyNeeded(going: AccountId, { seats, members }: Members): string | undefined {
  const standingOf = (id: AccountId) => members.find(({ member }) => member === id);
  const staying = seats.filter(({ member }) => member !== going && (standingOf(member)?.leavingMs ?? null) === null);
  if (staying.length < SEATS_MIN || !seats.some(({ member }) => member === going)) return undefined;
  const down = staying.filter(({ member }) => (standingOf(member)?.lostTurns ?? 0) > 0);
  const weightOf = (some: typeof seats): number => some.reduce((sum, { weight }) => sum + weight, 0);
  if (isQuorum(weightOf(staying) - weightOf(down), weightOf(staying))) return undefined;
  const names = down.map(({ member }) => member.slice(0, 8)).join(", ");
  return `without this member the chain would stand still: of the ${staying.length} who stay, ${names} lose their turns; bring them back or take their seats away first`;
}

/** Undefined: the node's keys and store get the seat with the next epoch. */
export function whyRotationIsVain({ seats, own }: Members): string | undefined {
  if (seats.some(({ key, store }) => key === own?.key && store === own.store))
    return (
      "the seat names this store already, so nothing changes. If the node does not sign because its data directory is a copy or an old disk image, " +
      "give it a store of its own: `sealstone store restore`, or an empty data directory; then rotate again"
    );
  return seats.length < SEATS_MIN
    ? `a set of ${seats.length} cannot do without any of its seats: this waits until there are ${SEATS_MIN}`
    : undefined;
}
