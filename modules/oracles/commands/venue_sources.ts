/** The sources of a venue file's feeds, and the reporter's file that they become. */

import * as field from "../../../node/venue_file/fields.ts";
import { at, refuse } from "../../../node/venue_file/mistakes.ts";
import type { VenueProgram } from "../../../node/venue_file/venue.ts";
import { InputError } from "../../../types/assets/units.ts";
import { fileSchema, type GivenSelector, type GivenSource, SOURCES_MAX } from "../node/reporter/config_schema.ts";
import { planFeeds } from "../node/reporter/feed_config.ts";
import { presetOf } from "../node/reporter/preset_config.ts";
import { PRESETS } from "../node/reporter/presets.ts";

export const SOURCES_FILE = "sources.json";

const HEADER = { expected: "the name of a header", isValid: (key: string) => /^[\w-]+$/.test(key) };
const HEADERS_MAX = 32;

const source = field.keys({
  pair: field.pair.optional().describe("For an exchange: the pair that it lists."),
  http: field.text.optional().describe("For a source of your own: an address that responds with JSON."),
  headers: field
    .named(HEADER, field.text, HEADERS_MAX)
    .transform((entries): Record<string, string> => Object.fromEntries(entries))
    .optional()
    .describe("The headers of that request."),
  csv: field.text.optional().describe("For a rehearsal: a price file, which is replayed in a loop."),
  path: field.text.optional().describe("Where the price stands in the JSON, such as data.last, or its column in the file."),
  times: field.decimal.optional().describe("A factor, as for a feed of 1,000 coins."),
});

type Source = ReturnType<typeof source.parse>;

export const sourcesSchema = field
  .named(field.NAME, field.orShort(source, "pair"), SOURCES_MAX)
  .optional()
  .describe(
    `Each is one of ${[...PRESETS.keys()].join(", ")} with its pair, or a source of your own. By default binance, okx, bitstamp, coinbase and kraken.`,
  );

type Feed = readonly [symbol: string, { readonly sources?: ReturnType<typeof sourcesSchema.parse> }];

const fail = (message: string): never => {
  throw new InputError(message);
};

/** The files in each reporter's folder. Throws InputError for what the reporter would refuse. */
export function reporterFilesOf(given: readonly Feed[], sourcesMin: number): VenueProgram["files"] {
  const own = new Map<string, Source>();
  const feeds = given.map(([symbol, { sources = defaultSourcesOf(symbol) }]) => {
    if (sources.length < sourcesMin) refuse([symbol, "sources"], `name at least ${sourcesMin} sources, or lower "feeds.sourcesMin"`);
    const uses = sources.map(([name, each]) => at([symbol, "sources", name], () => useOf(name, each, own)));
    return [symbol, Object.fromEntries(uses)] as const;
  });
  const sources = [...own].map(([name, { http, headers, csv }]): [string, GivenSource] => [
    name,
    csv === undefined ? { http, headers } : { csv: `${name}.csv`, repeat: true },
  ]);
  const file = { ...(own.size > 0 && { sources: Object.fromEntries(sources) }), feeds: Object.fromEntries(feeds), sourcesMin };
  planFeeds(fileSchema.parse(file), { names: [...own.keys()], refuse: refuseFeed });
  const copies = [...own].flatMap(([name, { csv }]) => (csv === undefined ? [] : [[`${name}.csv`, { copyOf: csv }] as const]));
  return { [SOURCES_FILE]: { text: `${JSON.stringify(file, undefined, 2)}\n` }, ...Object.fromEntries(copies) };
}

/** Five, so that two may fail. The last three also give the price of USDT. */
function defaultSourcesOf(symbol: string): readonly (readonly [string, Source])[] {
  const tethered = symbol.startsWith("USDT/")
    ? []
    : ["binance", "okx"].map((name) => [name, { pair: symbol.replace(/\/USD$/, "/USDT") }] as const);
  return [...tethered, ...["bitstamp", "coinbase", "kraken"].map((name) => [name, { pair: symbol }] as const)];
}

/** One entry of a feed in the reporter's file. A source of the venue's own is also added to `own`. */
function useOf(name: string, given: Source, own: Map<string, Source>): readonly [string, GivenSelector] {
  const { pair, http, headers, csv, path, times } = given;
  if ([pair, http, csv].filter((each) => each !== undefined).length !== 1) fail('give a pair, or one of "http" and "csv"');
  if (headers !== undefined && http === undefined) refuse(["headers"], 'goes with "http" only');
  if (times === "0") refuse(["times"], "must be above 0");
  const factor = times === undefined ? {} : { times: Number(times) };
  if (pair !== undefined) {
    if (path !== undefined) refuse(["path"], 'goes with "http" or "csv" only');
    if (presetOf(name, fail).nameOf(pair) === undefined) fail(`the reporter does not know ${name}'s id of ${pair}; choose another source`);
    return [`${name}:${pair}`, factor];
  }
  if (PRESETS.has(name)) fail(`${name} is the name of an exchange; give your own source another`);
  if (http !== undefined && !/^(https?:\/\/|\$\{)/i.test(http)) refuse(["http"], "must begin with http:// or https://");
  if (path === undefined) fail(`needs "path": ${csv === undefined ? "where the price stands in the response" : "the column of the price"}`);
  const address = { http, headers, csv };
  if (JSON.stringify(own.get(name) ?? address) !== JSON.stringify(address))
    fail(`another feed has a different source called ${name}; rename one`);
  own.set(name, address);
  return [name, { path, ...factor }];
}

/** Puts the reporter's message, which speaks of its own file, into the terms of the venue file. */
function refuseFeed(message: string): never {
  const [, symbol = "", rest = message] = /^(?:feeds\.)?(\w+\/\w+):? (.*)$/s.exec(message) ?? [];
  const advice = (_: string, rate: string): string => {
    const givers = [...PRESETS].flatMap(([name, { rates }]) => (rates?.includes(rate) ? name : []));
    return `; add a feed ${rate}${givers.length === 0 ? "" : `, or sources among ${givers.join(", ")}`}`;
  };
  return refuse(symbol === "" ? [] : [symbol, "sources"], rest.replace(/; add "rates": \{"(.*?)".*$/, advice));
}
