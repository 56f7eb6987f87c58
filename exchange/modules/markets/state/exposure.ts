/** X256: the subaccounts whose orders may not have been able to trade lately, and so do not count as rested. A subaccount's record has no
 *  word to spare, so the time lies in a record like those of its quote numbers, under a market that does not exist. */

import { UNEXPOSED_MS } from "../limits.ts";
import { QUOTE_NUMBER, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

const NO_MARKET = 0;

/** Only for subaccounts that trade contracts. In a full table one gets no new record. */
export function interruptExposure(state: MarketsState, subaccount: number, timeMs: number): void {
  const { changes, subaccounts, quoteNumbers, holdings, limits } = state;
  if (!changes.exposedFunding || subaccounts.get(subaccount, SUBACCOUNT.claimedBy) === 0) return;
  const found = quoteNumbers.find(subaccount, NO_MARKET);
  if (found === 0 && holdings.records.count >= limits.holdingsMax) return;
  holdings.records.setInteger(found || quoteNumbers.add(subaccount), QUOTE_NUMBER.exposedFromMs, timeMs + UNEXPOSED_MS);
}

export function isExposed({ quoteNumbers, holdings }: MarketsState, subaccount: number, timeMs: number): boolean {
  const found = quoteNumbers.find(subaccount, NO_MARKET);
  return found === 0 || holdings.records.getInteger(found, QUOTE_NUMBER.exposedFromMs) <= timeMs;
}
