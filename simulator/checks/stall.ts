/** Stall: in a scenario that leaves no quorum, nothing new is finalized while the faults last. Blocks in flight when the last fault began
 *  may still finalize, within a grace period derived from the scenario. */

import type { FaultAction, FaultType, Scenario, Topology } from "../scenario/manifest.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { milliseconds, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("noProgressWhenCut", "safety");

export function createStallChecker({ honest }: Pick<CheckedCluster, "honest">, scenario: Scenario): Checker {
  const graceUs = stallGraceMs(scenario) * 1_000;
  // Where no fault takes a validator or a link away, lost messages cause the stall.
  const hasLasting = scenario.faults.some(({ action }) => isLasting(action));
  const isCause = (action: FaultAction): boolean => !hasLasting || isLasting(action);
  const expected = scenario.faults.filter(({ action }) => isCause(action)).length;
  let begun = 0;
  let begunAtUs = 0;
  let isOver = false;
  let finalHeight = 0;

  return {
    invariant: "noProgressWhenCut",
    interests: ["fault", "phase", "saved"],
    observe(event) {
      switch (event.type) {
        case "fault":
          if (!isCause(event.fault.action)) return undefined;
          // Only all faults together remove the quorum, so one that ends before the heal phase may restore it.
          if (event.edge === "end") isOver = true;
          else begun++;
          begunAtUs = event.atUs;
          return undefined;
        case "phase":
          if (event.phase !== "faults") isOver = true;
          return undefined;
        case "saved": {
          const height = honest.has(event.validator) ? (event.durable.finality.at(-1)?.height ?? 0) : 0;
          if (height <= finalHeight) return undefined;
          const before = finalHeight;
          finalHeight = height;
          if (begun < expected || isOver || event.atUs <= begunAtUs + graceUs) return undefined;
          const detail = `Validator ${event.validator} made height ${height} final, above ${before}, ${milliseconds(event.atUs - begunAtUs)} after the last fault began, although no quorum is left.`;
          return reportViolation(event.atUs, [event.validator], detail);
        }
        default:
          return undefined;
      }
    },
  };
}

/** Faults that take validators or links away. */
const LASTING: readonly FaultType[] = [
  "partition",
  "cut",
  "crash",
  "pause",
  "lateStart",
  "wipe",
  "diskFull",
  "bitFlip",
  "truncate",
  "rollback",
];

const isLasting = ({ type }: FaultAction): boolean => LASTING.includes(type);

/** Long enough for messages in flight: a few message delays, a repeated request and a slow disk. */
export function stallGraceMs({ topology, protocol }: Pick<Scenario, "topology" | "protocol">): number {
  return 1_000 + 4 * protocol.resendMs + 8 * (longestDelayMs(topology) + protocol.syncMs[1]);
}

/** The longest one-way delay of the topology, without faults. */
export function longestDelayMs(topology: Topology): number {
  if (topology.type === "uniform") return topology.delayMs[1];
  const longest = Math.max(0, ...topology.matrix.roundTripMs.flat());
  return (longest / 2) * (1 + topology.jitter);
}
