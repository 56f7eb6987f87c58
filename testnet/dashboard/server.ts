/** The dashboard server of a testnet: the page, the proxied responses of the nodes, and the testnet's commands for holders of the token.
 *  All are at one local address, so that the page needs no other origin. The same address serves the RPC (TN16).
 *
 *  TN14: commands are accepted only from the page itself: with the token from the printed address, from the same origin, and under a name
 *  of this machine. The faucet serves that page and programs, and no other page. */

import { timingSafeEqual } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { failureOf, messageOf } from "../../command/failure.ts";
import { loopbackUrl } from "../../command/testnet_registry.ts";
import { answerPage, GUARDS, type Site } from "../../node/dashboard/responses.ts";
import { RPC_LIMITS } from "../../node/limits.ts";
import { whyForeignHost } from "../../node/rpc/http/host_check.ts";
import { readIncomingToEnd } from "../../node/rpc/http/incoming_body.ts";
import { RpcRequest } from "../../node/rpc/http/server.ts";
import { toHex } from "../../types/bytes.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { faucetRoute } from "../../types/rpc/faucet.ts";
import type { ClusterGroup } from "../clusters/group.ts";
import type { TestnetAccess } from "../control/banner.ts";
import { createAllStatuses } from "./all_statuses.ts";
import { type Faucet, FaucetError } from "./faucet.ts";
import { listenOnFirst, type Ports, RUN_PORTS } from "./ports.ts";
import { createRpcProxy, type RpcProxy, type RpcProxyOptions, rpcPathOf } from "./rpc_proxy.ts";
import { createSharedResponses, type SharedResponses } from "./shared_responses.ts";

export interface DashboardControl {
  readonly token: string;
  /** The names of the Byzantine strategies, as typed. */
  readonly strategies: readonly string[];
  /** Runs a command as typed after `npm run testnet --` and returns its response. Throws CommandFailure. */
  perform(command: string): Promise<unknown>;
}

/** A funded account for a user who trades on the page. Its seed has no real value. */
export interface LentAccount {
  readonly account: string;
  readonly seed: Uint8Array;
}

export interface DashboardOptions extends RpcProxyOptions {
  /** Returns an account that nobody else uses, or undefined if there is none. */
  readonly lend?: (() => LentAccount | undefined) | undefined;
  /** The accounts that the testnet has printed, as which an application's page sends. Undefined until the testnet has started. */
  readonly accounts?: (() => TestnetAccess["accounts"] | undefined) | undefined;
  /** Without it, the page cannot inject faults. */
  readonly control?: DashboardControl | undefined;
  readonly faucet?: Faucet | undefined;
  /** Defaults to the ports of a run. */
  readonly ports?: Ports | undefined;
  /** The page links to the dashboards of the other clusters. */
  readonly group?: ClusterGroup | undefined;
}

export interface Dashboard {
  /** The URL for users to open. With `control` it contains the token. */
  readonly address: string;
  /** Call it when the health of validators may have changed. */
  review(): void;
  close(): void;
}

interface Serving extends DashboardOptions {
  readonly site: Site;
  readonly statuses: SharedResponses<NodeResponse>;
  readonly allStatuses: () => Promise<string>;
  readonly proxy: RpcProxy;
}

const RESPONSE_MS_MAX = 10_000;
const COMMAND_BYTES_MAX = 4_096;
const NO_CONTROL = { error: { code: "notFound", message: "this testnet takes no commands from pages" } };
const NO_VALIDATOR = { error: { code: "unreachable", message: "no validator of this testnet runs", canRetry: true } };

export async function openDashboard(options: DashboardOptions): Promise<Dashboard> {
  const { validators, control, faucet, group, ports = RUN_PORTS } = options;
  const site: Site = {
    nodes: Array.from({ length: validators }, (_, validator) => `nodes/${validator}`),
    ...(control === undefined ? { testnet: "run" } : { testnet: "live", strategies: control.strategies }),
    ...(faucet === undefined ? {} : { faucet: true }),
    ...(options.ports === undefined ? {} : { startedMs: Date.now() }),
  };
  const nowMs = (): number => performance.now();
  const statuses = createSharedResponses<NodeResponse>(nowMs);
  const statusOf = async (validator: number): Promise<string | undefined> => {
    const rpc = options.rpcOf(validator);
    if (rpc === undefined) return undefined;
    const { status, bytes } = await statuses.get(String(validator), () => askNode(`${rpc}/v1/status`, undefined, new AbortController()));
    return status === 200 ? new TextDecoder().decode(bytes) : undefined;
  };
  const allStatuses = createAllStatuses({ validators, statusOf, nowMs });
  const proxy = createRpcProxy(options);
  const serving: Serving = { ...options, site, control: control && sharingStatus(control), statuses, allStatuses, proxy };
  const { server, sockets } = createListener(serving);
  const port = await listenOnFirst(server, ports);
  void group?.gather("dashboards", loopbackUrl(port)).then((clusters) => Object.assign(site, { clusters, cluster: group.index }));
  // A failed accept, for lack of file descriptors, must not stop the server.
  server.on("error", () => undefined);
  return {
    address: `${loopbackUrl(port)}/${control === undefined ? "" : `#token=${control.token}`}`,
    review: proxy.review,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** `sockets` has all open sockets, since the server forgets upgraded ones. */
function createListener(serving: Serving): { readonly server: Server; readonly sockets: ReadonlySet<Socket> } {
  // Other offers, such as the h2c of curl and Java, are ordinary requests.
  const server = createServer({ IncomingMessage: RpcRequest }, (request, response) => {
    answer(request, response, serving).catch((error: unknown) => {
      if (response.headersSent) response.destroy();
      else sendJson(response, 502, failureJson("unreachable", messageOf(error)));
    });
  });
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
  });
  server.on("upgrade", (request, client, head) => {
    // node:http has taken its own error listener off this socket.
    client.on("error", () => client.destroy());
    upgrade(request, { client, head }, serving.proxy).catch(() => client.destroy());
  });
  server.maxConnections = RPC_LIMITS.connectionsMax;
  // The dashboard must not keep the process alive.
  server.unref();
  return { server, sockets };
}

async function upgrade(
  request: IncomingMessage,
  { client, head }: { readonly client: Duplex; readonly head: Uint8Array },
  proxy: RpcProxy,
): Promise<void> {
  const refuse = (status: string): void =>
    void client.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`, () => client.destroy());
  const [, chosen, path = rpcPathOf(request)] = /^\/nodes\/(\d{1,4})(\/v1\/orders(?:\?.*)?)$/.exec(request.url ?? "") ?? [];
  const validator = chosen === undefined ? undefined : Number(chosen);
  if (whyForeignHost(request) !== undefined || (validator !== undefined && !isOwnPage(request))) refuse("403 Forbidden");
  else if (path === undefined) refuse("404 Not Found");
  else if (!(await proxy.tunnel(request, { client, head, path, validator }))) refuse("503 Service Unavailable");
}

async function answer(request: IncomingMessage, response: ServerResponse, options: Serving): Promise<void> {
  const foreign = whyForeignHost(request);
  if (foreign !== undefined) return sendJson(response, 403, failureJson("foreignName", foreign));
  const rpcPath = rpcPathOf(request);
  if (rpcPath === undefined) return answerForPage(request, response, options);
  if (options.faucet !== undefined && rpcPath.split("?")[0] === faucetRoute.path) return serveFaucet(request, response, options.faucet);
  if (!(await options.proxy.forward(request, response, rpcPath))) sendJson(response, 503, NO_VALIDATOR);
}

async function answerForPage(request: IncomingMessage, response: ServerResponse, options: Serving): Promise<void> {
  const { host = "", "accept-encoding": encoding, "if-none-match": ifNoneMatch } = request.headers;
  const url = URL.parse(request.url ?? "/", `http://${host}`);
  if (url === null) return sendJson(response, 400, failureJson("badRequest", "the request names no valid address"));
  const { pathname, search } = url;
  if (pathname === "/control" && request.method === "POST") return command(request, response, options.control);
  if (pathname === "/control" && request.method === "GET") return showTestnet(response, options);
  if (pathname === "/account" && request.method === "POST") return lendAccount(request, response, options);
  if (pathname === "/accounts" && request.method === "GET") return showAccounts(response, options);
  if (pathname === "/statuses" && request.method === "GET") return sendJsonText(response, 200, await options.allStatuses());
  const [, validator, path] = /^\/nodes\/(\d{1,4})(\/(?:v1\/.*|metrics))$/.exec(pathname) ?? [];
  const isTransaction = request.method === "POST" && (path === "/v1/transactions" || path === "/v1/gas") && isOwnPage(request);
  if (request.method !== "GET" && !isTransaction)
    return sendJson(response, 405, failureJson("badRequest", "this address only answers GET"));
  if (path !== undefined) {
    const body = isTransaction ? await readBody(request, TRANSACTION_BYTES_MAX) : undefined;
    if (isTransaction && body === undefined)
      return sendJson(response, 413, failureJson("tooLarge", `at most ${TRANSACTION_BYTES_MAX} bytes`));
    return passOn(response, options, { validator: Number(validator), path: `${path}${search}`, body });
  }
  const given = { acceptEncoding: encoding === undefined ? undefined : String(encoding), ifNoneMatch, site: options.site };
  const { status, headers, body } = await answerPage(pathname, given);
  response.writeHead(status, headers).end(body);
}

/** Other pages in the same browser send another origin. */
const isOwnPage = ({ headers }: IncomingMessage): boolean => headers.origin === `http://${headers.host}`;

async function serveFaucet(request: IncomingMessage, response: ServerResponse, faucet: Faucet): Promise<void> {
  const refuse = (status: number, code: string, message: string, pending?: string): void => {
    const error = { code, message, canRetry: code === "busy", advice: "see sealstone account faucet --help", pending };
    sendJson(response, status, { error });
  };
  // A browser names the page's origin in every POST, and other programs name none.
  if (request.headers.origin !== undefined && !isOwnPage(request))
    return refuse(403, "foreignPage", "the faucet serves no web page but the dashboard");
  if (request.method !== faucetRoute.method) return refuse(405, "badRequest", "the faucet takes POST requests");
  try {
    sendJson(response, 200, await faucet(await readJson(request)));
  } catch (error) {
    if (!(error instanceof FaucetError)) throw error;
    refuse(error.httpStatus, error.code, error.message, error.pending);
  }
}

function lendAccount(request: IncomingMessage, response: ServerResponse, { lend }: DashboardOptions): void {
  const lent = isOwnPage(request) ? lend?.() : undefined;
  if (lent === undefined) sendJson(response, 200, failureJson("notFound", "this testnet has no account to lend: take a seed of your own"));
  else sendJson(response, 200, { account: lent.account, seed: toHex(lent.seed) });
}

/** TN20: their seeds are public. */
function showAccounts(response: ServerResponse, { accounts = () => [] }: DashboardOptions): void {
  const shown = accounts();
  if (shown === undefined) sendJson(response, 503, failureJson("starting", "the testnet is starting"));
  else sendJson(response, 200, { accounts: shown });
}

/** `body` is a transaction to submit or to estimate. Without it the request is a read. */
async function passOn(
  response: ServerResponse,
  { rpcOf, statuses }: Serving,
  { validator, path, body }: { readonly validator: number; readonly path: string; readonly body: Uint8Array<ArrayBuffer> | undefined },
): Promise<void> {
  const rpc = rpcOf(validator);
  if (rpc === undefined) return sendJson(response, 503, failureJson("unreachable", "this validator does not run"));
  const ending = new AbortController();
  const ask = (): Promise<NodeResponse> => askNode(`${rpc}${path}`, body, ending);
  const isShared = path === "/v1/status";
  if (!isShared) response.once("close", () => response.writableEnded || ending.abort());
  const { status, type, bytes } = await (isShared ? statuses.get(String(validator), ask) : ask());
  response.writeHead(status, { ...GUARDS, "content-type": type, "cache-control": "no-store" }).end(bytes);
}

interface NodeResponse {
  readonly status: number;
  readonly type: string;
  readonly bytes: Uint8Array;
}

async function askNode(url: string, body: Uint8Array<ArrayBuffer> | undefined, ending: AbortController): Promise<NodeResponse> {
  const timer = setTimeout(() => ending.abort(), RESPONSE_MS_MAX);
  try {
    const sent = body === undefined ? {} : { method: "POST", body, headers: { "content-type": "application/octet-stream" } };
    const answered = await fetch(url, { ...sent, signal: ending.signal, redirect: "error" });
    const bytes = new Uint8Array(await answered.arrayBuffer());
    return { status: answered.status, type: answered.headers.get("content-type") ?? "application/json", bytes };
  } finally {
    clearTimeout(timer);
  }
}

function sharingStatus(control: DashboardControl): DashboardControl {
  const shared = createSharedResponses<unknown>(() => performance.now());
  const perform = (words: string): Promise<unknown> =>
    words === "status" ? shared.get(words, () => control.perform(words)) : control.perform(words).finally(shared.forget);
  return { ...control, perform };
}

/** TN14: the status needs no token, so it leaves out `ended`, which quotes the logs. The page reads from one of the `healthy` validators. */
async function showTestnet(response: ServerResponse, { control, validators, isHealthy }: DashboardOptions): Promise<void> {
  if (control === undefined) return sendJson(response, 404, NO_CONTROL);
  const status = (await control.perform("status")) as object;
  const healthy = isHealthy && [...Array(validators).keys()].filter(isHealthy);
  sendJson(response, 200, { ...status, ended: undefined, done: undefined, healthy });
}

async function command(request: IncomingMessage, response: ServerResponse, control: DashboardControl | undefined): Promise<void> {
  if (control === undefined) return sendJson(response, 404, NO_CONTROL);
  const { authorization = "", "content-type": type } = request.headers;
  if (!isOwnPage(request) || type !== "application/json" || !isEqual(authorization, `Bearer ${control.token}`)) {
    return sendJson(response, 403, failureJson("noToken", "open the address that the testnet has printed: it carries the token"));
  }
  const words = await readCommand(request);
  if (words === undefined) return sendJson(response, 400, failureJson("usage", 'send {"command":"partition 0,1/2,3"}'));
  try {
    sendJson(response, 200, await control.perform(words));
  } catch (error) {
    const { code, message } = failureOf(error);
    // Uses status 200 for a well-formed request, since browsers log other statuses as errors of the page.
    sendJson(response, 200, failureJson(code, message));
  }
}

/** Undefined if the body exceeds `bytesMax`. */
async function readBody(request: IncomingMessage, bytesMax: number): Promise<Uint8Array<ArrayBuffer> | undefined> {
  const body = await readIncomingToEnd(request, bytesMax);
  if (body === "dropped" || body === "broken") throw new Error("the body did not arrive whole");
  return body === "tooLarge" ? undefined : new Uint8Array(body);
}

/** Undefined if the body is too long or is not JSON. */
async function readJson(request: IncomingMessage): Promise<unknown> {
  const body = await readBody(request, COMMAND_BYTES_MAX);
  try {
    return JSON.parse(new TextDecoder().decode(body));
  } catch {
    return undefined;
  }
}

async function readCommand(request: IncomingMessage): Promise<string | undefined> {
  const json = (await readJson(request)) as { readonly command?: unknown } | null | undefined;
  return typeof json?.command === "string" ? json.command : undefined;
}

function isEqual(given: string, expected: string): boolean {
  const [left, right] = [Buffer.from(given), Buffer.from(expected)];
  return left.length === right.length && timingSafeEqual(left, right);
}

const failureJson = (code: string, message: string) => ({ error: { code, message } });

function sendJson(response: ServerResponse, status: number, value: unknown): void {
  sendJsonText(response, status, JSON.stringify(value));
}

function sendJsonText(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { ...GUARDS, "content-type": "application/json", "cache-control": "no-store" }).end(text);
}
