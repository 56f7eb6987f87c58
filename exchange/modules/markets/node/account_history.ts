/** X230: reads the pages of an account's ended orders and of its fills. */

import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import { Height } from "../../../../types/ids.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import type { ResponseOf } from "../../../../types/rpc/route.ts";
import type { EventPosition } from "../../../../types/rpc/values.ts";
import { type orderHistoryRoute, originOfOrderId, type tradeHistoryRoute } from "../../../types/markets/history_routes.ts";
import { SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { type AccountIndex, type AccountName, keyOfEnds, keyOfFills } from "./account_index.ts";
import { type StreamedEvent, streamedEvents } from "./event_json.ts";
import type { MarketBlock, MarketEvents } from "./event_store.ts";
import { cursorOf, type HistoryFilter, rangeOf, SCANNED_MAX } from "./history_range.ts";
import { keyOfOrder, type OrderIndex, type OrderName } from "./order_index.ts";
import { type OrderOutcome, outcomeOf, pastOrderOf } from "./order_outcome.ts";
import type { MarketRecorder } from "./recorder.ts";

type Orders = ResponseOf<typeof orderHistoryRoute>;
type Trades = ResponseOf<typeof tradeHistoryRoute>;

export interface AccountHistory {
  orders(account: AccountName, filter: HistoryFilter): Orders;
  trades(account: AccountName, filter: HistoryFilter): Trades;
  /** The status of the latest order with this id of a trigger or a liquidation. */
  sentOrder(name: OrderName): (OrderOutcome & { readonly toHeight: Height }) | undefined;
}

interface Parts {
  readonly events: MarketEvents;
  readonly recorder: MarketRecorder;
  readonly index: OrderIndex;
  readonly accounts: AccountIndex;
}

type Find = (wanted: { readonly before: EventPosition | undefined; readonly count: number }) => readonly EventPosition[];

/** Positions that are read from an index at a time. */
const POSITIONS_AT_ONCE = 64;
/** A page ends early once it has read so many events, or blocks of so many bytes. */
const READ_MAX = { events: 4 * SCANNED_MAX, bytes: 2 ** 25 };
const BLOCKS_KEPT = 8;

export function createAccountHistory(parts: Parts): AccountHistory {
  const { index, accounts } = parts;
  return {
    orders(account, filter) {
      const reading = new Reading(parts);
      const isComplete = parts.events.knownFromMs === 0;
      const find: Find = (wanted) => accounts.find(keyOfEnds(account), wanted);
      const { entries, ...page } = reading.page(find, filter, (end) =>
        endedOrdersOf(account, end).flatMap((name) => {
          const order = pastOrderOf(name, reading.eventsOf(name, { height: end.block.height, index: end.index + 1 }));
          if (order === undefined) return [];
          return {
            ...order,
            subaccount: name.number,
            id: name.id,
            origin: originOfOrderId(name.id),
            isComplete: isComplete || order.isComplete,
          };
        }),
      );
      return { ...page, orders: entries };
    },
    trades(account, filter) {
      const find: Find = (wanted) =>
        account.number === undefined ? index.tradesOf(account.owner, wanted) : accounts.find(keyOfFills(account), wanted);
      const { entries, ...page } = new Reading(parts).page(find, filter, (fill) => tradesOf(account, fill));
      return { ...page, trades: entries };
    },
    sentOrder(name) {
      const outcome = outcomeOf(name, new Reading(parts).eventsOf(name, undefined));
      return outcome && { ...outcome, toHeight: accounts.height };
    },
  };
}

/** One request. It first lets the indexes catch up, so that a trader finds what has just happened. */
class Reading {
  readonly #parts: Parts;
  readonly #blocks = createBoundedMap<Height, MarketBlock>(BLOCKS_KEPT);
  #eventCount = 0;
  #bytes = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.recorder.flush();
    parts.index.catchUp();
    parts.accounts.catchUp();
  }

  page<Entry>(find: Find, filter: HistoryFilter, entriesOf: (event: StreamedEvent) => readonly Entry[]) {
    const { events, index, accounts } = this.#parts;
    const toHeight = Height.of(Math.min(index.height, accounts.height, events.height));
    const { fromHeight, before } = rangeOf(filter, { first: events.first, height: toHeight, timeAt: (height) => events.timeAt(height) });
    const entries: Entry[] = [];
    const page = { entries, toHeight, knownFromMs: events.knownFromMs };
    let last = before;
    for (const event of this.#walk(find, before)) {
      if (event.block.height < fromHeight) break;
      const isSpent = this.#eventCount > READ_MAX.events || this.#bytes > READ_MAX.bytes;
      if (entries.length >= filter.count || (isSpent && last !== before)) return { ...page, next: cursorOf(last) };
      if (event.event.market === (filter.market ?? event.event.market)) entries.push(...entriesOf(event));
      last = { height: event.block.height, index: event.index };
    }
    return { ...page, next: null };
  }

  eventsOf(name: OrderName, before: EventPosition | undefined): Iterable<StreamedEvent> {
    const { index, accounts } = this.#parts;
    return this.#walk(
      (wanted) => (name.id < SENT_ORDER_ID_FIRST ? index.eventsOf(name, wanted) : accounts.find(keyOfOrder(name), wanted)),
      before,
    );
  }

  /** The newest first, down to the first known height. */
  *#walk(find: Find, from: EventPosition | undefined): Generator<StreamedEvent> {
    const { recorder } = this.#parts;
    for (let before = from; ;) {
      const positions = find({ before, count: POSITIONS_AT_ONCE });
      for (const { height, index } of positions) {
        const block = this.#blockAt(height);
        if (block === undefined) return;
        this.#eventCount++;
        yield* streamedEvents(block, (slot) => recorder.nameOf(slot, height), { first: index, count: 1 });
      }
      if (positions.length < POSITIONS_AT_ONCE) return;
      before = positions.at(-1);
    }
  }

  #blockAt(height: Height): MarketBlock | undefined {
    const known = this.#blocks.get(height);
    if (known !== undefined) return known;
    const block = this.#parts.events.blockAt(height);
    this.#bytes += block?.events.length ?? 0;
    if (block !== undefined) this.#blocks.set(height, block);
    return block;
  }
}

/** The number of the subaccount in this slot, if it belongs to the account. */
function numberIn({ owner, number }: AccountName, { names }: StreamedEvent, slot: number): number | undefined {
  const name = names.get(slot);
  return name?.owner === owner && name.number === (number ?? name.number) ? name.number : undefined;
}

function endedOrdersOf(account: AccountName, end: StreamedEvent): readonly OrderName[] {
  const { event } = end;
  const ended = event.type === "fill" ? [event.buyer, event.seller].filter(({ left }) => left === 0) : event.type === "gone" ? [event] : [];
  return ended.flatMap(({ subaccount, id }) => {
    const number = numberIn(account, end, subaccount);
    return number === undefined || originOfOrderId(id) === "quote" ? [] : { owner: account.owner, number, id };
  });
}

function tradesOf(account: AccountName, fill: StreamedEvent): Trades["trades"] {
  const { event, block, index } = fill;
  if (event.type !== "fill") return [];
  const { market, price, size, taker } = event;
  return (["sell", "buy"] as const).flatMap((side) => {
    const { subaccount: slot, id, fee, left } = side === "buy" ? event.buyer : event.seller;
    const subaccount = numberIn(account, fill, slot);
    if (subaccount === undefined) return [];
    return {
      ...block,
      index,
      subaccount,
      market,
      id,
      origin: originOfOrderId(id),
      side,
      role: roleOf(side, taker),
      price,
      size,
      fee,
      left,
    };
  });
}

export const roleOf = (side: Side, taker: Side | "both"): "maker" | "taker" | "both" =>
  taker === "both" ? "both" : taker === side ? "taker" : "maker";
