/** I5: Bloom filters that rule out hashes in a run. A chain without senders looks up every new transaction, and reading pages would cost
 *  as much as all its other processing. Each page gets a filter with four hash functions when it is first read. It takes two to four bytes
 *  per entry, and is freed with its run. */

import { type HashStart, pageCountFor, pageOf, readEntries } from "./run_pages.ts";

/** One object for each run, whose entries never change. */
interface Run {
  readonly level: number;
  readonly entries: number;
}

/** Longer runs would take more than 16 MiB each, and their entries lack bits that are used here. */
const LEVEL_MAX = 4;
/** A hash meets about eight runs, and each false match costs a query. So a filter lets through one hash in 400 at most. */
const FILTER_BITS = 4_096;
const PROBES = 4;
/** The first byte says whether the page was read. */
const FILTER_BYTES = 1 + FILTER_BITS / 8;

export class PageFilters {
  readonly #byRun = new WeakMap<Run, Uint8Array>();

  /** True if the page that would hold this hash can have a filter, and has none yet. */
  wants(run: Run, start: HashStart): boolean {
    const bytes = this.#byRun.get(run);
    return bytes === undefined ? run.level <= LEVEL_MAX : bytes[filterAt(bytes, start)] !== 1;
  }

  /** `number` counts the run's pages from 0. */
  note(run: Run, number: number, page: Uint8Array): void {
    if (run.level > LEVEL_MAX) return;
    const bytes = this.#byRun.get(run) ?? new Uint8Array(FILTER_BYTES * pageCountFor(run.entries));
    this.#byRun.set(run, bytes);
    const at = FILTER_BYTES * number;
    if (bytes[at] === 1) return;
    bytes[at] = 1;
    readEntries(page, run.level, (entry) => {
      for (let probe = 0; probe < PROBES; probe++) setBit(bytes, 8 * (at + 1) + bitOf(entry, probe));
    });
  }

  /** True if the hash is certainly absent. Also false if the page has not been read. */
  lacks(run: Run, start: HashStart): boolean {
    const bytes = this.#byRun.get(run);
    if (bytes === undefined) return false;
    const at = filterAt(bytes, start);
    if (bytes[at] !== 1) return false;
    for (let probe = 0; probe < PROBES; probe++) if (!hasBit(bytes, 8 * (at + 1) + bitOf(start, probe))) return true;
    return false;
  }
}

const filterAt = (bytes: Uint8Array, start: HashStart): number => FILTER_BYTES * pageOf(start, bytes.length / FILTER_BYTES);

/** The filters use bits 17 to 39 of the hash. Earlier bits select the page, and later ones are replaced by the position. */
const bitOf = ({ high, low }: HashStart, probe: number): number =>
  ((high >>> 3) + probe * (((high & 7) << 8) | (low >>> 24) | 1)) & (FILTER_BITS - 1);

const hasBit = (bytes: Uint8Array, bit: number): boolean => ((bytes[bit >> 3] as number) & (1 << (bit & 7))) !== 0;

function setBit(bytes: Uint8Array, bit: number): void {
  bytes[bit >> 3] = (bytes[bit >> 3] as number) | (1 << (bit & 7));
}
