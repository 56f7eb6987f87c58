/** Requests to the origin that served the page. */

import { NOT_SERVED } from "../../types/rpc/missing.ts";
import { isOfNode, type RpcFailure, refusalOf, request } from "../http.ts";

const DEADLINE_MS = 5_000;

/** absent: the node itself says that it has no such thing. failed: nothing is known, and `why` follows the node's name in a sentence. */
export type Lookup =
  { readonly type: "found"; readonly json: unknown } | { readonly type: "absent" } | { readonly type: "failed"; readonly why: string };

const NO_RESPONSE = "does not respond";
export const UNREADABLE = "gives a response that this page cannot read";

export async function lookUp(url: string, signal?: AbortSignal): Promise<Lookup> {
  const answer = await request((to, init) => fetch(to, init), { url, body: undefined, deadlineMs: DEADLINE_MS, signal });
  if (!answer.ok) return { type: "failed", why: whyFailed(answer.failure) };
  const { httpStatus, json } = answer.value;
  if (httpStatus < 300) return { type: "found", json };
  const refusal = refusalOf(answer.value);
  // The chain cannot have a thing whose name is malformed.
  const isAbsent = isOfNode(refusal) && (httpStatus === 404 || httpStatus === 400) && !("code" in refusal && refusal.code === NOT_SERVED);
  return isAbsent ? { type: "absent" } : { type: "failed", why: whyFailed(refusal) };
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
