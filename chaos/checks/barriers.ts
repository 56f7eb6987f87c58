/** CL75: a barrier at an honest validator includes every block that any node had as final when it began. That covers both nodes of a
 *  validator with a remote signer, whichever has the lease. */

import type { Scenario } from "../scenario/manifest.ts";
import { validatorOfNode } from "../scenario/signer_plan.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { milliseconds, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("barriers", "safety");

export function createBarriersChecker(cluster: Pick<CheckedCluster, "honest">, scenario: Scenario): Checker {
  /** When each higher height was first final, and where. */
  const rises: { readonly atUs: number; readonly validator: number; readonly height: number }[] = [];
  let count = 0;
  return {
    invariant: "barriers",
    interests: ["ordered", "barrier"],
    observesBuilders: true,
    observed: () => ({ count }),
    observe(event) {
      if (event.type === "ordered") {
        const height = event.blocks.at(-1)?.height ?? 0;
        if (height > (rises.at(-1)?.height ?? 0)) rises.push({ atUs: event.atUs, validator: event.validator, height });
      }
      if (event.type !== "barrier" || !cluster.honest.has(validatorOfNode(scenario, event.validator) ?? -1)) return undefined;
      count++;
      const { atUs, validator, beganUs, height } = event;
      const final = rises.findLast((rise) => rise.atUs < beganUs);
      if (final === undefined || final.height <= height) return undefined;
      const ended = `A barrier at node ${validator} began at ${milliseconds(beganUs)} and ended with height ${height}.`;
      const missed = `Height ${final.height} was final at node ${final.validator} since ${milliseconds(final.atUs)}.`;
      return reportViolation(atUs, [validator, final.validator], `${ended} ${missed}`);
    },
  };
}
