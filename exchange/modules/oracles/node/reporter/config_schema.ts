/** The keys of the reporter's configuration file. */

import * as z from "zod";
import { FROZEN_DEFAULT } from "./price_board.ts";

export const SOURCES_MAX = 256;
const SOURCES_MIN_DEFAULT = 3;

/** Chooses by the value's type, because a union would not say which key is wrong. */
const either = <A, B>(isFirst: (value: unknown) => boolean, first: z.ZodType<A>, second: z.ZodType<B>) =>
  z.unknown().transform((value, context): A | B => {
    const result = isFirst(value) ? first.safeParse(value) : second.safeParse(value);
    if (result.success) return result.data;
    for (const { path, message } of result.error.issues) context.addIssue({ code: "custom", path, message });
    return z.NEVER;
  });

const text = z.string().optional();
const headers = z.record(z.string(), z.string()).optional();
const heartbeatMsMax = z.int().min(0).max(3_600_000).optional();
const count = z.int().min(1).max(SOURCES_MAX);

const sourceSchema = z.strictObject({
  http: text,
  webSocket: text,
  csv: text,
  headers,
  everyMs: z.int().min(100).max(5_000).optional(),
  body: z.json().optional(),
  subscribe: z.json().optional(),
  subscribeMs: z.int().min(0).max(1_000).optional(),
  welcome: text,
  heartbeat: text,
  heartbeatMsMax,
  ping: z.json().optional(),
  pingMs: z.int().min(100).max(600_000).optional(),
  pong: z.strictObject({ to: z.string(), send: z.json() }).optional(),
  error: text,
  maintenance: either(Array.isArray, z.array(z.string()).max(16), z.string()).optional(),
  notice: text,
  tokenFrom: text,
  speed: z.number().positive().max(1e6).optional(),
  repeat: z.boolean().optional(),
});

const factor = z.union([z.number().positive(), z.string()], { error: 'must be a number above 0, or a feed such as "USDT/USD"' });

const selectorSchema = z.strictObject({
  path: text,
  bid: text,
  ask: text,
  exponent: text,
  time: text,
  heartbeat: text,
  invert: z.boolean().optional(),
  times: either(Array.isArray, z.array(factor).max(4), factor).optional(),
});

const presetList = z.array(z.string()).max(4_096);

const feedSchema = either(
  Array.isArray,
  presetList,
  z.record(
    z.string(),
    either((value) => typeof value !== "object", z.string(), selectorSchema),
  ),
);

const presetSchema = z.strictObject({
  url: text,
  headers,
  heartbeatMsMax,
  ids: z.record(z.string(), z.string().regex(/^(0x)?[\da-f]{64}$/i, "must be 64 hex digits")).optional(),
});

/** No unit is the default: 1.2 could be either, and a wrong guess would be a hundredfold. */
const optionsSchema = z.strictObject({
  rows: z.string().default("$"),
  name: z.string(),
  forward: z.string(),
  volatility: z.string(),
  unit: z.enum(["percent", "fraction"]),
});

export const fileSchema = z.strictObject({
  sources: either(Array.isArray, presetList, z.record(z.string(), sourceSchema)).default({}),
  feeds: z.record(z.string(), feedSchema).default({}),
  rates: z.record(z.string(), feedSchema).default({}),
  presets: z.record(z.string(), presetSchema).default({}),
  sourcesMin: count.default(SOURCES_MIN_DEFAULT),
  frozen: z
    .strictObject({
      afterMs: z.int().min(1_000).default(FROZEN_DEFAULT.afterMs),
      percent: z.number().min(0).default(FROZEN_DEFAULT.percent),
    })
    .default(FROZEN_DEFAULT),
  options: z.record(z.string(), z.record(z.string(), optionsSchema)).default({}),
  optionSourcesMin: count.optional(),
});

export type GivenFile = z.infer<typeof fileSchema>;
export type GivenSource = z.infer<typeof sourceSchema>;
export type GivenSelector = z.infer<typeof selectorSchema>;
export type GivenPreset = z.infer<typeof presetSchema>;
export type GivenOptions = z.infer<typeof optionsSchema>;

export type Refuse = (message: string) => never;
