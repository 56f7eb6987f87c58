/** Answers come twice a second and bring several blocks each. They are shown a moment later, each at its own time, so that everything moves evenly. */

import { attention } from "../attention.ts";
import type { Feed } from "../feed/feed.ts";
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

/** Blocks that follow each other sooner share a picture. */
const FRAME_MS_MIN = 25;

const drawers = new Set<() => void>();
let timer: ReturnType<typeof setTimeout> | undefined;
let unfollow = (): void => undefined;

/** Calls `draw` with each answer, and on a lively page whenever another view is to be seen, until the function that it returns is called. All draw at the same
 *  moment: what a browser does for a picture costs more than what is drawn in it. */
export function eachFrame(feed: Feed, draw: () => void): () => void {
  const drawAll = (): void => {
    clearTimeout(timer);
    if (attention.value === "hidden") return;
    for (const each of drawers) each();
    const [{ views }, nowMs] = [feed.state.value, Date.now()];
    const next = views[countShown(views, nowMs)];
    if (attention.value === "calm" || next === undefined) return;
    timer = setTimeout(drawAll, Math.max(FRAME_MS_MIN, Math.ceil(next.startMs + DELAY_MS - nowMs)));
  };
  if (drawers.size === 0) unfollow = feed.state.follow(drawAll);
  drawers.add(draw);
  drawAll();
  return () => {
    drawers.delete(draw);
    if (drawers.size > 0) return;
    clearTimeout(timer);
    unfollow();
  };
}
