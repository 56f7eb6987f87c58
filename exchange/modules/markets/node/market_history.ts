/** Reads the history of the markets: events, candles, the status of orders, an account's trades, and proofs. */

import { siblingsOfPair } from "../../../../node/history/receipts/entry_trees.ts";
import { createReceiptProver, type ReceiptProver } from "../../../../node/history/receipts/prover.ts";
import { type AccountId, Height } from "../../../../types/ids.ts";
import { EVENTS_DEPTH, MARKET_EVENT_BYTES } from "../../../../types/markets/root_limits.ts";
import type { EventPosition } from "../../../../types/rpc/values.ts";
import type { MarketEvent } from "../../../types/markets/market_event.ts";
import type { MarketEventProof } from "../../../types/markets/market_proof.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { fillsFromEnd, ownersOf, type StreamedEvent, streamedEvents, withNames } from "./event_json.ts";
import { eventsOfType, eventsWithId } from "./event_scan.ts";
import { CANDLE_SPANS_MS, type MarketBlock, type MarketEvents } from "./event_store.ts";
import type { OrderIndex, OrderName } from "./order_index.ts";
import { isEventOf, type OrderOutcome, outcomeOf } from "./order_outcome.ts";
import type { MarketRecorder } from "./recorder.ts";
import { type DayOfTrades, dayOfTrades } from "./ticker.ts";

export interface MarketHistory extends Pick<MarketEvents, "candles">, Pick<ReceiptProver, "proveReceipt"> {
  /** The first known height. */
  readonly first: Height;
  /** Orders and trades are indexed up to this height. */
  readonly indexedHeight: Height;
  eventsAt(height: Height, type: MarketEvent["type"]): readonly StreamedEvent[] | undefined;
  eventAt(position: EventPosition): StreamedEvent | undefined;
  /** The newest `count` trades of a market between two heights, the oldest first. It scans fewer heights if they have very many events. */
  latestFills(wanted: {
    readonly market: number;
    readonly fromHeight: Height;
    readonly toHeight: Height;
    readonly count: number;
  }): readonly StreamedEvent[];
  /** The newest first. */
  trades(owner: AccountId, wanted: { readonly before: EventPosition | undefined; readonly count: number }): readonly StreamedEvent[];
  /** Undefined: there was no such order, as far as this node knows. It holds at `toHeight`. `from`: the order was placed no earlier. */
  order(name: OrderName, from?: number): (OrderOutcome & { readonly toHeight: Height }) | undefined;
  /** The 24 hours up to `timeMs`, which is the time of the last executed block. */
  day(query: { readonly market: number; readonly timeMs: number }): DayOfTrades;
  /** The candles may lack trades before this time. Undefined: they lack none. It takes the last executed block. */
  tradesFromMs(executed: { readonly height: Height; readonly timeMs: number }): number | undefined;
  /** For each of these time priorities, when its order entered the book. Undefined: this node lacks that block. */
  placedTimes(places: readonly number[]): readonly (number | undefined)[];
  /** Proves an event against a state whose history has `historyCount` entries. Undefined: there is no such event, or this node lacks heights. */
  prove(position: EventPosition, historyCount: number): Omit<MarketEventProof, "stateSiblings"> | undefined;
}

/** Events of one order that are read at a time. */
const PAGE = 256;
/** The most event bytes that are scanned for the latest trades. */
const LOOKED_THROUGH_BYTES = 2 ** 24;
/** CL28: how much of what the index lacks is scanned for one order, and for the trades of an account, which must be decoded. */
const UNINDEXED = { heightsMax: 32, bytesMax: 2 ** 22, tradeBytesMax: 2 ** 18 } as const;

export function createMarketHistory(parts: {
  readonly events: MarketEvents;
  readonly recorder: MarketRecorder;
  readonly index: OrderIndex;
}): MarketHistory {
  const { events, recorder, index } = parts;

  const namesAt = (height: Height) => (slot: number) => recorder.nameOf(slot, height);
  /** Cached, because one order may have thousands of trades in one block. */
  let lastRead: MarketBlock | undefined;

  function blockAt(height: Height): MarketBlock | undefined {
    if (height < recorder.first) return undefined;
    if (lastRead?.height !== height) lastRead = recorder.blockAt(height);
    return lastRead;
  }

  function eventsAt(height: Height, type: MarketEvent["type"]): readonly StreamedEvent[] | undefined {
    const block = blockAt(height);
    return block && withNames(eventsOfType(block.events, type), block, namesAt(height));
  }

  function eventsAtPosition({ height, index: at }: EventPosition): readonly StreamedEvent[] {
    const block = blockAt(height);
    return block === undefined ? [] : streamedEvents(block, namesAt(height), { first: at, count: 1 });
  }

  function latestFills({ market, fromHeight, toHeight, count }: Parameters<MarketHistory["latestFills"]>[0]): readonly StreamedEvent[] {
    const found: StreamedEvent[] = [];
    let bytes = 0;
    for (let height = toHeight; height >= fromHeight && found.length < count && bytes < LOOKED_THROUGH_BYTES; height--) {
      const block = blockAt(Height.of(height));
      if (block === undefined) break;
      bytes += block.events.length;
      for (const first of fillsFromEnd(block, market)) {
        if (found.length === count) break;
        found.push(...streamedEvents(block, namesAt(block.height), { first, count: 1 }));
      }
    }
    return found.reverse();
  }

  return {
    get first() {
      return recorder.first;
    },
    get indexedHeight() {
      index.beforeRead();
      return index.height;
    },
    eventsAt,
    eventAt: (position) => eventsAtPosition(position)[0],
    latestFills,
    trades: (owner, wanted) => {
      index.beforeRead();
      const recent = unindexedTradesOf(owner, wanted, { recorder, index, blockAt });
      const count = wanted.count - recent.length;
      return count === 0 ? recent : [...recent, ...index.tradesOf(owner, { ...wanted, count }).flatMap(eventsAtPosition)];
    },
    order: createOrderReader(parts, { blockAt, eventsAtPosition }),
    ...currentReadsOf(events, recorder),
    ...proversOf(events, recorder),
  };
}

/** CL28: the index follows execution with a delay, so the blocks that it lacks are scanned. */
function createOrderReader(
  { recorder, index }: { readonly recorder: MarketRecorder; readonly index: OrderIndex },
  read: { blockAt(height: Height): MarketBlock | undefined; eventsAtPosition(position: EventPosition): readonly StreamedEvent[] },
): MarketHistory["order"] {
  /** The newest first. */
  function* eventsOf(name: OrderName, unindexed: readonly StreamedEvent[], from: number): Generator<StreamedEvent> {
    yield* unindexed.toReversed();
    for (let before: EventPosition | undefined; from <= index.height;) {
      const positions = index.eventsOf(name, { before, count: PAGE });
      for (const position of positions) if (position.height >= from) yield* read.eventsAtPosition(position);
      before = positions.at(-1);
      if (positions.length < PAGE) return;
    }
  }

  return (name, from = 0) => {
    index.beforeRead();
    const first = Math.max(index.height + 1, recorder.first, from);
    const last = name.id < ORDER_ID_MAX ? Math.min(recorder.height, first + UNINDEXED.heightsMax - 1) : 0;
    const unindexed: StreamedEvent[] = [];
    let toHeight = index.height;
    for (let height = first, bytes = 0; height <= last && bytes < UNINDEXED.bytesMax; height++) {
      const block = read.blockAt(Height.of(height));
      if (block === undefined) break;
      bytes += block.events.length;
      toHeight = block.height;
      for (const event of withNames(eventsWithId(block.events, name.id), block, (slot) => recorder.nameOf(slot, block.height)))
        if (isEventOf(name, event)) unindexed.push(event);
    }
    const outcome = outcomeOf(name, eventsOf(name, unindexed, from));
    return outcome && { ...outcome, toHeight };
  };
}

/** CL28: a trader who has just seen an order filled finds its trades too. The newest first. */
function unindexedTradesOf(
  owner: AccountId,
  { before, count }: Parameters<MarketHistory["trades"]>[1],
  {
    recorder,
    index,
    blockAt,
  }: { readonly recorder: MarketRecorder; readonly index: OrderIndex; blockAt(height: Height): MarketBlock | undefined },
): readonly StreamedEvent[] {
  const first = Math.max(index.height + 1, recorder.first);
  const last = Math.min(recorder.height, first + UNINDEXED.heightsMax - 1, before?.height ?? Number.POSITIVE_INFINITY);
  const found: StreamedEvent[] = [];
  for (let height = first, bytes = 0; height <= last; height++) {
    const block = blockAt(Height.of(height));
    bytes += block?.events.length ?? 0;
    if (block === undefined || bytes > UNINDEXED.tradeBytesMax) break;
    for (const fill of withNames(eventsOfType(block.events, "fill"), block, (slot) => recorder.nameOf(slot, block.height)))
      if (ownersOf(fill).includes(owner) && (height !== before?.height || fill.index < before.index)) found.push(fill);
  }
  return found.reverse().slice(0, count);
}

/** These are shown beside the newest state, so the queued blocks are written first. */
function currentReadsOf(
  events: MarketEvents,
  recorder: MarketRecorder,
): Pick<MarketHistory, "candles" | "day" | "tradesFromMs" | "placedTimes"> {
  /** By market. The figures change only with a trade, and when a minute leaves the 24 hours. */
  const days = new Map<number, { readonly minute: number; readonly tradedHeight: number; readonly day: DayOfTrades }>();
  return {
    candles(query) {
      recorder.flush();
      return events.candles(query);
    },
    day(query) {
      recorder.flush();
      const minute = Math.ceil(query.timeMs / CANDLE_SPANS_MS["1m"]);
      const tradedHeight = events.tradedHeightOf(query.market);
      const known = days.get(query.market);
      const day = known?.minute === minute && known.tradedHeight === tradedHeight ? known.day : dayOfTrades(events, query);
      days.set(query.market, { minute, tradedHeight, day });
      return day;
    },
    tradesFromMs({ height, timeMs }) {
      recorder.flush();
      // After a start from a snapshot, the gap is noted only with the next block.
      return (events.height < height ? timeMs : events.tradesFromMs) || undefined;
    },
    placedTimes(places) {
      if (places.length > 0) recorder.flush();
      return places.map((place) => events.placedMsOf(place));
    },
  };
}

function proversOf(events: MarketEvents, recorder: MarketRecorder): Pick<MarketHistory, "prove" | "proveReceipt"> {
  const { entryAt, proveReceipt } = createReceiptProver(events, (height) => {
    // The proof needs the queued blocks too.
    recorder.flush();
    return recorder.blockAt(height);
  });
  return {
    prove({ height, index }, historyCount) {
      const entry = entryAt(height, historyCount);
      const eventCount = (entry?.block.events.length ?? 0) / MARKET_EVENT_BYTES;
      if (entry === undefined || index >= eventCount) return undefined;
      const { block, inHistory } = entry;
      return {
        ...inHistory,
        index,
        eventCount,
        receiptsRoot: block.receiptsRoot,
        event: block.events.slice(MARKET_EVENT_BYTES * index, MARKET_EVENT_BYTES * (index + 1)),
        eventSiblings: siblingsOfPair(block.events, { index, depth: EVENTS_DEPTH }),
      };
    },
    proveReceipt,
  };
}
