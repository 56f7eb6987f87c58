/** Indexes the events of each order and the trades of each account. Like the history of accounts (I4), it is written after execution in short steps.
 *  Quotes are indexed only by their trades. */

import { hash } from "node:crypto";
import { messageOf } from "../../../../command/failure.ts";
import { createBackgroundWork } from "../../../../node/history/background.ts";
import type { Logger } from "../../../../node/operator/logger.ts";
import type { HistoryRanges } from "../../../../storage/indexes/history_ranges.ts";
import type { TransactionLocation } from "../../../../storage/interface.ts";
import { type AccountId, type BlockHash, Height } from "../../../../types/ids.ts";
import { MARKET_EVENT_BYTES } from "../../../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { MarketEvent } from "../../../types/markets/market_event.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { withNames } from "./event_json.ts";
import { nonQuoteEvents } from "./event_scan.ts";
import type { MarketBlock } from "./event_store.ts";
import type { MarketRecorder } from "./recorder.ts";

export interface OrderName extends SubaccountId {
  readonly id: number;
}

export interface EventIndex {
  /** The last indexed height. */
  readonly height: Height;
  /** Call it when there are new heights. */
  noteFinal(): void;
  /** HK10: ends the index's wait for more blocks. */
  beforeRead(): void;
  /** Indexes a few of the heights that wait, now. */
  catchUp(): void;
  stop(): void;
}

export interface OrderIndex extends EventIndex {
  /** Positions of events, the newest first. */
  tradesOf(owner: AccountId, wanted: Parameters<HistoryRanges["find"]>[1]): readonly TransactionLocation[];
  eventsOf(order: OrderName, wanted: Parameters<HistoryRanges["find"]>[1]): readonly TransactionLocation[];
}

export interface IndexOptions {
  /** Opened with `positionsMax: EVENTS_MAX`. */
  readonly places: HistoryRanges;
  readonly directory: string;
  readonly recorder: Pick<MarketRecorder, "first" | "height" | "isPaused" | "blockAt" | "nameOf">;
  readonly blockHashAt: (height: Height) => BlockHash | undefined;
  /** The node's oldest block. The index forgets everything below it. */
  readonly oldestHeight: () => Height;
  readonly log: Pick<Logger, "warn">;
  readonly fail: (error: unknown) => void;
}

/** The most events of one block that are indexed. Only cancelling nearly all orders of a full chain makes more; streams and proofs still have those. */
export const EVENTS_MAX = 2 ** 20;
/** The heights, and the bytes of their events, after which `catchUp` leaves the rest to the timer. */
const CATCH_UP = { heightsMax: 64, bytesMax: 2 ** 18 };

export function startOrderIndex(options: IndexOptions): OrderIndex {
  const { places, recorder } = options;
  const index = startEventIndex(options, (block) => {
    const { height } = block;
    const placed = nonQuoteEvents(block.events.subarray(0, EVENTS_MAX * MARKET_EVENT_BYTES));
    for (const { index, event, names } of withNames(placed, block, (slot) => recorder.nameOf(slot, height))) {
      const keys = keysOf(event, (slot) => names.get(slot));
      if (keys.length > 0) places.note({ height, index }, keys);
    }
  });
  return Object.assign<EventIndex, Omit<OrderIndex, keyof EventIndex>>(index, {
    tradesOf: (owner, wanted) => places.find(owner, wanted),
    eventsOf: (order, wanted) => places.find(keyOfOrder(order), wanted),
  });
}

/** Passes each recorded block to `noteBlock`, which notes its keys in `places`. */
export function startEventIndex(options: IndexOptions, noteBlock: (block: MarketBlock) => void): EventIndex {
  const { places, recorder, log } = options;

  /** Undefined: no height waits. */
  function readNext(): MarketBlock | undefined {
    const height = Height.of(Math.max(places.height + 1, recorder.first));
    // HK8: a restart brings the heights that would be skipped.
    if (recorder.isPaused && height > places.height + 1) return undefined;
    const block = height > recorder.height ? undefined : recorder.blockAt(height);
    const blockHash = options.blockHashAt(height);
    if (block === undefined || blockHash === undefined) return undefined;
    noteBlock(block);
    places.finish(height, blockHash);
    return block;
  }

  function proceed(): boolean {
    places.removeBelow(options.oldestHeight());
    if (!places.isWorkDue) return readNext() !== undefined;
    places.work();
    return true;
  }

  const work = createBackgroundWork({
    proceed,
    lag: () => recorder.height - places.height,
    onFailure: (reason) => log.warn({ height: places.height, reason }, "the index of orders stands still and is tried again"),
    disk: options,
  });
  work.noteMore();
  return {
    get height() {
      return places.height;
    },
    noteFinal: work.noteMore,
    beforeRead: work.catchUp,
    catchUp() {
      work.catchUp();
      for (let heights = 0, bytes = 0; heights < CATCH_UP.heightsMax && bytes < CATCH_UP.bytesMax && !places.isBehind; heights++) {
        const block = readNext();
        if (block === undefined) return;
        bytes += block.events.length;
        work.noteMore();
      }
    },
    stop() {
      work.stop();
      try {
        places.close();
      } catch (error) {
        log.warn({ reason: messageOf(error) }, "the end of the index of orders was not written; the next start reads it again");
      }
    },
  };
}

/** An order is indexed like an account, under the hash of its name. From text to text, that takes a quarter of the time. */
export const keyOfOrder = ({ owner, number, id }: OrderName): AccountId => hash("sha256", `${owner}/${number}/${id}`, "hex") as AccountId;

/** The keys of an event: the owners of a trade, and its orders unless they are quotes. */
function keysOf(event: MarketEvent, nameOf: (slot: number) => SubaccountId | undefined): readonly AccountId[] {
  const keys: AccountId[] = [];
  const add = (key: AccountId): void => void (keys.includes(key) || keys.push(key));
  const orders = event.type === "market" ? [] : event.type === "fill" ? [event.buyer, event.seller] : [event];
  for (const { subaccount, id } of orders) {
    const name = nameOf(subaccount);
    if (name === undefined) continue;
    if (event.type === "fill") add(name.owner);
    if (id < ORDER_ID_MAX) add(keyOfOrder({ owner: name.owner, number: name.number, id }));
  }
  return keys;
}
