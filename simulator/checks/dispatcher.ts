/** Dispatches facts to checkers. */

import { type Fact, type FactType, isOfBuilders } from "../trace/facts.ts";
import type { Checker, Interest, Violation } from "./checker.ts";

/** Passes each fact to the checkers that are interested in its type, and reports every violation with the checker that found it. */
export function createDispatcher(
  checkers: readonly Checker[],
  { validators, report }: { readonly validators: number; readonly report: (checker: Checker, violation: Violation) => void },
): (fact: Fact) => void {
  const interestedIn = (...names: readonly Interest[]): readonly Checker[] =>
    checkers.filter(({ interests }) => interests === undefined || names.some((name) => interests.includes(name)));
  const byType = new Map<FactType, readonly Checker[]>();
  const byMessage = { sent: new Map<string, readonly Checker[]>(), delivered: new Map<string, readonly Checker[]>() };

  function listenersOf(fact: Fact): readonly Checker[] {
    if (fact.type !== "sent" && fact.type !== "delivered") {
      return byType.get(fact.type) ?? remember(byType, fact.type, interestedIn(fact.type));
    }
    const table = fact.type === "sent" ? byMessage.sent : byMessage.delivered;
    const { type } = fact.message;
    return table.get(type) ?? remember(table, type, interestedIn(fact.type, `${fact.type} ${type}`));
  }

  return (fact) => {
    const isForAll = !isOfBuilders(fact, validators);
    for (const checker of listenersOf(fact)) {
      if (!isForAll && checker.observesBuilders !== true) continue;
      const violation = checker.observe(fact);
      if (violation !== undefined) report(checker, violation);
    }
  };
}

function remember<Key, Value>(table: Map<Key, Value>, key: Key, value: Value): Value {
  table.set(key, value);
  return value;
}
