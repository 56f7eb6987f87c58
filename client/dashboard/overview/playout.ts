/** A playout buffer. Responses arrive twice a second with several blocks each, and each block is shown after a fixed delay, so that the
 *  display moves evenly. */

import { attention } from "../attention.ts";
import type { Feed } from "../feed/feed.ts";
import type { SeenView } from "../feed/views.ts";

const DELAY_MS = 700;

/** The number of views that are due to be shown. */
export function countShown(views: readonly SeenView[], nowMs: number): number {
  return views.findLastIndex(({ startMs }) => startMs <= nowMs - DELAY_MS) + 1;
}

/** The highest final height among the views shown. Undefined if none is final. */
export function heightShown(views: readonly SeenView[], nowMs: number): number | undefined {
  const shown = views.slice(Math.max(0, countShown(views, nowMs) - 64), countShown(views, nowMs));
  return shown.findLast(({ executed }) => executed !== undefined)?.height;
}

/** Blocks that are closer together are drawn in one frame. */
const FRAME_MS_MIN = 25;

const drawers = new Set<() => void>();
let timer: ReturnType<typeof setTimeout> | undefined;
let unfollow = (): void => undefined;

/** Calls `draw` for each response, and on a lively page whenever another view is due. Returns a function that stops it. All callers draw
 *  in the same frame, because a frame costs the browser more than the drawing. */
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
