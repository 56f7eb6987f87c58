/** SIM16 Lets the checkers and the disks of a long run forget the heights that lie a window below its slowest node, so that memory does not
 *  grow with simulated time. No node can ask for those heights or report them again. */

import { type CheckWindow, createCheckWindow } from "../../chaos/checks/window.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { Observer } from "../../chaos/trace/events.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

export interface Forgetting {
  readonly window: CheckWindow;
  readonly observe: Observer;
}

const TRIM_EVERY_HEIGHTS = 256;

/** `nodes` are those that may still catch up. */
export function createForgetting(
  { faults, signers }: Scenario,
  { heights, nodes }: { readonly heights: number; readonly nodes: () => readonly SimulatedValidator[] },
): Forgetting {
  const window = createCheckWindow(heights);
  /** The faults that will send a node back to an earlier height. */
  const setbacks = new Set(faults.flatMap(({ action: { type } }, index) => (type === "wipe" || type === "rollback" ? [index] : [])));
  // A lost node is replaced by one with an empty disk, at the end.
  const keepsAll = signers?.faults.some(({ type }) => type === "lose") === true;
  let trimmedAt = 0;
  return {
    window,
    observe(event) {
      if (event.type === "fault") setbacks.delete(event.index);
      if (event.type !== "saved" || event.durable.finality.length === 0 || setbacks.size > 0 || keepsAll) return;
      const others = nodes().filter(({ index }) => index !== event.validator);
      const slowest = Math.min(...others.map(({ disk }) => disk.store.finalHeight));
      window.observe({
        ...event,
        durable: { ...event.durable, finality: event.durable.finality.filter(({ height }) => height <= slowest) },
      });
      if (!window.hasMoved || window.height < trimmedAt + TRIM_EVERY_HEIGHTS) return;
      trimmedAt = window.height;
      for (const { disk } of nodes()) disk.forgetBelow(window.height - heights);
    },
  };
}
