/** Starts each fault of a plan at its time, or when a validator reaches its trigger, and ends it. Times are those of the scenario's
 *  clock (CF3). CF4 No fault is skipped because the machine is slow. */

import type { PlannedFault } from "./plan.ts";
import { createScenarioClock, type ScenarioClock } from "./scenario_clock.ts";
import { sleepUntil } from "./waiting.ts";

export interface FaultSchedule {
  /** Call when a validator reaches this fault's trigger. Returns once the fault's first command is sent, or false if the validator has
   *  to report the trigger again. */
  reached(fault: number): boolean;
  /** Starts the clock. Resolves when all faults have ended. */
  run(): Promise<void>;
  /** How much later than planned the heal comes, as far as that is known by now. */
  readonly lateMs: number;
  /** Whether the time of the heal has come. */
  readonly isHealing: boolean;
  /** Why faults never began, by index. */
  readonly missed: ReadonlyMap<number, Miss>;
}

/** unreached: its trigger did not occur. late: its time is after the heal. down: another fault held its validator's process until the
 *  heal. cancelled: the heal came early. */
export type Miss = "unreached" | "late" | "down" | "cancelled";

export interface ScheduleParts {
  readonly faults: readonly PlannedFault[];
  readonly healMs: number;
  /** How long after `healMs` a fault with a trigger may still begin and last, or a strategy have its first effect. */
  readonly overtimeMs: number;
  /** Whether a strategy that is not optional has had no effect yet. */
  readonly awaitsStrategy: () => boolean;
  /** Whether this fault in force still lacks an effect that it needs. It then lasts up to `overtimeMs` longer. */
  readonly awaitsEffect: (fault: PlannedFault) => Promise<boolean>;
  /** Names the validators of a fault that still has a role. */
  readonly aim: (fault: PlannedFault) => PlannedFault;
  /** Each resolves when its step is complete, as a restart is once the validator serves. Neither rejects. */
  readonly inject: (fault: PlannedFault) => Promise<void>;
  readonly lift: (fault: PlannedFault) => Promise<void>;
  /** begin: before the fault is applied. ending: before it is undone. over: after that. stays: the heal has come, and the fault
   *  lasts forever. missed: it never began. */
  readonly onEdge: (fault: PlannedFault, edge: "begin" | "ending" | "over" | "stays" | "missed") => void;
  /** Called as a fault begins. The fault ends only once the returned wait has resolved, even after the heal time. */
  readonly prolong?: ((fault: PlannedFault) => ((clock: Pick<ScenarioClock, "hold">) => Promise<void>) | undefined) | undefined;
  /** The clock that several clusters share. Left out, the schedule has its own. */
  readonly clock?: ScenarioClock | undefined;
  readonly signal: AbortSignal;
  /** Aborting this signal heals at once. */
  readonly healNow?: AbortSignal | undefined;
}

const LOOK_INTERVAL_MS = 100;

export function createFaultSchedule(parts: ScheduleParts): FaultSchedule {
  const missed = new Map<number, Miss>();
  let run: Run | undefined;
  return {
    reached: (index) => run?.reached(index) ?? false,
    run() {
      run = new Run(parts, missed);
      return run.finish();
    },
    get lateMs() {
      return run?.lateMs ?? 0;
    },
    get isHealing() {
      return run?.isHealing ?? false;
    },
    missed,
  };
}

class Run {
  readonly #parts: ScheduleParts;
  readonly #missed: Map<number, Miss>;
  readonly #startMs = performance.now();
  readonly #clock: ScenarioClock;
  /** The faults that wait for their trigger, by index. */
  readonly #waiting: Map<number, PlannedFault>;
  /** By validator: resolves when the fault that holds its process is over. */
  readonly #taken = new Map<number, Promise<void>>();
  readonly #underWay: Promise<void>[] = [];
  /** Resolves when no fault can begin any more. */
  readonly #healed: Promise<void>;
  #isHealing = false;

  constructor(parts: ScheduleParts, missed: Map<number, Miss>) {
    this.#parts = parts;
    this.#missed = missed;
    this.#clock = parts.clock ?? createScenarioClock(parts);
    this.#waiting = new Map(parts.faults.filter(({ when }) => when.on !== "time").map((fault) => [fault.index, fault]));
    this.#healed = this.#awaitHeal();
  }

  get lateMs(): number {
    return performance.now() - this.#startMs - Math.min(this.#clock.nowMs, this.#parts.healMs);
  }

  get isHealing(): boolean {
    return this.#isHealing;
  }

  reached(index: number): boolean {
    const fault = this.#waiting.get(index);
    if (fault === undefined || this.#isHealing) return true;
    // The write that triggered it is over by the time that the process is free.
    if (fault.when.on === "save" && fault.process !== undefined && this.#taken.has(fault.process)) return false;
    this.#waiting.delete(index);
    const underWay = this.#bringAbout(fault, this.#clock.nowMs);
    // Its only failure is the abort, which `finish` reports.
    underWay.catch(() => undefined);
    this.#underWay.push(underWay);
    return true;
  }

  async finish(): Promise<void> {
    const { faults, healMs } = this.#parts;
    const timed = faults.map(async (fault) => {
      if (fault.when.on !== "time") return;
      if (fault.when.atMs > healMs) return this.#miss(fault, "late");
      await this.#clock.until(fault.when.atMs);
      await this.#bringAbout(fault, fault.when.atMs);
    });
    try {
      await Promise.all([...timed, this.#healed]);
      await Promise.all(this.#underWay);
    } finally {
      if (this.#parts.clock === undefined) this.#clock.stop();
    }
    for (const fault of this.#waiting.values()) this.#miss(fault, "unreached");
  }

  /** A slow chain reaches a trigger or a Byzantine node's turn later, so the heal waits for those that are not optional. */
  async #awaitHeal(): Promise<void> {
    const { healMs, overtimeMs, awaitsStrategy, healNow } = this.#parts;
    const isAwaiting = (): boolean => [...this.#waiting.values()].some(({ fault }) => fault.isOptional !== true) || awaitsStrategy();
    for (let atMs = healMs; atMs <= healMs + overtimeMs; atMs += LOOK_INTERVAL_MS) {
      await this.#clock.until(atMs);
      if (healNow?.aborted === true || !isAwaiting()) break;
    }
    this.#isHealing = true;
  }

  /** A slow chain may send the first message that a fault matches only after the fault's time. */
  async #awaitEffect(fault: PlannedFault): Promise<void> {
    const { overtimeMs, awaitsEffect, signal, healNow } = this.#parts;
    const untilMs = performance.now() + overtimeMs;
    while ((await awaitsEffect(fault)) && healNow?.aborted !== true && performance.now() < untilMs)
      await sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal);
  }

  #miss(fault: PlannedFault, why: Miss): void {
    const isCancelled = this.#parts.healNow?.aborted === true;
    this.#missed.set(fault.index, isCancelled ? "cancelled" : why);
    if (!isCancelled) this.#parts.onEdge(fault, "missed");
  }

  async #bringAbout(planned: PlannedFault, dueMs: number): Promise<void> {
    const fault = planned.fault.targets === undefined || this.#parts.healNow?.aborted === true ? planned : this.#parts.aim(planned);
    const { process } = fault;
    const mustWait = process !== undefined && this.#taken.has(process);
    while (process !== undefined && this.#taken.has(process)) await this.#taken.get(process);
    if (this.#parts.healNow?.aborted === true || (mustWait && this.#isHealing)) return this.#miss(fault, "down");
    const over = Promise.withResolvers<void>();
    if (process !== undefined) this.#taken.set(process, over.promise);
    await this.#perform(fault, mustWait ? this.#clock.nowMs : dueMs);
    if (process !== undefined) this.#taken.delete(process);
    over.resolve();
  }

  async #perform(fault: PlannedFault, beginMs: number): Promise<void> {
    const { onEdge, inject, lift, prolong, healMs, overtimeMs } = this.#parts;
    const endMs = beginMs + fault.lastsMs;
    const latestMs = fault.when.on === "time" ? healMs : healMs + overtimeMs;
    onEdge(fault, "begin");
    await this.#clock.hold(inject(fault));
    const prolonged = prolong?.(fault);
    await (endMs <= latestMs ? this.#clock.until(endMs) : this.#healed);
    if (await this.#parts.awaitsEffect(fault)) await this.#clock.hold(this.#awaitEffect(fault));
    if (fault.fault.isPermanent === true) return onEdge(fault, "stays");
    await prolonged?.(this.#clock);
    onEdge(fault, "ending");
    await this.#clock.hold(lift(fault));
    onEdge(fault, "over");
  }
}
