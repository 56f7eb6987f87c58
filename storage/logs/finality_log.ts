/** Stores every final height with its certificate and its block's location. Frames have a fixed size and a fixed number per segment, so a
 *  height's offset is computed and a long history costs no memory. An entry is appended after the journal frame that makes it durable,
 *  synced lazily, and restored from the journal at restart. */

import type { FinalityEntry } from "../../engine/replica/interface.ts";
import { assert } from "../../types/assert.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { Height } from "../../types/ids.ts";
import { corruptError } from "../errors.ts";
import { FRAME_HEADER_BYTES } from "./frame.ts";
import { decodeFinality, encodeFinality, FINALITY_BYTES } from "./journal_codec.ts";
import type { FinalityStart, StoredFinality } from "./live_state.ts";
import { SEGMENT_HEADER_BYTES } from "./segment_header.ts";
import type { FrameLocation, LogPosition, LogStart, SegmentedLog } from "./segmented_log.ts";

export class FinalityLog {
  readonly #log: SegmentedLog;
  readonly #entriesPerSegment: number;
  /** Caches recent entries: reading a block looks up its entry several times, and many clients read the same blocks. */
  readonly #recent = createBoundedMap<Height, StoredFinality>(RECENT_ENTRIES_MAX);
  #start: FinalityStart;

  constructor(log: SegmentedLog, options: { readonly entriesPerSegment: number; readonly start: FinalityStart }) {
    this.#log = log;
    this.#entriesPerSegment = options.entriesPerSegment;
    this.#start = options.start;
  }

  get end(): LogPosition {
    return this.#log.end;
  }

  get bytes(): number {
    return this.#log.bytes;
  }

  /** 0 while it is empty. */
  get lastHeight(): Height {
    const { segment, height } = this.#start;
    if (height === Height.ZERO) return height;
    const end = this.#log.end;
    const count = (end.segment - segment) * this.#entriesPerSegment + (end.length - SEGMENT_HEADER_BYTES) / FRAME_BYTES;
    return Height.of(height + count - 1);
  }

  append(entries: readonly StoredFinality[]): void {
    const [first] = entries;
    if (first !== undefined && this.#start.height === Height.ZERO)
      this.#start = { segment: this.#log.end.segment, height: first.entry.height };
    for (let start = 0; start < entries.length;) {
      if (this.#freeEntries === 0) this.#log.rotate();
      const batch = entries.slice(start, start + this.#freeEntries);
      this.#log.append(batch.map((entry) => [encodeFinality(entry)]));
      start += batch.length;
    }
  }

  sync(): void {
    this.#log.sync();
  }

  read(height: Height): StoredFinality {
    const location = this.#locationOf(height);
    assert(location.segment >= this.#log.start.segment && height <= this.lastHeight, "the height is in the finality log");
    const stored = this.#recent.get(height) ?? decodeFinality(this.#log.read(location));
    if (stored === undefined || stored.entry.height !== height) throw corruptError(`The finality log holds no entry for height ${height}.`);
    this.#recent.set(height, stored);
    return stored;
  }

  entry(height: Height): FinalityEntry {
    return this.read(height).entry;
  }

  /** The log's start after removing the segments that lie wholly below `height`. */
  startFor(height: Height): FinalityStart & LogStart {
    const { segment } = this.#locationOf(height);
    const { start } = this;
    return { ...this.#log.startAt(segment), height: Height.of(start.height + (segment - start.segment) * this.#entriesPerSegment) };
  }

  get start(): FinalityStart {
    return this.#start;
  }

  /** Starts a new segment at `height`, which becomes the log's beginning once the journal records that. */
  beginAnew(height: Height): FinalityStart & LogStart {
    this.#log.rotate();
    const start = { ...this.#log.startAt(this.#log.end.segment), height };
    this.#start = start;
    this.#recent.clear();
    return start;
  }

  removeBefore(start: LogStart): Generator<void> {
    return this.#log.removeBefore(start);
  }

  close(): void {
    this.#log.close();
  }

  /** The number of entries that still fit in the current segment. */
  get #freeEntries(): number {
    return this.#entriesPerSegment - (this.#log.end.length - SEGMENT_HEADER_BYTES) / FRAME_BYTES;
  }

  #locationOf(height: Height): FrameLocation {
    const index = height - this.#start.height;
    const segment = this.#start.segment + Math.floor(index / this.#entriesPerSegment);
    const offset = SEGMENT_HEADER_BYTES + (index % this.#entriesPerSegment) * FRAME_BYTES;
    return { segment, offset, length: FRAME_BYTES };
  }
}

/** Bytes at which a segment of `entries` is full. */
export function finalitySegmentBytes(entries: number): number {
  return SEGMENT_HEADER_BYTES + entries * FRAME_BYTES;
}

const RECENT_ENTRIES_MAX = 256;
const FRAME_BYTES = FRAME_HEADER_BYTES + FINALITY_BYTES;
