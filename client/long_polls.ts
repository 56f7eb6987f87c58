/** CL24: lets a node hold a request until it has the response, and falls back to plain requests where that is not possible. */

import type { Answer } from "./http.ts";

/** Short, so that a caller soon notices a node that has lost its transaction. */
const WAIT_MS = 1_000;
/** Browsers and Workers open six connections to a host. Some stay free for submissions, which would otherwise queue behind the waits. */
const WAITS_MAX_OF_FEW_CONNECTIONS = 4;

let waitCount = 0;

const hasManyConnections = (): boolean =>
  /^(Node|Deno|Bun)/.test((globalThis as { navigator?: { userAgent?: string } }).navigator?.userAgent ?? "Node");

/** Makes one request, which may wait for at most `leftMs`. `ask` gets undefined for a plain one. */
export type LongPoll = <Value>(leftMs: number, ask: (waitMs: number | undefined) => Promise<Answer<Value>>) => Promise<Answer<Value>>;

/** For the requests about one transaction. Once a node has said that too many wait, all further ones are plain. */
export function createLongPoll(): LongPoll {
  let isRefused = false;
  return async (leftMs, ask) => {
    const waitMs = Math.floor(Math.min(WAIT_MS, leftMs));
    if (isRefused || !(waitMs > 0) || (waitCount >= WAITS_MAX_OF_FEW_CONNECTIONS && !hasManyConnections())) return ask(undefined);
    waitCount++;
    const answer = await ask(waitMs).finally(() => waitCount--);
    // Released nodes use the code `busy` for any overload, so only the message identifies this refusal.
    isRefused = !answer.ok && answer.failure.type === "refused" && answer.failure.message.startsWith("too many requests wait");
    return isRefused ? ask(undefined) : answer;
  };
}
