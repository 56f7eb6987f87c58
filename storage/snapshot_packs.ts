/** E28, E30: the packs of a store, and where in them each part lies. That is known from their tables and kept in memory. Of two copies of a part the later
 *  one counts. A pack in which damage was found says so in its name, so that no restart takes its parts on trust. */

import type { FileRange, Files } from "./files.ts";
import type { NamedPart } from "./interface.ts";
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
  readonly entries: readonly PackEntry[];
}

interface Place {
  readonly pack: Pack;
  readonly entry: PackEntry;
}

/** Neighbours in a pack. */
interface Run extends FileRange {
  readonly pack: Pack;
  readonly entries: readonly PackEntry[];
}

export class Packs {
  readonly #files: Files;
  readonly #directory: string;
  /** By the name of the file. */
  readonly #packs = new Map<string, Pack>();
  readonly #places = new Map<string, Place>();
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
    return this.#places.get(name)?.entry.length;
  }

  /** Those that are not known to be damaged, and of which there is no later copy. */
  partsOf(pack: Pack): readonly PackEntry[] {
    return pack.entries.filter((entry) => this.#places.get(entry.name)?.entry === entry);
  }

  /** Those that are there and whole. */
  readNow(names: readonly string[]): ReadonlyMap<string, Uint8Array> {
    const runs = this.#runsOf(names);
    return new Map(runs.flatMap((run) => this.#checked(run, this.#files.readRange(this.#pathOf(run.pack.file), run))));
  }

  /** The same off the main thread. What is there when this is called is read, even if its pack goes meanwhile. */
  async read(names: readonly string[]): Promise<ReadonlyMap<string, Uint8Array>> {
    const reading = this.#runsOf(names).map(async (run) =>
      this.#checked(run, await this.#files.readRangeLater(this.#pathOf(run.pack.file), run)),
    );
    return new Map((await Promise.all(reading)).flat());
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
    this.#add({ file, entries, bytes: packBytesOf(entries) });
  }

  /** Judges the pack as it is now: it may have been found damaged, or be gone. */
  async discardUnless({ file }: Pack, isNeeded: (part: PackEntry) => boolean): Promise<void> {
    const pack = this.#packs.get(file) ?? this.#packs.get(markedDamaged(file));
    if (pack === undefined || this.partsOf(pack).some(isNeeded)) return;
    this.#forget(pack);
    const path = this.#pathOf(pack.file);
    if (this.#files.exists(path)) await this.#files.discard(path);
  }

  #pathOf(file: string): string {
    return `${this.#directory}/${file}`;
  }

  #isKnown(pack: Pack): boolean {
    return this.#packs.get(pack.file) === pack;
  }

  #open(file: string): void {
    const path = this.#pathOf(file);
    const entries = readEntries(this.#files, path);
    const bytes = packBytesOf(entries);
    const read = isMarkedDamaged(file) ? this.#files.readRange(path, { position: 0, length: bytes }) : undefined;
    this.#add({ file, bytes, entries: read === undefined ? entries : entries.filter((entry) => partIn(read, 0, entry) !== undefined) });
  }

  #add(pack: Pack): void {
    const number = numberOfPack(pack.file);
    this.#lastNumber = Math.max(this.#lastNumber, number);
    this.#packs.set(pack.file, pack);
    for (const entry of pack.entries) {
      const other = this.#places.get(entry.name);
      if (other === undefined || numberOfPack(other.pack.file) <= number) this.#places.set(entry.name, { pack, entry });
    }
  }

  #forget(pack: Pack): void {
    for (const { name } of this.partsOf(pack)) this.#places.delete(name);
    this.#packs.delete(pack.file);
  }

  #runsOf(names: readonly string[]): readonly Run[] {
    const places = [...new Set(names)].flatMap((name) => this.#places.get(name) ?? []);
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

  #checked({ pack, position, entries }: Run, read: Uint8Array): [name: string, bytes: Uint8Array][] {
    const whole: [string, Uint8Array][] = [];
    for (const entry of entries) {
      const bytes = partIn(read, position, entry);
      if (bytes !== undefined) whole.push([entry.name, bytes]);
    }
    if (whole.length < entries.length && this.#isKnown(pack)) this.#distrust(pack);
    return whole;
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
