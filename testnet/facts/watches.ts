/** What a validator looks out for: triggers of a scenario. It tells the testnet when one is reached, and at a durable write it stands still until the testnet
 *  has acted: so a kill comes exactly between record and signature. */

import type { Trigger } from "../../simulator/scenario/manifest.ts";
import { isReachedBy, isReachedBySaving, type Saving, timesOf } from "../../simulator/scenario/triggers.ts";
import type { Fact } from "../../simulator/trace/facts.ts";

export interface Watch {
  /** Of the fault that waits for it. */
  readonly fault: number;
  readonly when: Trigger;
}

export interface Watches {
  onFact(fact: Fact): void;
  /** Resolves when the validator may go on. */
  onSaving(saving: Saving): Promise<void>;
}

/** `reached` resolves when the testnet has acted; false: the drill has not begun, and the count begins anew. Counts from the start of the process. */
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
    onFact(fact) {
      if (open.size > 0) void notify((when) => isReachedBy(when, fact));
    },
    async onSaving(saving) {
      if (open.size > 0) await notify((when) => isReachedBySaving(when, saving));
    },
  };
}
