/** No progress without a quorum: a validator finalizes a block only with commit votes that can have reached it. A partition smaller than
 *  a quorum can only complete certificates from votes signed earlier. R3, R7. */

import type { Certificate } from "../../types/votes/vote.ts";
import type { FactOf } from "../trace/facts.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { createReach, REACH_FACTS } from "./reach.ts";
import { accuserOf, brief, milliseconds } from "./violations.ts";

const accuse = accuserOf("noProgressWhenCut", "safety");

export function createNoProgressWithoutQuorumChecker(cluster: CheckedCluster): Checker {
  const quorum = createQuorum(cluster.weights, cluster.membership?.seats);
  const reach = createReach(cluster);
  /** When each validator first signed a commit vote in a view, for any block. An earlier time only makes the check more lenient. */
  const commits = new RecentMap<number, (number | undefined)[]>(VIEWS_MAX);

  function noteCommit({ atUs, validator, vote }: FactOf<"signedVote">): void {
    const { view } = vote.ballot;
    const times = commits.get(view) ?? [];
    if (times.length === 0) commits.set(view, times);
    times[validator] ??= atUs;
  }

  function validate({ atUs, validator }: FactOf<"saved">, certificate: Certificate): Violation | undefined {
    const { view, height, blockHash } = certificate.ballot;
    const times = commits.get(view) ?? [];
    const unreached: number[] = [];
    let weight = 0;
    for (const signer of quorum.signersOf(certificate.signers) ?? []) {
      const signedAtUs = times[signer];
      if (signedAtUs !== undefined && signedAtUs > reach.reachedUntilUs(validator, signer)) unreached.push(signer);
      else weight += quorum.weightOf([signer]);
    }
    if (quorum.isQuorum(weight)) return undefined;
    const since = unreached.map((signer) => `${signer} (${describeSince(reach.reachedUntilUs(validator, signer))})`).join(", ");
    const missing = unreached.length === 0 ? "" : ` It is cut off from ${since}, whose commit votes came later.`;
    const detail = `Validator ${validator} made block ${brief(blockHash)} of height ${height} final by a CC of view ${view}, of which a weight of ${weight} of ${quorum.total} can have reached it.${missing}`;
    return accuse(atUs, [validator], detail);
  }

  return {
    invariant: "noProgressWhenCut",
    interests: [...REACH_FACTS, "signedVote", "saved"],
    observe(fact) {
      if (fact.type === "signedVote") {
        if (fact.vote.ballot.kind === "commit") noteCommit(fact);
        return undefined;
      }
      if (fact.type !== "saved") {
        reach.observe(fact);
        return undefined;
      }
      const last = fact.durable.finality.at(-1);
      return last === undefined || reach.isWhole || !cluster.honest.has(fact.validator) ? undefined : validate(fact, last.certificate);
    },
  };
}

function describeSince(reachedUntilUs: number): string {
  return reachedUntilUs < 0 ? "since the beginning" : `since ${milliseconds(reachedUntilUs)}`;
}
