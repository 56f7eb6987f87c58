/** Watches a validator for a scenario's triggers and notifies the testnet of them. At a durable write the validator waits until the
 *  testnet has acted, so that a kill falls exactly between the record and the signature. */

import type { Trigger } from "../../chaos/scenario/manifest.ts";
import { isReachedBy, isReachedBySaving, type Saving, timesOf } from "../../chaos/scenario/triggers.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";

export interface Watch {
  /** The index of the fault that waits for this trigger. */
  readonly fault: number;
  readonly when: Trigger;
}

export interface Watches {
  onEvent(event: TraceEvent): void;
  /** Resolves when the validator may continue. */
  onSaving(saving: Saving): Promise<void>;
}

/** `reached` resolves once the testnet has acted. False means that the chaos run has not begun, and restarts the count. Counting begins
 *  with the process. */
export function createWatches(watches: readonly Watch[], reached: (fault: number) => Promise<boolean>): Watches {
  const open = new Map<number, { readonly when: Trigger; left: number }>();
  const begin = ({ fault, when }: Watch): void => void open.set(fault, { when, left: timesOf(when) });
  for (const watch of watches) begin(watch);

  async function notify(isReached: (when: Trigger) => boolean): Promise<void> {
    const taken: Watch[] = [];
    for (const [fault, watch] of open) {
      if (!isReached(watch.when)) continue;
      watch.left--;
      if (watch.left === 0) taken.push({ fault, when: watch.when });
    }
    for (const { fault } of taken) open.delete(fault);
    await Promise.all(
      taken.map(async (watch) => {
        if (!(await reached(watch.fault))) begin(watch);
      }),
    );
  }

  return {
    onEvent(event) {
      if (open.size > 0) void notify((when) => isReachedBy(when, event));
    },
    async onSaving(saving) {
      if (open.size > 0) await notify((when) => isReachedBySaving(when, saving));
    },
  };
}
