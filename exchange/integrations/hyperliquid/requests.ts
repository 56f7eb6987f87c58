/** How a request is parsed by its `type`, and how it is refused (HG10). */

import { z } from "zod";

/** The client gets the message. */
export class Refused extends Error {}

/** HG18: 2 for a request under the path `/v2`. */
export type ApiVersion = 1 | 2;

export const LIMITS = {
  /** Of an HTTP body, and of a message on a socket. */
  requestBytes: 2 ** 20,
  /** Orders, changes or cancels in one action. */
  batch: 1_000,
  connections: 512,
  /** Under way, over HTTP and sockets together. They count apart, so that reads never keep a cancel out. */
  actions: 2_048,
  reads: 128,
  sockets: 16,
  /** Of one socket. */
  subscriptions: 256,
  subscriptionFields: 16,
  loggedRefusals: 16,
  /** Of a refused message that its error repeats. */
  repeatedCharacters: 4_096,
  unsentBytes: 4 * 2 ** 20,
  liveOrders: 4_096,
  keptOrders: 100_000,
  keptNonces: 1_024,
} as const;

export const whole = z.int().nonnegative();
export const address = z.string().regex(/^0x[\da-f]{40}$/i, "expected an address");
export const cloid = z.string().regex(/^0x[\da-f]{32}$/i, "expected 0x and 32 hex digits");
/** The gateway has only the first dex, whose name is empty. */
export const dex = z.literal("", "this gateway has no further dex").nullish();

const typed = z.looseObject({ type: z.string().max(64) });

/** Throws Refused. */
export function parse<Schema extends z.ZodType>(schema: Schema, json: unknown, what: string): z.output<Schema> {
  const parsed = schema.safeParse(json);
  if (parsed.success) return parsed.data;
  const { path = [], message } = parsed.error.issues[0] ?? {};
  throw new Refused(`Invalid ${what}: ${[path.join("."), message?.slice(0, 200)].filter(Boolean).join(": ")}`);
}

/** The entry of the request's type. Throws Refused, with that name, if there is none. */
export function entryOf<Entry>(table: Readonly<Record<string, Entry>>, json: unknown, kind: string): Entry {
  const { type } = parse(typed, json, kind);
  if (Object.hasOwn(table, type)) return table[type] as Entry;
  throw new Refused(`The ${kind} ${type} is not supported by this Sealstone gateway. It supports ${Object.keys(table).join(", ")}.`);
}

/** Throws Refused. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new Refused("The text is no valid JSON.");
  }
}
