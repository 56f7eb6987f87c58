/** Detects that a validator loses its store, and with it all its history. */

import type { TraceEvent } from "../trace/events.ts";

/** Returns the validator that this trace event wipes. A running validator shows up as stopped; one that is down is named only by the
 *  fault. */
export function wipedBy(event: TraceEvent): number | undefined {
  if (event.type === "stopped") return event.why === "wipe" ? event.validator : undefined;
  if (event.type !== "fault" || event.edge !== "begin") return undefined;
  const { action } = event.fault;
  return action.type === "wipe" ? action.validator : undefined;
}
