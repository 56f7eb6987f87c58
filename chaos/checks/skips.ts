/** FF16, FF17: after a fast vote, an honest validator signs a rejection or a skip only if its latest validation result for that block is
 *  negative. Its skip also needs the rejections of all validators, or a stored proof that the block cannot be fast-finalized. R17: finding
 *  its own rejection or skip in a message does not stop its signing. */

import { isRejection, namesBlock } from "../../types/votes/skip.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { type CheckedCluster, type Checker, VIEWS_MAX, type Violation } from "./checker.ts";
import { holdersOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("signedOnce", "safety");

export function createSkipsChecker(cluster: CheckedCluster): Checker {
  /** By validator and view: the block of its fast vote, and whether it has a no-FC proof for that block. */
  const votes = new RecentMap<string, { readonly blockHash: string; isBeaten: boolean }>(VIEWS_MAX, cluster.window);
  /** By validator and block. */
  const refused = new RecentMap<string, boolean>(VIEWS_MAX, cluster.window);
  const rejecters = new RecentMap<number, Set<number>>(VIEWS_MAX, cluster.window);

  function onSigned({ atUs, validator, vote: { ballot } }: TraceEventOf<"signedVote">): Violation | undefined {
    const { kind, view, blockHash } = ballot;
    if (cluster.window?.isOldView(view) === true) return undefined;
    const own = votes.get(`${validator} ${view}`);
    if (kind === "fastVote" && own === undefined) votes.set(`${validator} ${view}`, { blockHash, isBeaten: false });
    if (isRejection(ballot)) rejecters.set(view, (rejecters.get(view) ?? new Set<number>()).add(validator));
    if (kind !== "keep" || namesBlock(ballot) || own === undefined || !cluster.honest.has(validator)) return undefined;
    const what = `Validator ${validator} signed a ${isRejection(ballot) ? "rejection" : "skip"} in view ${view} after its fast vote for ${brief(own.blockHash)}`;
    if (refused.get(`${validator} ${own.blockHash}`) !== true)
      return reportViolation(atUs, [validator], `${what}, which it has not found invalid.`);
    if (isRejection(ballot) || own.isBeaten || rejecters.get(view)?.size === holdersOf(cluster).length) return undefined;
    return reportViolation(atUs, [validator], `${what}, which is neither beaten nor rejected by all.`);
  }

  function onSaved({ atUs, validator, durable: { beaten = [], stop } }: TraceEventOf<"saved">): Violation | undefined {
    for (const { ballot } of beaten) {
      const own = votes.get(`${validator} ${ballot.view}`);
      if (own?.blockHash === ballot.blockHash) own.isBeaten = true;
    }
    if (stop?.type !== "stopped" || !cluster.honest.has(validator) || !rejecters.get(stop.stop.view)?.has(validator)) return undefined;
    return reportViolation(
      atUs,
      [validator],
      `Validator ${validator} stops signing because of view ${stop.stop.view}, whose block it has rejected.`,
    );
  }

  return {
    invariant: "signedOnce",
    interests: ["signedVote", "validated", "saved"],
    observe(event) {
      if (event.type === "validated")
        refused.set(`${event.validator} ${event.blockHash}`, ["invalid", "tooMuchGas"].includes(event.verdict));
      if (event.type === "saved") return onSaved(event);
      return event.type === "signedVote" ? onSigned(event) : undefined;
    },
  };
}
