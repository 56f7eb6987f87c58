/** The two transports for a node's events: WebSocket and server-sent events. A connection ends when it is lost, stays silent for too long
 *  or is aborted. Never throws. */

import { type Fetch, malformed, type RpcFailure, readAnswer, refusalOf } from "./http.ts";
import { type JsonObject, objectOf } from "./json.ts";
import type { Target } from "./node_address.ts";

export interface EventConnection {
  /** The events as the node sends them, with their `type`. */
  readonly events: AsyncIterable<JsonObject>;
  /** Whether anything was received. Valid after the connection has ended. */
  hasWorked(): boolean;
  /** Why the node refused the connection. Valid after the connection has ended. */
  refusal(): RpcFailure | undefined;
}

/** A node sends something at least every 15 s. */
const SILENCE_MS_MAX = 45_000;
/** A WebSocket has no backpressure. Above this many unconsumed events it is closed, and it reconnects once they are consumed. */
const WAITING_MAX = 50_000;
/** The limit on the text of one event, which must hold a block. */
const CHARACTERS_MAX = 16 * 1024 * 1024;

/** `read` gives the events of a message, or undefined to end the connection. */
export function openSocket(
  Socket: typeof WebSocket,
  url: string,
  signal: AbortSignal | undefined,
  read = (data: unknown): readonly JsonObject[] | undefined => eventsIn(String(data)),
): EventConnection {
  let hasWorked = false;
  async function* listen(): AsyncGenerator<JsonObject> {
    let waiting: JsonObject[] = [];
    let isOpen = true;
    let update = Promise.withResolvers<void>();
    const socket = connect(Socket, url);
    if (socket === undefined) return;
    const end = (): void => {
      isOpen = false;
      update.resolve();
      socket.close();
    };
    let silence = setTimeout(end, SILENCE_MS_MAX);
    socket.binaryType = "arraybuffer";
    socket.onmessage = ({ data }) => {
      if (!isOpen) return;
      hasWorked = true;
      clearTimeout(silence);
      silence = setTimeout(end, SILENCE_MS_MAX);
      const events = read(data);
      for (const event of events ?? []) waiting.push(event);
      if (events === undefined || waiting.length > WAITING_MAX) end();
      else update.resolve();
    };
    socket.onclose = end;
    socket.onerror = end;
    signal?.addEventListener("abort", end, { once: true });
    try {
      while (isOpen || waiting.length > 0) {
        const taken = waiting;
        waiting = [];
        yield* taken;
        if (waiting.length > 0 || !isOpen) continue;
        await update.promise;
        update = Promise.withResolvers();
      }
    } finally {
      clearTimeout(silence);
      signal?.removeEventListener("abort", end);
      end();
    }
  }
  return { events: listen(), hasWorked: () => hasWorked, refusal: () => undefined };
}

/** Undefined if the runtime refuses the URL, as a page over HTTPS refuses `ws:`. */
function connect(Socket: typeof WebSocket, url: string): WebSocket | undefined {
  try {
    return new Socket(url.replace(/^http/i, "ws"));
  } catch {
    return undefined;
  }
}

export function openStream(fetchLike: Fetch, target: Target, signal: AbortSignal | undefined): EventConnection {
  let hasWorked = false;
  let refusal: RpcFailure | undefined;
  async function* read(): AsyncGenerator<JsonObject> {
    const ending = new AbortController();
    const end = (): void => ending.abort();
    let silence = setTimeout(end, SILENCE_MS_MAX);
    signal?.addEventListener("abort", end, { once: true });
    try {
      const headers = { ...target.headers, accept: "text/event-stream" };
      const response = await fetchLike(target.url, { method: "GET", headers, signal: ending.signal, redirect: "manual" });
      refusal = await refusalIn(response);
      if (refusal !== undefined) return;
      const decoder = new TextDecoder();
      let text = "";
      for await (const bytes of response.body ?? []) {
        hasWorked = true;
        clearTimeout(silence);
        silence = setTimeout(end, SILENCE_MS_MAX);
        const parts = `${text}${decoder.decode(bytes, { stream: true })}`.split("\n\n");
        text = parts.pop() ?? "";
        if (text.length > CHARACTERS_MAX) return;
        for (const part of parts) yield* eventIn(part);
      }
    } catch {
      // The connection was lost or closed by us. The caller decides whether to reconnect.
    } finally {
      clearTimeout(silence);
      signal?.removeEventListener("abort", end);
      end();
    }
  }
  return { events: read(), hasWorked: () => hasWorked, refusal: () => refusal };
}

/** Undefined if the response is an event stream. Any other document with status 200 means that the address is not a node's. */
async function refusalIn(response: Response): Promise<RpcFailure | undefined> {
  if (response.ok)
    return /html|json/.test(response.headers.get("content-type") ?? "")
      ? malformed("the answer is no stream of events").failure
      : undefined;
  const answer = await readAnswer(response);
  return answer.ok ? refusalOf(answer.value) : answer.failure;
}

function eventsIn(text: string): readonly JsonObject[] {
  const list = parse(text);
  return Array.isArray(list) ? list.map(objectOf).filter((item) => item !== undefined) : [];
}

/** Parses one server-sent event. An id without data reports the node's progress. */
function eventIn(part: string): readonly JsonObject[] {
  const fields = new Map(part.split("\n").map((line) => [line.slice(0, line.indexOf(": ")), line.slice(line.indexOf(": ") + 2)]));
  const [type, data, id] = [fields.get("event"), fields.get("data"), fields.get("id")];
  if (data === undefined) return id === undefined ? [] : [{ type: "upTo", height: Number(id) }];
  const value = objectOf(parse(data));
  return value === undefined ? [] : [{ ...value, type }];
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}
