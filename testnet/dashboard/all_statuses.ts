/** How all validators stand, in one answer: a list of what each says at `/v1/status`, with null where one says nothing. A slow one holds up no other. */

export interface AllStatusesOptions {
  readonly validators: number;
  /** JSON. Undefined, or a rejection: it does not answer. */
  readonly statusOf: (validator: number) => Promise<string | undefined>;
  readonly nowMs: () => number;
}

/** As long as something recent is known of every validator; otherwise. */
const WAIT_MS_MAX = { known: 300, unknown: 1_500 };
/** For so long, what a slow validator said last stands for it. */
const KNOWN_MS_MAX = 5_000;

/** What it returns resolves with JSON. */
export function createAllStatuses({ validators, statusOf, nowMs }: AllStatusesOptions): () => Promise<string> {
  const known = Array.from({ length: validators }, () => ({ text: undefined as string | undefined, atMs: Number.NEGATIVE_INFINITY }));
  const renew = async (validator: number): Promise<void> => {
    known[validator] = { text: await statusOf(validator).catch(() => undefined), atMs: nowMs() };
  };
  const isRecent = ({ atMs }: { readonly atMs: number }): boolean => nowMs() - atMs < KNOWN_MS_MAX;
  return async () => {
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, WAIT_MS_MAX[known.every(isRecent) ? "known" : "unknown"]);
    await Promise.race([Promise.all(known.map((_, validator) => renew(validator))), late.promise]);
    clearTimeout(timer);
    return `[${known.map((each) => (isRecent(each) ? each.text : undefined) ?? "null").join()}]`;
  };
}
