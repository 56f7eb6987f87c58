/** DA7: a validator's runs on disk, one file for each blob. A file's name is the blob's number and its own size, so a start reads no file. */

import { type Files, TEMPORARY_SUFFIX } from "../../../../storage/files/files.ts";
import type { ChunkDisk, Refusal } from "./holder.ts";

export interface ChunkStore extends ChunkDisk {
  /** Empty if the run is not here or cannot be read. Never rejects. The bytes are not checked. */
  read(number: number): Promise<Uint8Array>;
  has(number: number): boolean;
  readonly count: number;
  /** Includes the runs that are being written. */
  readonly bytes: number;
}

export interface ChunkStoreOptions {
  readonly files: Files;
  /** It exists, and holds the store's own directory of this name. */
  readonly parent: string;
  readonly name: string;
  readonly bytesMax: number;
  /** Of the disk. */
  readonly freeBytes: () => number;
  readonly onFailure: (error: unknown) => void;
}

/** Blobs leave this much of the disk to the blocks. */
export const FREE_BYTES_MIN = 512 * 2 ** 20;

export function openChunkStore({ files, parent, name, bytesMax, freeBytes, onFailure }: ChunkStoreOptions): ChunkStore {
  const directory = `${parent}/${name}`;
  const sizes = recover(files, parent, directory);
  const writes = new Map<number, Promise<Refusal | undefined>>();
  const pathOf = (number: number, size: number): string => `${directory}/${number}-${size}`;
  let bytes = [...sizes.values()].reduce((sum, size) => sum + size, 0);

  async function store(number: number, run: Uint8Array): Promise<Refusal | undefined> {
    if (sizes.has(number)) return undefined;
    bytes += run.length;
    try {
      if (bytes > bytesMax || freeBytes() - run.length < FREE_BYTES_MIN) return "quotaFull";
      await files.replace(pathOf(number, run.length), [run]);
      files.syncDirectory(directory);
      sizes.set(number, run.length);
      return undefined;
    } catch (error) {
      onFailure(error);
      return "diskFailed";
    } finally {
      if (!sizes.has(number)) bytes -= run.length;
    }
  }

  function remove(number: number): void {
    const size = sizes.get(number);
    if (size === undefined) return;
    sizes.delete(number);
    bytes -= size;
    if (files.exists(pathOf(number, size))) files.discard(pathOf(number, size)).catch(onFailure);
  }

  return {
    numbers: () => [...sizes.keys()].sort((left, right) => left - right),
    write(number, run, done) {
      const written = writes.get(number) ?? store(number, run).finally(() => writes.delete(number));
      writes.set(number, written);
      written.then(done).catch(onFailure);
    },
    remove,
    has: (number) => sizes.has(number),
    async read(number) {
      const length = sizes.get(number);
      if (length === undefined) return new Uint8Array(0);
      try {
        const run = await files.readRangeLater(pathOf(number, length), { position: 0, length });
        // DA15: a run whose file is gone is fetched again. One that only fails to be read now must stay.
        if (run.length === 0) remove(number);
        return run;
      } catch (error) {
        onFailure(error);
      }
      return new Uint8Array(0);
    },
    get count() {
      return sizes.size;
    },
    get bytes() {
      return bytes;
    },
  };
}

/** Syncs the directory, since a killed process may have left a run whose name is not durable yet. */
function recover(files: Files, parent: string, directory: string): Map<number, number> {
  files.makeDirectory(directory);
  const sizes = new Map<number, number>();
  for (const name of files.list(directory)) {
    const [, number, size] = /^(\d+)-(\d+)$/.exec(name) ?? [];
    if (number !== undefined) sizes.set(Number(number), Number(size));
    else if (name.endsWith(TEMPORARY_SUFFIX)) files.remove(`${directory}/${name}`);
  }
  files.syncDirectory(directory);
  files.syncDirectory(parent);
  return sizes;
}
