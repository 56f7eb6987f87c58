/** A source that polls an HTTP address for JSON (X89). */

import { Buffer } from "node:buffer";
import { type OptionPaths, optionsIn } from "./option_board.ts";
import { SOURCE_AGE_MS_MAX } from "./price_board.ts";
import { quoteIn, type Selector } from "./quote.ts";
import type { Failed, Source, SourceContext } from "./source.ts";
import { decodeBody, jsonOf, networkReasonOf, RESPONSE_BYTES_MAX, refusalOf, repeatWithBackoff, TOO_LARGE } from "./source.ts";

export interface HttpRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** With a body, also an empty one, the request is a POST. */
  readonly body?: string | undefined;
}

export interface HttpOptions extends HttpRequest {
  /** By the symbol of the feed. */
  readonly selectors: ReadonlyMap<string, Selector>;
  readonly optionPaths: ReadonlyMap<string, OptionPaths>;
  readonly everyMs: number;
}

interface Downloaded {
  readonly json: unknown;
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
  const { json, ageMs } = downloaded;
  if (ageMs > SOURCE_AGE_MS_MAX) return { reason: `sent a cached response that is over ${SOURCE_AGE_MS_MAX / 1_000} s old` };
  const atMs = askedMs - ageMs;
  const missing: string[] = [];
  for (const [symbol, selector] of options.selectors) {
    const quote = quoteIn(json, selector, atMs);
    if (quote === undefined) missing.push(symbol);
    else context.onPrice({ symbol, ...quote });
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
  if (missing.length === options.selectors.size && quotes.length === 0) return failed;
  // The other feeds must not wait for one that is missing.
  if (missing.length + unquoted.length > 0) context.onFailure(failed);
  return undefined;
}

export async function download({ url, headers, body }: HttpRequest, { signal, times }: SourceContext): Promise<Downloaded | Failed> {
  const request = new AbortController();
  const abort = (): void => request.abort();
  const timer = setTimeout(abort, times.deadlineMs);
  signal.addEventListener("abort", abort);
  try {
    // A redirect would carry the headers, which may hold a key, to an address that the operator has not named.
    const response = await fetch(url, {
      ...(body !== undefined && { method: "POST", body }),
      headers,
      redirect: "manual",
      signal: request.signal,
    });
    if (!response.ok) return refusalOf(response.status, response.headers.get("retry-after"));
    const chunks: Uint8Array[] = [];
    let length = 0;
    for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
      length += chunk.length;
      if (length > RESPONSE_BYTES_MAX) return { reason: TOO_LARGE };
      chunks.push(chunk);
    }
    const text = decodeBody(Buffer.concat(chunks));
    if (typeof text !== "string") return text;
    const json = jsonOf(text);
    if (json === undefined) return { reason: length === 0 ? "sent an empty response" : "sent no JSON" };
    return { json, ageMs: 1_000 * Number(/^\d+/.exec(response.headers.get("age") ?? "")?.[0] ?? 0) };
  } catch (error) {
    return { reason: request.signal.aborted ? `did not respond within ${times.deadlineMs} ms` : networkReasonOf(error) };
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
    abort();
  }
}
