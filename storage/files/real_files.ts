/** Files over node:fs, the same on Node and Deno. Synchronous on purpose: see docs/decisions on durable writes.
 *  The lock is SQLite's: a kernel lock (fcntl) that dies with its process, so it cannot go stale, whatever pids repeat. */

import fs from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { promisify } from "node:util";
import { LARGE_FILE_BYTES_MAX } from "../../types/file_limits.ts";
import { corruptError } from "../errors.ts";
import { type FileLock, type FileRange, type Files, type OpenFile, TEMPORARY_SUFFIX } from "./files.ts";
import { isIoError } from "./io_errors.ts";
import { FileTooLargeError, readWithinSync } from "./read_within.ts";

/** `isReadOnly`: files are opened for reading, so that they need not be writable. */
export function createRealFiles({ isReadOnly = false }: { readonly isReadOnly?: boolean } = {}): Files {
  return {
    makeDirectory: (path) => void fs.mkdirSync(path, { recursive: true }),
    list: (path) => (exists(path) ? fs.readdirSync(path).sort() : []),
    exists,
    open: (path) => new RealFile(path, fs.openSync(path, isReadOnly ? "r" : "r+")),
    create: (path) => new RealFile(path, fs.openSync(path, "wx+", 0o600)),
    readAll: (path) => (exists(path) ? readWhole(path) : undefined),
    readRange,
    readRangeLater,
    rename: renameKeepingOwner,
    remove: (path) => fs.unlinkSync(path),
    discard,
    syncDirectory,
    replace,
    lock: takeFileLock,
    databasePath: (path) => path,
  };
}

/** `existsSync` is also false if the device fails. A store whose files seem to be gone would then count as lost (V14). */
function exists(path: string): boolean {
  try {
    return fs.statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if (isIoError(error)) throw error;
    return false;
  }
}

class RealFile implements OpenFile {
  readonly path: string;
  readonly #descriptor: number;
  #size: number;
  #isClosed = false;

  constructor(path: string, descriptor: number) {
    this.path = path;
    this.#descriptor = descriptor;
    this.#size = fs.fstatSync(descriptor).size;
  }

  get size(): number {
    return this.#size;
  }

  append(parts: readonly Uint8Array[]): void {
    let length = 0;
    for (const part of parts) length += part.length;
    const written = this.#named(() => fs.writevSync(this.#descriptor, parts, this.#size));
    this.#size += written;
    if (written < length) this.writeAt(Buffer.concat(parts).subarray(written), this.#size);
  }

  /** Continues after a short write, which happens when the disk is almost full. The next write reports the cause. */
  writeAt(bytes: Uint8Array, position: number): void {
    let offset = 0;
    while (offset < bytes.length) {
      const written = this.#named(() => fs.writeSync(this.#descriptor, bytes, offset, bytes.length - offset, position + offset));
      if (written === 0) throw new Error(`${this.path}: the system wrote nothing`);
      offset += written;
      this.#size = Math.max(this.#size, position + offset);
    }
  }

  read(position: number, length: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.#size - position)));
    let filled = 0;
    while (filled < bytes.length) {
      const count = fs.readSync(this.#descriptor, bytes, filled, bytes.length - filled, position + filled);
      if (count === 0) return bytes.subarray(0, filled);
      filled += count;
    }
    return bytes;
  }

  truncate(length: number): void {
    fs.ftruncateSync(this.#descriptor, length);
    this.#size = length;
  }

  sync(): void {
    this.#named(() => fs.fdatasyncSync(this.#descriptor));
  }

  #named<T>(call: () => T): T {
    try {
      return call();
    } catch (error) {
      throw withPath(error, this.path);
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    fs.closeSync(this.#descriptor);
  }
}

/** The system does not name a descriptor's file, and the operator needs to know which disk failed. */
const withPath = (error: unknown, path: string): unknown => (error instanceof Error ? Object.assign(error, { path }) : error);

/** A data directory may come from anybody's backup, and the counter file's path is the operator's choice. */
function readWhole(path: string): Uint8Array {
  try {
    return readWithinSync(path, LARGE_FILE_BYTES_MAX);
  } catch (error) {
    throw error instanceof FileTooLargeError ? corruptError(`The file ${error.message}.`, error) : error;
  }
}

function readRange(path: string, range: FileRange): Uint8Array {
  const descriptor = openIfThere(path);
  if (descriptor === undefined) return new Uint8Array(0);
  try {
    const { position, length } = within(descriptor, range);
    const bytes = unfilled(length);
    let filled = 0;
    for (let count = -1; count !== 0 && filled < length; filled += count)
      count = fs.readSync(descriptor, bytes, filled, length - filled, position + filled);
    return bytes.subarray(0, filled);
  } finally {
    fs.closeSync(descriptor);
  }
}

async function readRangeLater(path: string, range: FileRange): Promise<Uint8Array> {
  const descriptor = openIfThere(path);
  if (descriptor === undefined) return new Uint8Array(0);
  try {
    const { position, length } = within(descriptor, range);
    const bytes = unfilled(length);
    let filled = 0;
    for (let count = -1; count !== 0 && filled < length; filled += count)
      count = await read(descriptor, bytes.subarray(filled), position + filled);
    return bytes.subarray(0, filled);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** A length may come from a damaged file, and must not decide how much is allocated. */
function within(descriptor: number, { position, length }: FileRange): FileRange {
  return { position, length: Math.max(0, Math.min(length, fs.fstatSync(descriptor).size - position)) };
}

const unfilled = (length: number): Uint8Array => new Uint8Array(Buffer.allocUnsafeSlow(length).buffer, 0, length);

function openIfThere(path: string): number | undefined {
  try {
    return fs.openSync(path, "r");
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
    throw error;
  }
}

/** Root may open a store that belongs to a service user, who must still be able to open it afterwards. */
function renameKeepingOwner(from: string, to: string): void {
  const old = fs.lstatSync(to, { throwIfNoEntry: false });
  try {
    if (old !== undefined && old.uid !== fs.lstatSync(from).uid) fs.lchownSync(from, old.uid, old.gid);
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "EPERM")) throw error;
  }
  fs.renameSync(from, to);
}

function syncDirectory(path: string): void {
  const descriptor = fs.openSync(path, "r");
  try {
    fs.fsyncSync(descriptor);
  } catch (error) {
    throw withPath(error, path);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** Uses descriptors, because the handles of node:fs/promises cost a fifth more. */
const [open, writeFile] = [promisify(fs.open), promisify(fs.writeFile)];
const [fdatasync, close, rename] = [promisify(fs.fdatasync), promisify(fs.close), promisify(fs.rename)];

/** `promisify` gives the count in another shape on Deno than on Node. */
const writev = (descriptor: number, parts: readonly Uint8Array[]): Promise<number> =>
  new Promise((resolve, reject) => {
    fs.writev(descriptor, parts, (error, count) => (error ? reject(error) : resolve(count)));
  });

const read = (descriptor: number, into: Uint8Array, position: number): Promise<number> =>
  new Promise((resolve, reject) => {
    fs.read(descriptor, into, 0, into.length, position, (error, count) => (error ? reject(error) : resolve(count)));
  });

async function replace(path: string, parts: readonly Uint8Array[]): Promise<void> {
  const temporary = `${path}${TEMPORARY_SUFFIX}`;
  const descriptor = await open(temporary, "w", 0o600);
  try {
    const bytesWritten = await writev(descriptor, parts);
    // A short write happens when the disk is almost full. The next write reports the cause.
    if (bytesWritten < parts.reduce((sum, { length }) => sum + length, 0))
      await writeFile(descriptor, Buffer.concat(parts).subarray(bytesWritten));
    await fdatasync(descriptor);
  } catch (error) {
    // The next attempt may have another name, and the disk may be full.
    fs.rmSync(temporary, { force: true });
    throw withPath(error, path);
  } finally {
    fs.closeSync(descriptor);
  }
  await rename(temporary, path);
}

/** A file's blocks are freed when its last descriptor is closed. */
async function discard(path: string): Promise<void> {
  const descriptor = fs.openSync(path, "r");
  try {
    fs.unlinkSync(path);
  } finally {
    await close(descriptor);
  }
}

export interface RenewableLock extends FileLock {
  /** The kernel drops the lock when this process closes any descriptor of the file. This takes it again, and never leaves a held lock
   *  free. Throws if another process has it. */
  renew(): void;
}

export function takeFileLock(path: string): RenewableLock | undefined {
  const database = new DatabaseSync(path);
  try {
    database.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
  } catch (error) {
    database.close();
    if (error instanceof Error && /locked|busy/i.test(error.message)) return undefined;
    throw error;
  }
  return {
    release: () => database.close(),
    renew() {
      // An unfinished read keeps a shared lock between the two transactions.
      const rows = database.prepare("SELECT count(*) FROM sqlite_schema").iterate();
      rows.next();
      try {
        database.exec("ROLLBACK; BEGIN EXCLUSIVE");
      } finally {
        rows.return?.();
      }
    },
  };
}
