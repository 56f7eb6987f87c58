/** X420, X423: which contracts may share an account. The markets only keep these terms for the module that clears the contracts. */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import type { MarginTerms } from "./margin_terms_service.ts";
import { MARKET, MARKETS_META } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

const WORD = 2 ** 32;

/** `own` throws unless the caller clears the market. */
export const createMarginTerms = (state: MarketsState, beforeWrite: () => void, own: (market: number) => number): MarginTerms => ({
  lastDayMs: () => (state.meta.get(MARKETS_META.isSegregated) === 0 ? undefined : readInteger(state.meta.words, MARKETS_META.lastDayMs)),
  segregate(lastDayMs) {
    beforeWrite();
    state.meta.set(MARKETS_META.isSegregated, 1);
    state.meta.set(MARKETS_META.lastDayMs, lastDayMs % WORD);
    state.meta.set(MARKETS_META.lastDayMs + 1, Math.floor(lastDayMs / WORD));
  },
  isIsolated: (market) => state.markets.get(market, MARKET.isIsolated) !== 0,
  isolate(market) {
    beforeWrite();
    state.markets.set(own(market), MARKET.isIsolated, 1);
  },
});
