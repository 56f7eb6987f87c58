/** Injects a scenario's faults, at their time or on their trigger. A lasting fault ends after its duration, in the core phase if it
 *  affects core members, or in the heal phase. Permanent losses stay: a wiped validator returns as an observer, and one with a corrupt or
 *  outdated store stays down (SIM7). */

import { defaultDurationMsOf, keptDownBy } from "../../chaos/faults/traits.ts";
import { bareFaultOf } from "../../chaos/scenario/entries.ts";
import { createLeaderTracker } from "../../chaos/scenario/leader_tracker.ts";
import { takenForeverBy } from "../../chaos/scenario/losses.ts";
import type { Fault, FaultAction, Scenario, Trigger } from "../../chaos/scenario/manifest.ts";
import { isReachedBy, isReachedBySaving, timesOf } from "../../chaos/scenario/triggers.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { type EffectCount, NO_EFFECT } from "../../chaos/verdict/effects.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import type { SimulatedCluster } from "./cluster.ts";
import type { Meter } from "./fault_meters.ts";
import { type FaultContext, meterOf, simulationOf } from "./fault_table.ts";

export interface FaultController {
  /** Schedules the timed faults and starts all nodes except those that start late. */
  begin(): void;
  observe(event: TraceEvent): void;
  onSave(validator: number, durable: Durable, edge: "before" | "after"): void;
  /** Stops injecting faults, ends those that affect only these validators, and starts them. */
  healCore(core: readonly number[]): void;
  /** Ends all faults but those that last forever (SC18). */
  healAll(): void;
  /** The nodes that faults with `for: forever` have taken so far. */
  readonly taken: ReadonlySet<number>;
  /** EF2: by the index in the unfolded scenario. */
  effects(): readonly EffectCount[];
}

interface Watched {
  readonly index: number;
  readonly fault: Fault;
  seen: number;
}

export function createFaultController(cluster: SimulatedCluster, scenario: Scenario): FaultController {
  const { scheduler, network } = cluster;
  const watched: Watched[] = [];
  const active = new Map<number, Fault>();
  let core: ReadonlySet<number> = new Set();
  let isOver = false;
  const meters = new Map<number, Meter>();
  const taken = new Set<number>();
  const leaders = scenario.faults.some(({ targets }) => targets !== undefined) ? createLeaderTracker(scenario) : undefined;
  /** Faults of the leader that are due before the first view. */
  const leaderless: Omit<Watched, "seen">[] = [];

  function fire(due: Omit<Watched, "seen">): void {
    if (isOver) return;
    const { index } = due;
    const leader = leaders?.leader;
    if (due.fault.targets !== undefined && leader === undefined) return void leaderless.push(due);
    const fault = bareFaultOf(due.fault.targets === undefined ? due.fault : cluster.fixture.unfolded.aim(index, leader as number));
    const { action, forMs, isPermanent } = fault;
    cluster.emit({ type: "fault", atUs: scheduler.nowUs, index, fault, edge: "begin" });
    active.set(index, fault);
    for (const node of takenForeverBy(fault, scenario)) taken.add(node);
    const meter = meterOf(cluster, index, action);
    meters.set(index, meter);
    apply(index, action);
    meter.reach("applied");
    const lastsMs = isPermanent ? undefined : (forMs ?? simulationOf(action).lastsMs ?? defaultDurationMsOf(action));
    if (lastsMs !== undefined) scheduler.after(lastsMs * 1_000, () => finish(index));
  }

  function finish(index: number): void {
    const fault = active.get(index);
    if (fault === undefined || fault.isPermanent) return;
    active.delete(index);
    meters.get(index)?.reach("lifted");
    simulationOf(fault.action).end(fault.action, contextOf(index));
    cluster.emit({ type: "fault", atUs: scheduler.nowUs, index, fault, edge: "end" });
  }

  const contextOf = (id: number): FaultContext => ({ cluster, id, scenario, start: startUnlessDown });

  function apply(id: number, action: FaultAction): void {
    simulationOf(action).begin(action, contextOf(id));
  }

  /** Starts the validator unless another fault still keeps it down. */
  function startUnlessDown(validator: number): void {
    const isHeld = [...active.values()].some(({ action }) => keptDownBy(action) === validator);
    if (!isHeld) cluster.startValidator(validator);
  }

  function watch(matches: (trigger: Trigger) => boolean): void {
    for (const each of [...watched]) {
      const { when } = each.fault;
      if (!matches(when)) continue;
      each.seen++;
      if (each.seen < timesOf(when)) continue;
      watched.splice(watched.indexOf(each), 1);
      // Deferred so that a fault never fires in the middle of a step: observers receive trace events while effects are being performed.
      if (when.on === "save") fire(each);
      else scheduler.after(0, () => fire(each));
    }
  }

  return {
    begin() {
      const late = new Set<number>();
      for (const [index, fault] of scenario.faults.entries()) {
        if (fault.action.type === "lateStart") {
          late.add(fault.action.validator);
          fire({ index, fault });
        } else if (fault.when.on === "time") {
          scheduler.after(fault.when.atMs * 1_000, () => fire({ index, fault }));
        } else watched.push({ index, fault, seen: 0 });
      }
      for (const { index } of cluster.nodes) if (!late.has(index)) cluster.startValidator(index);
    },
    observe(event) {
      leaders?.observe(event);
      if (leaders?.leader !== undefined) for (const due of leaderless.splice(0)) scheduler.after(0, () => fire(due));
      if (watched.length > 0) watch((when) => isReachedBy(when, event));
    },
    onSave(validator, durable, edge) {
      if (watched.length > 0) watch((when) => isReachedBySaving(when, { validator, durable, edge }));
    },
    healCore(members) {
      isOver = true;
      core = new Set(members);
      watched.length = 0;
      network.spare(members);
      for (const [index, { action }] of [...active]) if ("validator" in action && core.has(action.validator)) finish(index);
      for (const member of members) startUnlessDown(member);
      cluster.refreshLinks();
    },
    healAll() {
      isOver = true;
      for (const index of [...active.keys()]) finish(index);
      for (const { index } of cluster.nodes) startUnlessDown(index);
      cluster.refreshLinks();
    },
    taken,
    effects: () =>
      scenario.faults.map(
        ({ when }, index) =>
          meters.get(index)?.read() ?? { count: 0, reason: NO_EFFECT[isOver ? (when.on === "time" ? "late" : "unreached") : "ended"] },
      ),
  };
}
