/** The segment files of a log: how one begins, and what is read when the log is opened.
 *
 *  Opening reads only recent data. Everything *committed* (referenced by a synced journal frame) must be present, and what the last sync
 *  added must be intact, or the store refuses to open. Older records are verified when they are read, or at opening with `verifiesAll`.
 *  Data beyond the committed end was never acknowledged, or can be derived again. The log's owner decides whether it is truncated, or
 *  kept as far as it is valid. V10: kept data is written again, because a failed sync leaves it readable but never writes it. */

import { corruptError, versionError } from "../errors.ts";
import { type Files, nameOf, type OpenFile } from "../files/files.ts";
import { CHECKSUM_BYTES, checksumIn, FRAME_TYPES, type FrameType, frameHeader } from "./frame.ts";
import { FrameScanner, type ScanResult } from "./frame_scanner.ts";
import { checkSegmentHeader, encodeSegmentHeader, type LogName, SEGMENT_HEADER_BYTES, segmentName } from "./segment_header.ts";

/** The end of a log. */
export interface LogPosition {
  readonly segment: number;
  readonly length: number;
}

/** The first segment that is there, and the checksum of the last frame before it. */
export interface LogStart {
  readonly segment: number;
  readonly previous: Uint8Array<ArrayBuffer>;
}

/** The start of a log that was never pruned. */
export const FIRST_SEGMENT: LogStart = { segment: 1, previous: new Uint8Array(CHECKSUM_BYTES) };

/** The location of one frame; `length` includes the frame header. */
export interface FrameLocation {
  readonly segment: number;
  readonly offset: number;
  readonly length: number;
}

export interface LogOptions {
  readonly files: Files;
  readonly directory: string;
  readonly log: LogName;
  readonly frameType: FrameType;
  readonly storeId: Uint8Array;
  readonly segmentBytesMax: number;
  readonly openSegmentsMax: number;
}

export interface LogOpening {
  readonly start: LogStart;
  readonly committed: LogPosition;
  /** An earlier end of the log, where verification begins. Undefined: it begins at the start of the segment. */
  readonly earlier: LogPosition | undefined;
  /** Read every record. */
  readonly verifiesAll: boolean;
  /** Called for each valid frame beyond `committed`. The log is truncated at the first frame that is not accepted. */
  readonly accept: (payload: Uint8Array, location: FrameLocation) => boolean;
}

interface SegmentStart {
  readonly segment: number;
  readonly chain: Uint8Array;
  readonly previousLength: number;
}

export function createSegment(options: LogOptions, start: SegmentStart): { readonly file: OpenFile; readonly chain: Uint8Array } {
  const payload = encodeSegmentHeader({ log: options.log, storeId: options.storeId, ...start });
  const header = frameHeader({ type: FRAME_TYPES.segment, previous: start.chain, parts: [payload] });
  const file = options.files.create(`${options.directory}/${segmentName(options.log, start.segment)}`);
  file.append([header, payload]);
  file.sync();
  return { file, chain: checksumIn(header) };
}

/** What a segment's header must say about the previous segment. */
interface Before {
  readonly chain: Uint8Array<ArrayBuffer> | undefined;
  readonly previousLength: number | undefined;
}

export function findBefore(options: LogOptions, opening: LogOpening): Before {
  return opening.verifiesAll ? readFinished(options, opening) : lastFinished(options, opening);
}

/** The expected predecessor of the first stored segment. */
function beforeStart({ segment, previous }: LogStart): Before {
  return { chain: previous, previousLength: segment === 1 ? 0 : undefined };
}

/** The length of the last finished segment, to check the next segment's header. No other history is opened. */
function lastFinished(options: LogOptions, { start, committed }: LogOpening): Before {
  if (committed.segment === start.segment) return beforeStart(start);
  const last = segmentName(options.log, committed.segment - 1);
  return { chain: undefined, previousLength: sizeOf(options.files, `${options.directory}/${last}`) };
}

/** Reads every frame of all finished segments. */
function readFinished(options: LogOptions, { start, committed }: LogOpening): Before {
  let { chain, previousLength } = beforeStart(start);
  for (let segment = start.segment; segment < committed.segment; segment++) {
    const file = options.files.open(`${options.directory}/${segmentName(options.log, segment)}`);
    try {
      const scanner = new FrameScanner(file, { from: 0, limit: file.size, chain });
      chain = checkHeader(options, { file, segment, previousLength, result: scanner.next() });
      for (let result = scanner.next(); result.type !== "end"; result = scanner.next()) {
        if (result.type === "failure") throw failureOf(file.path, result);
        chain = result.frame.checksum.slice();
      }
      previousLength = file.size;
    } finally {
      file.close();
    }
  }
  return { chain, previousLength };
}

/** Reads only the header, and returns the length that it gives for the previous segment. Undefined if it is not the expected header. */
export function previousLengthIn(
  options: LogOptions,
  file: OpenFile,
  expected: { readonly segment: number; readonly chain: Uint8Array | undefined },
): number | undefined {
  const limit = Math.min(file.size, SEGMENT_HEADER_BYTES);
  const result = new FrameScanner(file, { from: 0, limit, chain: expected.chain }).next();
  if (result.type !== "frame") return undefined;
  return checkSegmentHeader(result.frame, { log: options.log, segment: expected.segment, storeId: options.storeId });
}

function checkHeader(
  options: LogOptions,
  expected: {
    readonly file: OpenFile;
    readonly segment: number;
    readonly previousLength: number | undefined;
    readonly result: ScanResult;
  },
): Uint8Array<ArrayBuffer> {
  const { file, result } = expected;
  if (result.type === "failure") throw failureOf(file.path, result);
  const length =
    result.type === "end"
      ? undefined
      : checkSegmentHeader(result.frame, { log: options.log, segment: expected.segment, storeId: options.storeId });
  if (result.type === "end" || length === undefined) throw corruptError(`${nameOf(file.path)} is not a segment of this store.`);
  if (expected.previousLength !== undefined && length !== expected.previousLength) {
    throw corruptError(`${nameOf(file.path)}: the segment before it has ${expected.previousLength} bytes and should have ${length}.`);
  }
  return result.frame.checksum.slice();
}

interface Tail {
  readonly file: OpenFile;
  readonly segment: number;
  readonly chain: Uint8Array;
  readonly truncatedBytes: number;
}

/** Verifies the end of the committed data, then follows the log as far as frames are accepted. */
export function openTail(options: LogOptions, start: Before & { readonly opening: LogOpening }): Tail {
  const { committed, earlier, verifiesAll, accept } = start.opening;
  let segment = committed.segment;
  let file = options.files.open(`${options.directory}/${segmentName(options.log, segment)}`);
  if (file.size < committed.length) {
    file.close();
    throw corruptError(`${nameOf(file.path)} has ${file.size} bytes where the journal has acknowledged ${committed.length}.`);
  }
  const header = new FrameScanner(file, { from: 0, limit: SEGMENT_HEADER_BYTES, chain: start.chain }).next();
  let chain = checkHeader(options, { file, segment, previousLength: start.previousLength, result: header });
  const skips = !verifiesAll && earlier?.segment === segment && earlier.length > SEGMENT_HEADER_BYTES && earlier.length < committed.length;
  const from = skips ? { from: earlier.length, chain: undefined } : { from: SEGMENT_HEADER_BYTES, chain };
  const strict = new FrameScanner(file, { ...from, limit: committed.length });
  for (let result = strict.next(); result.type !== "end"; result = strict.next()) {
    if (result.type === "failure") throw failureOf(file.path, result);
    chain = result.frame.checksum.slice();
  }
  let keptLength = committed.length;
  for (;;) {
    const followed = follow(file, { options, segment, from: keptLength, chain, accept });
    keptLength = followed.end;
    chain = followed.chain;
    const next = followed.isComplete ? openNext(options, { segment: segment + 1, chain, previousLength: keptLength }) : undefined;
    if (next === undefined) break;
    file.sync();
    file.close();
    segment += 1;
    file = next.file;
    chain = next.chain;
    keptLength = next.length;
  }
  const truncatedBytes = file.size - keptLength;
  if (truncatedBytes > 0) file.truncate(keptLength);
  file.sync();
  return { file, segment, chain, truncatedBytes };
}

function follow(
  file: OpenFile,
  start: {
    readonly options: LogOptions;
    readonly segment: number;
    readonly from: number;
    readonly chain: Uint8Array<ArrayBuffer>;
    readonly accept: LogOpening["accept"];
  },
): { readonly end: number; readonly chain: Uint8Array<ArrayBuffer>; readonly isComplete: boolean } {
  let { chain, from: end } = start;
  const scanner = new FrameScanner(file, { from: end, limit: file.size, chain });
  for (let result = scanner.next(); ; result = scanner.next()) {
    if (result.type !== "frame") return { end, chain, isComplete: result.type === "end" };
    const location = { segment: start.segment, offset: result.offset, length: result.end - result.offset };
    const isAccepted = result.frame.type === start.options.frameType && start.accept(result.frame.payload, location);
    if (!isAccepted) return { end, chain, isComplete: false };
    file.writeAt(result.frame.bytes, result.offset);
    chain = result.frame.checksum.slice();
    end = result.end;
  }
}

function openNext(
  options: LogOptions,
  expected: SegmentStart,
): { readonly file: OpenFile; readonly chain: Uint8Array<ArrayBuffer>; readonly length: number } | undefined {
  const path = `${options.directory}/${segmentName(options.log, expected.segment)}`;
  if (!options.files.exists(path)) return undefined;
  const file = options.files.open(path);
  const result = new FrameScanner(file, { from: 0, limit: file.size, chain: expected.chain }).next();
  const isHeader =
    result.type === "frame" &&
    checkSegmentHeader(result.frame, { log: options.log, segment: expected.segment, storeId: options.storeId }) === expected.previousLength;
  if (!isHeader) {
    file.close();
    return undefined;
  }
  file.writeAt(result.frame.bytes, 0);
  return { file, chain: result.frame.checksum.slice(), length: result.end };
}

export function failureOf(path: string, failure: ScanResult & { readonly type: "failure" }): Error {
  const where = `${nameOf(path)}: the record at byte ${failure.offset}`;
  if (failure.reason === "unknownVersion") return versionError(where);
  return corruptError(failure.reason === "broken" ? `${where} does not follow the one before it.` : `${where} is damaged.`);
}

export function sizeOf(files: Files, path: string): number {
  const file = files.open(path);
  const { size } = file;
  file.close();
  return size;
}
