/** No progress without a quorum: a validator finalizes a block only with commit votes or fast votes that can have reached it. A
 *  partition smaller than a quorum can only complete certificates from votes signed earlier. R3, R7. */

import type { Certificate } from "../../types/votes/vote.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { CERTIFICATE_NAMES, VOTE_NAMES } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { createReach, REACH_EVENTS } from "./reach.ts";
import { brief, milliseconds, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("noProgressWhenCut", "safety");

export function createNoProgressWithoutQuorumChecker(cluster: CheckedCluster): Checker {
  const quorum = createQuorum(cluster.weights, cluster.membership?.seats);
  const reach = createReach(cluster);
  /** When each validator first signed a vote payload, by kind and view, for any block. An earlier time only makes the check more
   *  lenient. */
  const signedAt = new RecentMap<string, (number | undefined)[]>(VIEWS_MAX, cluster.window);
  let splits = 0;

  function noteVotePayload({ atUs, validator, vote }: TraceEventOf<"signedVote">): void {
    const name = `${vote.ballot.kind} ${vote.ballot.view}`;
    const times = signedAt.get(name) ?? [];
    if (times.length === 0) signedAt.set(name, times);
    times[validator] ??= atUs;
  }

  function validate({ atUs, validator }: TraceEventOf<"saved">, certificate: Certificate): Violation | undefined {
    const { kind, view, height, blockHash } = certificate.ballot;
    if (cluster.window?.isOldView(view) === true) return undefined;
    const times = signedAt.get(`${kind} ${view}`) ?? [];
    const unreached: number[] = [];
    let weight = 0;
    for (const signer of quorum.signersOf(certificate.signers) ?? []) {
      const signedAtUs = times[signer];
      if (signedAtUs !== undefined && signedAtUs > reach.reachedUntilUs(validator, signer)) unreached.push(signer);
      else weight += quorum.weightOf([signer]);
    }
    if (kind === "fastVote" ? quorum.isFast(weight) : quorum.isQuorum(weight)) return undefined;
    const since = unreached.map((signer) => `${signer} (${describeSince(reach.reachedUntilUs(validator, signer))})`).join(", ");
    const missing = unreached.length === 0 ? "" : ` It is cut off from ${since}, whose ${VOTE_NAMES[kind]}s came later.`;
    const detail = `Validator ${validator} made block ${brief(blockHash)} of height ${height} final by a ${CERTIFICATE_NAMES[kind]} of view ${view}, of which a weight of ${weight} of ${quorum.total} can have reached it.${missing}`;
    return reportViolation(atUs, [validator], detail);
  }

  return {
    invariant: "noProgressWhenCut",
    interests: [...REACH_EVENTS, "signedVote", "saved"],
    observed: () => (splits === 0 ? undefined : { count: splits }),
    observe(event) {
      if (event.type === "signedVote") {
        if (event.vote.ballot.kind === "commit" || event.vote.ballot.kind === "fastVote") noteVotePayload(event);
        return undefined;
      }
      if (event.type !== "saved") {
        const wasWhole = reach.isWhole;
        reach.observe(event);
        if (wasWhole && !reach.isWhole) splits++;
        return undefined;
      }
      const last = event.durable.finality.at(-1);
      return last === undefined || reach.isWhole || !cluster.honest.has(event.validator) ? undefined : validate(event, last.certificate);
    },
  };
}

function describeSince(reachedUntilUs: number): string {
  return reachedUntilUs < 0 ? "since the beginning" : `since ${milliseconds(reachedUntilUs)}`;
}
