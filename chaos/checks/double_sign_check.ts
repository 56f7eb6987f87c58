/** Startup double-sign check: after each start, an honest validator signs only once peers that form a quorum with it have responded.
 *  After it has stopped signing, it signs nothing until that stop is lifted, even across restarts. R16, R17. */

import type { TraceEventOf } from "../trace/events.ts";
import type { CheckedCluster, Checker, Interest, Violation } from "./checker.ts";
import { reporterOf } from "./violations.ts";

const EVENTS: readonly Interest[] = ["started", "delivered signatures", "saved", "signedVote", "signedProposal", "fault"];

const reportViolation = reporterOf("heardFirst", "safety");

interface Listener {
  readonly responders: Set<number>;
  /** The validator has persisted that it stopped signing. */
  hasStopped: boolean;
}

/** Here `honest` includes validators whose store was rolled back undetectably, since they need the check most. */
export function createDoubleSignCheckChecker({ honest, weights }: Pick<CheckedCluster, "honest" | "weights">): Checker {
  const listeners = weights.map((): Listener => ({ responders: new Set(), hasStopped: false }));
  const total = weights.reduce((sum, weight) => sum + weight, 0);

  function onSigned({ atUs, validator }: TraceEventOf<"signedVote"> | TraceEventOf<"signedProposal">): Violation | undefined {
    const { responders, hasStopped } = listeners[validator] as Listener;
    if (hasStopped)
      return reportViolation(
        atUs,
        [validator],
        `Validator ${validator} signs although it had stopped, and nothing has let it begin again.`,
      );
    const weight = [validator, ...responders].reduce((sum, index) => sum + (weights[index] ?? 0), 0);
    if (3 * weight > 2 * total) return undefined;
    const observed = responders.size === 0 ? "nobody" : `only ${[...responders].join(", ")}`;
    return reportViolation(
      atUs,
      [validator],
      `Validator ${validator} signs after its start although ${observed} responded to its double-sign check.`,
    );
  }

  return {
    invariant: "heardFirst",
    interests: EVENTS,
    observe(event) {
      switch (event.type) {
        case "started":
          listeners[event.validator]?.responders.clear();
          return undefined;
        case "delivered":
          if (event.message.type === "signatures") listeners[event.to]?.responders.add(event.from);
          return undefined;
        case "saved": {
          const { stop } = event.durable;
          const listener = listeners[event.validator];
          if (stop !== undefined && listener !== undefined) listener.hasStopped = stop.type === "stopped";
          return undefined;
        }
        case "fault": {
          // The older copy may predate the stop.
          const { action } = event.fault;
          const listener = action.type === "rollback" || action.type === "wipe" ? listeners[action.validator] : undefined;
          if (listener !== undefined && event.edge === "begin") listener.hasStopped = false;
          return undefined;
        }
        case "signedVote":
        case "signedProposal":
          return honest.has(event.validator) ? onSigned(event) : undefined;
        default:
          return undefined;
      }
    },
  };
}
