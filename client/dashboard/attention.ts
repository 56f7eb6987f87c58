/** Throttles the page. Of one browser's tabs on this origin, the one opened or used last is "lively" and updates with every block. The
 *  others are "calm" and update every two seconds, as does a page whose user prefers reduced motion. */

import { createStore, type Store } from "./store.ts";

export type Attention = "lively" | "calm" | "hidden";

const lessMotion = matchMedia("(prefers-reduced-motion: reduce)");
/** A tab broadcasts the time at which it became the lively one, or `FREE` when it stops being that. */
const others = new BroadcastChannel("attention");
const FREE = 0;
/** Undefined while another tab is the lively one. */
let leadsSinceMs: number | undefined;

const attentionNow = (): Attention => (document.hidden ? "hidden" : leadsSinceMs === undefined || lessMotion.matches ? "calm" : "lively");

export const attention: Store<Attention> = createStore(attentionNow());

function lead(sinceMs: number | undefined): void {
  leadsSinceMs = sinceMs;
  document.documentElement.dataset.attention = attentionNow();
  if (attention.value !== attentionNow()) attention.set(attentionNow());
}

function take(): void {
  if (document.hidden || leadsSinceMs !== undefined) return;
  // The random fraction breaks ties within one millisecond.
  lead(Date.now() + Math.random());
  others.postMessage(leadsSinceMs);
}

function giveUp(): void {
  if (leadsSinceMs !== undefined) others.postMessage(FREE);
  lead(undefined);
}

others.onmessage = ({ data }: MessageEvent<number>) => {
  if (data === FREE) take();
  else if (data > (leadsSinceMs ?? data)) lead(undefined);
  else if (leadsSinceMs !== undefined) others.postMessage(leadsSinceMs);
};
for (const event of ["pageshow", "focus", "pointerover"]) addEventListener(event, take);
addEventListener("pagehide", giveUp);
document.addEventListener("visibilitychange", () => (document.hidden ? giveUp() : take()));
lessMotion.addEventListener("change", () => lead(leadsSinceMs));
take();

/** Intervals in ms. Without `hidden`, nothing runs while the page is hidden. */
export type Pace = Readonly<Record<"lively" | "calm", number>> & { readonly hidden?: number };

/** Calls `work` once, after the interval for the page's attention at that time. Returns a function that cancels it. */
export function after(pace: Pace, work: () => void): () => void {
  const fromMs = performance.now();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const end = (): void => {
    clearTimeout(timer);
    unfollow();
  };
  const begin = (): void => {
    end();
    work();
  };
  const plan = (): void => {
    clearTimeout(timer);
    const pauseMs = pace[attention.value];
    if (pauseMs !== undefined) timer = setTimeout(begin, fromMs + pauseMs - performance.now());
  };
  const unfollow = attention.follow(plan);
  plan();
  return end;
}

/** The pace for polling that stops while the page is hidden. */
export const whileSeen = (everyMs: number): Pace => ({ lively: everyMs, calm: Math.max(2_000, everyMs) });
