/** The newest price of each source for each feed. X89: a feed's price is the lower median of enough sources that spoke within 10 s. */

export const SOURCE_AGE_MS_MAX = 10_000;

export interface FeedReading {
  /** Undefined: too few sources. */
  readonly price: number | undefined;
  /** The recent prices, by the name of the source. */
  readonly sources: Readonly<Record<string, number>>;
}

export interface PriceBoard {
  note(observed: { readonly source: string; readonly symbol: string; readonly price: number; readonly atMs: number }): void;
  read(symbol: string, nowMs: number): FeedReading;
}

export function createPriceBoard({ sourcesMin }: { readonly sourcesMin: number }): PriceBoard {
  const bySymbol = new Map<string, Map<string, { readonly price: number; readonly atMs: number }>>();
  return {
    note({ source, symbol, price, atMs }) {
      bySymbol.set(symbol, (bySymbol.get(symbol) ?? new Map<string, never>()).set(source, { price, atMs }));
    },
    read(symbol, nowMs) {
      const recent = [...(bySymbol.get(symbol) ?? [])].filter(([, { atMs }]) => nowMs - atMs <= SOURCE_AGE_MS_MAX);
      const prices = recent.map(([, { price }]) => price).sort((a, b) => a - b);
      return {
        price: prices.length >= sourcesMin ? prices[(prices.length - 1) >> 1] : undefined,
        sources: Object.fromEntries(recent.map(([source, { price }]) => [source, price])),
      };
    },
  };
}
