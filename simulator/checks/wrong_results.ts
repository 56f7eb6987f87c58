/** A validator under the fault `wrongResult` has other roots and verdicts on purpose. Once it is corrected, they must agree again. */

import type { Scenario } from "../scenario/manifest.ts";
import type { Fact, FactType } from "../trace/facts.ts";
import type { Checker } from "./checker.ts";

const RESULT_FACTS: readonly FactType[] = ["saved", "ordered", "finalized", "validated", "diverged"];

type Faulted = Pick<Scenario, "faults">;

/** Hides from `checker` the results and verdicts of a validator during that fault. */
export function exceptWrongResults(checker: Checker, scenario: Faulted): Checker {
  return except(checker, scenario, (fact, wrong) => RESULT_FACTS.includes(fact.type) && "validator" in fact && wrong.has(fact.validator));
}

/** Hides from `checker` that the two sides blame each other for their blocks. Evidence is still shown. */
export function exceptDisputedBlocks(checker: Checker, scenario: Faulted): Checker {
  return except(checker, scenario, (fact, wrong) => wrong.size > 0 && fact.type === "penalized" && fact.reason === "invalidBlock");
}

function except(checker: Checker, { faults }: Faulted, isHidden: (fact: Fact, wrong: ReadonlySet<number>) => boolean): Checker {
  if (faults.every(({ action }) => action.type !== "wrongResult")) return checker;
  const wrong = new Set<number>();
  return {
    ...checker,
    ...(checker.interests && { interests: [...new Set([...checker.interests, "fault", "started"] as const)] }),
    observe(fact) {
      if (fact.type === "fault" && fact.edge === "begin" && fact.fault.action.type === "wrongResult")
        wrong.add(fact.fault.action.validator);
      if (fact.type === "started") wrong.delete(fact.validator);
      return isHidden(fact, wrong) ? undefined : checker.observe(fact);
    },
  };
}
