/** Waits that a signal aborts, rejecting with its reason. */

/** The signal `early` ends the wait without rejecting. */
export function sleepUntil(atMs: number, signal: AbortSignal, early?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const settle = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", settle);
      early?.removeEventListener("abort", settle);
      if (signal.aborted) reject(signal.reason);
      else resolve();
    };
    const isEarly = signal.aborted || early?.aborted === true;
    const timer = setTimeout(settle, isEarly ? 0 : Math.max(0, atMs - performance.now()));
    signal.addEventListener("abort", settle, { once: true });
    early?.addEventListener("abort", settle, { once: true });
  });
}

export function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const aborted = new Promise<never>((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener("abort", () => reject(signal.reason), { once: true });
  });
  return Promise.race([work, aborted]);
}
