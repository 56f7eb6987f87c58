/** One validator's lane in the timeline: its views and how each ended, its downtimes and their causes, and its totals. */

import { keptDownBy } from "../faults/traits.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { labelOfAction } from "./describe_fault.ts";

/** How a view ended at a validator; `stop`: it went down; `end`: the run was over. */
export type ViewEnd = "QC" | "TC" | "CC" | "KC" | "stop" | "end";

export interface ViewSegment {
  readonly fromUs: number;
  readonly toUs: number;
  readonly view: number;
  readonly leader: number;
  readonly endedBy: ViewEnd;
}

export interface DownTime {
  readonly fromUs: number;
  readonly toUs: number;
  readonly label: string;
}

export interface LaneTotals {
  readonly finalHeight: number;
  readonly highestView: number;
  readonly viewsEntered: number;
  readonly viewsLost: number;
  readonly sent: number;
  readonly lost: number;
  readonly received: number;
  readonly restarts: number;
  readonly downUs: number;
  readonly misbehaviours: number;
}

export interface LaneBuilder {
  observe(event: TraceEvent): void;
  finish(atUs: number): void;
  readonly downTimes: readonly DownTime[];
  readonly totals: LaneTotals;
}

interface OpenView {
  readonly fromUs: number;
  readonly view: number;
  readonly leader: number;
}

/** `onSegment` is called for every finished view, in order. */
export function createLane(validator: number, onSegment: (segment: ViewSegment) => void): LaneBuilder {
  let open: OpenView | undefined;
  let down: { readonly fromUs: number; label: string } | undefined = { fromUs: 0, label: "not started" };
  let cause: string | undefined;
  const downTimes: DownTime[] = [];
  const totals = {
    finalHeight: 0,
    highestView: 0,
    viewsEntered: 0,
    viewsLost: 0,
    sent: 0,
    lost: 0,
    received: 0,
    restarts: 0,
    downUs: 0,
    misbehaviours: 0,
  };

  function close(atUs: number, endedBy: ViewEnd): void {
    if (open !== undefined) onSegment({ ...open, toUs: atUs, endedBy });
    open = undefined;
  }

  function goDown(atUs: number, label: string): void {
    close(atUs, "stop");
    if (down === undefined) down = { fromUs: atUs, label };
    else down.label = label;
  }

  function comeUp(atUs: number): void {
    if (down !== undefined && down.fromUs < atUs) {
      downTimes.push({ ...down, toUs: atUs });
      totals.downUs += atUs - down.fromUs;
    }
    down = undefined;
  }

  function observeOwn(event: Exclude<TraceEvent, TraceEventOf<"sent" | "delivered" | "phase" | "fault">>): void {
    switch (event.type) {
      case "enteredView":
        if (event.by !== "start") close(event.atUs, event.by);
        else close(event.atUs, "stop");
        open = { fromUs: event.atUs, view: event.view, leader: event.leader };
        totals.viewsEntered++;
        if (event.by === "TC" || event.by === "KC") totals.viewsLost++;
        totals.highestView = Math.max(totals.highestView, event.view);
        return;
      case "finalized":
        totals.finalHeight = Math.max(totals.finalHeight, event.blocks.at(-1)?.header.height ?? 0);
        return;
      case "started":
        if (event.life > 1) totals.restarts++;
        return comeUp(event.atUs);
      case "stopped":
        return goDown(event.atUs, cause ?? `down: ${event.why}`);
      case "refusedStart":
        return goDown(event.atUs, "refuses to start");
      case "halted":
        return goDown(event.atUs, "halted");
      case "byzantineAct":
        totals.misbehaviours++;
        return;
      default:
        return;
    }
  }

  return {
    downTimes,
    totals,
    observe(event) {
      if (event.type === "sent") {
        totals.sent++;
        if (event.delaysUs.length === 0) totals.lost++;
      } else if (event.type === "delivered") totals.received++;
      else if (event.type === "fault") {
        if (keptDownBy(event.fault.action) === validator) {
          cause = event.edge === "begin" ? labelOfAction(event.fault.action) : undefined;
          if (down !== undefined && cause !== undefined) down.label = cause;
        }
      } else if (event.type !== "phase") observeOwn(event);
    },
    finish(atUs) {
      close(atUs, "end");
      comeUp(atUs);
    },
  };
}
