/** Files whose reads or syncs fail with EIO, for the fault `diskError` on real processes.
 *
 *  A failed sync behaves as on Linux. The bytes that were appended since the last sync can still be read, and the next sync succeeds
 *  without writing them. They are lost unless they are written again. Such ranges are listed in a file, and become zeros when the page
 *  cache is dropped: at the second start after the failure, or with `reboot` at the first. Overwritten bytes are never lost. */

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import type { Files, OpenFile } from "../../storage/files/files.ts";

export type DiskOperation = "read" | "sync";

/** Called before each read and sync. Undefined lets it succeed. */
export type FailureChoice = (operation: DiskOperation) => { readonly reboot: boolean } | undefined;

interface LostRange {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  /** The next start can still read the bytes. */
  readonly isCached: boolean;
}

/** It lies in the store's directory, so that it is wiped, copied and put back with the files that it describes. */
const LOST_FILE = "lost_ranges.json";

/** Call it once for each start on the store in `directory`. */
export function createFailingFiles(
  files: Files,
  { directory, fails }: { readonly directory: string; readonly fails: FailureChoice },
): Files {
  const lost = openLostRanges(files, join(directory, LOST_FILE));
  /** The present names of the open files. The journal and the counter are renamed while they are open. */
  const names = new Set<{ path: string }>();

  function attempt(operation: DiskOperation, path: string): void {
    if (fails(operation) !== undefined) throw ioError(operation, path);
  }

  function wrap(file: OpenFile): OpenFile {
    const name = { path: file.path };
    let syncedSize = file.size;
    names.add(name);
    return {
      path: file.path,
      get size() {
        return file.size;
      },
      append: (parts) => file.append(parts),
      writeAt(bytes, position) {
        file.writeAt(bytes, position);
        lost.forget(name.path, position, position + bytes.length);
      },
      read(position, length) {
        attempt("read", name.path);
        return file.read(position, length);
      },
      truncate(length) {
        file.truncate(length);
        syncedSize = Math.min(syncedSize, length);
        lost.forget(name.path, length);
      },
      sync() {
        const failure = fails("sync");
        const from = syncedSize;
        syncedSize = file.size;
        if (failure === undefined) return file.sync();
        lost.add({ path: name.path, from, to: file.size, isCached: !failure.reboot });
        throw ioError("sync", name.path);
      },
      close() {
        names.delete(name);
        file.close();
      },
    };
  }

  /** The same call, which first may fail. */
  function failing<Rest extends unknown[], Result>(operation: DiskOperation, call: (path: string, ...rest: Rest) => Result) {
    return (path: string, ...rest: Rest): Result => {
      attempt(operation, path);
      return call(path, ...rest);
    };
  }

  return {
    ...files,
    open: (path) => wrap(files.open(path)),
    create(path) {
      const file = files.create(path);
      // The ranges of a removed file stay listed until its name is used again.
      lost.forget(path, 0);
      return wrap(file);
    },
    rename(from, to) {
      files.rename(from, to);
      lost.rename(from, to);
      for (const name of names) if (name.path === from) name.path = to;
    },
    readAll: failing("read", files.readAll),
    readRange: failing("read", files.readRange),
    readRangeLater: async (path, range) => failing("read", files.readRangeLater)(path, range),
    syncDirectory: failing("sync", files.syncDirectory),
    replace: async (path, parts) => failing("sync", files.replace)(path, parts),
  };
}

function ioError(operation: DiskOperation, path: string): Error {
  const syscall = operation === "read" ? "read" : "fdatasync";
  return Object.assign(new Error(`EIO: i/o error, ${syscall}`), { code: "EIO", errno: -constants.errno.EIO, syscall, path });
}

/** Zeroes the ranges that have left the page cache. The others leave it before the next start. */
function openLostRanges(files: Files, listFile: string) {
  let ranges = existsSync(listFile) ? (JSON.parse(readFileSync(listFile, "utf8")) as readonly LostRange[]) : [];

  function set(next: readonly LostRange[]): void {
    if (ranges.length === 0 && next.length === 0) return;
    ranges = next.filter(({ from, to }) => from < to);
    if (ranges.length === 0) return rmSync(listFile, { force: true });
    // The process may be killed at any time.
    writeFileSync(`${listFile}.new`, JSON.stringify(ranges), { mode: 0o600 });
    renameSync(`${listFile}.new`, listFile);
  }

  for (const range of ranges) if (!range.isCached && files.exists(range.path)) zero(files, range);
  set(ranges.flatMap((range) => (range.isCached ? { ...range, isCached: false } : [])));
  return {
    add: (range: LostRange): void => set([...ranges, range]),
    /** These bytes were written again or cut off. */
    forget(path: string, from: number, to = Number.POSITIVE_INFINITY): void {
      const around = (range: LostRange): LostRange[] => [
        { ...range, to: Math.min(range.to, from) },
        { ...range, from: Math.max(range.from, to) },
      ];
      if (ranges.some((range) => range.path === path)) set(ranges.flatMap((range) => (range.path === path ? around(range) : range)));
    },
    rename(from: string, to: string): void {
      set(ranges.filter(({ path }) => path !== to).map((range) => (range.path === from ? { ...range, path: to } : range)));
    },
  };
}

function zero(files: Files, { path, from, to }: LostRange): void {
  const file = files.open(path);
  if (from < file.size) file.writeAt(new Uint8Array(Math.min(to, file.size) - from), from);
  file.close();
}
