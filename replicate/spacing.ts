/** SM4: when the next frame may go, unless it is full. A block costs far more than an entry, and may take only one frame of a sender
 *  (MK12), so small frames are slow. Pure: times come in as arguments. */

export interface Spacing {
  /** How long waiting calls are still held back. Infinite: until a frame has left. */
  waitMs(now: { readonly framesInFlight: number; readonly nowMs: number }): number;
  noteCall(): void;
  noteSent(nowMs: number): void;
  noteApplied(frame: { readonly calls: number; readonly sentMs: number; readonly nowMs: number }): void;
}

const PARTIAL_FRAMES_MAX = 4;
/** A frame is overdue after so many round trips, and then holds up no other. */
const OVERDUE = { roundTrips: 2, msMax: 1_000 } as const;
/** The callers of a shared frame often call again at once. The first of them would otherwise take a whole block. */
const RETURN = { roundTrips: 0.5, msMax: 50 } as const;

export function createSpacing(): Spacing {
  let roundTripMs = 0;
  let sentMs = 0;
  let appliedMs = 0;
  let expectedCalls = 0;
  const spanMs = ({ roundTrips, msMax }: typeof OVERDUE | typeof RETURN): number => Math.min(roundTrips * roundTripMs, msMax);

  return {
    waitMs({ framesInFlight, nowMs }) {
      if (framesInFlight >= PARTIAL_FRAMES_MAX) return Number.POSITIVE_INFINITY;
      if (framesInFlight > 0) return Math.max(0, sentMs + spanMs(OVERDUE) - nowMs);
      return expectedCalls > 0 ? Math.max(0, appliedMs + spanMs(RETURN) - nowMs) : 0;
    },
    noteCall() {
      expectedCalls -= 1;
    },
    noteSent(nowMs) {
      sentMs = nowMs;
    },
    noteApplied(frame) {
      roundTripMs = frame.nowMs - frame.sentMs;
      appliedMs = frame.nowMs;
      expectedCalls = frame.calls > 1 ? frame.calls : 0;
    },
  };
}
