/** E28, E30: a store's packs, with an in-memory index of their parts, built from their tables. Of two copies of a part the later one is
 *  used, until it is found damaged. A damaged pack is renamed, so that no restart trusts its parts. A read error (EIO) counts as damage
 *  too, but the data may be readable after a restart, so its location is remembered. */

import type { FileRange, Files } from "../files/files.ts";
import { isIoError } from "../files/io_errors.ts";
import type { NamedPart } from "../interface.ts";
import {
  encodePack,
  isMarkedDamaged,
  markedDamaged,
  numberOfPack,
  PACK_ENTRY_BYTES,
  PACK_HEAD_BYTES,
  PACK_NAME,
  type PackEntry,
  partIn,
  readEntries,
} from "./pack_file.ts";

export interface Pack {
  readonly file: string;
  readonly bytes: number;
  /** The entries that are not known to be damaged. */
  readonly entries: readonly PackEntry[];
  /** The names of the parts that the device could not read. "table" means that the table was unreadable, so the pack may hold any part. */
  readonly unreadable: readonly string[] | "table";
}

interface PackLocation {
  readonly pack: Pack;
  readonly entry: PackEntry;
}

/** Adjacent parts in a pack. */
interface Run extends FileRange {
  readonly pack: Pack;
  readonly entries: readonly PackEntry[];
}

/** The progress of one read. If a copy fails the next is tried, which may be the same copy under its pack's new name. */
interface Reading {
  readonly whole: Map<string, Uint8Array>;
  readonly failed: Set<string>;
}

export class Packs {
  readonly #files: Files;
  readonly #directory: string;
  /** Keyed by file name. */
  readonly #packs = new Map<string, Pack>();
  /** The copies of each part, keyed by its name, latest first. No list is empty. */
  readonly #locations = new Map<string, readonly PackLocation[]>();
  /** Files being written, which may appear in the directory just before their write resolves. */
  readonly #unfinished = new Set<string>();
  #lastNumber = 0;

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  /** Updates the known packs from an ascending directory listing. Returns true if it has new packs. */
  notice(listed: readonly string[]): boolean {
    const present = new Set(listed);
    for (const pack of this.#packs.values()) if (!present.has(pack.file)) this.#forget(pack);
    const unknown = listed.filter((file) => PACK_NAME.test(file) && !this.#packs.has(file) && !this.#unfinished.has(file));
    for (const file of unknown) this.#open(file);
    return unknown.length > 0;
  }

  get all(): readonly Pack[] {
    return [...this.#packs.values()];
  }

  /** Undefined: it is in no pack. */
  lengthOf(name: string): number | undefined {
    return this.#locationOf(name)?.entry.length;
  }

  /** The pack's parts that are not known to be damaged and have no later copy. */
  partsOf(pack: Pack): readonly PackEntry[] {
    return pack.entries.filter((entry) => this.#locationOf(entry.name)?.entry === entry);
  }

  /** The latest copies of parts that are in more than one pack. */
  get doubled(): readonly PackEntry[] {
    return [...this.#locations.values()].flatMap((locations) => (locations.length > 1 ? [(locations[0] as PackLocation).entry] : []));
  }

  /** Whether a part that a read did not return may exist anyway, in an unreadable region. */
  mayHave(name: string): boolean {
    return this.#locations.has(name) || this.all.some(({ unreadable }) => unreadable === "table" || unreadable.includes(name));
  }

  /** Returns the parts that are present and intact. */
  readNow(names: readonly string[]): ReadonlyMap<string, Uint8Array> {
    const reading: Reading = { whole: new Map(), failed: new Set() };
    for (let runs = this.#runsOf(names, reading); runs.length > 0; runs = this.#runsOf(names, reading)) {
      for (const run of runs) this.#check(run, this.#readRange(run.pack.file, run), reading);
    }
    return reading.whole;
  }

  /** Like `readNow`, off the main thread. Parts present at the time of the call are read even if their pack is deleted meanwhile. */
  async read(names: readonly string[]): Promise<ReadonlyMap<string, Uint8Array>> {
    const reading: Reading = { whole: new Map(), failed: new Set() };
    for (let runs = this.#runsOf(names, reading); runs.length > 0; runs = this.#runsOf(names, reading)) {
      const reads = runs.map((run) => this.#files.readRangeLater(this.#pathOf(run.pack.file), run).catch(unlessUnreadable));
      for (const [index, read] of (await Promise.all(reads)).entries()) this.#check(runs[index] as Run, read, reading);
    }
    return reading.whole;
  }

  /** Writes the parts as one pack, which is synced when this resolves. The caller syncs the directory. */
  async write(parts: readonly NamedPart[]): Promise<void> {
    const { file, entries, pieces } = encodePack(++this.#lastNumber, parts);
    this.#unfinished.add(file);
    try {
      await this.#files.replace(this.#pathOf(file), pieces);
    } finally {
      this.#unfinished.delete(file);
    }
    this.#add({ file, entries, bytes: packBytesOf(entries), unreadable: [] });
  }

  /** Evaluates the pack's current state, since it may have been found damaged or deleted meanwhile. */
  async discardUnless({ file }: Pack, isNeeded: (pack: Pack) => boolean): Promise<void> {
    const pack = this.#packs.get(file) ?? this.#packs.get(markedDamaged(file));
    if (pack === undefined || isNeeded(pack)) return;
    this.#forget(pack);
    const path = this.#pathOf(pack.file);
    if (this.#files.exists(path)) await this.#files.discard(path);
  }

  #pathOf(file: string): string {
    return `${this.#directory}/${file}`;
  }

  #locationOf(name: string): PackLocation | undefined {
    return this.#locations.get(name)?.[0];
  }

  #isKnown(pack: Pack): boolean {
    return this.#packs.get(pack.file) === pack;
  }

  /** Undefined: the device cannot read it. */
  #readRange(file: string, range: FileRange): Uint8Array | undefined {
    return ifReadable(() => this.#files.readRange(this.#pathOf(file), range));
  }

  #open(file: string): void {
    const entries = ifReadable(() => readEntries(this.#files, this.#pathOf(file)));
    const bytes = packBytesOf(entries ?? []);
    if (entries === undefined) this.#add({ file, bytes, entries: [], unreadable: "table" });
    else this.#add({ file, bytes, ...(isMarkedDamaged(file) ? this.#sifted(file, entries) : { entries, unreadable: [] }) });
  }

  /** Reads each part separately, so that a bad sector loses only the parts on it. */
  #sifted(file: string, listed: readonly PackEntry[]): Pick<Pack, "entries" | "unreadable"> {
    const entries: PackEntry[] = [];
    const unreadable: string[] = [];
    for (const entry of listed) {
      const read = this.#readRange(file, entry);
      if (read === undefined) unreadable.push(entry.name);
      else if (partIn(read, entry.position, entry) !== undefined) entries.push(entry);
    }
    return { entries, unreadable };
  }

  #add(pack: Pack): void {
    this.#lastNumber = Math.max(this.#lastNumber, numberOfPack(pack.file));
    this.#packs.set(pack.file, pack);
    for (const entry of pack.entries) {
      const locations = [{ pack, entry }, ...(this.#locations.get(entry.name) ?? [])];
      locations.sort((left, right) => numberOfPack(right.pack.file) - numberOfPack(left.pack.file));
      this.#locations.set(entry.name, locations);
    }
  }

  #forget(pack: Pack): void {
    for (const { name } of pack.entries) {
      const others = this.#locations.get(name)?.filter((location) => location.pack !== pack) ?? [];
      if (others.length > 0) this.#locations.set(name, others);
      else this.#locations.delete(name);
    }
    this.#packs.delete(pack.file);
  }

  /** Groups the copies that are still to be tried into runs. */
  #runsOf(names: readonly string[], { whole, failed }: Reading): readonly Run[] {
    const missing = [...new Set(names)].filter((name) => !whole.has(name));
    const locations = missing.flatMap((name) => this.#locations.get(name)?.find((location) => !failed.has(copyNameOf(location))) ?? []);
    return [...Map.groupBy(locations, ({ pack }) => pack)].flatMap(([pack, inPack]) => {
      const runs: { readonly pack: Pack; readonly position: number; length: number; readonly entries: PackEntry[] }[] = [];
      for (const { entry } of inPack.sort((left, right) => left.entry.position - right.entry.position)) {
        const last = runs.at(-1);
        if (last !== undefined && last.position + last.length === entry.position) {
          last.length += entry.length;
          last.entries.push(entry);
        } else runs.push({ pack, position: entry.position, length: entry.length, entries: [entry] });
      }
      return runs;
    });
  }

  #check({ pack, position, entries }: Run, read: Uint8Array | undefined, reading: Reading): void {
    let isWhole = true;
    for (const entry of entries) {
      const bytes = read && partIn(read, position, entry);
      if (bytes === undefined) {
        reading.failed.add(copyNameOf({ pack, entry }));
        isWhole = false;
      } else reading.whole.set(entry.name, bytes);
    }
    if (!isWhole && this.#isKnown(pack)) this.#distrust(pack);
  }

  /** Forgets the pack's damaged parts, so that they are written or fetched again. Its other parts stay in use. */
  #distrust(pack: Pack): void {
    this.#forget(pack);
    if (!this.#files.exists(this.#pathOf(pack.file))) return;
    const marked = markedDamaged(pack.file);
    if (marked !== pack.file) this.#files.rename(this.#pathOf(pack.file), this.#pathOf(marked));
    this.#open(marked);
  }
}

/** The size of a pack with exactly these parts. */
export function packBytesOf(parts: readonly { readonly length: number }[]): number {
  return parts.reduce((sum, { length }) => sum + PACK_ENTRY_BYTES + length, PACK_HEAD_BYTES);
}

/** Groups the parts, in order, so that each group fills a pack. */
export function inPacks<Part>(parts: readonly Part[], packBytes: number, lengthOf: (part: Part) => number): readonly (readonly Part[])[] {
  const groups: Part[][] = [];
  let bytes = 0;
  for (const part of parts) {
    const last = groups.at(-1);
    if (last === undefined || bytes >= packBytes || last.length === PACK_PARTS_MAX) {
      groups.push([part]);
      bytes = 0;
    } else last.push(part);
    bytes += lengthOf(part);
  }
  return groups;
}

/** A pack is written with one system call, which takes at most 1,024 buffers. */
const PACK_PARTS_MAX = 256;

const copyNameOf = ({ pack, entry }: PackLocation): string => `${pack.file} ${entry.name}`;

/** Other errors, such as too many open files or a denied permission, say nothing about the pack. */
function unlessUnreadable(error: unknown): undefined {
  if (!isIoError(error)) throw error;
}

function ifReadable<Read>(read: () => Read): Read | undefined {
  try {
    return read();
  } catch (error) {
    return unlessUnreadable(error);
  }
}
