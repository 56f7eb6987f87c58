/** X187: `reporter --check` shows each source's price and age once. It needs no key and no node. */

import { formatTable } from "../../../../command/result.ts";
import { coarsenessOf, decimalsFor } from "../../../types/markets/price_steps.ts";
import type { ReporterConfig } from "../node/reporter/config.ts";
import type { FeedReading, SourceReading } from "../node/reporter/price_board.ts";
import { type Reporting, runReporter } from "./reporting.ts";

export interface SourceCheck {
  readonly source: string;
  /** Null unless the source is a preset. */
  readonly pair: string | null;
  readonly quoted: number | null;
  readonly price: number | null;
  readonly ageMs: number | null;
  readonly status: SourceReading["status"] | "missing";
}

export interface FeedCheck {
  readonly feed: string;
  /** A rate converts other prices, and is not reported. */
  readonly isRate: boolean;
  readonly price: number | null;
  readonly problem: string | null;
  readonly sources: readonly SourceCheck[];
}

export interface Check {
  /** Every feed has a price, and every source counts. */
  readonly ok: boolean;
  readonly feeds: readonly FeedCheck[];
}

const STATUS_TEXTS: Readonly<Record<SourceCheck["status"], string>> = {
  ok: "ok",
  old: "too old",
  frozen: "frozen while the others move",
  noRate: "its rate has no price",
  missing: "no price",
};

/** Runs until the signal aborts; with `endsEarly`, only until all is well. */
export async function checkSources(
  { config, signal, log }: Pick<Reporting, "config" | "signal" | "log">,
  { endsEarly }: { readonly endsEarly: boolean },
): Promise<Check> {
  const done = new AbortController();
  let check = checkOf(config, new Map());
  await runReporter({
    config: { ...config, symbols: [...config.symbols, ...config.rates] },
    signal: AbortSignal.any([signal, done.signal]),
    log,
    publish(readings) {
      check = checkOf(config, readings);
      if (check.ok && endsEarly) done.abort();
      return Promise.resolve();
    },
  });
  return check;
}

export function describeCheck({ feeds }: Check): string {
  const textOf = (price: number | null): string => (price === null ? "-" : `${Number(price.toPrecision(10))}`);
  const rows = feeds.flatMap(({ feed, isRate, price, problem, sources }) => [
    ...sources.map((each) => [
      feed,
      each.pair === null ? each.source : `${each.source}:${each.pair}`,
      textOf(each.quoted),
      textOf(each.price),
      each.ageMs === null ? "-" : `${(each.ageMs / 1_000).toFixed(1)} s`,
      STATUS_TEXTS[each.status],
    ]),
    [feed, "median", "", textOf(price), "", problem ?? (isRate ? "a rate, not reported" : `would be reported${decimalsHintOf(price)}`)],
  ]);
  return formatTable([["feed", "source", "quoted", "price", "age", "status"], ...rows], { right: [2, 3, 4] });
}

/** The check asks no node, so it compares the price with the two decimals that a feed has by default (VF20). */
const decimalsHintOf = (price: number | null): string =>
  price !== null && coarsenessOf({ step: "0.01", price: `${price}` }) !== undefined ? `; give its feed ${decimalsFor(price)} decimals` : "";

function checkOf({ conversions, rates }: ReporterConfig, readings: ReadonlyMap<string, FeedReading>): Check {
  const feeds = [...conversions].map(([feed, uses]): FeedCheck => {
    const reading = readings.get(feed);
    const sources = [...uses].map(([source, { pair = null }]): SourceCheck => {
      const {
        quoted = null,
        price = null,
        ageMs,
        status = "missing" as const,
      } = reading?.details.find((each) => each.source === source) ?? {};
      return { source, pair, quoted, price, ageMs: ageMs === undefined ? null : Math.round(ageMs), status };
    });
    const problem = reading === undefined ? "not read yet" : (reading.problem ?? null);
    return { feed, isRate: rates.includes(feed), price: reading?.price ?? null, problem, sources };
  });
  return { ok: feeds.every(({ price, sources }) => price !== null && sources.every(({ status }) => status === "ok")), feeds };
}
