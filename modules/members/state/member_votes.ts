/** Counts the admission votes, and records each decision in `isAdmitted` (E14). The engine and the closed network read only that mark, so a
 *  decision does not change when votes expire or other members come and go. */

import type { AccountId } from "../../../types/ids.ts";
import { type AdmissionVote, isNewcomer, isVoter, type Member } from "../../../types/members/members.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import type { MemberRules, MemberSlashing } from "./member_slashing.ts";
import type { MemberStore } from "./member_store.ts";

export class MemberVotes {
  readonly #store: MemberStore;
  readonly #slashing: MemberSlashing;
  readonly #rules: MemberRules;

  constructor(store: MemberStore, slashing: MemberSlashing, rules: MemberRules) {
    this.#store = store;
    this.#slashing = slashing;
    this.#rules = rules;
  }

  canVote(member: Member): boolean {
    return this.#rules.changes().recordedVotes ? isVoter(member, this.#rules) : member.isSeated;
  }

  /** Whether the vote has not expired. */
  counts(vote: AdmissionVote, timeMs: number): boolean {
    return vote.timeMs + this.#rules.parameters.voiceMs > timeMs;
  }

  /** Whether these votes come from more than two thirds of the voters. */
  areQuorum(votes: readonly AdmissionVote[]): boolean {
    return areQuorumOf(this.#voters(), votes);
  }

  /** Records one decision at a time, in the order of ids, since each can change who votes on the others. */
  decide(timeMs: number): void {
    for (let decided = this.#nextDecision(timeMs); decided !== undefined; decided = this.#nextDecision(timeMs)) this.#store.put(decided);
  }

  /** Drops the member's votes on all that is not decided yet. */
  withdraw(voter: AccountId): void {
    const others = (votes: readonly AdmissionVote[]) => votes.filter(({ member }) => member !== voter);
    for (const each of this.#store.all)
      this.#store.put({ ...each, admitting: each.isAdmitted ? each.admitting : others(each.admitting), expelling: others(each.expelling) });
  }

  #voters(): ReadonlySet<AccountId> {
    return new Set(this.#store.all.filter((member) => this.canVote(member)).map(({ id }) => id));
  }

  #nextDecision(timeMs: number): Member | undefined {
    // One validator can leave a vote on each candidate, and no transaction pays for this pass.
    const voters = this.#voters();
    const counted = (votes: readonly AdmissionVote[]) => votes.filter((vote) => this.counts(vote, timeMs));
    for (const member of this.#store.all) {
      const { id, isAdmitted, isSeated, admitting, expelling } = member;
      if (admitting.length + expelling.length === 0) continue;
      if (areQuorumOf(voters, counted(expelling))) return { ...member, isAdmitted: false, admitting: [], expelling: [] };
      if (!isAdmitted && areQuorumOf(voters, counted(admitting)))
        return { ...member, isAdmitted: true, admitting: isSeated ? [] : admitting };
      const hasLapsed = isNewcomer(member) && counted(admitting).length === 0 && !this.#slashing.isInSet(id);
      if (hasLapsed) return { ...member, isAdmitted: false, admitting: [] };
    }
    return undefined;
  }
}

/** A list has at most one vote of each member. */
function areQuorumOf(voters: ReadonlySet<AccountId>, votes: readonly AdmissionVote[]): boolean {
  return votes.length > 0 && isQuorum(votes.filter(({ member }) => voters.has(member)).length, voters.size);
}
