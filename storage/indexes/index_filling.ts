/** Brings the index up to date with the logs when a store is opened. It adds what was not written before the last stop, or everything if
 *  the index is missing, damaged, or inconsistent with the logs. */

import { Height } from "../../types/ids.ts";
import { corruptError } from "../errors.ts";
import type { Files } from "../files/files.ts";
import { withDiskCause } from "../files/full_disk.ts";
import type { StoreLimits } from "../limits.ts";
import type { FrameLocation, LogPosition } from "../logs/segmented_log.ts";
import type { StoreParts } from "../recovery.ts";
import { IndexDatabase } from "./index_database.ts";
import { IndexRange } from "./index_range.ts";
import { type RangeFile, rangeFilesAmong, rangesBelow, removeDatabase } from "./range_files.ts";
import { confirmDamage } from "./sqlite_damage.ts";
import { INDEX_NAME, type IndexLocation, StoreIndex } from "./store_index.ts";

interface IndexOptions {
  readonly files: Files;
  readonly directory: string;
  readonly limits: StoreLimits;
  readonly parts: StoreParts;
}

interface OpenDatabase extends RangeFile {
  readonly database: IndexDatabase;
}

/** The last operation whose transactions are indexed. */
interface Indexed {
  readonly height: Height;
  readonly location: FrameLocation;
}

/** The part of the operation log that the index lacks. */
interface Rest {
  readonly from: LogPosition;
  /** The last entry of each height that has several. */
  readonly replacements: ReadonlyMap<Height, FrameLocation>;
}

/** Returns an index that covers all of the logs. An unusable range is deleted, and the one before it continues. */
export function openIndex(options: IndexOptions): StoreIndex {
  const opened: OpenDatabase[] = [];
  try {
    openRanges(options, opened);
    return completeIndex(options, opened);
  } catch (error) {
    // Closing frees the space of the write-ahead logs, so the cause is determined first.
    const failure = withDiskCause(error, options.directory);
    for (const { database } of opened) database.close();
    throw failure;
  }
}

/** I10: call it when the log has entries that replace earlier ones. */
export function reopenIndex(index: StoreIndex, parts: StoreParts): StoreIndex {
  index.close();
  return openIndex({ ...index.location, parts });
}

/** Takes each range that it deletes out of `found`. */
function completeIndex(options: IndexOptions, found: OpenDatabase[]): StoreIndex {
  const { files, directory, parts } = options;
  const place: IndexLocation = { ...options, storeId: parts.storeId };
  for (const [position, { name, first }] of [...found.entries()].reverse()) {
    const path = `${directory}/${name}`;
    const close = (): void => found.splice(position)[0]?.database.close();
    const attempt = (): StoreIndex | undefined => {
      const newest = found[position]?.database ?? IndexDatabase.openExisting(files, path, parts.storeId);
      if (newest === undefined) return undefined;
      found[position] = { name, first, database: newest };
      if (!fits(newest, parts)) return undefined;
      const rest = restOf(parts, endOf(found));
      if (rest === undefined) return undefined;
      const ranges = found.map(({ database, ...file }) => ({ ...file, range: new IndexRange(database, options) }));
      return fill(new StoreIndex(place, ranges), parts, rest);
    };
    // Damage in our own logs also fails an attempt. It recurs with the fresh index, and is thrown there.
    const { opened } = confirmDamage(files.databasePath(path), { attempt, close });
    if (opened !== undefined) return opened;
    close();
    removeDatabase(files, path);
  }
  const fresh = new StoreIndex(place, []);
  try {
    return fill(fresh, parts, restOf(parts, undefined) as Rest);
  } catch (error) {
    fresh.close();
    throw error;
  }
}

/** Adds to `found` the existing ranges up to the first incomplete one, which continues to grow. Later ranges are rebuilt. */
function openRanges({ files, directory, parts }: IndexOptions, found: OpenDatabase[]): void {
  const { live } = parts.journal;
  const all = rangeFilesAmong(files.list(directory), INDEX_NAME);
  const pruned = rangesBelow(all, live.oldestHeight);
  let isWhole = true;
  for (const [index, file] of all.entries()) {
    const path = `${directory}/${file.name}`;
    const isWanted: boolean = index >= pruned.length && isWhole && file.first <= Height.next(live.finalHeight);
    const database: IndexDatabase | undefined = isWanted ? IndexDatabase.openExisting(files, path, parts.storeId) : undefined;
    // The range predates a state sync, so it ends below the store's first block.
    const isStale = database !== undefined && database.marks.finalHeight > 0 && database.marks.finalHeight < live.oldestHeight;
    if (isStale) database?.close();
    if (database === undefined || isStale) removeDatabase(files, path);
    else found.push({ ...file, database });
    if (index < pruned.length) continue;
    const next = all[index + 1];
    isWhole &&= database !== undefined && next !== undefined && reaches(database, Height.previous(next.first));
  }
}

function reaches({ marks, runs }: IndexDatabase, height: Height): boolean {
  return marks.finalHeight >= height && marks.operationHeight >= height && runs.end.height >= height;
}

/** Do the last indexed block and operation agree with the logs? */
function fits(database: IndexDatabase, { journal, finality, operations }: StoreParts): boolean {
  const { live } = journal;
  if (database.marks.finalHeight > live.finalHeight) database.rewindFinality(live.finalHeight);
  const { finalHeight, operationHeight } = database.marks;
  if (finalHeight > 0 && database.heightOf(finality.entry(finalHeight).blockHash) !== finalHeight) return false;
  if (operationHeight > operations.lastHeight) database.rewindOperations(operations.lastHeight);
  const last = database.marks.operationHeight;
  if (last === Height.ZERO) return true;
  const location = database.operationAt(last);
  return location !== undefined && operations.read(last, location).height === last;
}

/** Undefined if one of its entries replaces an operation that is indexed, since runs never change (I10). */
function restOf({ operations }: StoreParts, indexed: Indexed | undefined): Rest | undefined {
  const from: LogPosition =
    indexed === undefined
      ? { segment: operations.start.segment, length: 0 }
      : { segment: indexed.location.segment, length: indexed.location.offset + indexed.location.length };
  const replacements = new Map<Height, FrameLocation>();
  let highest = 0;
  for (const { entry, location } of operations.entries(from)) {
    if (indexed !== undefined && entry.height <= indexed.height) return undefined;
    if (entry.height <= highest) replacements.set(entry.height, location);
    highest = Math.max(highest, entry.height);
  }
  return { from, replacements };
}

function fill(index: StoreIndex, { journal, finality, operations }: StoreParts, { from, replacements }: Rest): StoreIndex {
  const { live } = journal;
  let next = Math.max(index.marks.finalHeight + 1, live.oldestHeight);
  const addFinality = (upTo: Height): void => {
    for (; live.oldestHeight > 0 && next <= upTo; next++) index.addFinality([finality.read(Height.of(next))]);
  };
  let count = 0;
  for (const stored of operations.entries(from)) {
    const { segment, offset } = replacements.get(stored.entry.height) ?? stored.location;
    if (stored.entry.height < live.oldestHeight || segment !== stored.location.segment || offset !== stored.location.offset) continue;
    if (stored.entry.height > live.finalHeight)
      throw corruptError(`The operation log holds height ${stored.entry.height}, which is not final.`);
    addFinality(stored.entry.height);
    index.addOperations([stored]);
    // Otherwise a long history would become one range.
    if (++count % FLUSHED_HEIGHTS === 0) index.flush();
  }
  addFinality(live.finalHeight);
  index.flush();
  const isComplete = index.marks.finalHeight === live.finalHeight && index.marks.operationHeight === operations.lastHeight;
  if (!isComplete) throw corruptError("The logs do not hold all heights that the journal names.");
  return index;
}

const FLUSHED_HEIGHTS = 1_024;

function endOf(ranges: readonly OpenDatabase[]): Indexed | undefined {
  for (const { database } of ranges.toReversed()) {
    const last = Height.of(Math.min(database.marks.operationHeight, database.runs.end.height));
    if (last === Height.ZERO) continue;
    const location = database.operationAt(last);
    return location && { height: last, location };
  }
  return undefined;
}
