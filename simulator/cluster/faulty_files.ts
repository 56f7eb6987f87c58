/** In-memory files with a disk's worst allowed behaviour: after a crash, writes that were not synced are lost, torn at
 *  sectors or kept, and directory changes that were not synced are undone. POSIX promises no more than this.
 *
 *  kill: the process dies and the kernel keeps everything, but what was unsynced is still unsynced. powerLost: nothing unsynced survives.
 *  torn: a random part survives. contentLost: only directory changes survive.
 *
 *  A failed sync behaves as on Linux: the new bytes can still be read, and no later sync writes them unless they are written again. */

import type { FileLock, FileRange, Files, OpenFile } from "../../storage/files/files.ts";

export type CrashMode = "kill" | "powerLost" | "contentLost" | { readonly torn: number };

const SECTOR_BYTES = 512;

interface Inode {
  current: Uint8Array;
  /** Content that survives a power cut. */
  durable: Uint8Array;
  /** Positions of bytes that a failed sync has left in the page cache alone. */
  readonly dropped: Set<number>;
}

interface DirectoryChange {
  readonly directory: string;
  readonly removed?: string;
  readonly added?: readonly [path: string, inode: Inode];
}

export class FaultyDisk {
  readonly #names: Map<string, Inode>;
  readonly #durableNames: Map<string, Inode>;
  #changes: DirectoryChange[] = [];
  readonly #locks = new Set<string>();
  #isDead = false;
  /** Bytes that still fit; writes beyond it fail with ENOSPC after filling up what is left. */
  freeBytes = Number.POSITIVE_INFINITY;
  /** Called at each sync of a file; true makes it fail with EIO. */
  isSyncFailing: (path: string) => boolean = () => false;

  constructor(names: ReadonlyMap<string, Uint8Array> = new Map()) {
    this.#names = new Map(Array.from(names, ([path, bytes]) => [path, inodeOf(bytes)]));
    this.#durableNames = new Map(this.#names);
  }

  /** What is on the disk now, as a running process sees it. */
  image(): Map<string, Uint8Array> {
    return new Map(Array.from(this.#names, ([path, { current }]) => [path, current.slice()]));
  }

  /** Crashes this disk and returns the disk that the next process finds. */
  crash(mode: CrashMode): FaultyDisk {
    this.#isDead = true;
    if (mode === "kill") return this.#copy();
    if (mode === "contentLost") return new FaultyDisk(new Map(Array.from(this.#names, ([path, { durable }]) => [path, durable])));
    const random = mode === "powerLost" ? () => 0 : randomOf(mode.torn);
    const names = new Map(this.#durableNames);
    // Metadata is journaled in order: a prefix of the changes survives.
    const survivors = Math.floor(random() * (this.#changes.length + 1));
    for (const change of this.#changes.slice(0, survivors)) applyChange(names, change);
    return new FaultyDisk(new Map(Array.from(names, ([path, inode]) => [path, tear(inode, random)])));
  }

  files(): Files {
    return {
      makeDirectory: () => this.#live(),
      list: (path) => this.#list(path),
      exists: (path) => this.#names.has(path),
      open: (path) => this.#open(path, this.#inode(path)),
      create: (path) => this.#create(path),
      readAll: (path) => this.#names.get(path)?.current.slice(),
      readRange: (path, range) => this.#readRange(path, range),
      readRangeLater: async (path, range) => this.#readRange(path, range),
      rename: (from, to) => this.#rename(from, to),
      remove: (path) => this.#remove(path),
      discard: async (path) => this.#remove(path),
      syncDirectory: (path) => this.#syncDirectory(path),
      replace: async (path, parts) => this.#replace(path, parts),
      lock: (path) => this.#lock(path),
      databasePath: () => ":memory:",
    };
  }

  /** The same page cache and device, without locks and injected faults. */
  #copy(): FaultyDisk {
    const copies = new Map<Inode, Inode>();
    const copyOf = (inode: Inode): Inode => {
      // Contents are replaced and never changed in place, so the copies may share them.
      const copy = copies.get(inode) ?? { ...inode, dropped: new Set(inode.dropped) };
      copies.set(inode, copy);
      return copy;
    };
    const disk = new FaultyDisk();
    for (const [path, inode] of this.#names) disk.#names.set(path, copyOf(inode));
    for (const [path, inode] of this.#durableNames) disk.#durableNames.set(path, copyOf(inode));
    disk.#changes = this.#changes.map((change) =>
      change.added === undefined ? change : { ...change, added: [change.added[0], copyOf(change.added[1])] },
    );
    return disk;
  }

  #live(): void {
    if (this.#isDead) throw new Error("the process is dead");
  }

  #inode(path: string): Inode {
    this.#live();
    const inode = this.#names.get(path);
    if (inode === undefined) throw Object.assign(new Error(`ENOENT: ${path}`), { code: "ENOENT" });
    return inode;
  }

  #readRange(path: string, { position, length }: FileRange): Uint8Array {
    return this.#names.get(path)?.current.slice(position, position + length) ?? new Uint8Array(0);
  }

  #list(path: string): string[] {
    const names = new Set<string>();
    for (const name of this.#names.keys()) if (name.startsWith(`${path}/`)) names.add(name.slice(path.length + 1).split("/")[0] as string);
    return [...names].sort();
  }

  #change(path: string, names: Omit<DirectoryChange, "directory">): void {
    this.#live();
    const change = { ...names, directory: path.slice(0, path.lastIndexOf("/")) };
    applyChange(this.#names, change);
    this.#changes.push(change);
  }

  #create(path: string): OpenFile {
    if (this.#names.has(path)) throw Object.assign(new Error(`EEXIST: ${path}`), { code: "EEXIST" });
    const inode = inodeOf(new Uint8Array(0));
    this.#change(path, { added: [path, inode] });
    return this.#open(path, inode);
  }

  #rename(from: string, to: string): void {
    this.#change(to, { removed: from, added: [to, this.#inode(from)] });
  }

  #remove(path: string): void {
    this.#inode(path);
    this.#change(path, { removed: path });
  }

  #syncDirectory(path: string): void {
    this.#live();
    const isInside = ({ directory }: DirectoryChange): boolean => directory === path;
    for (const change of this.#changes.filter(isInside)) applyChange(this.#durableNames, change);
    this.#changes = this.#changes.filter((change) => !isInside(change));
  }

  #replace(path: string, parts: readonly Uint8Array[]): void {
    const temporary = `${path}.tmp`;
    if (this.#names.has(temporary)) this.#remove(temporary);
    const file = this.#create(temporary);
    file.append(parts);
    file.sync();
    this.#rename(temporary, path);
  }

  #lock(path: string): FileLock | undefined {
    this.#live();
    if (this.#locks.has(path)) return undefined;
    this.#locks.add(path);
    return { release: () => void this.#locks.delete(path) };
  }

  #open(path: string, inode: Inode): OpenFile {
    const write = (bytes: Uint8Array, position: number): void => {
      this.#live();
      const grown = Math.max(0, position + bytes.length - inode.current.length);
      const fitting = grown > this.freeBytes ? bytes.subarray(0, Math.max(0, bytes.length - (grown - this.freeBytes))) : bytes;
      const next = new Uint8Array(Math.max(inode.current.length, position + fitting.length));
      next.set(inode.current);
      next.set(fitting, position);
      this.freeBytes -= next.length - inode.current.length;
      inode.current = next;
      for (const at of inode.dropped) if (at >= position && at < position + fitting.length) inode.dropped.delete(at);
      if (fitting.length < bytes.length) throw Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" });
    };
    return {
      path,
      get size() {
        return inode.current.length;
      },
      append: (parts) => {
        for (const part of parts) write(part, inode.current.length);
      },
      writeAt: write,
      read: (position, length) => inode.current.slice(position, position + length),
      truncate: (length) => {
        this.#live();
        inode.current = inode.current.slice(0, length);
        for (const at of inode.dropped) if (at >= length) inode.dropped.delete(at);
      },
      sync: () => {
        this.#live();
        if (this.isSyncFailing(path)) {
          for (const [at, byte] of inode.current.entries()) if (byte !== inode.durable[at]) inode.dropped.add(at);
          throw Object.assign(new Error("EIO: i/o error, fdatasync"), { code: "EIO" });
        }
        inode.durable = writtenBack(inode);
      },
      close: () => undefined,
    };
  }
}

function inodeOf(bytes: Uint8Array): Inode {
  return { current: bytes.slice(), durable: bytes.slice(), dropped: new Set() };
}

function applyChange(names: Map<string, Inode>, { removed, added }: DirectoryChange): void {
  if (removed !== undefined) names.delete(removed);
  if (added !== undefined) names.set(...added);
}

/** The device's content once the kernel has written back all dirty pages. */
function writtenBack({ current, durable, dropped }: Inode): Uint8Array {
  const bytes = current.slice();
  for (const at of dropped) bytes[at] = durable[at] ?? 0;
  return bytes;
}

/** Content after a power cut: each unsynced sector is the old one, the new one, or (beyond the old end) zeros. */
function tear(inode: Inode, random: () => number): Uint8Array {
  const [current, durable] = [writtenBack(inode), inode.durable];
  // Half of the draws keep the new length, since the last frame would otherwise almost never be whole.
  const length = durable.length + Math.round(Math.min(1, 2 * random()) * (current.length - durable.length));
  const torn = new Uint8Array(length);
  torn.set(durable.subarray(0, length));
  for (let offset = 0; offset < length; offset += SECTOR_BYTES) {
    if (random() < 0.5) continue;
    const end = Math.min(offset + SECTOR_BYTES, length);
    torn.set(current.subarray(offset, end), offset);
  }
  return torn;
}

/** mulberry32. */
export function randomOf(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let value = Math.imul(state ^ (state >>> 15), state | 1);
    value ^= value + Math.imul(value ^ (value >>> 7), value | 61);
    return ((value ^ (value >>> 14)) >>> 0) / 2 ** 32;
  };
}
