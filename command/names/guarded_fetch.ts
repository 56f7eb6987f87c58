/** NR8: Deno's `fetch` takes no resolver, and each aborted request leaves its lookup on one of 32 threads that file operations need too.
 *  So a request to a host that has not responded last time waits until the resolver has found its name. */

import { addAbortListener } from "node:events";
import process from "node:process";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { hasProxy } from "../../types/loopback.ts";
import { type Ask, NAMES_MAX, needsLookup } from "./helpers.ts";

export function guardFetch(runtimeFetch: typeof fetch, ask: Ask): typeof fetch {
  /** Their connections may be open, and then work without a name server. */
  const responding = createBoundedMap<string, true>(NAMES_MAX);

  async function fetchByName(name: string, ...[input, init]: Parameters<typeof fetch>): Promise<Response> {
    const signal = init?.signal ?? (input instanceof Request ? input.signal : undefined);
    if (!responding.has(name)) await untilFound(ask({ name }), signal);
    try {
      const response = await runtimeFetch(input, init);
      responding.set(name, true);
      return response;
    } catch (error) {
      responding.delete(name);
      throw error;
    }
  }

  return (input, init) => {
    const url = URL.parse(input instanceof Request ? input.url : input);
    const name = url !== null && /^https?:$/.test(url.protocol) ? url.hostname.replace(/^\[|\]$/g, "") : undefined;
    // Behind a proxy a name need not resolve here.
    const isGuarded = name !== undefined && needsLookup(name) && !hasProxy(process.env);
    return isGuarded ? fetchByName(name, input, init) : runtimeFetch(input, init);
  };
}

/** Rejects as Node's `fetch` does. */
async function untilFound(lookup: Promise<unknown>, signal: AbortSignal | undefined): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<unknown>();
  const listener = signal && addAbortListener(signal, () => reject(signal.reason));
  lookup.then(resolve, (cause: unknown) => reject(new TypeError("fetch failed", { cause })));
  await promise.finally(() => listener?.[Symbol.dispose]());
}
