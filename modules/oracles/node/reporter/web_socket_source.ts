/** A source that listens to JSON messages on a WebSocket (X89). Messages without a price, such as heartbeats, are skipped. */

import type { Buffer } from "node:buffer";
import { WebSocket } from "ws";
import { systemCodeOf } from "../../../../node/command/failure.ts";
import type { HttpOptions } from "./http_source.ts";
import { priceAt } from "./json_path.ts";
import { optionsIn } from "./option_board.ts";
import type { Failed, Source, SourceContext } from "./source.ts";
import { jsonOf, networkReasonOf, RESPONSE_BYTES_MAX, repeatWithBackoff, statusReasonOf, TOO_LARGE } from "./source.ts";

export interface WebSocketOptions extends Omit<HttpOptions, "everyMs"> {
  /** Sent on each new connection. */
  readonly messages: readonly string[];
}

export const webSocketSource =
  (options: WebSocketOptions): Source =>
  (context) =>
    repeatWithBackoff(context, { everyMs: 0, attempt: () => listen(options, context) });

function listen(
  { url, headers, paths, optionPaths, messages }: WebSocketOptions,
  { signal, times, onPrice, onOptions }: SourceContext,
): Promise<Failed> {
  const { promise, resolve } = Promise.withResolvers<Failed>();
  const socket = new WebSocket(url, { headers, maxPayload: RESPONSE_BYTES_MAX, followRedirects: false, perMessageDeflate: false });
  const startMs = performance.now();
  let pricedMs = startMs;
  let timer = setTimeout(() => end({ reason: `did not respond within ${times.deadlineMs} ms` }), times.deadlineMs);
  const stop = (): void => end({ reason: "stopped" });

  function end(failed: Failed): void {
    clearTimeout(timer);
    signal.removeEventListener("abort", stop);
    // A server that closes after each price must not be dialled without a growing pause.
    resolve({ ...failed, hasWorked: pricedMs - startMs >= times.silenceMs });
    socket.removeAllListeners("message").terminate();
  }

  function awaitPrice(): void {
    clearTimeout(timer);
    timer = setTimeout(() => end({ reason: `sent no price for ${times.silenceMs} ms` }), times.silenceMs);
  }

  signal.addEventListener("abort", stop);
  socket.on("open", () => {
    awaitPrice();
    for (const message of messages) socket.send(message);
  });
  socket.on("message", (data: Buffer) => {
    const json = jsonOf(data);
    for (const [symbol, path] of paths) {
      const price = priceAt(json, path);
      if (price === undefined) continue;
      pricedMs = performance.now();
      awaitPrice();
      onPrice({ symbol, price, atMs: pricedMs });
    }
    const quotes = optionsIn(json, optionPaths);
    if (quotes.length === 0) return;
    pricedMs = performance.now();
    awaitPrice();
    onOptions({ quotes, atMs: pricedMs });
  });
  socket.on("unexpected-response", (_, { statusCode = 0, headers }) =>
    end({ reason: statusReasonOf(statusCode), retryAfter: headers["retry-after"] }),
  );
  socket.on("error", (error) =>
    end({ reason: systemCodeOf(error) === "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH" ? TOO_LARGE : networkReasonOf(error) }),
  );
  socket.on("close", (code) => end({ reason: `closed the connection (code ${code})` }));
  return promise;
}
