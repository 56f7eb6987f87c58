/** The section `feeds` of a venue file: the price feeds, their reporters, and the sources that these read. */

import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { fittingListOf } from "../../../../node/config/genesis_list.ts";
import { readJson } from "../../../../node/config/json_text.ts";
import { formatPercent, formatUnits } from "../../../../types/assets/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { decimalsFor } from "../../../types/markets/price_steps.ts";
import type { YamlDocument } from "../../../venue_file/document.ts";
import * as field from "../../../venue_file/fields.ts";
import { at, refuse } from "../../../venue_file/mistakes.ts";
import { parseSection, VENUE_FILE } from "../../../venue_file/program_settings.ts";
import type { PriceStep } from "../../../venue_file/review.ts";
import { defineSection, type VenueProgram, type VenueReader } from "../../../venue_file/venue.ts";
import { oracles } from "../api.ts";
import { SOURCES_MAX } from "../node/reporter/config_schema.ts";
import * as limits from "../wire/feeds.ts";
import { withOwnSettings } from "./own_settings.ts";
import { copiedFilesOf, priceFilesOf, SOURCES_FILE, sourcesSchema, type VenueSources, venueSourcesOf } from "./venue_sources.ts";

export interface VenueFeed extends limits.ListedFeed {
  /** Where a testnet's mock sources start. */
  readonly mockPrice: string | undefined;
}

export interface FeedsDetails {
  /** In a genesis they are numbered from 1 in this order. */
  readonly feeds: readonly VenueFeed[];
  /** They report all feeds. Empty without feeds. */
  readonly reporters: readonly { readonly name: string; readonly id: AccountId }[];
  /** VF32: a reporter's files for only some of the feeds. Throws KeyError if these need another one as a rate. */
  readonly filesOf: (symbols: readonly string[]) => VenueProgram["files"];
}

/** A reporter's number is added, since several may share a host. */
const METRICS_PORT = 9_480;

const DECIMALS_DEFAULT = 2;

const feed = field.keys({
  decimals: field
    .whole(0, limits.FEED_DECIMALS_MAX)
    .optional()
    .describe("The decimals of the index. By default 2, if the price is at least 10."),
  jumpLimit: field
    .percent(limits.JUMP_PPM_MIN, limits.JUMP_PPM_MAX)
    .prefault(formatPercent(limits.JUMP_PPM_DEFAULT))
    .describe("A larger move becomes the index only if the next two seconds confirm it."),
  sources: sourcesSchema,
  mockPrice: field.decimal.optional().describe("About the present price. Steps are checked against it, and a testnet starts there."),
});

const schema = field
  .keys({
    prices: field.named(field.PAIR, feed, limits.FEEDS_MAX).prefault({}).describe("The feeds, each as BASE/QUOTE."),
    reporters: field
      .whole(limits.REPORTERS_MIN, limits.REPORTERS_MAX)
      .prefault(limits.REPORTERS_MIN)
      .describe("How many accounts report all feeds. Their names are reporter-1, reporter-2 and so on."),
    reporterFunds: field.amount
      .prefault(1_000)
      .describe("What each reporter starts with, in the fee asset. It pays for a report every second."),
    sourcesMin: field.whole(1, SOURCES_MAX).prefault(3).describe("A feed is reported only while so many of its sources have a price."),
  })
  .describe("Outside prices, and the reporters that bring them onto the chain.");

export const section = defineSection({
  key: "feeds",
  schema,
  example: `# Outside prices. Each reporter is a program that reads the sources and sends their median every
# second. The median of the reporters is the index, at which perpetuals are marked.
feeds:
  reporters: 4 # more than two thirds of them must run
  prices:
    BTC/USD:
      decimals: 2
      jumpLimit: 5% # a larger move counts only after two more seconds confirm it
      mockPrice: 60000 # for testnets, whose reporters read no exchange
      # Exchanges and their pairs; three must have a price. USDT is converted at its market rate.
      sources:
        binance: BTC/USDT
        okx: BTC/USDT
        bitstamp: BTC/USD
        coinbase: BTC/USD
        kraken: BTC/USD
`,
  resolve(given, scope) {
    const feeds = given.prices.map(([symbol, { decimals = DECIMALS_DEFAULT, jumpLimit, mockPrice }]) => {
      const steps = Number(mockPrice ?? 1) * 10 ** decimals;
      if (mockPrice !== undefined && !(steps >= 1 && steps < limits.PRICE_LIMIT))
        refuse(
          ["prices", symbol, "mockPrice"],
          `is no price of a feed with ${decimals} decimals${steps > 0 ? `; write ${adviceFor(mockPrice)}` : ""}`,
        );
      return { symbol, decimals, jumpPpm: jumpLimit, mockPrice };
    });
    const list = at(["prices"], () =>
      fittingListOf(limits.formatFeedList(feeds), {
        bytesMax: limits.FEED_LIST_BYTES_MAX,
        isRunning: scope.isRunning,
        adviceFor: (count) => `${count} of these feeds; open the others later with "sealstone feed set"`,
      }),
    );
    const funds = at(["reporterFunds"], () => field.unitsOf(given.reporterFunds, scope.feeAsset, 120));
    const reporters = Array.from({ length: feeds.length === 0 ? 0 : given.reporters }, (_, index) => {
      const name = `reporter-${index + 1}`;
      return { name, id: at(["reporters"], () => scope.account(name, { name, seedFile: `${name}/account.seed`, funds })) };
    });
    function filesOf(symbols: readonly string[]): VenueProgram["files"] {
      const prices = given.prices.filter(([symbol]) => symbols.includes(symbol));
      return prices.length === 0 ? {} : at(["prices"], () => copiedFilesOf(venueSourcesOf(prices, given.sourcesMin)));
    }
    const files = filesOf(feeds.map(({ symbol }) => symbol));
    const reader = readerOf(venueSourcesOf(given.prices, given.sourcesMin));
    const programs = reporters.map(
      ({ name }, index): VenueProgram => ({
        account: name,
        reader,
        files,
        merge: (file) => (file.name === SOURCES_FILE ? withOwnSettings(file) : file.wanted),
        metricsPort: METRICS_PORT + index + 1,
        argumentsIn: (folder) => ["feed", "report", `${folder}/${SOURCES_FILE}`],
      }),
    );
    const details: FeedsDetails = { feeds, reporters, filesOf };
    const { parameters } = plannedModuleOf(oracles, { feeds: list, reporters: limits.encodeReporters(reporters.map(({ id }) => id)) });
    const priceSteps = given.prices.map(([pair, { decimals, mockPrice }]): PriceStep => {
      const step = formatUnits(1, decimals ?? DECIMALS_DEFAULT);
      return { path: ["prices", pair, "decimals"], pair, step, isDefault: decimals === undefined, isOfIndex: true, mockPrice, adviceFor };
    });
    return { details, parameters, programs, priceSteps };
  },
});

/** Throws CommandFailure "usage". */
export function reporterSettingsIn(document: YamlDocument): VenueSources {
  const { prices, sourcesMin } = parseSection(document, { key: "feeds", schema });
  return document.locate(() => at(["feeds", "prices"], () => venueSourcesOf(prices, sourcesMin)));
}

function readerOf(sources: VenueSources): VenueReader {
  return {
    local: { name: SOURCES_FILE, text: `${JSON.stringify({ venue: VENUE_FILE }, undefined, 2)}\n` },
    priceFiles: priceFilesOf(sources),
    venueNamedIn(text) {
      const json = readJson(text);
      return json.ok ? Object(json.value).venue : null;
    },
    settingsIn: reporterSettingsIn,
  };
}

const adviceFor = (price: string): string => `"decimals: ${decimalsFor(price)}"`;
