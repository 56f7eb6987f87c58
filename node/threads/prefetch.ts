/** TH10: for code that makes the same blocking calls each time, such as a status. The calls of its last run are fetched by one question,
 *  and it then runs on their results. Only a call that the last run did not make blocks. */

import type { Calls, NamedCall } from "./calls.ts";

/** The calls of `read` must change nothing, and their inputs must be numbers or text. */
export type Prefetcher = <Result>(read: () => Result) => Promise<Awaited<Result>>;

type Results = Map<string, unknown>;

export function createPrefetcher(calls: Pick<Calls, "askAll" | "intercept">): Prefetcher {
  let lastCalls = new Map<string, NamedCall>();
  let open: Promise<unknown> = Promise.resolve();
  /** Readers share the next question. The open one may have been answered before they came. */
  let next: Promise<Results> | undefined;

  async function fetchResults(): Promise<Results> {
    next = undefined;
    const keys = [...lastCalls.keys()];
    const results = await calls.askAll([...lastCalls.values()]);
    return new Map(keys.map((key, index) => [key, results[index]]));
  }

  return async <Result>(read: () => Result): Promise<Awaited<Result>> => {
    next ??= open.then(fetchResults, fetchResults);
    open = next;
    const results = await next;
    lastCalls = new Map();
    return await calls.intercept(read, (call, block) => {
      const key = JSON.stringify(call);
      if (!results.has(key)) results.set(key, block());
      lastCalls.set(key, call);
      return results.get(key);
    });
  };
}
