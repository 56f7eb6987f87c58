/** R9: the safety journal, the root of the store. One frame per save holds the save's records, finality and the locations of
 *  its blocks, and the lengths that the other logs must have. A frame is synced before `save` resolves, unless a restart can
 *  recover what it holds (V4).
 *
 *  The journal is one file. When it has grown, a new one with a checkpoint of everything live is written beside it, synced
 *  and renamed into its final name before the old one goes, so that at every moment one complete journal exists. */

import { assert } from "../../types/assert.ts";
import type { Height } from "../../types/ids.ts";
import type { StopChange } from "../../types/votes/signing_stop.ts";
import { corruptError, StoreError, versionError } from "../errors.ts";
import { type Files, nameOf, type OpenFile, type ReadableFile, readIntoMemory, replaceNow, TEMPORARY_SUFFIX } from "../files/files.ts";
import { CHECKSUM_BYTES, checksumIn, containsFrame, FRAME_TYPES, type Frame, frameHeader } from "./frame.ts";
import { FrameScanner } from "./frame_scanner.ts";
import { decodeJournalFrame, encodeJournalFrame, type JournalFrame, type LogPositions, POSITION_NAMES } from "./journal_codec.ts";
import { isRecoverable, type JournalChange, LiveState, type StoredFinality } from "./live_state.ts";
import { checkSegmentHeader, encodeSegmentHeader, segmentName, segmentsAmong } from "./segment_header.ts";
import type { FrameLocation, LogPosition } from "./segmented_log.ts";

export interface JournalOptions {
  readonly files: Files;
  readonly directory: string;
  readonly storeId: Uint8Array;
  readonly journalBytesMax: number;
}

/** A block included in a journal frame, and its location in the block log. */
export interface JournaledBlock {
  readonly location: FrameLocation;
  readonly payload: Uint8Array;
}

/** For each log, the end that the journal named before the current one, which is a record boundary. Absent if there is none. */
export type EarlierEnds = Partial<Record<(typeof POSITION_NAMES)[number], LogPosition>>;

export interface JournalOpening {
  readonly journal: Journal;
  readonly positions: LogPositions;
  readonly earlier: EarlierEnds;
  /** The finality of all frames since the checkpoint, ascending. The finality log may lack the last of these. */
  readonly finality: readonly StoredFinality[];
  /** The journaled blocks beyond the synced end of the block log, in log order. */
  readonly blocks: readonly JournaledBlock[];
  readonly repairs: readonly string[];
}

export class Journal {
  readonly #options: JournalOptions;
  readonly live: LiveState;
  #file: OpenFile;
  #segment: number;
  #chain: Uint8Array;
  #sequence: number;
  /** This frame and all earlier ones are synced. */
  #syncedSequence: number;
  /** Size of the file when it held its checkpoint only. */
  #checkpointEnd: number;

  private constructor(
    options: JournalOptions,
    state: {
      readonly live: LiveState;
      readonly file: OpenFile;
      readonly segment: number;
      readonly chain: Uint8Array;
      readonly sequence: number;
      readonly checkpointEnd: number;
    },
  ) {
    this.#options = options;
    this.live = state.live;
    this.#file = state.file;
    this.#segment = state.segment;
    this.#chain = state.chain;
    this.#sequence = state.sequence;
    this.#syncedSequence = state.sequence;
    this.#checkpointEnd = state.checkpointEnd;
  }

  /** A new journal with an empty checkpoint, sequence 0, durable. */
  static create(options: JournalOptions, positions: LogPositions): Journal {
    const live = new LiveState();
    const start = { segment: 1, chain: new Uint8Array(CHECKSUM_BYTES), previousLength: 0, sequence: 0 };
    const written = writeSegment(options, { ...start, live, positions });
    return new Journal(options, { live, ...written, segment: 1, sequence: 0 });
  }

  /** Reads the newest journal file. `acknowledged` is the counter: a journal that ends before it was damaged or rolled back. `admit` gets
   *  the number of saves before anything is written, and may throw. */
  static open(options: JournalOptions, acknowledged: number, admit: (sequence: number) => void): JournalOpening {
    const { files, directory } = options;
    const present = segmentsAmong(files.list(directory), "journal");
    const segment = present.at(-1);
    assert(segment !== undefined, "the caller has checked that there is a journal");
    const name = segmentName("journal", segment);
    const found = readIntoMemory(files, `${directory}/${name}`);
    const scan = scanSegment(found, { storeId: options.storeId, segment });
    const repairs = validateTail(found, { ...scan, acknowledged });
    admit(scan.sequence);
    // V10: after a failed sync the last frames are only in the page cache, and another sync of the same file would skip them.
    replaceNow(files, { directory, name, bytes: found.read(0, scan.end) });
    for (const old of present.slice(0, -1)) files.remove(`${directory}/${segmentName("journal", old)}`);
    const { live, positions, earlier, finality, blocks, chain, sequence, checkpointEnd } = scan;
    const journal = new Journal(options, { live, file: files.open(found.path), segment, chain, sequence, checkpointEnd });
    return { journal, positions, earlier, finality, blocks, repairs };
  }

  get sequence(): number {
    return this.#sequence;
  }

  get syncedSequence(): number {
    return this.#syncedSequence;
  }

  /** True if the journal should be rotated. In a long outage nothing can be pruned, so the file may grow to twice its live data. */
  get isFull(): boolean {
    return this.#file.size >= Math.max(this.#options.journalBytesMax, 2 * this.#checkpointEnd);
  }

  /** Appends one frame and syncs it. A `lazy` frame is left for the next sync. `live` changes only after that. */
  save(
    change: JournalChange,
    positions: LogPositions,
    { isLazy = false, blockPayloads = [] }: { readonly isLazy?: boolean; readonly blockPayloads?: readonly Uint8Array[] } = {},
  ): void {
    const sequence = this.#sequence + 1;
    const carried = blockPayloads.map((payload) => masked(payload, this.#options.storeId));
    const payload = encodeJournalFrame({ sequence, positions, oldestHeight: this.live.oldestHeight, change, blockPayloads: carried });
    const header = frameHeader({ type: FRAME_TYPES.save, previous: this.#chain, parts: [payload] });
    this.#file.append([header, payload]);
    this.#sequence = sequence;
    if (!isLazy) this.sync();
    this.#chain = checksumIn(header);
    this.live.apply(change);
  }

  sync(): void {
    if (this.#syncedSequence === this.#sequence) return;
    this.#file.sync();
    this.#syncedSequence = this.#sequence;
  }

  /** Continues in a new file that holds the live state only. `positions` must be synced before. */
  rotate(positions: LogPositions): void {
    const { files, directory } = this.#options;
    const next = writeSegment(this.#options, {
      segment: this.#segment + 1,
      chain: this.#chain,
      previousLength: this.#file.size,
      sequence: this.#sequence,
      live: this.live,
      positions,
    });
    this.#file.close();
    files.remove(`${directory}/${segmentName("journal", this.#segment)}`);
    this.#segment += 1;
    this.#file = next.file;
    this.#chain = next.chain;
    this.#syncedSequence = this.#sequence;
    this.#checkpointEnd = next.checkpointEnd;
  }

  close(): void {
    this.#file.close();
  }
}

function writeSegment(
  options: JournalOptions,
  start: {
    readonly segment: number;
    readonly chain: Uint8Array;
    readonly previousLength: number;
    readonly sequence: number;
    readonly live: LiveState;
    readonly positions: LogPositions;
  },
): { readonly file: OpenFile; readonly chain: Uint8Array; readonly checkpointEnd: number } {
  const { files, directory } = options;
  const { live } = start;
  const opening = encodeSegmentHeader({ log: "journal", storeId: options.storeId, ...start });
  const openingHeader = frameHeader({ type: FRAME_TYPES.segment, previous: start.chain, parts: [opening] });
  const finality = live.finalHead === undefined ? [] : [live.finalHead];
  const stop: StopChange | undefined = live.stop === undefined ? undefined : { type: "stopped", stop: live.stop };
  const change = {
    records: live.records,
    finality,
    blocks: [...live.pending.values()],
    stop,
    beginning: live.beginning,
    evidenceStart: live.evidenceStart,
  };
  const checkpoint = encodeJournalFrame({ ...start, oldestHeight: live.oldestHeight, change, blockPayloads: [] });
  const checkpointHeader = frameHeader({ type: FRAME_TYPES.checkpoint, previous: checksumIn(openingHeader), parts: [checkpoint] });
  const path = `${directory}/${segmentName("journal", start.segment)}`;
  const temporary = `${path}${TEMPORARY_SUFFIX}`;
  if (files.exists(temporary)) files.remove(temporary);
  const file = files.create(temporary);
  file.append([openingHeader, opening, checkpointHeader, checkpoint]);
  file.sync();
  files.rename(temporary, path);
  files.syncDirectory(directory);
  return { file, chain: checksumIn(checkpointHeader), checkpointEnd: file.size };
}

interface JournalScan {
  readonly live: LiveState;
  readonly positions: LogPositions;
  readonly earlier: EarlierEnds;
  readonly finality: readonly StoredFinality[];
  readonly blocks: readonly JournaledBlock[];
  readonly chain: Uint8Array;
  readonly sequence: number;
  readonly checkpointEnd: number;
  /** Bytes of whole, valid frames. */
  readonly end: number;
}

function scanSegment(file: ReadableFile, expected: { readonly storeId: Uint8Array; readonly segment: number }): JournalScan {
  const name = nameOf(file.path);
  const scanner = new FrameScanner(file, { from: 0, limit: file.size, chain: undefined });
  const first = scanner.next();
  if (first.type === "failure" && first.reason === "unknownVersion") throw versionError(name);
  if (first.type !== "frame" || checkSegmentHeader(first.frame, { log: "journal", ...expected }) === undefined) {
    throw corruptError(`${name} does not begin with the header of this store's journal.`);
  }
  const second = scanner.next();
  if (second.type === "failure" && second.reason === "unknownVersion") throw versionError(name);
  if (second.type !== "frame" || second.frame.type !== FRAME_TYPES.checkpoint) {
    throw corruptError(`${name} has no valid checkpoint.`);
  }
  const checkpoint = decode(second.frame, name);
  const live = new LiveState();
  live.restore(checkpoint.change, checkpoint.oldestHeight);
  const finality: StoredFinality[] = [];
  const blocks: JournaledBlock[] = [];
  const earlier: EarlierEnds = {};
  let state = { positions: checkpoint.positions, sequence: checkpoint.sequence, chain: second.frame.checksum.slice(), end: second.end };
  for (let result = scanner.next(); result.type !== "end"; result = scanner.next()) {
    if (result.type === "failure" && result.reason === "unknownVersion")
      throw versionError(`The record at byte ${result.offset} of ${name}`);
    if (result.type === "failure") break;
    const frame = decode(result.frame, name);
    if (result.frame.type !== FRAME_TYPES.save || frame.sequence !== state.sequence + 1) {
      throw corruptError(`${name}: the record at byte ${result.offset} is out of sequence.`);
    }
    checkContinuity(live.finalHeight, { frame, name });
    live.apply(frame.change);
    finality.push(...frame.change.finality);
    for (const [index, payload] of frame.blockPayloads.entries()) {
      const stored = frame.change.blocks[index];
      if (stored !== undefined) blocks.push({ location: stored.location, payload: masked(payload, expected.storeId) });
    }
    for (const log of POSITION_NAMES) if (frame.positions[log].length !== state.positions[log].length) earlier[log] = state.positions[log];
    state = { positions: frame.positions, sequence: frame.sequence, chain: result.frame.checksum.slice(), end: result.end };
  }
  const isUnsynced = ({ location }: JournaledBlock): boolean => isBeyond(location, state.positions.blocks);
  return { live, earlier, finality, blocks: blocks.filter(isUnsynced), checkpointEnd: second.end, ...state };
}

/** Masks a payload with the store's secret id, so that a transaction's author cannot embed a valid frame, which would make a torn tail
 *  look like damage (`validateTail`). Masking twice restores the bytes. */
function masked(payload: Uint8Array, storeId: Uint8Array): Uint8Array {
  const words = new Uint32Array(Math.ceil(payload.length / 4));
  const bytes = new Uint8Array(words.buffer, 0, payload.length);
  bytes.set(payload);
  const key = new Uint32Array(storeId.slice().buffer);
  for (let index = 0; index < words.length; index++) words[index] = (words[index] as number) ^ (key[index % key.length] as number);
  return bytes;
}

function isBeyond({ segment, offset }: FrameLocation, end: LogPosition): boolean {
  return segment > end.segment || (segment === end.segment && offset >= end.length);
}

function decode(frame: Frame, name: string): JournalFrame {
  const decoded = decodeJournalFrame(frame.payload);
  if (decoded === "unknownVersion") throw versionError(`A safety record in ${name}`);
  if (decoded === "malformed") throw corruptError(`${name} holds a record that passes its checksum and cannot be decoded.`);
  return decoded;
}

function checkContinuity(finalHeight: Height, { frame, name }: { readonly frame: JournalFrame; readonly name: string }): void {
  let expected: number = finalHeight;
  for (const { entry } of frame.change.finality) {
    if (expected !== 0 && entry.height !== expected + 1)
      throw corruptError(`${name} skips from final height ${expected} to ${entry.height}.`);
    expected = entry.height;
  }
}

/** A torn tail is an unfinished frame that was never acknowledged, with only unsynced frames after it. Anything else is damage, or an old
 *  copy. */
function validateTail(file: ReadableFile, scan: JournalScan & { readonly acknowledged: number }): readonly string[] {
  const name = nameOf(file.path);
  const tornBytes = file.size - scan.end;
  // V4: only a later write proves that a frame's sync has ended.
  const mayBeInSync = (end: number): boolean => end === tornBytes && hasLostSector(file, scan.end);
  const provesDamage = (frame: Frame, end: number): boolean =>
    scan.sequence < scan.acknowledged || !(isUnsyncedSave(frame) || mayBeInSync(end));
  if (tornBytes > 0 && containsFrame(file.read(scan.end, tornBytes), provesDamage)) {
    throw corruptError(`${name} is damaged at byte ${scan.end}, with valid records after it.`);
  }
  if (scan.sequence >= scan.acknowledged) {
    return tornBytes === 0 ? [] : [`${name}: cut off ${tornBytes} bytes of a save that was never acknowledged.`];
  }
  if (tornBytes > 0) {
    throw corruptError(
      `${name} is damaged at byte ${scan.end}: save ${scan.acknowledged} was acknowledged and only ${scan.sequence} are readable.`,
    );
  }
  throw rolledBackError(`${name} ends with save ${scan.sequence}, but save ${scan.acknowledged} was acknowledged.`);
}

const SECTOR_BYTES = 512;

/** Appended bytes that never reached the device read as zeros, up to the end of their sector. */
function hasLostSector(file: ReadableFile, from: number): boolean {
  for (let end = from - (from % SECTOR_BYTES) + SECTOR_BYTES; end <= file.size; end += SECTOR_BYTES) {
    const start = Math.max(from, end - SECTOR_BYTES);
    if (file.read(start, end - start).every((byte) => byte === 0)) return true;
  }
  return false;
}

/** V4: a power cut may keep such a frame and lose the one before it. */
function isUnsyncedSave({ payload }: Frame): boolean {
  const decoded = decodeJournalFrame(payload);
  return typeof decoded !== "string" && isRecoverable(decoded.change);
}

/** R9: an old copy of the journal has forgotten what was signed. */
export function rolledBackError(what: string): StoreError {
  const message =
    `${what} The store is an old copy: what this key signed since then is forgotten, and signing again could contradict it. ` +
    "It is the operator's move: put the newest data directory back. If it is gone, start once with --resume-signing, when no other process has the key; " +
    'on a chain with members the validator also needs `sealstone validator rotate`. "Restoring a node" in the manual has the steps.';
  return new StoreError({ code: "rolledBack", message });
}
