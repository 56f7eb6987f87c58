/** How much work this page is worth now. Of the pages that one browser shows of this address, the one that was opened or touched last moves with every block.
 *  The others are calm: they show the same every two seconds. So is a page whose reader has asked for less motion. */

import { createStore, type Store } from "./store.ts";

export type Attention = "lively" | "calm" | "hidden";

const lessMotion = matchMedia("(prefers-reduced-motion: reduce)");
/** A page tells the others when it took the lead, or `FREE` when it gives it up. */
const others = new BroadcastChannel("attention");
const FREE = 0;
/** Undefined: another page leads. */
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
  // The fraction parts pages that take it in the same millisecond.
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

/** In ms; where `hidden` is left out, nothing is done while nobody sees the page. */
export type Pace = Readonly<Record<"lively" | "calm", number>> & { readonly hidden?: number };

/** Calls `work` once, when the pause has passed that fits the page's attention by then. Returns what calls it off. */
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

/** For what is asked again and again while it is seen. */
export const whileSeen = (everyMs: number): Pace => ({ lively: everyMs, calm: Math.max(2_000, everyMs) });
