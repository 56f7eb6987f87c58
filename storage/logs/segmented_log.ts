/** An append-only log in segment files, hash-chained from the first frame to the last, across segments.
 *
 *  It begins with the first segment that is not pruned (E35). segments.ts describes how it is opened. */

import { assert } from "../../types/assert.ts";
import { type BoundedMap, createBoundedMap } from "../../types/collections/bounded_map.ts";
import { corruptError, unreadableError, versionError } from "../errors.ts";
import { nameOf, type OpenFile } from "../files/files.ts";
import { CHECKSUM_BYTES, checksumIn, decodeFrame, FRAME_HEADER_BYTES, frameHeader } from "./frame.ts";
import { FrameScanner } from "./frame_scanner.ts";
import { SEGMENT_HEADER_BYTES, segmentName, segmentsAmong } from "./segment_header.ts";
import {
  createSegment,
  FIRST_SEGMENT,
  type FrameLocation,
  failureOf,
  findBefore,
  type LogOpening,
  type LogOptions,
  type LogPosition,
  type LogStart,
  openTail,
  previousLengthIn,
  sizeOf,
} from "./segments.ts";

export type { FrameLocation, LogOpening, LogOptions, LogPosition, LogStart } from "./segments.ts";

export class SegmentedLog {
  readonly #options: LogOptions;
  readonly #readers: BoundedMap<number, OpenFile>;
  #start: LogStart;
  #file: OpenFile;
  #segment: number;
  #chain: Uint8Array;
  #isDirty = false;
  /** The total size of the finished segments, computed on first use. */
  #finishedBytes: number | undefined;

  private constructor(
    options: LogOptions,
    state: { readonly start: LogStart; readonly file: OpenFile; readonly segment: number; readonly chain: Uint8Array },
  ) {
    this.#options = options;
    this.#start = state.start;
    this.#file = state.file;
    this.#segment = state.segment;
    this.#chain = state.chain;
    this.#readers = createBoundedMap(options.openSegmentsMax, { onForget: (file) => file.close() });
  }

  /** Creates the first segment. The caller syncs the directory. */
  static create(options: LogOptions): SegmentedLog {
    const start = createSegment(options, { segment: 1, chain: new Uint8Array(CHECKSUM_BYTES), previousLength: 0 });
    return new SegmentedLog(options, { ...start, segment: 1, start: FIRST_SEGMENT });
  }

  /** E35: removes any segments before the start that a crash has left. */
  static open(options: LogOptions, opening: LogOpening): { readonly log: SegmentedLog; readonly truncatedBytes: number } {
    const { files, directory } = options;
    const { start, committed } = opening;
    if (committed.segment < start.segment)
      throw corruptError(`The journal names an end of the ${options.log} log that lies before its start.`);
    const present = segmentsAmong(files.list(directory), options.log);
    const pruned = present.filter((segment) => segment < start.segment);
    for (let segment = start.segment; segment <= committed.segment; segment++) {
      if (present[pruned.length + segment - start.segment] !== segment)
        throw corruptError(`Segment ${segmentName(options.log, segment)} is missing.`);
    }
    for (const segment of pruned) files.remove(`${directory}/${segmentName(options.log, segment)}`);
    const tail = openTail(options, { opening, ...findBefore(options, opening) });
    let truncatedBytes = tail.truncatedBytes;
    for (const segment of present.filter((candidate) => candidate > tail.segment).reverse()) {
      const path = `${directory}/${segmentName(options.log, segment)}`;
      truncatedBytes += sizeOf(files, path);
      files.remove(path);
    }
    return { log: new SegmentedLog(options, { ...tail, start }), truncatedBytes };
  }

  get start(): LogStart {
    return this.#start;
  }

  /** The size on disk. */
  get bytes(): number {
    if (this.#finishedBytes === undefined) {
      this.#finishedBytes = 0;
      for (let segment = this.#start.segment; segment < this.#segment; segment++) this.#finishedBytes += this.#sizeOf(segment);
    }
    return this.#finishedBytes + this.#file.size;
  }

  get end(): LogPosition {
    return { segment: this.#segment, length: this.#file.size };
  }

  /** Appends one frame per payload (given in parts) with a single write. Not durable until `sync`. */
  append(payloads: readonly (readonly Uint8Array[])[]): FrameLocation[] {
    if (this.#file.size >= this.#options.segmentBytesMax) this.rotate();
    const parts: Uint8Array[] = [];
    const locations: FrameLocation[] = [];
    let offset = this.#file.size;
    for (const payload of payloads) {
      const header = frameHeader({ type: this.#options.frameType, previous: this.#chain, parts: payload });
      this.#chain = checksumIn(header);
      parts.push(header, ...payload);
      const length = payload.reduce((sum, part) => sum + part.length, header.length);
      locations.push({ segment: this.#segment, offset, length });
      offset += length;
    }
    this.#isDirty = true;
    this.#file.append(parts);
    assert(this.#file.size === offset, "the file grew by what was appended");
    return locations;
  }

  sync(): void {
    if (!this.#isDirty) return;
    this.#file.sync();
    this.#isDirty = false;
  }

  /** Seals the current segment and starts the next one, both durable. */
  rotate(): void {
    this.sync();
    const next = createSegment(this.#options, { segment: this.#segment + 1, chain: this.#chain, previousLength: this.#file.size });
    if (this.#finishedBytes !== undefined) this.#finishedBytes += this.#file.size;
    this.#options.files.syncDirectory(this.#options.directory);
    this.#file.close();
    this.#segment += 1;
    this.#file = next.file;
    this.#chain = next.chain;
  }

  /** The log's start after removing everything before `segment`. */
  startAt(segment: number): LogStart {
    const file = segment === this.#segment ? this.#file : this.#reader(segment);
    const header = decodeFrame(file.read(0, SEGMENT_HEADER_BYTES));
    if (typeof header === "string") throw this.#unreadable(segment, "its header is damaged");
    return { segment, previous: header.previous.slice() };
  }

  /** E34: removes the segments before `start`, one per step of the generator. The journal must already record that start (E35). */
  *removeBefore(start: LogStart): Generator<void> {
    const first = this.#start.segment;
    this.#start = start;
    for (let segment = first; segment < start.segment; segment++) {
      if (this.#finishedBytes !== undefined) this.#finishedBytes -= this.#sizeOf(segment);
      this.#readers.delete(segment);
      this.#options.files.remove(`${this.#options.directory}/${segmentName(this.#options.log, segment)}`);
      yield;
    }
  }

  /** Reads and verifies a frame's payload. Throws StoreError "corrupt" on a mismatch. Damage to older records is found here, and damage
   *  to a finished segment's header when its first record is read. */
  read(location: FrameLocation): Uint8Array {
    const file = location.segment === this.#segment ? this.#file : this.#reader(location.segment);
    const frame = decodeFrame(file.read(location.offset, location.length));
    if (frame === "unknownVersion") throw versionError(`A record in ${nameOf(file.path)}`);
    if (frame === "damaged" || frame.type !== this.#options.frameType) {
      throw this.#unreadable(location.segment, `the record at byte ${location.offset} is damaged`);
    }
    return frame.payload;
  }

  /** The payload, without a test of its checksum. */
  readUnchecked({ segment, offset, length }: FrameLocation): Uint8Array {
    return (segment === this.#segment ? this.#file : this.#reader(segment)).read(offset + FRAME_HEADER_BYTES, length - FRAME_HEADER_BYTES);
  }

  /** Yields all frames from `from` on, in order, for rebuilding derived data. `from` must be a frame boundary. */
  *frames(from: LogPosition): Generator<{ readonly location: FrameLocation; readonly payload: Uint8Array }> {
    for (let segment = from.segment; segment <= this.#segment; segment++) {
      const file = segment === this.#segment ? this.#file : this.#reader(segment);
      const start = segment === from.segment ? from.length : 0;
      const scanner = new FrameScanner(file, { from: start, limit: file.size, chain: undefined });
      for (let result = scanner.next(); result.type !== "end"; result = scanner.next()) {
        if (result.type === "failure") throw failureOf(file.path, result);
        const location = { segment, offset: result.offset, length: result.end - result.offset };
        if (result.frame.type === this.#options.frameType) yield { location, payload: result.frame.payload };
      }
    }
  }

  close(): void {
    this.#file.close();
    this.#readers.clear();
  }

  #unreadable(segment: number, fault: string): Error {
    const { log } = this.#options;
    return unreadableError(
      { name: segmentName(log, segment), next: segment < this.#segment ? segmentName(log, segment + 1) : undefined },
      fault,
    );
  }

  #sizeOf(segment: number): number {
    const path = `${this.#options.directory}/${segmentName(this.#options.log, segment)}`;
    return this.#options.files.exists(path) ? sizeOf(this.#options.files, path) : 0;
  }

  #reader(segment: number): OpenFile {
    const known = this.#readers.get(segment);
    if (known !== undefined) return known;
    const path = `${this.#options.directory}/${segmentName(this.#options.log, segment)}`;
    if (!this.#options.files.exists(path)) throw this.#unreadable(segment, "the segment is missing");
    const file = this.#options.files.open(path);
    if (previousLengthIn(this.#options, file, { segment, chain: undefined }) === undefined) {
      file.close();
      throw this.#unreadable(segment, "it does not begin with the header of this store's segment");
    }
    this.#readers.set(segment, file);
    return file;
  }
}
