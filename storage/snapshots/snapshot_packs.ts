/** E28, E30: the packs of a store, and where in them each part lies. That is known from their tables and kept in memory. Of two copies of a part the later
 *  one serves, until it is found damaged. A pack in which damage was found says so in its name, so that no restart takes its parts on trust.
 *  What the device cannot read (EIO) is damage too, but may be readable after a restart, so it is remembered where that was. */

import type { FileRange, Files } from "../files/files.ts";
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
  /** Those that are not known to be damaged. */
  readonly entries: readonly PackEntry[];
  /** What the device could not read: the names of parts, or the table, and then any part may be in it. */
  readonly unreadable: readonly string[] | "table";
}

interface PackLocation {
  readonly pack: Pack;
  readonly entry: PackEntry;
}

/** Neighbours in a pack. */
interface Run extends FileRange {
  readonly pack: Pack;
  readonly entries: readonly PackEntry[];
}

/** How far one call has come. A copy that fails gives way to the next, which may be the same one under the new name of its pack. */
interface Reading {
  readonly whole: Map<string, Uint8Array>;
  readonly failed: Set<string>;
}

export class Packs {
  readonly #files: Files;
  readonly #directory: string;
  /** By the name of the file. */
  readonly #packs = new Map<string, Pack>();
  /** By the name of a part, the latest copy first. Never empty. */
  readonly #places = new Map<string, readonly PackLocation[]>();
  /** Files, which may be there a moment before their writer hears of it. */
  readonly #unfinished = new Set<string>();
  #lastNumber = 0;

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  /** Takes note of what is in the directory now, ascending. True: there are packs that were not known. */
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
    return this.#placeOf(name)?.entry.length;
  }

  /** Those that are not known to be damaged, and of which there is no later copy. */
  partsOf(pack: Pack): readonly PackEntry[] {
    return pack.entries.filter((entry) => this.#placeOf(entry.name)?.entry === entry);
  }

  /** The latest copies of parts that are in more than one pack. */
  get doubled(): readonly PackEntry[] {
    return [...this.#places.values()].flatMap((places) => (places.length > 1 ? [(places[0] as PackLocation).entry] : []));
  }

  /** Of a part that a read has not given: may it be there all the same? */
  mayHave(name: string): boolean {
    return this.#places.has(name) || this.all.some(({ unreadable }) => unreadable === "table" || unreadable.includes(name));
  }

  /** Those that are there and whole. */
  readNow(names: readonly string[]): ReadonlyMap<string, Uint8Array> {
    const reading: Reading = { whole: new Map(), failed: new Set() };
    for (let runs = this.#runsOf(names, reading); runs.length > 0; runs = this.#runsOf(names, reading)) {
      for (const run of runs) this.#check(run, this.#readRange(run.pack.file, run), reading);
    }
    return reading.whole;
  }

  /** The same off the main thread. What is there when this is called is read, even if its pack goes meanwhile. */
  async read(names: readonly string[]): Promise<ReadonlyMap<string, Uint8Array>> {
    const reading: Reading = { whole: new Map(), failed: new Set() };
    for (let runs = this.#runsOf(names, reading); runs.length > 0; runs = this.#runsOf(names, reading)) {
      const reads = runs.map((run) => this.#files.readRangeLater(this.#pathOf(run.pack.file), run).catch(unlessUnreadable));
      for (const [index, read] of (await Promise.all(reads)).entries()) this.#check(runs[index] as Run, read, reading);
    }
    return reading.whole;
  }

  /** As one pack. Its content is on the device when this resolves; the directory is synced by the caller. */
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

  /** Judges the pack as it is now: it may have been found damaged, or be gone. */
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

  #placeOf(name: string): PackLocation | undefined {
    return this.#places.get(name)?.[0];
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

  /** Reads each part by itself, so that a bad sector costs only those that lie on it. */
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
      const places = [{ pack, entry }, ...(this.#places.get(entry.name) ?? [])];
      places.sort((left, right) => numberOfPack(right.pack.file) - numberOfPack(left.pack.file));
      this.#places.set(entry.name, places);
    }
  }

  #forget(pack: Pack): void {
    for (const { name } of pack.entries) {
      const others = this.#places.get(name)?.filter((place) => place.pack !== pack) ?? [];
      if (others.length > 0) this.#places.set(name, others);
      else this.#places.delete(name);
    }
    this.#packs.delete(pack.file);
  }

  /** What is left to try. */
  #runsOf(names: readonly string[], { whole, failed }: Reading): readonly Run[] {
    const missing = [...new Set(names)].filter((name) => !whole.has(name));
    const places = missing.flatMap((name) => this.#places.get(name)?.find((place) => !failed.has(copyNameOf(place))) ?? []);
    return [...Map.groupBy(places, ({ pack }) => pack)].flatMap(([pack, inPack]) => {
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

  /** What is damaged in it is unknown from here on, so that it is written, or fetched, again. The rest still serves. */
  #distrust(pack: Pack): void {
    this.#forget(pack);
    if (!this.#files.exists(this.#pathOf(pack.file))) return;
    const marked = markedDamaged(pack.file);
    if (marked !== pack.file) this.#files.rename(this.#pathOf(pack.file), this.#pathOf(marked));
    this.#open(marked);
  }
}

/** Of a pack that holds just these. */
export function packBytesOf(parts: readonly { readonly length: number }[]): number {
  return parts.reduce((sum, { length }) => sum + PACK_ENTRY_BYTES + length, PACK_HEAD_BYTES);
}

/** In their order, in groups that fill a pack each. */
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

/** A pack is written with one call of the system, which takes 1,024 pieces at most. */
const PACK_PARTS_MAX = 256;

const copyNameOf = ({ pack, entry }: PackLocation): string => `${pack.file} ${entry.name}`;

/** Other errors, such as too many open files or a missing right, say nothing about the pack. */
function unlessUnreadable(error: unknown): undefined {
  if (!(error instanceof Error && "code" in error && error.code === "EIO")) throw error;
}

function ifReadable<Read>(read: () => Read): Read | undefined {
  try {
    return read();
  } catch (error) {
    return unlessUnreadable(error);
  }
}
