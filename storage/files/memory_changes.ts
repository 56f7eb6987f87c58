/** A copy-on-write overlay for a store's files: writes, truncations and removals happen only in memory. So a store can be inspected
 *  without changing it, even while its node runs. */

import { Buffer } from "node:buffer";
import { type FileRange, type Files, type OpenFile, TEMPORARY_SUFFIX } from "./files.ts";

export function createMemoryChanges(files: Files): Files {
  /** The changed files; undefined marks a removed one. */
  const changed = new Map<string, MemoryTail | undefined>();

  function open(path: string): MemoryTail {
    const known = changed.get(path);
    if (known !== undefined) return known;
    const file = new MemoryTail(path, changed.has(path) ? undefined : files.open(path));
    changed.set(path, file);
    return file;
  }

  function create(path: string): MemoryTail {
    const file = new MemoryTail(path, undefined);
    changed.set(path, file);
    return file;
  }

  const exists = (path: string): boolean => (changed.has(path) ? changed.get(path) !== undefined : files.exists(path));

  const readRange = (path: string, range: FileRange): Uint8Array =>
    changed.has(path) ? (changed.get(path)?.read(range.position, range.length) ?? new Uint8Array(0)) : files.readRange(path, range);

  return {
    makeDirectory: () => undefined,
    list(directory) {
      const here = [...changed.keys()].filter((path) => path.slice(0, path.lastIndexOf("/")) === directory);
      const names = new Set([...files.list(directory), ...here.map((path) => path.slice(directory.length + 1))]);
      return [...names].filter((name) => exists(`${directory}/${name}`)).sort();
    },
    exists,
    open,
    create,
    readAll: (path) => {
      const file = changed.get(path);
      if (file !== undefined) return file.read(0, file.size);
      return changed.has(path) ? undefined : files.readAll(path);
    },
    readRange,
    readRangeLater: async (path, range) => readRange(path, range),
    rename(from, to) {
      changed.set(to, open(from));
      changed.set(from, undefined);
    },
    remove: (path) => void changed.set(path, undefined),
    discard: async (path) => void changed.set(path, undefined),
    syncDirectory: () => undefined,
    async replace(path, parts) {
      const temporary = `${path}${TEMPORARY_SUFFIX}`;
      create(temporary).append(parts);
      this.rename(temporary, path);
    },
    lock: () => ({ release: () => undefined }),
    databasePath: () => ":memory:",
  };
}

/** A file whose beginning is read from disk, and whose changed tail is in memory. */
class MemoryTail implements OpenFile {
  readonly path: string;
  readonly #file: OpenFile | undefined;
  #kept: number;
  #tail = new Uint8Array(0);

  constructor(path: string, file: OpenFile | undefined) {
    this.path = path;
    this.#file = file;
    this.#kept = file?.size ?? 0;
  }

  get size(): number {
    return this.#kept + this.#tail.length;
  }

  append(parts: readonly Uint8Array[]): void {
    this.#tail = new Uint8Array(Buffer.concat([this.#tail, ...parts]));
  }

  /** Only small files and the ends of logs are overwritten, so everything from `position` on moves into memory. */
  writeAt(bytes: Uint8Array, position: number): void {
    if (position < this.#kept) {
      this.#tail = new Uint8Array(this.read(position, this.size - position));
      this.#kept = position;
    }
    const missing = position + bytes.length - this.size;
    if (missing > 0) this.append([new Uint8Array(missing)]);
    this.#tail.set(bytes, position - this.#kept);
  }

  read(position: number, length: number): Uint8Array {
    const end = Math.min(this.size, position + length);
    if (position >= end) return new Uint8Array(0);
    const ofFile =
      position < this.#kept ? (this.#file?.read(position, Math.min(end, this.#kept) - position) ?? new Uint8Array(0)) : undefined;
    const ofTail = this.#tail.subarray(Math.max(0, position - this.#kept), Math.max(0, end - this.#kept));
    return ofFile === undefined ? ofTail.slice() : new Uint8Array(Buffer.concat([ofFile, ofTail]));
  }

  truncate(length: number): void {
    this.#tail = this.#tail.slice(0, Math.max(0, length - this.#kept));
    this.#kept = Math.min(this.#kept, length);
  }

  sync(): void {}

  /** Does nothing, since the file may be opened again. The owner of the underlying files closes them. */
  close(): void {}
}
