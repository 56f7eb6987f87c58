/** Brings facts to checkers. */

import { type Fact, type FactType, isOfBuilders } from "../trace/facts.ts";
import type { Checker, Violation } from "./checker.ts";

/** Hands each fact to those who care for its type, and reports every violation with the checker that found it. */
export function createDispatcher(
  checkers: readonly Checker[],
  { validators, report }: { readonly validators: number; readonly report: (checker: Checker, violation: Violation) => void },
): (fact: Fact) => void {
  const tables = new Map<FactType, readonly Checker[]>();
  return (fact) => {
    const isForAll = !isOfBuilders(fact, validators);
    let interested = tables.get(fact.type);
    if (interested === undefined) {
      interested = checkers.filter(({ interests }) => interests === undefined || interests.includes(fact.type));
      tables.set(fact.type, interested);
    }
    for (const checker of interested) {
      if (!isForAll && checker.hearsBuilders !== true) continue;
      const violation = checker.observe(fact);
      if (violation !== undefined) report(checker, violation);
    }
  };
}
