/** CH8: a link over the runtime's WebSocket. Each request has an `id`, which its response repeats. */

import { objectOf } from "../../../../client/json.ts";
import { openWebSocket } from "../../../../client/loopback.ts";
import { inputError, show } from "../../../../client/modules/errors.ts";
import { MESSAGE_BYTES_MAX } from "../wire/messages.ts";
import type { ChannelLink } from "./ports.ts";
import { parseJson } from "./records.ts";

/** A connection that has answered nothing for so long is replaced. */
const SILENCE_MS_MAX = 10_000;

interface Connection {
  readonly socket: WebSocket;
  readonly waiting: Map<unknown, { readonly text: string; readonly end: (response: unknown) => void }>;
  silentSinceMs: number | undefined;
}

/** Throws ClientError "badInput". */
export function socketUrlOf(given: string, name: string): string {
  const url = typeof given === "string" && URL.canParse(given) ? new URL(given) : undefined;
  if ((url?.protocol === "ws:" || url?.protocol === "wss:") && url.hash === "") return url.href;
  throw inputError(`The address of the ${name} must be like ws://127.0.0.1:7300 or wss://example.com, not ${show(given)}.`);
}

export function createSocketLink(url: string): ChannelLink {
  let [current, lastId] = [undefined as Connection | undefined, 0];

  function drop(connection: Connection | undefined): void {
    if (connection === undefined || connection !== current) return;
    current = undefined;
    for (const { end } of connection.waiting.values()) end(undefined);
    connection.socket.close();
  }

  function connect(): Connection {
    const connection: Connection = { socket: openWebSocket(url), waiting: new Map(), silentSinceMs: undefined };
    const { socket, waiting } = connection;
    socket.onopen = () => {
      for (const { text } of waiting.values()) socket.send(text);
    };
    socket.onmessage = ({ data }) => {
      if (typeof data !== "string" || data.length > MESSAGE_BYTES_MAX) return drop(connection);
      connection.silentSinceMs = undefined;
      const json = objectOf(parseJson(data));
      waiting.get(json?.id)?.end(json);
    };
    socket.onclose = () => drop(connection);
    socket.onerror = () => drop(connection);
    return connection;
  }

  return {
    request: (message, deadlineMs) =>
      new Promise((resolve) => {
        current ??= connect();
        const [connection, id] = [current, ++lastId];
        const end = (response: unknown): void => {
          clearTimeout(timer);
          connection.waiting.delete(id);
          resolve(response);
        };
        const timer = setTimeout(() => {
          end(undefined);
          if (Date.now() - (connection.silentSinceMs ?? Date.now()) >= SILENCE_MS_MAX) drop(connection);
        }, deadlineMs);
        const text = JSON.stringify({ id, ...objectOf(message) });
        connection.waiting.set(id, { text, end });
        connection.silentSinceMs ??= Date.now();
        if (connection.socket.readyState === WebSocket.OPEN) connection.socket.send(text);
      }),
    close: () => drop(current),
  };
}
