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
import type { OptionPaths } from "./option_board.ts";
import type { Source } from "./source.ts";
import { webSocketSource } from "./web_socket_source.ts";

export interface ReporterConfig {
  readonly symbols: readonly string[];
  readonly sources: ReadonlyMap<string, Source>;
  readonly sourcesMin: number;
  /** X106: the feeds whose options it reads, and how many sources an expiry needs. */
  readonly optionSymbols: readonly string[];
  readonly optionSourcesMin: number;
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

/** No unit is the default: 1.2 could be either, and a wrong guess would be a hundredfold. */
const optionsSchema = z.strictObject({
  rows: z.string().default("$"),
  name: z.string(),
  forward: z.string(),
  volatility: z.string(),
  unit: z.enum(["percent", "fraction"]),
});

const schema = z.strictObject({
  sources: z.record(z.string(), sourceSchema),
  feeds: z.record(z.string(), z.record(z.string(), z.string())),
  sourcesMin: z.int().min(1).max(SOURCES_MAX).default(SOURCES_MIN_DEFAULT),
  options: z.record(z.string(), z.record(z.string(), optionsSchema)).default({}),
  optionSourcesMin: z.int().min(1).max(SOURCES_MAX).optional(),
});

type Environment = Readonly<Record<string, string | undefined>>;

interface Definition {
  readonly given: z.infer<typeof sourceSchema>;
  /** A path or a column for each feed that uses the source. */
  readonly selectors: readonly (readonly [symbol: string, selector: string])[];
  readonly chains: readonly (readonly [symbol: string, given: z.infer<typeof optionsSchema>])[];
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
  const { sourcesMin, optionSourcesMin = sourcesMin } = config;
  const names = Object.keys(config.sources);
  const feeds = feedsOf(config.feeds, { key: "feeds", names, least: ["sourcesMin", sourcesMin], refuse });
  const options = feedsOf(config.options, { key: "options", names, least: ["optionSourcesMin", optionSourcesMin], refuse });
  const unpriced = options.find(({ symbol }) => !feeds.some((each) => each.symbol === symbol));
  if (unpriced !== undefined) refuse(`options: ${unpriced.symbol} must be one of "feeds" too`);
  if (feeds.length === 0) refuse("feeds: name at least one");
  if (names.length > SOURCES_MAX) refuse(`sources: name at most ${SOURCES_MAX}`);
  const sources = new Map<string, Source>();
  for (const [name, given] of Object.entries(config.sources)) {
    const [selectors, chains] = [usesOf(name, feeds), usesOf(name, options)];
    const definition = { given, selectors, chains, directory: dirname(path), environment };
    if (selectors.length + chains.length > 0)
      sources.set(name, await sourceOf({ ...definition, refuse: (text) => refuse(`sources.${name}: ${text}`) }));
  }
  const [symbols = [], optionSymbols = []] = [feeds, options].map((each) => each.map(({ symbol }) => symbol));
  return { symbols, sources, sourcesMin, optionSymbols, optionSourcesMin };
}

type Feeds<Selector> = readonly { readonly symbol: string; readonly selectors: Readonly<Record<string, Selector>> }[];

/** Checks the section `key` of the file. `names` are those of the sources. */
function feedsOf<Selector>(
  section: Readonly<Record<string, Readonly<Record<string, Selector>>>>,
  {
    key,
    names,
    least: [setting, least],
    refuse,
  }: Pick<Definition, "refuse"> & { readonly key: string; readonly names: readonly string[]; readonly least: readonly [string, number] },
): Feeds<Selector> {
  const feeds = Object.entries(section).map(([symbol, selectors]) => ({ symbol: symbol.toUpperCase(), selectors }));
  for (const [at, { symbol, selectors }] of feeds.entries()) {
    const used = Object.keys(selectors);
    const unknown = used.find((name) => !names.includes(name));
    if (!isFeedSymbol(symbol)) refuse(`${key}: ${JSON.stringify(symbol)} is not ${FEED_SYMBOL_RULE}`);
    if (feeds.findIndex((other) => other.symbol === symbol) < at) refuse(`${key}: ${symbol} is named twice`);
    if (unknown !== undefined) refuse(`${key}.${symbol}: there is no source ${JSON.stringify(unknown)}${meantHint(unknown, names)}`);
    if (used.length < least) refuse(`${key}.${symbol}: name at least ${least} sources, or lower "${setting}"`);
  }
  return feeds;
}

const usesOf = <Selector>(source: string, feeds: Feeds<Selector>) =>
  feeds.flatMap(({ symbol, selectors }) => (Object.hasOwn(selectors, source) ? [[symbol, selectors[source] as Selector] as const] : []));

function optionPathsOf({ chains, refuse }: Pick<Definition, "chains" | "refuse">): ReadonlyMap<string, OptionPaths> {
  return new Map(
    chains.map(([symbol, given]) => {
      const pathOf = (key: keyof typeof given) =>
        parsePath(given[key]) ?? refuse(`"${key}" of the options of ${symbol} needs ${PATH_RULE}`);
      return [
        symbol,
        { rows: pathOf("rows"), name: pathOf("name"), forward: pathOf("forward"), volatility: pathOf("volatility"), unit: given.unit },
      ];
    }),
  );
}

async function sourceOf({ given, selectors, chains, directory, environment, refuse }: Definition): Promise<Source> {
  const [kind, second] = (["http", "webSocket", "csv"] as const).filter((each) => given[each] !== undefined);
  if (kind === undefined || second !== undefined) return refuse('give exactly one of "http", "webSocket" and "csv"');
  const foreign = Object.keys(given).find((key) => key !== kind && !KEYS_BY_KIND[kind].some((each) => each === key));
  if (foreign !== undefined) refuse(`"${foreign}" does not go with "${kind}"`);
  const expand = (text: string): string =>
    text.replace(/\$\{(\w+)\}/g, (_, name: string) => environment[name] || refuse(`the environment variable ${name} is not set`));
  const address = expand(given[kind] ?? "");
  if (kind === "csv") {
    if (chains.length > 0) refuse('options come from "http" and "webSocket" sources only');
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
  const optionPaths = optionPathsOf({ chains, refuse });
  if (kind === "http") return httpSource({ url: url.href, headers, paths, optionPaths, everyMs: given.everyMs ?? 1_000 });
  const messages = [given.subscribe ?? []]
    .flat()
    .map((message) =>
      typeof message === "string"
        ? expand(message)
        : JSON.stringify(message, (_, each: unknown) => (typeof each === "string" ? expand(each) : each)),
    );
  return webSocketSource({ url: url.href, headers, paths, optionPaths, messages });
}
