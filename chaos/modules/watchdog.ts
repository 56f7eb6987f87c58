/** DM13 Finds a function of an application that never returns. Work runs in short slices, and the runtime interrupts a slice that passes
 *  its deadline. That alone proves nothing, since the machine may be overloaded or the process suspended. So a call is blamed only for
 *  the processor time that it has used. */

import process from "node:process";
import { type Context, createContext, Script } from "node:vm";
import { CommandFailure, systemCodeOf } from "../../command/failure.ts";
import type { CallObserver, ObservedCall } from "../../node/modules/observed_handlers.ts";
import { describeInput, describeOperation } from "./counterexample.ts";
import { withHostReads } from "./host_reads.ts";

/** A call that never returns. Like any interruption, it leaves the state of its chain unusable. */
export class Hang extends CommandFailure {
  constructor(detail: string) {
    super("safety", detail);
  }
}

/** A slice was interrupted, and no call is to blame. */
export class Stall extends CommandFailure {
  /** The call that had run for most of the slice, if any. */
  readonly suspect: string | undefined;

  constructor(deadlineMs: number, suspect: string | undefined) {
    const why = `the run made no progress for ${deadlineMs / 1_000} s, and got too little processor time to tell why`;
    super("environment", suspect === undefined ? why : `${why}. ${suspect}`);
    this.suspect = suspect;
  }
}

export interface WatchdogLimits {
  /** A call that is interrupted after so much processor time hangs. The work of a handler is bounded far below it. */
  readonly processorMs: number;
  /** Of a slice, in each attempt of `repeating`. Work that cannot be repeated has the second. */
  readonly deadlinesMs: readonly [number, number, number];
}

/** Makes the error for a call that never returns. */
type HangOf = (detail: string) => Error;

const SLICE_MS = 200;
const CALL = new Script("act()");
/** The application may not read `performance.now`, which is wrapped to report that (DM4). */
const nowMs: () => number = Object.getPrototypeOf(performance).now.bind(performance);

class Watchdog {
  limits: WatchdogLimits = { processorMs: 5_000, deadlinesMs: [8_000, 40_000, 160_000] };
  /** Undefined until an application is loaded. Without one, nothing is sliced. */
  #context: Context | undefined;
  #attempt = 1;
  #isInSlice = false;
  #running: { readonly call: ObservedCall; readonly sinceMs: number; readonly hangOf: HangOf } | undefined;

  /** For `loadApplication`, and with `hangOf` for other code of users. */
  observer(hangOf: HangOf = (detail) => new Hang(detail)): CallObserver {
    this.#context ??= createContext({});
    return (call, run) => {
      this.#running = { call, sinceMs: nowMs(), hangOf };
      try {
        return run();
      } finally {
        this.#running = undefined;
      }
    };
  }

  /** Runs `act` as one slice, so it should take a moment. Throws Hang or Stall. */
  watch<Result>(act: () => Result): Result {
    const context = this.#context;
    if (context === undefined || this.#isInSlice) return act();
    const timeout = this.limits.deadlinesMs[this.#attempt] as number;
    const start = { atMs: nowMs(), usedMs: processorMs() };
    context.act = act;
    this.#isInSlice = true;
    try {
      // An interruption skips every `finally` inside, so the listener of DM4 is put back from outside.
      return withHostReads(undefined, () => CALL.runInContext(context, { timeout, displayErrors: false }) as Result);
    } catch (error) {
      throw systemCodeOf(error) === "ERR_SCRIPT_EXECUTION_TIMEOUT" ? this.#blame(start, timeout) : error;
    } finally {
      context.act = undefined;
      this.#isInSlice = false;
      this.#running = undefined;
    }
  }

  /** Repeats `slice` until it returns true. It must return soon after `isTimeUp` holds. Throws Hang or Stall. */
  watchSlices(slice: (isTimeUp: () => boolean) => boolean): void {
    for (let isDone = false; !isDone;) {
      const untilMs = nowMs() + SLICE_MS;
      isDone = this.watch(() => slice(this.#context === undefined ? () => false : () => nowMs() > untilMs));
    }
  }

  /** Runs a generator whose steps take a moment each, and returns its result. Throws Hang or Stall. */
  watchSteps<Result>(steps: Iterator<unknown, Result>): Result {
    let last: IteratorResult<unknown, Result> | undefined;
    this.watchSlices((isTimeUp) => {
      do last = steps.next();
      while (last.done !== true && !isTimeUp());
      return last.done === true;
    });
    return last?.value as Result;
  }

  /** Begins `act` anew after a Stall, with a longer deadline. A call that outlasts every deadline hangs too, as when it waits for a lock. */
  repeating<Result>(act: () => Result): Result {
    const outer = this.#attempt;
    const suspects = new Set<string | undefined>();
    for (let attempt = 0; ; attempt++) {
      this.#attempt = attempt;
      try {
        return act();
      } catch (error) {
        if (!(error instanceof Stall)) throw error;
        suspects.add(error.suspect);
        if (attempt + 1 < this.limits.deadlinesMs.length) continue;
        throw suspects.size === 1 && error.suspect !== undefined ? new Hang(error.suspect) : error;
      } finally {
        this.#attempt = outer;
      }
    }
  }

  #blame(start: Readonly<Record<"atMs" | "usedMs", number>>, deadlineMs: number): Error {
    if (this.#running === undefined) return new Stall(deadlineMs, undefined);
    const beforeMs = this.#running.sinceMs - start.atMs;
    const detail = describeHang(this.#running.call);
    if (processorMs() - start.usedMs - beforeMs >= this.limits.processorMs) return this.#running.hangOf(detail);
    return new Stall(deadlineMs, beforeMs < deadlineMs / 2 ? detail : undefined);
  }
}

/** One for each thread. */
export const WATCHDOG = new Watchdog();

function processorMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

function describeHang({ what, input, context: { height, sender } = {} }: ObservedCall): string {
  const name = what.split(" ").at(-1) as string;
  const given =
    input && (sender === undefined ? `The input: ${describeInput(input)}` : `The operation: ${describeOperation({ sender, name, input })}`);
  const lead = height === undefined ? `In this run, ${what}` : `At height ${height}, ${what}`;
  return `${lead} did not return. Look for a loop that never ends.${given === undefined ? "" : `\n  ${given}`}`;
}
