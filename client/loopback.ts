/** CL53: requests and WebSockets to loopback never go through a proxy. Deno takes one from the environment, and Node does with
 *  `--use-env-proxy`. Nothing here changes how the rest of a program connects. */

import { hasProxy, isLoopbackName } from "../types/loopback.ts";
import type { Fetch } from "./http.ts";

interface DenoRuntime {
  readonly permissions?: { querySync?(permission: { readonly name: string }): { readonly state: string } };
  readonly env: { toObject(): Record<string, string>; set(name: string, value: string): void; delete(name: string): void };
  readonly createHttpClient?: (options: object) => unknown;
}

/** What the runtime's `fetch` and `WebSocket` take beside the standard options. */
type Direct = { readonly client: unknown } | { readonly dispatcher: unknown };

/** Where undici, which is Node's `fetch`, keeps its dispatcher. The number depends on its version. */
const DISPATCHER_KEYS = [2, 1].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));

const directs = new Map<string, Direct | undefined>();
/** A program that meets more addresses, as a long test run does, starts over. */
const DIRECTS_MAX = 256;

/** The runtime's `fetch`. */
export const runtimeFetch: Fetch = (url, init) => fetch(url, { ...init, ...directTo(url) } as RequestInit);

/** The runtime's `WebSocket`. Throws as its constructor does. */
export function openWebSocket(url: string): WebSocket {
  const direct = directTo(url);
  return direct === undefined ? new WebSocket(url) : new WebSocket(url, direct as never);
}

/** Undefined if the address is no loopback, or if no proxy is in the way. */
function directTo(address: string): Direct | undefined {
  const [origin, scheme = "", name = "", port] = /^(https?|wss?):\/\/(\[[^\]]*\]|[^/:?#]*)(?::(\d+))?(?=[/?#]|$)/i.exec(address) ?? [];
  if (origin === undefined || !isLoopbackName(name)) return undefined;
  if (!directs.has(origin)) {
    if (directs.size >= DIRECTS_MAX) directs.clear();
    const { Deno } = globalThis as { readonly Deno?: DenoRuntime };
    const target = { hostname: name.replace(/^\[|\]$/g, ""), port: Number(port ?? 80), isTls: /^(https|wss)$/i.test(scheme) };
    directs.set(origin, Deno === undefined ? directOnNode() : directOnDeno(Deno, target));
  }
  return directs.get(origin);
}

/** Node exports no class of undici, so the new dispatcher is of the class of the present one. A program's own dispatcher stays. */
function directOnNode(): Direct | undefined {
  const dispatchers = DISPATCHER_KEYS.map((key) => (globalThis as Record<symbol, object | undefined>)[key]);
  const proxying = dispatchers.find((each) => each?.constructor.name === "EnvHttpProxyAgent");
  return proxying && { dispatcher: Reflect.construct(proxying.constructor, [{ noProxy: "*" }]) as unknown };
}

function directOnDeno(Deno: DenoRuntime, target: { readonly hostname: string; readonly port: number; readonly isTls: boolean }) {
  const { createHttpClient, env } = Deno;
  if (createHttpClient === undefined) return undefined;
  const { hostname, port, isTls } = target;
  // Deno uses the proxy also for a program that may not read the variables. The server itself then stands in as the proxy.
  if (Deno.permissions?.querySync?.({ name: "env" }).state !== "granted")
    return isTls ? undefined : { client: createHttpClient({ proxy: { transport: "tcp", hostname, port } }) };
  const variables = env.toObject();
  if (!hasProxy(variables)) return undefined;
  // A client reads the variables when it is made, and has no option against them.
  env.set("NO_PROXY", `${hostname},*`);
  try {
    return { client: createHttpClient({}) };
  } finally {
    if (variables.NO_PROXY === undefined) env.delete("NO_PROXY");
    else env.set("NO_PROXY", variables.NO_PROXY);
  }
}
