/** All validators' `/v1/status` responses as one list, with null for a validator that does not respond. A slow validator does not delay
 *  the others. */

export interface AllStatusesOptions {
  readonly validators: number;
  /** Resolves with the JSON text. Undefined or a rejection means no response. */
  readonly statusOf: (validator: number) => Promise<string | undefined>;
  readonly nowMs: () => number;
}

/** How long to wait if every validator has a recent status, and how long otherwise. */
const WAIT_MS_MAX = { known: 300, unknown: 1_500 };
/** A slow validator's last status is reused for this long. */
const KNOWN_MS_MAX = 5_000;

/** Returns a function that resolves with the JSON text. */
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
