/** The lies of CT10's node: one false field in a response, in an event, or in a record of an order link. */

import { Buffer } from "node:buffer";
import type { Stream } from "../../../chaos/trace/streams.ts";
import { HEIGHT_BYTES, HELLO, NUMBER_BYTES, ORDER_EVENT, PARTY, RECORD_TYPES, RESULT, recordsIn } from "../../../types/rpc/order_link.ts";
import { TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import type { Frame } from "./runtime/wire.ts";

type Json = Record<string, unknown>;

/** May change `json` in place. `kind` names what it is, such as a route. */
export type Change = (kind: string, json: Json) => void;

/** Where a field lies in the messages of one kind. The entries of a list share a place. */
interface Place {
  /** The kind and the path. */
  readonly name: string;
  readonly inner: Map<string, Place>;
  hasHadLie: boolean;
}

interface Field {
  readonly place: Place;
  readonly holder: Json;
  readonly key: string;
}

const FALSE_STATUSES = [404, 422, 429, 500];

/** It lies once in each field, and in one field of a message. So the early responses of a call become true, and the later ones are
 *  reached. */
export class Liar {
  count = 0;
  /** The fields that have had no lie yet, each with the last message that had it. */
  readonly left = new Map<string, { readonly kind: string; readonly text: string }>();
  readonly #kinds = new Map<string, Place>();
  readonly #random: Stream;

  constructor(random: Stream) {
    this.#random = random;
  }

  /** Notes the fields of a message that stays true. */
  readonly note: Change = (kind, json) => void this.#noteFields(kind, json);

  /** Changes `json` in place, and says how. Undefined if each field of its kind has had its lie. */
  lieIn(kind: string, json: Json): string | undefined {
    if (this.#noteFields(kind, json).length === 0) {
      // Some fields come only in rare states of the node, so it repeats a message of that time.
      const earlier = [...this.left.values()].find((each) => each.kind === kind);
      if (earlier === undefined) return undefined;
      for (const key of Object.keys(json)) delete json[key];
      Object.assign(json, JSON.parse(earlier.text));
    }
    const { place, holder, key } = this.#random.pick(this.#fieldsLeftIn(kind, json));
    this.left.delete(place.name);
    place.hasHadLie = true;
    this.count++;
    holder[key] = this.#random.pick(falseValuesOf(holder[key], key));
    return `${place.name} is ${JSON.stringify(holder[key])?.slice(0, 40)}`;
  }

  #noteFields(kind: string, json: Json): readonly Field[] {
    const fields = this.#fieldsLeftIn(kind, json);
    const text = fields.length === 0 ? "" : JSON.stringify(json);
    for (const { place } of fields) this.left.set(place.name, { kind, text });
    return fields;
  }

  #fieldsLeftIn(kind: string, json: Json): readonly Field[] {
    const fields: Field[] = [];
    const root = this.#kinds.getOrInsertComputed(kind, () => newPlace(`${kind} `));
    collectFieldsLeft(json, root, fields);
    return fields;
  }
}

const newPlace = (name: string): Place => ({ name, inner: new Map(), hasHadLie: false });

/** It runs on every message, and nearly all fields have had their lie. So it makes nothing for those. */
function collectFieldsLeft(value: unknown, outer: Place, fields: Field[]): void {
  if (typeof value !== "object" || value === null) return;
  const holder = value as Json;
  for (const key of Object.keys(holder)) {
    if (holder[key] === undefined) continue;
    const step = Array.isArray(value) ? "[]" : key;
    const place = outer.inner.get(step) ?? outer.inner.getOrInsert(step, newPlace(outer.name + (Array.isArray(value) ? step : `.${step}`)));
    if (!place.hasHadLie) fields.push({ place, holder, key });
    collectFieldsLeft(holder[key], place, fields);
  }
}

/** They keep the field's type where it has one, since a client refuses a malformed response as a whole. */
function falseValuesOf(value: unknown, key: string): readonly unknown[] {
  if (key === "httpStatus") return FALSE_STATUSES.filter((each) => each !== value);
  if (typeof value === "number" && key === "code") return Object.values(TRANSACTION_CODES).filter((each) => each !== value);
  if (typeof value === "number") return [0, Math.max(0, value - 1), value + 1, value + 1_000].filter((each) => each !== value);
  if (typeof value === "boolean") return [!value];
  if (value === null) return [undefined, 0];
  if (typeof value !== "string") return Array.isArray(value) && value.length > 0 ? [[], value.slice(0, -1)] : [null, undefined];
  if (/^\d{1,30}$/.test(value)) return ["0", `${value}000`, `1${value}`].filter((each) => each !== value);
  return [value.slice(0, -1) + (value.endsWith("0") ? "1" : "0")];
}

const routeOf = (url: string): string => new URL(url).pathname.replace(/\b[0-9a-f]{64}\b|\b\d+\b/g, "*");

/** `change` gets the status, headers and body together, and then each event of a stream. */
export async function rewritten(url: string, response: Response, change: Change): Promise<Response> {
  const type = response.headers.get("content-type") ?? "";
  const { "content-length": _, ...headers } = Object.fromEntries(response.headers);
  const json = { httpStatus: response.status, headers, body: type.includes("json") ? await response.json() : undefined };
  change(routeOf(url), json);
  const head = { status: json.httpStatus, headers: Object.entries(json.headers ?? {}) };
  if (type.includes("json") || json.body !== undefined) return new Response(JSON.stringify(json.body), head);
  return new Response(type.includes("event-stream") ? response.body?.pipeThrough(rewritingEvents(change)) : response.body, head);
}

function rewritingEvents(change: Change): TransformStream<Uint8Array, Uint8Array> {
  let rest = "";
  function rewrite(part: string): string {
    const lines = part.split("\n").flatMap((line) => (/^\w+: /.test(line) ? [line.split(/: (.*)/, 2)] : []));
    const json: Json = Object.fromEntries(lines.map(([key, text = ""]) => [key, key === "data" ? JSON.parse(text) : text]));
    change("a stream's event", json);
    return Object.entries(json).reduce((all, [key, value]) => `${all}${key}: ${key === "data" ? JSON.stringify(value) : value}\n`, "");
  }
  return new TransformStream({
    transform(bytes, controller) {
      const parts = `${rest}${Buffer.from(bytes)}`.split("\n\n");
      rest = parts.pop() ?? "";
      for (const part of parts) controller.enqueue(Buffer.from(`${rewrite(part)}\n`));
    },
  });
}

/** A socket of events has lists of JSON, and an order link has records. */
export function rewrittenFrame(frame: Frame, change: Change): Frame {
  if (typeof frame === "string") {
    const events = JSON.parse(frame) as Json[];
    for (const event of events) change("a socket's event", event);
    return JSON.stringify(events);
  }
  const records = recordsIn(new DataView(frame), frame.byteLength) ?? [];
  const parts = records.flatMap(({ type, start, end }) => {
    const body = rewrittenRecord(type, Buffer.from(frame.slice(start, end)), change);
    return [Buffer.of(type, body.length, body.length >> 8, body.length >> 16), body];
  });
  return new Uint8Array(Buffer.concat(parts)).buffer;
}

/** The offsets of a record's fields, and of the JSON after them. node/orders/MESSAGES.md has them. */
function layoutOf(name: string, body: Buffer): { readonly offsets: Readonly<Record<string, number>>; readonly jsonAt?: number } {
  const { bytes: _, ...hello } = HELLO;
  const { event, parties, ...place } = ORDER_EVENT;
  if (name === "hello") return { offsets: hello };
  if (name === "height" || name === "prices") return { offsets: { height: 0 }, jsonAt: HEIGHT_BYTES };
  if (name === "trigger") return { offsets: {}, jsonAt: 0 };
  if (name === "result")
    return { offsets: { number: 0, ...RESULT }, jsonAt: RESULT.operationCodes + body.readUInt16LE(RESULT.operationCount) };
  if (name !== "event") return { offsets: { number: 0 }, jsonAt: NUMBER_BYTES };
  const inner = [0, 1, 2, 4, 8, 12, 24, 32, 40, 48, 56, 60].map((at) => [`byte${at}`, event + at]);
  return { offsets: { ...place, ...Object.fromEntries(inner), owner: parties + PARTY.owner, subaccount: parties + PARTY.number } };
}

/** A lie changes the lowest four bytes of a field. */
function rewrittenRecord(type: number, body: Buffer, change: Change): Buffer {
  const [name = ""] = Object.entries(RECORD_TYPES).find(([, each]) => each === type) ?? [];
  const { offsets, jsonAt = body.length } = layoutOf(name, body);
  const fields = Object.entries(offsets)
    .map(([key, at], index, all) => ({ key, at, length: Math.min(4, (all[index + 1]?.[1] ?? jsonAt) - at) }))
    .filter(({ length }) => length > 0);
  const json: Json = Object.fromEntries(fields.map(({ key, at, length }) => [key, body.readUIntLE(at, length)]));
  if (jsonAt < body.length) json.json = JSON.parse(body.toString("utf8", jsonAt));
  change(`a link's ${name}`, json);
  for (const { key, at, length } of fields) body.writeUIntLE(Number(json[key] ?? 0) % 256 ** length, at, length);
  return Buffer.concat([body.subarray(0, jsonAt), Buffer.from(JSON.stringify(json.json) ?? "")]);
}
