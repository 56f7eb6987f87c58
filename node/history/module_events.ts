/** Records the events of declared modules, behind execution: executing a block only queues its events, and a timer writes them. All are
 *  synced before a snapshot is taken, so replaying blocks after a crash restores whatever was lost. */

import { join } from "node:path";
import { sha256 } from "../../crypto/hashes.ts";
import type { AppendedBlock } from "../../storage/indexes/chain_database.ts";
import { type EventsOfBlock, MODULE_EVENTS_FILE, ModuleEvents } from "../../storage/module_events.ts";
import { assert } from "../../types/assert.ts";
import type { ChainId, Height, TimestampMs, TransactionHash } from "../../types/ids.ts";
import type { Layout, ModuleApi } from "../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../types/modules/event.ts";
import { indexedFieldsOf } from "../../types/rpc/module_routes.ts";
import type { EventPosition } from "../../types/rpc/values.ts";
import { encodeUtf8 } from "../../types/schema/utf8.ts";
import type { KeeperContext, KeeperKind } from "./keeper.ts";
import { type Recorded, startRecording } from "./recording.ts";

export interface EventSelection {
  readonly module: number;
  /** Undefined: all events of the module. */
  readonly event?: Layout | undefined;
  /** An indexed field of the event, and its value. */
  readonly filter?: { readonly field: string; readonly value: unknown } | undefined;
}

interface EventJson {
  readonly name: string;
  readonly transaction: TransactionHash | null;
  readonly fields: unknown;
}

export interface ModuleEventHistory {
  /** All events from this height to `height` can be found. */
  readonly first: Height;
  readonly height: Height;
  /** Newest first. The key is that of `keyOfEvents`. */
  find(key: Uint8Array, range: Parameters<ModuleEvents["find"]>[1]): (EventPosition & EventJson & { readonly timeMs: TimestampMs })[];
}

export interface ExecutedEvents extends AppendedBlock {
  readonly timeMs: TimestampMs;
  readonly events: readonly ModuleEvent[];
}

export interface ModuleEventRecorder extends ModuleEventHistory, Recorded {
  /** Called for every executed block while a module is active, in order. */
  note(block: ExecutedEvents): void;
  /** Writes everything that is queued. */
  flush(): void;
}

/** Once so many events and blocks are queued, execution writes them itself. If that fails they are dropped (HK8). */
const QUEUED_MAX = 65_536;
/** Events and blocks in one write of the timer. A block is never split. */
const WRITTEN_AT_ONCE = 256;
const KEY_BYTES = 16;

export const EVENTS_KEEPER: KeeperKind<ChainId, ModuleEventRecorder> = {
  name: "events of modules",
  open(chainId, { dataDirectory, ledger, store, log, fail }) {
    const open = (): ModuleEvents => ModuleEvents.open({ file: join(dataDirectory, MODULE_EVENTS_FILE), chainId });
    return createModuleEventRecorder({
      open,
      directory: dataDirectory,
      get known() {
        return ledger.modules.known;
      },
      oldestHeight: () => store.oldestHeight,
      log,
      fail,
    });
  },
};

export function createModuleEventRecorder(options: {
  /** Called with the first block, so that a chain without declared modules gets no file. May throw; it is called again. */
  readonly open: () => ModuleEvents;
  readonly directory: string;
  /** Every version that this node has loaded. It is read for each block. */
  readonly known: readonly ModuleApi[];
  /** Events below the store's oldest block are deleted. */
  readonly oldestHeight: () => Height;
  readonly log: KeeperContext["log"];
  readonly fail: KeeperContext["fail"];
}): ModuleEventRecorder {
  let opened: ModuleEvents | undefined;
  const file = (): ModuleEvents => (opened ??= options.open());
  const queue: ExecutedEvents[] = [];
  let queued = 0;

  /** Returns false if the queue is empty afterwards. */
  function write(countMax: number): boolean {
    let [blocks, count] = [0, 0];
    for (; blocks < queue.length && count < countMax; blocks++) count += 1 + (queue[blocks]?.events.length ?? 0);
    if (blocks === 0) return false;
    // Blocks that are replayed after a start may be in the file already.
    const fresh = queue.slice(0, blocks).filter(({ height }) => height > file().height);
    file().write(fresh.map((block) => ({ ...block, events: block.events.map((event) => rowOf(event, options.known)) })));
    queue.splice(0, blocks);
    queued -= count;
    // Under steady load the queue is never empty, so each write also deletes, and faster than it adds.
    file().forgetSome(options.oldestHeight(), 2 * blocks);
    return queue.length > 0;
  }

  const recording = startRecording({
    ...options,
    history: "events",
    file: () => opened,
    writeSome: () => write(WRITTEN_AT_ONCE),
    writeAll: () => write(Number.POSITIVE_INFINITY),
    forgetSome: () => file().forgetSome(options.oldestHeight()),
  });
  const { flush, sync, stop } = recording;

  /** HK10: a read sees the queued blocks too. If they cannot be written, `height` says so. */
  function written(): ModuleEvents {
    if (queue.length > 0) flush();
    return file();
  }

  return {
    get first() {
      return written().first;
    },
    get height() {
      return written().height;
    },
    get bytes() {
      return opened?.bytes ?? 0;
    },
    find: (key, range) =>
      written()
        .find(key, range)
        .map(({ text, ...position }) => ({ ...position, ...(JSON.parse(text) as EventJson) })),
    note(block) {
      queue.push(block);
      queued += 1 + block.events.length;
      recording.noteQueued(block.height);
      if (queued < QUEUED_MAX) return;
      flush();
      if (queue[0] !== undefined) recording.noteDropped(queue[0].height);
      [queue.length, queued] = [0, 0];
    },
    get gaps() {
      return recording.gaps;
    },
    flush,
    sync,
    stop,
  };
}

function rowOf(
  { module, version, event: number, transaction, payload }: ModuleEvent,
  known: readonly ModuleApi[],
): EventsOfBlock["events"][number] {
  const api = known.find((each) => each.id === module && each.version === version);
  const event = Object.values(api?.events ?? {})[number];
  assert(event !== undefined, "a module emits only the events that it declares");
  // A handler in the word form may emit bytes that no value encodes. The event is kept, without fields.
  const values = event.decode(payload, 0);
  const json: EventJson = { name: event.name, transaction: transaction ?? null, fields: values ? event.schema.write(values) : null };
  const filters = values === undefined ? [] : Object.keys(indexedFieldsOf(event)).map((field) => ({ field, value: values[field] }));
  const selections = [{ module }, { module, event }, ...filters.map((filter) => ({ module, event, filter }))];
  return { text: JSON.stringify(json), keys: selections.map(keyOfEvents) };
}

/** The key has names and the value's text, so that it stays the same when a later version moves or widens the field. */
export function keyOfEvents({ module, event, filter }: EventSelection): Uint8Array {
  const value = filter && event?.fields[filter.field]?.format(filter.value);
  return sha256(encodeUtf8(JSON.stringify([module, event?.name, filter?.field, value]))).slice(0, KEY_BYTES);
}
