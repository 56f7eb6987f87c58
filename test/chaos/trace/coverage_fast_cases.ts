/** For each coverage point of fast finality, a history that passes it once and one that just misses it. */

import type { TraceEvent } from "../../../chaos/trace/events.ts";
import type { VoteKind } from "../../../types/votes/vote.ts";
import { certificateOf, proposalOf, voteOf } from "../report/sample_blocks.ts";
import { atUs, certificate, entered, HEADER, savedDurable, signed } from "./coverage_events.ts";

const BLOCK = { view: 4, height: 4, block: 4 };
const voteWith = (kind: VoteKind) => voteOf(kind, { ...BLOCK, validator: 1 });
const { ballot } = voteWith("fastVote");
const [FAST, KEPT] = [certificate("fastVote", 4), certificate("keep", 4)];
const OTHER_KEPT: TraceEvent = { type: "certificate", atUs, validator: 0, certificate: certificateOf("keep", { ...BLOCK, block: 5 }) };

const finalBy = (kind: VoteKind): TraceEvent => savedDurable({ finality: [{ ...ballot, certificate: certificateOf(kind, BLOCK) }] });
const beaten = (headers: number): TraceEvent =>
  savedDurable({ beaten: [{ ballot, votes: [], headers: Array.from({ length: headers }, () => proposalOf(HEADER)) }] });
const pair = (first: VoteKind, second: VoteKind): TraceEvent => ({
  type: "evidence",
  atUs,
  validator: 0,
  evidence: { type: "doubleVote", first: voteWith(first), second: voteWith(second) },
});

export const FAST_CASES = {
  fastVoteSigned: { reaches: [signed("fastVote", 4)], misses: [signed("vote", 4)] },
  finalByFc: { reaches: [finalBy("fastVote")], misses: [FAST, finalBy("commit")] },
  fastBlockFinalByCc: { reaches: [FAST, finalBy("commit")], misses: [certificate("vote", 4), finalBy("commit")] },
  viewLeftByKc: { reaches: [entered(5, "KC")], misses: [KEPT, entered(5, "TC")] },
  keptBlockFinal: { reaches: [KEPT, finalBy("fastVote")], misses: [OTHER_KEPT, finalBy("fastVote")] },
  fastQcAndKcOfOneView: { reaches: [FAST, KEPT, KEPT], misses: [FAST, certificate("keep", 5)] },
  twoKcsOfOneView: { reaches: [KEPT, OTHER_KEPT], misses: [KEPT, KEPT] },
  ownBlockBeaten: { reaches: [beaten(0)], misses: [signed("keep", 4)] },
  beatenByTwoHeaders: { reaches: [beaten(2)], misses: [beaten(0)] },
  fastVoteAndTimeoutEvidence: { reaches: [pair("fastVote", "timeout")], misses: [pair("commit", "timeout")] },
  commitAndKeepEvidence: { reaches: [pair("keep", "commit")], misses: [pair("commit", "timeout")] },
};
