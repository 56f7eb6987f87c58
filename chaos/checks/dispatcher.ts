/** Dispatches trace events to checkers. */

import { isOfBuilders, type TraceEvent, type TraceEventType } from "../trace/events.ts";
import type { Checker, Interest, Violation } from "./checker.ts";

/** Passes each trace event to the checkers that are interested in its type, and reports every violation with the checker that found it. */
export function createDispatcher(
  checkers: readonly Checker[],
  { validators, report }: { readonly validators: number; readonly report: (checker: Checker, violation: Violation) => void },
): (event: TraceEvent) => void {
  const interestedIn = (...names: readonly Interest[]): readonly Checker[] =>
    checkers.filter(({ interests }) => interests === undefined || names.some((name) => interests.includes(name)));
  const byType = new Map<TraceEventType, readonly Checker[]>();
  const byMessage = { sent: new Map<string, readonly Checker[]>(), delivered: new Map<string, readonly Checker[]>() };

  function listenersOf(event: TraceEvent): readonly Checker[] {
    if (event.type !== "sent" && event.type !== "delivered") {
      return byType.get(event.type) ?? remember(byType, event.type, interestedIn(event.type));
    }
    const table = event.type === "sent" ? byMessage.sent : byMessage.delivered;
    const { type } = event.message;
    return table.get(type) ?? remember(table, type, interestedIn(event.type, `${event.type} ${type}`));
  }

  return (event) => {
    const isForAll = !isOfBuilders(event, validators);
    for (const checker of listenersOf(event)) {
      if (!isForAll && checker.observesBuilders !== true) continue;
      const violation = checker.observe(event);
      if (violation !== undefined) report(checker, violation);
    }
  };
}

function remember<Key, Value>(table: Map<Key, Value>, key: Key, value: Value): Value {
  table.set(key, value);
  return value;
}
