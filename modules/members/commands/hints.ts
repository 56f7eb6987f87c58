/** Finds member requests that the chain would accept although their owner would regret them. Works on the response of `GET /v1/members`. */

import { usageFailure } from "../../../command/failure.ts";
import { ACTIVE_VALIDATORS_MIN } from "../../../engine/replica/epochs/choose_set.ts";
import { configSchema } from "../../../node/config/config.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { MemberOperation } from "../../../types/members/member_request.ts";
import { ADDRESS_BYTES_MAX } from "../../../types/members/members.ts";
import { membersRoute } from "../../../types/members/routes.ts";
import { type Infer, select } from "../../../types/schema/index.ts";
import {
  BUILDER_BOND_ACCOUNT,
  FEE_ACCOUNT,
  MEMBER_BOND_ACCOUNT,
  STORAGE_DEPOSIT_ACCOUNT,
} from "../../../types/transactions/transaction.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";

/** What the commands read of `GET /v1/members`. */
export const membersSchema = select(membersRoute.response, [
  { seats: ["member", "key", "store", "weight"] },
  { members: ["member", "owner", "offeredTo", "address", "bond", "leavingMs", "lostTurns"] },
  { own: ["key", "store"] },
]);
export type Members = Infer<typeof membersSchema>;
type Standings = Pick<Members, "seats"> & { readonly members: readonly Omit<Members["members"][number], "offeredTo">[] };

/** Finds a member by its id or a unique prefix. */
export function memberNamed(name: string, { members }: Standings): AccountId {
  const found = members.filter(({ member }) => member.startsWith(name.toLowerCase()));
  const [only] = found;
  if (only === undefined || found.length > 1)
    throw usageFailure(`${name} names ${found.length === 0 ? "no member" : `${found.length} members`}; \`validator status\` lists them`);
  return only.member as AccountId;
}

/** The member that this request of member `own` would remove from the validator set. */
export function whoGoes(operation: MemberOperation, own: string, { members }: Members): string | undefined {
  if (operation.type === "approve") return operation.isExpulsion ? operation.member : undefined;
  const isAllUnbonded = operation.type === "unbond" && members.some(({ member, bond }) => member === own && bond === operation.amount);
  return operation.type === "leave" || isAllUnbonded ? own : undefined;
}

const KEYLESS_ACCOUNTS = [FEE_ACCOUNT, BUILDER_BOND_ACCOUNT, MEMBER_BOND_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT];

/** The member for which the chain executes this account's requests: its own, or else one that is offered to it. */
export const memberOf = (account: string, { members }: Members): Members["members"][number] | undefined =>
  members.find(({ owner }) => owner === account) ?? members.find(({ offeredTo }) => offeredTo === account);

/** Before revision 5 the new owner need not accept, so a typo would lose the member and its bond forever. Since then it pays for accepting.
 *  `isOpen`: the new owner has an account in the fee asset. */
export function whyNoOwner(heir: AccountId, { isOpen }: { readonly isOpen: boolean }): string | undefined {
  if (KEYLESS_ACCOUNTS.includes(heir)) return `${heir} is an account of the chain itself, and nobody has its key`;
  return isOpen
    ? undefined
    : `${heir} has no account in the fee asset; compare it digit by digit, and if it is right, open it first: ${openingOf(heir)}`;
}

export function whyNoOffer(account: AccountId, { members }: Members): string | undefined {
  const owned = members.find(({ owner }) => owner === account);
  if (owned !== undefined) return `account ${account} owns the member ${owned.member} already; name the new owner's seed file with --owner`;
  return members.some(({ offeredTo }) => offeredTo === account)
    ? undefined
    : `no member is offered to account ${account}; its owner first runs \`sealstone validator owner ${account}\``;
}

const openingOf = (account: AccountId): string => `\`sealstone pay --open --to ${account} --amount N --seed-file FILE\``;

interface Sender {
  readonly owner: AccountId;
  /** The balance in the fee asset. Undefined if the account is not open in it. */
  readonly available: bigint | undefined;
  /** The issuer of the fee asset pays by issuing. */
  readonly isIssuer: boolean;
  readonly fee: bigint;
  readonly isRegistration: boolean;
}

/** A node treats missing funds as a temporary failure, so the command would retry until its deadline. */
export function whyNoSender(given: Sender, listed: Members): string | undefined {
  const { owner, available, fee } = given;
  if (!given.isRegistration && memberOf(owner, listed) === undefined) {
    const heir = listed.members.find(({ member }) => member === owner)?.owner;
    return heir === undefined
      ? `account ${owner} owns no member; name the owner's seed or key file with --owner, or \`register\` first`
      : `account ${owner} has given its member to ${heir}; name the seed or key file of that account with --owner`;
  }
  if (available === undefined) return `the owner has no account in the fee asset; somebody who has one opens it: ${openingOf(owner)}`;
  return available < fee && !given.isIssuer
    ? `the owner's account ${owner} has ${available} of the fee asset, and a request costs ${fee}; fund it first`
    : undefined;
}

/** The chain's own error, `bondTooLow`, would wrongly advise adding to the bond. */
export function whyNoUnbond({ amount, bond, bondMin }: Readonly<Record<"amount" | "bond" | "bondMin", bigint>>): string | undefined {
  if (amount === bond || amount <= bond - bondMin) return undefined;
  return `the bond is ${bond}, and the minimum is ${bondMin}: unbond all of it${bond > bondMin ? `, or at most ${bond - bondMin}` : ""}`;
}

/** The chain accepts any text, also an address that peers cannot dial. An empty address is allowed: the member then dials its peers. */
export function whyNoAddress(word: string): string | undefined {
  if (word === "") return undefined;
  if (word.length > ADDRESS_BYTES_MAX || !/^[!-~]+$/.test(word) || !configSchema.shape.announce.safeParse([word]).success)
    return `an ADDRESS is like /ip4/10.0.0.5/tcp/4001, with at most ${ADDRESS_BYTES_MAX} characters, not "${word}"`;
  return /^\/(ip4\/0\.0\.0\.0|ip6\/::)\/|\/tcp\/0(\/|$)/.test(word)
    ? `a node can listen on ${word}, but nobody can dial it; name the host and port where the others reach this one`
    : undefined;
}

/** E15 counts validators and does not know which are up. Undefined if the remaining live validators are a quorum, or the set does not shrink. */
export function whyNeeded(going: string, { seats, members }: Standings): string | undefined {
  const standingOf = (id: string) => members.find(({ member }) => member === id);
  const staying = seats.filter(({ member }) => member !== going && (standingOf(member)?.leavingMs ?? null) === null);
  if (staying.length < ACTIVE_VALIDATORS_MIN || !seats.some(({ member }) => member === going)) return undefined;
  const down = staying.filter(({ member }) => (standingOf(member)?.lostTurns ?? 0) > 0);
  const weightOf = (some: typeof seats): number => some.reduce((sum, { weight }) => sum + weight, 0);
  if (isQuorum(weightOf(staying) - weightOf(down), weightOf(staying))) return undefined;
  const names = down.map(({ member }) => member.slice(0, 8)).join(", ");
  return `without this member the chain would stand still: of the ${staying.length} who stay, ${names} miss their turns as proposer; bring them back or expel them first`;
}

/** Undefined if the node's keys and store become active with the next epoch. */
export function whyRotationIsVain({ seats, own }: Members): string | undefined {
  if (seats.some(({ key, store }) => key === own?.key && store === own.store))
    return (
      "the validator names this store already, so nothing changes. If the node does not sign because its data directory is a copy or an old disk image, " +
      "give it a store of its own: `sealstone store restore`, or an empty data directory; then rotate again"
    );
  return seats.length < ACTIVE_VALIDATORS_MIN
    ? `a set of ${seats.length} cannot lose a validator: this waits until there are ${ACTIVE_VALIDATORS_MIN}`
    : undefined;
}
