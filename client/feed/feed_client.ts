/** Follows topics over one WebSocket, reconnects, and says when a topic has to be polled instead (PF8). It verifies nothing. */

import {
  AWAITED_TOPICS_MAX,
  type Command,
  FEED_PATH,
  KEEP_ALIVE_MS,
  parseJson,
  REPORT_MESSAGES,
  VALUE_LENGTH_MAX,
} from "../../types/feed/messages.ts";
import { applyPatch } from "../../types/feed/patch.ts";
import { openWebSocket } from "../loopback.ts";

/** Gets each value as a JSON text, and undefined when the topic is not pushed until further notice. */
export type TopicListener = (value: string | undefined) => void;

export interface FeedClientOptions {
  /** A topic that has had no value for so long is reported as not pushed. */
  readonly patienceMs: number;
  /** Defaults to the runtime's WebSocket. */
  readonly connect?: (url: string) => Pick<WebSocket, "send" | "close" | "addEventListener">;
}

interface Topic {
  readonly name: string;
  readonly listeners: Set<TopicListener>;
  /** On the present connection. */
  value: string | undefined;
  isPolled: boolean;
}

const CHECK_MS = 500;
const SILENCE_MS_MAX = 4 * KEEP_ALIVE_MS;
/** Each wait is between half of its length and all of it, so that a node's pages do not come back at once. */
const RETRY = { firstMs: 1_000, msMax: 60_000 } as const;

export class FeedClient {
  readonly #options: FeedClientOptions;
  readonly #topics = new Map<string, Topic>();
  readonly #unasked = new Set<Topic>();
  readonly #awaited = new Set<Topic>();
  readonly #pollAtMs = new Map<Topic, number>();
  readonly #askAgainAtMs = new Map<Topic, number>();
  #nodes: readonly string[] = [];
  #socket: Pick<WebSocket, "send" | "close"> | undefined;
  #timer: ReturnType<typeof setInterval> | undefined;
  #isOpen = false;
  #readCount = 0;
  #failures = 0;
  /** With a socket: when it counts as silent. Without: when the next one is opened. */
  #deadlineMs = 0;

  constructor(options: FeedClientOptions) {
    this.#options = options;
  }

  /** Connects to the first of these HTTP addresses, and after each failure to the next. With none, it holds no socket and no timer. */
  useNodes(nodes: readonly string[]): void {
    this.#disconnect();
    clearInterval(this.#timer);
    this.#nodes = nodes;
    this.#failures = 0;
    if (nodes.length === 0) return;
    for (const topic of this.#pollAtMs.keys()) this.#pollAtMs.set(topic, performance.now() + this.#options.patienceMs);
    this.#timer = setInterval(() => this.#check(), CHECK_MS);
    this.#connect();
  }

  /** For a feed whose values have proved old or false: all topics are polled for a minute. */
  suspend(): void {
    this.#disconnect();
    this.#deadlineMs = performance.now() + RETRY.msMax;
    for (const topic of this.#topics.values()) this.#reportPolled(topic);
  }

  /** Returns a function that unsubscribes. The listener is never called before that. */
  follow(name: string, listener: TopicListener): () => void {
    const topic = this.#topics.get(name) ?? this.#add(name);
    topic.listeners.add(listener);
    queueMicrotask(() => {
      if (topic.listeners.has(listener) && (topic.isPolled || topic.value !== undefined)) listener(topic.value);
    });
    return () => {
      if (!topic.listeners.delete(listener) || topic.listeners.size > 0) return;
      this.#topics.delete(name);
      if (!this.#unasked.has(topic)) this.#send({ unfollow: name });
      for (const each of [this.#unasked, this.#awaited, this.#pollAtMs, this.#askAgainAtMs]) each.delete(topic);
      this.#ask();
    };
  }

  #add(name: string): Topic {
    const isDown = this.#socket === undefined && this.#nodes.length === 1;
    const topic: Topic = { name, listeners: new Set(), value: undefined, isPolled: isDown };
    this.#topics.set(name, topic);
    this.#await(topic);
    this.#ask();
    return topic;
  }

  #await(topic: Topic): void {
    topic.value = undefined;
    this.#unasked.add(topic);
    if (!this.#pollAtMs.has(topic)) this.#pollAtMs.set(topic, performance.now() + this.#options.patienceMs);
  }

  #ask(): void {
    for (const topic of this.#unasked) {
      if (!this.#isOpen || this.#awaited.size >= AWAITED_TOPICS_MAX) return;
      this.#unasked.delete(topic);
      this.#awaited.add(topic);
      this.#send({ follow: topic.name });
    }
  }

  #send(command: Command): void {
    if (this.#isOpen) this.#socket?.send(JSON.stringify(command));
  }

  #connect(): void {
    const { connect = openWebSocket } = this.#options;
    this.#deadlineMs = performance.now() + SILENCE_MS_MAX;
    try {
      const socket = connect(`${this.#nodes[0]?.replace(/^http/, "ws").replace(/\/+$/, "")}${FEED_PATH}`);
      this.#socket = socket;
      socket.addEventListener("open", () => {
        if (socket !== this.#socket) return;
        this.#isOpen = true;
        // PF10: topics that name an account go last. A gateway has thousands, and all of its pages wait for the books.
        for (const topic of this.#topics.values()) if (/\w{64}/.test(topic.name) && this.#unasked.delete(topic)) this.#unasked.add(topic);
        this.#ask();
      });
      socket.addEventListener("message", ({ data }) => socket === this.#socket && this.#receive(data));
      for (const type of ["close", "error"]) socket.addEventListener(type, () => socket === this.#socket && this.#fail());
    } catch {
      // The runtime has no WebSocket, or refuses this address.
      this.#fail();
    }
  }

  #disconnect(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    this.#isOpen = false;
    this.#readCount = 0;
    this.#awaited.clear();
    this.#askAgainAtMs.clear();
    for (const topic of this.#topics.values()) this.#await(topic);
    socket?.close();
  }

  #fail(): void {
    const hasWorked = this.#readCount > 0;
    this.#disconnect();
    const cycles = Math.floor(this.#failures++ / this.#nodes.length);
    this.#nodes = [...this.#nodes.slice(1), ...this.#nodes.slice(0, 1)];
    this.#deadlineMs = performance.now() + spread(Math.min(RETRY.msMax, RETRY.firstMs * 2 ** cycles));
    if (!hasWorked && this.#failures >= this.#nodes.length) for (const topic of this.#topics.values()) this.#reportPolled(topic);
  }

  #check(): void {
    const nowMs = performance.now();
    for (const [topic, atMs] of this.#pollAtMs) if (nowMs >= atMs) this.#reportPolled(topic);
    for (const [topic, atMs] of this.#askAgainAtMs) if (nowMs >= atMs && this.#askAgainAtMs.delete(topic)) this.#await(topic);
    this.#ask();
    if (nowMs < this.#deadlineMs) return;
    if (this.#socket === undefined) this.#connect();
    else this.#fail();
  }

  #receive(data: unknown): void {
    const updates = parseJson(data);
    this.#deadlineMs = performance.now() + SILENCE_MS_MAX;
    if (++this.#readCount % REPORT_MESSAGES === 0) {
      this.#failures = 0;
      this.#send({ read: this.#readCount });
    }
    if (Array.isArray(updates) && updates.every((update) => Array.isArray(update) && this.#apply(update))) this.#ask();
    else this.suspend();
  }

  /** False if the update is malformed. */
  #apply([name, change]: readonly unknown[]): boolean {
    const topic = this.#topics.get(name as string);
    // It was under way when an earlier subscription ended.
    if (topic === undefined || this.#unasked.has(topic) || (Array.isArray(change) && topic.value === undefined)) return true;
    this.#awaited.delete(topic);
    if (change === null) {
      topic.value = undefined;
      this.#askAgainAtMs.set(topic, performance.now() + spread(RETRY.msMax));
      this.#reportPolled(topic);
      return true;
    }
    const value = Array.isArray(change) ? applyPatch(topic.value ?? "", change, VALUE_LENGTH_MAX) : change;
    if (typeof value !== "string" || value.length > VALUE_LENGTH_MAX) return false;
    topic.value = value;
    topic.isPolled = false;
    this.#pollAtMs.delete(topic);
    this.#askAgainAtMs.delete(topic);
    for (const listener of topic.listeners) listener(value);
    return true;
  }

  #reportPolled(topic: Topic): void {
    this.#pollAtMs.delete(topic);
    if (topic.isPolled) return;
    topic.isPolled = true;
    for (const listener of topic.listeners) listener(undefined);
  }
}

const spread = (ms: number): number => (ms * (1 + Math.random())) / 2;
