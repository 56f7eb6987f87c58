/** One validator's lane in the timeline: its views and how each ended, its downtimes and their causes, and its totals. */

import type { FaultAction } from "../scenario/manifest.ts";
import type { Fact, FactOf } from "../trace/facts.ts";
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
  observe(fact: Fact): void;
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

  function observeOwn(fact: Exclude<Fact, FactOf<"sent" | "delivered" | "phase" | "fault">>): void {
    switch (fact.type) {
      case "enteredView":
        if (fact.by !== "start") close(fact.atUs, fact.by);
        else close(fact.atUs, "stop");
        open = { fromUs: fact.atUs, view: fact.view, leader: fact.leader };
        totals.viewsEntered++;
        if (fact.by === "TC" || fact.by === "KC") totals.viewsLost++;
        totals.highestView = Math.max(totals.highestView, fact.view);
        return;
      case "finalized":
        totals.finalHeight = Math.max(totals.finalHeight, fact.blocks.at(-1)?.header.height ?? 0);
        return;
      case "started":
        if (fact.life > 1) totals.restarts++;
        return comeUp(fact.atUs);
      case "stopped":
        return goDown(fact.atUs, cause ?? `down: ${fact.why}`);
      case "refusedStart":
        return goDown(fact.atUs, "refuses to start");
      case "halted":
        return goDown(fact.atUs, "halted");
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
    observe(fact) {
      if (fact.type === "sent") {
        totals.sent++;
        if (fact.delaysUs.length === 0) totals.lost++;
      } else if (fact.type === "delivered") totals.received++;
      else if (fact.type === "fault") {
        if (isDownAction(fact.fault.action) && fact.fault.action.validator === validator) {
          cause = fact.edge === "begin" ? labelOfAction(fact.fault.action) : undefined;
          if (down !== undefined && cause !== undefined) down.label = cause;
        }
      } else if (fact.type !== "phase") observeOwn(fact);
    },
    finish(atUs) {
      close(atUs, "end");
      comeUp(atUs);
    },
  };
}

const DOWN_TYPES = ["crash", "upgrade", "lateStart", "wipe", "bitFlip", "truncate", "rollback"] as const;

/** These faults are shown as the validator's downtime, not as separate fault bands. */
export function isDownAction(action: FaultAction): action is Extract<FaultAction, { type: (typeof DOWN_TYPES)[number] }> {
  return DOWN_TYPES.some((type) => type === action.type);
}
