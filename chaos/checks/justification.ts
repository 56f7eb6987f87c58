/** Justification (R1): a block that an honest validator stores for voting carries its parent's QC or KC (none after genesis or the
 *  previous epoch's closing block), and TCs for exactly the newest views that it skips. Blocks from catch-up rely on their CC alone and
 *  are not checked. */

import type { Block } from "../../types/blocks/block.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import { isCertifying } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { rootViewOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

/** R1: a block carries at most this many TCs inline, the newest ones. */
const INLINE_MAX = 16;

const reportViolation = reporterOf("ancestry", "safety");

export function createJustificationChecker(cluster: Pick<CheckedCluster, "honest" | "membership" | "window">): Checker {
  const { honest } = cluster;
  /** Validators mostly share block objects, so each is checked once. */
  const validated = new WeakSet<Block>();
  /** Ancestors of certified blocks are accepted without a justification, since a quorum has seen it. No validator may vote for them. */
  const bare = new RecentMap<string, true>(ANY_COUNT, cluster.window);

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    for (const { blockHash, block } of durable.blocks) {
      if (validated.has(block) || durable.finality.some((entry) => entry.blockHash === blockHash)) continue;
      validated.add(block);
      const error = findError(block, rootViewOf(cluster));
      if (error === undefined) continue;
      if (block.parentCertificate === undefined && block.timeoutCertificates.length === 0) {
        bare.set(`${validator} ${blockHash}`, true);
        continue;
      }
      const { height, view } = block.header;
      const detail = `Validator ${validator} stored block ${brief(blockHash)} of height ${height} and view ${view} ${error}.`;
      return reportViolation(atUs, [validator], detail);
    }
    return undefined;
  }

  return {
    invariant: "ancestry",
    interests: ["saved", "signedVote"],
    observe(event) {
      if (event.type === "saved" && honest.has(event.validator)) return onSaved(event);
      if (event.type !== "signedVote" || !isCertifying(event.vote.ballot.kind) || !honest.has(event.validator)) return undefined;
      const { blockHash, view } = event.vote.ballot;
      if (!bare.has(`${event.validator} ${blockHash}`)) return undefined;
      const detail = `Validator ${event.validator} voted in view ${view} for block ${brief(blockHash)}, which it holds without any justification.`;
      return reportViolation(event.atUs, [event.validator], detail);
    },
  };
}

function findError({ header, parentCertificate, timeoutCertificates }: Block, rootView: number): string | undefined {
  const { view, height, parentHash, parentView } = header;
  if (parentView === rootView) {
    if (parentCertificate !== undefined) return "over genesis with the certificate of a parent";
  } else {
    if (parentCertificate === undefined) return "without a certificate of its parent";
    const { ballot } = parentCertificate;
    const isOfParent = isCertifying(ballot.kind) && ballot.view === parentView && ballot.blockHash === parentHash;
    if (!isOfParent || ballot.height !== height - 1)
      return `whose parent is ${brief(parentHash)} of view ${parentView}, with a ${ballot.kind} certificate of view ${ballot.view} for ${brief(ballot.blockHash)}`;
  }
  const first = Math.max(parentView + 1, view - INLINE_MAX);
  const views = timeoutCertificates.map(({ ballot }) => (ballot.kind === "timeout" ? ballot.view : 0));
  const isComplete = views.length === view - first && views.every((shown, index) => shown === first + index);
  return isComplete ? undefined : `with TCs of the views [${views.join(", ")}] instead of those from ${first} to ${view - 1}`;
}
