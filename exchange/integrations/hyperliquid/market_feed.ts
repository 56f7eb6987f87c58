/** One stream of the node's book changes and trades, which all subscriptions share. It runs while any of them listens. */

import { EventEmitter, on } from "node:events";
import type { Client } from "../../../client/modules/client.ts";
import { MARKET_EVENTS } from "../../client/events.ts";
import type { DepthChange, Fill } from "../../client/market_answers.ts";

/** What one block has done in one market. */
export interface MarketBlock {
  depth?: DepthChange;
  readonly fills: Fill[];
}

interface Stream {
  /** Has an event for each market's number, and "error" when it has ended. */
  readonly events: EventEmitter;
  readonly stopping: AbortController;
  /** Resolves once the first height is fixed. */
  readonly started: Promise<unknown>;
  listeners: number;
}

export class MarketFeed {
  readonly #client: Client;
  #stream: Stream | undefined;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Calls `use` with the market's blocks, which continue any book that is read after that. Throws ClientError if they cannot go on. */
  async follow(market: number, signal: AbortSignal, use: (blocks: AsyncIterable<[MarketBlock]>) => Promise<void>): Promise<void> {
    signal.throwIfAborted();
    this.#stream ??= this.#start();
    const stream = this.#stream;
    const blocks = on(stream.events, String(market), { signal });
    stream.listeners++;
    try {
      await stream.started;
      await use(blocks as AsyncIterable<[MarketBlock]>);
    } finally {
      await blocks.return?.();
      if (--stream.listeners === 0) this.#stop(stream);
    }
  }

  #start(): Stream {
    const started = this.#client.read((rpc) => rpc.status());
    const stream = { events: new EventEmitter().setMaxListeners(0), stopping: new AbortController(), started, listeners: 0 };
    started
      .then(({ executedHeight }) => this.#read(stream, executedHeight + 1))
      .catch((error) => {
        this.#stop(stream);
        if (stream.events.listenerCount("error") > 0) stream.events.emit("error", error);
      });
    return stream;
  }

  #stop(stream: Stream): void {
    stream.stopping.abort();
    if (this.#stream === stream) this.#stream = undefined;
  }

  async #read({ events, stopping: { signal } }: Stream, from: number): Promise<void> {
    const blocks = new Map<number, MarketBlock>();
    const onHeight = (): void => {
      for (const [market, block] of blocks) events.emit(String(market), block);
      blocks.clear();
    };
    for await (const event of this.#client.watch({ from, types: ["depth", "fill"], onHeight, signal }, MARKET_EVENTS)) {
      if (event.type !== "depth" && event.type !== "fill") continue;
      const block = blocks.get(event.market) ?? { fills: [] };
      blocks.set(event.market, block);
      if (event.type === "depth") block.depth = event;
      else block.fills.push(event);
    }
  }
}
