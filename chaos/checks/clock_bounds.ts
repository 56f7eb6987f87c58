/** An upper bound on each validator's clock: exact if no fault touched the clock, otherwise the most that faults can have advanced it. An
 *  offset counts for a while after its fault ends, because a signature may have been decided before a write or a pause. */

import type { TraceEvent } from "../trace/events.ts";

export interface ClockBounds {
  observe(event: TraceEvent): void;
  /** The latest reading at this moment, in milliseconds since the run began. */
  latestMs(validator: number, atUs: number): number;
}

interface Lead {
  /** Offsets that faults set, and until when each counts. */
  readonly skews: Map<number, { readonly offsetMs: number; untilUs: number }>;
  /** The time gained from drifts that have ended. */
  driftMs: number;
  readonly drifts: Map<number, { readonly sinceUs: number; readonly partsPerMillion: number }>;
  pausedSinceUs: number | undefined;
}

/** Longer than any write, and than a proposal that waits for what it lacks. */
const DECIDED_BEFORE_US = 5_000_000;

export function createClockBounds(count: number): ClockBounds {
  const leads = Array.from({ length: count }, (): Lead => ({ skews: new Map(), driftMs: 0, drifts: new Map(), pausedSinceUs: undefined }));

  const gainedMs = (fromUs: number, toUs: number, partsPerMillion: number): number =>
    ((toUs - fromUs) / 1_000) * (Math.max(0, partsPerMillion) / 1_000_000);

  function onPause({ skews, pausedSinceUs }: Lead, endUs: number): void {
    for (const skew of skews.values()) if (skew.untilUs >= (pausedSinceUs ?? endUs)) skew.untilUs += endUs - (pausedSinceUs ?? endUs);
  }

  return {
    observe(event) {
      if (event.type !== "fault") return;
      const { index, atUs, edge } = event;
      const { action } = event.fault;
      const isBegin = edge === "begin";
      if (action.type === "pause") {
        const lead = leads[action.validator];
        if (lead === undefined) return;
        if (!isBegin) onPause(lead, atUs);
        lead.pausedSinceUs = isBegin ? atUs : undefined;
      }
      if (action.type !== "clockSkew" && action.type !== "clockDrift") return;
      const lead = leads[action.validator];
      if (lead === undefined) return;
      if (action.type === "clockSkew")
        lead.skews.set(index, { offsetMs: action.offsetMs, untilUs: isBegin ? Number.POSITIVE_INFINITY : atUs + DECIDED_BEFORE_US });
      else if (isBegin) lead.drifts.set(index, { sinceUs: atUs, partsPerMillion: action.partsPerMillion });
      // The end of any drift resets the clock's rate, but overestimating is safe here.
      const drift = isBegin ? undefined : lead.drifts.get(index);
      if (drift === undefined) return;
      lead.drifts.delete(index);
      lead.driftMs += gainedMs(drift.sinceUs, atUs, drift.partsPerMillion);
    },
    latestMs(validator, atUs) {
      const { skews, driftMs, drifts } = leads[validator] as Lead;
      const skewMs = Math.max(0, ...[...skews.values()].filter(({ untilUs }) => atUs <= untilUs).map(({ offsetMs }) => offsetMs));
      let latest = atUs / 1_000 + skewMs + driftMs;
      for (const { sinceUs, partsPerMillion } of drifts.values()) latest += gainedMs(sinceUs, atUs, partsPerMillion);
      return latest;
    },
  };
}
