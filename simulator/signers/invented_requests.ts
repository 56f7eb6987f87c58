/** The fault `hostile`: votes of every kind and proposals, in past, present and future views, for invented blocks or real ones at a wrong
 *  height, with missing, old or forged entry certificates. RS10, RS16, FF18: the validator's next holder must work all the same. */

import type { Stream } from "../../chaos/trace/streams.ts";
import { type BlockHash, Height, View } from "../../types/ids.ts";
import { type BallotRequest, SIGNER_UNPROVEN_VIEWS, SIGNER_VIEWS_AHEAD } from "../../types/signer/messages.ts";
import { thresholdsOf } from "../../types/votes/fast_finality.ts";
import { timeoutPayload, VOTE_KINDS } from "../../types/votes/vote.ts";
import type { Host } from "../cluster/host.ts";

const FIRST_VIEWS = 3;
const REQUESTS_MAX = 16;
const INVENTED_HASH = "cd".repeat(32) as BlockHash;

export interface Invention {
  readonly hasFastVotes: boolean;
  /** Chooses the kind of vote that is asked for first, in each near view. So five seeds in a row try all kinds, whatever the timing. */
  readonly seed: number;
}

/** `signed`: what the validator has signed so far, which the requests imitate. */
export function inventRequests(
  stream: Stream,
  signed: readonly BallotRequest[],
  { hasFastVotes, seed }: Invention,
): readonly BallotRequest[] {
  const vote = signed.findLast((request) => request.kind === "vote");
  const proposal = signed.findLast((request) => request.kind === "proposal");
  if (vote === undefined) return [];
  const { ballot, admittedBy: entry } = vote;
  const { epoch } = ballot;
  const kinds = VOTE_KINDS.filter((kind) => hasFastVotes || kind !== "fastVote");
  return Array.from({ length: stream.between(FIRST_VIEWS, REQUESTS_MAX) }, (_, index): BallotRequest => {
    const firstKind = index < FIRST_VIEWS ? kinds[seed % kinds.length] : undefined;
    const ahead = firstKind ? index : stream.between(0, stream.chance(0.8) ? SIGNER_UNPROVEN_VIEWS : SIGNER_VIEWS_AHEAD);
    const view = View.of(ballot.view + ahead);
    const forged = entry && { ...entry, ballot: { ...entry.ballot, view: View.previous(view) } };
    const admittedBy = [undefined, entry, forged][stream.below(3)];
    if (!firstKind && proposal !== undefined && stream.chance(0.15))
      return { kind: "proposal", header: { ...proposal.header, epoch, view }, admittedBy };
    const kind = firstKind ?? stream.pick(kinds);
    if (kind === "timeout") return { kind: "vote", ballot: timeoutPayload(epoch, view), admittedBy };
    const blockHash = stream.pick([INVENTED_HASH, ballot.blockHash]);
    return { kind: "vote", ballot: { kind, epoch, view, height: Height.next(ballot.height), blockHash }, admittedBy };
  });
}

/** FF18: true if the other honest validators can make a no-FC proof. Otherwise an invented fast vote may halt the chain. */
export function canSkipFastVoteOf({ scenario, validators }: Host["fixture"], validator: number): boolean {
  if (scenario.revision === 0 || scenario.members !== undefined) return false;
  const hostile = scenario.signers?.faults.filter(({ type }) => type === "hostile") ?? [];
  const excluded = new Set([validator, ...[...scenario.byzantine, ...hostile].map((each) => each.validator)]);
  const { faulty, slack } = thresholdsOf(validators);
  return scenario.weights.reduce((sum, weight, index) => (excluded.has(index) ? sum : sum + weight), 0) > faulty + slack;
}
