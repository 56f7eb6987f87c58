/** X183: the public market data protocols of exchanges, written in the keys of the configuration file. Each exchange gives the middle of
 *  its best bid and ask. Pairs are subscribed one by one where an unknown pair would fail the whole request. */

import type { GivenSelector, GivenSource } from "./config_schema.ts";

export interface Preset {
  /** The scheme and host, which the key `url` replaces. */
  readonly url: string;
  readonly path: string;
  /** The stablecoins that it quotes in real dollars. */
  readonly rates?: readonly string[];
  /** The environment variable with its bearer token. */
  readonly keyVariable?: string;
  /** Its name for a pair such as BTC/USD. Undefined: the file must give it under `ids`. */
  nameOf(pair: string): string | undefined;
  source(address: string, names: readonly string[]): GivenSource;
  selector(name: string): GivenSelector;
}

/** The lowest limit on one connection's subscriptions among the exchanges. */
export const PAIRS_MAX = 100;
/** Eight messages a second stay below each exchange's limit. */
const subscribeMs = 125;

const dashed = (pair: string): string => pair.replace("/", "-");
const joined = (pair: string): string => pair.replace("/", "");
const book = (at: string, [bid, ask]: readonly [string, string]): GivenSelector => ({ bid: `${at}.${bid}`, ask: `${at}.${ask}` });

const PYTH_IDS = new Map([
  ["BTC/USD", "e62df6c8b4a85fe1a67db44dc12de5db330f7ac66b72dc658afedf0f4a415b43"],
  ["ETH/USD", "ff61491a931112ddf1bd8147cd1b641375f79f5825126d665480874634fd0ace"],
  ["SOL/USD", "ef0d8b6fda2ceba41da15d4095d1da392a0d2f8ed0c6c7bc0f4cfac8c280b56d"],
  ["USDT/USD", "2b89b9dc8fdf9f34709a5b106b472f0f39bb6ca9ce04b0fd7f2e971688e2e53b"],
  ["USDC/USD", "eaa020c61cc479712813461ce153894a96a6c00b21ed0cfc2798d1f9a9e9c94a"],
]);

const binance: Preset = {
  url: "wss://data-stream.binance.vision",
  path: "/stream",
  nameOf: (pair) => joined(pair).toLowerCase(),
  // It takes five messages a second, so all pairs share one. Its pings are frames, too rare for a heartbeat, so a query stands in.
  source: (webSocket, names) => ({
    webSocket,
    subscribe: { method: "SUBSCRIBE", params: names.map((name) => `${name}@depth5`), id: 1 },
    ping: { method: "LIST_SUBSCRIPTIONS", id: 2 },
    heartbeat: "[id=2].result",
    error: "msg",
    maintenance: ["data[e=serverShutdown]"],
  }),
  selector: (name) => book(`[stream=${name}@depth5].data`, ["bids[0][0]", "asks[0][0]"]),
};

const bitstamp: Preset = {
  url: "wss://ws.bitstamp.net",
  path: "",
  rates: ["USDT/USD", "USDC/USD"],
  nameOf: (pair) => joined(pair).toLowerCase(),
  source: (webSocket, names) => ({
    webSocket,
    subscribe: names.map((name) => ({ event: "bts:subscribe", data: { channel: `order_book_${name}` } })),
    subscribeMs,
    ping: { event: "bts:heartbeat" },
    heartbeat: "[event=bts:heartbeat].data[status=success]",
    error: "[event=bts:error]",
    maintenance: ["[event=bts:request_reconnect]"],
  }),
  selector: (name) => book(`[channel=order_book_${name}].data`, ["bids[0][0]", "asks[0][0]"]),
};

const bybit: Preset = {
  url: "wss://stream.bybit.com",
  path: "/v5/public/spot",
  nameOf: joined,
  source: (webSocket, names) => ({
    webSocket,
    subscribe: names.map((name) => ({ req_id: name, op: "subscribe", args: [`orderbook.1.${name}`] })),
    subscribeMs,
    ping: { op: "ping" },
    heartbeat: "[ret_msg=pong]",
    error: "[success=false]",
  }),
  selector: (name) => book(`[topic=orderbook.1.${name}][type=snapshot].data`, ["b[0][0]", "a[0][0]"]),
};

const coinbase: Preset = {
  url: "wss://ws-feed.exchange.coinbase.com",
  path: "",
  // It exchanges USDC at par, and has no market for it in USD.
  rates: ["USDT/USD"],
  nameOf: dashed,
  source: (webSocket, names) => ({
    webSocket,
    subscribe: names.map((name) => ({ type: "subscribe", product_ids: [name], channels: ["ticker", "heartbeat"] })),
    subscribeMs,
    error: "[type=error]",
  }),
  selector: (name) => ({
    ...book(`[type=ticker][product_id=${name}]`, ["best_bid", "best_ask"]),
    heartbeat: `[type=heartbeat][product_id=${name}]`,
  }),
};

const htx: Preset = {
  url: "wss://api.huobi.pro",
  path: "/ws",
  nameOf: (pair) => joined(pair).toLowerCase(),
  source: (webSocket, names) => ({
    webSocket,
    subscribe: names.map((name) => ({ sub: `market.${name}.bbo`, id: name })),
    subscribeMs,
    pong: { to: "ping", send: { pong: "$" } },
    heartbeat: "ping",
    error: "[status=error]",
  }),
  selector: (name) => book(`[ch=market.${name}.bbo].tick`, ["bid", "ask"]),
};

const kraken: Preset = {
  url: "wss://ws.kraken.com",
  path: "/v2",
  rates: ["USDT/USD", "USDC/USD"],
  nameOf: (pair) => pair,
  source: (webSocket, symbol) => ({
    webSocket,
    subscribe: { method: "subscribe", params: { channel: "ticker", symbol: [...symbol], event_trigger: "bbo" } },
    heartbeat: "[channel=heartbeat]",
    // Nothing trades in these states. Each new connection begins with the present one.
    maintenance: ["maintenance", "cancel_only", "post_only"].map((state) => `[channel=status].data[system=${state}]`),
    error: "[success=false]",
  }),
  selector: (name) => book(`[channel=ticker].data[symbol=${name}]`, ["bid", "ask"]),
};

const kucoin: Preset = {
  url: "https://api.kucoin.com",
  path: "/api/v1/bullet-public",
  nameOf: dashed,
  source: (tokenFrom, names) => ({
    tokenFrom,
    webSocket: "{data.instanceServers[0].endpoint}?token={data.token}",
    welcome: "[type=welcome]",
    subscribe: names.map((name) => ({ id: name, type: "subscribe", topic: `/market/ticker:${name}`, response: true })),
    subscribeMs,
    ping: { id: "ping", type: "ping" },
    heartbeat: "[type=pong]",
    error: "[type=error]",
  }),
  selector: (name) => book(`[topic=/market/ticker:${name}].data`, ["bestBid", "bestAsk"]),
};

const okx: Preset = {
  url: "wss://ws.okx.com",
  path: "/ws/v5/public",
  nameOf: dashed,
  source: (webSocket, names) => ({
    webSocket,
    subscribe: names.map((instId) => ({ op: "subscribe", args: [{ channel: "tickers", instId }] })),
    subscribeMs,
    ping: "ping",
    heartbeat: "[$=pong]",
    error: "[event=error]",
    maintenance: ["[event=notice][code=64008]"],
    notice: "[event=notice].code",
  }),
  selector: (name) => book(`data[instId=${name}]`, ["bidPx", "askPx"]),
};

const pyth: Preset = {
  url: "https://pyth.dourolabs.app/hermes",
  path: "/v2/updates/price/latest",
  rates: ["USDT/USD", "USDC/USD"],
  keyVariable: "PYTH_API_KEY",
  nameOf: (pair) => PYTH_IDS.get(pair),
  source: (address, ids) => ({
    http: `${address}${address.includes("?") ? "&" : "?"}${ids.map((id) => `ids[]=${id}&`).join("")}ignore_invalid_price_ids=true`,
  }),
  // It keeps serving the last price of a closed market, so the time matters.
  selector(id) {
    const at = `parsed[id=${id}].price`;
    return { path: `${at}.price`, exponent: `${at}.expo`, time: `${at}.publish_time` };
  },
};

export const PRESETS: ReadonlyMap<string, Preset> = new Map(
  Object.entries({ binance, bitstamp, bybit, coinbase, htx, kraken, kucoin, okx, pyth }),
);
