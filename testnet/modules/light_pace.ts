/** TN38 The pace of light traffic. A block costs a validator far more than a transaction in it, so all senders act on the same beat. */

const BEAT_MS = 2_000;
/** The reporters of prices send so long after each full second. */
const PHASE_MS = 600;
const SLOWDOWN = 5;

/** The wait of a sender that otherwise acts every `everyMs`: until the first beat after five times as long, less one beat. */
export function lightPauseMs(everyMs: number, nowMs = Date.now()): number {
  // A timer may fire a little early.
  const earliestMs = nowMs + Math.max(BEAT_MS / 20, SLOWDOWN * everyMs - BEAT_MS);
  return Math.ceil((earliestMs - PHASE_MS) / BEAT_MS) * BEAT_MS + PHASE_MS - nowMs;
}
