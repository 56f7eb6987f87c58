/** A source that listens to JSON messages on a WebSocket (X89). X184: it subscribes, sends and answers pings, and unpacks gzip. */

import type { Buffer } from "node:buffer";
import { WebSocket } from "ws";
import { systemCodeOf } from "../../../../../command/failure.ts";
import { lookUpName } from "../../../../../command/names/resolver.ts";
import { type ConnectionPrices, createConnectionPrices, type Renewal } from "./connection_prices.ts";
import { download, type HttpOptions } from "./http_source.ts";
import { hasPath, type Path, parsePath, textOf, valueAt } from "./json_path.ts";
import { optionsIn } from "./option_board.ts";
import type { Failed, Source, SourceContext } from "./source.ts";
import { decodeBody, jsonOf, networkReasonOf, RESPONSE_BYTES_MAX, refusalOf, repeatWithBackoff, TOO_LARGE } from "./source.ts";

export interface WebSocketOptions extends Pick<HttpOptions, "url" | "headers" | "optionPaths">, Renewal {
  /** Gets a POST with the headers before each connection. Its response fills the placeholders of `url`. */
  readonly tokenFrom: string | undefined;
  /** Sent on each new connection, `subscribeMs` apart, and only after a message with the path `welcome` if there is one. */
  readonly messages: readonly string[];
  readonly subscribeMs: number;
  readonly welcome: Path | undefined;
  readonly ping: { readonly message: string; readonly everyMs: number } | undefined;
  /** Answers a message with the path `to`. */
  readonly pong: { readonly to: Path; readonly messageOf: (value: unknown) => string } | undefined;
  readonly error: Path | undefined;
  /** A message with one of these paths withdraws the source's prices, and ends the connection. */
  readonly maintenance: readonly Path[];
  /** The code of any other notice, which is only logged. */
  readonly notice: Path | undefined;
  /** A preset's pairs by the exchange's name for them in lower case, to say which one an error is about. */
  readonly pairs: ReadonlyMap<string, string>;
}

/** A path in braces, in the address of a source with `tokenFrom`. */
export const PLACEHOLDER = /\{([^{}]*)\}/g;

interface Connection {
  readonly prices: ConnectionPrices;
  send(message: string): void;
  /** Does nothing the second time. */
  subscribe(): void;
  /** Restarts the wait for a price. */
  notePrice(): void;
  end(failed: Failed): void;
}

export const webSocketSource =
  (options: WebSocketOptions): Source =>
  (context) =>
    repeatWithBackoff(context, {
      everyMs: 0,
      async attempt() {
        if (options.tokenFrom === undefined) return listen(options, context);
        const url = await fetchAddress(options, options.tokenFrom, context);
        if (typeof url !== "string") return url;
        // The response may choose the host, so the headers do not go there.
        return context.signal.aborted ? undefined : listen({ ...options, url, headers: {} }, context);
      },
    });

async function fetchAddress({ url, headers }: WebSocketOptions, tokenFrom: string, context: SourceContext): Promise<string | Failed> {
  const downloaded = await download({ url: tokenFrom, headers, body: "" }, context);
  if ("reason" in downloaded) return downloaded;
  let isComplete = true;
  const filled = url.replace(PLACEHOLDER, (_, path: string, offset: number) => {
    const text = textOf(valueAt(downloaded.json, parsePath(path) ?? []))?.toWellFormed();
    isComplete &&= text !== undefined;
    return offset === 0 ? (text ?? "") : encodeURIComponent(text ?? "");
  });
  const address = URL.parse(filled);
  const protocols = tokenFrom.startsWith("https:") ? ["wss:"] : ["ws:", "wss:"];
  if (!isComplete || address === null || !protocols.includes(address.protocol) || `${address.username}${address.password}` !== "")
    return { reason: "sent no usable token or address for its WebSocket" };
  address.hash = "";
  return address.href;
}

function listen(options: WebSocketOptions, context: SourceContext): Promise<Failed> {
  const { url, headers, messages, subscribeMs, ping } = options;
  const { signal, times } = context;
  const { promise, resolve } = Promise.withResolvers<Failed>();
  const socket = new WebSocket(url, {
    headers,
    lookup: lookUpName,
    maxPayload: RESPONSE_BYTES_MAX,
    followRedirects: false,
    perMessageDeflate: false,
  });
  const prices = createConnectionPrices(options);
  const timers: ReturnType<typeof setTimeout>[] = [];
  const startMs = performance.now();
  let pricedMs = startMs;
  let isSubscribed = false;
  let timer = setTimeout(() => end({ reason: `did not respond within ${times.deadlineMs} ms` }), times.deadlineMs);
  const stop = (): void => end({ reason: "stopped" });

  function end(failed: Failed): void {
    for (const each of [timer, ...timers]) clearTimeout(each);
    signal.removeEventListener("abort", stop);
    // A server that closes after each price must not be dialled without a growing pause.
    resolve({ ...failed, hasWorked: pricedMs - startMs >= times.silenceMs });
    socket.removeAllListeners("message").terminate();
  }

  function awaitPrice(): void {
    clearTimeout(timer);
    timer = setTimeout(() => end({ reason: `sent no price for ${times.silenceMs} ms` }), times.silenceMs);
  }

  function notePrice(): void {
    pricedMs = performance.now();
    awaitPrice();
  }

  function send(message: string): void {
    if (socket.bufferedAmount > RESPONSE_BYTES_MAX) end({ reason: "does not read what it is sent" });
    else socket.send(message);
  }

  function subscribe(): void {
    if (isSubscribed) return;
    isSubscribed = true;
    for (const [at, message] of messages.entries()) timers.push(setTimeout(() => send(message), at * subscribeMs));
    if (ping !== undefined) timers.push(setInterval(() => send(ping.message), ping.everyMs));
    timers.push(setInterval(() => noteMissing(prices, context), times.silenceMs));
  }

  signal.addEventListener("abort", stop);
  socket.on("open", () => {
    awaitPrice();
    if (options.welcome === undefined) subscribe();
  });
  const connection = { prices, send, subscribe, notePrice, end };
  socket.on("message", (data: Buffer, isBinary) => receive({ data, isBinary }, connection, options, context));
  socket.on("unexpected-response", (_, { statusCode = 0, headers }) => end(refusalOf(statusCode, headers["retry-after"])));
  socket.on("error", (error) =>
    end({ reason: systemCodeOf(error) === "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH" ? TOO_LARGE : networkReasonOf(error) }),
  );
  socket.on("close", (code) => end({ reason: `closed the connection (code ${code})` }));
  return promise;
}

/** Some exchanges accept a subscription to a pair that they do not list, and then send nothing. */
function noteMissing(prices: ConnectionPrices, { onFailure }: SourceContext): void {
  const missing = prices.missing();
  if (missing.length > 0) onFailure({ reason: `has sent no price for ${missing.join(", ")}; does it list the pair?` });
}

function receive(
  { data, isBinary }: { readonly data: Buffer; readonly isBinary: boolean },
  connection: Connection,
  { welcome, pong, error, maintenance, notice, pairs, optionPaths }: WebSocketOptions,
  { onPrice, onOptions, onMaintenance, onFailure }: SourceContext,
): void {
  const text = decodeBody(data);
  if (typeof text !== "string") {
    connection.end(text);
    return;
  }
  const json = jsonOf(text);
  if (json === undefined && isBinary && /[\0\uFFFD]/.test(text))
    onFailure({ reason: "sent a binary message that is neither JSON nor gzip" });
  // Plain text, such as "pong", is a value that `[$=pong]` finds.
  const message = json ?? text;
  if (maintenance.some((path) => hasPath(message, path))) {
    onMaintenance();
    connection.end({ reason: "has announced maintenance" });
    return;
  }
  if (notice !== undefined && hasPath(message, notice)) {
    // X89: of a response, only a short number may be logged.
    const code = textOf(valueAt(message, notice))?.match(/^\d{1,6}$/)?.[0];
    onFailure({ reason: `has sent a notice${code === undefined ? "" : ` with the code ${code}`}; see the exchange's announcements` });
  }
  if (hasPath(message, welcome)) connection.subscribe();
  if (hasPath(message, error)) {
    const named = (text.toLowerCase().match(/[a-z\d/-]+/g) ?? []).find((word) => pairs.has(word));
    onFailure({
      reason: named === undefined ? "refused a request" : `refused the subscription to ${pairs.get(named)}; does it list the pair?`,
    });
    return;
  }
  const atMs = performance.now();
  const observed = connection.prices.read(message, atMs);
  const quotes = optionsIn(json, optionPaths);
  if (observed.length + quotes.length > 0) connection.notePrice();
  for (const each of observed) onPrice(each);
  if (quotes.length > 0) onOptions({ quotes, atMs });
  if (pong !== undefined && hasPath(message, pong.to)) connection.send(pong.messageOf(valueAt(message, pong.to)));
}
