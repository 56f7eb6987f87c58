/** The driver loop around the pure replica state machine (R9). It steps the inputs of one event loop turn in order, saves their durable
 *  data in one write, and performs their effects, in order, only once that write is on disk. So nothing is signed or sent that a restart
 *  could forget. During catch-up, several turns share a write (EL6).
 *
 *  During a write, new inputs wait in the bounded queue. A step without durable data is performed at once if no earlier effect is
 *  waiting. Signing is an effect; the signed vote is fed back ahead of the queue and stepped in the same turn. A failed write, or a step
 *  that throws, halts the driver permanently. */

import type { Durable, Replica, ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import { assert } from "../../types/assert.ts";
import type { Moment } from "../../types/ids.ts";
import { DurableBatch } from "./durable_batch.ts";
import type { InputQueue, QueuedInput } from "./input_queue.ts";
import { saveFailure } from "./store_errors.ts";
import { createTimers } from "./timers.ts";

export interface DriverOptions {
  readonly replica: Pick<Replica, "step">;
  readonly store: { save(durable: Durable): Promise<void> };
  readonly now: () => Moment;
  /** Created before the parts that submit to it. This driver is its only consumer. */
  readonly inputs: InputQueue;
  /** Performs one effect other than a timer. Returns newly signed messages, which are fed back as inputs at once. */
  readonly perform: (effect: DriverEffect) => ReplicaInput | undefined;
  /** Called before inputs are taken from the queue, and may submit more. `isSettled`: the effects of all steps are performed. */
  readonly onRound?: (isSettled: boolean) => void;
  /** EL6: true if the ledger can give no result before the write. */
  readonly isLedgerBlocked?: () => boolean;
  /** Called after each turn with its duration. */
  readonly onTurn?: (ms: number) => void;
  /** Called once, when the driver has halted permanently because of `error`. */
  readonly onHalt: (error: unknown) => void;
}

/** The effects that the driver passes on. It handles timers itself. */
export type DriverEffect = Exclude<ReplicaEffect, { readonly type: "setTimer" | "cancelTimer" }>;

export interface Driver {
  /** Steps `start` first, then what has been submitted so far. */
  start(): void;
  /** Stops stepping; resolves when the write in flight and its effects are done. A write that still waits (EL6) is dropped with its effects. */
  stop(): Promise<void>;
  readonly statistics: DriverStatistics;
}

export interface DriverStatistics {
  readonly turns: number;
  readonly steps: number;
  readonly saves: number;
  readonly waitingInputs: number;
  readonly droppedInputs: number;
}

/** The number of rounds in which signed messages are fed back before the driver yields to the event loop. */
export const FEEDBACK_ROUNDS_MAX = 16;
/** V11: after so long, only signed messages get another round. Other threads may always have new results, and the sockets must be read. */
const TURN_MS = 10;
/** EL6: how often a write that waits checks its deadline and the ledger. */
const DELAY_POLL_MS = 2;

export function createDriver(options: DriverOptions): Driver {
  const { replica, store, now, inputs: queue, perform } = options;
  const timers = createTimers((ticket) => queue.push({ input: { type: "timer", timer: ticket.timer }, ticket }));
  const batch = new DurableBatch();
  let poll: ReturnType<typeof setTimeout> | undefined;
  let feedback: ReplicaInput[] = [];
  let state: "waiting" | "running" | "stopping" | "halted" = "waiting";
  let isTurnDue = false;
  let turn: Promise<void> | undefined;
  const counts = { turns: 0, steps: 0, saves: 0 };

  /** setImmediate runs after all input that the event loop had ready, so a burst from several sockets is one turn. */
  function scheduleTurn(): void {
    if (isTurnDue || turn !== undefined) return;
    isTurnDue = true;
    setImmediate(() => {
      isTurnDue = false;
      // A turn can submit inputs before `turn` is set. A second turn would overtake its write.
      if (state === "running" && turn === undefined) startTurn();
    });
  }

  function startTurn(): void {
    counts.turns += 1;
    clearTimeout(poll);
    const { nowMs } = now();
    turn = runTurn()
      .catch(halt)
      .finally(() => {
        turn = undefined;
        options.onTurn?.(now().nowMs - nowMs);
        if (state === "running" && queue.length > 0) scheduleTurn();
        else if (state === "running" && !batch.isEmpty) poll = setTimeout(scheduleTurn, DELAY_POLL_MS);
      });
  }

  async function runTurn(): Promise<void> {
    const endMs = now().nowMs + TURN_MS;
    let isFedBack = true;
    for (let round = 0; round < FEEDBACK_ROUNDS_MAX && state === "running"; round++) {
      options.onRound?.(batch.isEmpty);
      if (!isFedBack && now().nowMs > endMs) return;
      const inputs = queue.takeAll();
      if (inputs.length === 0 && batch.isEmpty) return;
      for (const queued of inputs) stepOne(queued);
      if (!batch.isEmpty) {
        if (batch.shouldWait(now().nowMs) && options.isLedgerBlocked?.() !== true) return;
        const { durable, effects } = batch.take();
        if (durable !== undefined) await saveOrFail(durable);
        performAll(effects);
      }
      isFedBack = feedback.length > 0;
      queue.pushFirst(feedback);
      feedback = [];
    }
  }

  /** An expiry is ignored if its timer has since been reset or cancelled, even by an earlier step of the same turn. */
  function stepOne({ input, ticket }: QueuedInput): void {
    if (ticket !== undefined && !timers.isCurrent(ticket)) return;
    const step = replica.step(input, now());
    counts.steps += 1;
    for (const effect of step.effects) {
      if (effect.type === "setTimer" || effect.type === "cancelTimer") timers.invalidate(effect.timer);
    }
    performAll(batch.add(step));
  }

  async function saveOrFail(durable: Durable): Promise<void> {
    counts.saves += 1;
    try {
      await store.save(durable);
    } catch (cause) {
      throw saveFailure(cause);
    }
  }

  function performAll(effects: readonly ReplicaEffect[]): void {
    for (const effect of effects) {
      if (state === "halted") return;
      if (effect.type === "setTimer") timers.arm(effect.timer, effect.afterMs);
      else if (effect.type !== "cancelTimer") {
        const signed = perform(effect);
        if (signed !== undefined) feedback.push(signed);
      }
    }
  }

  function halt(error: unknown): void {
    if (state === "halted") return;
    state = "halted";
    queue.close();
    timers.stop();
    options.onHalt(error);
  }

  return {
    start() {
      assert(state === "waiting", "the driver is started once");
      state = "running";
      queue.onPush(scheduleTurn);
      queue.pushFirst([{ type: "start" }]);
      scheduleTurn();
    },
    async stop() {
      if (state !== "halted") state = "stopping";
      queue.close();
      timers.stop();
      await turn;
    },
    get statistics() {
      return { ...counts, waitingInputs: queue.length, droppedInputs: queue.droppedCount };
    },
  };
}
