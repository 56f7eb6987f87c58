/** The sources of a venue file's feeds, in the terms of a reporter's configuration. */

import { InputError } from "../../../../types/assets/units.ts";
import * as field from "../../../venue_file/fields.ts";
import { at, refuse } from "../../../venue_file/mistakes.ts";
import type { VenueProgram } from "../../../venue_file/venue.ts";
import { fileSchema, type GivenFile, type GivenSelector, type GivenSource, SOURCES_MAX } from "../node/reporter/config_schema.ts";
import { planFeeds } from "../node/reporter/feed_config.ts";
import { PATH_RULE, parsePath } from "../node/reporter/json_path.ts";
import { presetOf } from "../node/reporter/preset_config.ts";
import { PRESETS } from "../node/reporter/presets.ts";

export const SOURCES_FILE = "sources.json";

const HEADER = { expected: "the name of a header", isValid: (key: string) => /^[\w-]+$/.test(key) };
const HEADERS_MAX = 32;

const MESSAGES_MAX = 64;

/** VF1 reads every value as a text, so a message with keys would lose the types of its numbers. */
const message = field.scalar(`a message in single quotes, such as '{"op":"subscribe"}'`, { type: "string" }, String);

const source = field.keys({
  pair: field.pair.optional().describe("For an exchange: the pair that it lists."),
  http: field.text.optional().describe("For a source of your own: an address that responds with JSON."),
  webSocket: field.text.optional().describe("For a source of your own: an address that sends messages in JSON."),
  subscribe: field
    .list(message, { min: 1, max: MESSAGES_MAX })
    .optional()
    .describe("The messages that are sent on each connection to that WebSocket."),
  ping: message.optional().describe("A message that is sent to it every 5 s."),
  heartbeat: field.text.optional().describe("The path of its messages that renew the prices. Needed if it can be quiet for 10 s."),
  headers: field
    .named(HEADER, field.text, HEADERS_MAX)
    .transform((entries): Record<string, string> => Object.fromEntries(entries))
    .optional()
    .describe("The headers of the request to either address."),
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

/** The part of a reporter's configuration that a venue file has. Price files are relative to that file. */
export interface VenueSources extends Pick<GivenFile, "feeds" | "sourcesMin"> {
  readonly sources: Readonly<Record<string, GivenSource>>;
}

/** Throws InputError for what the reporter would refuse. */
export function venueSourcesOf(given: readonly Feed[], sourcesMin: number): VenueSources {
  const own = new Map<string, GivenSource>();
  const feeds = given.map(([symbol, { sources = defaultSourcesOf(symbol) }]) => {
    if (sources.length < sourcesMin) refuse([symbol, "sources"], `name at least ${sourcesMin} sources, or lower "feeds.sourcesMin"`);
    const uses = sources.map(([name, each]) => at([symbol, "sources", name], () => useOf(name, each, own)));
    return [symbol, Object.fromEntries(uses)] as const;
  });
  const sources = [...own].map(([name, each]) => [name, each.csv === undefined ? each : { csv: each.csv, repeat: true }] as const);
  const file = { sources: Object.fromEntries(sources), feeds: Object.fromEntries(feeds), sourcesMin };
  if (feeds.length > 0) planFeeds(fileSchema.parse(file), { names: [...own.keys()], refuse: refuseFeed });
  return file;
}

/** The name of a source's price file in a reporter's folder. */
export const priceFileOf = (source: string): string => `${source}.csv`;

export const priceFilesOf = ({ sources }: VenueSources): VenueProgram["files"] =>
  Object.fromEntries(
    Object.entries(sources).flatMap(([name, { csv }]) => (csv === undefined ? [] : [[priceFileOf(name), { copyOf: csv }] as const])),
  );

/** VF32: the files of a reporter in a deployment of release 0.5.0. */
export function copiedFilesOf(given: VenueSources): VenueProgram["files"] {
  const { feeds, sourcesMin } = given;
  const sources = Object.entries(given.sources).map(([name, each]) => [
    name,
    each.csv === undefined ? each : { ...each, csv: priceFileOf(name) },
  ]);
  const file = { ...(sources.length > 0 && { sources: Object.fromEntries(sources) }), feeds, sourcesMin };
  return { [SOURCES_FILE]: { text: `${JSON.stringify(file, undefined, 2)}\n` }, ...priceFilesOf(given) };
}

/** Two may fail, but only one of the last three, since the price of USDT needs two of those. */
function defaultSourcesOf(symbol: string): readonly (readonly [string, Source])[] {
  const tethered = symbol.startsWith("USDT/")
    ? []
    : ["binance", "okx"].map((name) => [name, { pair: symbol.replace(/\/USD$/, "/USDT") }] as const);
  return [...tethered, ...["bitstamp", "coinbase", "kraken"].map((name) => [name, { pair: symbol }] as const)];
}

/** One entry of a feed in the reporter's file. A source of the venue's own is also added to `own`. */
function useOf(name: string, given: Source, own: Map<string, GivenSource>): readonly [string, GivenSelector] {
  const { pair, path, times, ...address } = given;
  const { http, webSocket, headers, csv } = address;
  if ([pair, http, webSocket, csv].filter((each) => each !== undefined).length !== 1)
    fail('give a pair, or one of "http", "webSocket" and "csv"');
  if (headers !== undefined && (http ?? webSocket) === undefined) refuse(["headers"], 'goes with "http" or "webSocket" only');
  for (const key of ["subscribe", "ping", "heartbeat"] as const)
    if (given[key] !== undefined && webSocket === undefined) refuse([key], 'goes with "webSocket" only');
  if (times === "0") refuse(["times"], "must be above 0");
  const factor = times === undefined ? {} : { times: Number(times) };
  if (pair !== undefined) {
    if (path !== undefined) refuse(["path"], 'goes with "http", "webSocket" or "csv" only');
    if (presetOf(name, fail).nameOf(pair) === undefined) fail(`the reporter does not know ${name}'s id of ${pair}; choose another source`);
    return [`${name}:${pair}`, factor];
  }
  if (PRESETS.has(name)) fail(`${name} is the name of an exchange; give your own source another`);
  if (csv === undefined) checkRequest(given);
  if (path === undefined) fail(`needs "path": ${csv === undefined ? "where the price stands in the response" : "the column of the price"}`);
  if (JSON.stringify(own.get(name) ?? address) !== JSON.stringify(address))
    fail(`another feed has a different source called ${name}; rename one`);
  own.set(name, address);
  return [name, { path, ...factor }];
}

/** Refuses now what would stop every reporter at its start. Only the reporter's host knows the variables in an address. */
function checkRequest(given: Source): void {
  for (const [key, scheme] of [
    ["http", "http"],
    ["webSocket", "ws"],
  ] as const) {
    const address = given[key];
    if (address === undefined || address.startsWith("${")) continue;
    const url = URL.parse(address);
    if (!new RegExp(`^${scheme}s?://`, "i").test(address) || (url === null && !address.includes("${")))
      refuse([key], `must be an address that begins with ${scheme}:// or ${scheme}s://`);
    if (url?.username || url?.password) refuse([key], 'put the user and password into an "Authorization" header');
  }
  for (const key of ["path", "heartbeat"] as const)
    if (given[key] !== undefined && parsePath(given[key]) === undefined) refuse([key], `must be ${PATH_RULE}`);
  for (const [name, value] of Object.entries(given.headers ?? {}))
    if (/[^ -~]/.test(value)) refuse(["headers", name], "has a character that HTTP does not allow");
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
