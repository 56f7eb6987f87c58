/** Startup double-sign check: after each start, an honest validator signs only once peers that form a quorum with it have responded.
 *  After it has stopped signing, it signs nothing until that stop is lifted, even across restarts. R16, R17. */

import type { FactOf } from "../trace/facts.ts";
import type { CheckedCluster, Checker, Interest, Violation } from "./checker.ts";
import { accuserOf } from "./violations.ts";

const FACTS: readonly Interest[] = ["started", "delivered signatures", "saved", "signedVote", "signedProposal", "fault"];

const accuse = accuserOf("heardFirst", "safety");

interface Listener {
  readonly responders: Set<number>;
  /** The validator has persisted that it stopped signing. */
  hasStopped: boolean;
}

/** Here `honest` includes validators whose store was rolled back undetectably, since they need the check most. */
export function createDoubleSignCheckChecker({ honest, weights }: Pick<CheckedCluster, "honest" | "weights">): Checker {
  const listeners = weights.map((): Listener => ({ responders: new Set(), hasStopped: false }));
  const total = weights.reduce((sum, weight) => sum + weight, 0);

  function onSigned({ atUs, validator }: FactOf<"signedVote"> | FactOf<"signedProposal">): Violation | undefined {
    const { responders, hasStopped } = listeners[validator] as Listener;
    if (hasStopped)
      return accuse(atUs, [validator], `Validator ${validator} signs although it had stopped, and nothing has let it begin again.`);
    const weight = [validator, ...responders].reduce((sum, index) => sum + (weights[index] ?? 0), 0);
    if (3 * weight > 2 * total) return undefined;
    const observed = responders.size === 0 ? "nobody" : `only ${[...responders].join(", ")}`;
    return accuse(
      atUs,
      [validator],
      `Validator ${validator} signs after its start although ${observed} responded to its double-sign check.`,
    );
  }

  return {
    invariant: "heardFirst",
    interests: FACTS,
    observe(fact) {
      switch (fact.type) {
        case "started":
          listeners[fact.validator]?.responders.clear();
          return undefined;
        case "delivered":
          if (fact.message.type === "signatures") listeners[fact.to]?.responders.add(fact.from);
          return undefined;
        case "saved": {
          const { stop } = fact.durable;
          const listener = listeners[fact.validator];
          if (stop !== undefined && listener !== undefined) listener.hasStopped = stop.type === "stopped";
          return undefined;
        }
        case "fault": {
          // The older copy may predate the stop.
          const { action } = fact.fault;
          const listener = action.type === "rollback" || action.type === "wipe" ? listeners[action.validator] : undefined;
          if (listener !== undefined && fact.edge === "begin") listener.hasStopped = false;
          return undefined;
        }
        case "signedVote":
        case "signedProposal":
          return honest.has(fact.validator) ? onSigned(fact) : undefined;
        default:
          return undefined;
      }
    },
  };
}
