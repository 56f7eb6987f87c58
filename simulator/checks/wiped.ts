/** Detects that a validator loses its store, and with it all its history. */

import type { Fact } from "../trace/facts.ts";

/** Returns the validator that this fact wipes. A running validator shows up as stopped; one that is down is named only by the fault. */
export function wipedBy(fact: Fact): number | undefined {
  if (fact.type === "stopped") return fact.why === "wipe" ? fact.validator : undefined;
  if (fact.type !== "fault" || fact.edge !== "begin") return undefined;
  const { action } = fact.fault;
  return action.type === "wipe" ? action.validator : undefined;
}
