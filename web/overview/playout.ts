/** Answers come twice a second and bring several blocks each. They are shown a moment later, each at its own time, so that everything moves evenly. */

import type { SeenView } from "../feed/views.ts";

const DELAY_MS = 700;

/** How many of the views are to be seen by now. */
export function countShown(views: readonly SeenView[], nowMs: number): number {
  return views.findLastIndex(({ startMs }) => startMs <= nowMs - DELAY_MS) + 1;
}

/** The highest of them that is final; undefined: none is. */
export function heightShown(views: readonly SeenView[], nowMs: number): number | undefined {
  const shown = views.slice(Math.max(0, countShown(views, nowMs) - 64), countShown(views, nowMs));
  return shown.findLast(({ executed }) => executed !== undefined)?.height;
}

/** Enough for each block to have a picture of its own, and half the work of every frame. */
const FRAME_MS = 33;

/** Calls `draw` thirty times a second while the page is seen, until the function that it returns is called. */
export function eachFrame(draw: () => void): () => void {
  draw();
  const timer = setInterval(() => document.hidden || draw(), FRAME_MS);
  return () => clearInterval(timer);
}
