/** Samples of what fast finality adds to the wire and to the store. */

import { certificates, evidence, safetyRecords, signedVotes, votePayload } from "./samples.ts";

export const ballots = (["fastVote", "keep"] as const).map((kind) => ({ ...votePayload, kind }));
export const votes = ballots.map((ballot) => ({ ...signedVotes[0], ballot }));
export const aggregates = ballots.map((ballot) => ({ ...certificates[0], ballot }));
export const record = { ...safetyRecords[1], isVoteFast: true, admittedBy: aggregates[1] };
export const beatenProofs = [
  { ballot: ballots[0], votes: [signedVotes[2], votes[0]], headers: [] },
  { ballot: ballots[0], votes: [signedVotes[2]], headers: [evidence[1].first, evidence[1].second] },
];
