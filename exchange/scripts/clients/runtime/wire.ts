/** `fetch` and `WebSocket` between programs, in memory. No request leaves the process. */

import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import { later, type Program, programs, TURN_MS } from "./clock.ts";

/** reset and badGateway come after the server has done the work. A number is the status of a proxy that passes nothing on. */
export type WireFault = "lostRequest" | "lostReply" | "lateRequest" | "lateReply" | "reset" | "badGateway" | 404 | 429;

/** What a fault may depend on. */
export interface Message {
  readonly isWrite: boolean;
  readonly url: string;
}

/** A request, the opening of a socket, or one of its frames. */
export interface Sent {
  readonly method: string;
  readonly url: string;
  readonly headers?: RequestInit["headers"];
  readonly body?: Uint8Array | undefined;
}

/** A request that has reached its server. */
export interface Exchange extends Pick<Sent, "url" | "body"> {
  /** The server's own response. */
  serve(): Promise<Response>;
}

/** What a server sends on a socket. */
export type Frame = ArrayBuffer | string;

export interface Routing {
  delayMs(how: { readonly isLate: boolean }): number;
  /** All that an exposed program sends, at the moment when it does. */
  onSent(from: Program, sent: Sent): void;
  /** Responds to an exposed program in place of its server. Undefined: the server does. */
  respond(from: Program, exchange: Exchange): Promise<Response> | undefined;
  /** What an exposed program gets in place of a frame. */
  rewrite(to: Program, frame: Frame): Frame;
  serverOf(host: string): Program;
  /** Asked for each request and frame of an exposed program. */
  faultOf(server: Program, message: Message): WireFault | undefined;
  log(line: string): void;
}

interface Server {
  fetch(request: Request, environment: object): Response | Promise<Response>;
}

export const urlOf = (host: string): string => `http://${host}.invalid`;

export function installWire(routing: Routing): void {
  Object.assign(globalThis, {
    fetch: (url: string | URL, init: RequestInit = {}) => request(new Path(routing, String(url)), init),
    WebSocket: class extends MemorySocket {
      constructor(url: string | URL) {
        super(new Path(routing, String(url)));
      }
    },
  });
}

/** The way of one request or socket from the running program to a server. */
class Path {
  readonly from = programs.getStore();
  readonly to: Program;
  readonly url: string;
  readonly environment = { incoming: { socket: { remoteAddress: this.from?.name ?? "venue", remotePort: 1 } } };
  readonly #routing: Routing;

  constructor(routing: Routing, url: string) {
    this.#routing = routing;
    this.url = url.replace(/^ws/, "http");
    this.to = routing.serverOf(/\/\/(\w+)/.exec(url)?.[1] ?? "");
  }

  get server(): Server | undefined {
    return this.from?.isDead === true ? undefined : (this.to.listener as Server | undefined);
  }

  delayMs(how: { readonly isLate: boolean }): number {
    return this.#routing.delayMs(how);
  }

  noteSent(sent: Omit<Sent, "url">): void {
    if (this.from?.isExposed === true) this.#routing.onSent(this.from, { ...sent, url: this.url });
  }

  respond(body: Uint8Array | undefined, serve: () => Response | Promise<Response>): Response | Promise<Response> {
    const exchange = { url: this.url, body, serve: async () => await serve() };
    return (this.from?.isExposed === true ? this.#routing.respond(this.from, exchange) : undefined) ?? serve();
  }

  rewrite(frame: Frame): Frame {
    return this.from?.isExposed === true ? this.#routing.rewrite(this.from, frame) : frame;
  }

  fault({ isWrite }: Pick<Message, "isWrite">): WireFault | undefined {
    return this.from?.isExposed === true ? this.#routing.faultOf(this.to, { isWrite, url: this.url }) : undefined;
  }

  log(what: string): void {
    if (this.from?.isExposed !== true) return;
    this.#routing.log(`${this.from.name} to ${this.to.name} ${this.url.slice(this.url.indexOf("/", 8))} ${what}`);
  }
}

function request(path: Path, { signal, method = "GET", headers, body = null }: RequestInit): Promise<Response> {
  const { promise, resolve, reject } = Promise.withResolvers<Response>();
  if (signal?.aborted === true) return Promise.reject(signal.reason);
  const abort = (): void => reject(signal?.reason);
  signal?.addEventListener("abort", abort, { once: true });
  const bytes = (body as Uint8Array | null) ?? undefined;
  path.noteSent({ method, headers, body: bytes });
  const fault = path.fault({ isWrite: method !== "GET" });
  const back = (act: () => void): void => later(path.from, path.delayMs({ isLate: fault === "lateReply" }), act);
  const reset = (): void => back(() => reject(new TypeError("fetch failed")));
  const refuse = (status: number): void => back(() => resolve(new Response("The proxy has failed.", { status })));

  async function serve(): Promise<void> {
    const { server, to } = path;
    if (server === undefined) return reset();
    const sent = new Request(path.url, { method, headers: headers ?? {}, body });
    if (body !== null) sent.headers.set("content-length", String((body as Uint8Array).length));
    to.connections.add(reset);
    const response = await programs.run(to, () => path.respond(bytes, () => server.fetch(sent, path.environment)));
    to.connections.delete(reset);
    path.log(`${method} ${response.status}`);
    if (path.server === undefined || fault === "reset") reset();
    else if (fault === "badGateway") refuse(502);
    else if (fault !== "lostReply") back(() => resolve(withBreakableStream(response, to, signal)));
  }

  if (fault !== undefined) path.log(`${method} meets ${fault}`);
  if (typeof fault === "number") refuse(fault);
  else if (fault !== "lostRequest") later(undefined, path.delayMs({ isLate: fault === "lateRequest" }), serve);
  return promise.finally(() => signal?.removeEventListener("abort", abort));
}

function withBreakableStream(response: Response, server: Program, signal: RequestInit["signal"]): Response {
  if (response.headers.get("content-type")?.includes("event-stream") !== true) return response;
  const ending = new AbortController();
  const end = (): void => ending.abort(new TypeError("terminated"));
  server.connections.add(end);
  if (server.listener === undefined) end();
  const either = AbortSignal.any([ending.signal, ...(signal ? [signal] : [])]);
  return new Response(response.body?.pipeThrough(new TransformStream(), { signal: either }), response);
}

const [CONNECTING, OPEN, CLOSING, CLOSED] = [0, 1, 2, 3];

/** Frames keep their order. After a lost one, the socket stays open and delivers nothing. */
class MemorySocket {
  readonly OPEN = OPEN;
  readyState: number = CONNECTING;
  onmessage?: (event: { readonly data: unknown }) => void;
  onclose?: (event: object) => void;
  readonly #path: Path;
  /** The server's end, as the package `ws` has it. */
  readonly #far = new EventEmitter();
  readonly #dueMs = new Map<Program | undefined, number>();
  #isSilent = false;

  constructor(path: Path) {
    const { from, to } = path;
    const ignore = (): void => undefined;
    this.#path = path;
    path.noteSent({ method: "socket" });
    Object.assign(this, { [Symbol.for("nodejs.unref")]: ignore });
    for (const program of [from, to]) program?.connections.add(this.#end);
    Object.assign(this.#far, {
      close: this.#end,
      terminate: this.#end,
      pause: ignore,
      resume: ignore,
      ping: () => this.#pass(from, () => this.#pass(to, () => this.#far.emit("pong"))),
      send: (bytes: Uint8Array, { binary }: { readonly binary: boolean }, done = ignore) => {
        const data = path.rewrite(binary ? new Uint8Array(bytes).buffer : Buffer.from(bytes).toString());
        this.#carry(from, () => this.readyState === OPEN && this.onmessage?.({ data }));
        later(to, TURN_MS, done);
      },
    });
    if (path.server === undefined) this.#end();
    else this.#carry(to, () => this.#upgrade());
  }

  send(bytes: Uint8Array): void {
    const copy = Buffer.from(bytes);
    this.#path.noteSent({ method: "frame", body: copy });
    this.#carry(this.#path.to, () => this.#path.server && this.#far.emit("message", copy, true));
  }

  close(): void {
    this.readyState = Math.max(this.readyState, CLOSING);
    this.#end();
  }

  async #upgrade(): Promise<void> {
    const { from, server, url, environment } = this.#path;
    const accept = (): Promise<EventEmitter> => {
      this.#pass(from, () => (this.readyState ||= OPEN));
      return Promise.resolve(this.#far);
    };
    // hono's adapter does not export the symbol under which it expects this function.
    const get = (own: object, key: string | symbol): unknown =>
      String(key).includes("WAIT_FOR_WEBSOCKET") ? accept : Reflect.get(own, key);
    const response = await server?.fetch(new Request(url, { headers: { upgrade: "websocket" } }), new Proxy(environment, { get }));
    this.#path.log(`socket ${response?.status}`);
    if (response?.ok !== true) this.#end();
  }

  readonly #end = (): void => {
    const { from, to } = this.#path;
    if (!to.connections.delete(this.#end)) return;
    this.#pass(to, () => this.#far.emit("close"));
    this.#pass(from, () => {
      this.readyState = CLOSED;
      this.onclose?.({});
    });
  };

  #carry(to: Program | undefined, act: () => unknown): void {
    if (this.#isSilent || !this.#path.to.connections.has(this.#end)) return;
    const fault = this.#path.fault({ isWrite: to === this.#path.to });
    if (fault !== undefined) this.#path.log(`frame meets ${fault}`);
    if (fault === "lostRequest" || fault === "lostReply") this.#isSilent = true;
    else if (fault === undefined || fault === "lateRequest" || fault === "lateReply") this.#pass(to, act, { isLate: fault !== undefined });
    else this.#end();
  }

  #pass(to: Program | undefined, act: () => unknown, how = { isLate: false }): void {
    const dueMs = Math.max((this.#dueMs.get(to) ?? 0) + TURN_MS, performance.now() + this.#path.delayMs(how));
    this.#dueMs.set(to, dueMs);
    if (!this.#isSilent) later(to, dueMs - performance.now(), act);
  }
}
