/** One `fetch` handler in front of several nodes: for edge functions, `deno serve` and Node. To each answer it adds `proven`: what the validators have
 *  certified of it; the rest is the word of one node. Where that cannot be proven, the next node is asked. So a page that uses it needs to trust no
 *  node, only whoever runs this. */

import { type ChainId, parseHash } from "../types/ids.ts";
import { proveAnswer, TOO_OLD } from "./gateway_proofs.ts";
import { type Fetch, type HttpAnswer, type HttpRequest, readBody, request as send } from "./http.ts";
import { type JsonObject, objectOf } from "./json.ts";
import { AGE_MS_MAX, createLightClient, type LightClient, type LightClientOptions } from "./light_client.ts";
import { createRpc } from "./rpc.ts";

export interface GatewayOptions {
  /** Addresses of nodes, such as `https://v0.example`. */
  readonly nodes: readonly string[];
  readonly chainId: ChainId;
  /** As a light client takes it. */
  readonly checkpoint?: LightClientOptions["checkpoint"];
  /** As a light client takes it. */
  readonly bls?: LightClientOptions["bls"];
  /** For each request to a node, and its `waitMs` on top; 5 s when left out. */
  readonly deadlineMs?: number;
  /** How old the newest block may be, and the one that proves a balance; 30 s when left out. */
  readonly ageMsMax?: number;
  /** Left out: the runtime's own. */
  readonly fetch?: Fetch;
  readonly nowMs?: () => number;
}

interface Source {
  readonly url: string;
  readonly light: LightClient;
  /** It failed or lied, and is asked last until then. */
  pausedUntilMs: number;
}

/** `isLast`: no other node would do better. Else it is passed on only if none does. */
type Attempt = { readonly httpStatus: number; readonly json: JsonObject; readonly isLast: boolean } | string;

const DEADLINE_MS = 5_000;
const WAIT_MS_MAX = 60_000;
const PAUSE_MS = 10_000;
const BODY_BYTES_MAX = 1024 * 1024;
const HEADERS = { "access-control-allow-origin": "*", "cache-control": "no-store" };
const SUBMISSIONS = ["/v1/transactions", "/v1/transactions/batch"];
const ROUTES = `/v1/status, /v1/genesis, /v1/accounts/ID?asset=N, /v1/transactions/HASH, /v1/sealing; and POST ${SUBMISSIONS.join(", ")}`;

const RETIRED_SET = {
  error: {
    code: "retiredSet",
    message:
      "the transaction is said to be in a block whose validators this gateway no longer believes, and no newer proof of it was shown",
    canRetry: false,
    advice: 'ask a gateway or a light client with `checkpoint: "genesis"`, which believes all validator sets',
  },
};
/** Reasons that all honest nodes give to a gateway that is set up wrongly. */
const OF_SETTINGS = ["otherChain", "otherCheckpoint", "checkpointNeeded"];

export function createGateway(options: GatewayOptions): { readonly fetch: (request: Request) => Promise<Response> } {
  const { nodes, chainId, deadlineMs = DEADLINE_MS, ageMsMax = AGE_MS_MAX, nowMs = () => Date.now() } = options;
  const fetchLike: Fetch = options.fetch ?? ((url, init) => fetch(url, init));
  const sources = nodes.map((url): Source => {
    const rpc = createRpc({ baseUrl: url, deadlineMs, fetch: options.fetch });
    return { url: url.replace(/\/+$/, ""), light: createLightClient({ ...options, rpc }), pausedUntilMs: 0 };
  });

  async function ask(source: Source, url: URL, { body, signal }: Pick<HttpRequest, "body" | "signal">): Promise<Attempt> {
    const waitMs = Math.max(0, Math.min(WAIT_MS_MAX, Number(url.searchParams.get("waitMs")) || 0));
    const asked = { url: `${source.url}${url.pathname}${url.search}`, body, signal, deadlineMs: deadlineMs + waitMs };
    const answer = await send(fetchLike, asked);
    if (!answer.ok) return "message" in answer.failure ? answer.failure.message : answer.failure.type;
    const told = attemptOf(answer.value);
    if (typeof told === "string" || told.httpStatus >= 400 || body !== undefined) return told;
    const proven = await proveAnswer(url, told.json, { light: source.light, chainId, oldestMs: nowMs() - ageMsMax });
    if (proven === TOO_OLD) return { httpStatus: 410, json: RETIRED_SET, isLast: false };
    return typeof proven === "string" ? proven : { ...told, json: { ...told.json, proven } };
  }

  /** Whoever did not answer well lately comes last. The same bytes can be executed only once, so any node may get them again. */
  async function firstGood(url: URL, sent: Pick<HttpRequest, "body" | "signal">): Promise<Response> {
    const failures: { node: string; reason: string }[] = [];
    let refused: Response | undefined;
    for (const source of sources.toSorted((left, right) => left.pausedUntilMs - right.pausedUntilMs)) {
      const told = await ask(source, url, sent).catch((error: unknown) => (error instanceof Error ? error.message : String(error)));
      if (sent.signal?.aborted === true) break;
      const isGood = typeof told !== "string" && told.isLast;
      source.pausedUntilMs = isGood ? 0 : nowMs() + PAUSE_MS;
      if (isGood) return answerOf(told.httpStatus, told.json);
      if (typeof told === "string") failures.push({ node: source.url, reason: told });
      else refused ??= answerOf(told.httpStatus, told.json);
    }
    return refused ?? answerOf(502, noProvenAnswer(failures));
  }

  return {
    async fetch(request) {
      const { method, signal } = request;
      const url = new URL(request.url);
      if (method === "OPTIONS")
        return new Response(null, { status: 204, headers: { ...HEADERS, "access-control-allow-headers": "content-type" } });
      if (method === "GET" && isRead(url)) return firstGood(url, { body: undefined, signal });
      if (method !== "POST" || !SUBMISSIONS.includes(url.pathname))
        return answerOf(404, { error: { code: "notFound", message: `this gateway answers ${ROUTES}` } });
      const bytes = await readBody(request, BODY_BYTES_MAX);
      if (bytes === undefined) return answerOf(413, { error: { code: "tooLarge", message: `at most ${BODY_BYTES_MAX} bytes` } });
      const contentType = request.headers.get("content-type") ?? "application/octet-stream";
      return firstGood(url, { body: { contentType, bytes }, signal });
    },
  };
}

function noProvenAnswer(nodes: readonly { readonly node: string; readonly reason: string }[]): JsonObject {
  const canRetry = nodes.length === 0 || !nodes.every(({ reason }) => OF_SETTINGS.includes(reason));
  const advice = canRetry
    ? "ask again later; `nodes` tells why each one failed"
    : "tell whoever runs it to check the gateway's `checkpoint` and `chainId`";
  return { error: { code: "noProvenAnswer", message: "no node gave an answer that its validators certified", canRetry, advice, nodes } };
}

function isRead({ pathname }: URL): boolean {
  const [, version, kind = "", name, ...more] = pathname.split("/");
  if (version !== "v1" || more.length > 0) return false;
  if (name === undefined) return ["status", "genesis", "sealing"].includes(kind);
  return ["accounts", "transactions"].includes(kind) && parseHash(name) !== undefined;
}

/** A refusal proves nothing and binds nobody: one that may pass is left to the next node. `proven` is the gateway's word alone. */
function attemptOf({ httpStatus, json }: HttpAnswer): Attempt {
  const { proven: _, ...told } = objectOf(json) ?? {};
  const mayPass = httpStatus === 503 || httpStatus === 429;
  if (objectOf(json) === undefined || (httpStatus >= 500 && !mayPass)) return `HTTP ${httpStatus}`;
  return { httpStatus, json: told, isLast: !mayPass };
}

const answerOf = (status: number, json: JsonObject): Response =>
  new Response(JSON.stringify(json), { status, headers: { ...HEADERS, "content-type": "application/json" } });
