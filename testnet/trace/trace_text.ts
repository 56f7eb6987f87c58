/** Converts a trace event to one line of JSON and back without loss. Bytes and bigints have their own encoding. */

import { Buffer } from "node:buffer";
import type { TraceEvent } from "../../chaos/trace/events.ts";

/** Without its line feed. The type comes first, since a reader selects lines by their beginning. */
export function eventToText({ type, ...rest }: TraceEvent): string {
  return JSON.stringify({ type, ...rest }, function replace(this: Readonly<Record<string, unknown>>, key, shown: unknown) {
    // Reads the original value, since a Buffer's `toJSON` has already turned it into a list of numbers.
    const value = this[key];
    if (value instanceof Uint8Array) return { $bytes: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64") };
    return typeof value === "bigint" ? { $number: value.toString() } : shown;
  });
}

/** Reads the output of `eventToText`. Throws SyntaxError for invalid JSON. */
export function eventFromText(text: string): TraceEvent {
  return revived(JSON.parse(text)) as TraceEvent;
}

/** Changes `value` in place. A reviver would make `JSON.parse` several times slower. */
function revived(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  // A copy, since a checker that keeps a small Buffer would keep its whole pool of 64 KiB.
  if ("$bytes" in value) return new Uint8Array(Buffer.from(value.$bytes as string, "base64"));
  if ("$number" in value) return BigInt(value.$number as string);
  const fields = value as Record<string, unknown>;
  for (const key of Object.keys(fields)) fields[key] = revived(fields[key]);
  return value;
}
