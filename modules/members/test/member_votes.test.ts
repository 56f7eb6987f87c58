/** The votes are counted at the end of each block, and no transaction pays for that. */

import t from "tap";
import { MEMBERS_MAX, type Member } from "../../../types/members/members.ts";
import type { MemberStore } from "../state/member_store.ts";
import { MemberVotes } from "../state/member_votes.ts";
import { idOf, MemberChain } from "./member_chain.ts";

t.test("E14: with a vote for and against each candidate of a full table, a block looks for the voters once", async (t) => {
  const chain = new MemberChain();
  const store = chain.ledger.query("candidates") as MemberStore;
  const voter = chain.member(1) as Member;
  const votes = [{ member: idOf(1), timeMs: voter.requestedMs }];
  while (store.count < MEMBERS_MAX) {
    const id = store.count.toString(16).padStart(64, "0") as Member["id"];
    store.put({ ...voter, id, owner: id, isSeated: false, isAdmitted: false, admitting: votes, expelling: votes });
  }
  const { canVote } = MemberVotes.prototype;
  let lookups = 0;
  MemberVotes.prototype.canVote = function (member) {
    lookups++;
    return canVote.call(this, member);
  };
  t.teardown(() => Object.assign(MemberVotes.prototype, { canVote }));
  chain.block([]);
  t.equal(lookups, MEMBERS_MAX);
});
