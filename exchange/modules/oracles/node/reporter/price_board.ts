/** The newest price of each source for each feed. X89: a feed's price is the lower median of enough sources that spoke within 10 s.
 *  X181: a frozen source does not count. X182: prices are converted before the median. */

import type { Observed } from "./quote.ts";

export const SOURCE_AGE_MS_MAX = 10_000;
export const FROZEN_DEFAULT: Frozen = { afterMs: 60_000, percent: 0.5 };
/** Of two prices the lower one is the median, so one wrong source could set a rate. */
const RATE_HIGH_PER_LOW_MAX = 1.02;

export interface Frozen {
  readonly afterMs: number;
  readonly percent: number;
}

export interface Conversion {
  /** Comes before the factors. */
  readonly inverts: boolean;
  /** Constants, and symbols of feeds or rates, which form no cycle. */
  readonly factors: readonly (number | string)[];
}

export interface BoardRules {
  readonly sourcesMin: number;
  /** X182: the symbols that only convert others, and the sources that each needs. */
  readonly rates?: readonly string[];
  readonly rateSourcesMin?: number;
  /** By the symbol, then by the name of the source. */
  readonly conversions?: ReadonlyMap<string, ReadonlyMap<string, Conversion>>;
  readonly frozen?: Frozen;
}

export interface SourceReading {
  readonly source: string;
  /** As the source sent it. */
  readonly quoted: number;
  /** In the feed's units. Undefined: a rate has no price. */
  readonly price: number | undefined;
  /** Since the source sent the price, whatever heartbeats followed. */
  readonly ageMs: number;
  readonly status: "ok" | "old" | "frozen" | "noRate";
}

export interface FeedReading {
  readonly price: number | undefined;
  /** Why there is no price. */
  readonly problem: string | undefined;
  /** The prices that count, by the name of the source. */
  readonly sources: Readonly<Record<string, number>>;
  /** Every source that has ever given a price. */
  readonly details: readonly SourceReading[];
}

export interface PriceBoard {
  note(observed: Observed & { readonly source: string }): void;
  /** Each of the source's prices counts as old until it is sent again. */
  withdraw(source: string): void;
  read(symbol: string, nowMs: number): FeedReading;
}

interface Kept extends Observed {
  /** Since when the source has had this price, and whether it had another one before. */
  readonly sinceMs: number;
  readonly hasChanged: boolean;
}

type Candidate = SourceReading & Pick<Kept, "sinceMs" | "hasChanged">;

export function createPriceBoard(rules: BoardRules): PriceBoard {
  const { sourcesMin, rates = [], rateSourcesMin = sourcesMin, conversions, frozen = FROZEN_DEFAULT } = rules;
  const bySymbol = new Map<string, Map<string, Kept>>();

  /** `known` has the rates that this reading has computed already. */
  function read(symbol: string, nowMs: number, known: Map<string, FeedReading>): FeedReading {
    const factorOf = (factor: number | string): number =>
      typeof factor === "number" ? factor : ((known.get(factor) ?? read(factor, nowMs, known)).price ?? Number.NaN);
    const all = [...(bySymbol.get(symbol) ?? [])].map(
      ([source, { price: quoted, atMs, quotedMs = atMs, sinceMs, hasChanged }]): Candidate => {
        const { inverts = false, factors = [] } = conversions?.get(symbol)?.get(source) ?? {};
        const product = factors.reduce<number>((result, factor) => result * factorOf(factor), inverts ? 1 / quoted : quoted);
        const price = product > 0 && product < Infinity ? product : undefined;
        const status = nowMs - atMs <= SOURCE_AGE_MS_MAX ? (price === undefined ? "noRate" : "ok") : "old";
        return { source, quoted, price, ageMs: nowMs - quotedMs, status, sinceMs, hasChanged };
      },
    );
    const recent = all.filter(({ status }) => status === "ok");
    const details = all.map((each) =>
      each.status === "ok" && nowMs - each.sinceMs >= frozen.afterMs && isLeftBehind(each, recent, frozen)
        ? { ...each, status: "frozen" as const }
        : each,
    );
    const isRate = rates.includes(symbol);
    const reading = readingOf(details, { isRate, least: isRate ? rateSourcesMin : sourcesMin });
    known.set(symbol, reading);
    return reading;
  }

  return {
    note({ source, ...observed }) {
      const kept = bySymbol.get(observed.symbol) ?? new Map<string, Kept>();
      const before = kept.get(source);
      const { sinceMs, hasChanged } =
        before?.price === observed.price ? before : { sinceMs: observed.atMs, hasChanged: before !== undefined };
      bySymbol.set(observed.symbol, kept.set(source, { ...observed, sinceMs, hasChanged }));
    },
    withdraw(source) {
      for (const kept of bySymbol.values()) {
        const last = kept.get(source);
        if (last !== undefined) kept.set(source, { ...last, quotedMs: last.quotedMs ?? last.atMs, atMs: -Infinity });
      }
    },
    read: (symbol, nowMs) => read(symbol, nowMs, new Map()),
  };
}

/** X181: it takes two other sources and a majority of them, so that one wrong source cannot remove a steady one. */
function isLeftBehind({ price: own = 0, sinceMs }: Candidate, recent: readonly Candidate[], { percent }: Frozen): boolean {
  const moved = recent.filter(
    (other) => other.hasChanged && other.sinceMs > sinceMs && 100 * Math.abs((other.price ?? 0) / own - 1) > percent,
  );
  return moved.length >= 2 && 2 * moved.length > recent.length - 1;
}

function readingOf(
  details: readonly SourceReading[],
  { isRate, least }: { readonly isRate: boolean; readonly least: number },
): FeedReading {
  const counted = details.flatMap(({ source, price, status }) =>
    status === "ok" && price !== undefined ? [[source, price] as const] : [],
  );
  const prices = counted.map(([, price]) => price).sort((a, b) => a - b);
  const [low = 0, high = 0] = prices;
  const disagree = isRate && prices.length === 2 && high > low * RATE_HIGH_PER_LOW_MAX;
  const problem =
    prices.length < least
      ? `${prices.length} sources have a price, and it needs ${least}`
      : disagree
        ? "its two sources differ by more than 2 %"
        : undefined;
  return {
    price: problem === undefined ? prices[(prices.length - 1) >> 1] : undefined,
    problem,
    sources: Object.fromEntries(counted),
    details,
  };
}
