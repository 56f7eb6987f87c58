/** The books that `watchOrderBook` follows. A stream runs from the first call until it is closed, and keeps only its latest book. */

import type { MarketsContext } from "../../client/markets/context.ts";
import { followDepth } from "../../client/markets/depth.ts";
import type { BookView } from "../../client/markets/views.ts";
import { Refusal } from "./errors.ts";

interface Stream {
  readonly symbol: string;
  readonly ending: AbortController;
  /** A book that has come while no call waited. */
  unseen?: BookView | undefined;
  waiting?: PromiseWithResolvers<BookView> | undefined;
}

/** Its `market` takes CCXT's symbols. */
type Markets = Pick<MarketsContext, "client" | "market">;

const STREAMS_MAX = 256;

export class BookStreams {
  readonly #markets: Markets;
  /** By symbol and depth. */
  readonly #streams = new Map<string, Stream>();

  constructor(markets: Markets) {
    this.#markets = markets;
  }

  /** The latest book, as soon as there is one that no call has returned. After a failure, the next call starts a new stream. */
  next(symbol: string, depth: number): Promise<BookView> {
    const key = `${symbol} ${depth}`;
    const stream = this.#streams.get(key) ?? this.#open(key, { symbol, depth });
    const { unseen } = stream;
    stream.unseen = undefined;
    if (unseen !== undefined) return Promise.resolve(unseen);
    stream.waiting ??= Promise.withResolvers();
    return stream.waiting.promise;
  }

  /** Without a symbol, all streams. */
  close(symbol?: string): void {
    for (const [key, stream] of this.#streams)
      if (stream.symbol === (symbol ?? stream.symbol)) this.#end(key, stream, new Refusal("ExchangeClosedByUser", "closedByUser"));
  }

  #open(key: string, { symbol, depth }: { readonly symbol: string; readonly depth: number }): Stream {
    if (this.#streams.size >= STREAMS_MAX)
      throw new Refusal("BadRequest", `watches at most ${STREAMS_MAX} books. Use \`unWatchOrderBook\`.`);
    const stream: Stream = { symbol, ending: new AbortController() };
    this.#streams.set(key, stream);
    this.#follow(stream, depth).catch((error: unknown) => this.#end(key, stream, error));
    return stream;
  }

  async #follow(stream: Stream, depth: number): Promise<void> {
    for await (const book of followDepth(this.#markets, stream.symbol, { depth, signal: stream.ending.signal })) {
      if (stream.waiting === undefined) stream.unseen = book;
      stream.waiting?.resolve(book);
      stream.waiting = undefined;
    }
  }

  #end(key: string, stream: Stream, error: unknown): void {
    if (this.#streams.get(key) === stream) this.#streams.delete(key);
    stream.ending.abort();
    stream.waiting?.reject(error);
  }
}
