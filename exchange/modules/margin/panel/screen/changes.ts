/** The steps that protect a position, and amend or cancel an order. It is pure. Each function may throw InputError. */

import { InputError } from "../../../../../client/units.ts";
import type { MarketInfo } from "../../../../client/catalog.ts";
import { previewOrder } from "../../../../client/market_preview.ts";
import { ORDER_ID_MAX } from "../../../../types/markets/markets.ts";
import { unusedExitsOf } from "../../client/earlier_chains.ts";
import { exitsOf } from "../../client/exits.ts";
import { coveredLotsOf, placedOfOrder, placedOfTrigger } from "../../client/order_terms.ts";
import type { Account } from "../../client/planner.ts";
import { amendedTriggerOf, checkStopLoss, freeTriggerIds, type TriggerTerms, termsFor, triggerOf } from "../../client/terms.ts";
import type { Step, Trigger } from "../tasks.ts";
import type { Health, OpenOrder, Own, Position } from "./own.ts";

/** What is typed into the dialog that amends an order or a trigger. */
export interface Amendment {
  readonly price: string;
  readonly size: string;
}

/** The worker puts in the subaccount of the task. */
const SUBACCOUNT = 0;

let lastOrderId = 0;

export function nextOrderId(): number {
  lastOrderId = Math.max(lastOrderId + 1, Date.now());
  return lastOrderId;
}

/** `terms` has a side and a size. The chain would accept a stop whose limit lies before its trigger price, but it would not trade. */
export function checkedTriggerOf(market: MarketInfo, terms: TriggerTerms, mark: number): Omit<Trigger, "id"> {
  const trigger = triggerOf(market, terms, { position: 0, mark });
  const { side, kind, limit, triggerPrice } = trigger;
  if (kind === "stop" && (side === "buy" ? limit < triggerPrice : limit > triggerPrice))
    throw new InputError(`the limit of a stop that ${side}s must not be ${side === "buy" ? "below" : "above"} its trigger price`);
  return trigger;
}

/** The take-profit orders or the stops of a position, in the order in which the mark reaches them. The exits of an unfilled entry
 *  are not among them, since they would not fire. */
export function protectionOf({ triggers }: Health, { market, size, mark }: Position, kind: Trigger["kind"]): readonly Trigger[] {
  const side = size > 0 ? "sell" : "buy";
  const own = triggers.filter((each) => each.market === market && each.kind === kind && each.side === side && each.isReduceOnly);
  return own
    .filter((each) => coveredLotsOf(each) > 0)
    .sort((left, right) => Math.abs(left.triggerPrice - mark) - Math.abs(right.triggerPrice - mark));
}

/** Sets both triggers for the whole position. An empty price removes that kind. Of several of a kind, the nearest is replaced and the
 *  others are cancelled, so that afterwards the position has exactly what the dialog shows. */
export function protectingOf(
  market: MarketInfo,
  { health, position }: { readonly health: Health; readonly position: Position },
  prices: Readonly<Record<Trigger["kind"], string>>,
): readonly Step[] {
  return (["takeProfit", "stop"] as const).flatMap((kind, at): Step[] => {
    const all = protectionOf(health, position, kind);
    const cancels = all.map((trigger): Step => ({ type: "cancelTrigger", trigger }));
    if (prices[kind].trim() === "") return cancels;
    const [old] = all;
    const others = cancels.slice(1);
    const fields = triggerOf(
      market,
      { kind, triggerPrice: prices[kind], followsPosition: true },
      { position: position.size, mark: position.mark },
    );
    const trigger = { ...fields, id: freeTriggerIds(health.triggers)[at] as number, persists: true };
    if (old === undefined) return [{ type: "placeTrigger", trigger }];
    if (old.triggerPrice === fields.triggerPrice && coveredLotsOf(old) >= fields.size) return others;
    const change = { old: placedOfTrigger(old, SUBACCOUNT), next: placedOfTrigger(trigger, SUBACCOUNT), keepsSize: true };
    return [...others, { type: "amend", change, account: accountOf(health), newId: trigger.id }];
  });
}

/** An order without fills takes its bracket with it. X16: if it fills on the way, nothing is cancelled, so the position keeps its stop.
 *  The chain itself ends the exits that it knows (X264). */
export function cancellingOf(order: OpenOrder, health: Health | undefined): readonly Step[] {
  const { market, id, size } = order;
  const unneeded = unusedExitsOf(order, health?.triggers ?? []);
  const cancel: Step = { type: "cancel", order: { market, id, openSize: unneeded.length > 0 ? size : 0 } };
  return [cancel, ...unneeded.map((trigger): Step => ({ type: "cancelTrigger", trigger }))];
}

/** X16: the new order keeps the id and the flags. X238: it keeps its place in the queue only if nothing but its size falls. Its bracket
 *  changes by the same size. */
export function amendingOf(market: MarketInfo, order: OpenOrder, change: Amendment, health: Health | undefined): readonly Step[] {
  const { id, side, isReduceOnly } = order;
  const { ticks: price, lots: size } = previewOrder(termsFor(market, { reduceOnly: isReduceOnly }), { side, ...change });
  if (price === order.price && size === order.size) return [];
  for (const trigger of exitsOf(order, health?.triggers ?? [])) checkStopLoss(market, trigger, price);
  // X236: the order of a fired trigger has an id that no trader can place.
  const newId = id < ORDER_ID_MAX ? id : nextOrderId();
  const old = placedOfOrder(order, SUBACCOUNT);
  return [{ type: "amend", change: { old, next: { ...old, price, size } }, account: accountOf(health), newId }];
}

/** `old` is the trigger as the trader saw it. What it covers is taken from `latest`. */
export function amendingTriggerOf(
  market: MarketInfo,
  old: Trigger,
  { price, size }: Amendment,
  mark: number,
  latest: Pick<Own, "orders" | "health">,
): readonly Step[] {
  const next = amendedTriggerOf(market, old, { triggerPrice: price, size }, mark);
  const keepsSize = next.size === old.size;
  if (keepsSize && next.triggerPrice === old.triggerPrice) return [];
  const change = { old: placedOfTrigger(old, SUBACCOUNT), next: placedOfTrigger(next, SUBACCOUNT), keepsSize };
  return [{ type: "amend", change, account: { ...accountOf(latest.health), orders: latest.orders } }];
}

const accountOf = (health: Health | undefined): Account => ({
  orders: [],
  triggers: health?.triggers ?? [],
  positions: health?.positions ?? [],
});
