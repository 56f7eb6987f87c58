/** Opening a store: lock, identity, counter, journal, logs, in this order, each checked against the one before.
 *  A new store is made of the same parts; the identity file comes last and proves that creation was complete. */

import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { Height, View } from "../types/ids.ts";
import { corruptError, StoreError } from "./errors.ts";
import { createFormatRaiser } from "./fast_format.ts";
import { type FileLock, type Files, nameOf, TEMPORARY_SUFFIX } from "./files/files.ts";
import { checkIdentity, IDENTITY_FILE, readIdentity, renewIdentity, type StoredIdentity, writeIdentity } from "./files/identity_file.ts";
import type { StoreIdentity } from "./interface.ts";
import type { StoreLimits } from "./limits.ts";
import { BlockStore } from "./logs/block_store.ts";
import { BoundaryLog } from "./logs/boundary_log.ts";
import { CounterFile, checkCounterOwner, counterMissingError, lostError, readCounter } from "./logs/counter_file.ts";
import { EvidenceLog } from "./logs/evidence_log.ts";
import { FinalityLog, finalitySegmentBytes } from "./logs/finality_log.ts";
import { FRAME_TYPES, STORE_FORMAT } from "./logs/frame.ts";
import { FrameScanner } from "./logs/frame_scanner.ts";
import { Journal, rolledBackError } from "./logs/journal.ts";
import type { LogPositions } from "./logs/journal_codec.ts";
import type { JournalChange, StoredFinality } from "./logs/live_state.ts";
import { decodeOperation } from "./logs/operation_codec.ts";
import { OperationLog } from "./logs/operation_log.ts";
import { type LogName, STORE_ID_BYTES, segmentName, segmentsAmong } from "./logs/segment_header.ts";
import { type LogOpening, type LogOptions, type LogPosition, SegmentedLog } from "./logs/segmented_log.ts";
import { FIRST_SEGMENT } from "./logs/segments.ts";

export interface RecoveryOptions {
  readonly files: Files;
  readonly directory: string;
  readonly identity: StoreIdentity;
  readonly counterFile: string | undefined;
  readonly acceptMissingCounter: boolean;
  /** Opens an old copy or a lost store anyway, with signing stopped (R17). */
  readonly acceptOldCopy: boolean;
  readonly verifiesAll: boolean;
  readonly limits: StoreLimits;
}

/** The open parts of a store. */
export interface StoreParts {
  readonly storeId: Uint8Array;
  /** E32: defaults to `storeId`. */
  readonly signingId?: Uint8Array | undefined;
  readonly journal: Journal;
  readonly blocks: BlockStore;
  readonly finality: FinalityLog;
  readonly operations: OperationLog;
  readonly evidence: EvidenceLog;
  readonly boundaries: BoundaryLog;
  readonly counters: readonly CounterFile[];
  readonly raiseFormatFor: ReturnType<typeof createFormatRaiser>;
  readonly repairs: readonly string[];
}

/** Locks the directory, and the external counter file, which two directories with one key would share. */
export function lockStore(options: RecoveryOptions): readonly FileLock[] {
  const { files, directory, counterFile } = options;
  files.makeDirectory(directory);
  if (counterFile !== undefined) files.makeDirectory(parentOf(counterFile));
  const locks: FileLock[] = [];
  for (const path of [`${directory}/lock`, ...(counterFile === undefined ? [] : [`${counterFile}.lock`])]) {
    const lock = files.lock(path);
    if (lock !== undefined) {
      locks.push(lock);
      continue;
    }
    for (const held of locks) held.release();
    const message =
      `Another process on ${hostname()} or on a machine that shares this disk holds ${path}. Two nodes with one key would contradict each other. ` +
      "It is the operator's move: stop the other node, or correct the data directory of this one. The lock goes away with its process; never delete the file.";
    throw new StoreError({ code: "locked", message });
  }
  return locks;
}

/** Opens what is there, or creates a store where there was never one. */
export function openParts(options: RecoveryOptions): StoreParts {
  const { files, directory } = options;
  const found = readIdentity(files, directory);
  if (found !== undefined) {
    checkIdentity(found, options.identity, `The data directory ${directory}`);
    return openExisting(options, found);
  }
  const isLost = !isAcceptable(options, () => refuseRemains(options));
  for (const name of files.list(directory)) if (isOwnName(name)) files.remove(`${directory}/${name}`);
  return createParts(options, isLost);
}

/** Without an identity file, creation never finished and nothing was signed. Any sign of use then means that files were lost. */
function refuseRemains({ files, directory, counterFile, identity }: RecoveryOptions): void {
  const probe = { ...identity, storeId: new Uint8Array(STORE_ID_BYTES) };
  for (const path of counterFile === undefined ? [] : [counterFile]) {
    const reading = readCounter(files, path);
    if (reading === undefined) continue;
    checkCounterOwner(reading, probe, path);
    if (reading.counter > 0) throw lostError(`${path} says that ${reading.counter} saves were acknowledged, and ${directory} is empty.`);
  }
  const counter = readCounter(files, `${directory}/${COUNTER_FILE}`)?.counter ?? 0;
  if (counter > 0 || LOG_NAMES.some((log) => isUsed({ files, directory, log }))) {
    throw lostError(`The file "${IDENTITY_FILE}" of ${directory} is missing, and the directory holds a used store.`);
  }
}

/** Does a log hold more than creation writes: a second segment, a frame after its first ones, or damage? */
function isUsed({ files, directory, log }: { readonly files: Files; readonly directory: string; readonly log: LogName }): boolean {
  const segments = segmentsAmong(files.list(directory), log);
  if (segments.length === 0) return false;
  const path = `${directory}/${segmentName(log, 1)}`;
  if (segments.length > 1 || !files.exists(path)) return true;
  const file = files.open(path);
  const scanner = new FrameScanner(file, { from: 0, limit: file.size, chain: undefined });
  let frames = 0;
  let result = scanner.next();
  for (; result.type === "frame"; result = scanner.next()) frames += 1;
  file.close();
  // The journal appears under its name complete; the other logs may have been cut short in their very first frame.
  return log === "journal" ? frames !== 2 || result.type !== "end" : frames > 1 || (frames === 1 && result.type !== "end");
}

function createParts(options: RecoveryOptions, isLost: boolean): StoreParts {
  const { files, directory, limits, counterFile } = options;
  const identity = { ...options.identity, storeId: new Uint8Array(randomBytes(STORE_ID_BYTES)) };
  const { storeId } = identity;
  const create = (log: Exclude<LogName, "journal">): SegmentedLog => SegmentedLog.create(logOptions(options, log, storeId));
  const blocks = create("blocks");
  const finality = create("finality");
  const operations = create("operations");
  const evidence = create("evidence");
  const positions = { blocks: blocks.end, finality: finality.end, operations: operations.end, evidence: evidence.end };
  const journal = Journal.create(journalOptions(options, storeId), { ...positions, operationHeight: Height.ZERO });
  // The stop is saved before the counters are rewritten, since they are the only evidence of the loss.
  if (isLost) journal.save(STOPPED, { ...positions, operationHeight: Height.ZERO });
  const paths = [`${directory}/${COUNTER_FILE}`, ...(counterFile === undefined ? [] : [counterFile])];
  const counters = paths.map((path) => CounterFile.create(files, path, { identity, counter: journal.sequence }));
  writeIdentity(files, directory, identity);
  files.syncDirectory(parentOf(directory));
  return {
    storeId,
    journal,
    blocks: new BlockStore(blocks, limits),
    finality: new FinalityLog(finality, { entriesPerSegment: limits.finalitySegmentEntries, start: { segment: 1, height: Height.ZERO } }),
    operations: new OperationLog(operations, { lastHeight: Height.ZERO, limits }),
    evidence: new EvidenceLog(evidence, limits),
    boundaries: new BoundaryLog(files, directory),
    counters,
    raiseFormatFor: createFormatRaiser(files, directory),
    repairs: [],
  };
}

function openExisting(options: RecoveryOptions, { contents, ...identity }: StoredIdentity): StoreParts {
  const { files, directory, limits } = options;
  const { storeId } = identity;
  for (const name of files.list(directory)) if (name.endsWith(TEMPORARY_SUFFIX)) files.remove(`${directory}/${name}`);
  let acknowledged = { highest: 0, missing: [] as readonly string[] };
  const isCounted = isAcceptable(options, () => {
    acknowledged = readCounters(options, identity);
  });
  if (segmentsAmong(files.list(directory), "journal").length === 0) throw lostError(`The journal of ${directory} is missing.`);
  const isMissing = acknowledged.missing[0];
  // A backup has no counter, and must stay as its list of files describes it.
  const opening = Journal.open(journalOptions(options, storeId), options.acceptOldCopy ? 0 : acknowledged.highest, (sequence) => {
    if (isMissing !== undefined && sequence > 0 && !options.acceptMissingCounter && !options.acceptOldCopy)
      throw counterMissingError(isMissing, sequence);
  });
  const { journal, positions, earlier, finality: unlogged, blocks: journaled, repairs } = opening;
  const isProven = isMissing === undefined || journal.sequence === 0 || options.acceptMissingCounter;
  const isNewest = isCounted && isProven && journal.sequence >= acknowledged.highest;
  const isCopy = !isNewest || (options.acceptOldCopy && isMissing !== undefined && !options.acceptMissingCounter);
  const { signingId, signerMark } = isCopy ? renewIdentity(files, directory, identity) : identity;
  // The stop is saved before the counters are rewritten, since they are the only evidence of the rollback.
  if (!isNewest) journal.save(STOPPED, positions);
  const reports = [...repairs];
  const { beginning, evidenceStart } = journal.live;
  const openLog = (log: Exclude<LogName, "journal">, committed: LogPosition, accept: LogOpening["accept"]) => {
    const start = (log === "evidence" ? evidenceStart : beginning?.[log]) ?? FIRST_SEGMENT;
    const { verifiesAll } = options;
    return SegmentedLog.open(logOptions(options, log, storeId), { start, committed, earlier: earlier[log], verifiesAll, accept });
  };
  const open = (log: Exclude<LogName, "journal">, committed: LogPosition, accept: LogOpening["accept"]): SegmentedLog => {
    const opened = openLog(log, committed, accept);
    if (opened.truncatedBytes > 0 && log !== "finality") reports.push(truncationReport(log, opened.truncatedBytes));
    return opened.log;
  };
  const blockLog = openLog("blocks", positions.blocks, refuseAll);
  const blocks = new BlockStore(blockLog.log, limits);
  const truncatedBytes = blockLog.truncatedBytes - blocks.restore(journaled);
  if (truncatedBytes > 0) reports.push(truncationReport("blocks", truncatedBytes));
  const evidence = new EvidenceLog(open("evidence", positions.evidence, refuseAll), limits);
  const finality = openFinality(journal, { log: open("finality", positions.finality, refuseAll), unlogged, limits });
  const followed = followOperations({ journal, finality, from: positions });
  const operationLog = open("operations", positions.operations, followed.accept);
  const operations = new OperationLog(operationLog, { lastHeight: followed.lastHeight(), limits });
  const paths = [`${directory}/${COUNTER_FILE}`, ...(options.counterFile === undefined ? [] : [options.counterFile])];
  const counters = paths.map((path) => reopenCounter(files, path, { identity, counter: journal.sequence, isNewest }));
  files.syncDirectory(directory);
  // E39: the format is upgraded last, and atomically; until then this is an intact store of the older format. A backup's file list is
  // outdated from here on.
  const format = Math.max(identity.format ?? 0, STORE_FORMAT);
  if (identity.format !== format || contents !== undefined) writeIdentity(files, directory, { ...identity, signingId, signerMark }, format);
  const boundaries = new BoundaryLog(files, directory);
  const raiseFormatFor = createFormatRaiser(files, directory);
  return { storeId, signingId, journal, blocks, finality, operations, evidence, boundaries, counters, raiseFormatFor, repairs: reports };
}

/** Runs a check. Returns false if it found an old copy or a lost store, and the options accept that. */
function isAcceptable({ acceptOldCopy }: RecoveryOptions, check: () => void): boolean {
  try {
    check();
    return true;
  } catch (error) {
    if (!acceptOldCopy || !(error instanceof StoreError) || (error.code !== "lost" && error.code !== "rolledBack")) throw error;
    return false;
  }
}

/** The highest acknowledged save that a counter file names, and the counter files that are missing. */
function readCounters(
  { files, directory, counterFile }: RecoveryOptions,
  identity: StoredIdentity,
): { readonly highest: number; readonly missing: readonly string[] } {
  let highest = 0;
  const missing: string[] = [];
  for (const path of [`${directory}/${COUNTER_FILE}`, ...(counterFile === undefined ? [] : [counterFile])]) {
    const reading = readCounter(files, path);
    if (reading === undefined) {
      missing.push(path);
      continue;
    }
    checkCounterOwner(reading, identity, path);
    const isSameStore = reading.storeId.every((byte, index) => byte === identity.storeId[index]);
    if (!isSameStore && reading.counter > 0) {
      throw rolledBackError(`${nameOf(path)} counts ${reading.counter} saves of another store of this key.`);
    }
    highest = Math.max(highest, isSameStore ? reading.counter : 0);
  }
  return { highest, missing };
}

/** For an old copy the counter file is recreated, because its other slot is ahead. */
function reopenCounter(
  files: Files,
  path: string,
  start: { readonly identity: StoredIdentity; readonly counter: number; readonly isNewest: boolean },
): CounterFile {
  if (!start.isNewest || !files.exists(path)) return CounterFile.create(files, path, start);
  const counter = CounterFile.open(files, path, start.identity);
  counter.write(start.counter);
  counter.sync();
  return counter;
}

/** Opens the finality log as far as it was synced, and restores the rest from the journal. */
function openFinality(
  journal: Journal,
  { log, unlogged, limits }: { readonly log: SegmentedLog; readonly unlogged: readonly StoredFinality[]; readonly limits: StoreLimits },
): FinalityLog {
  const { finalHeight, oldestHeight, beginning } = journal.live;
  const start = beginning?.finality ?? { segment: 1, height: oldestHeight };
  const finality = new FinalityLog(log, { entriesPerSegment: limits.finalitySegmentEntries, start });
  const { lastHeight } = finality;
  finality.append(unlogged.filter(({ entry }) => entry.height > lastHeight));
  finality.sync();
  if (finality.lastHeight !== finalHeight)
    throw corruptError(`The finality log ends with height ${finality.lastHeight} and should end with ${finalHeight}.`);
  return finality;
}

/** Accepts operations beyond the journal's end as long as they are consecutive and belong to final blocks. Decryption results are synced
 *  before their height's finality is journaled, so a crash between the two leaves entries above the final head. Those are dropped: their
 *  blocks are pending again, and a second opening may prove a failure with different shares. */
function followOperations(start: { readonly journal: Journal; readonly finality: FinalityLog; readonly from: LogPositions }): {
  readonly accept: LogOpening["accept"];
  readonly lastHeight: () => Height;
} {
  const { live } = start.journal;
  let lastHeight = start.from.operationHeight;
  const accept = (payload: Uint8Array): boolean => {
    const entry = decodeOperation(payload);
    if (entry === undefined || entry.height > live.finalHeight || entry.height < live.oldestHeight) return false;
    if (lastHeight !== Height.ZERO && entry.height !== Height.next(lastHeight)) return false;
    if (start.finality.entry(entry.height).blockHash !== entry.blockHash) return false;
    lastHeight = entry.height;
    return true;
  };
  return { accept, lastHeight: () => lastHeight };
}

function truncationReport(log: LogName, bytes: number): string {
  const reason =
    log === "operations"
      ? "which were not synced yet or belonged to a save that was never acknowledged; the blocks are executed again"
      : "which belonged to a save that was never acknowledged";
  return `${log}: cut off ${bytes} bytes, ${reason}.`;
}

const STOPPED: JournalChange = {
  records: [],
  finality: [],
  blocks: [],
  stop: { type: "stopped", stop: { kind: "store", view: View.ZERO } },
};
export const COUNTER_FILE = "counter";
const LOG_NAMES = ["journal", "blocks", "finality", "operations", "evidence"] as const satisfies readonly LogName[];
const OWN_NAME = /^(?:(?:journal|blocks|finality|operations|evidence)-\d{8}\.log|counter|identity)(?:\.tmp)?$/;

const isOwnName = (name: string): boolean => OWN_NAME.test(name);
const refuseAll = (): boolean => false;

function parentOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash > 0 ? path.slice(0, slash) : slash === 0 ? "/" : ".";
}

function journalOptions({ files, directory, limits }: RecoveryOptions, storeId: Uint8Array) {
  return { files, directory, storeId, journalBytesMax: limits.journalBytesMax };
}

function logOptions({ files, directory, limits }: RecoveryOptions, log: Exclude<LogName, "journal">, storeId: Uint8Array): LogOptions {
  const segmentBytesMax = {
    blocks: limits.blockSegmentBytesMax,
    finality: finalitySegmentBytes(limits.finalitySegmentEntries),
    operations: limits.operationSegmentBytesMax,
    evidence: limits.evidenceSegmentBytesMax,
  }[log];
  const frameType = {
    blocks: FRAME_TYPES.block,
    finality: FRAME_TYPES.finality,
    operations: FRAME_TYPES.operation,
    evidence: FRAME_TYPES.evidence,
  }[log];
  return { files, directory, log, frameType, storeId, segmentBytesMax, openSegmentsMax: limits.openSegmentsMax };
}
