/** A source that polls an HTTP address for JSON (X89). */

import { Buffer } from "node:buffer";
import { type PathStep, priceAt } from "./json_path.ts";
import { type OptionPaths, optionsIn } from "./option_board.ts";
import { SOURCE_AGE_MS_MAX } from "./price_board.ts";
import type { Failed, Source, SourceContext } from "./source.ts";
import { jsonOf, networkReasonOf, RESPONSE_BYTES_MAX, repeatWithBackoff, statusReasonOf, TOO_LARGE } from "./source.ts";

export interface HttpOptions {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** By the symbol of the feed. */
  readonly paths: ReadonlyMap<string, readonly PathStep[]>;
  readonly optionPaths: ReadonlyMap<string, OptionPaths>;
  readonly everyMs: number;
}

interface Downloaded {
  readonly body: Uint8Array;
  /** RFC 9111: how long a cache has held it. */
  readonly ageMs: number;
}

export const httpSource =
  (options: HttpOptions): Source =>
  (context) =>
    repeatWithBackoff(context, { everyMs: options.everyMs, attempt: () => poll(options, context) });

async function poll(options: HttpOptions, context: SourceContext): Promise<Failed | undefined> {
  // A slow response holds a price of the time of its request.
  const askedMs = performance.now();
  const downloaded = await download(options, context);
  if ("reason" in downloaded) return downloaded;
  const { body, ageMs } = downloaded;
  if (ageMs > SOURCE_AGE_MS_MAX) return { reason: `sent a cached response that is over ${SOURCE_AGE_MS_MAX / 1_000} s old` };
  const atMs = askedMs - ageMs;
  const json = jsonOf(body);
  if (json === undefined) return { reason: body.length === 0 ? "sent an empty response" : "sent no JSON" };
  const missing: string[] = [];
  for (const [symbol, path] of options.paths) {
    const price = priceAt(json, path);
    if (price === undefined) missing.push(symbol);
    else context.onPrice({ symbol, price, atMs });
  }
  const quotes = optionsIn(json, options.optionPaths);
  if (quotes.length > 0) context.onOptions({ quotes, atMs });
  const unquoted = [...options.optionPaths.keys()].filter((symbol) => !quotes.some((each) => each.symbol === symbol));
  const failed = {
    reason:
      missing.length > 0
        ? `has no price above 0 at the path of ${missing.join(", ")}`
        : `has no option of ${unquoted.join(", ")} with a name, a forward and a volatility from 1% to 1,000% at their paths`,
  };
  if (missing.length === options.paths.size && quotes.length === 0) return failed;
  // The other feeds must not wait for one that is missing.
  if (missing.length + unquoted.length > 0) context.onFailure(failed);
  return undefined;
}

async function download({ url, headers }: HttpOptions, { signal, times }: SourceContext): Promise<Downloaded | Failed> {
  const request = new AbortController();
  const abort = (): void => request.abort();
  const timer = setTimeout(abort, times.deadlineMs);
  signal.addEventListener("abort", abort);
  try {
    // A redirect would carry the headers, which may hold a key, to an address that the operator has not named.
    const response = await fetch(url, { headers, redirect: "manual", signal: request.signal });
    if (!response.ok) return { reason: statusReasonOf(response.status), retryAfter: response.headers.get("retry-after") };
    const chunks: Uint8Array[] = [];
    let length = 0;
    for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
      length += chunk.length;
      if (length > RESPONSE_BYTES_MAX) return { reason: TOO_LARGE };
      chunks.push(chunk);
    }
    return { body: Buffer.concat(chunks), ageMs: 1_000 * Number(/^\d+/.exec(response.headers.get("age") ?? "")?.[0] ?? 0) };
  } catch (error) {
    return { reason: request.signal.aborted ? `did not respond within ${times.deadlineMs} ms` : networkReasonOf(error) };
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
    abort();
  }
}
