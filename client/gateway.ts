/** One `fetch` handler in front of several nodes: for edge functions, `deno serve` and Node. To each answer it adds `proven`: what the validators have
 *  certified of it; the rest is the word of one node. Where that cannot be proven, the next node is asked. So a page that uses it needs to trust no
 *  node, only whoever runs this. */

import "./codecs.ts";

import { type AccountId, type ChainId, parseHash, type TransactionHash } from "../types/ids.ts";
import { verifyAccount } from "./account_proof.ts";
import { accountStatusOf, sealingOf } from "./answers.ts";
import type { ChainTrust } from "./certified_header.ts";
import { genesisAnswerOf, validatorsOf } from "./genesis.ts";
import type { Fetch } from "./http.ts";
import { verifyKeyProof } from "./key_proof.ts";
import { createLightClient, type LightClient, type LightClientOptions, type Proven } from "./light_client.ts";
import { createRpc } from "./rpc.ts";

export interface GatewayOptions {
  /** Addresses of nodes, such as `https://v0.example`. */
  readonly nodes: readonly string[];
  readonly chainId: ChainId;
  /** As a light client takes it. */
  readonly checkpoint?: LightClientOptions["checkpoint"];
  /** For each request to a node; 5 s when left out. */
  readonly deadlineMs?: number;
  /** How old the newest block may be; 30 s when left out. */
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

type Evidence = Readonly<Record<string, unknown>>;

const DEADLINE_MS = 5_000;
const PAUSE_MS = 10_000;
const BODY_BYTES_MAX = 1024 * 1024;
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
const HEADERS = { "access-control-allow-origin": "*", "cache-control": "no-store" };
const ROUTES =
  "/v1/status, /v1/genesis, /v1/accounts/ID?asset=N, /v1/transactions/HASH, /v1/sealing; and POST /v1/transactions, /v1/transactions/batch";

export function createGateway(options: GatewayOptions): { readonly fetch: (request: Request) => Promise<Response> } {
  const { nodes, chainId, deadlineMs = DEADLINE_MS, nowMs = () => Date.now() } = options;
  const fetchLike: Fetch = options.fetch ?? ((url, init) => fetch(url, init));
  const sources = nodes.map((url): Source => {
    const rpc = createRpc({ baseUrl: url, deadlineMs, fetch: options.fetch });
    return { url: url.replace(/\/+$/, ""), light: createLightClient({ ...options, rpc }), pausedUntilMs: 0 };
  });
  let trust: ChainTrust | undefined;

  /** The genesis proves itself, whoever shows it. */
  async function learnTrust(source: Source): Promise<ChainTrust | undefined> {
    if (trust !== undefined) return trust;
    const answer = genesisAnswerOf(await read(source, "/v1/genesis"));
    if (answer?.chainId === chainId) trust = { chainId, validators: validatorsOf(answer.genesis) };
    return trust;
  }

  async function read(source: Source, path: string): Promise<unknown> {
    return JSON.parse(await (await ask(source, path)).text());
  }

  function ask(source: Source, path: string, body?: { readonly type: string; readonly bytes: Uint8Array<ArrayBuffer> }): Promise<Response> {
    const init = { headers: body === undefined ? {} : { "content-type": body.type }, redirect: "error" as const };
    const signal = AbortSignal.timeout(deadlineMs);
    return fetchLike(`${source.url}${path}`, {
      ...init,
      signal,
      method: body === undefined ? "GET" : "POST",
      ...(body && { body: body.bytes }),
    });
  }

  /** What the validators certified of the answer, or why it is not passed on. */
  async function prove(source: Source, url: URL, json: unknown): Promise<Evidence | string> {
    const [, , kind, name = ""] = url.pathname.split("/");
    if (kind === "genesis") return genesisAnswerOf(json)?.chainId === chainId ? { chainId } : "otherChain";
    if (kind === "status") return evidenceOf(await source.light.head(), (height) => ({ height }));
    const known = await learnTrust(source);
    if (known === undefined) return "otherChain";
    if (kind === "accounts") {
      const query = { account: name as AccountId, asset: Number(url.searchParams.get("asset") ?? "0") };
      const certified = accountStatusOf(json)?.certified;
      const signers = await source.light.trustOf(certified);
      const verdict = signers.ok ? verifyAccount({ ...query, certified }, signers.trust) : signers;
      if (verdict.ok)
        return { available: verdict.available?.toString() ?? null, height: verdict.header.executedHeight, timeMs: verdict.header.timeMs };
      // In the first seconds after its start a node has nothing to show.
      return verdict.reason;
    }
    if (kind === "sealing") {
      const answer = sealingOf(json);
      if (answer?.type !== "live") return answer === undefined ? "malformed" : {};
      const signers = await source.light.trustOf(answer.proof);
      const verdict = signers.ok ? verifyKeyProof(answer.proof, signers.trust) : signers;
      return verdict.ok ? { keyId: verdict.key.keyId } : verdict.reason;
    }
    // What a bundle executed is named by no header, and what is not final yet by nothing.
    const isNamed =
      typeof json === "object" && json !== null && "status" in json && json.status === "final" && "lane" in json && json.lane !== "bundle";
    return isNamed ? evidenceOf(await source.light.place(name as TransactionHash), (place) => ({ ...place })) : {};
  }

  /** Whoever did not answer well lately comes last. */
  const inTurns = (): readonly Source[] => sources.toSorted((left, right) => left.pausedUntilMs - right.pausedUntilMs);

  async function firstGood(attempt: (source: Source) => Promise<Response | string>): Promise<Response> {
    const failures: { node: string; reason: string }[] = [];
    for (const source of inTurns()) {
      const result = await attempt(source).catch((error: unknown) => (error instanceof Error ? error.message : String(error)));
      if (result instanceof Response) {
        source.pausedUntilMs = 0;
        return result;
      }
      source.pausedUntilMs = nowMs() + PAUSE_MS;
      failures.push({ node: source.url, reason: result });
    }
    return refusal(502, { code: "noProvenAnswer", message: "no node gave an answer that its validators certified", nodes: failures });
  }

  async function passOn(source: Source, url: URL): Promise<Response | string> {
    const response = await ask(source, `${url.pathname}${url.search}`);
    const text = await response.text();
    if (text.length > ANSWER_BYTES_MAX) return "the answer is too long";
    // A refusal or "not yet" proves nothing and binds nobody; one that may pass is left to the next node.
    if (!response.ok)
      return response.status >= 500 && response.status !== 503 ? `HTTP ${response.status}` : answerOf(response.status, text);
    const json = JSON.parse(text) as Record<string, unknown>;
    const proven = await prove(source, url, json);
    return typeof proven === "string" ? proven : answerOf(response.status, JSON.stringify({ ...json, proven }));
  }

  async function submit(request: Request, url: URL): Promise<Response> {
    const bytes = new Uint8Array(await request.arrayBuffer());
    if (bytes.length > BODY_BYTES_MAX) return refusal(413, { code: "tooLarge", message: `at most ${BODY_BYTES_MAX} bytes` });
    const type = request.headers.get("content-type") ?? "application/octet-stream";
    // The same bytes can be executed only once, so any node may get them again.
    return firstGood(async (source) => {
      const response = await ask(source, url.pathname, { type, bytes });
      return answerOf(response.status, await response.text());
    });
  }

  return {
    async fetch(request) {
      const url = new URL(request.url);
      const [, version, kind, name, ...more] = url.pathname.split("/");
      const isNamed = name !== undefined && parseHash(name) !== undefined && more.length === 0;
      if (request.method === "OPTIONS")
        return new Response(null, { status: 204, headers: { ...HEADERS, "access-control-allow-headers": "content-type" } });
      if (
        version === "v1" &&
        request.method === "POST" &&
        (url.pathname === "/v1/transactions" || url.pathname === "/v1/transactions/batch")
      ) {
        return submit(request, url);
      }
      const isRead = ["status", "genesis", "sealing"].includes(kind ?? "")
        ? name === undefined
        : ["accounts", "transactions"].includes(kind ?? "") && isNamed;
      if (version !== "v1" || request.method !== "GET" || !isRead)
        return refusal(404, { code: "notFound", message: `this gateway answers ${ROUTES}` });
      return firstGood((source) => passOn(source, url));
    },
  };
}

const evidenceOf = <Value>(proven: Proven<Value>, describe: (value: Value) => Evidence): Evidence | string =>
  proven.ok ? { ...describe(proven.value), timeMs: proven.header.timeMs } : proven.reason;
const answerOf = (status: number, text: string): Response =>
  new Response(text, { status, headers: { ...HEADERS, "content-type": "application/json" } });
const refusal = (status: number, error: Readonly<Record<string, unknown>>): Response => answerOf(status, JSON.stringify({ error }));
