/** What the markets keep for the module that clears their contracts: the kind of margin (X420), and which contracts are isolated (X423). */

/** Reading costs no work. */
export interface MarginTerms {
  /** Undefined under portfolio margin. 0 if the venue began with segregated margin. */
  lastDayMs(): number | undefined;
  segregate(lastDayMs: number): void;
  isIsolated(market: number): boolean;
  /** For one of the caller's markets. */
  isolate(market: number): void;
}
