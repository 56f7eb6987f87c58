/** The one file that SQLite sees. It reads the pages of a `PageFile` (QL1), and holds writes back until the statement has succeeded (QL4).
 *  The `PageFile` counts their work (QL6) and bounds the size (QL8). */

import { PAGE_BYTES, PAGE_WORDS, type PageFile, pageCountOf } from "../types/modules/database.ts";
import { type Exports, pointersTo } from "./build.ts";

const OK = 0;
const NOT_FOUND = 12;
const CANNOT_OPEN = 14;
const SHORT_READ = 522;
const MAIN_FILE = 0x100;
const POWERSAFE_OVERWRITE = 0x1000;
/** From the start of the Julian calendar to 1970. */
const EPOCH_MS = 210_866_760_000_000;

/** Words of the file's header. The counter of changes is stored twice. */
const COUNTER = 6;
const PAGE_COUNT = 7;
const FREE_LIST = 8;
const FREE_PAGES = 9;
const COUNTER_AGAIN = 23;
/** More pages than any database has. As a big-endian word it is 0x10. */
const ANY_PAGE_COUNT = 2 ** 28;

const HELD_PAGES_KEPT = 64;

export interface FileHost {
  readonly exports: Exports;
  readonly bytes: Uint8Array;
  readonly words: Uint32Array;
  /** Counts a page that is read. */
  countRead(): void;
}

export class FileSystem {
  readonly #host: FileHost;
  readonly #scratch = new Uint32Array(PAGE_WORDS);
  readonly #scratchBytes = new Uint8Array(this.#scratch.buffer);
  #file: PageFile | undefined;
  #isSchemaOnly = false;
  #pageCount: number | undefined;
  /** The header's counter of changes, which here counts the writes that have drawn a random number (QL2). */
  #draws = 0;
  #hasDrawn = false;
  readonly #heldPages: number[] = [];
  #held = new Uint32Array(HELD_PAGES_KEPT * PAGE_WORDS);

  constructor(host: FileHost) {
    this.#host = host;
  }

  /** Without a file, the database is empty. QL3: with `isSchemaOnly`, the header and the clock hide all that changes while the schema does not. */
  begin(file: PageFile | undefined, isSchemaOnly: boolean): void {
    this.#file = file;
    this.#isSchemaOnly = isSchemaOnly;
    this.#pageCount = undefined;
    this.#draws = 0;
    this.#hasDrawn = false;
    this.#heldPages.length = 0;
    if (this.#held.length > HELD_PAGES_KEPT * PAGE_WORDS) this.#held = new Uint32Array(HELD_PAGES_KEPT * PAGE_WORDS);
  }

  /** Writes what the statement has written. */
  commit(file: PageFile): void {
    const pages = this.#heldPages;
    for (let at = 0; at < pages.length; at++) file.write(pages[at] as number, this.#held, at * PAGE_WORDS);
  }

  /** Makes this the default file system, under the C string `name`. */
  register(name: number): void {
    const { exports, bytes, words } = this.#host;
    const setLong = (at: number, value: number): number => {
      words[at >>> 2] = value % 2 ** 32;
      words[(at >>> 2) + 1] = Math.floor(value / 2 ** 32);
      return OK;
    };
    const setWord = (at: number, value: number): number => {
      words[at >>> 2] = value;
      return OK;
    };
    const [methods, system] = [exports.malloc(13 * 4), exports.malloc(22 * 4)];
    const to = pointersTo(exports, {
      close: ["ii", () => OK],
      read: ["iiiij", (_: number, at: number, length: number, offset: bigint) => this.#read(at, length, Number(offset))],
      write: ["iiiij", (_: number, at: number, __: number, offset: bigint) => this.#hold(Number(offset) / PAGE_BYTES, at)],
      // Free pages stay in the file, so it never shrinks.
      truncate: ["iij", () => OK],
      nothing: ["iii", () => OK],
      size: ["iii", (_: number, at: number) => setLong(at, this.#countPages() * PAGE_BYTES)],
      isReserved: ["iii", (_: number, at: number) => setWord(at, 0)],
      control: ["iiii", () => NOT_FOUND],
      sector: ["ii", () => 512],
      device: ["ii", () => POWERSAFE_OVERWRITE],
      open: ["iiiiii", (_: number, __: number, at: number, flags: number) => (flags & MAIN_FILE ? setWord(at, methods) : CANNOT_OPEN)],
      remove: ["iiii", () => OK],
      exists: ["iiiii", (_: number, __: number, ___: number, at: number) => setWord(at, 0)],
      path: ["iiiii", (_: number, __: number, ___: number, at: number) => void bytes.set([100, 0], at)],
      seed: ["iiii", (_: number, __: number, at: number) => setLong(at, this.#timeMs) + setWord(at + 8, this.#draw())],
      now: ["iii", (_: number, at: number) => setLong(at, this.#timeMs + EPOCH_MS)],
    });
    // The structs sqlite3_io_methods and sqlite3_vfs.
    const { nothing } = to;
    const io = [
      1,
      to.close,
      to.read,
      to.write,
      to.truncate,
      nothing,
      to.size,
      nothing,
      nothing,
      to.isReserved,
      to.control,
      to.sector,
      to.device,
    ];
    words.set(io, methods >>> 2);
    words.set(
      [2, 8, 64, 0, name, 0, to.open, to.remove, to.exists, to.path, 0, 0, 0, 0, to.seed, nothing, 0, 0, to.now, 0, 0, 0],
      system >>> 2,
    );
    exports.sqlite3_vfs_register(system, 1);
  }

  get #timeMs(): number {
    return this.#file === undefined || this.#isSchemaOnly ? 0 : this.#file.timeMs;
  }

  /** SQLite draws row ids at random once the largest one is taken, and gives up after 100. So no two writes may have the same seed. */
  #draw(): number {
    this.#countPages();
    this.#hasDrawn = true;
    return this.#draws;
  }

  #countPages(): number {
    if (this.#file === undefined) return 0;
    if (this.#pageCount === undefined) {
      this.#readPage(0, this.#scratch, 0);
      this.#pageCount = pageCountOf(this.#scratchBytes);
      this.#draws = this.#scratch[COUNTER] as number;
    }
    return this.#pageCount;
  }

  #read(at: number, length: number, offset: number): number {
    const { bytes, words } = this.#host;
    // SQLite asks whether another process has changed the file. A yes empties its cache of pages.
    if (offset === 4 * COUNTER && length === 16) {
      for (let index = 0; index < length; index++) bytes[at + index] = 0xff;
      return OK;
    }
    const page = Math.floor(offset / PAGE_BYTES);
    if (page >= this.#countPages()) {
      bytes.fill(0, at, at + length);
      return SHORT_READ;
    }
    this.#host.countRead();
    if (length === PAGE_BYTES && at % 4 === 0) this.#readPage(page, words, at >>> 2);
    else {
      this.#readPage(page, this.#scratch, 0);
      bytes.set(this.#scratchBytes.subarray(offset % PAGE_BYTES, (offset % PAGE_BYTES) + length), at);
    }
    return OK;
  }

  #readPage(page: number, target: Uint32Array, at: number): void {
    (this.#file as PageFile).read(page, target, at);
    if (page !== 0 || !this.#isSchemaOnly || target[at + PAGE_COUNT] === 0) return;
    target[at + PAGE_COUNT] = ANY_PAGE_COUNT >>> 24;
    for (const word of [FREE_LIST, FREE_PAGES, COUNTER, COUNTER_AGAIN]) target[at + word] = 0;
  }

  #hold(page: number, from: number): number {
    const at = (this.#heldPages.push(page) - 1) * PAGE_WORDS;
    if (at === this.#held.length) {
      const larger = new Uint32Array(2 * at);
      larger.set(this.#held);
      this.#held = larger;
    }
    this.#held.set(this.#host.words.subarray(from >>> 2, (from >>> 2) + PAGE_WORDS), at);
    // With SQLite's own counter, every write would change the first page.
    if (page === 0) for (const word of [COUNTER, COUNTER_AGAIN]) this.#held[at + word] = this.#draws + Number(this.#hasDrawn);
    return OK;
  }
}
