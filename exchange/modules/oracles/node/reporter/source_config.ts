/** Checks one source of a configuration file, and creates it. X89: no message repeats an address or a header. */

import { resolve } from "node:path";
import { readPriceFile } from "../../../../../node/config/price_file.ts";
import type { GivenOptions, GivenSelector, GivenSource, Refuse } from "./config_schema.ts";
import { csvSource } from "./csv_source.ts";
import { httpSource } from "./http_source.ts";
import { PATH_RULE, type Path, parsePath, textOf } from "./json_path.ts";
import type { OptionPaths } from "./option_board.ts";
import type { Selector } from "./quote.ts";
import type { Source } from "./source.ts";
import { PLACEHOLDER, type WebSocketOptions, webSocketSource } from "./web_socket_source.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Definition {
  readonly given: GivenSource;
  /** Where the price stands, for each feed that uses the source. */
  readonly selectors: readonly (readonly [symbol: string, selector: GivenSelector])[];
  readonly chains: readonly (readonly [symbol: string, given: GivenOptions])[];
  readonly pairs: WebSocketOptions["pairs"];
  readonly directory: string;
  readonly environment: Environment;
  readonly refuse: Refuse;
}

const KEYS_BY_KIND = {
  http: ["headers", "everyMs", "body"],
  webSocket: [
    "headers",
    "subscribe",
    "subscribeMs",
    "welcome",
    "heartbeat",
    "heartbeatMsMax",
    "ping",
    "pingMs",
    "pong",
    "error",
    "maintenance",
    "notice",
    "tokenFrom",
  ],
  csv: ["speed", "repeat"],
} as const;

const HEARTBEAT_MS_MAX_DEFAULT = 300_000;
/** Half of a price's lifetime, so that the answers can serve as heartbeats. */
const PING_MS_DEFAULT = 5_000;

export async function sourceOf(definition: Definition): Promise<Source> {
  const { given, refuse } = definition;
  const [kind, second] = (["http", "webSocket", "csv"] as const).filter((each) => given[each] !== undefined);
  if (kind === undefined || second !== undefined) return refuse('give exactly one of "http", "webSocket" and "csv"');
  const foreign = Object.keys(given).find((key) => key !== kind && !KEYS_BY_KIND[kind].some((each) => each === key));
  if (foreign !== undefined) refuse(`"${foreign}" does not go with "${kind}"`);
  if (kind === "csv") return replayOf(definition);
  const headers = Object.fromEntries(Object.entries(given.headers ?? {}).map(([name, value]) => [name, expand(value, definition).trim()]));
  if (Object.entries(headers).some(([name, value]) => !/^[\w-]+$/.test(name) || /[^ -~]/.test(value)))
    refuse("a header has a character that HTTP does not allow");
  const selectors = new Map(definition.selectors.map(([symbol, each]) => [symbol, selectorOf(symbol, each, definition)]));
  const common = { headers, selectors, optionPaths: optionPathsOf(definition) };
  if (kind === "webSocket") return webSocketSource({ ...common, ...protocolOf(definition) });
  const body = given.body === undefined ? undefined : messageOf(given.body, definition);
  if (body !== undefined && !Object.keys(headers).some((name) => /^content-type$/i.test(name)))
    headers["Content-Type"] = "application/json";
  return httpSource({ ...common, url: addressOf("http", definition), body, everyMs: given.everyMs ?? 1_000 });
}

async function replayOf(definition: Definition): Promise<Source> {
  const { given, selectors, chains, directory, refuse } = definition;
  if (chains.length > 0) refuse('options come from "http" and "webSocket" sources only');
  const table = await readPriceFile(resolve(directory, expand(given.csv ?? "", definition)));
  const series = new Map(
    selectors.map(([symbol, { path, invert: _, times: __, ...others }]) =>
      path === undefined || Object.keys(others).length > 0
        ? refuse(`${symbol} needs a column as "path", and takes only "times" and "invert" beside it`)
        : [symbol, table.series(path)],
    ),
  );
  return csvSource({ series, speed: given.speed ?? 1, repeats: given.repeat ?? false });
}

function protocolOf(definition: Definition): Omit<WebSocketOptions, "headers" | "selectors" | "optionPaths"> {
  const { given, pairs, refuse } = definition;
  const { ping, pong, tokenFrom } = given;
  const pathOf = (key: "welcome" | "heartbeat" | "error" | "notice") => optionalPathOf(given[key], `"${key}"`, refuse);
  if (given.pingMs !== undefined && ping === undefined) refuse('"pingMs" needs "ping"');
  // A missing environment variable must show now, and not at the first ping.
  if (pong !== undefined) messageOf(pong.send, definition);
  return {
    url: tokenFrom === undefined ? addressOf("webSocket", definition) : templateOf(definition),
    tokenFrom: tokenFrom === undefined ? undefined : addressOf("tokenFrom", definition),
    messages: [given.subscribe ?? []].flat().map((message) => messageOf(message, definition)),
    subscribeMs: given.subscribeMs ?? 0,
    welcome: pathOf("welcome"),
    heartbeat: pathOf("heartbeat"),
    heartbeatMsMax: given.heartbeatMsMax ?? HEARTBEAT_MS_MAX_DEFAULT,
    ping: ping === undefined ? undefined : { message: messageOf(ping, definition), everyMs: given.pingMs ?? PING_MS_DEFAULT },
    pong: pong && {
      to: parsePath(pong.to) ?? refuse(`"to" of "pong" needs ${PATH_RULE}`),
      messageOf: (value) => messageOf(pong.send, definition, textOf(value) === undefined ? null : value),
    },
    error: pathOf("error"),
    maintenance: [given.maintenance ?? []].flat().map((text) => parsePath(text) ?? refuse(`"maintenance" needs ${PATH_RULE}`)),
    notice: pathOf("notice"),
    pairs,
  };
}

const expand = (text: string, { environment, refuse }: Definition): string =>
  text.replace(/\$\{(\w+)\}/g, (_, name: string) => environment[name] || refuse(`the environment variable ${name} is not set`));

/** Text is sent as it is, and anything else as JSON, in which `echo` replaces each "$". */
const messageOf = (message: unknown, definition: Definition, echo: unknown = "$"): string =>
  typeof message === "string"
    ? expand(message, definition)
    : JSON.stringify(message, (_, each: unknown) => (each === "$" ? echo : typeof each === "string" ? expand(each, definition) : each));

function addressOf(key: "http" | "webSocket" | "tokenFrom", definition: Definition): string {
  const url = URL.parse(expand(definition.given[key] ?? "", definition));
  const protocols = key === "webSocket" ? ["ws:", "wss:"] : ["http:", "https:"];
  if (url === null || !protocols.includes(url.protocol)) return definition.refuse(`"${key}" must begin with ${protocols.join("// or ")}//`);
  if (url.username !== "" || url.password !== "") definition.refuse('put the user and password into an "Authorization" header');
  url.hash = "";
  return url.href;
}

function templateOf(definition: Definition): string {
  const template = expand(definition.given.webSocket ?? "", definition);
  const paths = [...template.matchAll(PLACEHOLDER)].map(([, path = ""]) => parsePath(path));
  if (paths.length === 0 || paths.includes(undefined) || !/^(wss?:\/\/|\{)/.test(template))
    definition.refuse('with "tokenFrom", "webSocket" needs a path in braces, as in wss://HOST/?token={data.token}');
  return template;
}

const optionalPathOf = (text: string | undefined, subject: string, refuse: Refuse): Path | undefined =>
  text === undefined ? undefined : (parsePath(text) ?? refuse(`${subject} needs ${PATH_RULE}`));

function selectorOf(symbol: string, selector: GivenSelector, { given, refuse }: Definition): Selector {
  const [path, bid = path, ask = path, exponent, time, heartbeat] = (["path", "bid", "ask", "exponent", "time", "heartbeat"] as const).map(
    (key) => optionalPathOf(selector[key], key === "path" ? symbol : `"${key}" of ${symbol}`, refuse),
  );
  if (bid === undefined || ask === undefined || (path !== undefined && (bid !== path || ask !== path)))
    return refuse(`${symbol} needs either "path", or "bid" and "ask"`);
  if (heartbeat !== undefined && given.webSocket === undefined) refuse(`"heartbeat" of ${symbol} goes with "webSocket" only`);
  return { bid, ask, exponent, time, heartbeat };
}

function optionPathsOf({ chains, refuse }: Definition): ReadonlyMap<string, OptionPaths> {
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
