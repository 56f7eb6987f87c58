/** X106: finds the options of a venue in its JSON, keeps the recent ones, and turns those of one expiry into a surface. */

import { parseExpiry } from "../../../../types/markets/series_symbols.ts";
import { fitSurface, type QuotedVolatility } from "../../../options/wire/fit.ts";
import { SURFACE_POINTS, VOLATILITY_PPM_MAX, VOLATILITY_PPM_MIN } from "../../../options/wire/series.ts";
import { yearsUntil } from "../../../options/wire/surface.ts";
import { type PathStep, priceAt, valueAt } from "./json_path.ts";
import { SOURCE_AGE_MS_MAX } from "./price_board.ts";

/** Where a source has the options of one feed. `rows` leads to a list or to one row, and the other paths begin at a row. */
export interface OptionPaths extends Readonly<Record<"rows" | "name" | "forward" | "volatility", readonly PathStep[]>> {
  readonly unit: "percent" | "fraction";
}

export interface OptionQuote extends QuotedVolatility {
  /** The symbol of the feed. */
  readonly symbol: string;
  readonly expiryMs: number;
}

export interface SurfaceReading {
  readonly symbol: string;
  readonly expiryMs: number;
  readonly forward: number;
  /** In millionths, at SURFACE_POINTS. */
  readonly volatilities: readonly number[];
  readonly sources: readonly string[];
}

export interface OptionBoard {
  note(observed: { readonly source: string; readonly quotes: readonly OptionQuote[]; readonly atMs: number }): void;
  withdraw(source: string): void;
  /** The expiries that enough sources have. `nowMs` is on the clock of `note`, and `timeMs` is the time of day. */
  read(times: Readonly<Record<"nowMs" | "timeMs", number>>): readonly SurfaceReading[];
}

type Kept = OptionQuote & { readonly atMs: number };

export const QUOTES_PER_SOURCE_MAX = 20_000;
/** One strike says nothing about the others. */
const STRIKES_MIN = 3;
/** As in BTC-25DEC26-60000-C, BTC-261225-60000-C, BTC-USD-261225-60000-P and XRP_USDC-25DEC26-0d625-C. */
const NAME = /^([A-Z\d]+)(?:[-_][A-Z]+)*-(\d\d?[A-Z]{3}\d\d(?:T\d{6})?|\d{6})-(\d+(?:[.D]\d+)?)-[CP](?:-[A-Z]+)?$/;

/** Rows of other underlyings, of futures, and with a volatility that the chain would refuse are left out. */
export function optionsIn(json: unknown, feeds: ReadonlyMap<string, OptionPaths>): readonly OptionQuote[] {
  return [...feeds].flatMap(([symbol, paths]) =>
    [valueAt(json, paths.rows)].flat().flatMap((row: unknown) => {
      const name = valueAt(row, paths.name);
      const [, base, date = "", digits = ""] = NAME.exec(typeof name === "string" ? name.slice(0, 64).toUpperCase() : "") ?? [];
      if (base !== symbol.split("/")[0]) return [];
      const expiryMs = parseExpiry(date.replace(/^(\d\d)(\d\d)(\d\d)$/, "20$1-$2-$3"));
      const [strike, forward] = [Number(digits.replace("D", ".")), priceAt(row, paths.forward)];
      const volatility = (priceAt(row, paths.volatility) ?? 0) / (paths.unit === "percent" ? 100 : 1);
      const isInRange = 1e6 * volatility >= VOLATILITY_PPM_MIN && 1e6 * volatility <= VOLATILITY_PPM_MAX;
      return expiryMs === undefined || forward === undefined || strike === 0 || !isInRange
        ? []
        : { symbol, expiryMs, strike, forward, volatility };
    }),
  );
}

export function createOptionBoard({ sourcesMin }: { readonly sourcesMin: number }): OptionBoard {
  const bySource = new Map<string, Map<string, Kept>>();
  return {
    note({ source, quotes, atMs }) {
      const kept = bySource.get(source) ?? new Map<string, Kept>();
      bySource.set(source, kept);
      for (const quote of quotes) {
        const key = `${expiryKeyOf(quote)} ${quote.strike}`;
        if (kept.size < QUOTES_PER_SOURCE_MAX || kept.has(key)) kept.set(key, { ...quote, atMs });
      }
    },
    withdraw: (source) => void bySource.delete(source),
    read({ nowMs, timeMs }) {
      const fitted = [...bySource].flatMap(([source, kept]) => {
        for (const [key, { atMs, expiryMs }] of kept) if (nowMs - atMs > SOURCE_AGE_MS_MAX || expiryMs <= timeMs) kept.delete(key);
        const expiries = [...Map.groupBy(kept.values(), expiryKeyOf).values()].filter(({ length }) => length >= STRIKES_MIN);
        return expiries.map((quotes) => surfaceOf(source, quotes, timeMs));
      });
      const agreed = [...Map.groupBy(fitted, expiryKeyOf).values()].filter(({ length }) => length >= sourcesMin);
      return agreed.map((all) => ({
        ...(all[0] as SurfaceReading),
        forward: medianOf(all.map(({ forward }) => forward)),
        volatilities: SURFACE_POINTS.map((_, point) => medianOf(all.map(({ volatilities }) => volatilities[point] as number))),
        sources: all.flatMap(({ sources }) => sources),
      }));
    },
  };
}

/** The forward is that of the newest response, because it moves faster than volatilities do. */
function surfaceOf(source: string, quotes: readonly Kept[], timeMs: number): SurfaceReading {
  const { symbol, expiryMs } = quotes[0] as Kept;
  const newestMs = Math.max(...quotes.map(({ atMs }) => atMs));
  const forward = medianOf(quotes.flatMap((each) => (each.atMs === newestMs ? each.forward : [])));
  return { symbol, expiryMs, forward, volatilities: fitSurface(quotes, yearsUntil(expiryMs, timeMs)), sources: [source] };
}

const expiryKeyOf = ({ symbol, expiryMs }: Pick<OptionQuote, "symbol" | "expiryMs">): string => `${symbol} ${expiryMs}`;
const medianOf = (numbers: number[]): number => numbers.sort((a, b) => a - b)[(numbers.length - 1) >> 1] as number;
