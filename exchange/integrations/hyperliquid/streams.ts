/** The subscriptions of `/ws`, by their type. Each but `trades` and `userEvents` begins with a snapshot (HG11). */

import { pause } from "../../../client/events.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import type { BookAnswer } from "../../client/market_answers.ts";
import { BookCopy } from "../../client/markets/depth.ts";
import { readMarkets } from "../../client/terms.ts";
import { BOOK_DEPTH_MAX } from "../../types/markets/routes.ts";
import { clearinghouseState, spotClearinghouseState } from "./account_info.ts";
import { interval, readCandles } from "./candles.ts";
import type { Context } from "./context.ts";
import { FILL_SOURCES, type Fill, fillViewsOf, readFillsOf, tradeViewOf } from "./fills.ts";
import { HISTORY_ROWS_MAX } from "./history.ts";
import { book, coin, handlerOf, user } from "./info.ts";
import type { Listed } from "./listing.ts";
import type { MarketFeed } from "./market_feed.ts";
import { allMids, assetContexts, BOOK_DEPTH, bookOf, levelOf } from "./market_info.ts";
import { type ShownOrder, shortViewOf, shownOf, statusViewsOf } from "./order_views.ts";
import { dex, entryOf } from "./requests.ts";

export interface Subscriber {
  readonly feed: MarketFeed;
  readonly send: (channel: string, data: unknown) => void;
  readonly signal: AbortSignal;
}

/** Sends messages until `signal` aborts. It throws if it would leave a gap. */
export type Stream = (subscriber: Subscriber) => Promise<void>;

const POLL_MS = 1_000;
/** However fast the account trades. */
const POLL_MS_MIN = 25;
const SNAPSHOT_FILLS = 2_000;

const STREAMS: Readonly<Record<string, (context: Context, json: unknown) => Stream>> = {
  l2Book: handlerOf(book, (context, request) =>
    ofCoin(context, request, (market) => books(context, market, { channel: "l2Book", depth: BOOK_DEPTH, repeats: true, viewOf: bookOf })),
  ),
  bbo: handlerOf({ coin }, (context, request) =>
    ofCoin(context, request, (market) => books(context, market, { channel: "bbo", depth: 1, repeats: false, viewOf: bboOf })),
  ),
  trades: handlerOf({ coin }, (context, request) => ofCoin(context, request, (market) => trades(context, market))),
  candle: handlerOf({ coin, interval }, (context, request) => ofCoin(context, request, (market) => candles(context, market, request))),
  allMids: handlerOf({ dex }, (context) => repeated(context, "allMids", async () => ({ mids: await allMids(context) }))),
  activeAssetCtx: handlerOf({ coin }, (context, request) =>
    ofCoin(context, request, (market) => {
      const channel = market.isContract ? "activeAssetCtx" : "activeSpotAssetCtx";
      return repeated(context, channel, async () => ({ coin: market.coin, ctx: (await assetContexts(context, [market]))[0] }));
    }),
  ),
  clearinghouseState: handlerOf(user, (context) =>
    repeated(context, "clearinghouseState", async () => ({
      dex: "",
      user: context.address,
      clearinghouseState: await clearinghouseState(context),
    })),
  ),
  spotState: handlerOf(user, (context) =>
    polled(context, "spotState", async () => ({ user: context.address, spotState: await spotClearinghouseState(context) })),
  ),
  orderUpdates: handlerOf(user, orderUpdates),
  userFills: handlerOf(user, userFills),
  userEvents: handlerOf(user, userEvents),
  // Hummingbot subscribes by the name of the channel.
  user: handlerOf(user, userEvents),
};

/** Throws Refused. */
export const streamOf = (context: Context, subscription: unknown): Stream =>
  entryOf(STREAMS, subscription, "subscription")(context, subscription);

/** HG5: the stream of a coin's market, and after a new tick that of its successor. Throws Refused. */
function ofCoin({ listing }: Context, request: { readonly coin: string }, streamIn: (market: Listed) => Stream): Stream {
  const first = listing.ofCoin(request.coin);
  return async (subscriber) => {
    for (let market = first; !subscriber.signal.aborted;) {
      const replaced = new AbortController();
      const timer = setInterval(() => {
        const traded = listing.tradedAs(market.asset);
        if (traded.market === market.market || traded.coin !== request.coin) return;
        market = traded;
        replaced.abort();
      }, POLL_MS);
      try {
        await streamIn(market)({ ...subscriber, signal: AbortSignal.any([subscriber.signal, replaced.signal]) });
      } catch (error) {
        if (!replaced.signal.aborted) throw error;
      } finally {
        clearInterval(timer);
      }
    }
  };
}

interface BookForm {
  readonly channel: string;
  readonly depth: number;
  /** HG11: an unchanged book is sent again each second. */
  readonly repeats: boolean;
  viewOf(market: Listed, top: BookAnswer): object;
}

const bboOf = (market: Listed, { timeMs, bids, asks }: BookAnswer) => ({
  coin: market.coin,
  time: timeMs,
  bbo: [bids, asks].map(([best]) => (best === undefined ? null : levelOf(market, best))),
});

function books(context: Context, listed: Listed, form: BookForm): Stream {
  const { client, chain } = context;
  const { market } = listed;
  const read = async () => new BookCopy(await readMarkets(client, (rpc) => rpc.book({ market, depth: BOOK_DEPTH_MAX })), BOOK_DEPTH_MAX);
  const levelsOf = ({ bids, asks }: BookAnswer): string => JSON.stringify([bids, asks]);
  return ({ feed, send, signal }) =>
    feed.follow(market, signal, async (blocks) => {
      let copy = await read();
      let shown = copy.top(form.depth) as BookAnswer;
      function show(top: BookAnswer): void {
        shown = { ...top, timeMs: Math.max(top.timeMs ?? 0, shown.timeMs ?? 0) };
        if (!signal.aborted) send(form.channel, form.viewOf(listed, shown));
      }
      async function showChanges(): Promise<void> {
        for await (const [{ depth }] of blocks) {
          if (depth === undefined || depth.height <= copy.height) continue;
          copy.apply(depth);
          if (copy.top(form.depth) === undefined) copy = await read();
          const top = copy.top(form.depth) as BookAnswer;
          if (levelsOf(top) !== levelsOf(shown)) show(top);
        }
      }
      /** The time is the node's, so that a book does not look fresh while the node is down. */
      async function showAgain(): Promise<void> {
        while (!signal.aborted) {
          const before = shown;
          await pause(POLL_MS, signal);
          if (shown !== before || signal.aborted) continue;
          await chain.timeMs.within(POLL_MS / 2).then((timeMs) => show({ ...shown, timeMs }), ignoreNodeFailure);
        }
      }
      show(shown);
      await Promise.all([showChanges(), form.repeats && showAgain()]);
    });
}

function trades(context: Context, market: Listed): Stream {
  return ({ feed, send, signal }) =>
    feed.follow(market.market, signal, async (blocks) => {
      for await (const [{ fills }] of blocks) {
        const rows = fills.map((fill) => tradeViewOf(context, market, fill));
        if (rows.length > 0) send("trades", rows);
      }
    });
}

/** The candle before the present one is read too, so that its last trades are sent. */
function candles(context: Context, market: Listed, request: Pick<Parameters<typeof readCandles>[2], "interval">): Stream {
  return ({ send, signal }) => {
    let last: { readonly t: number; readonly json: string } | undefined;
    return repeat(context, signal, async () => {
      const rows = await readCandles(context, market, { interval: request.interval, count: last === undefined ? 1 : 2 });
      for (const row of rows) {
        const json = JSON.stringify(row);
        if (row.t < (last?.t ?? 0) || json === last?.json) continue;
        send("candle", row);
        last = { t: row.t, json };
      }
    });
  };
}

/** HG11: sends what `read` gives each second, since bots take these messages for their clock. */
function repeated(context: Context, channel: string, read: () => Promise<object>): Stream {
  return ({ send, signal }) => repeat(context, signal, async () => send(channel, await read()));
}

/** Sends what `read` gives whenever it has changed. */
function polled(context: Context, channel: string, read: () => Promise<object>): Stream {
  return ({ send, signal }) => {
    let shown = "";
    return repeat(context, signal, async () => {
      const data = await read();
      const json = JSON.stringify(data);
      if (json !== shown) send(channel, data);
      shown = json;
    });
  };
}

/** The snapshot has the gateway's open orders. */
function orderUpdates({ events, listing, manager, version }: Context): Stream {
  const viewsOf = (orders: readonly ShownOrder[]) =>
    statusViewsOf(listing, orders).map((each) => ({ ...each, order: shortViewOf(each.order, version) }));
  return async ({ send, signal }) => {
    const { promise: ended, resolve, reject } = Promise.withResolvers<unknown>();
    function onOrders(updates: readonly ShownOrder[]): void {
      const known = updates.filter(({ state }) => state !== "unknown");
      if (known.length > 0) send("orderUpdates", viewsOf(known));
      // HG20: no status of Hyperliquid's would be true, so the client gets a new snapshot.
      if (known.length < updates.length) reject(new Error("an order has ended in blocks that no node has"));
    }
    send("orderUpdates", viewsOf([...manager.orders.live.values()].filter(({ state }) => state === "open").flatMap(shownOf)));
    events.on("orders", onOrders);
    signal.addEventListener("abort", resolve);
    await ended.finally(() => events.off("orders", onOrders));
  };
}

function userFills(context: Context): Stream {
  return ({ send, signal }) => {
    /** For each source, the newest fill that was sent. The node indexes whole blocks. */
    let newest: readonly (Fill | undefined)[] | undefined;
    return repeat(context, signal, async () => {
      const isSnapshot = newest === undefined;
      const lists = await Promise.all(
        FILL_SOURCES.map(async (source, at) => {
          const { timeMs: startTime, height = 0 } = newest?.[at] ?? {};
          const fills = await readFillsOf(context, source, { startTime, countMax: isSnapshot ? SNAPSHOT_FILLS : undefined });
          const fresh = fills.filter((fill) => fill.height > height);
          if (fresh.length >= HISTORY_ROWS_MAX) throw new Error(`there are ${HISTORY_ROWS_MAX} or more new fills`);
          return fresh;
        }),
      );
      newest = lists.map((fills, at) => fills[0] ?? newest?.[at]);
      const all = lists
        .flat()
        .reverse()
        .sort((left, right) => left.height - right.height);
      const fills = fillViewsOf(context, isSnapshot ? all.slice(-SNAPSHOT_FILLS) : all);
      if (isSnapshot || fills.length > 0) send("userFills", { ...(isSnapshot && { isSnapshot }), user: context.address, fills });
    });
  };
}

/** Only new fills. A client would count those of a snapshot again, since this channel cannot mark one. */
function userEvents(context: Context): Stream {
  return (subscriber) => {
    const send = (_: string, data: unknown): void => {
      const { isSnapshot, fills } = data as { readonly isSnapshot?: true; readonly fills: readonly { readonly time: number }[] };
      const fresh = isSnapshot ? fills.filter(({ time }) => time >= startMs) : fills;
      if (fresh.length > 0) subscriber.send("user", { fills: fresh });
    };
    const startMs = Date.now();
    return userFills(context)({ ...subscriber, send });
  };
}

/** Runs `step` each second, and soon after each fill of the gateway's orders. It waits out a node that does not answer. */
async function repeat({ events }: Context, signal: AbortSignal, step: () => Promise<void>): Promise<void> {
  let waking = new AbortController();
  const wake = (): void => waking.abort();
  events.on("fill", wake);
  signal.addEventListener("abort", wake);
  try {
    while (!signal.aborted) {
      waking = new AbortController();
      await step().catch(ignoreNodeFailure);
      await pause(POLL_MS_MIN, signal);
      await pause(POLL_MS - POLL_MS_MIN, waking.signal);
    }
  } finally {
    events.off("fill", wake);
  }
}

function ignoreNodeFailure(error: unknown): void {
  if (!(error instanceof ClientError)) throw error;
}
