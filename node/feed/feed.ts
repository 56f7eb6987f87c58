/** A node's feed: its sockets and timers. It reads topics through the node's own routes, so a pushed value is what a poll would get.
 *  The fan-out keeps PF2 and PF3, and to it a gateway is one more connection (PF10). */

import { Buffer } from "node:buffer";
import type { WebSocket } from "ws";
import { toHex } from "../../types/bytes.ts";
import { FanOut, type FanOutLimits } from "../../types/feed/fan_out.ts";
import { HEAD_TOPIC, KEEP_ALIVE_MS } from "../../types/feed/messages.ts";
import { ROUND_MS } from "../../types/feed/topics.ts";
import type { ServiceContext } from "../modules/service.ts";
import type { RpcFailure } from "../rpc/http/errors.ts";
import { type Reading, TopicReads } from "./topic_reads.ts";

export interface FeedOptions extends Pick<ServiceContext, "certified"> {
  readonly ledger: { readonly height: number };
  readonly limits: FanOutLimits;
}

type Respond = (request: Request) => Response | Promise<Response>;

/** PF6: the feed works in short steps, since it shares its thread with execution. It rests after reads, and only yields between writes. */
const STEP = { readMs: 10, restMs: 20, connections: 500 } as const;
const AS_TEXT = { binary: false } as const;

export class NodeFeed {
  readonly fanOut: FanOut<Buffer>;
  readonly reads: TopicReads;
  readonly #options: FeedOptions;
  #respond: Respond | undefined;
  #intervals: ReturnType<typeof setInterval>[] = [];
  #nextStep: ReturnType<typeof setTimeout> | undefined;

  constructor(options: FeedOptions) {
    this.#options = options;
    this.fanOut = new FanOut({
      limits: options.limits,
      encode: (text) => Buffer.from(text),
      open: (topic, kind) => {
        this.#planStep(STEP.restMs);
        return this.reads.open(topic, kind);
      },
      onDue: () => this.#planStep(STEP.restMs),
    });
    const read = (topic: string) => this.#read(topic).catch(() => "refused" as const);
    this.reads = new TopicReads({ read, fanOut: this.fanOut, height: () => options.ledger.height });
  }

  /** The routes exist only after the feed, which is one of them. */
  readFrom(respond: Respond): void {
    this.#respond = respond;
  }

  add(socket: WebSocket, address: string): void {
    if (this.#intervals.length === 0)
      this.#intervals = [setInterval(() => this.#beginRound(), ROUND_MS), setInterval(() => this.fanOut.keepAlive(), KEEP_ALIVE_MS)];
    const { onMessage, onClose } = this.fanOut.add(
      { unsentBytes: () => socket.bufferedAmount, send: (message) => socket.send(message, AS_TEXT), close: () => socket.terminate() },
      address,
    );
    socket.on("message", (data: Buffer, isBinary) => onMessage(isBinary ? undefined : data.toString()));
    socket.on("close", () => {
      onClose();
      if (this.fanOut.size.connections === 0) this.#stopTimers();
    });
  }

  #stopTimers(): void {
    for (const interval of this.#intervals.splice(0)) clearInterval(interval);
    clearTimeout(this.#nextStep);
    this.#nextStep = undefined;
  }

  #beginRound(): void {
    this.reads.beginRound();
    this.#planStep(0);
  }

  #planStep(afterMs: number): void {
    this.#nextStep ??= setTimeout(() => this.#step(), afterMs);
  }

  #step(): void {
    this.reads.publishArrived();
    const hasUnsent = this.fanOut.flush(STEP.connections);
    const untilMs = performance.now() + STEP.readMs;
    if (!hasUnsent) this.reads.startReads(() => performance.now() < untilMs);
    this.#nextStep = undefined;
    if (hasUnsent || this.reads.hasWork) this.#planStep(hasUnsent ? 0 : STEP.restMs);
  }

  async #read(topic: string): Promise<Reading> {
    if (topic === HEAD_TOPIC) return this.#head();
    const response = await this.#respond?.(new Request(`http://feed${topic}`));
    if (response === undefined || response.status === 503) return "busy";
    if (response.status === 200) return (await response.json()) as Reading;
    if (response.status !== 404) return "refused";
    // CL51: null means that the chain lacks the thing. What only this node lacks is polled, perhaps at another node.
    const { error } = (await response.json()) as { readonly error: RpcFailure };
    return error.code === "moduleInactive" || (error.missing ?? "route") !== "route" ? null : "refused";
  }

  /** PF9: pages verify this header. It is in memory on this thread, unlike the store's newest block. */
  #head(): Reading {
    const { ledger, certified } = this.#options;
    const state = certified({ fast: 1 });
    return { height: ledger.height, header: state && toHex(state.header), certificate: state && toHex(state.certificate) };
  }
}
