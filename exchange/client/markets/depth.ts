/** X61: keeps a copy of a book current from the depth stream, and reads the book again whenever the stream cannot continue the copy. */

import { ClientError, checkKeys, inputError, show } from "../../../client/modules/errors.ts";
import type { BookLevel } from "../../../types/markets/terms.ts";
import { BOOK_DEPTH_MAX } from "../../types/markets/routes.ts";
import type { MarketInfo } from "../catalog.ts";
import { MARKET_EVENTS } from "../events.ts";
import type { BookAnswer, DepthChange } from "../market_answers.ts";
import { readMarkets } from "../terms.ts";
import type { MarketName, MarketsContext } from "./context.ts";
import { type BookView, bookViewOf } from "./views.ts";

export interface DepthOptions {
  /** The number of prices on each side; default: 20. */
  readonly depth?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Nodes that refuse more than so many streams in a row, each within that time, have no depth stream. */
const REFUSALS = { countMax: 3, withinMs: 15_000 };
const SUCCESSOR_POLL_MS = 1_000;

export async function* followDepth(
  context: Pick<MarketsContext, "client" | "market">,
  name: MarketName,
  options: DepthOptions = {},
): AsyncGenerator<BookView, void> {
  checkKeys(options, ["depth", "signal"], 'depth("ETH/USD", { depth: 10 })');
  const { depth = 20, signal } = options;
  if (!Number.isInteger(depth) || depth < 1 || depth > BOOK_DEPTH_MAX)
    throw inputError(`\`depth\` must be a whole number from 1 to ${BOOK_DEPTH_MAX}, not ${show(depth)}.`);
  for (let info = await context.market(name); signal?.aborted !== true;) {
    const replaced = new AbortController();
    const { market } = info;
    let timer: ReturnType<typeof setInterval> | undefined;
    function moveTo(current: MarketInfo): void {
      if (current.market <= market) return;
      info = current;
      replaced.abort();
    }
    const ending = AbortSignal.any([replaced.signal, ...(signal === undefined ? [] : [signal])]);
    try {
      for await (const book of followMarket(context, info, { depth, signal: ending })) {
        clearInterval(timer);
        yield book;
        // X333: a new tick empties the book, and passes its symbol on. A failure is left to the stream.
        if (book.bids.length + book.asks.length === 0)
          timer = setInterval(() => void Promise.allSettled([context.market(name).then(moveTo)]), SUCCESSOR_POLL_MS);
      }
    } finally {
      clearInterval(timer);
    }
  }
}

async function* followMarket(
  { client }: Pick<MarketsContext, "client">,
  info: MarketInfo,
  { depth, signal }: { readonly depth: number; readonly signal: AbortSignal },
): AsyncGenerator<BookView, void> {
  const { market } = info;
  let shown = { height: 0, levels: "" };
  /** Yields the book unless the caller has seen these levels or later ones. */
  function* report(book: BookAnswer): Generator<BookView> {
    const levels = JSON.stringify([book.bids, book.asks]);
    if (levels === shown.levels || book.height < shown.height) return;
    shown = { height: book.height, levels };
    yield bookViewOf(info, book);
  }
  for (let refusals = 0; !signal.aborted;) {
    const copy = new BookCopy(await readMarkets(client, (rpc) => rpc.book({ market, depth: BOOK_DEPTH_MAX })), BOOK_DEPTH_MAX);
    yield* report(copy.top(depth) as BookAnswer);
    const startMs = Date.now();
    try {
      for await (const event of client.watch({ types: ["depth"], market, from: copy.height + 1, signal }, MARKET_EVENTS)) {
        if (event.type !== "depth") continue;
        copy.apply(event);
        const top = copy.top(depth);
        if (top === undefined) break;
        yield* report(top);
      }
      refusals = 0;
    } catch (error) {
      refusals = Date.now() - startMs < REFUSALS.withinMs ? refusals + 1 : 0;
      if (!(error instanceof ClientError) || refusals > REFUSALS.countMax) throw error;
    }
  }
}

/** A book of known height that depth events continue. */
export class BookCopy {
  #book: BookAnswer;
  /** The worst price of each side that is known. Undefined: all are, because the node's list was not cut off. */
  readonly #ends: readonly [bid: number | undefined, ask: number | undefined];

  /** `depth` is what the book was read with. */
  constructor(book: BookAnswer, depth: number) {
    this.#book = book;
    this.#ends = [book.bids[depth - 1]?.price, book.asks[depth - 1]?.price];
  }

  get height(): number {
    return this.#book.height;
  }

  apply({ height, timeMs, market, bids, asks }: DepthChange): void {
    const [bidEnd = 0, askEnd = Number.POSITIVE_INFINITY] = this.#ends;
    const known = {
      bids: merged(this.#book.bids, bids).filter(({ price }) => price >= bidEnd),
      asks: merged(this.#book.asks, asks).filter(({ price }) => price <= askEnd),
    };
    this.#book = { height, timeMs, market, bids: known.bids.reverse(), asks: known.asks };
  }

  /** The best levels. Undefined: some of them lie beyond the prices that are known. */
  top(depth: number): BookAnswer | undefined {
    const { bids, asks } = this.#book;
    if ([bids, asks].some((levels, side) => levels.length < depth && this.#ends[side] !== undefined)) return undefined;
    return { ...this.#book, bids: bids.slice(0, depth), asks: asks.slice(0, depth) };
  }
}

/** The levels that are not empty after the changes, the lowest price first. */
function merged(levels: readonly BookLevel[], changes: readonly BookLevel[]): BookLevel[] {
  const byPrice = new Map([...levels, ...changes].map((level) => [level.price, level]));
  return [...byPrice.values()].filter(({ size }) => size > 0).sort((left, right) => left.price - right.price);
}
