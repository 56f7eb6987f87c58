/** VD1 for a scripted scenario: what its checks have looked at, and the nodes that it has killed. */

import type { TraceEvent, TraceEventType } from "../../chaos/trace/events.ts";
import { checkOf, type Verdict } from "../../chaos/verdict/verdict.ts";

/** The checks of `checks.ts`, by the events that they depend on. */
const SUBJECTS = [
  { type: "finalized", unit: "finalizations", names: ["agreement", "ancestry", "stateRoots", "progress"] },
  { type: "signedVote", unit: "votes", names: ["signedOnce", "commitExcludesTimeout", "recordBeforeSignature", "noHonestAccused"] },
  { type: "signedProposal", unit: "proposals", names: ["validity"] },
  { type: "started", unit: "starts", names: ["noCrash"] },
] as const;

export function createEpochCounts(): {
  observe(event: TraceEvent): void;
  read(run: { readonly isCutShort: boolean }): Omit<Verdict, "outcome">;
} {
  const counts = new Map<TraceEventType, number>();
  let kills = 0;
  return {
    observe(event) {
      counts.set(event.type, (counts.get(event.type) ?? 0) + 1);
      if (event.type === "stopped" && event.why === "crash") kills++;
    },
    read: ({ isCutShort }) => ({
      checks: SUBJECTS.flatMap(({ type, unit, names }) =>
        names.map((name) => {
          const incomplete = isCutShort && name === "progress" ? "a violation ended the run" : undefined;
          return checkOf({ name, count: counts.get(type) ?? 0, unit, isRequired: true, incomplete });
        }),
      ),
      faults: kills === 0 ? [] : [{ path: "script", fault: "the script kills nodes", count: kills, unit: "kills", isOptional: false }],
    }),
  };
}
