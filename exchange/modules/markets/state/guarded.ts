/** X120: what the markets read and do for their listener. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { GRAINS_MAX } from "../limits.ts";
import { interruptExposure } from "./exposure.ts";
import { LISTENER } from "./listener.ts";
import { HOLDING, MARKET, ORDER, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { type FillListener, type Guarding, ORDER_FLAGS } from "./service.ts";
import { uncrossedAskOf } from "./uncrossed_ask.ts";

/** The flags of the orders that a paused subaccount keeps. */
export const SURVIVES_PAUSE = ORDER_FLAGS.reduceOnly | ORDER_FLAGS.forced;

/** The checks of the service (X83). `checked` returns its argument, or throws. */
interface Checks {
  checked(subaccount: number): number;
  beforeWrite(): void;
  beforeChange(work: number): void;
}

export function createGuarding(state: MarketsState, { checked, beforeWrite, beforeChange }: Checks): Guarding {
  const { subaccounts, orders, holdings } = state;
  return {
    isAboveLossLimit: (subaccount, asset) =>
      state.clearings.declared?.calleeOf<FillListener>(LISTENER)?.callbacks.isAboveLimit(subaccount, asset) === true,
    setPause(subaccount, tillMs) {
      beforeWrite();
      subaccounts.setInteger(checked(subaccount), SUBACCOUNT.pausedTillMs, tillMs);
    },
    endPausedOrders(subaccount) {
      beforeChange(1 + orders.lists.countOf(checked(subaccount)));
      endPausedOrders(state, subaccount);
    },
    setSealedOnly(subaccount, tillMs) {
      beforeWrite();
      subaccounts.set(checked(subaccount), SUBACCOUNT.sealedTillSecond, Math.ceil(tillMs / 1_000));
    },
    interruptExposure(subaccount, timeMs) {
      beforeWrite();
      interruptExposure(state, checked(subaccount), timeMs);
    },
    sealedTillMsOf: (subaccount) => 1_000 * subaccounts.get(checked(subaccount), SUBACCOUNT.sealedTillSecond),
    holdingOf(subaccount, asset) {
      const holding = holdings.find(checked(subaccount), asset);
      return holding === 0 ? 0 : holdings.free(holding) + holdings.reserved(holding);
    },
    spotWorthOf: (subaccount, asset) => spotWorthOf(state, checked(subaccount), asset),
  };
}

/** X84: in descending order of slot. */
function endPausedOrders({ orders }: MarketsState, subaccount: number): void {
  const slots: number[] = [];
  for (let slot = orders.lists.firstOf(subaccount); slot !== 0; slot = orders.lists.next(slot)) slots.push(slot);
  for (const slot of Uint32Array.from(slots).sort().reverse())
    if ((orders.records.get(slot, ORDER.flags) & SURVIVES_PAUSE) === 0) orders.end(slot, GONE_REASONS.paused);
}

/** At most GRAINS_MAX. */
function spotWorthOf({ holdings, markets, book, previousAsks, changes }: MarketsState, subaccount: number, quote: number): number {
  const held = new Map<number, number>();
  for (let slot = holdings.firstOf(subaccount); slot !== 0; slot = holdings.next(slot))
    held.set(holdings.records.get(slot, HOLDING.asset), holdings.free(slot) + holdings.reserved(slot));
  let worth = held.get(quote) ?? 0;
  held.delete(quote);
  for (let market = 1; market <= markets.count && held.size > 0; market++) {
    const base = markets.get(market, MARKET.base);
    const mean = markets.get(market, MARKET.mean);
    if (mean === 0 || markets.get(market, MARKET.isClosed) !== 0 || markets.get(market, MARKET.quote) !== quote) continue;
    const lots = Math.floor((held.get(base) ?? 0) / markets.getInteger(market, MARKET.lot));
    // Two accounts can raise the mean past honest quotes, and with it a loss limit (X547).
    const ask = previousAsks.get(market) ?? uncrossedAskOf(book, market);
    const price = changes.crossingMakersCount ? Math.min(mean, ask || mean) : mean;
    worth = Math.min(GRAINS_MAX, worth + lots * price * markets.getInteger(market, MARKET.tickValue));
    held.delete(base);
  }
  return worth;
}
