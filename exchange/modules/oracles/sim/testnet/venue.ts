/** The feeds of a venue file on a testnet. Its reporters run the real program, on mock sources in place of those that the file names. */

import { pause } from "../../../../../command/pause.ts";
import type { VenueContext, VenueWorkload } from "../../../../testnet/workload.ts";
import { detailsOf, type Venue } from "../../../../venue_file/venue.ts";
import { oracles as declaration } from "../../api.ts";
import { oracles } from "../../client/index.ts";
import { runReporter, sendReports } from "../../commands/reporting.ts";
import { section } from "../../commands/venue_section.ts";
import type { ReporterConfig } from "../../node/reporter/config.ts";
import { FROZEN_DEFAULT } from "../../node/reporter/price_board.ts";
import type { Source } from "../../node/reporter/source.ts";

/** Where a price starts if the file does not say, in steps of its last decimal. */
const STEPS_DEFAULT = 100_000;
const SOURCES = ["mock-1", "mock-2", "mock-3"];
/** Each source is up to so much off the mock price. */
const NOISE = 0.00005;
const EVERY_MS = 1_000;

export const traffic: VenueWorkload = {
  mockPrices: (venue) => detailsOf(venue, section)?.feeds.map(({ symbol, mockPrice }) => [symbol, mockPrice]) ?? [],
  start: startReporters,
};

async function startReporters(venue: Venue, context: VenueContext): Promise<void> {
  const { feeds = [], reporters = [] } = detailsOf(venue, section) ?? {};
  const prices = feeds.map(({ symbol, decimals }) => [symbol, context.priceOf(symbol, STEPS_DEFAULT / 10 ** decimals)] as const);
  const source: Source = async ({ signal, onPrice }) => {
    for (; !signal.aborted; await pause(EVERY_MS, signal))
      for (const [symbol, price] of prices)
        onPrice({ symbol, price: price() * (1 + NOISE * (2 * Math.random() - 1)), atMs: performance.now() });
  };
  const config: ReporterConfig = {
    symbols: feeds.map(({ symbol }) => symbol),
    sources: new Map(SOURCES.map((name) => [name, source])),
    sourcesMin: SOURCES.length,
    rates: [],
    rateSourcesMin: 0,
    conversions: new Map(),
    frozen: FROZEN_DEFAULT,
    optionSymbols: [],
    optionSourcesMin: 0,
  };
  const decimals = new Map(feeds.map((feed) => [feed.symbol, feed.decimals]));
  for (const { name } of reporters) {
    const publish = sendReports({ oracles: context.clientOf(name).use(oracles).oracles, decimals }, { accepted: 0, failed: 0 });
    context.own(runReporter({ config, signal: context.signal, log: () => undefined, publish }));
  }
  const reader = context.maker.use(declaration).oracles;
  await context.until("the first index of each feed", async () => {
    const read = await reader.feeds({});
    return read.ok && (read.value?.feeds ?? []).every(({ status }) => status === "valid");
  });
}
