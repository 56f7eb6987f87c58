/** X311: no account uses more of a shared budget than it has brought or paid for, whether or not the block runs out. */

import { ORDER_ID_MAX } from "../../../../types/markets/markets.ts";
import { nameOf } from "../invariants.ts";
import { describeOrder, isSent, keyOf } from "./book.ts";
import { isStalled } from "./exits.ts";
import type { Observed, OutcomeCheck, Setting, Step } from "./observed.ts";

/** Each order has paid for its end, and a reduce-only one also for one move of its limit. No order may spend another's. */
export function accountRemovals(setting: Setting): OutcomeCheck {
  const moved = new Set<string>();
  return function* (observed) {
    const placed = observed.operations.flatMap(({ operation, subaccount, result }) =>
      operation.type === "place" && result === "ok" ? [[keyOf({ subaccount, id: operation.id }), operation] as const] : [],
    );
    const placedByKey = new Map(placed);
    for (const step of observed.steps) {
      let arrived = 0;
      for (const { event, book } of step.before.book.replay(step.events)) {
        if (event.type !== "rested") continue;
        const key = keyOf(event);
        const resting = book.find(event);
        if (resting === undefined) {
          arrived++;
          moved.delete(key);
        }
        const isQuote = event.id >= ORDER_ID_MAX && !isSent(event);
        if (resting === undefined || resting.price === event.price || isQuote) continue;
        setting.reach("X311 moved order");
        const terms = placedByKey.get(key) ?? step.before.book.find(event);
        if (moved.has(key) || (terms !== undefined && terms.isReduceOnly !== true))
          yield `${describeOrder(event)} is moved to ${event.price} with a removal that its account has not paid for`;
        moved.add(key);
      }
      if (setting.hasSpareWork && isStalled(step, observed)) yield* unexplainedStall(observed, { step, arrived }, setting);
    }
  };
}

/** If an order were charged more than its events show, the block would run out sooner. */
function* unexplainedStall(
  { events, fills }: Observed,
  { step, arrived }: { readonly step: Step; readonly arrived: number },
  { marketLimits, reach }: Setting,
): Generator<string> {
  reach("X311 block runs out");
  const removed = events.filter(({ type }) => type === "gone" || type === "rested").length - arrived;
  if (fills.length < marketLimits.marketTradesMax && removed < marketLimits.endsMax + arrived)
    yield `market ${step.contract.market} runs out after ${removed} removals and ${fills.length} trades, with ${arrived} new orders`;
}

/** The places for liquidations and for the retries of triggers. */
export function accountTurns({ reach }: Setting): OutcomeCheck {
  let taken = { second: 0, turns: new Set<string>() };
  return function* (observed) {
    const { second, marginEvents, fills } = observed;
    if (second !== taken.second) taken = { second, turns: new Set() };
    for (const event of marginEvents) {
      if (event.name !== "liquidating" && event.name !== "triggerRetried") continue;
      reach(`X311 ${event.name}`);
      const what = event.name === "liquidating" ? `a liquidation in market ${event.market}` : `a retry of trigger ${event.id}`;
      const turn = `${nameOf(event)} gets ${what}`;
      if (taken.turns.has(turn)) yield `${turn} twice in a second`;
      taken.turns.add(turn);
      if (event.name !== "triggerRetried" || event.grains > 0) continue;
      const slot = observed.slotOf(event);
      const hasTraded = fills.some(({ buyer, seller }) => buyer.subaccount === slot || seller.subaccount === slot);
      if (!hasTraded && (observed.plainHealthOf(slot)?.equity ?? 0) > 0) yield `${turn} without paying`;
    }
  };
}
