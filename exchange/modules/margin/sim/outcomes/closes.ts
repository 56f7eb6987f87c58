/** X315: cancels and closes always find room, and a close gives way only to another, the tightest first. */

import type { MarketOperation } from "../../../../../types/markets/market_operation.ts";
import { describeOrder, keyOf, type Order, signOf } from "./book.ts";
import type { Observed, OutcomeCheck, Setting, Step } from "./observed.ts";

const LACKS_ROOM = ["noRoom", "tooManyOrders", "cancelTooCostly"];

type Placed = Pick<Order, "subaccount" | "id" | "side" | "price"> & { readonly isClose: boolean; readonly isReduceOnly: boolean };

const isClose = (operation: MarketOperation): boolean =>
  operation.type === "place" && operation.isReduceOnly === true && operation.mode === "immediateOrCancel";

export function closingOrders(setting: Setting): OutcomeCheck {
  /** By market, the closes that wait for an auction. */
  const waiting = new Map<number, readonly Placed[]>();
  return function* (observed) {
    for (const { operation, subaccount, result } of observed.operations) {
      if (operation.type === "place" && !isClose(operation)) continue;
      const what = isClose(operation) ? "close" : "cancel";
      setting.reach(`X315 ${what}`);
      if (LACKS_ROOM.includes(result)) yield `a ${what} of subaccount ${subaccount} gets ${result}`;
    }
    const orders = observed.steps.reduce((count, { before }) => count + before.book.orders.length, observed.operations.length);
    // X261: in a full table a position has one place. Quotes of this block and other markets may fill the rest.
    const places = 2 * orders >= setting.marketLimits.ordersMax ? 1 : 2 * setting.limits.reducersMax;
    for (const step of observed.steps) {
      const placed = placedIn(step, observed);
      const all = [...(waiting.get(step.contract.market) ?? []), ...placed];
      // Events name an order by its id, so they are ambiguous for an account that has used one twice.
      const reused = [...Map.groupBy([...step.before.book.orders, ...placed], keyOf).values()].filter(({ length }) => length > 1);
      const unclear = new Set(reused.map(([order]) => order?.subaccount));
      const closes = all.filter((order) => order.isClose && !unclear.has(order.subaccount));
      for (const [subaccount, own] of Map.groupBy(closes, (order) => order.subaccount)) {
        const reducers = [...step.before.book.orders, ...placed].filter((order) => order.subaccount === subaccount && order.isReduceOnly);
        const hasCancelled = observed.operations.some((each) => each.subaccount === subaccount && each.operation.type !== "place");
        yield* endedCloses(step, { own, excess: reducers.length - places, hasCancelled }, setting);
      }
      const resting = closes.flatMap((close) => {
        const order = step.book.find(close);
        return order === undefined ? [] : { ...close, price: order.price };
      });
      waiting.set(step.contract.market, resting);
    }
  };
}

/** The accepted orders of a market, with their limits clamped to the band. */
function placedIn({ contract, conditions }: Step, { operations }: Observed): Placed[] {
  return operations.flatMap(({ operation, subaccount, result }) => {
    if (operation.type !== "place" || operation.market !== contract.market || result !== "ok") return [];
    const { id, side, isReduceOnly = false } = operation;
    const price = side === "buy" ? Math.min(operation.price, conditions.high) : Math.max(operation.price, conditions.low);
    return { subaccount, id, side, price, isReduceOnly, isClose: isClose(operation) };
  });
}

/** `own` are one position's closes, the oldest first. `excess` is the number of its reduce-only orders that have no place. */
function* endedCloses(
  { events, contract, before }: Step,
  { own, excess, hasCancelled }: { readonly own: readonly Placed[]; readonly excess: number; readonly hasCancelled: boolean },
  { reach }: Setting,
): Generator<string> {
  const reasons = new Map(events.flatMap((event) => (event.type === "gone" ? [[keyOf(event), event.why] as const] : [])));
  for (const close of own) if (reasons.get(keyOf(close)) === "room") yield `the closing ${describeOrder(close)} ends for lack of room`;
  for (const event of events) {
    if (event.type !== "fill" || event.buyer.subaccount !== event.seller.subaccount) continue;
    const wasted = own.find((close) => keyOf(close) === keyOf(event.buyer) || keyOf(close) === keyOf(event.seller));
    if (wasted !== undefined) yield `the closing ${describeOrder(wasted)} trades with its own account`;
  }
  // New terms change the band in the middle of the block.
  if (hasCancelled || contract.initialPpm !== before.contract.initialPpm) return;
  const replaced = own.filter((close) => reasons.get(keyOf(close)) === "cancelled");
  const kept = own.slice(0, -replaced.length).filter((close) => (reasons.get(keyOf(close)) ?? "unfilled") === "unfilled");
  for (const close of replaced) {
    reach("X315 replaced close");
    if (replaced.length > excess) yield `the closing ${describeOrder(close)} is replaced although its position has room`;
    const tighter = kept.find((other) => (signOf(close.side) * (other.price - close.price) || other.id - close.id) < 0);
    if (tighter !== undefined) yield `the closing ${describeOrder(close)} at ${close.price} is replaced before one at ${tighter.price}`;
  }
}
