/** The events of declared modules in the block under way, under the undo log (MK13). */

import { sha256 } from "../../crypto/hashes.ts";
import { concatBytes, writeHex } from "../../types/bytes.ts";
import { type TransactionHash, ZERO_HASH } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../types/modules/event.ts";
import { EVENTS_DEPTH } from "../../types/modules/limits.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { NodeList } from "../tables/hash_batch.ts";
import { rootOfPairs } from "../tables/merkle_list.ts";
import type { PairHasher } from "../tables/pair_hasher.ts";
import { RECORD_BYTES } from "../tables/record_layout.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";
import type { Frame } from "./frame.ts";
import type { LayoutWords } from "./layout_words.ts";
import { BLOCK_EVENT_BYTES_MAX, BLOCK_EVENTS_MAX } from "./limits.ts";

export class EventLog implements Undoable {
  readonly #undo: UndoLog;
  readonly #frame: Frame;
  /** For each event: module id, event number and version in one word, and where its payload ends. */
  readonly #heads = new NodeList();
  readonly #ends = new NodeList();
  readonly #transactions: (TransactionHash | undefined)[] = [];
  /** MK26, by the position of the event. */
  readonly #attachments: (Uint8Array | undefined)[] = [];
  #payloads: Uint8Array = new Uint8Array(4_096);

  constructor(undo: UndoLog, frame: Frame) {
    this.#undo = undo;
    this.#frame = frame;
  }

  /** Appends the event that stands in the buffer of `event`. */
  emit({ id, version }: ModuleApi, event: LayoutWords, attachment?: Uint8Array): void {
    const frame = this.#frame;
    const { number, bytes } = event.layout;
    frame.spendToWrite(1 + Math.floor(bytes / RECORD_BYTES));
    const count = this.#heads.count;
    const start = this.#startOf(count);
    // Hooks are exempt, so that users cannot make them fail. Their own work bounds them.
    if (frame.access === "operation" && (count >= BLOCK_EVENTS_MAX || start >= BLOCK_EVENT_BYTES_MAX))
      frame.abort(MODULE_CODES.workExceeded);
    if (start + event.bytes.length > this.#payloads.length)
      this.#payloads = concatBytes([this.#payloads, new Uint8Array(this.#payloads.length)]);
    this.#payloads.set(event.bytes, start);
    this.#heads.push(id | (number << 8) | (version << 16));
    this.#ends.push(start + bytes);
    // MK38: an operation outside any transaction has this hash.
    this.#transactions[count] = frame.transaction === (ZERO_HASH as string) ? undefined : frame.transaction;
    this.#attachments[count] = attachment;
    this.#undo.saveAction(this, 0, count);
  }

  undo(_: number, count: number): void {
    this.#heads.count = count;
    this.#ends.count = count;
    this.#attachments.length = count;
  }

  /** The block's events, in order. The log is empty afterwards. */
  take(): readonly ModuleEvent[] {
    const payloads = this.#payloads.slice(0, this.#startOf(this.#heads.count));
    const events = Array.from(this.#heads.items.subarray(0, this.#heads.count), (head, index) => ({
      module: head & 0xff,
      version: head >>> 16,
      event: (head >>> 8) & 0xff,
      transaction: this.#transactions[index],
      payload: payloads.subarray(this.#startOf(index), this.#ends.items[index]),
      ...(this.#attachments[index] && { attachment: this.#attachments[index] }),
    }));
    this.undo(0, 0);
    return events;
  }

  #startOf(index: number): number {
    return index === 0 ? 0 : (this.#ends.items[index - 1] as number);
  }
}

/** The root over the events of one module in one block. */
export function rootOfEvents(events: readonly ModuleEvent[], hasher: PairHasher): Uint8Array {
  const pairs = new Uint8Array(64 * events.length);
  // One buffer serves all events, since allocating one costs half as much as hashing it.
  const message = new Uint8Array(1 + events.reduce((longest, { payload }) => Math.max(longest, payload.length), 0));
  for (const [index, { event, transaction, payload }] of events.entries()) {
    if (transaction !== undefined) writeHex(transaction, pairs, 64 * index);
    message[0] = event;
    message.set(payload, 1);
    pairs.set(sha256(message.subarray(0, 1 + payload.length)), 64 * index + 32);
  }
  return rootOfPairs(pairs, { depth: EVENTS_DEPTH, hasher });
}
