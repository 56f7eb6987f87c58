/** Coverage points of fast finality, derived from facts. */

import type { Ballot } from "../../types/votes/vote.ts";
import type { Count } from "./coverage_validator.ts";
import type { Fact, FactOf } from "./facts.ts";
import { RecentMap } from "./recent_map.ts";

const VIEWS_MAX = 512;

/** Takes every fact. */
export function createFastCoverage(count: Count): (fact: Fact) => void {
  /** The ballots of each view's fast QCs and KCs. */
  const views = new RecentMap<number, readonly Ballot[]>(VIEWS_MAX);
  const has = ({ kind, view, blockHash }: Pick<Ballot, "kind" | "view" | "blockHash">): boolean =>
    views.get(view)?.some((each) => each.kind === kind && each.blockHash === blockHash) === true;

  function onCertificate(ballot: Ballot): void {
    if ((ballot.kind !== "fastVote" && ballot.kind !== "keep") || has(ballot)) return;
    const earlier = views.get(ballot.view) ?? [];
    views.set(ballot.view, [...earlier, ballot]);
    if (earlier.some(({ kind }) => kind !== ballot.kind)) count("fastQcAndKcOfOneView");
    if (ballot.kind === "keep" && earlier.some(({ kind }) => kind === "keep")) count("twoKcsOfOneView");
  }

  function onSaved({ durable }: FactOf<"saved">): void {
    for (const {
      view,
      blockHash,
      certificate: { ballot },
    } of durable.finality) {
      if (ballot.kind === "fastVote") count("finalByFc");
      else if (ballot.blockHash === blockHash && has({ kind: "fastVote", view, blockHash })) count("fastBlockFinalByCc");
      if (has({ kind: "keep", view, blockHash })) count("keptBlockFinal");
    }
    for (const { headers } of durable.beaten ?? []) {
      count("ownBlockBeaten");
      if (headers.length > 0) count("beatenByTwoHeaders");
    }
  }

  return (fact) => {
    if (fact.type === "saved") onSaved(fact);
    if (fact.type === "certificate") onCertificate(fact.certificate.ballot);
    if (fact.type === "signedVote" && fact.vote.ballot.kind === "fastVote") count("fastVoteSigned");
    if (fact.type === "enteredView" && fact.by === "KC") count("viewLeftByKc");
  };
}
