/** X156: what an order in a contract market has offered without interruption, itself or through the orders that it has replaced. A
 *  clearing reads the funding rate from that (X162). Matching never looks at it. */

import type { NodeList } from "../../../../ledger/tables/hash_batch.ts";
import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ORDER, STATUS } from "./market_layout.ts";
import { type Offered, ORDER_FLAGS } from "./service.ts";

const SECOND_MS = 1_000;
const NOTHING: Offered = { price: 0, size: 0 };

/** `side` is twice the subaccount, plus 1 for a sale. */
interface Ranked extends Offered {
  readonly order: number;
  readonly side: number;
}

/** What a resting order has offered for at least a second. */
export function restedOf(records: RecordStore, order: number, timeMs: number): Offered {
  const own = { price: records.get(order, ORDER.price), size: records.get(order, ORDER.size) };
  const restedMs = records.getInteger(order, ORDER.restedMs);
  if (timeMs - restedMs >= SECOND_MS) return own;
  return restedMs < startOfSecond(timeMs) ? inheritedOf(records, order, own) : NOTHING;
}

/** For an order that has left the book in this block, where it had the price and size `before`. If its owner did that, it adds to
 *  `replaced` the order, and the price and size that it has offered since this second began. */
export function noteReplaced(
  records: RecordStore,
  order: number,
  { before, timeMs, replaced }: { readonly before: Offered; readonly timeMs: number; readonly replaced: NodeList },
): void {
  const isQuote = records.get(order, ORDER.status) === STATUS.newMaker;
  if (!isQuote && records.get(order, ORDER.reason) !== GONE_REASONS.cancelled) return;
  const { price, size } = records.getInteger(order, ORDER.restedMs) < startOfSecond(timeMs) ? before : inheritedOf(records, order, before);
  // A quote keeps its record.
  if (isQuote) inherit(records, order, NOTHING);
  if (size === 0) return;
  replaced.push(order);
  replaced.push(price);
  replaced.push(size);
}

/** Pairs the orders beyond the reference price, for each subaccount and side: the best new one with the best old one, and so on. Call it
 *  before the takers of the block, so that none of them finds a gap between the two. */
export function inheritOffers(
  records: RecordStore,
  { replaced, makers, reference }: { readonly replaced: NodeList; readonly makers: NodeList; readonly reference: number },
): void {
  const add = (list: Ranked[], order: number, price: number, size: number): void => {
    const isSell = isSellOrder(records, order);
    if (isSell ? price < reference : price > reference)
      list.push({ order, price, size, side: 2 * records.get(order, ORDER.subaccount) + Number(isSell) });
  };
  const oldOffers: Ranked[] = [];
  const newOffers: Ranked[] = [];
  const { items, count } = replaced;
  for (let at = 0; at < count; at += 3) add(oldOffers, items[at] as number, items[at + 1] as number, items[at + 2] as number);
  if (oldOffers.length === 0) return;
  for (const order of makers.items.subarray(0, makers.count))
    add(newOffers, order, records.get(order, ORDER.price), records.get(order, ORDER.size));
  oldOffers.sort(bestFirst);
  let next = 0;
  for (const { order, side } of newOffers.sort(bestFirst)) {
    while ((oldOffers[next]?.side ?? side) < side) next++;
    if (oldOffers[next]?.side === side) inherit(records, order, oldOffers[next++] as Ranked);
  }
}

const bestFirst = (left: Ranked, right: Ranked): number =>
  left.side - right.side || (left.side % 2 === 1 ? left.price - right.price : right.price - left.price) || right.size - left.size;

/** The worse price and the smaller size of `own` and of what the order has inherited. */
function inheritedOf(records: RecordStore, order: number, own: Offered): Offered {
  const size = Math.min(own.size, records.get(order, ORDER.inheritedSize));
  const worse = isSellOrder(records, order) ? Math.max : Math.min;
  return size === 0 ? NOTHING : { price: worse(own.price, records.get(order, ORDER.inheritedPrice)), size };
}

function inherit(records: RecordStore, order: number, { price, size }: Offered): void {
  records.set(order, ORDER.inheritedPrice, price);
  records.set(order, ORDER.inheritedSize, size);
}

const isSellOrder = (records: RecordStore, order: number): boolean => (records.get(order, ORDER.flags) & ORDER_FLAGS.sell) !== 0;

const startOfSecond = (timeMs: number): number => timeMs - (timeMs % SECOND_MS);
