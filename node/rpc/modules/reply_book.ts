/** RE3: keeps the replies of an application's recent blocks in memory, and computes their Merkle paths. It hashes nothing until a
 *  client asks for a proof. */

import { hashPair, sha256 } from "../../../crypto/hashes.ts";
import { type NodeAt, pathsOf } from "../../../crypto/merkle_paths.ts";
import type { NewestEntry } from "../../../ledger/tables/merkle_list.ts";
import { HISTORY_DEPTH, ZERO_ROOTS } from "../../../ledger/tables/pair_hasher.ts";
import { concatBytes, fromHex } from "../../../types/bytes.ts";
import { type TransactionHash, ZERO_HASH } from "../../../types/ids.ts";
import type { ModuleEvent } from "../../../types/modules/event.ts";
import { EVENTS_DEPTH } from "../../../types/modules/limits.ts";
import { REPLY_LAYOUT } from "../../../types/modules/replies.ts";
import type { ReplyProof, ShownReply } from "../../../types/rpc/reply_route.ts";

interface BookLimits {
  readonly bytesMax: number;
  /** Counts only blocks in which the application has events. */
  readonly blocksMax: number;
}

const BOOK_LIMITS: BookLimits = { bytesMax: 64 * 1024 * 1024, blocksMax: 16_384 };
/** What an event takes in memory beside its bytes, with its Merkle nodes. */
const EVENT_BYTES = 640;

interface Block extends NewestEntry {
  readonly height: number;
  /** All of the application, since a path needs them. Empty if none is a reply. */
  readonly events: readonly ModuleEvent[];
  readonly bytes: number;
  /** By level, the complete subtrees of the history that begin with this entry. */
  readonly subtrees: Uint8Array[];
  byTransaction?: Map<TransactionHash | undefined, number[]>;
  levels?: Uint8Array[][];
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const zeroAt = (level: number): Uint8Array => ZERO_ROOTS[level] as Uint8Array;

export class ReplyBook {
  readonly #event: number;
  readonly #limits: BookLimits;
  /** Both have the same blocks, oldest first. Their positions in the history are consecutive. */
  readonly #byHeight = new Map<number, Block>();
  readonly #byPosition = new Map<number, Block>();
  #bytes = 0;
  /** The book has every reply of the heights from `#first` to `#last`. */
  #first = 0;
  #last = -1;

  /** `event` is the number of the application's event for replies. */
  constructor(event: number, limits: BookLimits = BOOK_LIMITS) {
    this.#event = event;
    this.#limits = limits;
  }

  /** Call it after every block. `newest` reads the application's event history, and is called only if there are events. */
  note(height: number, events: readonly ModuleEvent[], newest: () => NewestEntry): void {
    // State sync skips blocks.
    if (height !== this.#last + 1) {
      this.#byHeight.clear();
      this.#byPosition.clear();
      this.#bytes = 0;
      this.#first = height;
    }
    this.#last = height;
    if (events.length === 0) return;
    const kept = events.some(({ event }) => event === this.#event) ? events : [];
    const bytes = kept.reduce((sum, { payload, attachment }) => sum + EVENT_BYTES + payload.length + (attachment?.length ?? 0), 0);
    const block = { ...newest(), height, events: kept, bytes, subtrees: [] };
    this.#byHeight.set(height, block);
    this.#byPosition.set(block.position, block);
    this.#bytes += bytes;
    for (const oldest of this.#byHeight.values()) {
      if (oldest === block || (this.#bytes <= this.#limits.bytesMax && this.#byHeight.size <= this.#limits.blocksMax)) break;
      this.#byHeight.delete(oldest.height);
      this.#byPosition.delete(oldest.position);
      this.#bytes -= oldest.bytes;
      this.#first = oldest.height + 1;
    }
  }

  /** Undefined if the book lacks that block. */
  repliesOf(height: number, transaction: TransactionHash): ShownReply[] | undefined {
    if (height < this.#first || height > this.#last) return undefined;
    const block = this.#byHeight.get(height);
    if (block === undefined) return [];
    const { events } = block;
    block.byTransaction ??= Map.groupBy(events.keys(), (index) => events[index]?.transaction);
    return (block.byTransaction.get(transaction) ?? []).flatMap((index) => {
      const event = events[index] as ModuleEvent;
      const fields = event.event === this.#event ? REPLY_LAYOUT.decode(event.payload, 0) : undefined;
      return fields === undefined ? [] : { slot: fields.slot, operation: fields.operation, json: decoder.decode(event.attachment), index };
    });
  }

  /** The paths from what `repliesOf` has just returned, up to the root of a history of `entryCount` entries that includes their block. */
  prove(
    height: number,
    replies: readonly ShownReply[],
    entryCount: number,
  ): Pick<ReplyProof, "eventCount" | "entry"> & { nodes: Uint8Array[] } {
    const block = this.#byHeight.get(height) as Block;
    block.levels ??= levelsOf(block.events);
    const { levels, position: entry, left } = block;
    const indices = replies.map(({ index }) => index);
    const inBlock = pathsOf(indices, EVENTS_DEPTH, (level, position) => eventNodeAt(levels, level, position));
    const earlier = left.values();
    const historyNodeAt: NodeAt = (level, position) =>
      position * 2 ** level < entry ? (earlier.next().value as Uint8Array) : this.#laterNodeAt(level, position, entryCount);
    return { eventCount: block.events.length, entry, nodes: [...inBlock, ...pathsOf([entry], HISTORY_DEPTH, historyNodeAt)] };
  }

  #laterNodeAt(level: number, position: number, count: number): Uint8Array {
    const first = position * 2 ** level;
    if (first >= count) return zeroAt(level);
    const { entry, subtrees } = this.#byPosition.get(first) as Block;
    if (level === 0) return entry;
    // Later blocks may have completed the node, and are not in this history.
    const isComplete = first + 2 ** level <= count;
    const node =
      (isComplete ? subtrees[level] : undefined) ??
      hashPair(this.#laterNodeAt(level - 1, 2 * position, count), this.#laterNodeAt(level - 1, 2 * position + 1, count));
    if (isComplete) subtrees[level] = node;
    return node;
  }
}

/** MK13: the tree over a block's events, from the leaves up to the first level that has one node. */
function levelsOf(events: readonly ModuleEvent[]): Uint8Array[][] {
  const leafOf = ({ transaction, event, payload }: ModuleEvent): Uint8Array =>
    hashPair(fromHex(transaction ?? ZERO_HASH), sha256(concatBytes([Uint8Array.of(event), payload])));
  const levels = [events.map(leafOf)];
  for (let level = 0, count = events.length; count > 1; level++) {
    count = Math.ceil(count / 2);
    const parentAt = (_: unknown, at: number) => hashPair(eventNodeAt(levels, level, 2 * at), eventNodeAt(levels, level, 2 * at + 1));
    levels.push(Array.from({ length: count }, parentAt));
  }
  return levels;
}

const eventNodeAt = (levels: readonly Uint8Array[][], level: number, position: number): Uint8Array =>
  levels[level]?.[position] ?? zeroAt(level);
