/** Calls declared routes of one node. Every outcome is a value, and no request is sent twice (CL5). */

import type { Progress } from "../types/rpc/progress.ts";
import { type ArgumentsOf, type ResponseOf, type Route, urlOf } from "../types/rpc/route.ts";
import { type Answer, type Fetch, malformed, type RequestBody, refusalOf, request } from "./http.ts";
import { runtimeFetch } from "./loopback.ts";

export interface RpcOptions {
  /** For example `http://127.0.0.1:8080`; a path in front of `/v1` is kept, and `user:password@` is sent as basic authentication. */
  readonly baseUrl: string;
  /** For each request, its response included; `waitMs` comes on top. */
  readonly deadlineMs: number;
  /** Defaults to the runtime's `fetch`. */
  readonly fetch?: Fetch | undefined;
  /** False sends all transactions over HTTP. Default: over an order link, if the node offers one and `fetch` is the runtime's. */
  readonly orderLinks?: boolean | undefined;
  /** Gets what each response says of its node's height, if anything, and the `performance.now()` of its request. */
  readonly onProgress?: ((progress: Progress | undefined, askedMs: number) => void) | undefined;
}

export interface RouteCallOptions<T> {
  /** Reads the JSON of the response. Defaults to the route's response schema. */
  readonly read?: (json: unknown) => T | undefined;
  /** Adds to the value what the response says of its node's height. */
  readonly withProgress?: (value: T, progress: Progress) => T;
  readonly body?: RequestBody;
  /** For a route that responds with bytes: the most that are accepted. `read` then gets a Uint8Array. */
  readonly bytesMax?: number;
  /** How long the node was asked to hold the request. It is added to the deadline. */
  readonly waitMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export type CallRoute = <R extends Route, T = ResponseOf<R>>(
  route: R,
  given: ArgumentsOf<R>,
  options?: RouteCallOptions<T>,
) => Promise<Answer<T>>;

export function createRouteCaller(node: RpcOptions): CallRoute {
  return async <R extends Route, T>(route: R, given: ArgumentsOf<R>, options: RouteCallOptions<T> = {}) => {
    const [illFormed] = Object.entries(given).find(([, value]) => typeof value === "string" && !value.isWellFormed()) ?? [];
    if (illFormed !== undefined) {
      const error = { code: "badRequest", message: `${illFormed} is not well-formed Unicode`, advice: "correct it; nothing was sent" };
      return { ok: false, failure: refusalOf({ httpStatus: 400, json: { error } }) };
    }
    const { read = route.response.read as (json: unknown) => T | undefined } = options;
    return callPath(node, urlOf(route, given), {
      ...options,
      read,
      otherResponses: route.otherResponses,
    });
  };
}

type PathCall<T> = RouteCallOptions<T> & {
  readonly read: (json: unknown) => T | undefined;
  readonly otherResponses?: Route["otherResponses"];
};

/** A response with a status among `otherResponses` is read like a success, and is a refusal only if that fails. */
export async function callPath<T>(node: RpcOptions, path: string, options: PathCall<T>): Promise<Answer<T>> {
  const { read, body, waitMs = 0, signal, otherResponses, bytesMax } = options;
  const fetchLike: Fetch = node.fetch ?? runtimeFetch;
  const url = `${node.baseUrl.replace(/\/+$/, "")}${path}`;
  const askedMs = performance.now();
  const answer = await request(fetchLike, { url, body, deadlineMs: node.deadlineMs + waitMs, signal, bytesMax });
  if (!answer.ok) return answer;
  const { httpStatus, json, progress } = answer.value;
  node.onProgress?.(progress, askedMs);
  const isSuccess = httpStatus >= 200 && httpStatus < 300;
  const value = isSuccess || otherResponses?.[httpStatus] !== undefined ? read(json) : undefined;
  if (value !== undefined) return { ok: true, value: (progress && options.withProgress?.(value, progress)) ?? value };
  return isSuccess
    ? malformed(`the answer to ${path.replace(/^\/v1/, "")} is of another shape`)
    : { ok: false, failure: refusalOf(answer.value) };
}
