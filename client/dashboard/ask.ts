/** Requests to the origin that served the page. They return the JSON of a successful response, and otherwise undefined. */

import { request } from "../http.ts";

const DEADLINE_MS = 5_000;

export async function ask(url: string, signal?: AbortSignal): Promise<unknown> {
  const answer = await request((to, init) => fetch(to, init), { url, body: undefined, deadlineMs: DEADLINE_MS, signal });
  return answer.ok && answer.value.httpStatus < 300 ? answer.value.json : undefined;
}

/** Any finite number. */
export const numberOf = (value: unknown): number | undefined => (typeof value === "number" && Number.isFinite(value) ? value : undefined);
