/** A `fetch` handler in front of several nodes, for edge functions, `deno serve` and Node. It adds `proven` to each response: the part
 *  that the validators have certified. The rest is unverified. If a proof fails, it asks the next node. So a page that uses it trusts
 *  only the gateway's operator. */

import "./codecs.ts";

import { FEED_PATH } from "../types/feed/messages.ts";
import { type ChainId, parseHash } from "../types/ids.ts";
import type { ModuleApi } from "../types/modules/declaration.ts";
import { missingOf, NOT_SERVED } from "../types/rpc/missing.ts";
import { modulesRoute } from "../types/rpc/module_routes.ts";
import { orderLinkRoute } from "../types/rpc/order_link.ts";
import { PROGRESS_HEADERS, type Progress, writeProgress } from "../types/rpc/progress.ts";
import { createChainKnowledge } from "./chain_knowledge.ts";
import { createFeedRelay, type PageSocket } from "./feed/relay.ts";
import { isModuleRead, proveModuleRead } from "./gateway_modules.ts";
import { type Asking, type Attempt, createNodeSearch, type NodeFailure, type NodeResponse } from "./gateway_nodes.ts";
import { proveAnswer, TOO_OLD } from "./gateway_proofs.ts";
import { type Fetch, type HttpAnswer, type HttpRequest, isPassingStatus, RETRY_AFTER_MS_MAX, request as send } from "./http.ts";
import { integerOf, type JsonObject, objectOf, textOf } from "./json.ts";
import { createNodeLightClient, type LightClientOptions } from "./light_client.ts";
import { type ClientSocket, clientIpOf, createLinkRelay, upgrade } from "./links/gateway.ts";
import { runtimeFetch } from "./loopback.ts";
import { httpUrlOf, withoutCredentials } from "./node_address.ts";
import { proveCheckpoint } from "./proven_checkpoint.ts";
import { createRequestBodyReader } from "./request_body.ts";
import { createRouteCaller } from "./route_caller.ts";
import { createRpc } from "./rpc.ts";
import type { Checkpoint } from "./validator_sets.ts";

export interface GatewayOptions {
  /** Addresses of nodes, such as `https://v0.example`, as `createRpc` takes them. */
  readonly nodes: readonly string[];
  readonly chainId: ChainId;
  /** As for the light client. */
  readonly checkpoint?: LightClientOptions["checkpoint"];
  /** As for the light client. */
  readonly bls?: LightClientOptions["bls"];
  /** Declared modules whose table proofs the gateway verifies, and whose queries it passes at their own paths too. List both
   *  versions of a module that is about to be upgraded. */
  readonly modules?: readonly ModuleApi[];
  /** The deadline of each request to a node, not counting its `waitMs`. Defaults to 5 s. */
  readonly deadlineMs?: number;
  /** The maximum age of the newest block, and of the block that proves a balance. Defaults to 30 s. */
  readonly ageMsMax?: number;
  /** Defaults to the runtime's `fetch`. */
  readonly fetch?: Fetch;
  readonly nowMs?: () => number;
  /** False passes on no order links, so that every result is checked here. With a `fetch` of the caller's, none are passed on either. */
  readonly orderLinks?: boolean;
  /** Whether `fetch` serves the feed of pages. Defaults to true, except with a `fetch` of the caller's, and on Cloudflare Workers, where
   *  only a Durable Object can share a connection between requests. */
  readonly feed?: boolean;
}

export interface Gateway {
  /** `info` is what `Deno.serve` passes, with the client's IP address. */
  readonly fetch: (request: Request, info?: unknown) => Promise<Response>;
  /** Passes on an order link that a server has upgraded itself, as on Node. `address` is the request's URL. With `clientIp`, one
   *  client cannot hold all links. */
  readonly passLink: (socket: ClientSocket, address: string, clientIp?: string) => void;
  /** Serves the feed on a socket that a server has upgraded itself, as on Node. */
  readonly passFeed: (socket: PageSocket, clientIp?: string) => void;
}

type Sent = Pick<HttpRequest, "body" | "signal">;

const DEADLINE_MS = 5_000;
const WAIT_MS_MAX = 60_000;
/** Time limits, as multiples of the deadline: for all requests of one proof, since the node controls their number, and for a second
 *  opinion. */
const [PROOF_DEADLINES, SECOND_OPINION_DEADLINES] = [3, 0.2];
const BODY_BYTES_MAX = 1024 * 1024;
const HEADERS = {
  "access-control-allow-origin": "*",
  "access-control-expose-headers": ["retry-after", ...PROGRESS_HEADERS].join(", "),
  "cache-control": "no-store",
};
/** An estimate of gas cannot be proven either, and is passed on like a submission. */
const SUBMISSIONS = ["/v1/transactions", "/v1/transactions/batch", "/v1/gas"];
const ROUTES = `/v1/status, /v1/genesis, /v1/accounts/ID?asset=N, /v1/transactions/HASH, /v1/sealing, /v1/modules, /v1/markets; and POST ${SUBMISSIONS.join(", ")}`;

const UNSERVED_ROUTE = {
  error: { code: NOT_SERVED, message: `this gateway answers ${ROUTES}`, canRetry: false, advice: "ask a node for this route" },
};
const RETIRED_SET = {
  error: {
    code: "retiredSet",
    message:
      "the transaction is said to be in a block whose validators this gateway no longer believes, and no newer proof of it was shown",
    canRetry: false,
    advice: 'ask a gateway or a light client with `checkpoint: "genesis"`, which believes all validator sets',
  },
};
/** For the 429 of a proxy, which has no JSON. */
const RATE_LIMITED: JsonObject = {
  error: { code: "busy", message: "the nodes limit this gateway's requests", canRetry: true, advice: "ask again later" },
};
const TOO_MANY_BODIES: JsonObject = {
  error: { code: "busy", message: "too many large requests are arriving; nothing was forwarded", canRetry: true, advice: "send it again" },
};
/** Reasons that every honest node causes if the gateway is misconfigured. */
const OF_SETTINGS = ["otherChain", "otherCheckpoint", "checkpointNeeded"];

/** Creates a `fetch` handler that verifies the responses of nodes, for edge functions and servers. */
export function createGateway(options: GatewayOptions): Gateway {
  const { nodes, chainId, modules = [], deadlineMs = DEADLINE_MS, nowMs = () => Date.now() } = options;
  const fetchLike: Fetch = options.fetch ?? runtimeFetch;
  const knowledge = createChainKnowledge();
  const readBody = createRequestBodyReader(BODY_BYTES_MAX);
  const { upgradeAt, ...relays } = createRelays(options, deadlineMs);
  const search = createNodeSearch(
    nodes.map((node) => node.replace(/\/+$/, "")),
    nowMs,
  );

  function prove(node: string, { url, json, signal }: { readonly url: URL; readonly json: JsonObject; readonly signal: Sent["signal"] }) {
    const untilMs = nowMs() + PROOF_DEADLINES * deadlineMs;
    const whileInTime: Fetch = (to, init) =>
      signal?.aborted === true || nowMs() > untilMs ? Promise.reject(new Error("the proof takes too long")) : fetchLike(to, init);
    const connection = { baseUrl: node, deadlineMs, fetch: whileInTime };
    const rpc = createRpc(connection);
    const listModules = () => createRouteCaller(connection)(modulesRoute, {});
    const light = createNodeLightClient({ ...options, rpc }, knowledge);
    return isRead(url) ? proveAnswer(url, json, { light, chainId }) : proveModuleRead({ url, json }, { modules, light, listModules });
  }

  async function ask(node: string, given: Sent & Asking & { readonly url: URL }): Promise<Attempt> {
    const { body, signal, isSecondOpinion, isOptional } = given;
    const url = new URL(given.url);
    if (isSecondOpinion) url.searchParams.delete("waitMs");
    const waitMs = Math.max(0, Math.min(WAIT_MS_MAX, Number(url.searchParams.get("waitMs")) || 0));
    const withinMs = isOptional ? SECOND_OPINION_DEADLINES * deadlineMs : deadlineMs + waitMs;
    const answer = await sendToNode(fetchLike, { url: `${node}${url.pathname}${url.search}`, body, signal, deadlineMs: withinMs });
    if (!answer.ok) return answer.attempt;
    const reported = attemptOf(answer.value);
    if (reported.type !== "unproven" || body !== undefined) return reported;
    const { json } = reported.response;
    const proven = await prove(node, { url, json, signal });
    if (proven === TOO_OLD) return { type: "refused", response: { httpStatus: 410, json: RETIRED_SET }, rank: 0, claim: TOO_OLD };
    if (typeof proven === "string") return { type: "failed", reason: proven };
    const response = { ...reported.response, json: { ...json, proven } };
    if (Object.keys(proven).length === 0) return { ...reported, response };
    return { type: "index" in proven && !("code" in proven) ? "partial" : "proven", response };
  }

  /** The same bytes execute only once, so they may be sent to several nodes. If more than a third of the nodes accept them, one of those
   *  is honest. */
  async function firstGood(url: URL, sent: Sent): Promise<Response> {
    const oneHonest = Math.max(1, Math.ceil(nodes.length / 3));
    const wanted = Math.min(nodes.length, Math.max(2, oneHonest));
    const found = await search({
      ask: (node, how) => ask(node, { ...sent, ...how, url }).catch(failedBy),
      successesEnough: sent.body === undefined ? nodes.length : wanted,
      successesMin: sent.body === undefined ? 1 : oneHonest,
      successesMinIfLimited: sent.body === undefined ? 1 : wanted,
      isSubmission: sent.body !== undefined && url.pathname !== "/v1/gas",
      signal: sent.signal,
    });
    return Array.isArray(found) ? answerOf(502, noProvenAnswer(found)) : passOn(found);
  }

  return {
    ...relays,
    async fetch(request, info = undefined) {
      const { method, signal } = request;
      // Deno builds the URL from the Host header without checking it.
      const url = httpUrlOf(request.url);
      if (url === undefined) return answerOf(400, { error: { code: "badRequest", message: "the request's host or path is invalid" } });
      if (method === "OPTIONS")
        return new Response(null, { status: 204, headers: { ...HEADERS, "access-control-allow-headers": "content-type" } });
      const upgraded = method === "GET" ? upgradeAt(url.pathname, request, info) : undefined;
      if (upgraded !== undefined) return upgraded;
      if (method === "GET" && (isRead(url) || isModuleRead(url, modules))) return firstGood(url, { body: undefined, signal });
      if (method !== "POST" || !SUBMISSIONS.includes(url.pathname)) return answerOf(404, UNSERVED_ROUTE);
      const bytes = await readBody(request, clientIpOf(info));
      if (bytes === "dropped") return answerOf(503, TOO_MANY_BODIES);
      if (bytes === "broken") return answerOf(400, { error: { code: "badRequest", message: "the body broke off; nothing was forwarded" } });
      if (bytes === "tooLarge") return answerOf(413, { error: { code: "tooLarge", message: `at most ${BODY_BYTES_MAX} bytes` } });
      const contentType = request.headers.get("content-type") ?? "application/octet-stream";
      return firstGood(url, { body: { contentType, bytes }, signal });
    },
  };
}

/** The gateway's WebSockets: order links and the feed. */
function createRelays(options: GatewayOptions, deadlineMs: number) {
  const { nodes, feed = options.fetch === undefined && !("WebSocketPair" in globalThis) } = options;
  const links = createLinkRelay(options.orderLinks === false || options.fetch !== undefined ? [] : nodes, deadlineMs);
  const passFeed = createFeedRelay(nodes, deadlineMs);
  function upgradeAt(path: string, request: Request, info: unknown): Response | undefined {
    if (path === orderLinkRoute.path) return links.upgrade(request, info);
    if (path !== FEED_PATH || !feed) return undefined;
    return upgrade(request, info, (socket, _, clientIp) => passFeed(socket as ClientSocket & PageSocket, clientIp));
  }
  return { passLink: links.pass, passFeed, upgradeAt };
}

/** CL41: proves a fresh checkpoint from that of `options`, for a gateway's next start. Undefined if no node proves one. */
export async function renewCheckpoint(options: GatewayOptions): Promise<Checkpoint | undefined> {
  for (const baseUrl of options.nodes) {
    const rpc = createRpc({ baseUrl, deadlineMs: options.deadlineMs ?? DEADLINE_MS, fetch: options.fetch });
    const proven = await proveCheckpoint(createNodeLightClient({ ...options, rpc }, createChainKnowledge()));
    if (proven.ok) return proven.value;
  }
  return undefined;
}

function noProvenAnswer(failures: readonly NodeFailure[]): JsonObject {
  const nodes = failures.map(({ node, reason }) => ({ node: withoutCredentials(node), reason }));
  const canRetry = nodes.length === 0 || !nodes.every(({ reason }) => OF_SETTINGS.includes(reason));
  const advice = canRetry
    ? "ask again later; `nodes` says why each one failed"
    : "tell whoever runs it to check the gateway's `checkpoint` and `chainId`; a checkpoint expires after ten days";
  return { error: { code: "noProvenAnswer", message: "no node gave an answer that its validators certified", canRetry, advice, nodes } };
}

function isRead({ pathname }: URL): boolean {
  const [, version, kind = "", name, ...more] = pathname.split("/");
  if (version !== "v1" || more.length > 0) return false;
  if (name === undefined) return ["status", "genesis", "sealing"].includes(kind);
  return ["accounts", "transactions"].includes(kind) && parseHash(name) !== undefined;
}

const failedBy = (error: unknown): Attempt => ({ type: "failed", reason: error instanceof Error ? error.message : String(error) });

/** For a 4xx without JSON, such as the 431 for a long address. */
const bareRefusal = (httpStatus: number): JsonObject => ({
  error: {
    code: `http${httpStatus}`,
    message: `the nodes, or proxies in front of them, answered HTTP ${httpStatus}`,
    canRetry: false,
    advice: "check the request; if it is right, tell whoever runs the gateway to check its `nodes`",
  },
});

/** Classifies a response before any proof. Only the gateway may set `proven`. */
function attemptOf(answer: HttpAnswer): Attempt {
  const { httpStatus, progress } = answer;
  const given = objectOf(answer.json);
  const { proven: _, ...json } = given ?? (httpStatus === 429 ? RATE_LIMITED : bareRefusal(httpStatus));
  const error = objectOf(json.error);
  if (httpStatus === 429 || (httpStatus === 503 && given !== undefined))
    return { type: "busy", response: { httpStatus, json, retryAfterMs: integerOf(error?.retryAfterMs) ?? answer.retryAfterMs } };
  if (isPassingStatus(httpStatus) || (given === undefined && httpStatus < 400))
    return { type: "failed", reason: `HTTP ${httpStatus}`, retryAfterMs: answer.retryAfterMs };
  const response = { httpStatus, json, progress };
  if (httpStatus >= 400) {
    const missing = missingOf({ missing: textOf(error?.missing), message: textOf(error?.message) });
    return { type: "refused", response, rank: 0, claim: `${httpStatus} ${textOf(error?.code)} ${missing}` };
  }
  const accepted = Array.isArray(json.results) ? json.results.map((each: unknown) => objectOf(each)?.status === "accepted") : undefined;
  const rank = accepted?.filter((isAccepted) => isAccepted).length ?? rankOf(json);
  const isPartlyBusy = Array.isArray(json.results) && json.results.some((each: unknown) => objectOf(each)?.canRetry === true);
  return { type: "unproven", response, rank, accepted, isPartlyBusy, claim: `${textOf(json.status)} ${textOf(json.hash)}` };
}

/** Ranks a known transaction above an unknown one. */
function rankOf({ status, dropped }: JsonObject): number {
  if (status !== "unknown") return 2;
  return objectOf(dropped) === undefined ? 0 : 1;
}

/** The wait is bounded in the body too, which clients prefer to the header. */
function passOn({ httpStatus, json, retryAfterMs: askedMs, progress }: NodeResponse): Response {
  if (askedMs === undefined) return answerOf(httpStatus, json, progress);
  const retryAfterMs = Math.min(askedMs, RETRY_AFTER_MS_MAX);
  const error = objectOf(json.error);
  const response = answerOf(httpStatus, error?.retryAfterMs === undefined ? json : { ...json, error: { ...error, retryAfterMs } });
  response.headers.set("retry-after", String(Math.ceil(retryAfterMs / 1_000)));
  return response;
}

function answerOf(status: number, json: JsonObject, progress?: Progress): Response {
  const response = new Response(JSON.stringify(json), { status, headers: { ...HEADERS, "content-type": "application/json" } });
  if (progress !== undefined) writeProgress(response.headers, progress);
  return response;
}

/** CL11: a node that has refused the connection cannot have the request. Node and Deno name that in the error's cause. */
async function sendToNode(fetchLike: Fetch, given: HttpRequest) {
  let isUnsent = false;
  const noting: Fetch = async (url, init) => {
    try {
      return await fetchLike(url, init);
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause.message : "";
      isUnsent = /^connect ECONNREFUSED |: tcp connect error: Connection refused \(os error \d+\)$/.test(cause);
      throw error;
    }
  };
  const answer = await send(noting, given);
  if (answer.ok) return answer;
  const reason = "message" in answer.failure ? answer.failure.message : answer.failure.type;
  return { ok: false, attempt: { type: "failed", reason, isUnsent } } as const;
}
