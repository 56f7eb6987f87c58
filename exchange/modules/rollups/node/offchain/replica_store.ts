/** OR20, OR22: a follower's files: one checkpoint, and the proven batches since then in segments. Also the file that a new verifier takes. */

import { CommandFailure } from "../../../../../command/failure.ts";
import { replaceNow } from "../../../../../storage/files/files.ts";
import { asciiBytes, bytesEqual, concatBytes } from "../../../../../types/bytes.ts";
import { countBytes, countIn } from "../../crypto/keys.ts";
import { type Checkpoint, decodeCheckpoint, encodeCheckpoint, FIRST_CHECKPOINT } from "../../replica/checkpoint.ts";
import { decodeBatch, encodeBatch } from "../../wire/batch_bytes.ts";
import type { BatchData, RollupScope } from "../../wire/entries.ts";
import { decodeRecords, encodeRecords, type Folder, RecordFile } from "./record_file.ts";

/** Somebody else's checkpoint and the batches behind it. Nothing of it is verified yet. */
export interface ExportedReplica {
  readonly checkpoint: Checkpoint;
  readonly batches: readonly BatchData[];
}

const CHECKPOINT_FILE = "checkpoint";
const SEGMENT_BATCHES = 64;
const SEGMENT_NAME = /^batches-(\d+)$/;
const CHUNK_BYTES = 16 * 1024 * 1024;

/** The first record of each file. */
export const headerOf = ({ chainId, rollup }: RollupScope): Uint8Array => asciiBytes(`sealstone rollup 1 ${chainId} ${rollup}`);

export class ReplicaStore {
  readonly #folder: Folder;
  readonly #scope: RollupScope;
  #open: { readonly segment: number; readonly file: RecordFile } | undefined;
  #cached: { readonly segment: number; readonly batches: Map<number, Uint8Array> } | undefined;

  constructor(folder: Folder, scope: RollupScope) {
    this.#folder = folder;
    this.#scope = scope;
  }

  /** Undefined in a new folder. Throws CommandFailure. */
  readCheckpoint(): Checkpoint | undefined {
    const path = `${this.#folder.directory}/${CHECKPOINT_FILE}`;
    const bytes = this.#folder.files.readAll(path);
    return bytes && decodeExport(bytes, this.#scope, path).checkpoint;
  }

  /** Also removes the segments that lie before it. */
  writeCheckpoint(checkpoint: Checkpoint): void {
    const { files, directory } = this.#folder;
    replaceNow(files, { directory, name: CHECKPOINT_FILE, bytes: encodeExport({ checkpoint, batches: [] }, this.#scope) });
    for (const name of files.list(directory)) {
      const segment = Number(SEGMENT_NAME.exec(name)?.[1]);
      if (!(segment < segmentOf(checkpoint.batches))) continue;
      if (segment === this.#open?.segment) this.close();
      files.remove(`${directory}/${name}`);
    }
  }

  read(batch: number): BatchData | undefined {
    const segment = segmentOf(batch);
    if (this.#cached?.segment !== segment) {
      const { files, directory } = this.#folder;
      const [, ...records] = decodeRecords(files.readAll(`${directory}/batches-${segment}`) ?? new Uint8Array()).records;
      this.#cached = { segment, batches: new Map(records.map((record) => [countIn(record), record.subarray(8)])) };
    }
    const bytes = this.#cached.batches.get(batch);
    return bytes && decodeBatch(bytes);
  }

  append(batch: number, data: BatchData): void {
    const [segment, bytes] = [segmentOf(batch), encodeBatch(data)];
    if (this.#open?.segment !== segment) {
      this.close();
      this.#open = { segment, file: RecordFile.open(this.#folder, `batches-${segment}`, headerOf(this.#scope)).file };
    }
    this.#open.file.append(concatBytes([countBytes(batch), bytes]));
    if (this.#cached?.segment === segment) this.#cached.batches.set(batch, bytes);
  }

  /** It only reads, so it works beside a running verifier. */
  export(): ExportedReplica {
    const checkpoint = this.readCheckpoint() ?? FIRST_CHECKPOINT;
    const batches: BatchData[] = [];
    for (let data = this.read(checkpoint.batches); data !== undefined; data = this.read(checkpoint.batches + batches.length))
      batches.push(data);
    return { checkpoint, batches };
  }

  close(): void {
    this.#open?.file.close();
    this.#open = undefined;
  }
}

const segmentOf = (batch: number): number => Math.floor(batch / SEGMENT_BATCHES);

/** The header, the number of the checkpoint's chunks, these, and the batches. */
export function encodeExport({ checkpoint, batches }: ExportedReplica, scope: RollupScope): Uint8Array {
  const bytes = encodeCheckpoint(checkpoint);
  const count = Math.ceil(bytes.length / CHUNK_BYTES);
  const pieces = Array.from({ length: count }, (_, at) => bytes.subarray(at * CHUNK_BYTES, (at + 1) * CHUNK_BYTES));
  return encodeRecords([headerOf(scope), countBytes(count), ...pieces, ...batches.map(encodeBatch)]);
}

/** Throws CommandFailure. `name` is the file's, for messages. */
export function decodeExport(bytes: Uint8Array, scope: RollupScope, name: string): ExportedReplica {
  const { records, end } = decodeRecords(bytes);
  const [header, count, ...rest] = records;
  const damaged = new CommandFailure("usage", `${name} is damaged, or no checkpoint of a rollup`);
  if (header === undefined || count === undefined || end !== bytes.length) throw damaged;
  if (!bytesEqual(header, headerOf(scope))) throw new CommandFailure("usage", `${name} belongs to another rollup or chain`);
  const checkpoint = decodeCheckpoint(concatBytes(rest.slice(0, countIn(count))));
  const batches = rest.slice(countIn(count)).map(decodeBatch);
  if (checkpoint === undefined || !batches.every((data) => data !== undefined)) throw damaged;
  return { checkpoint, batches };
}
