/** The reporter's configuration file: its sources, and where each feed's price stands in them. X89: no source has a default address, and
 *  no message repeats an address or a header. */

import { dirname, resolve } from "node:path";
import * as z from "zod";
import { usageFailure } from "../../../../node/command/failure.ts";
import { readJsonFile } from "../../../../node/config/json_file.ts";
import { meantHint } from "../../../../types/near.ts";
import { FEED_SYMBOL_RULE, isFeedSymbol } from "../../../../types/oracles/feeds.ts";
import { readPriceFile } from "../price_file.ts";
import { csvSource } from "./csv_source.ts";
import { httpSource } from "./http_source.ts";
import { PATH_RULE, parsePath } from "./json_path.ts";
import type { Source } from "./source.ts";
import { webSocketSource } from "./web_socket_source.ts";

export interface ReporterConfig {
  readonly symbols: readonly string[];
  readonly sources: ReadonlyMap<string, Source>;
  readonly sourcesMin: number;
}

const SOURCES_MAX = 256;
const SOURCES_MIN_DEFAULT = 3;

const KEYS_BY_KIND = { http: ["headers", "everyMs"], webSocket: ["headers", "subscribe"], csv: ["speed", "repeat"] } as const;

const sourceSchema = z.strictObject({
  http: z.string().optional(),
  webSocket: z.string().optional(),
  csv: z.string().optional(),
  headers: z.record(z.string(), z.string()).optional(),
  everyMs: z.int().min(100).max(5_000).optional(),
  subscribe: z.json().optional(),
  speed: z.number().positive().max(1e6).optional(),
  repeat: z.boolean().optional(),
});

const schema = z.strictObject({
  sources: z.record(z.string(), sourceSchema),
  feeds: z.record(z.string(), z.record(z.string(), z.string())),
  sourcesMin: z.int().min(1).max(SOURCES_MAX).default(SOURCES_MIN_DEFAULT),
});

type Environment = Readonly<Record<string, string | undefined>>;

interface Definition {
  readonly given: z.infer<typeof sourceSchema>;
  /** A path or a column for each feed that uses the source. */
  readonly selectors: readonly (readonly [symbol: string, selector: string])[];
  readonly directory: string;
  readonly environment: Environment;
  readonly refuse: (message: string) => never;
}

/** Also reads the CSV files. Throws CommandFailure "usage". */
export async function readReporterConfig(path: string, environment: Environment): Promise<ReporterConfig> {
  const refuse = (message: string): never => {
    throw usageFailure(`the reporter's configuration ${path}: ${message}`);
  };
  const config = await readJsonFile(path, "the reporter's configuration", schema, refuse);
  const { sourcesMin } = config;
  const names = Object.keys(config.sources);
  const feeds = Object.entries(config.feeds).map(([symbol, selectors]) => ({ symbol: symbol.toUpperCase(), selectors }));
  if (feeds.length === 0) refuse("feeds: name at least one");
  if (names.length > SOURCES_MAX) refuse(`sources: name at most ${SOURCES_MAX}`);
  for (const [at, { symbol, selectors }] of feeds.entries()) {
    const used = Object.keys(selectors);
    const unknown = used.find((name) => !names.includes(name));
    if (!isFeedSymbol(symbol)) refuse(`feeds: ${JSON.stringify(symbol)} is not ${FEED_SYMBOL_RULE}`);
    if (feeds.findIndex((other) => other.symbol === symbol) < at) refuse(`feeds: ${symbol} is named twice`);
    if (unknown !== undefined) refuse(`feeds.${symbol}: there is no source ${JSON.stringify(unknown)}${meantHint(unknown, names)}`);
    if (used.length < sourcesMin) refuse(`feeds.${symbol}: name at least ${sourcesMin} sources, or lower "sourcesMin"`);
  }
  const sources = new Map<string, Source>();
  for (const [name, given] of Object.entries(config.sources)) {
    const selectors = feeds.flatMap(({ symbol, selectors }) =>
      Object.hasOwn(selectors, name) ? [[symbol, selectors[name] ?? ""] as const] : [],
    );
    const definition = { given, selectors, directory: dirname(path), environment };
    if (selectors.length > 0) sources.set(name, await sourceOf({ ...definition, refuse: (text) => refuse(`sources.${name}: ${text}`) }));
  }
  return { symbols: feeds.map(({ symbol }) => symbol), sources, sourcesMin };
}

async function sourceOf({ given, selectors, directory, environment, refuse }: Definition): Promise<Source> {
  const [kind, second] = (["http", "webSocket", "csv"] as const).filter((each) => given[each] !== undefined);
  if (kind === undefined || second !== undefined) return refuse('give exactly one of "http", "webSocket" and "csv"');
  const foreign = Object.keys(given).find((key) => key !== kind && !KEYS_BY_KIND[kind].some((each) => each === key));
  if (foreign !== undefined) refuse(`"${foreign}" does not go with "${kind}"`);
  const expand = (text: string): string =>
    text.replace(/\$\{(\w+)\}/g, (_, name: string) => environment[name] || refuse(`the environment variable ${name} is not set`));
  const address = expand(given[kind] ?? "");
  if (kind === "csv") {
    const table = await readPriceFile(resolve(directory, address));
    const series = new Map(selectors.map(([symbol, column]) => [symbol, table.series(column)]));
    return csvSource({ series, speed: given.speed ?? 1, repeats: given.repeat ?? false });
  }
  const url = URL.parse(address);
  const protocols = kind === "http" ? ["http:", "https:"] : ["ws:", "wss:"];
  if (url === null || !protocols.includes(url.protocol)) return refuse(`"${kind}" must begin with ${protocols.join("// or ")}//`);
  if (url.username !== "" || url.password !== "") refuse('put the user and password into an "Authorization" header');
  url.hash = "";
  const headers = Object.fromEntries(Object.entries(given.headers ?? {}).map(([name, value]) => [name, expand(value).trim()]));
  if (Object.entries(headers).some(([name, value]) => !/^[\w-]+$/.test(name) || /[^ -~]/.test(value)))
    refuse("a header has a character that HTTP does not allow");
  const paths = new Map(selectors.map(([symbol, text]) => [symbol, parsePath(text) ?? refuse(`${symbol} needs ${PATH_RULE}`)]));
  if (kind === "http") return httpSource({ url: url.href, headers, paths, everyMs: given.everyMs ?? 1_000 });
  const messages = [given.subscribe ?? []]
    .flat()
    .map((message) =>
      typeof message === "string"
        ? expand(message)
        : JSON.stringify(message, (_, each: unknown) => (typeof each === "string" ? expand(each) : each)),
    );
  return webSocketSource({ url: url.href, headers, paths, messages });
}
