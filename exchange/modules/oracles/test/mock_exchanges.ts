/** Exchanges on loopback that speak their public market data protocols, with their periods shortened. Each one ignores or refuses a
 *  request of another form, and sends a price only on subscription and on `move`. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { gzipSync } from "node:zlib";
import { type WebSocket, WebSocketServer } from "ws";

// biome-ignore lint/suspicious/noExplicitAny: a request is any JSON, which each protocol picks apart.
type Request = any;

interface Peer {
  send(message: unknown): void;
  /** Sends `reply` and the price if the exchange lists the pair of that name. Otherwise it sends `refusal`. */
  subscribe(name: string, replies: { readonly reply?: unknown; readonly refusal: unknown }): void;
  readonly names: readonly string[];
  readonly socket: WebSocket;
  /** The server's pings since the last answer. */
  unanswered: number;
}

interface Protocol {
  readonly path: string;
  readonly isGzipped?: true;
  /** More in one second end the connection. */
  readonly messagesMax?: number;
  nameOf(pair: string): string;
  quote(name: string, bid: number, ask: number): unknown;
  receive(request: Request, peer: Peer): void;
  /** Called once in each period of the exchange's heartbeat. */
  beat?(peer: Peer): void;
}

const BEAT_MS = 200;
const TOKEN = "2neA+i/u==.mv";
const dashed = (pair: string): string => pair.replace("/", "-");
const lower = (pair: string): string => pair.replace("/", "").toLowerCase();
const levels = (price: number) => [[`${price}`, "1.5"]];

const PROTOCOLS: Readonly<Record<string, Protocol>> = {
  binance: {
    path: "/stream",
    messagesMax: 5,
    nameOf: (pair) => `${lower(pair)}@depth5`,
    quote: (stream, bid, ask) => ({ stream, data: { lastUpdateId: 160, bids: levels(bid), asks: levels(ask) } }),
    receive({ method, params, id }, peer) {
      if (method === "LIST_SUBSCRIPTIONS") return peer.send({ result: peer.names, id });
      if (method !== "SUBSCRIBE") return peer.send({ code: 2, msg: "Invalid request" });
      peer.send({ result: null, id });
      for (const name of params) peer.subscribe(name, { refusal: undefined });
    },
    beat: (peer) => (peer.unanswered++ > 10 ? peer.socket.terminate() : peer.socket.ping("7")),
  },
  bitstamp: {
    path: "/",
    nameOf: (pair) => `order_book_${lower(pair)}`,
    quote: (channel, bid, ask) => ({ event: "data", channel, data: { timestamp: "1", bids: levels(bid), asks: levels(ask) } }),
    receive({ event, data }, peer) {
      if (event === "bts:heartbeat") return peer.send({ event, channel: "", data: { status: "success" } });
      if (event !== "bts:subscribe") return peer.send({ event: "bts:error", channel: "", data: { code: null, message: "Bad request" } });
      const reply = { event: "bts:subscription_succeeded", channel: data.channel, data: {} };
      peer.subscribe(data.channel, { reply, refusal: reply });
    },
  },
  bybit: {
    path: "/v5/public/spot",
    nameOf: (pair) => `orderbook.1.${pair.replace("/", "")}`,
    quote: (topic, bid, ask) => ({ topic, type: "snapshot", ts: 1, data: { s: topic.slice(12), b: levels(bid), a: levels(ask), u: 1 } }),
    receive({ op, args, req_id }, peer) {
      if (op === "ping") return peer.send({ success: true, ret_msg: "pong", op });
      if (op !== "subscribe" || args.length > 10) return peer.send({ success: false, ret_msg: "args size >10", op });
      for (const name of args)
        peer.subscribe(name, {
          reply: { success: true, ret_msg: "subscribe", req_id, op },
          refusal: { success: false, ret_msg: `Invalid symbol :[${name}]`, req_id, op },
        });
    },
  },
  coinbase: {
    path: "/",
    nameOf: dashed,
    quote: (product_id, bid, ask) => ({ type: "ticker", product_id, price: `${ask}`, best_bid: `${bid}`, best_ask: `${ask}` }),
    receive({ type, product_ids, channels }, peer) {
      if (type !== "subscribe" || `${channels.toSorted()}` !== "heartbeat,ticker") return peer.send({ type: "error", message: "Failed" });
      for (const name of product_ids)
        peer.subscribe(name, {
          reply: { type: "subscriptions", channels: channels.map((channel: string) => ({ name: channel, product_ids: [name] })) },
          refusal: { type: "error", message: "Failed to subscribe", reason: `${name} is not a valid product` },
        });
    },
    beat(peer) {
      for (const product_id of peer.names) peer.send({ type: "heartbeat", sequence: 90, last_trade_id: 20, product_id });
    },
  },
  htx: {
    path: "/ws",
    isGzipped: true,
    nameOf: (pair) => `market.${lower(pair)}.bbo`,
    quote: (ch, bid, ask) => ({ ch, ts: 1, tick: { symbol: ch.split(".")[1], bid, bidSize: 1, ask, askSize: 1 } }),
    receive({ sub, id, pong }, peer) {
      if (pong === 1492420473027) peer.unanswered = 0;
      if (sub === undefined) return;
      const refusal = { id, status: "error", "err-code": "bad-request", "err-msg": "invalid symbol" };
      peer.subscribe(sub, { reply: { id, status: "ok", subbed: sub }, refusal });
    },
    beat: (peer) => (peer.unanswered++ > 10 ? peer.socket.close(1003) : peer.send({ ping: 1492420473027 })),
  },
  kraken: {
    path: "/v2",
    nameOf: (pair) => pair,
    quote: (symbol, bid, ask) => ({ channel: "ticker", type: "update", data: [{ symbol, bid, bid_qty: 1, ask, ask_qty: 1, last: ask }] }),
    receive({ method, params }, peer) {
      if (method !== "subscribe" || params.channel !== "ticker") return peer.send({ method, success: false, error: "Unsupported field" });
      for (const symbol of params.symbol)
        peer.subscribe(symbol, {
          reply: { method, result: { channel: "ticker", snapshot: true, symbol }, success: true },
          refusal: { error: `Currency pair not supported ${symbol}`, method, success: false, symbol },
        });
    },
    beat: (peer) => peer.names.length > 0 && peer.send({ channel: "heartbeat" }),
  },
  kucoin: {
    path: `/socket?token=${encodeURIComponent(TOKEN)}`,
    nameOf: (pair) => `/market/ticker:${dashed(pair)}`,
    quote: (topic, bid, ask) => ({ type: "message", topic, subject: "trade.ticker", data: { bestBid: `${bid}`, bestAsk: `${ask}` } }),
    receive({ id, type, topic }, peer) {
      // The connection is usable only after the welcome.
      if (peer.unanswered === 0) return;
      if (type === "ping") peer.send({ id, type: "pong" });
      if (type === "subscribe")
        peer.subscribe(topic, {
          reply: { id, type: "ack" },
          refusal: { id, type: "error", code: 404, data: `topic ${topic} is not found` },
        });
    },
    beat: (peer) => peer.unanswered++ === 0 && peer.send({ id: "hQvf8jkno", type: "welcome" }),
  },
  okx: {
    path: "/ws/v5/public",
    nameOf: dashed,
    quote: (instId, bid, ask) => ({
      arg: { channel: "tickers", instId },
      data: [{ instId, last: `${ask}`, bidPx: `${bid}`, askPx: `${ask}` }],
    }),
    receive(request, peer) {
      if (request === "ping") return peer.send("pong");
      if (request.op !== "subscribe") return peer.send({ event: "error", code: "60012", msg: "Invalid request" });
      for (const arg of request.args)
        peer.subscribe(arg.channel === "tickers" ? arg.instId : "", {
          reply: { event: "subscribe", arg },
          refusal: { event: "error", code: "60018", msg: `Wrong URL or channel:tickers,instId:${arg.instId} doesn't exist.` },
        });
    },
  },
};

/** `prices` has the middle of each listed pair; for Pyth, by the id. Bid and ask lie 1/1024 of it below and above. */
export async function openExchange(name: string, prices: Record<string, number>) {
  const protocol = PROTOCOLS[name];
  const peers = new Set<Peer>();
  let announcement: unknown;
  const state = { connections: 0, ageSeconds: 0, refusals: [] as { status: number; retryAfter?: string }[], requestedMs: [] as number[] };
  const quoteOf = (each: string): unknown => {
    const [, price] = Object.entries(prices).find(([pair]) => protocol?.nameOf(pair) === each) ?? [];
    return price && protocol?.quote(each, price - price / 1024, price + price / 1024);
  };
  const nextRefusal = () => state.requestedMs.push(performance.now()) && state.refusals.shift();

  function respond({ url = "", method, headers }: IncomingMessage, response: ServerResponse): unknown {
    const refusal = nextRefusal();
    if (refusal) return response.writeHead(refusal.status, refusal.retryAfter ? { "retry-after": refusal.retryAfter } : {}).end();
    if (name === "kucoin" && method === "POST" && url === "/api/v1/bullet-public")
      return response.end(
        JSON.stringify({ code: "200000", data: { token: TOKEN, instanceServers: [{ endpoint: `ws://${host}/socket` }] } }),
      );
    if (name !== "pyth") return response.writeHead(404).end();
    if (headers.authorization !== "Bearer key") return response.writeHead(401).end();
    const body = hermesResponse(new URL(url, `http://${host}`), prices, state.ageSeconds);
    return body === undefined ? response.writeHead(404).end("Price ids not found") : response.end(JSON.stringify(body));
  }

  const server = createServer(respond);
  const sockets = new WebSocketServer({ noServer: true });
  server.on("upgrade", (request: IncomingMessage, raw: Duplex, head) => {
    raw.on("error", () => undefined);
    const refusal = nextRefusal() || (request.url === protocol?.path ? undefined : { status: 404, retryAfter: "" });
    if (refusal || protocol === undefined)
      return void raw.end(`HTTP/1.1 ${refusal?.status} Refused\r\nRetry-After: ${refusal?.retryAfter ?? ""}\r\nContent-Length: 0\r\n\r\n`);
    sockets.handleUpgrade(request, raw, head, (socket) => {
      const peer = serve(socket, protocol, quoteOf);
      state.connections++;
      peers.add(peer);
      peer.send(announcement);
      socket.on("close", () => peers.delete(peer));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return Object.assign(state, {
    /** The entry for "presets". */
    settings: {
      url: `${name === "kucoin" || name === "pyth" ? "http" : "ws"}://${host}`,
      ...(name === "pyth" && { headers: { Authorization: "Bearer key" } }),
    },
    move(pair: string, price: number): void {
      prices[pair] = price;
      for (const peer of peers) for (const each of peer.names) if (each === protocol?.nameOf(pair)) peer.send(quoteOf(each));
    },
    /** Sends it now and on each new connection, until the next call. */
    announce(message: unknown): void {
      announcement = message;
      for (const peer of peers) peer.send(message);
    },
    disconnect(): void {
      for (const { socket } of peers) socket.close(1001);
    },
    close(): void {
      for (const { socket } of peers) socket.terminate();
      server.closeAllConnections();
      server.close();
    },
  });
}

function serve(socket: WebSocket, protocol: Protocol, quoteOf: (name: string) => unknown): Peer {
  const names: string[] = [];
  const receivedMs: number[] = [];
  const peer: Peer = {
    names,
    socket,
    unanswered: 0,
    send(message) {
      const text = typeof message === "string" ? message : JSON.stringify(message);
      if (message !== undefined) socket.send(protocol.isGzipped ? gzipSync(text) : text);
    },
    subscribe(name, { reply, refusal }) {
      const quote = quoteOf(name);
      if (quote !== undefined) names.push(name);
      for (const message of quote === undefined ? [refusal] : [reply, quote]) peer.send(message);
    },
  };
  const beating = setInterval(() => protocol.beat?.(peer), BEAT_MS);
  socket.on("error", () => undefined).on("close", () => clearInterval(beating));
  socket.on("pong", (payload) => {
    if (`${payload}` === "7") peer.unanswered = 0;
  });
  socket.on("message", (data) => {
    receivedMs.push(performance.now());
    if (receivedMs.filter((ms) => performance.now() - ms < 1_000).length > (protocol.messagesMax ?? Infinity)) socket.close(1008);
    else protocol.receive(`${data}`.startsWith("{") ? JSON.parse(`${data}`) : `${data}`, peer);
  });
  return peer;
}

function hermesResponse({ pathname, searchParams }: URL, prices: Readonly<Record<string, number>>, ageSeconds: number): unknown {
  const ids = searchParams.getAll("ids[]");
  const known = ids.filter((id) => id in prices);
  if (pathname !== "/v2/updates/price/latest") return undefined;
  if (known.length < ids.length && searchParams.get("ignore_invalid_price_ids") !== "true") return undefined;
  const publish_time = Math.floor(Date.now() / 1_000) - ageSeconds;
  const parsed = known.map((id) => ({ id, price: { price: `${Math.round((prices[id] ?? 0) * 1e8)}`, conf: "1", expo: -8, publish_time } }));
  return { binary: { encoding: "hex", data: [] }, parsed };
}
