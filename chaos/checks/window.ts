/** CF17 The part of the chain that the checkers remember, so that their memory does not grow with the run. In the simulator it
 *  follows the slowest node (SIM16). Checks nothing. */

import type { TraceEvent } from "../trace/events.ts";
import type { Expiry } from "../trace/recent_map.ts";

export interface CheckWindow extends Expiry {
  /** Whether what is known of this height may be incomplete. Only a validator that is far behind still acts there. */
  isOld(height: number): boolean;
  isOldView(view: number): boolean;
  /** Whether any height is old. */
  readonly hasMoved: boolean;
}

/** The number of final heights that are not old. It must exceed the 1,024 within which an encrypted transaction expires. */
export const WINDOW_HEIGHTS = 2_048;

/** `observe` must get each trace event of an honest validator. */
export function createCheckWindow(heights: number): CheckWindow & { observe(event: TraceEvent): void } {
  /** By height, for those that are not old. */
  const views = new Map<number, number>();
  let finalHeight = 0;
  let oldView = 0;
  return {
    // A block is seen before it is final, so entries last for twice the window.
    keptHeights: 2 * heights,
    get height() {
      return finalHeight;
    },
    get hasMoved() {
      return finalHeight > heights;
    },
    isOld: (height) => height > 0 && height <= finalHeight - heights,
    isOldView: (view) => view > 0 && view <= oldView,
    observe(event) {
      for (const { height, view } of event.type === "saved" ? event.durable.finality : []) {
        if (height <= finalHeight) continue;
        finalHeight = height;
        views.set(height, view);
        oldView = views.get(height - heights) ?? oldView;
        views.delete(height - heights);
      }
    },
  };
}
