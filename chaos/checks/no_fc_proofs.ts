/** FF5, FF6: after a fast vote, an honest validator keeps another block of the view only with a valid proof on its disk that its own block
 *  cannot be fast-finalized. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { NoFcProof } from "../../types/votes/no_fc_proof.ts";
import { proposalSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import { namesBlock } from "../../types/votes/skip.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { type CheckedCluster, type Checker, VIEWS_MAX, type Violation } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { holderOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("signedOnce", "safety");

export function createNoFcProofsChecker(cluster: CheckedCluster): Checker {
  const quorum = createQuorum(cluster.weights, cluster.membership?.seats);
  /** Block hashes by validator and view. */
  const voted = new RecentMap<string, string>(VIEWS_MAX, cluster.window);
  const beaten = new RecentMap<string, string>(VIEWS_MAX, cluster.window);

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    for (const { view, isVoteFast, votedHash } of durable.records) if (isVoteFast === true) voted.set(`${validator} ${view}`, votedHash);
    for (const proof of durable.beaten ?? []) {
      const { view, blockHash } = proof.ballot;
      const weight = quorum.weightOf(opponentsIn(proof, cluster));
      if (!quorum.isBeating(weight)) {
        const detail = `Validator ${validator} holds block ${brief(blockHash)} of view ${view} for beaten, with a weight of only ${weight} of ${quorum.total} against it.`;
        return reportViolation(atUs, [validator], detail);
      }
      beaten.set(`${validator} ${view}`, blockHash);
    }
    return undefined;
  }

  function onKeep({ atUs, validator, vote }: TraceEventOf<"signedVote">): Violation | undefined {
    const { view, blockHash } = vote.ballot;
    if (cluster.window?.isOldView(view) === true) return undefined;
    const own = voted.get(`${validator} ${view}`);
    if (own === undefined || own === blockHash || beaten.get(`${validator} ${view}`) === own) return undefined;
    const detail = `Validator ${validator} signed a keep for ${brief(blockHash)} in view ${view} without a stored proof that ${brief(own)}, which has its fast vote, is beaten.`;
    return reportViolation(atUs, [validator], detail);
  }

  return {
    invariant: "signedOnce",
    interests: ["saved", "signedVote"],
    observe(event) {
      if (!("validator" in event) || !cluster.honest.has(event.validator)) return undefined;
      if (event.type === "saved") return onSaved(event);
      return event.type === "signedVote" && event.vote.ballot.kind === "keep" && namesBlock(event.vote.ballot) ? onKeep(event) : undefined;
    },
  };
}

/** FF5: whether a vote payload counts against a block of its view. */
export function isAgainst({ kind, blockHash }: VotePayload, votedHash: string): boolean {
  return kind === "timeout" || (kind === "fastVote" && blockHash !== votedHash);
}

/** The validators whose valid signatures in the proof are against its block. */
function opponentsIn({ ballot: own, votes, headers }: NoFcProof, cluster: CheckedCluster): ReadonlySet<number> {
  const { domain, bls, blsPublicKeys, ed25519PublicKeys, verifyEd25519 } = cluster;
  const opponents = new Set<number>();
  for (const { ballot, validator, signature } of votes) {
    const signer = holderOf(cluster, validator);
    const publicKey = blsPublicKeys[signer];
    if (publicKey === undefined || ballot.epoch !== own.epoch || ballot.view !== own.view || !isAgainst(ballot, own.blockHash)) continue;
    if (bls.verify(publicKey, voteSigningBytes(domain, ballot), signature)) opponents.add(signer);
  }
  const ours = headers.find(({ header }) => hashHeader(header) === own.blockHash);
  const proposer = ours === undefined ? -1 : holderOf(cluster, ours.header.proposer);
  const publicKey = ed25519PublicKeys[proposer];
  if (publicKey === undefined) return opponents;
  const signed = headers.filter(({ header, signature }) =>
    verifyEd25519(publicKey, proposalSigningBytes(domain, own.view, hashHeader(header)), signature),
  );
  if (new Set(signed.map(({ header }) => hashHeader(header))).size > 1) opponents.add(proposer);
  return opponents;
}
