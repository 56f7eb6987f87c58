/** Starts each fault of a plan at its time, or when a validator reaches its trigger, and ends it, at the heal at the latest unless
 *  it is prolonged. */

import type { LiveCommand } from "../control/commands.ts";
import type { PlannedFault } from "./plan.ts";
import { sleepUntil } from "./waiting.ts";

export interface FaultSchedule {
  /** Call when a validator reaches this fault's trigger. Returns once the fault's first command is sent, or false if the clock has not
   *  started. */
  reached(fault: number): boolean;
  /** Starts the clock. Resolves when all faults have ended. */
  run(): Promise<void>;
}

export interface ScheduleParts {
  readonly faults: readonly PlannedFault[];
  readonly healMs: number;
  readonly perform: (command: LiveCommand) => Promise<unknown>;
  /** begin: before the fault is applied. ending: before it is undone. over: after that. missed: it never began, because its trigger did
   *  not occur or another fault held its validator's process. */
  readonly onEdge: (fault: PlannedFault, edge: "begin" | "ending" | "over" | "missed") => void;
  /** Called as a fault begins. The fault ends only once the returned wait has resolved, even after the heal time. */
  readonly prolong?: ((fault: PlannedFault) => (() => Promise<void>) | undefined) | undefined;
  /** A command was refused, or failed. */
  readonly onFailure: (error: unknown) => void;
  readonly signal: AbortSignal;
  /** Aborting this signal heals at once. */
  readonly healNow?: AbortSignal | undefined;
}

export function createFaultSchedule(parts: ScheduleParts): FaultSchedule {
  const { faults, onEdge, signal, healNow } = parts;
  /** The last action on each process. A process that is still starting takes no other command. */
  const lastActs = new Map<number, Promise<void>>();
  /** Validators whose process is held by a fault. */
  const taken = new Set<number>();
  const triggered = new Map(faults.filter(({ when }) => when.on !== "time").map((fault) => [fault.index, fault]));
  const underWay: Promise<void>[] = [];
  let healAtMs: number | undefined;

  function perform(command: LiveCommand): Promise<void> {
    const act = (): Promise<void> => parts.perform(command).then(() => undefined, parts.onFailure);
    if (command.type !== "process") return act();
    const done = lastActs.get(command.validator)?.then(act) ?? act();
    lastActs.set(command.validator, done);
    return done;
  }

  async function performAll(commands: readonly LiveCommand[]): Promise<void> {
    for (const command of commands) await perform(command);
  }

  async function bringAbout(fault: PlannedFault, latestMs: number): Promise<void> {
    const { process } = fault;
    if (process !== undefined && taken.has(process)) return onEdge(fault, "missed");
    if (process !== undefined) taken.add(process);
    const endMs = Math.min(latestMs, performance.now() + fault.lastsMs);
    onEdge(fault, "begin");
    await performAll(fault.begin);
    const prolonged = parts.prolong?.(fault);
    await sleepUntil(endMs, signal, healNow);
    await prolonged?.();
    onEdge(fault, "ending");
    await performAll(fault.end);
    if (process !== undefined) taken.delete(process);
    onEdge(fault, "over");
  }

  return {
    reached(index) {
      if (healAtMs === undefined) return false;
      const fault = triggered.get(index);
      if (fault === undefined || performance.now() >= healAtMs) return true;
      triggered.delete(index);
      underWay.push(bringAbout(fault, healAtMs));
      return true;
    },
    async run() {
      const startMs = performance.now();
      const endMs = startMs + parts.healMs;
      healAtMs = endMs;
      const timed = faults.map(async (fault) => {
        if (fault.when.on !== "time") return;
        await sleepUntil(startMs + fault.when.atMs, signal, healNow);
        if (healNow?.aborted !== true) await bringAbout(fault, endMs);
      });
      await Promise.all([...timed, sleepUntil(endMs, signal, healNow)]);
      await Promise.all(underWay);
      for (const fault of triggered.values()) onEdge(fault, "missed");
    },
  };
}
