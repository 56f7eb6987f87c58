/** CF20 Decides which calls met a fault, and whether the chain served during one. Only such calls can show what a fault does to clients. */

import type { Call } from "../../../chaos/history/history.ts";

export interface DuringFaults {
  /** Call these when a fault begins, and before it ends. */
  begin(): void;
  end(): void;
  /** Takes the final height at each poll. */
  observe(finalHeight: number): void;
  /** Whether blocks became final while a fault was active. */
  readonly hasFinalized: boolean;
  /** Whether the call began before the heal, and was open while a fault was active. */
  met(call: Call): boolean;
}

/** Blocks that were under way when a fault began may become final, or be seen, so much later. */
const UNDER_WAY_MS = 500;

/** `nowMs` is the clock of the calls. */
export function createDuringFaults(nowMs: () => number, isHealed: () => boolean): DuringFaults {
  const periods: { readonly fromMs: number; untilMs: number }[] = [];
  let active = 0;
  let height: number | undefined;
  let hasFinalized = false;
  return {
    begin() {
      if (active++ > 0) return;
      periods.push({ fromMs: nowMs(), untilMs: Number.POSITIVE_INFINITY });
      height = undefined;
    },
    end() {
      const last = periods.at(-1);
      if (--active === 0 && last !== undefined) last.untilMs = nowMs();
    },
    observe(finalHeight) {
      if (active === 0 || isHealed() || nowMs() < (periods.at(-1)?.fromMs ?? 0) + UNDER_WAY_MS) return;
      height ??= finalHeight;
      hasFinalized ||= finalHeight > height;
    },
    get hasFinalized() {
      return hasFinalized;
    },
    met: ({ invokedMs, endedMs, isAfterHeal }) =>
      !isAfterHeal && periods.some(({ fromMs, untilMs }) => invokedMs <= untilMs && endedMs >= fromMs),
  };
}
