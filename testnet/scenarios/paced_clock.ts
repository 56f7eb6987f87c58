/** CF9 The clock of the checks that poll validators runs slower while these respond slowly. A starved validator responds late, and a
 *  stuck one at once. */

/** A poll of validators that have the processor takes less than this. */
const RESPONSE_MS = 20;
const SLOWDOWN_MAX = 5;

/** `intervalMs` is the pause between two polls. Call the result with the real time after each poll. */
export function createPacedClock(intervalMs: number): (realMs: number) => number {
  let lastMs: number | undefined;
  let pacedMs = 0;
  return (realMs) => {
    const elapsedMs = realMs - (lastMs ?? realMs);
    lastMs = realMs;
    pacedMs += Math.max(Math.min(elapsedMs, intervalMs + RESPONSE_MS), elapsedMs / SLOWDOWN_MAX);
    return pacedMs;
  };
}
