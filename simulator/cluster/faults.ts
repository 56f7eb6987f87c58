/** Injects a scenario's faults, at their time or on their trigger. A lasting fault ends after its duration, in the core phase if it
 *  affects core members, or in the heal phase. Permanent losses stay: a wiped validator returns as an observer, and one with a corrupt or
 *  outdated store stays down (SIM7). */

import { bareFaultOf } from "../../chaos/scenario/entries.ts";
import { createLeaderTracker } from "../../chaos/scenario/leader_tracker.ts";
import { takenForeverBy } from "../../chaos/scenario/losses.ts";
import type { Fault, FaultAction, Scenario, Trigger } from "../../chaos/scenario/manifest.ts";
import { isReachedBy, isReachedBySaving, timesOf } from "../../chaos/scenario/triggers.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { type EffectCount, NO_EFFECT } from "../../chaos/verdict/effects.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import { assert, unreachable } from "../../types/assert.ts";
import { TimestampMs } from "../../types/ids.ts";
import type { SimulatedCluster } from "./cluster.ts";
import { type Meter, meterOf } from "./fault_meters.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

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

import { RESTART_AFTER_MS } from "../../chaos/scenario/defaults.ts";

/** How long a half-open connection keeps the other end from accepting a new one: `takeoverMs` in `p2p/limits.ts`. */
const HALF_OPEN_MS = 2_000;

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

  const validatorAt = (index: number): SimulatedValidator => {
    const validator = cluster.nodes[index];
    assert(validator !== undefined, "the scenario's validators exist");
    return validator;
  };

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
    const lastsMs = isPermanent ? undefined : (forMs ?? momentMs(action));
    if (lastsMs !== undefined) scheduler.after(lastsMs * 1_000, () => finish(index));
  }

  function finish(index: number): void {
    const fault = active.get(index);
    if (fault === undefined || fault.isPermanent) return;
    active.delete(index);
    meters.get(index)?.reach("lifted");
    lift(index, fault.action);
    cluster.emit({ type: "fault", atUs: scheduler.nowUs, index, fault, edge: "end" });
  }

  function apply(index: number, action: FaultAction): void {
    assert(action.type !== "deadName", "KN5: the scenario was refused");
    switch (action.type) {
      case "partition":
      case "cut":
      case "stall":
      case "link":
      case "bandwidth":
      case "message":
        network.begin(index, action);
        return cluster.refreshLinks();
      case "reset":
        return cluster.resetLinks(action.from, action.to);
      case "halfOpen":
        for (const [name, cut] of cutsOf(index, action)) network.begin(name, cut);
        return cluster.resetLinks(action.from, action.to);
      // The simulator has no connections, so a frozen connection is the same as a stalled link.
      case "freeze":
        network.begin(index, { ...action, type: "stall" });
        return cluster.refreshLinks();
      case "crash":
        return cluster.stopValidator(action.validator, { why: "crash", unsynced: action.unsynced });
      case "upgrade":
        return cluster.stopValidator(action.validator, { why: "upgrade", unsynced: "kept" });
      case "pause":
        return validatorAt(action.validator).pause();
      case "lateStart":
        return;
      case "wipe":
        cluster.stopValidator(action.validator, { why: "wipe", unsynced: "lost" });
        return validatorAt(action.validator).wipe();
      case "diskFull":
        return validatorAt(action.validator).setDisk({ isFull: true });
      case "slowDisk":
        return validatorAt(action.validator).setDisk({ syncMs: action.syncMs });
      case "bitFlip":
      case "truncate":
        cluster.stopValidator(action.validator, { why: "crash", unsynced: "lost" });
        return validatorAt(action.validator).disk.damage(action.type);
      case "rollback":
        cluster.stopValidator(action.validator, { why: "crash", unsynced: "lost" });
        return validatorAt(action.validator).disk.rollBack({ saves: action.saves, hidesCounter: action.hidesCounter === true });
      case "wrongResult":
        return executeWrongly(validatorAt(action.validator), action.height);
      case "clockSkew":
        return validatorAt(action.validator).clock.skew(action.offsetMs);
      case "clockDrift":
        return validatorAt(action.validator).clock.drift(action.partsPerMillion);
      default:
        return unreachable(action);
    }
  }

  function lift(index: number, action: FaultAction): void {
    assert(action.type !== "deadName", "KN5: the scenario was refused");
    switch (action.type) {
      case "partition":
      case "cut":
      case "stall":
      case "link":
      case "bandwidth":
      case "message":
      case "freeze":
        network.end(index);
        return cluster.refreshLinks();
      case "halfOpen":
        for (const [name] of cutsOf(index, action)) network.end(name);
        return cluster.refreshLinks();
      case "crash":
      case "upgrade":
      case "lateStart":
      case "wipe":
      case "bitFlip":
      case "truncate":
      case "rollback":
        return startUnlessDown(action.validator);
      case "wrongResult":
        cluster.stopValidator(action.validator, { why: "upgrade", unsynced: "kept" });
        return startUnlessDown(action.validator);
      case "pause":
        return validatorAt(action.validator).resume();
      case "diskFull":
        validatorAt(action.validator).setDisk({ isFull: false });
        return startUnlessDown(action.validator);
      case "slowDisk":
        return validatorAt(action.validator).setDisk({ syncMs: scenario.protocol.syncMs });
      case "clockSkew":
        return validatorAt(action.validator).clock.skew(0);
      case "clockDrift":
        return validatorAt(action.validator).clock.drift(0);
      case "reset":
        return;
      default:
        return unreachable(action);
    }
  }

  /** Starts the validator unless another fault still keeps it down. */
  function startUnlessDown(validator: number): void {
    const isHeld = [...active.values()].some(({ action }) => isDown(action) && action.validator === validator);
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

/** Changes the running application, so the next start is corrected. */
function executeWrongly(validator: SimulatedValidator, height: number): void {
  const { application } = validator;
  if (application === undefined) return;
  const execute = application.execute.bind(application);
  application.execute = (block) => {
    if (block.height !== height) return execute(block);
    validator.wrongBlocks++;
    return execute({ ...block, timeMs: TimestampMs.plus(block.timeMs, 1) });
  };
}

/** The default duration of faults from which the validator recovers by itself. */
function momentMs(action: FaultAction): number | undefined {
  switch (action.type) {
    case "reset":
      return 0;
    case "halfOpen":
      return HALF_OPEN_MS;
    case "upgrade":
    case "wipe":
    case "bitFlip":
    case "truncate":
    case "rollback":
      return RESTART_AFTER_MS;
    default:
      return undefined;
  }
}

/** Cuts both directions. Each cut has its own id in the network. */
function cutsOf(
  index: number,
  { from, to }: Extract<FaultAction, { type: "halfOpen" }>,
): readonly (readonly [number, Extract<FaultAction, { type: "cut" }>])[] {
  return [
    [index, { type: "cut", from, to }],
    [-1 - index, { type: "cut", from: to, to: from }],
  ];
}

type DownAction = Extract<FaultAction, { type: "crash" | "upgrade" | "lateStart" | "wipe" | "bitFlip" | "truncate" | "rollback" }>;

const DOWN_TYPES: readonly FaultAction["type"][] = ["crash", "upgrade", "lateStart", "wipe", "bitFlip", "truncate", "rollback"];

function isDown(action: FaultAction): action is DownAction {
  return DOWN_TYPES.includes(action.type);
}
