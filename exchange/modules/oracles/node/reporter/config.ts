/** Checks the reporter's configuration: its sources, and where each feed's price stands in them. X89: only a preset has a default
 *  address, and no message repeats an address or a header. */

import { type GivenFile, type GivenOptions, type Refuse, SOURCES_MAX } from "./config_schema.ts";
import { checkSymbol, type Feeds, noSuchSource, planFeeds } from "./feed_config.ts";
import { definePreset, presetOf } from "./preset_config.ts";
import { PRESETS } from "./presets.ts";
import type { BoardRules } from "./price_board.ts";
import type { Source } from "./source.ts";
import { type Environment, sourceOf } from "./source_config.ts";

export interface ReporterConfig extends Required<BoardRules> {
  /** The feeds that it reports. */
  readonly symbols: readonly string[];
  readonly sources: ReadonlyMap<string, Source>;
  /** Has every feed and rate, with all its sources. */
  readonly conversions: Feeds;
  /** X106: the feeds whose options it reads, and how many sources an expiry needs. */
  readonly optionSymbols: readonly string[];
  readonly optionSourcesMin: number;
}

interface Origin {
  /** Price files are relative to it. */
  readonly directory: string;
  readonly environment: Environment;
  readonly refuse: Refuse;
}

/** Also reads the CSV files. Throws CommandFailure "usage". */
export async function configOf(file: GivenFile, { directory, environment, refuse }: Origin): Promise<ReporterConfig> {
  const { sourcesMin, optionSourcesMin = sourcesMin, frozen } = file;
  const own = Array.isArray(file.sources) ? {} : file.sources;
  const names = Object.keys(own);
  if (names.length > SOURCES_MAX) refuse(`sources: name at most ${SOURCES_MAX}`);
  // A misspelt name would leave the preset at its default address.
  for (const name of Object.keys(file.presets)) presetOf(name, (text) => refuse(`presets: ${text}`));
  const { feeds, rates, rateSourcesMin } = planFeeds(file, { names, refuse });
  const conversions = new Map([...feeds, ...rates]);
  const options = optionsOf(file, { names, feeds, least: optionSourcesMin, refuse });
  const sources = new Map<string, Source>();
  for (const name of new Set([...names, ...PRESETS.keys()])) {
    const [uses, chains] = [usesOf(name, conversions), usesOf(name, options)];
    if (uses.length + chains.length === 0) continue;
    const given = own[name];
    const scope = { environment, refuse: (text: string) => refuse(`${given === undefined ? "presets" : "sources"}.${name}: ${text}`) };
    const defined =
      given === undefined
        ? definePreset(name, { ...scope, uses: uses.map(([symbol, { pair = "" }]) => [symbol, pair]), settings: file.presets[name] ?? {} })
        : { given, selectors: uses.map(([symbol, { selector }]) => [symbol, selector] as const), pairs: new Map<string, string>() };
    sources.set(name, await sourceOf({ ...scope, ...defined, chains, directory }));
  }
  const [symbols = [], rateSymbols = [], optionSymbols = []] = [feeds, rates, options].map((each) => [...each.keys()]);
  return { symbols, sources, sourcesMin, rates: rateSymbols, rateSourcesMin, conversions, frozen, optionSymbols, optionSourcesMin };
}

function optionsOf(
  file: GivenFile,
  {
    names,
    feeds,
    least,
    refuse,
  }: { readonly names: readonly string[]; readonly feeds: Feeds; readonly least: number; readonly refuse: Refuse },
): ReadonlyMap<string, ReadonlyMap<string, GivenOptions>> {
  const options = new Map<string, ReadonlyMap<string, GivenOptions>>();
  for (const [name, given] of Object.entries(file.options)) {
    const symbol = checkSymbol(name, { isTaken: (each) => options.has(each), refuse: (text) => refuse(`options: ${text}`) });
    const used = Object.keys(given);
    const unknown = used.find((each) => !names.includes(each));
    if (unknown !== undefined) refuse(`options.${symbol}: ${noSuchSource(unknown, names)}`);
    if (used.length < least) refuse(`options.${symbol}: name at least ${least} sources, or lower "optionSourcesMin"`);
    if (!feeds.has(symbol)) refuse(`options: ${symbol} must be one of "feeds" too`);
    options.set(symbol, new Map(Object.entries(given)));
  }
  return options;
}

const usesOf = <Given>(source: string, feeds: ReadonlyMap<string, ReadonlyMap<string, Given>>) =>
  [...feeds].flatMap(([symbol, uses]) => (uses.has(source) ? [[symbol, uses.get(source) as Given] as const] : []));
