/** Every open page asks how the nodes stand. Those that ask at about the same time get one answer, so that more pages make no more work for validators. */

export interface SharedResponses<Answer> {
  /** `key`: one of a few. A failure is shared like an answer. */
  get(key: string, ask: () => Promise<Answer>): Promise<Answer>;
  /** Something was changed: the next one asks anew. */
  forget(): void;
}

/** Less than a page waits between two questions, so one that is alone never gets an old answer. */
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
