/** Suspects are validators whose store was rolled back undetectably. They may contradict their earlier signatures, so they no longer
 *  count as honest. */

import type { TraceEvent } from "../trace/events.ts";
import type { CheckedCluster } from "./checker.ts";

export interface Suspects {
  /** The cluster as checkers see it: its set of honest validators shrinks while the run goes on. */
  readonly cluster: CheckedCluster;
  /** Must receive each trace event before any checker does. */
  observe(event: TraceEvent): void;
}

export function createSuspects(cluster: CheckedCluster): Suspects {
  const honest = new Set(cluster.honest);
  return {
    cluster: { ...cluster, honest },
    observe(event) {
      const rolledBack = rolledBackBy(event);
      if (rolledBack !== undefined) honest.delete(rolledBack.validator);
    },
  };
}

/** If this trace event is an undetectable rollback, returns the validator and the number of writes that it lost. */
export function rolledBackBy(event: TraceEvent): { readonly validator: number; readonly saves: number } | undefined {
  if (event.type !== "fault" || event.edge !== "begin") return undefined;
  const { action } = event.fault;
  return action.type === "rollback" && action.hidesCounter === true ? action : undefined;
}
