/** Shares one response among pages that poll at about the same time, so that more pages cause no more work for validators. */

export interface SharedResponses<Answer> {
  /** `key` must come from a small set. Failures are shared too. */
  get(key: string, ask: () => Promise<Answer>): Promise<Answer>;
  /** Drops the cached responses after a change. */
  forget(): void;
}

/** Shorter than a page's polling interval, so a single page never gets a cached response. */
const SHARED_MS = 750;

export function createSharedResponses<Answer>(nowMs: () => number): SharedResponses<Answer> {
  const known = new Map<string, { readonly untilMs: number; readonly answer: Promise<Answer> }>();
  return {
    get(key, ask) {
      const last = known.get(key);
      if (last !== undefined && nowMs() < last.untilMs) return last.answer;
      const answer = ask();
      known.set(key, { untilMs: nowMs() + SHARED_MS, answer });
      return answer;
    },
    forget: () => known.clear(),
  };
}
