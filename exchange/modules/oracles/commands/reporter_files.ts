/** Reads a reporter's settings: the venue file's feeds (VF30), and what its local file adds or replaces (VF31). */

import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import * as z from "zod";
import { CommandFailure, usageFailure } from "../../../../command/failure.ts";
import { readJsonFile } from "../../../../node/config/json_file.ts";
import { readTextFile } from "../../../../node/config/text_file.ts";
import { documentOf } from "../../../venue_file/document.ts";
import { NO_SETTINGS, type SettingsChoice, venuePathOf } from "../../../venue_file/program_settings.ts";
import { configOf, type ReporterConfig } from "../node/reporter/config.ts";
import { fileSchema, type GivenFile, type Refuse } from "../node/reporter/config_schema.ts";
import { groupByFeed } from "../node/reporter/feed_config.ts";
import type { Environment } from "../node/reporter/source_config.ts";
import { reporterSettingsIn } from "./venue_section.ts";
import { priceFileOf, type VenueSources } from "./venue_sources.ts";

type Log = (line: string) => void;

const WHAT = "the reporter's configuration";

const localSchema = fileSchema.extend({ venue: z.string().min(1).optional(), sourcesMin: fileSchema.shape.sourcesMin.unwrap().optional() });
type LocalFile = z.output<typeof localSchema>;

/** Throws CommandFailure "usage". */
export async function readReporterFiles(
  choice: SettingsChoice,
  environment: Environment,
  log: Log = () => undefined,
): Promise<ReporterConfig> {
  const { file } = choice;
  if (file === undefined && choice.venue === undefined) throw usageFailure(NO_SETTINGS);
  const { venue: named, ...local } = file === undefined ? localSchema.parse({}) : await readLocal(file);
  const path = venuePathOf(choice, named);
  const refuse = refusalOf([file ?? [], path ?? []].flat().join(" with "));
  const origin = { directory: dirname(file ?? "."), environment, refuse };
  if (path === undefined) return configOf(fileSchema.parse(local), origin);
  const shared = reporterSettingsIn(documentOf(await readTextFile(path, "the venue file"), { file: path }));
  const sources = Object.entries(shared.sources).map(([name, source]) => {
    if (source.csv === undefined) return [name, source] as const;
    // A deployment's folder has no subfolders, so it has each price file under the name of its source.
    const deployed = resolve(origin.directory, priceFileOf(name));
    const csv = choice.venue === undefined && existsSync(deployed) ? deployed : resolve(dirname(path), source.csv);
    return [name, { ...source, csv }] as const;
  });
  const notify: Log = (line) => log(`${file}: ${line}`);
  return configOf(withLocal({ ...shared, sources: Object.fromEntries(sources) }, local, { refuse, log: notify }), origin);
}

const refusalOf =
  (files: string): Refuse =>
  (message) => {
    throw usageFailure(`${WHAT} ${files}: ${message}`);
  };

async function readLocal(file: string): Promise<LocalFile> {
  try {
    return await readJsonFile(file, WHAT, localSchema, refusalOf(file));
  } catch (error) {
    if (!(error instanceof CommandFailure) || !/\.ya?ml$/i.test(file)) throw error;
    throw usageFailure(`${error.message}\nName a venue file with --venue`);
  }
}

/** A feed that the venue adds or removes, or a higher `sourcesMin`, does not make local rates and options a mistake. That would stop
 *  the reports of all feeds. */
function withLocal(shared: VenueSources, local: LocalFile, { refuse, log }: { readonly refuse: Refuse; readonly log: Log }): GivenFile {
  const ownSources = Array.isArray(local.sources) ? {} : local.sources;
  const listed = Array.isArray(local.sources) ? groupByFeed(local.sources, (text) => refuse(`sources: ${text}`)) : [];
  const ownFeeds = [...listed, ...Object.entries(local.feeds)];
  const ownSymbols = ownFeeds.map(([symbol]) => symbol.toUpperCase());
  const twice = ownSymbols.find((symbol, index) => ownSymbols.indexOf(symbol) < index);
  if (twice !== undefined) refuse(`feeds: ${twice} is named twice`);
  const feeds = { ...shared.feeds, ...Object.fromEntries(ownFeeds.map(([symbol, uses]) => [symbol.toUpperCase(), uses])) };
  const replaced = [
    ...Object.keys(ownSources).filter((name) => Object.hasOwn(shared.sources, name)),
    ...ownSymbols.filter((symbol) => Object.hasOwn(shared.feeds, symbol)),
    ...(local.sourcesMin === undefined ? [] : ["sourcesMin"]),
  ];
  if (replaced.length > 0) log(`overrides ${replaced.join(", ")} of the venue file`);

  const isFeed = ([symbol]: readonly [string, unknown]): boolean => Object.hasOwn(feeds, symbol.toUpperCase());
  const rates = Object.entries(local.rates);
  for (const [symbol] of rates.filter(isFeed)) log(`ignoring the rate ${symbol}, since the feed gives it`);
  const options = Object.entries(local.options);
  for (const [symbol] of options.filter((each) => !isFeed(each))) log(`ignoring the options of ${symbol}, which is no feed`);

  const { sourcesMin = shared.sourcesMin } = local;
  const fewest = Math.min(sourcesMin, ...options.filter(isFeed).map(([, uses]) => Object.keys(uses).length || 1));
  const optionSourcesMin = local.optionSourcesMin ?? local.sourcesMin;
  if (optionSourcesMin === undefined && fewest < sourcesMin) log(`options count with ${fewest} of their sources; set "optionSourcesMin"`);
  return {
    ...local,
    sources: { ...shared.sources, ...ownSources },
    feeds,
    rates: Object.fromEntries(rates.filter((each) => !isFeed(each))),
    options: Object.fromEntries(options.filter(isFeed)),
    sourcesMin,
    optionSourcesMin: optionSourcesMin ?? fewest,
  };
}
