/** Records the events of the markets without delaying execution: executing a block only queues its events, and a timer writes them. The queue is
 *  synced before each snapshot, so whatever a crash loses is produced again when the blocks after that snapshot are replayed. */

import type { KeeperContext } from "../../../../node/history/keeper.ts";
import { noteEntry, noteResumption } from "../../../../node/history/receipts/entry_trees.ts";
import { type Recording, startRecording } from "../../../../node/history/recording.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import type { Height } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { eventsOfType, slotsIn } from "./event_scan.ts";
import type { BlockTrades, MarketBlock, MarketEvents, SlotName, WrittenBlock } from "./event_store.ts";

type Names = Pick<MarketsReader, "subaccountAt">;

export interface MarketRecorder extends Omit<Recording, "noteMore" | "noteQueued" | "noteDropped"> {
  /** All heights from here to `height` are known. */
  readonly first: Height;
  readonly height: Height;
  /** Call it before a block is executed. After a gap it reads `historyEdge`: the state's Merkle nodes that cover the earlier heights. */
  prepare(height: Height, historyEdge: () => readonly Uint8Array[] | undefined): void;
  /** Call it after each executed block, in order. */
  note(block: Pick<WrittenBlock, "height" | "since" | "timeMs">, result: Pick<ExecutionResult, "events">, reader: Names | undefined): void;
  /** Undefined: this node has no events of that height. */
  blockAt(height: Height): MarketBlock | undefined;
  nameOf(slot: number, height: Height): SubaccountId | undefined;
}

const BLOCKS_AT_ONCE = 64;

export function createMarketRecorder(options: {
  readonly events: MarketEvents;
  readonly directory: string;
  /** The node's oldest block. Everything below it is deleted, except candles. */
  readonly oldestHeight: () => Height;
  readonly log: KeeperContext["log"];
  readonly fail: KeeperContext["fail"];
  /** The approximate bound on the queue. */
  readonly waitingBytesMax: number;
}): MarketRecorder {
  const { events } = options;
  const waiting = new Map<Height, WrittenBlock>();
  /** For each queued block that follows a gap, the Merkle nodes that cover the earlier heights. */
  const edges = new Map<Height, readonly Uint8Array[] | undefined>();
  /** The latest known subaccount of each slot, and the height at which it was first seen. */
  const names = new Map<number, { readonly name: SubaccountId; readonly height: Height }>();
  let waitingBytes = 0;

  function newNames(blockEvents: Uint8Array, reader: Names, height: Height): readonly SlotName[] {
    const found: SlotName[] = [];
    for (const slot of slotsIn(blockEvents)) {
      const name = reader.subaccountAt(slot);
      const known = names.get(slot)?.name;
      if (name === undefined || (known?.owner === name.owner && known.number === name.number)) continue;
      names.set(slot, { name, height });
      found.push({ slot, ...name });
    }
    return found;
  }

  /** False when nothing is left to write. */
  function write(count: number): boolean {
    const blocks = [...waiting.values()].slice(0, count);
    for (const block of blocks) if (edges.has(block.height)) noteResumption(events, block, edges.get(block.height));
    if (blocks.length > 0) events.write(blocks);
    for (const block of blocks) {
      waiting.delete(block.height);
      edges.delete(block.height);
      waitingBytes -= bytesOf(block);
    }
    // If this fails, a proof that needs the nodes computes them again.
    for (const { height } of blocks) noteEntry(events, height);
    return waiting.size > 0;
  }

  const recording = startRecording({
    ...options,
    history: "markets",
    file: () => events,
    writeSome: () => write(BLOCKS_AT_ONCE),
    writeAll: () => write(waiting.size),
    forgetSome: () => events.forgetSome(options.oldestHeight()),
  });
  const { flush, sync, stop } = recording;

  /** HK8: while the file is not written, the queue is dropped whenever it is full. */
  function boundQueue(): void {
    if (waitingBytes < options.waitingBytesMax) return;
    flush();
    const [first] = waiting.keys();
    if (first === undefined) return;
    recording.noteDropped(first);
    for (const rows of [waiting, edges, names]) rows.clear();
    waitingBytes = 0;
  }

  return {
    get first() {
      // After a gap, only the heights that follow it are known.
      const [next] = waiting.keys();
      return next === undefined || next === events.height + 1 ? events.first : next;
    },
    get height() {
      return [...waiting.keys()].at(-1) ?? events.height;
    },
    prepare(height, historyEdge) {
      boundQueue();
      const known = [...waiting.keys()].at(-1) ?? events.height;
      if (height > known + 1 || known === 0) edges.set(height, historyEdge());
    },
    note({ height, since, timeMs }, { events: blockEvents }, reader) {
      // Blocks that are replayed at a start may be recorded already.
      if (blockEvents === undefined || height <= events.height || waiting.has(height)) {
        edges.delete(height);
        return;
      }
      const { bytes, eventsRoot, receiptsRoot } = blockEvents;
      const names = reader === undefined ? [] : newNames(bytes, reader, height);
      const block = { height, since, timeMs, events: bytes, eventsRoot, receiptsRoot, names, trades: tradesIn(bytes) };
      waiting.set(height, block);
      waitingBytes += bytesOf(block);
      recording.noteQueued(height);
    },
    flush,
    sync,
    stop,
    blockAt: (height) => waiting.get(height) ?? events.blockAt(height),
    nameOf(slot, height) {
      const latest = names.get(slot);
      if (latest !== undefined && latest.height <= height) return { owner: latest.name.owner, number: latest.name.number };
      const later = [...waiting.values()].filter((block) => block.height <= height);
      return later.flatMap((block) => block.names).findLast((name) => name.slot === slot) ?? events.nameOf(slot, height);
    },
    get isPaused() {
      return recording.isPaused;
    },
    get gaps() {
      return recording.gaps;
    },
  };
}

const bytesOf = ({ events, names }: WrittenBlock): number => 1_024 + events.length + 128 * names.length;

function tradesIn(events: Uint8Array): readonly BlockTrades[] {
  const fills = Map.groupBy(
    eventsOfType(events, "fill").flatMap(({ event }) => (event.type === "fill" ? [event] : [])),
    ({ market }) => market,
  );
  return [...fills].map(([market, own]) => {
    const prices = own.map(({ price }) => price);
    const high = prices.reduce((most, price) => Math.max(most, price));
    const low = prices.reduce((least, price) => Math.min(least, price));
    const size = own.reduce((sum, each) => sum + each.size, 0);
    const value = own.reduce((sum, each) => sum + each.size * each.price, 0);
    return { market, open: prices[0] as number, high, low, close: prices.at(-1) as number, size, value, trades: own.length };
  });
}
