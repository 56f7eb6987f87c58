/** CF3 The clock of a scenario on real processes stands still while a step is pending, and never passes a step that is due. A slow
 *  machine therefore delays the steps, and keeps their order and the time between them. */

export interface ScenarioClock {
  /** Scenario time since the clock was created. */
  readonly nowMs: number;
  /** Steps of the same time resolve together. Rejects with the reason of `signal`, and resolves at once after `healNow`. */
  until(atMs: number): Promise<void>;
  /** Stops the clock until the step has settled. */
  hold<Result>(step: Promise<Result>): Promise<Result>;
  /** Forgets the waits that are left. They never resolve. */
  stop(): void;
}

interface Waiter {
  readonly atMs: number;
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

export function createScenarioClock(endings: { readonly signal: AbortSignal; readonly healNow?: AbortSignal | undefined }): ScenarioClock {
  const { signal, healNow } = endings;
  /** In order of time. */
  const waiters: Waiter[] = [];
  let reading = { scenarioMs: 0, realMs: performance.now() };
  let holds = 1;
  let timer: NodeJS.Timeout | undefined;

  function nowMs(): number {
    if (holds > 0) return reading.scenarioMs;
    const runMs = reading.scenarioMs + performance.now() - reading.realMs;
    return Math.max(reading.scenarioMs, Math.min(runMs, waiters[0]?.atMs ?? runMs));
  }

  function advance(holdsChange = 0): void {
    reading = { scenarioMs: nowMs(), realMs: performance.now() };
    holds += holdsChange;
    clearTimeout(timer);
    if (signal.aborted) for (const { reject } of waiters.splice(0)) reject(signal.reason);
    const dueMs = healNow?.aborted === true ? Number.POSITIVE_INFINITY : reading.scenarioMs;
    const due = waiters.splice(0, waiters.findLastIndex(({ atMs }) => atMs <= dueMs) + 1);
    for (const { resolve } of due) resolve();
    if (due.length > 0) {
      holds++;
      releaseSoon();
    }
    if (holds === 0 && waiters[0] !== undefined) timer = setTimeout(advance, waiters[0].atMs - reading.scenarioMs);
  }

  /** The clock goes on only once the steps that follow have asked for their times, however long that takes. */
  const releaseSoon = (): void => void setImmediate(() => advance(-1));
  releaseSoon();
  const onAbort = (): void => advance();
  for (const each of [signal, healNow]) each?.addEventListener("abort", onAbort);
  return {
    get nowMs() {
      return nowMs();
    },
    until: (atMs) =>
      new Promise((resolve, reject) => {
        waiters.splice(waiters.findLastIndex((other) => other.atMs <= atMs) + 1, 0, { atMs, resolve, reject });
        advance();
      }),
    hold(step) {
      advance(1);
      return step.finally(releaseSoon);
    },
    stop() {
      waiters.length = 0;
      clearTimeout(timer);
      for (const each of [signal, healNow]) each?.removeEventListener("abort", onAbort);
    },
  };
}
