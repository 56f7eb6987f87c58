/** What keeps a resting order from trading, for takers (X23) and for a clearing that reads its book (X162). Reads only. */

import type { DeclaredModules } from "../../../../ledger/modules/callbacks.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { deadlineOf, isSwitchDue } from "./dead_mans_switch.ts";
import { isExposed } from "./exposure.ts";
import { deadlineTimeAt } from "./grace.ts";
import { SURVIVES_PAUSE } from "./guarded.ts";
import { LISTENER, StepListener } from "./listener.ts";
import { MARKET, MARKET_ASSET, ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { restedOf } from "./replacements.ts";
import { type FillListener, ORDER_FLAGS, type RestingOrder } from "./service.ts";

/** A market's step, or what stands for one. */
interface Step {
  readonly height: number;
  readonly timeMs: number;
  readonly listener: Pick<StepListener, "isOn">;
}

/** Why a resting order is cancelled instead of trading (X18, X26, X76); undefined: it may trade. */
export function whyIneligible(state: MarketsState, resting: number, step: Step): number | undefined {
  const { orders, subaccounts, massCancels } = state;
  if (massCancels.isCancelDeferred(resting)) return GONE_REASONS.cancelled;
  const tillMs = orders.records.getInteger(resting, ORDER.tillMs);
  if (tillMs !== 0 && tillMs <= step.timeMs) return GONE_REASONS.time;
  const subaccount = orders.records.get(resting, ORDER.subaccount);
  const isPaused = step.listener.isOn && subaccounts.getInteger(subaccount, SUBACCOUNT.pausedTillMs) > deadlineTimeAt(state, step.timeMs);
  if (isPaused && (orders.records.get(resting, ORDER.flags) & SURVIVES_PAUSE) === 0) return GONE_REASONS.paused;
  const isSwitchFired = isSwitchDue(deadlineOf(subaccounts, subaccount), step);
  return isSwitchFired && (orders.records.get(resting, ORDER.flags) & ORDER_FLAGS.forced) === 0 ? GONE_REASONS.silence : undefined;
}

/** A side of a contract market in the order in which it trades. The listener is only asked, so its step needs no end. */
export function* restingOrdersOf(
  state: MarketsState,
  declared: DeclaredModules,
  { market, isSell }: { readonly market: number; readonly isSell: boolean },
): Generator<RestingOrder> {
  const { book, markets, assets } = state;
  const { records } = state.orders;
  if (markets.get(market, MARKET.endingReason) !== 0) return;
  const asset = markets.get(market, MARKET.quote);
  const unit = assets.getInteger(assets.find(Uint32Array.of(asset)), MARKET_ASSET.unit);
  const listener = new StepListener();
  const callee = declared.calleeOf<FillListener>(LISTENER);
  listener.begin(callee, { market, isContract: true, asset, unit, tickValue: markets.getInteger(market, MARKET.tickValue) });
  const step = { height: declared.block.height, timeMs: declared.block.timeMs, listener };
  const viewOf = (order: number, price: number): RestingOrder => ({
    subaccount: records.get(order, ORDER.subaccount),
    flags: records.get(order, ORDER.flags),
    price,
    size: records.get(order, ORDER.size),
    rested: isExposed(state, records.get(order, ORDER.subaccount), step.timeMs)
      ? restedOf(records, order, step.timeMs)
      : { price: 0, size: 0 },
    // The book keeps an order that has ended in this block until the markets trade.
    isDead: records.get(order, ORDER.status) !== STATUS.open || whyIneligible(state, order, step) !== undefined,
    isAllowed: (size) => listener.allowsOrder(records.table, order, { price, size }),
  });
  for (let price = book.best(market, isSell); price !== 0; price = book.worse(market, isSell, price)) {
    const first = book.first(market, isSell, price);
    let order = first;
    do {
      yield viewOf(order, price);
      order = book.behind(order);
    } while (order !== first);
  }
}
