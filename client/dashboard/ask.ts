/** Questions to the address that the page is from. Answers are read by hand, as the client does; undefined: there is none. */

import { request } from "../http.ts";

const DEADLINE_MS = 5_000;

export async function ask(url: string, signal?: AbortSignal): Promise<unknown> {
  const answer = await request((to, init) => fetch(to, init), { url, body: undefined, deadlineMs: DEADLINE_MS, signal });
  return answer.ok && answer.value.httpStatus < 300 ? answer.value.json : undefined;
}

/** Any finite number. */
export const numberOf = (value: unknown): number | undefined => (typeof value === "number" && Number.isFinite(value) ? value : undefined);
