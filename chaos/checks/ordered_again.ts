/** Checks M2 from outside: an honest leader proposes no transaction that it has seen finalized since it started. On chains without
 *  nonces, nothing else prevents a transaction from executing twice. */

import type { TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("validity", "safety");

export function createOrderedAgainChecker({ honest, window }: Pick<CheckedCluster, "honest" | "window">): Checker {
  /** By validator, the transactions that were final there since it started, with their heights. */
  const finals = new Map<number, RecentMap<string, number>>();
  /** By validator, the epoch and view of its last proposal. A leader that repeats it may have learnt more since it built the block. */
  const proposedIn = new Map<number, string>();

  function onProposal({ atUs, validator, proposal }: TraceEventOf<"signedProposal">): Violation | undefined {
    const position = `${proposal.header.epoch} ${proposal.header.view}`;
    if (proposedIn.get(validator) === position) return undefined;
    proposedIn.set(validator, position);
    const seen = finals.get(validator);
    if (seen === undefined || !honest.has(validator)) return undefined;
    for (const hash of proposal.transactionHashes) {
      const height = seen.get(hash);
      if (height === undefined) continue;
      const detail = `Validator ${validator} proposed transaction ${brief(hash)} at height ${proposal.header.height}, although it knew it as final since height ${height}.`;
      return reportViolation(atUs, [validator], detail);
    }
    return undefined;
  }

  return {
    invariant: "validity",
    interests: ["started", "finalized", "signedProposal"],
    observe(event) {
      if (event.type === "started") finals.set(event.validator, new RecentMap(ANY_COUNT, window));
      else if (event.type === "signedProposal") return onProposal(event);
      else if (event.type === "finalized") {
        const seen = finals.get(event.validator);
        for (const { header, receipts } of event.blocks) for (const { hash } of receipts) seen?.set(hash, header.height);
      }
      return undefined;
    },
  };
}
