/** Requests to the origin that served the page. */

import { isOfNode, nodeLacks, type RpcFailure, refusalOf, request } from "../http.ts";

const DEADLINE_MS = 5_000;
/** A node also lacks what it has pruned, all of an inactive module, and whatever has a malformed name. */
const ABSENT_CODES = ["pruned", "moduleInactive", "badRequest"];

/** absent: the node says that it does not have the thing. It may lag or keep no history, so a page says that of the node, and not of the
 *  chain. failed: nothing is known, and `why` follows the node's name in a sentence. */
export type Lookup =
  { readonly type: "found"; readonly json: unknown } | { readonly type: "absent" } | { readonly type: "failed"; readonly why: string };

const NO_RESPONSE = "does not respond";
export const UNREADABLE = "gives a response that this page cannot read";

export async function lookUp(url: string, signal?: AbortSignal): Promise<Lookup> {
  const answer = await request((to, init) => fetch(to, init), { url, body: undefined, deadlineMs: DEADLINE_MS, signal });
  if (!answer.ok) return { type: "failed", why: whyFailed(answer.failure) };
  const { httpStatus, json } = answer.value;
  if (httpStatus < 300) return { type: "found", json };
  const failure = refusalOf(answer.value);
  const isAbsent = nodeLacks({ ok: false, failure }) || ("code" in failure && ABSENT_CODES.includes(failure.code));
  return isAbsent ? { type: "absent" } : { type: "failed", why: whyFailed(failure) };
}

/** It follows the node's name in a sentence. */
export function whyFailed(failure: RpcFailure): string {
  if (failure.type === "malformed") return UNREADABLE;
  // A testnet responds in the place of a validator that is down.
  const isRefusal = failure.type === "refused" && isOfNode(failure) && failure.code !== "unreachable";
  return isRefusal ? `refuses to answer (${failure.message})` : NO_RESPONSE;
}

/** The JSON of a successful response, and otherwise undefined. For callers that conclude nothing from undefined. */
export async function ask(url: string, signal?: AbortSignal): Promise<unknown> {
  const found = await lookUp(url, signal);
  return found.type === "found" ? found.json : undefined;
}

/** Any finite number. */
export const numberOf = (value: unknown): number | undefined => (typeof value === "number" && Number.isFinite(value) ? value : undefined);
