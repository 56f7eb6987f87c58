/** An EIP-1193 provider for an EVM node's JSON-RPC over HTTP.
 *  CU36 After a rate limit nothing is sent until the time that the provider has named, or else a back-off.
 *  CU37 The URL may hold an API key, so no part of it appears in an error, even if the provider repeats it. */

import { Buffer } from "node:buffer";
import { pause } from "../../../../../command/pause.ts";
import type { EvmProvider } from "../../client/contract.ts";
import { EvmError, evmErrorOf } from "../../client/evm_error.ts";

export interface EvmProviderOptions {
  /** For one request. Default: 20 seconds. */
  readonly deadlineMs?: number | undefined;
  /** Ends all requests. */
  readonly signal?: AbortSignal | undefined;
}

interface Reply {
  readonly status: number;
  readonly retryAfter: string | null;
  readonly json: { readonly result?: unknown; readonly error?: unknown };
}

const DEADLINE_MS = 20_000;
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;
/** A request waits out a short limit itself. A long one is cut, so that a watcher tries again within a request's delay. */
const LIMIT = { firstMs: 500, waitedMsMax: 5_000, msMax: 60_000, attempts: 3 } as const;
/** Shorter parts of a URL, such as "v2", are no secret, and would garble messages. */
const SECRET_LENGTH_MIN = 6;

/** Connects to an EVM node. A user and password in the URL become basic authentication. Throws EvmError "badInput". */
export function evmProvider(address: string, { deadlineMs = DEADLINE_MS, signal }: EvmProviderOptions = {}): EvmProvider {
  const { url, headers, redact } = endpointOf(address);
  const stop = signal ?? new AbortController().signal;
  let [blockedUntilMs, backoffMs] = [0, 0];

  async function post(body: string): Promise<Reply> {
    const deadline = AbortSignal.any([stop, AbortSignal.timeout(deadlineMs)]);
    try {
      // A redirect would take the API key, or a signed transaction, to a host that nobody has chosen.
      const response = await fetch(url, { method: "POST", headers, body, redirect: "manual", signal: deadline });
      return { status: response.status, retryAfter: response.headers.get("retry-after"), json: jsonOf(await textOf(response), redact) };
    } catch (error) {
      if (error instanceof EvmError) throw error;
      const why = deadline.aborted ? "no response in time" : String(Object(Object(error).cause).code ?? "no connection");
      throw new EvmError("unanswered", `The EVM node does not respond (${why}).`);
    }
  }

  return {
    async request({ method, params = [] }) {
      for (let attempt = 1; ; attempt++) {
        const waitMs = blockedUntilMs - performance.now();
        if (waitMs > LIMIT.waitedMsMax)
          throw new EvmError("rateLimited", `The EVM node limits our requests for another ${Math.ceil(waitMs / 1_000)} s.`);
        if (waitMs > 0) await pause(waitMs, stop);
        const reply = await post(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
        const error = errorOf(reply);
        if (error?.code !== "rateLimited") {
          backoffMs = 0;
          if (error === undefined) return reply.json.result;
          throw error;
        }
        backoffMs = Math.max(LIMIT.firstMs, 2 * backoffMs);
        blockedUntilMs = performance.now() + Math.min(namedWaitMsOf(reply) ?? backoffMs, LIMIT.msMax);
        if (attempt === LIMIT.attempts) throw error;
      }
    },
  };
}

function errorOf({ status, retryAfter, json }: Reply): EvmError | undefined {
  // Infura responds 402 when the day's quota is used up.
  if (status === 429 || status === 402 || (status === 503 && retryAfter !== null))
    return new EvmError("rateLimited", `The EVM node limits our requests (HTTP ${status}).`);
  const named = json.error === undefined || json.error === null ? undefined : evmErrorOf(json.error);
  // Alchemy responds 403 when the month's capacity is used up.
  if (named?.code === "rateLimited") return named;
  if (status === 401 || status === 403) return new EvmError("unanswered", `The EVM node refuses us (HTTP ${status}). Check the API key.`);
  if (named !== undefined) return named;
  if (status === 200 && json.result !== undefined) return undefined;
  return new EvmError("unanswered", `The EVM node sent no JSON-RPC response (HTTP ${status}).`);
}

/** `Retry-After` is seconds or a date (RFC 9110). Infura names its wait in the error's data. */
function namedWaitMsOf({ retryAfter, json }: Reply): number | undefined {
  const data = Object(Object(json.error).data);
  const text = String(retryAfter ?? Object(data.rate).backoff_seconds ?? data.backoff_seconds);
  const ms = /^\d+(\.\d+)?$/.test(text) ? 1_000 * Number(text) : Date.parse(text) - Date.now();
  return ms > 0 ? ms : undefined;
}

async function textOf({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (bytes > RESPONSE_BYTES_MAX) throw new EvmError("unanswered", "The EVM node sent a response of more than 4 MiB.");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function jsonOf(text: string, redact: (text: string) => string): Reply["json"] {
  try {
    return Object(JSON.parse(text, (key, value: unknown) => (key === "message" && typeof value === "string" ? redact(value) : value)));
  } catch {
    // A gateway's error page is told by its status.
    return {};
  }
}

function endpointOf(address: string) {
  const url = URL.parse(address.trim());
  if (url === null || !["http:", "https:"].includes(url.protocol) || /\s/.test(address.trim()))
    throw new EvmError("badInput", "The EVM node must be one URL that begins with http:// or https://.");
  // URLSearchParams leaves a stray percent sign alone, where decodeURIComponent would throw.
  const decode = (text: string): string => new URLSearchParams(`x=${text.replace(/[+&]/g, encodeURIComponent)}`).get("x") ?? text;
  const [user, password] = [decode(url.username), decode(url.password)];
  const basic = Buffer.from(`${user}:${password}`).toString("base64");
  const parts = [url.username, url.password, basic, url.hostname, ...`${url.pathname}${url.search}`.split(/[/?&=]/)];
  const secrets = parts.flatMap((part) => [part, decode(part)]).filter(({ length }) => length >= SECRET_LENGTH_MIN);
  const headers = { "content-type": "application/json", ...(user + password !== "" && { authorization: `Basic ${basic}` }) };
  [url.username, url.password] = ["", ""];
  const redact = (text: string): string =>
    secrets.reduce((rest, secret) => rest.replaceAll(secret, "…"), text.replace(/\w+:\/\/\S+/g, "…"));
  return { url: url.href, headers, redact };
}
