/** Heard before signed: in each life of a validator, the first signature of an honest one follows answers of others that are a quorum together
 *  with it, and once it has stopped for good it signs nothing until it may again, in whichever life. R16, R17. */

import type { FactOf } from "../trace/facts.ts";
import type { CheckedCluster, Checker, Interest, Violation } from "./checker.ts";
import { accuserOf } from "./violations.ts";

const FACTS: readonly Interest[] = ["started", "delivered signatures", "saved", "signedVote", "signedProposal", "fault"];

const accuse = accuserOf("heardFirst", "safety");

interface Listener {
  readonly told: Set<number>;
  /** Its stop is on disk. */
  hasStopped: boolean;
}

/** `honest`: validators whose store was put back unnoticed among them; they above all have to hear. */
export function createDoubleSignCheckChecker({ honest, weights }: Pick<CheckedCluster, "honest" | "weights">): Checker {
  const listeners = weights.map((): Listener => ({ told: new Set(), hasStopped: false }));
  const total = weights.reduce((sum, weight) => sum + weight, 0);

  function onSigned({ atUs, validator }: FactOf<"signedVote"> | FactOf<"signedProposal">): Violation | undefined {
    const { told, hasStopped } = listeners[validator] as Listener;
    if (hasStopped)
      return accuse(atUs, [validator], `Validator ${validator} signs although it had stopped, and nothing has let it begin again.`);
    const weight = [validator, ...told].reduce((sum, index) => sum + (weights[index] ?? 0), 0);
    if (3 * weight > 2 * total) return undefined;
    const observed = told.size === 0 ? "nobody" : `only ${[...told].join(", ")}`;
    return accuse(
      atUs,
      [validator],
      `Validator ${validator} signs after its start although ${observed} told what they hold of its signatures.`,
    );
  }

  return {
    invariant: "heardFirst",
    interests: FACTS,
    observe(fact) {
      switch (fact.type) {
        case "started":
          listeners[fact.validator]?.told.clear();
          return undefined;
        case "delivered":
          if (fact.message.type === "signatures") listeners[fact.to]?.told.add(fact.from);
          return undefined;
        case "saved": {
          const { stop } = fact.durable;
          const listener = listeners[fact.validator];
          if (stop !== undefined && listener !== undefined) listener.hasStopped = stop.type === "stopped";
          return undefined;
        }
        case "fault": {
          // An older copy may be of before the stop.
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
