/** How far the faults of a run can have moved each validator's clock from the true time, in either direction. The range covers both
 *  nodes of a validator with a remote signer. Checks nothing. */

import type { Scenario } from "../scenario/manifest.ts";
import { validatorOfNode } from "../scenario/signer_plan.ts";
import type { TraceEventOf } from "../trace/events.ts";

export interface ClockOffsets {
  observe(event: TraceEventOf<"fault">): void;
  /** The most that the clock was behind, and ahead, at any moment of the span. Neither is negative. */
  rangeOf(validator: number, span: Span): { readonly behindMs: number; readonly aheadMs: number };
}

export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

interface ClockFault {
  readonly validator: number | undefined;
  readonly offsetMs: number;
  readonly partsPerMillion: number;
  readonly beganUs: number;
  endedUs: number;
}

/** Without `areEndsExact` a skew counts for the rest of the run, since an overloaded process may learn of its end at any later time. */
export function createClockOffsets(scenario: Scenario, { areEndsExact }: { readonly areEndsExact: boolean }): ClockOffsets {
  const faults = new Map<number, ClockFault>();
  return {
    observe({ index, edge, atUs, fault: { action } }) {
      if (action.type !== "clockSkew" && action.type !== "clockDrift") return;
      const known = faults.get(index);
      if (known !== undefined && edge === "end" && areEndsExact) known.endedUs = atUs;
      if (edge === "end") return;
      faults.set(index, {
        validator: validatorOfNode(scenario, action.validator),
        offsetMs: action.type === "clockSkew" ? action.offsetMs : 0,
        partsPerMillion: action.type === "clockDrift" ? action.partsPerMillion : 0,
        beganUs: known?.beganUs ?? atUs,
        endedUs: Number.POSITIVE_INFINITY,
      });
    },
    rangeOf(validator, span) {
      let behindMs = 0;
      let aheadMs = 0;
      for (const fault of faults.values()) {
        const offsetMs = fault.validator === validator ? offsetMsOf(fault, span) : 0;
        behindMs += Math.max(0, -offsetMs);
        aheadMs += Math.max(0, offsetMs);
      }
      return { behindMs, aheadMs };
    },
  };
}

/** A skew is gone when it ends, while a clock keeps what it has gained or lost by a drift. */
function offsetMsOf({ offsetMs, partsPerMillion, beganUs, endedUs }: ClockFault, { fromUs, toUs }: Span): number {
  const driftedMs = ((Math.min(endedUs, toUs) - beganUs) / 1_000) * (partsPerMillion / 1_000_000);
  return driftedMs + (endedUs >= fromUs ? offsetMs : 0);
}
