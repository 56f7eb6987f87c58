/** The feeds and rates of a configuration file, and how each source's price is converted. X182: a preset's pair is always converted into
 *  its feed's currency, by a rate from real markets. */

import { meantHint } from "../../../../../types/near.ts";
import { FEED_SYMBOL_RULE, isFeedSymbol } from "../../wire/feeds.ts";
import type { GivenFile, GivenSelector, Refuse } from "./config_schema.ts";
import { parsePresetPair } from "./preset_config.ts";
import { PRESETS } from "./presets.ts";
import type { Conversion } from "./price_board.ts";

/** What one source gives to one feed. */
export interface Use extends Conversion {
  readonly selector: GivenSelector;
  /** Undefined unless the source is a preset. */
  readonly pair: string | undefined;
}

/** By the symbol, then by the name of the source. */
export type Feeds = ReadonlyMap<string, ReadonlyMap<string, Use>>;

export interface FeedPlan {
  readonly feeds: Feeds;
  readonly rates: Feeds;
  readonly rateSourcesMin: number;
}

interface Scope {
  /** Of the file's own sources. */
  readonly names: readonly string[];
  readonly refuse: Refuse;
}

type GivenFeed = GivenFile["feeds"][string];

/** Few exchanges trade a stablecoin against real dollars. */
const RATE_SOURCES_MIN = 2;
/** In a plain list of presets, a pair in one of these belongs to the feed in USD. */
const DOLLAR_COINS = ["USDT", "USDC", "FDUSD", "USD1", "DAI", "PYUSD", "TUSD", "USDE"];

export function planFeeds(file: GivenFile, scope: Scope): FeedPlan {
  const { refuse } = scope;
  const rateSourcesMin = Math.min(file.sourcesMin, RATE_SOURCES_MIN);
  const listed = Array.isArray(file.sources) ? groupByFeed(file.sources, (text) => refuse(`sources: ${text}`)) : [];
  const feeds = new Map<string, ReadonlyMap<string, Use>>();
  const rates = new Map<string, ReadonlyMap<string, Use>>();
  for (const [key, entries, into, least] of [
    ["sources", listed, feeds, file.sourcesMin],
    ["feeds", Object.entries(file.feeds), feeds, file.sourcesMin],
    ["rates", Object.entries(file.rates), rates, rateSourcesMin],
  ] as const) {
    for (const [name, given] of entries) {
      const symbol = checkSymbol(name, {
        isTaken: (each) => feeds.has(each) || rates.has(each),
        refuse: (text) => refuse(`${key}: ${text}`),
      });
      const uses = usesOf(symbol, given, { ...scope, refuse: (text) => refuse(`${key}.${symbol}: ${text}`) });
      if (uses.size < least) refuse(`${key}.${symbol}: name at least ${least} sources, or lower "sourcesMin"`);
      into.set(symbol, uses);
    }
  }
  if (feeds.size === 0) refuse('feeds: name at least one, or list presets, as in "sources": ["kraken:BTC/USD", …]');
  addMissingRates(new Map([...feeds, ...rates]), rates, { ...scope, least: rateSourcesMin });
  checkCycles(new Map([...feeds, ...rates]), refuse);
  return { feeds, rates, rateSourcesMin };
}

export function checkSymbol(
  name: string,
  { isTaken, refuse }: { readonly isTaken: (symbol: string) => boolean; readonly refuse: Refuse },
): string {
  const symbol = name.toUpperCase();
  if (!isFeedSymbol(symbol)) refuse(`${JSON.stringify(symbol)} is not ${FEED_SYMBOL_RULE}`);
  if (isTaken(symbol)) refuse(`${symbol} is named twice`);
  return symbol;
}

export const noSuchSource = (name: string, names: readonly string[]): string =>
  `there is no source ${JSON.stringify(name)}${meantHint(name, names)}`;

/** The feeds of a plain list of presets. */
export function groupByFeed(list: readonly string[], refuse: Refuse): readonly (readonly [string, GivenFeed])[] {
  return [
    ...Map.groupBy(list, (text) => {
      const [base, quote = ""] = parsePresetPair(text, refuse).pair.split("/");
      return `${base}/${DOLLAR_COINS.includes(quote) ? "USD" : quote}`;
    }),
  ];
}

function usesOf(symbol: string, given: GivenFeed, { names, refuse }: Scope): ReadonlyMap<string, Use> {
  const uses = new Map<string, Use>();
  const entries = Array.isArray(given) ? given.map((text) => [text, {}] as const) : Object.entries(given);
  for (const [name, value] of entries) {
    const selector: GivenSelector = typeof value === "string" ? { path: value } : value;
    const factors = [selector.times ?? []].flat().map((each) => (typeof each === "string" ? each.toUpperCase() : each));
    if (names.includes(name)) {
      uses.set(name, { selector, pair: undefined, inverts: selector.invert === true, factors });
      continue;
    }
    if (!Array.isArray(given) && !name.includes(":")) refuse(noSuchSource(name, names));
    const { source, pair } = parsePresetPair(name, refuse);
    if (names.includes(source)) refuse(`"${source}" is both a preset and one of "sources"; rename the source`);
    if (uses.has(source)) refuse(`${source} is named twice, and an exchange counts as one source`);
    if (Object.keys(selector).some((key) => key !== "times")) refuse(`${source}:${pair} takes {} or "times", and no other key`);
    uses.set(source, { selector, pair, ...conversionOf({ symbol, pair, factors }, refuse) });
  }
  return uses;
}

/** A feed in `factors` replaces the conversion of the currency, and any factor allows another base, as for a feed of 1,000 coins. */
function conversionOf(
  { symbol, pair, factors }: Pick<Conversion, "factors"> & Readonly<Record<"symbol" | "pair", string>>,
  refuse: Refuse,
): Conversion {
  const [feedBase, feedQuote] = symbol.split("/");
  const inverts = pair.endsWith(`/${feedBase}`);
  const [base, quote] = inverts ? pair.split("/").reverse() : pair.split("/");
  if (base !== feedBase && factors.length === 0) refuse(`${pair} is no price of ${feedBase}; if that is meant, give it "times"`);
  const isConverted = quote === feedQuote || factors.some((each) => typeof each === "string");
  return { inverts, factors: isConverted ? factors : [...factors, `${quote}/${feedQuote}`] };
}

const ratesIn = (uses: ReadonlyMap<string, Use> | undefined): readonly string[] =>
  [...(uses?.values() ?? [])].flatMap(({ factors }) => factors.filter((each) => typeof each === "string"));

/** A rate that the file does not define comes from its own presets, so the reporter contacts no exchange that the operator has not named. */
function addMissingRates(defined: Feeds, rates: Map<string, ReadonlyMap<string, Use>>, scope: Scope & { readonly least: number }): void {
  const named = new Set(
    [...defined.values()].flatMap((uses) => [...uses].flatMap(([source, { pair }]) => (pair === undefined ? [] : source))),
  );
  for (const [symbol, uses] of defined) {
    for (const rate of ratesIn(uses)) {
      if (defined.has(rate) || rates.has(rate)) continue;
      if (!isFeedSymbol(rate)) scope.refuse(`${symbol}: "times" takes a number without quotes, or a feed such as "USDT/USD"`);
      const pairs = [rate, rate.split("/").reverse().join("/")];
      const known = [...PRESETS].flatMap(([source, preset]) =>
        pairs.filter((pair) => preset.rates?.includes(pair)).map((pair) => ({ source, text: `${source}:${pair}` })),
      );
      const own = known.filter(({ source }) => named.has(source)).map(({ text }) => text);
      const example =
        known.length === 0
          ? "[…]"
          : JSON.stringify(known.filter(({ source }) => PRESETS.get(source)?.keyVariable === undefined).map(({ text }) => text));
      if (own.length < scope.least)
        scope.refuse(
          `${symbol} needs the price of ${rate} from ${scope.least} sources, and no peg is assumed; add "rates": {"${rate}": ${example}}`,
        );
      rates.set(rate, usesOf(rate, own, scope));
    }
  }
}

function checkCycles(all: Feeds, refuse: Refuse): void {
  const checked = new Set<string>();
  function visit(symbol: string, through: readonly string[]): void {
    if (through.includes(symbol)) refuse(`${symbol} is converted by itself: ${[...through, symbol].join(" needs ")}`);
    if (checked.has(symbol)) return;
    for (const rate of ratesIn(all.get(symbol))) visit(rate, [...through, symbol]);
    checked.add(symbol);
  }
  for (const symbol of all.keys()) visit(symbol, []);
}
