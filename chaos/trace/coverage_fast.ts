/** Coverage points of fast finality, derived from trace events. */

import type { VotePayload } from "../../types/votes/vote.ts";
import type { Count } from "./coverage_validator.ts";
import type { TraceEvent, TraceEventOf } from "./events.ts";
import { RecentMap } from "./recent_map.ts";

const VIEWS_MAX = 512;

/** Takes every trace event. */
export function createFastCoverage(count: Count): (event: TraceEvent) => void {
  /** The vote payloads of each view's fast QCs and KCs. */
  const views = new RecentMap<number, readonly VotePayload[]>(VIEWS_MAX);
  const has = ({ kind, view, blockHash }: Pick<VotePayload, "kind" | "view" | "blockHash">): boolean =>
    views.get(view)?.some((each) => each.kind === kind && each.blockHash === blockHash) === true;

  function onCertificate(ballot: VotePayload): void {
    if ((ballot.kind !== "fastVote" && ballot.kind !== "keep") || has(ballot)) return;
    const earlier = views.get(ballot.view) ?? [];
    views.set(ballot.view, [...earlier, ballot]);
    if (earlier.some(({ kind }) => kind !== ballot.kind)) count("fastQcAndKcOfOneView");
    if (ballot.kind === "keep" && earlier.some(({ kind }) => kind === "keep")) count("twoKcsOfOneView");
  }

  function onSaved({ durable }: TraceEventOf<"saved">): void {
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

  return (event) => {
    if (event.type === "saved") onSaved(event);
    if (event.type === "certificate") onCertificate(event.certificate.ballot);
    if (event.type === "signedVote" && event.vote.ballot.kind === "fastVote") count("fastVoteSigned");
    if (event.type === "enteredView" && event.by === "KC") count("viewLeftByKc");
  };
}
