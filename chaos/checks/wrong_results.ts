/** A validator under the fault `wrongResult` has other roots and validation results for purpose. Once it is corrected, they must agree
 *  again. */

import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent, TraceEventType } from "../trace/events.ts";
import type { Checker } from "./checker.ts";

const RESULT_EVENTS: readonly TraceEventType[] = ["saved", "ordered", "finalized", "validated", "diverged"];

type Faulted = Pick<Scenario, "faults">;

/** Hides from `checker` the results and validation results of a validator during that fault. */
export function exceptWrongResults(checker: Checker, scenario: Faulted): Checker {
  return except(
    checker,
    scenario,
    (event, wrong) => RESULT_EVENTS.includes(event.type) && "validator" in event && wrong.has(event.validator),
  );
}

/** Hides from `checker` that the two sides blame each other for their blocks. Evidence is still shown. */
export function exceptDisputedBlocks(checker: Checker, scenario: Faulted): Checker {
  return except(checker, scenario, (event, wrong) => wrong.size > 0 && event.type === "penalized" && event.reason === "invalidBlock");
}

function except(checker: Checker, { faults }: Faulted, isHidden: (event: TraceEvent, wrong: ReadonlySet<number>) => boolean): Checker {
  if (faults.every(({ action }) => action.type !== "wrongResult")) return checker;
  const wrong = new Set<number>();
  return {
    ...checker,
    ...(checker.interests && { interests: [...new Set([...checker.interests, "fault", "started"] as const)] }),
    observe(event) {
      if (event.type === "fault" && event.edge === "begin" && event.fault.action.type === "wrongResult")
        wrong.add(event.fault.action.validator);
      if (event.type === "started") wrong.delete(event.validator);
      return isHidden(event, wrong) ? undefined : checker.observe(event);
    },
  };
}
