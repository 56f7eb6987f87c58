/** Growth: a chain that finalizes nothing grows slowly. A block too far above execution must be empty and has no priority, so an honest
 *  leader waits for the heartbeat, which doubles with every 64 certified but unfinalized blocks, up to a minute. After a failed view it
 *  does not wait. R5; consensus/SPEC.md, "Timers". */

import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { milliseconds, reporterOf } from "./violations.ts";

const DOUBLED_EVERY = 64;
const PAUSE_MS_MAX = 60_000;
/** The first block beyond the lag limit is exempt: it is proposed in the step that learns its parent's QC, before the check for pending
 *  work. */
const EMPTY_ABOVE = 64 + 1;
/** How much faster than the true time a validator's clock may run. */
const CLOCK_SLACK = 0.99;
const VIEWS_KEPT = 1_024;

const reportViolation = reporterOf("bounds", "safety");

export function createGrowthChecker(
  { honest, weights, membership }: Pick<CheckedCluster, "honest" | "weights" | "membership">,
  { protocol }: Pick<Scenario, "protocol">,
): Checker {
  const { provesFinality } = createQuorum(weights, membership?.seats);
  /** When a block of the view was first proposed, by view. */
  const proposedAtUs = new RecentMap<number, number>(VIEWS_KEPT);
  let finalHeight: number = membership?.root?.height ?? 0;

  function onProposal({ atUs, validator, proposal: { header } }: TraceEventOf<"signedProposal">): Violation | undefined {
    if (proposedAtUs.get(header.view) !== undefined) return undefined;
    proposedAtUs.set(header.view, atUs);
    const parentAtUs = proposedAtUs.get(header.parentView);
    const isAfterLostView = header.view !== header.parentView + 1;
    if (!honest.has(validator) || parentAtUs === undefined || isAfterLostView) return undefined;
    if (header.height - header.executedHeight <= EMPTY_ABOVE) return undefined;
    const unfinal = header.height - 1 - finalHeight;
    const pauseMs = Math.min(PAUSE_MS_MAX, protocol.heartbeatMs * 2 ** Math.max(0, Math.floor(unfinal / DOUBLED_EVERY)));
    if (atUs - parentAtUs >= pauseMs * 1_000 * CLOCK_SLACK) return undefined;
    const detail = `Validator ${validator} proposes height ${header.height} ${milliseconds(atUs - parentAtUs)} after its parent, with ${unfinal} heights above the last final one: such a chain grows by one block in ${pauseMs} ms at most.`;
    return reportViolation(atUs, [validator], detail);
  }

  return {
    invariant: "bounds",
    interests: ["signedProposal", "saved", "certificate"],
    observe(event) {
      if (event.type === "signedProposal") return onProposal(event);
      if (event.type === "saved") finalHeight = Math.max(finalHeight, event.durable.finality.at(-1)?.height ?? 0);
      if (event.type === "certificate" && provesFinality(event.certificate))
        finalHeight = Math.max(finalHeight, event.certificate.ballot.height);
      return undefined;
    },
  };
}
