/** Makes one request to a node with `fetch` and reads its JSON response. It has a deadline and a size limit, and returns every failure as
 *  a value. */

import { unreachable } from "../types/assert.ts";
import { concatBytes } from "../types/bytes.ts";
import type { Height } from "../types/ids.ts";
import { withHttpZone } from "../types/rpc/http_date.ts";
import { type Missing, missingOf, NOT_SERVED } from "../types/rpc/missing.ts";
import { type Progress, readProgress } from "../types/rpc/progress.ts";
import { failure as failureBody } from "../types/rpc/values.ts";
import { select } from "../types/schema/index.ts";
import { NO_ADDRESS, targetOf } from "./node_address.ts";

/** The part of `fetch` that the SDK uses. Tests pass their own. */
export type Fetch = (
  url: string,
  init: {
    method: string;
    headers: Record<string, string>;
    body?: Uint8Array<ArrayBuffer>;
    signal: AbortSignal;
    redirect: "manual" | "error";
  },
) => Promise<Response>;

/** unreachable: the connection failed or broke. deadline: no complete response in time; the node may still have accepted a submission.
 *  aborted: by the caller's signal. refused: the node returned an error. malformed: a redirect, or a response that this version cannot
 *  read. An unusable address gives "refused" with the code "badAddress". */
export type RpcFailure =
  | { readonly type: "unreachable"; readonly message: string }
  | { readonly type: "deadline"; readonly deadlineMs: number }
  | { readonly type: "aborted" }
  | {
      readonly type: "refused";
      readonly httpStatus: number;
      readonly code: string;
      readonly message: string;
      readonly canRetry: boolean;
      readonly advice: string;
      /** With `canRetry`: how long the node asks the caller to wait first. */
      readonly retryAfterMs?: number | undefined;
      /** With the code "notFound": what the node says does not exist. Without it, the response says nothing about the chain. */
      readonly missing?: Missing | undefined;
      /** With the code "pruned": where the node's history begins, and which of its peers have more. */
      readonly history?: HistoryHint | undefined;
    }
  | { readonly type: "malformed"; readonly message: string };

export interface HistoryHint {
  readonly oldestHeight: Height;
  /** The peers are named by their p2p addresses. Their RPC is usually on the same host. */
  readonly holders: readonly { readonly oldestHeight: Height; readonly addresses: readonly string[] }[];
  /** URLs of archives, where the node's operator names some. */
  readonly archives?: readonly string[];
}

export type Answer<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly failure: RpcFailure };

export interface HttpAnswer {
  readonly httpStatus: number;
  /** Undefined for an error response without JSON, as proxies send. A Uint8Array if the request asked for bytes. */
  readonly json: unknown;
  /** What the header `Retry-After` of a refusal asks for. */
  readonly retryAfterMs?: number | undefined;
  readonly progress?: Progress | undefined;
}

export interface RequestBody {
  /** A node accepts "application/octet-stream" and "application/json". */
  readonly contentType: string;
  readonly bytes: Uint8Array;
}

export interface HttpRequest {
  readonly url: string;
  /** A request with a body is a POST, and one without a GET. */
  readonly body: RequestBody | undefined;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  /** With it, a success is bytes and no JSON, and has at most so many. */
  readonly bytesMax?: number | undefined;
}

/** Longer responses are abandoned. The largest that a node sends to this SDK is a genesis. */
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;
/** CL5: the longest wait that is honoured, since a node's claim to be busy cannot be verified. */
export const RETRY_AFTER_MS_MAX = 60_000;

export const BAD_ADDRESS: RpcFailure = {
  type: "refused",
  httpStatus: 400,
  code: "badAddress",
  message: NO_ADDRESS,
  canRetry: false,
  advice: "correct the address; nothing was sent",
};

/** Could the same request succeed a little later? */
export function canRetry(failure: RpcFailure): boolean {
  switch (failure.type) {
    case "unreachable":
    case "deadline":
      return true;
    case "refused":
      return failure.canRetry;
    case "aborted":
    case "malformed":
      return false;
    default:
      return unreachable(failure);
  }
}

/** A proxy's response has no code of its own, and says nothing about the chain. */
export const isOfNode = (failure: RpcFailure): boolean => failure.type === "refused" && failure.code !== `http${failure.httpStatus}`;

/** An `Answer`, or a result of a module's client. */
type Outcome = { readonly ok: boolean; readonly failure?: RpcFailure | undefined };

const refusalIn = ({ failure }: Outcome) => (failure?.type === "refused" ? failure : undefined);

/** CL51: the node says that the thing does not exist on the chain. No other failure may become an empty result. */
export const isNotFound = (answer: Outcome): boolean => refusalIn(answer)?.missing !== undefined && !lacksRoute(answer);

/** CL51: the value is undefined if the thing is absent. If that is unknown, the failure stays. */
export const orUndefined = <T>(answer: Answer<T>): Answer<T | undefined> => (isNotFound(answer) ? { ok: true, value: undefined } : answer);

/** The node itself lacks the route, so it also lacks the feature that came with it. A gateway or a proxy never says this. */
export const lacksRoute = (answer: Outcome): boolean => refusalIn(answer)?.missing === "route";

/** The node itself does not have it, perhaps because it lags or keeps no history. It may still exist. */
export const nodeLacks = (answer: Outcome): boolean => refusalIn(answer)?.code === "notFound";

/** Any 404, also that of a gateway or a proxy. It is only a reason to ask in another way. */
export const isUnavailable = (answer: Outcome): boolean => refusalIn(answer)?.httpStatus === 404;

/** RFC 9110, 15.5.9: a busy server sends a 408 if it has not read the request in time. That of a proxy has no error body. */
export const isPassingStatus = (httpStatus: number): boolean => httpStatus >= 500 || httpStatus === 429 || httpStatus === 408;

/** How long the node asked the caller to wait, or 0 if it did not say. */
export function retryAfterMsOf(failure: RpcFailure): number {
  return failure.type === "refused" ? Math.min(failure.retryAfterMs ?? 0, RETRY_AFTER_MS_MAX) : 0;
}

/** Any HTTP status counts as a response. `refusalOf` reads the errors. */
export async function request(fetchLike: Fetch, given: HttpRequest): Promise<Answer<HttpAnswer>> {
  const { body, deadlineMs, signal, bytesMax } = given;
  const target = targetOf(given.url);
  if (target === undefined) return { ok: false, failure: BAD_ADDRESS };
  // Uses its own timer, because that of AbortSignal.timeout outlives the response and keeps some runtimes alive.
  const ending = new AbortController();
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    ending.abort();
  }, deadlineMs);
  const abort = (): void => ending.abort();
  signal?.addEventListener("abort", abort, { once: true });
  if (signal?.aborted === true) abort();
  try {
    const response = await fetchLike(target.url, {
      method: body === undefined ? "GET" : "POST",
      headers: { ...target.headers, ...(body === undefined ? {} : { "content-type": body.contentType }) },
      ...(body === undefined ? {} : { body: ownBufferOf(body.bytes) }),
      signal: ending.signal,
      redirect: "manual",
    });
    const answer = await (response.ok && bytesMax !== undefined ? readBytes(response, bytesMax) : readAnswer(response));
    // A caller's own `fetch` may return a success without headers.
    const progress = answer.ok && "headers" in response ? readProgress(response.headers) : undefined;
    return answer.ok && progress !== undefined ? { ok: true, value: { ...answer.value, progress } } : answer;
  } catch (cause) {
    if (signal?.aborted === true) return { ok: false, failure: { type: "aborted" } };
    if (isLate) return { ok: false, failure: { type: "deadline", deadlineMs } };
    // Runtimes put the URL into the message, and it still contains a password that has an unencoded / or #.
    const message = target.url.includes("@") ? "no connection" : cause instanceof Error ? cause.message : String(cause);
    return { ok: false, failure: { type: "unreachable", message } };
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

/** `fetch` copies a body itself, so only a view of a larger or shared buffer is copied here. */
const ownBufferOf = (bytes: Uint8Array): Uint8Array<ArrayBuffer> =>
  bytes.buffer instanceof ArrayBuffer && bytes.length === bytes.buffer.byteLength ? new Uint8Array(bytes.buffer) : new Uint8Array(bytes);

/** CL12: a redirect is never followed, since it would carry a body and a password to another host. Requests ask for "manual", because
 *  Cloudflare Workers know no "error". Browsers then show an opaque response with status 0. */
const isRedirect = ({ type, status }: Response): boolean => type === "opaqueredirect" || (status >= 300 && status < 400);

/** Reads the whole body, up to the bound. Rejects when the connection breaks. */
export async function readAnswer(response: Response): Promise<Answer<HttpAnswer>> {
  if (isRedirect(response)) {
    await response.body?.cancel();
    return malformed("the address redirects, which is not followed; give the address of the node itself");
  }
  const text = await readText(response, RESPONSE_BYTES_MAX);
  if (text === undefined) return malformed(`the answer exceeds ${RESPONSE_BYTES_MAX} bytes`);
  const json = parseJson(text);
  if (json === undefined && response.ok) return malformed(`HTTP ${response.status} without JSON`);
  const retryAfterMs = response.ok ? undefined : retryAfterIn(response.headers);
  return { ok: true, value: { httpStatus: response.status, json, ...(retryAfterMs === undefined ? {} : { retryAfterMs }) } };
}

async function readBytes(response: Response, bytesMax: number): Promise<Answer<HttpAnswer>> {
  const json = await readBody(response, bytesMax);
  return json === undefined
    ? malformed(`the answer exceeds ${bytesMax} bytes`)
    : { ok: true, value: { httpStatus: response.status, json } };
}

/** RFC 9110, 10.2.3: seconds, or a date. A date counts from the response's own `Date` where that can be read, as clocks differ. */
function retryAfterIn(headers: Headers): number | undefined {
  const text = headers.get("retry-after") ?? "";
  const nowMs = Date.parse(withHttpZone(headers.get("date") ?? "")) || Date.now();
  const untilDateMs = /^[a-z]{3}/i.test(text) ? Date.parse(withHttpZone(text)) - nowMs : Number.NaN;
  const ms = /^\d+$/.test(text) ? 1_000 * Number(text) : untilDateMs;
  return Number.isNaN(ms) ? undefined : Math.max(0, Math.min(ms, RETRY_AFTER_MS_MAX));
}

export function malformed(message: string): { readonly ok: false; readonly failure: RpcFailure } {
  return { ok: false, failure: { type: "malformed", message } };
}

const HINT = ["oldestHeight", "holders", "archives?"] as const;
const errorBody = select(failureBody, [
  { error: ["code?", "message?", "canRetry?", "advice?", "retryAfterMs?", "missing?", { "history?": HINT }] },
]);
/** Gateways up to release 0.7.0 refuse a route with the code "notFound", and with a message that begins like this. */
const EARLIER_NOT_SERVED = "this gateway answers ";

/** Reads a node's error response. A 408, 429 or 5xx without such a body may be retried. */
export function refusalOf({ httpStatus, json, retryAfterMs: ofHeader }: HttpAnswer): RpcFailure {
  const error = errorBody.read(json)?.error;
  // The header has whole seconds only.
  const retryAfterMs = error?.retryAfterMs ?? ofHeader;
  const code = error?.message?.startsWith(EARLIER_NOT_SERVED) === true ? NOT_SERVED : (error?.code ?? `http${httpStatus}`);
  const missing = error !== undefined && httpStatus === 404 && code === "notFound" ? missingOf(error) : undefined;
  return {
    type: "refused",
    httpStatus,
    code,
    message: error?.message ?? `the node answered HTTP ${httpStatus}`,
    canRetry: error?.canRetry ?? isPassingStatus(httpStatus),
    advice: error?.advice ?? "see the node's log",
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
    ...(missing === undefined ? {} : { missing }),
    ...(error?.history && { history: historyHintOf(error.history) }),
  };
}

function historyHintOf({ archives = [], ...hint }: Omit<HistoryHint, "archives"> & { readonly archives: readonly string[] | undefined }) {
  return archives.length === 0 ? hint : { ...hint, archives };
}

async function readText(response: Response, bytesMax: number): Promise<string | undefined> {
  const bytes = await readBody(response, bytesMax);
  return bytes && new TextDecoder().decode(bytes);
}

/** Undefined if the body exceeds `bytesMax`; the rest is not read. */
export async function readBody({ body }: Request | Response, bytesMax: number): Promise<Uint8Array | undefined> {
  if (body === null) return new Uint8Array(0);
  const reader = body.getReader();
  const parts: Uint8Array[] = [];
  let byteCount = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return concatBytes(parts);
    byteCount += value.length;
    if (byteCount > bytesMax) {
      await reader.cancel();
      return undefined;
    }
    parts.push(value);
  }
}

/** JSON `null` counts as no value too. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) ?? undefined;
  } catch {
    return undefined;
  }
}
