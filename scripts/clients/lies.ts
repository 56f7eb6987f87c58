/** The lies of CT10's node: one false field in a response of JSON. */

import type { Stream } from "../../chaos/trace/streams.ts";
import { TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";

interface Field {
  /** The route and the path. The entries of a list share a name. */
  readonly name: string;
  readonly holder: Record<string, unknown>;
  readonly key: string;
}

/** It lies once in each field, and in one field of a response. So the early responses of a call become true, and the later ones are
 *  reached. */
export class Liar {
  /** The names of the fields that any response has had. */
  readonly seen = new Set<string>();
  readonly falsified = new Set<string>();
  readonly #random: Stream;

  constructor(random: Stream) {
    this.#random = random;
  }

  /** Changes `json` in place, and says how. Undefined if each of its fields has had its lie. */
  lieIn(url: string, json: unknown): string | undefined {
    const route = new URL(url).pathname.replace(/\b[0-9a-f]{64}\b|\b\d+\b/g, "*");
    const fields = fieldsOf(json, `${route} `).filter(({ name }) => !this.falsified.has(name));
    if (fields.length === 0) return undefined;
    for (const { name } of fields) this.seen.add(name);
    const { name, holder, key } = this.#random.pick(fields);
    this.falsified.add(name);
    holder[key] = this.#random.pick(falseValuesOf(holder[key], key));
    return `${name} is ${JSON.stringify(holder[key])?.slice(0, 40)}`;
  }
}

function fieldsOf(value: unknown, path: string): readonly Field[] {
  if (typeof value !== "object" || value === null) return [];
  const holder = value as Record<string, unknown>;
  return Object.keys(holder).flatMap((key) => {
    const name = Array.isArray(value) ? `${path}[]` : `${path}.${key}`;
    return [{ name, holder, key }, ...fieldsOf(holder[key], name)];
  });
}

/** They keep the field's type where it has one, since a client refuses a malformed response as a whole. */
function falseValuesOf(value: unknown, key: string): readonly unknown[] {
  if (typeof value === "number" && key === "code") return Object.values(TRANSACTION_CODES);
  if (typeof value === "number") return [0, Math.max(0, value - 1), value + 1, value + 1_000].filter((each) => each !== value);
  if (typeof value === "boolean") return [!value];
  if (typeof value !== "string") return Array.isArray(value) && value.length > 0 ? [[], value.slice(0, -1)] : [null, undefined];
  if (/^\d{1,30}$/.test(value)) return ["0", `${value}000`, `1${value}`].filter((each) => each !== value);
  return [value.slice(0, -1) + (value.endsWith("0") ? "1" : "0")];
}

/** The same response with a changed body. A stream stays as it is. */
export async function rewritten(response: Response, change: (json: Record<string, unknown>) => void): Promise<Response> {
  if (response.headers.get("content-type")?.includes("json") !== true) return response;
  const json = (await response.json()) as Record<string, unknown>;
  change(json);
  const headers = new Headers(response.headers);
  headers.delete("content-length");
  return new Response(JSON.stringify(json), { status: response.status, headers });
}
