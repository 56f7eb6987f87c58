/** Two ways in which events of a node arrive: a WebSocket, and the body of an answer. Each ends when it is lost, silent for long, or aborted. Never throws. */

import { type Fetch, malformed, type RpcFailure, readAnswer, refusalOf } from "./http.ts";
import { type JsonObject, objectOf } from "./json.ts";
import type { Target } from "./node_address.ts";

export interface EventConnection {
  /** As the node tells them, with their `type`. */
  readonly events: AsyncIterable<JsonObject>;
  /** Known at the end: did anything ever come? */
  hasWorked(): boolean;
  /** Known at the end: why the node did not let it begin. */
  refusal(): RpcFailure | undefined;
}

/** A node says something every 15 s. */
const SILENCE_MS_MAX = 45_000;
/** A socket cannot be told to wait: beyond so many events that nobody has taken it is closed, and begun again when they are. */
const WAITING_MAX = 50_000;
/** The longest piece of text without an end of an event: one block. */
const CHARACTERS_MAX = 16 * 1024 * 1024;

export function openSocket(Socket: typeof WebSocket, url: string, signal: AbortSignal | undefined): EventConnection {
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
    socket.onmessage = ({ data }) => {
      hasWorked = true;
      clearTimeout(silence);
      silence = setTimeout(end, SILENCE_MS_MAX);
      waiting.push(...eventsIn(String(data)));
      if (waiting.length > WAITING_MAX) end();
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

/** Undefined: the runtime refuses the address, as a page over HTTPS refuses `ws:`. */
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
      // Lost, or ended by us: the caller comes again if it wants to.
    } finally {
      clearTimeout(silence);
      signal?.removeEventListener("abort", end);
      end();
    }
  }
  return { events: read(), hasWorked: () => hasWorked, refusal: () => refusal };
}

/** Undefined: events follow. A page or a document with status 200 is what an address gives that is not that of a node. */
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

/** One event as a stream has it. An id alone says how far the node is. */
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
