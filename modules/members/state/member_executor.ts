/** Executes the requests of members (E13, E14) after their fee is paid. Each request checks everything before it changes anything, in the
 *  order of the codes (L5). A request never changes the current validator set, only the input of the next selection. */

import { fromHex } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, TimestampMs } from "../../../types/ids.ts";
import { type KeyChange, keyProofBytes, type MemberRequest } from "../../../types/members/member_request.ts";
import {
  type AdmissionVote,
  ANY_STORE,
  FIRST_STANDING,
  isNewcomer,
  MEMBERS_MAX,
  type Member,
  sharesKey,
} from "../../../types/members/members.ts";
import { OPERATION_CODES as CODES } from "../../../types/transactions/result_codes.ts";
import type { Validator } from "../../../types/votes/validator_set.ts";
import { MEMBER_CODES } from "../codes.ts";
import type { MemberBonds } from "./member_bonds.ts";
import { type MemberRules, type MemberSlashing, PRESENT } from "./member_slashing.ts";
import type { MemberStore } from "./member_store.ts";
import type { MemberVotes } from "./member_votes.ts";

type OperationOf<Type extends MemberRequest["operation"]["type"]> = Extract<MemberRequest["operation"], { readonly type: Type }>;

const withoutOffer = ({ offeredTo: _, ...member }: Member): Member => member;

export class MemberExecutor {
  readonly #members: MemberStore;
  readonly #rules: MemberRules;
  readonly #bonds: MemberBonds;
  readonly #slashing: MemberSlashing;
  readonly #votes: MemberVotes;

  constructor(
    members: MemberStore,
    parts: { readonly bonds: MemberBonds; readonly slashing: MemberSlashing; readonly votes: MemberVotes },
    rules: MemberRules,
  ) {
    this.#bonds = parts.bonds;
    this.#slashing = parts.slashing;
    this.#votes = parts.votes;
    this.#members = members;
    this.#rules = rules;
  }

  /** The validators of genesis are members from the start, each owned by the account of its Ed25519 key. */
  begin({ validators }: Pick<Genesis, "validators">, timeMs: number): void {
    for (const { seat: _, weight: __, ...keys } of validators) {
      this.#members.put({
        ...this.#newMember(keys.ed25519PublicKey as string as AccountId, keys, timeMs),
        isSeated: true,
        isAdmitted: true,
      });
    }
    this.#bonds.begin();
  }

  execute({ sender, operation }: MemberRequest, timeMs: number): number {
    if (operation.type === "register") return this.#register(sender, operation, timeMs);
    const own = this.#members.ownedBy(sender);
    if (own !== undefined) return this.#executeFor(own, operation, timeMs);
    // E13: a request shows that somebody has the new owner's key. One that fails accepts nothing.
    const offered = this.#members.all.find(({ offeredTo }) => offeredTo === sender);
    if (offered === undefined) return MEMBER_CODES.memberNotFound;
    if (this.#isTaken(sender, offered)) return MEMBER_CODES.memberExists;
    const before = this.#members.all;
    this.#members.put({ ...withoutOffer(offered), owner: sender });
    // A thief may have cast votes with the former owner's key.
    this.#votes.withdraw(offered.id);
    const code = this.#executeFor(this.#members.get(offered.id) as Member, operation, timeMs);
    if (code !== CODES.ok) for (const member of before) this.#members.put(member);
    return code;
  }

  #executeFor(own: Member, operation: Exclude<MemberRequest["operation"], { readonly type: "register" }>, timeMs: number): number {
    switch (operation.type) {
      case "rotate":
        return this.#rotate(own, operation, timeMs);
      case "leave":
        return this.#change(own, { leavingMs: TimestampMs.of(timeMs) });
      case "address":
        return this.#change(own, { address: operation.address });
      case "owner":
        return this.#nameOwner(own, operation.owner);
      case "bond":
        return this.#bonds.bond(own, operation.amount);
      case "unbond":
        return this.#bonds.unbond(own, operation.amount);
      case "approve":
        return this.#approve(own, operation, timeMs);
    }
  }

  #change(member: Member, change: Partial<Member>): number {
    this.#members.put({ ...member, ...change });
    return CODES.ok;
  }

  /** E13: offers the member to another account, or withdraws the offer by naming the present owner. */
  #nameOwner(own: Member, owner: AccountId): number {
    if (!this.#rules.changes().ownersAccept) return this.#isTaken(owner, own) ? MEMBER_CODES.memberExists : this.#change(own, { owner });
    if (owner === own.owner) return this.#change(withoutOffer(own), {});
    // With two offers, the account's first request could accept the wrong one. A writer has chosen its member, whose offer wins (OG3).
    const claimant = this.#members.all.find(({ id, offeredTo }) => offeredTo === owner && id !== own.id);
    const chosen = this.#rules.changes().offersToWriters ? this.#rules.writesFor(owner) : undefined;
    const isClaimed = chosen === undefined ? claimant !== undefined : chosen !== own.id;
    if (isClaimed || this.#isTaken(owner, own)) return MEMBER_CODES.memberExists;
    if (claimant !== undefined) this.#members.put(withoutOffer(claimant));
    return this.#change(own, { offeredTo: owner });
  }

  /** Whether the account owns a member or is the id of one, which keeps it from owning `member` unless it is that one's id. */
  #isTaken(account: AccountId, member: Member): boolean {
    return account !== member.id && (this.#members.ownedBy(account) ?? this.#members.get(account)) !== undefined;
  }

  #register(sender: AccountId, change: OperationOf<"register">, timeMs: number): number {
    const { keys, address } = change;
    const known = this.#members.ownedBy(sender) ?? this.#members.get(sender);
    if (known !== undefined && (known.owner !== sender || (known.isSeated && known.leavingMs === 0))) return MEMBER_CODES.memberExists;
    const error = this.#findError(sender, change, known?.id);
    if (error !== CODES.ok) return error;
    if (known === undefined && !this.#makeRoom(timeMs)) return MEMBER_CODES.memberTableFull;
    const member = known ?? this.#newMember(sender, keys, timeMs);
    // Admission votes were cast for the earlier keys, so they are dropped, and a newcomer's admission with them.
    const isAdmitted = member.isAdmitted && !(this.#rules.changes().recordedVotes && isNewcomer(member));
    return this.#ask({ ...member, isAdmitted, address, leavingMs: TimestampMs.of(0), admitting: [] }, change, timeMs);
  }

  #rotate(member: Member, change: OperationOf<"rotate">, timeMs: number): number {
    const error = this.#findError(member.owner, change, member.id);
    if (error !== CODES.ok) return error;
    return this.#ask(member, change, timeMs);
  }

  /** Records a request to become active with these keys. E22: a jailed member cannot ask. E23: a member that was removed for absence must
   *  prove its readiness again. */
  #ask(member: Member, { keys, store }: KeyChange, timeMs: number): number {
    if (member.convictedMs > 0 && timeMs < member.convictedMs + this.#rules.parameters.jailMs) return MEMBER_CODES.memberJailed;
    return this.#change(member, { keys, store, requestedMs: TimestampMs.of(timeMs), ...(member.isSeated ? {} : PRESENT) });
  }

  /** E14: records an admission vote for or against a member. */
  #approve(own: Member, { member: id, isExpulsion }: OperationOf<"approve">, timeMs: number): number {
    const about = this.#members.get(id);
    if (about === undefined) return MEMBER_CODES.memberNotFound;
    if (!this.#votes.canVote(own)) return MEMBER_CODES.notSeated;
    if (this.#rules.parameters.bondMin !== undefined) return MEMBER_CODES.otherAdmission;
    const { recordedVotes } = this.#rules.changes();
    // Votes for a member that needs none would make it a newcomer again.
    if (recordedVotes && !isExpulsion && about.isAdmitted && !isNewcomer(about)) return CODES.ok;
    const side = isExpulsion ? "expelling" : "admitting";
    const vote: AdmissionVote = { member: own.id, timeMs: TimestampMs.of(timeMs) };
    const others = about[side].filter((other) => other.member !== own.id && this.#votes.counts(other, timeMs));
    const isAdmitted = about.isAdmitted && !(isExpulsion && !recordedVotes && this.#votes.areQuorum([...others, vote]));
    return this.#change(about, { isAdmitted, [side]: [...others, vote].sort((left, right) => (left.member < right.member ? -1 : 1)) });
  }

  #findError(owner: AccountId, { keys, store, proof }: KeyChange, id: AccountId | undefined): number {
    const { bls, verifyEd25519, chainId } = this.#rules;
    const message = keyProofBytes({ chainId, owner, store });
    const isProven =
      bls.verifyPossession(keys.blsPublicKey, keys.blsPossession) &&
      bls.verify(keys.blsPublicKey, message, proof.bls) &&
      verifyEd25519(fromHex(keys.ed25519PublicKey), message, proof.ed25519);
    if (!isProven) return MEMBER_CODES.badKeyProof;
    if (this.#members.isSlashed(keys)) return MEMBER_CODES.keyInUse;
    return this.#members.all.some((member) => member.id !== id && sharesKey(member.keys, keys)) ? MEMBER_CODES.keyInUse : CODES.ok;
  }

  /** When the table is full, evicts the oldest member that is inactive and has neither votes nor funds, so that spam cannot keep
   *  candidates out for long. */
  #makeRoom(timeMs: number): boolean {
    if (this.#members.count < MEMBERS_MAX) return true;
    const isWanted = ({ isAdmitted, admitting, bond, unbonding }: Member): boolean =>
      this.#rules.parameters.bondMin === undefined
        ? isAdmitted || admitting.some((vote) => this.#votes.counts(vote, timeMs))
        : bond + unbonding > 0n;
    const waiting = this.#members.all.filter((member) => !member.isSeated && !isWanted(member));
    waiting.sort((left, right) => left.requestedMs - right.requestedMs || (left.id < right.id ? -1 : 1));
    // A validator without a member record could never be removed from the set.
    const oldest = waiting.find(({ id }) => !this.#slashing.isInSet(id));
    if (oldest !== undefined) this.#members.remove(oldest.id);
    return oldest !== undefined;
  }

  #newMember(id: AccountId, keys: Omit<Validator, "weight" | "seat">, timeMs: number): Member {
    return {
      ...FIRST_STANDING,
      sinceMs: timeMs,
      weight: this.#bonds.weightOf(0n),
      id,
      owner: id,
      keys,
      store: ANY_STORE,
      address: "",
      isSeated: false,
      requestedMs: TimestampMs.of(timeMs),
      leavingMs: TimestampMs.of(0),
      admitting: [],
      expelling: [],
    };
  }
}
