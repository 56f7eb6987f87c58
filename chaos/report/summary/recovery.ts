/** Measures recovery: the time from the end of the last active fault to the next new final block. */

export interface Recovery {
  /** CF15: a wait that this fault interrupts counts towards `longestMs`. */
  begin(nowMs: number): void;
  end(nowMs: number): void;
  /** Starts waiting for a recovery, unless one was seen already. */
  require(nowMs: number): void;
  /** Returns the recovery time if this height completes a recovery. */
  observe(finalHeight: number, nowMs: number): number | undefined;
  /** True if no recovery is awaited. */
  readonly isOver: boolean;
  /** The longest recovery; undefined while there was none. */
  readonly longestMs: number | undefined;
}

export function createRecovery(): Recovery {
  let inForce = 0;
  let height = 0;
  let waiting: { readonly sinceMs: number; readonly height: number } | undefined;
  let longestMs: number | undefined;
  let interruptedMs = 0;

  return {
    begin(nowMs) {
      inForce++;
      if (waiting !== undefined) interruptedMs = Math.max(interruptedMs, Math.round(nowMs - waiting.sinceMs));
      waiting = undefined;
    },
    end(nowMs) {
      inForce--;
      if (inForce === 0) waiting = { sinceMs: nowMs, height };
    },
    require(nowMs) {
      if (longestMs === undefined) waiting ??= { sinceMs: nowMs, height };
    },
    observe(finalHeight, nowMs) {
      height = Math.max(height, finalHeight);
      if (waiting === undefined || height <= waiting.height) return undefined;
      const ms = Math.round(nowMs - waiting.sinceMs);
      longestMs = Math.max(longestMs ?? 0, ms);
      waiting = undefined;
      return ms;
    },
    get isOver() {
      return waiting === undefined;
    },
    get longestMs() {
      return longestMs === undefined ? undefined : Math.max(longestMs, interruptedMs);
    },
  };
}
