/** The steps that protect a position, and amend or cancel an order. It is pure. Each function may throw InputError. */

import { formatPrice, formatSize, type MarketInfo, parsePrice, parseSize } from "../../../../client/catalog.ts";
import { previewOrder } from "../../../../client/market_preview.ts";
import { InputError } from "../../../../client/units.ts";
import { ORDER_ID_MAX } from "../../../../types/markets/markets.ts";
import { bracketIdsOf, checkStopLoss, type TriggerTerms, termsFor, triggerOf } from "../../client/terms.ts";
import { TRIGGERS_MAX } from "../../wire/contracts.ts";
import type { Step, Trigger } from "../tasks.ts";
import type { Health, OpenOrder, Position } from "./own.ts";

/** What is typed into the dialog that amends an order or a trigger. */
export interface Amendment {
  readonly price: string;
  readonly size: string;
}

let lastOrderId = 0;

export function nextOrderId(): number {
  lastOrderId = Math.max(lastOrderId + 1, Date.now());
  return lastOrderId;
}

/** The two lowest ids that no trigger of the account has. */
export function freeTriggerIds(health: Health | undefined): readonly [number, number] {
  const ids = Array.from({ length: TRIGGERS_MAX + 2 }, (_, at) => at + 1);
  return ids.filter((id) => !health?.triggers.some((each) => each.id === id)).slice(0, 2) as [number, number];
}

/** `terms` has a side and a size. The chain would accept a stop whose limit lies before its trigger price, but it would not trade. */
export function checkedTriggerOf(market: MarketInfo, terms: TriggerTerms, mark: number): Omit<Trigger, "id"> {
  const trigger = triggerOf(market, terms, { position: 0, mark });
  const { side, kind, limit, triggerPrice } = trigger;
  if (kind === "stop" && (side === "buy" ? limit < triggerPrice : limit > triggerPrice))
    throw new InputError(`the limit of a stop that ${side}s must not be ${side === "buy" ? "below" : "above"} its trigger price`);
  return trigger;
}

/** The take-profit orders or the stops of a position, in the order in which the mark reaches them. */
export function protectionOf({ triggers }: Health, { market, size, mark }: Position, kind: Trigger["kind"]): readonly Trigger[] {
  const side = size > 0 ? "sell" : "buy";
  const own = triggers.filter((each) => each.market === market && each.kind === kind && each.side === side && each.isReduceOnly);
  return own.sort((left, right) => Math.abs(left.triggerPrice - mark) - Math.abs(right.triggerPrice - mark));
}

/** Sets both triggers for the whole position. An empty price removes one. Of several of a kind, the nearest is replaced. */
export function protectingOf(
  market: MarketInfo,
  { health, position }: { readonly health: Health; readonly position: Position },
  prices: Readonly<Record<Trigger["kind"], string>>,
): readonly Step[] {
  return (["takeProfit", "stop"] as const).flatMap((kind, at): Step[] => {
    const [old] = protectionOf(health, position, kind);
    const cancel: Step[] = old === undefined ? [] : [{ type: "cancelTrigger", trigger: old }];
    if (prices[kind].trim() === "") return cancel;
    const fields = triggerOf(
      market,
      { kind, triggerPrice: prices[kind], followsPosition: true },
      { position: position.size, mark: position.mark },
    );
    if (old?.triggerPrice === fields.triggerPrice && old.size >= fields.size) return [];
    return [...cancel, { type: "placeTrigger", trigger: { ...fields, id: freeTriggerIds(health)[at] as number } }];
  });
}

/** The take-profit and the stop-loss that were sent with this order. */
function bracketIn(health: Health | undefined, { id, market, side }: OpenOrder): readonly Trigger[] {
  const ids: readonly number[] = id < ORDER_ID_MAX ? Object.values(bracketIdsOf(id)) : [];
  return (
    health?.triggers.filter((each) => each.market === market && each.side !== side && each.isReduceOnly && ids.includes(each.id)) ?? []
  );
}

/** An order without fills takes its bracket with it. X16: if it fills on the way, nothing is cancelled, so the position keeps its stop.
 *  The chain itself ends the exits that it knows (X264). */
export function cancellingOf(order: OpenOrder, health: Health | undefined): readonly Step[] {
  const { market, id, size } = order;
  const unneeded = bracketIn(health, order).filter((trigger) => trigger.size === size && trigger.isExit !== true);
  const cancel: Step = { type: "cancel", order: { market, id, openSize: unneeded.length > 0 ? size : 0 } };
  return [cancel, ...unneeded.map((trigger): Step => ({ type: "cancelTrigger", trigger }))];
}

/** X16: the new order keeps the id and the flags. X238: it keeps its place in the queue only if nothing but its size falls. Its bracket
 *  changes by the same size. */
export function amendingOf(market: MarketInfo, order: OpenOrder, change: Amendment, health: Health | undefined): readonly Step[] {
  const { id, side, tillMs, isPostOnly, isReduceOnly } = order;
  const { ticks: price, lots: size } = previewOrder(termsFor(market, { reduceOnly: isReduceOnly }), { side, ...change });
  if (price === order.price && size === order.size) return [];
  for (const trigger of bracketIn(health, order)) checkStopLoss(market, trigger, price);
  // X236: the order of a fired trigger has an id that no trader can place.
  const newId = id < ORDER_ID_MAX ? id : nextOrderId();
  const resized = (size === order.size ? [] : bracketIn(health, order)).flatMap((trigger): Step[] => [
    { type: "cancelTrigger", trigger },
    { type: "placeTrigger", trigger: { ...trigger, size: Math.max(size, trigger.size + size - order.size) } },
  ]);
  const old = { market: market.market, id, openSize: order.size };
  const mode = isPostOnly ? "postOnly" : "limit";
  const next = { market: market.market, id: newId, side, price, size, tillMs, isReduceOnly, mode } as const;
  if (price === order.price && size < order.size) return [{ type: "reduce", old, order: next }, ...resized];
  return [{ type: "cancel", order: old }, { type: "place", order: next }, ...resized];
}

/** The limit keeps its distance from the trigger price. With a new size it no longer follows its position. */
export function amendingTriggerOf(market: MarketInfo, old: Trigger, change: Amendment, mark: number): readonly Step[] {
  const ticks = parsePrice(market, change.price);
  const lots = parseSize(market, change.size);
  if (ticks === old.triggerPrice && lots === old.size) return [];
  const prices = { triggerPrice: change.price, limit: formatPrice(market, Math.max(1, ticks + old.limit - old.triggerPrice)) };
  const terms = { kind: old.kind, side: old.side, size: formatSize(market, lots), reduceOnly: old.isReduceOnly, ...prices };
  return [
    { type: "cancelTrigger", trigger: old },
    {
      type: "placeTrigger",
      trigger: { ...old, ...checkedTriggerOf(market, terms, mark), ...(old.followsPosition && { followsPosition: lots === old.size }) },
    },
  ];
}
