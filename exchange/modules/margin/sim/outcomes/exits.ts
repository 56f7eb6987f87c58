/** X312: a due trigger is sent, its order takes all that rests within its limit, and the auction for which it waits ends. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import { changesOf } from "../../../../../types/revisions.ts";
import { TRIGGERED_ORDER_ID_FIRST } from "../../../../types/markets/history_routes.ts";
import { margin } from "../../api.ts";
import { nameOf } from "../invariants.ts";
import { marginOf, readRow } from "../tables.ts";
import { allows, describeOrder, isSent, otherSide, signOf } from "./book.ts";
import { isActive, type Observed, type OutcomeCheck, type Setting, type Step } from "./observed.ts";

/** Whether its auction is still due after the block. */
export const isStalled = ({ contract, conditions: { auction } }: Step, { timeMs }: Observed): boolean =>
  isActive(contract) && auction !== undefined && auction.atMs <= timeMs;

/** An order that cannot trade would have left the book when it was met, so any order within the limit counts. */
export function unfilledOrders({ reach }: Setting): OutcomeCheck {
  return function* ({ steps }) {
    for (const { before, events, conditions } of steps) {
      for (const { event, book } of before.book.replay(events)) {
        if (event.type !== "gone") continue;
        if (event.why === "room" && isSent(event)) yield `${describeOrder(event)}, a stop or a liquidation, ends for lack of room`;
        if (event.why !== "unfilled" && event.why !== "band") continue;
        const hasWaited = book.find(event) !== undefined;
        reach(hasWaited ? "X312 unfilled in an auction" : "X312 unfilled taker");
        const other = book.best(otherSide(event.side));
        if (other === undefined || !allows(event, other.price)) continue;
        const isInBand = Math.min(event.price, other.price) <= conditions.high && Math.max(event.price, other.price) >= conditions.low;
        if (isInBand || !hasWaited) yield `${describeOrder(event)} ends unfilled at ${event.price} beside an order at ${other.price}`;
      }
    }
  };
}

export function dueAuctions({ marketLimits, reach }: Setting): OutcomeCheck {
  let stalls = new Map<number, { readonly blocks: number; readonly orders: number }>();
  return function* (observed) {
    const earlier = stalls;
    stalls = new Map();
    const stalled = observed.steps.filter((step) => isStalled(step, observed));
    for (const { contract, before } of stalled) {
      const { market } = contract;
      if (before.conditions.auction === undefined) reach("X312 waiting auction");
      // Older auctions go first, so their orders count too.
      const { blocks, orders } = earlier.get(market) ?? { blocks: 0, orders: stalled.flatMap(({ book }) => book.orders).length };
      stalls.set(market, { blocks: blocks + 1, orders });
      if (blocks >= 2 + Math.ceil(orders / marketLimits.endsMax))
        yield `the auction of market ${market} is unfinished after ${blocks + 1} blocks, and began with ${orders} orders`;
    }
  };
}

/** X580: whether a persistent trigger leaves an order at this price alone. The market may have left its auctions during the block. */
function isTooFar(step: Step, { ledger }: Observed, { side, price }: Parameters<typeof allows>[0]): boolean {
  const { contract, conditions, before } = step;
  if (!changesOf(ledger.modules.revision).triggersStayNearMark || (conditions.auction && before.conditions.auction)) return false;
  const width = Math.max(1, Math.floor((contract.mark * Math.max(contract.initialPpm >>> 2, 10_000)) / 1_000_000));
  return signOf(side) * (price - contract.mark) > width;
}

export function dueTriggers({ limits, reach }: Setting): OutcomeCheck {
  const retryPlaces = Math.floor(limits.firedMax / 2);
  /** By trigger and last firing, the blocks that it may still miss. */
  let waits = new Map<string, number>();
  return function* (observed) {
    const module = marginOf(observed.ledger);
    const triggers = rowsOf(observed.ledger, margin, "triggers");
    const earlier = waits;
    waits = new Map();
    for (const trigger of triggers) {
      const { owner, subaccount, id, side, sequence } = trigger;
      const step = observed.steps.find(({ contract }) => contract.market === trigger.market);
      if (step === undefined || !isActive(step.contract)) continue;
      if ((trigger.kind === "stop" ? 1 : -1) * signOf(side) * (step.contract.mark - trigger.triggerPrice) < 0) continue;
      const { firedSecond = 0, pendingSize = 0 } = (module && readRow(module, "triggerOptions", { owner, subaccount, id })) ?? {};
      const best = step.before.book.best(otherSide(side));
      if (best === undefined || !allows({ side, price: trigger.limit }, best.price) || pendingSize >= trigger.size) continue;
      if (firedSecond > 0 && isTooFar(step, observed, { side, price: best.price })) continue;
      const order = step.before.book.find({ subaccount: observed.slotOf(trigger), id: TRIGGERED_ORDER_ID_FIRST + sequence });
      const places = firedSecond === 0 ? limits.firedMax - retryPlaces : retryPlaces;
      if (firedSecond >= observed.second || order !== undefined || places === 0) continue;
      reach("X312 trigger waits");
      const key = `${sequence} ${firedSecond}`;
      const left = earlier.get(key) ?? 1 + Math.ceil(triggers.length / places);
      waits.set(key, left - 1);
      if (left === 0) yield `trigger ${id} of ${nameOf(trigger)} is not sent in time beside an order at ${best.price}`;
    }
  };
}
