/** EF2 Measures the effects of a fault by the state and the counters of the network, the disks, the clocks and the processes. It does not
 *  know whether the fault was injected, so an injection that does nothing counts 0. */

import type { EffectCount } from "../../chaos/verdict/effects.ts";

/** Right after the injection, right before the fault is undone, or the end of the run. */
type Stage = "applied" | "lifted" | "end";

export interface Meter {
  reach(stage: Stage): void;
  read(): EffectCount;
}

/** Counts how much `total` grows from now until that stage. */
export function createMeter(total: () => number, until: Stage, reason: string, before = total()): Meter {
  let last: number | undefined;
  return {
    reach(stage) {
      if (stage === until) last ??= total();
    },
    read: () => ({ count: Math.max(0, (last ?? total()) - before), reason }),
  };
}
