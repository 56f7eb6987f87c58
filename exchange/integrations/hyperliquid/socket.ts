/** One client's WebSocket: its subscriptions, and requests that it posts (HG11). */

import type { WebSocket } from "ws";
import { z } from "zod";
import { type ApiVersion, LIMITS, parse, parseJson, Refused, whole } from "./requests.ts";

/** What the listener serves. */
export interface Api {
  /** It never rejects. `body` is the JSON if `status` is 200, and otherwise a text. */
  respond(kind: "info" | "action", json: unknown, version: ApiVersion): Promise<{ readonly status: number; readonly body: unknown }>;
  /** Throws Refused. The stream runs until `signal` aborts, and throws if it would leave a gap. */
  streamOf(
    subscription: unknown,
    version: ApiVersion,
  ): (send: (channel: string, data: unknown) => void, signal: AbortSignal) => Promise<void>;
  log(line: string): void;
}

const subscription = z
  .record(z.string().max(32), z.union([z.string().max(128), z.number(), z.boolean(), z.null()]))
  .refine((fields) => Object.keys(fields).length <= LIMITS.subscriptionFields, `expected at most ${LIMITS.subscriptionFields} fields`);
const message = z.discriminatedUnion("method", [
  z.object({ method: z.literal("ping") }),
  z.object({ method: z.literal(["subscribe", "unsubscribe"]), subscription }),
  z.object({ method: z.literal("post"), id: whole, request: z.object({ type: z.enum(["info", "action"]), payload: z.looseObject({}) }) }),
]);

type Message = z.output<typeof message>;

/** The fields that tell two subscriptions apart. */
const IDENTIFYING = ["type", "coin", "interval"];
const TRY_AGAIN = 1013;

export class Session {
  readonly #socket: WebSocket;
  readonly #api: Api;
  readonly #version: ApiVersion;
  readonly #logged = new Set<string>();
  readonly #subscriptions = new Map<string, AbortController>();

  constructor(socket: WebSocket, api: Api, version: ApiVersion) {
    this.#socket = socket;
    this.#api = api;
    this.#version = version;
    socket.on("message", (data) => this.#receive(String(data)));
    // The library answers a ping by itself, into the same buffer.
    socket.on("ping", () => this.#isKeepingUp());
    socket.on("error", (error) => api.log(`a socket has failed: ${error.message}`));
    socket.on("close", () => this.#unsubscribeAll());
  }

  #receive(text: string): void {
    if (!this.#isKeepingUp()) return;
    try {
      const request = parse(message, parseJson(text), "message");
      if (request.method === "ping") this.#send("pong");
      else if (request.method === "post") void this.#post(request);
      else this.#change(request);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      this.#refuse(text, error.message);
    }
  }

  /** HG10: some clients find the request by the JSON that an error repeats, and others drop all errors, so the log gets it too. */
  #refuse(request: string, reason: string): void {
    this.#send("error", `${reason} Request: ${request.slice(0, LIMITS.repeatedCharacters)}`);
    if (this.#logged.has(reason) || this.#logged.size >= LIMITS.loggedRefusals) return;
    this.#logged.add(reason);
    this.#api.log(`a message on a socket is refused: ${reason}`);
  }

  async #post({ id, request: { type, payload } }: Extract<Message, { method: "post" }>): Promise<void> {
    const { status, body } = await this.#api.respond(type, payload, this.#version);
    // CCXT recognises a failed action only by this payload, and would take a text for a success.
    const failure = type === "action" ? { type, payload: { status: "err", response: body } } : { type: "error", payload: body };
    const success = { type, payload: type === "info" ? { type: payload.type, data: body } : body };
    this.#send("post", { id, response: status === 200 ? success : failure });
  }

  #change(request: Extract<Message, { subscription: object }>): void {
    const { method, subscription } = request;
    const stream = this.#api.streamOf(subscription, this.#version);
    const key = JSON.stringify(IDENTIFYING.map((name) => subscription[name]));
    const running = this.#subscriptions.get(key);
    if ((running !== undefined) === (method === "subscribe")) {
      this.#send("error", `Already ${method}d: ${JSON.stringify(subscription)}`);
      return;
    }
    if (running === undefined && this.#subscriptions.size >= LIMITS.subscriptions)
      throw new Refused(`Cannot subscribe to more than ${LIMITS.subscriptions} channels on one socket.`);
    running?.abort();
    const stopping = new AbortController();
    if (running === undefined) this.#subscriptions.set(key, stopping);
    else this.#subscriptions.delete(key);
    this.#send("subscriptionResponse", { method, subscription });
    const { signal } = stopping;
    if (running !== undefined || signal.aborted) return;
    stream((channel, data) => signal.aborted || this.#send(channel, data), signal).catch((error) => {
      if (signal.aborted) return;
      this.#api.log(`a socket is closed, because its stream ${subscription.type} cannot go on: ${error}`);
      this.#unsubscribeAll();
      this.#socket.close(TRY_AGAIN, "A stream was interrupted. Connect again.");
    });
  }

  #send(channel: string, data?: unknown): void {
    if (this.#isKeepingUp()) this.#socket.send(JSON.stringify({ channel, data }));
  }

  /** Ends a socket that has fallen behind. A close frame would wait behind all that is unsent. */
  #isKeepingUp(): boolean {
    const socket = this.#socket;
    if (socket.readyState !== socket.OPEN) return false;
    if (socket.bufferedAmount <= LIMITS.unsentBytes) return true;
    this.#api.log(`a socket is closed, because it has not read ${socket.bufferedAmount} bytes`);
    this.#unsubscribeAll();
    socket.terminate();
    return false;
  }

  #unsubscribeAll(): void {
    for (const stopping of this.#subscriptions.values()) stopping.abort();
    this.#subscriptions.clear();
  }
}
