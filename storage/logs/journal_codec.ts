/** Payloads of the journal: what one save added, or (checkpoint) everything that is live.
 *
 *    version 2 to 6 | sequence 8 | positions | operationHeight 8 | oldestHeight 8 | records | finality | blocks | shares | stop (3 to 6)
 *                   | payloads (4) | beginning (5) | start of evidence, 0 or 1, so many beginnings (6)
 *
 *  Version 3 is written only where signing stops, or begins again (R17), version 4 only where a save carries its blocks (V4), version 5 only where
 *  history was pruned (E35), and version 6 only where evidence was.
 *
 *  Records are kept in their own versioned encoding: a record of an unknown version is refused, never guessed (failure 3). */

import type { FinalityEntry } from "../../engine/replica/interface.ts";
import { assert } from "../../types/assert.ts";
import { type BlockHash, Height, type StateRoot, View, ZERO_HASH } from "../../types/ids.ts";
import { type SafetyRecord, safetyRecordCodec } from "../../types/votes/safety_record.ts";
import type { StopChange } from "../../types/votes/signing_stop.ts";
import { CERTIFICATE_BYTES, certificateCodec } from "../../types/votes/vote.ts";
import { ByteReader, ByteWriter } from "../files/byte_io.ts";
import { BLOCK_SHARES_BYTES_MAX } from "../limits.ts";
import { CHECKSUM_BYTES } from "./frame.ts";
import type { Beginning, JournalChange, StoredBlock, StoredFinality, StoredShares } from "./live_state.ts";
import type { FrameLocation, LogPosition, LogStart } from "./segmented_log.ts";

/** The length that each log must have for this frame to be valid. `blocks`, `finality` and `operations` are synced this far, and may be
 *  longer. */
export interface LogPositions {
  readonly blocks: LogPosition;
  readonly evidence: LogPosition;
  readonly finality: LogPosition;
  readonly operations: LogPosition;
  /** Height of the last operation at `operations`; 0 when there is none. */
  readonly operationHeight: Height;
}

export interface JournalFrame {
  /** Counts the journal frames of this store from 0; the counter file holds the last acknowledged one. */
  readonly sequence: number;
  readonly positions: LogPositions;
  readonly oldestHeight: Height;
  readonly change: JournalChange;
  /** V4: the block log's payloads of `change.blocks`, in order, if they are not synced there. Otherwise empty. */
  readonly blockPayloads: readonly Uint8Array[];
}

export type JournalDecodeFailure = "unknownVersion" | "malformed";

export function encodeJournalFrame(frame: JournalFrame): Uint8Array {
  const { positions, change, blockPayloads } = frame;
  const version = versionOf(frame);
  const writer = new ByteWriter(512);
  writer.u8(version).u64(frame.sequence);
  for (const name of POSITION_NAMES) writer.u32(positions[name].segment).u64(positions[name].length);
  writer.u64(positions.operationHeight).u64(frame.oldestHeight);
  writer.u32(change.records.length);
  for (const record of change.records) {
    const bytes = safetyRecordCodec.encode(record);
    writer.u32(bytes.length).bytes(bytes);
  }
  writer.u32(change.finality.length);
  for (const stored of change.finality) writeFinality(writer, stored);
  writer.u32(change.blocks.length);
  for (const block of change.blocks) writeLocation(writer.hash(block.blockHash).u64(block.height), block.location);
  const { shares: entries = [] } = change;
  writer.u32(entries.length);
  for (const { blockHash, height, shares } of entries) writer.hash(blockHash).u64(height).u32(shares.length).bytes(shares);
  if (version !== JOURNAL_VERSION) writeStop(writer, change.stop);
  if (change.evidenceStart !== undefined) writeStart(writer, change.evidenceStart).u8(change.beginning === undefined ? 0 : 1);
  if (change.beginning !== undefined) writeBeginning(writer, change.beginning);
  if (version !== JOURNAL_VERSION_WITH_BLOCKS) return writer.finish();
  assert(blockPayloads.length === change.blocks.length, "each block of the save has its payload");
  for (const payload of blockPayloads) writer.u32(payload.length).bytes(payload);
  return writer.finish();
}

function versionOf({ change, blockPayloads }: JournalFrame): number {
  assert(blockPayloads.length === 0 || (change.beginning ?? change.evidenceStart) === undefined, "no save carries blocks and prunes");
  if (change.evidenceStart !== undefined) return JOURNAL_VERSION_WITH_EVIDENCE_START;
  if (change.beginning !== undefined) return JOURNAL_VERSION_WITH_BEGINNING;
  if (blockPayloads.length > 0) return JOURNAL_VERSION_WITH_BLOCKS;
  return change.stop === undefined ? JOURNAL_VERSION : JOURNAL_VERSION_WITH_STOP;
}

export function decodeJournalFrame(payload: Uint8Array): JournalFrame | JournalDecodeFailure {
  const reader = new ByteReader(payload);
  const version = reader.u8();
  if (version < JOURNAL_VERSION || version > JOURNAL_VERSION_WITH_EVIDENCE_START) return "unknownVersion";
  const sequence = reader.u64();
  const [blocks, finality, operations, evidence] = POSITION_NAMES.map(() => ({ segment: reader.u32(), length: reader.u64() }));
  const operationHeight = Height.of(reader.u64());
  const oldestHeight = Height.of(reader.u64());
  const records: SafetyRecord[] = [];
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) {
    const decoded = safetyRecordCodec.decode(reader.bytes(reader.u32()));
    if (!decoded.ok) return decoded.reason === "unknownVersion" ? "unknownVersion" : "malformed";
    records.push(decoded.value);
  }
  const finalityEntries: StoredFinality[] = [];
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) {
    const stored = readFinality(reader);
    if (stored === undefined) return "malformed";
    finalityEntries.push(stored);
  }
  const storedBlocks: StoredBlock[] = [];
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) {
    storedBlocks.push({ blockHash: reader.hash<BlockHash>(), height: Height.of(reader.u64()), location: readLocation(reader) });
  }
  const shares = readShares(reader);
  const stop = version === JOURNAL_VERSION ? undefined : readStop(reader);
  // The payloads are copied, so that they do not keep the journal's whole read buffer in memory.
  const blockPayloads = version === JOURNAL_VERSION_WITH_BLOCKS ? storedBlocks.map(() => reader.bytes(reader.u32()).slice()) : [];
  const evidenceStart = version === JOURNAL_VERSION_WITH_EVIDENCE_START ? readStart(reader) : undefined;
  const hasBeginning = evidenceStart === undefined ? version === JOURNAL_VERSION_WITH_BEGINNING : reader.u8() === 1;
  const beginning = hasBeginning ? readBeginning(reader) : undefined;
  if (shares === undefined || stop === "malformed" || !reader.isExhausted) return "malformed";
  if (blocks === undefined || finality === undefined || operations === undefined || evidence === undefined) return "malformed";
  const positions = { blocks, finality, operations, evidence, operationHeight };
  return {
    sequence,
    positions,
    oldestHeight,
    change: { records, finality: finalityEntries, blocks: storedBlocks, shares, stop, beginning, evidenceStart },
    blockPayloads,
  };
}

/** A final height has a fixed size, so that its offset in the finality log can be computed. */
export const FINALITY_BYTES = 8 + 32 + 8 + 16 + 1 + CERTIFICATE_BYTES;

export function encodeFinality(stored: StoredFinality): Uint8Array {
  return writeFinality(new ByteWriter(FINALITY_BYTES), stored).finish();
}

export function decodeFinality(payload: Uint8Array): StoredFinality | undefined {
  const reader = new ByteReader(payload);
  const stored = readFinality(reader);
  return reader.isExhausted ? stored : undefined;
}

const JOURNAL_VERSION = 2;
const JOURNAL_VERSION_WITH_STOP = 3;
const JOURNAL_VERSION_WITH_BLOCKS = 4;
const JOURNAL_VERSION_WITH_BEGINNING = 5;
const JOURNAL_VERSION_WITH_EVIDENCE_START = 6;
/** A change of the signing stop is encoded by its position here. */
const STOP_CODES = ["resumed", "vote", "commit", "timeout", "proposal", "store", "unchanged", "fastVote", "keep"] as const;
export const POSITION_NAMES = ["blocks", "finality", "operations", "evidence"] as const;

function writeFinality(writer: ByteWriter, { entry, block }: StoredFinality): ByteWriter {
  const certificate = certificateCodec.encode(entry.certificate);
  assert(certificate.length === 1 + CERTIFICATE_BYTES, "an encoded certificate has a fixed size");
  return writeLocation(writer.u64(entry.height).hash(entry.blockHash).u64(entry.view), block).bytes(certificate);
}

function readFinality(reader: ByteReader): StoredFinality | undefined {
  const height = Height.of(reader.u64());
  const blockHash = reader.hash<BlockHash>();
  const view = View.of(reader.u64());
  const block = readLocation(reader);
  const decoded = certificateCodec.decode(reader.bytes(1 + CERTIFICATE_BYTES));
  if (!decoded.ok) return undefined;
  const entry: FinalityEntry = { height, blockHash, view, certificate: decoded.value };
  return { entry, block };
}

function writeStop(writer: ByteWriter, change: StopChange | undefined): void {
  if (change?.type === "stopped") writer.u8(STOP_CODES.indexOf(change.stop.kind)).u64(change.stop.view);
  else writer.u8(STOP_CODES.indexOf(change?.type ?? "unchanged")).u64(0);
}

function readStop(reader: ByteReader): StopChange | "malformed" | undefined {
  const code = reader.u8();
  const view = View.of(reader.u64());
  const kind = STOP_CODES[code];
  if (kind === "resumed") return { type: "resumed" };
  if (kind === "unchanged") return undefined;
  return kind === undefined ? "malformed" : { type: "stopped", stop: { kind, view } };
}

function writeBeginning(writer: ByteWriter, { height, origin, finality, blocks, operations }: Beginning): void {
  writer.u64(height).u64(finality.height);
  writer.u64(origin?.height ?? 0).hash(origin?.root ?? ZERO_HASH);
  for (const start of [finality, blocks, operations]) writeStart(writer, start);
}

const writeStart = (writer: ByteWriter, { segment, previous }: LogStart): ByteWriter => writer.u32(segment).bytes(previous);
const readStart = (reader: ByteReader): LogStart => ({ segment: reader.u32(), previous: reader.bytes(CHECKSUM_BYTES).slice() });

function readBeginning(reader: ByteReader): Beginning {
  const [height, finalityHeight] = [Height.of(reader.u64()), Height.of(reader.u64())];
  const origin = { height: Height.of(reader.u64()), root: reader.hash<StateRoot>() };
  const finality = { ...readStart(reader), height: finalityHeight };
  return {
    height,
    origin: origin.height === Height.ZERO ? undefined : origin,
    finality,
    blocks: readStart(reader),
    operations: readStart(reader),
  };
}

function readShares(reader: ByteReader): readonly StoredShares[] | undefined {
  const entries: StoredShares[] = [];
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) {
    const blockHash = reader.hash<BlockHash>();
    const height = Height.of(reader.u64());
    const length = reader.u32();
    if (length > BLOCK_SHARES_BYTES_MAX) return undefined;
    // The shares are copied, so that they do not keep the journal's whole read buffer in memory.
    entries.push({ blockHash, height, shares: reader.bytes(length).slice() });
  }
  return entries;
}

function writeLocation(writer: ByteWriter, location: FrameLocation): ByteWriter {
  return writer.u32(location.segment).u64(location.offset).u32(location.length);
}

function readLocation(reader: ByteReader): FrameLocation {
  return { segment: reader.u32(), offset: reader.u64(), length: reader.u32() };
}
