/** VD6 Stall: in a scenario that leaves no quorum, the chain is seen to stand still, and nothing new is finalized while all its faults
 *  last. Blocks in flight when the last fault began may still finalize, within a grace period derived from the scenario. */

import { faultOf } from "../faults/index.ts";
import type { FaultAction, Scenario, Topology } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { milliseconds, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("noProgressWhenCut", "safety");
const reportNoStall = reporterOf("expectedStall", "safety");

export function createStallChecker({ honest }: Pick<CheckedCluster, "honest">, scenario: Scenario): Checker {
  const graceUs = stallGraceMs(scenario) * 1_000;
  // Where no fault takes a validator or a link away, lost messages cause the stall.
  const hasLasting = scenario.faults.some(({ action }) => isLasting(action));
  const isCause = (action: FaultAction): boolean => !hasLasting || isLasting(action);
  const expected = scenario.faults.filter(({ action }) => isCause(action)).length;
  // An idle chain makes a block in each heartbeat, so a shorter pause shows nothing.
  const stallUsMin = graceUs + scenario.protocol.heartbeatMs * 1_000;
  const stalls = createStallMeter(graceUs);
  let begun = 0;
  let begunAtUs = 0;
  let isOver = false;
  let finalHeight = 0;

  function onSaved(event: TraceEventOf<"saved">): Violation | undefined {
    const height = honest.has(event.validator) ? (event.durable.finality.at(-1)?.height ?? 0) : 0;
    if (height <= finalHeight) return undefined;
    const before = finalHeight;
    finalHeight = height;
    stalls.noteFinal(event.atUs);
    if (begun < expected || isOver || event.atUs <= begunAtUs + graceUs) return undefined;
    const detail = `Validator ${event.validator} made height ${height} final, above ${before}, ${milliseconds(event.atUs - begunAtUs)} after the last fault began, although no quorum is left.`;
    return reportViolation(event.atUs, [event.validator], detail);
  }

  return {
    invariant: "expectedStall",
    interests: ["fault", "phase", "saved"],
    observe(event) {
      switch (event.type) {
        case "fault":
          if (!isCause(event.fault.action)) return undefined;
          stalls.noteFault(event.edge, event.atUs);
          // Only all faults together remove the quorum, so one that ends before the heal phase may restore it.
          if (event.edge === "end") isOver = true;
          else begun++;
          begunAtUs = event.atUs;
          return undefined;
        case "phase":
          if (event.phase === "faults") return undefined;
          isOver = true;
          stalls.end(event.atUs);
          return undefined;
        case "saved":
          return onSaved(event);
        default:
          return undefined;
      }
    },
    finish(atUs) {
      if (stalls.longestUs >= stallUsMin || !stalls.hasGoneOn) return undefined;
      const detail = `The scenario expects a stall, but blocks became final under its faults. The longest pause was ${milliseconds(stalls.longestUs)}, and a stall lasts at least ${milliseconds(stallUsMin)}.`;
      return reportNoStall(atUs, [], detail);
    },
    observed() {
      const incomplete = `no fault lasted long enough to show a stall, which takes ${milliseconds(stallUsMin)}`;
      return { count: Math.floor(stalls.longestUs / 1_000), ...(stalls.longestUs < stallUsMin && { incomplete, isRequired: true }) };
    },
  };
}

interface StallMeter {
  noteFault(edge: "begin" | "end", atUs: number): void;
  noteFinal(atUs: number): void;
  /** Nothing after the heal counts. */
  end(atUs: number): void;
  /** The longest time without a new final block while a fault was active. */
  readonly longestUs: number;
  /** A block became final under a fault, and later than the grace period after the last one began. */
  readonly hasGoneOn: boolean;
}

function createStallMeter(graceUs: number): StallMeter {
  let active = 0;
  let sinceUs = 0;
  let begunAtUs = 0;
  let isOver = false;
  const measure = (atUs: number): void => {
    if (active > 0 && !isOver) meter.longestUs = Math.max(meter.longestUs, atUs - sinceUs);
  };
  const meter = {
    longestUs: 0,
    hasGoneOn: false,
    noteFault(edge: "begin" | "end", atUs: number) {
      measure(atUs);
      if (active === 0) sinceUs = atUs;
      if (edge === "begin") begunAtUs = atUs;
      active += edge === "begin" ? 1 : -1;
    },
    noteFinal(atUs: number) {
      measure(atUs);
      sinceUs = atUs;
      meter.hasGoneOn ||= active > 0 && !isOver && atUs > begunAtUs + graceUs;
    },
    end(atUs: number) {
      measure(atUs);
      isOver = true;
    },
  };
  return meter;
}

const isLasting = (action: FaultAction): boolean => faultOf(action).canEndQuorum === true;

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
